#!/usr/bin/env python3
"""Collects the notices of libraries: notices.py PROGRAM OUTPUT [PART]...

Parts of the libraries that the program links are compiled into it, and some
packages bring further parts along. Their licences ask that their texts go with
them. A PART is a file that Debian installed, or a manifest like that of a
portable build. Meson calls this during the installation; DESTDIR goes before
the output.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
from typing import NamedTuple
from urllib.parse import quote

DOCUMENTS = pathlib.Path("/usr/share/doc")
COMMON = re.compile(r"/usr/share/common-licenses/([A-Za-z0-9.+-]*[A-Za-z0-9])")
# The Boost Software License asks for no notice with compiled programs, and the
# text for all of Boost has two megabytes.
NOTHING_ASKED = re.compile(r"boost")
# The Debian packages whose scripts are in the web UI.
WEB_UI_PACKAGES = ["node-diff", "node-js-yaml"]
HEADER = """\
praetor contains parts of these libraries, or comes with them. The package URL
of each names the Debian or conda-forge package that has its source.
"""


class Component(NamedTuple):
    name: str
    version: str
    purl: str
    notice: pathlib.Path
    license: str = ""  # an SPDX expression, which Debian does not record


def linked(program: str) -> list[str]:
    """The libraries that the program loads when it starts."""
    text = subprocess.run(["ldd", program], text=True, stdout=subprocess.PIPE,
                          check=True).stdout
    return re.findall(r"(?:=> |^\t)(/\S+)", text, re.MULTILINE)


def paths_of(library: str) -> set[str]:
    """The paths by which Debian may know a library: /lib became a link."""
    path = os.path.realpath(library)
    return {path, path.removeprefix("/usr"), f"/usr{path}"}


def packages_of(libraries: list[str]) -> list[str]:
    names = set().union(*map(paths_of, libraries))
    found = subprocess.run(["dpkg-query", "-S", *names], text=True,
                           stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                           check=False).stdout
    owners = dict(reversed(line.rsplit(": ", 1)) for line in found.splitlines())
    for library in libraries:
        if not paths_of(library) & set(owners):
            sys.exit(f"no package has {library}, so its notice is unknown")
    return sorted(set(owners.values()))


def installed(package: str) -> Component:
    name, version = subprocess.run(
        ["dpkg-query", "-W", "-f", "${source:Package} ${source:Version}",
         package], text=True, stdout=subprocess.PIPE, check=True).stdout.split()
    return Component(name, version,
                     f"pkg:deb/debian/{name}@{quote(version)}?arch=source",
                     DOCUMENTS / package.split(":")[0] / "copyright")


def listed(manifest: pathlib.Path) -> list[Component]:
    return [Component(one["name"], one["version"], one["purl"],
                      manifest.parent / one["notice"], one.get("license", ""))
            for one in json.loads(manifest.read_text())["components"]]


def components_of(program: str, *parts: str) -> list[Component]:
    tree = pathlib.Path(program).parent.parent
    if (tree / "manifest.json").exists() and (tree / "lib/praetor").exists():
        manifests = [tree / "manifest.json", *map(pathlib.Path, parts)]
        return [one for manifest in manifests for one in listed(manifest)]
    packages = [*packages_of([*linked(program), *parts]), *WEB_UI_PACKAGES]
    return [installed(one) for one in packages]


def render(components: list[Component]) -> bytes:
    """Each text once, and then the licences that the texts refer to."""
    titles: dict[str, set[str]] = {}
    for one in components:
        text = "The Boost Software License 1.0 asks for no notice here.\n"
        if not NOTHING_ASKED.match(one.name):
            text = one.notice.read_text("utf-8", errors="replace")
        titles.setdefault(text, set()).add(
            f"{one.name} {one.version} ({one.purl})")
    for name in sorted(set(COMMON.findall("".join(titles)))):
        text = pathlib.Path("/usr/share/common-licenses", name).read_text()
        titles.setdefault(text, set()).add(name)
    lines = [HEADER]
    for text, names in titles.items():
        lines += ["=" * 72, *sorted(names), "=" * 72, "", text]
    return "\n".join(lines).encode()


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    program, output, *parts = sys.argv[1:]
    if not shutil.which("dpkg-query"):
        print("No notices of libraries are installed: this system does not "
              "have Debian's texts.")
        return
    path = pathlib.Path(os.environ.get("DESTDIR", "") + output)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(render(components_of(program, *parts)))


if __name__ == "__main__":
    main()
