#!/usr/bin/env python3
"""image_base.py DIST CACHE ROOT [PROGRAM...]: fills the root of an image.

Adds the programs, CA certificates, and the libraries that they and the portable
build in DIST need. The files come from Debian's packages for the architecture
of DIST, which are unpacked in CACHE and never run. Prints their manifest.
"""

import json
import os
import re
import shutil
import sys
from pathlib import Path
from urllib.parse import quote

from debian import Archive, output, run

PACKAGES = ["libc6", "ca-certificates", "busybox", "curl", "jq", "util-linux"]
FIELDS = "${Version} ${Architecture} ${source:Package}"


def fetch(architecture: str, cache: Path) -> None:
    """Unpacks each package and each dependency into a directory of its own."""
    archive = Archive(architecture, cache / "apt")
    plan = output(
        *archive.apt, "install", "-s", "--no-install-recommends", *PACKAGES
    )
    names = re.findall(r"^Inst ([^ :]+)", plan, re.MULTILINE)
    run(*archive.apt, "download", *names, cwd=cache)
    for file in cache.glob("*.deb"):
        run("dpkg-deb", "--extract", file, cache / file.name.split("_")[0])


class Base:
    def __init__(self, cache: Path, root: Path, bundled: set[str]) -> None:
        self.cache = cache
        self.root = root
        self.bundled = bundled
        self.packages = {"ca-certificates"}

    def find(self, path: str) -> Path:
        """The file at this path, or at the same path below /usr."""
        for pattern in f"*/{path}", f"*/usr/{path}":
            for found in self.cache.glob(pattern):
                return found
        sys.exit(f"no Debian package of the image has {path}")

    def add(self, source: Path, path: str) -> None:
        target = self.root / path
        if not target.exists():
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, target)
            self.packages.add(source.relative_to(self.cache).parts[0])
            self.add_needs(source)

    def add_needs(self, file: Path) -> None:
        headers = output("readelf", "--dynamic", "--segments", file)
        for path in re.findall(r"interpreter: /(.*)\]", headers):
            self.add(self.find(f"lib/*-linux-gnu/{Path(path).name}"), path)
        for name in re.findall(r"\(NEEDED\).*\[(.*)\]", headers):
            # Debian's programs do not use the libraries of praetor.
            if name not in self.bundled or file.is_relative_to(self.cache):
                library = self.find(f"lib/*-linux-gnu/{name}")
                self.add(library, f"lib/{library.parent.name}/{name}")

    def add_certificates(self) -> None:
        # The host's bundle may contain private authorities.
        files = sorted(self.find("share/ca-certificates/mozilla").iterdir())
        bundle = self.root / "etc/ssl/certs/ca-certificates.crt"
        bundle.write_bytes(b"\n".join(one.read_bytes() for one in files))

    def describe(self, name: str) -> dict[str, str]:
        (file,) = self.cache.glob(f"{name}_*.deb")
        version, architecture, source = output(
            "dpkg-deb", "--show", f"--showformat={FIELDS}", file
        ).split()
        # This may be a link to the directory of another package.
        documents = (self.cache / name / "usr/share/doc" / name).resolve().name
        return {
            "name": name,
            "version": version,
            "purl": f"pkg:deb/debian/{name}@{quote(version)}"
            f"?arch={architecture}&upstream={source}",
            "notice": str(self.find(f"share/doc/{documents}/copyright")),
        }


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    os.environ["LC_ALL"] = "C"  # readelf translates its output
    dist, cache, root = (Path(one).resolve() for one in sys.argv[1:4])
    if not cache.exists():
        manifest = json.loads((dist / "manifest.json").read_text())
        fetch(manifest["architecture"], cache)
    libraries = list(dist.glob("lib/praetor/*"))
    base = Base(cache, root, {one.name for one in libraries})
    for file in dist / "bin/praetor", *libraries:
        base.add_needs(file)
    for name in sys.argv[4:]:
        base.add(base.find(f"bin/{name}"), f"bin/{name}")
    base.add_certificates()
    components = [base.describe(name) for name in sorted(base.packages)]
    print(json.dumps({"components": components}))


if __name__ == "__main__":
    main()
