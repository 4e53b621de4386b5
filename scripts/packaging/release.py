#!/usr/bin/env python3
"""Describes a release: release.py VERSION COMMIT DIRECTORY < CONTENTS.

Writes a CycloneDX SBOM, the notices of all packages, and SHA256SUMS. A line of
CONTENTS has the path of a package, and then the program and the parts that it
contains (see notices.py), separated by tabs.
"""

import hashlib
import json
import sys
from pathlib import Path

from notices import Component, components_of, render


def sha256(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


def library_entry(component: Component) -> dict[str, object]:
    entry: dict[str, object] = {
        "type": "library",
        "bom-ref": component.purl,
        "name": component.name,
        "version": component.version,
        "purl": component.purl,
    }
    if component.license:
        entry["licenses"] = [{"expression": component.license}]
    return entry


def file_entry(path: Path) -> dict[str, object]:
    return {
        "type": "file",
        "bom-ref": path.name,
        "name": path.name,
        "hashes": [{"alg": "SHA-256", "content": sha256(path)}],
    }


def render_sbom(
    version: str, commit: str, contents: dict[Path, list[Component]]
) -> str:
    libraries = {one.purl: one for parts in contents.values() for one in parts}
    uses = {"praetor": {path.name for path in contents}}
    for path, parts in contents.items():
        uses[path.name] = {one.purl for one in parts}
    product = {
        "type": "application",
        "bom-ref": "praetor",
        "name": "praetor",
        "version": version,
        "properties": [{"name": "praetor:commit", "value": commit}],
    }
    document = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": product},
        "components": [
            *map(file_entry, contents),
            *map(library_entry, libraries.values()),
        ],
        "dependencies": [
            {"ref": name, "dependsOn": sorted(used)}
            for name, used in uses.items()
        ],
    }
    return json.dumps(document, indent=2) + "\n"


def main() -> None:
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    version, commit, directory = sys.argv[1:]
    contents = {}
    for line in sys.stdin.read().splitlines():
        package, *parts = line.split("\t")
        contents[Path(package)] = components_of(*parts) if parts else []
    sbom = Path(directory, f"praetor-{version}.cdx.json")
    sbom.write_text(render_sbom(version, commit, contents))
    notices = Path(directory, "NOTICES")
    notices.write_bytes(render(sum(contents.values(), [])))
    files = sorted([*contents, sbom, notices])
    sums = Path(directory, "SHA256SUMS")
    sums.write_text("".join(f"{sha256(one)}  {one.name}\n" for one in files))
    print(sums)


if __name__ == "__main__":
    main()
