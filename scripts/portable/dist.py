"""Assembles the binary, its libraries, their notices and a manifest."""

import json
import re
import shutil
import sys
from pathlib import Path
from urllib.parse import quote

from debian import output, run
from toolchain import GLIBC, OPENSSL_RELEASE, Toolchain

# The shared libraries of each package of conda-forge.
SHARED = {
    "libgcc": ["libgcc_s.so.1"],
    "libnghttp2": ["libnghttp2.so.14"],
    "libstdcxx": ["libstdc++.so.6"],
    "libzlib": ["libz.so.1"],
    "yaml": ["libyaml-0.so.2"],
}
# The Debian package, its source package and the license of each library that
# is in the binary. Vulnerability scanners look up the source package.
STATIC = {
    "boost": ("libboost1.81-dev", "boost1.81", "BSL-1.0"),
    "caf": ("libcaf-dev", "actor-framework", "BSD-3-Clause OR BSL-1.0"),
    "fmt": ("libfmt-dev", "fmtlib", "MIT"),
    "libsodium": ("libsodium-dev", "libsodium", "ISC"),
    "libuv": ("libuv1-dev", "libuv1", "MIT"),
    "re2": ("libre2-dev", "re2", "BSD-3-Clause"),
    "spdlog": ("libspdlog-dev", "spdlog", "MIT"),
}
# The host's packages whose scripts are in the web UI, and their licenses.
WEB_UI = {"node-diff": "BSD-3-Clause", "node-js-yaml": "MIT"}
GLIBC_FILE = re.compile(r"ld-linux-.*|lib(c|dl|m|pthread|rt)\.so\.\d")
PAGE_BYTES_MAX = {"x86_64": 4096, "aarch64": 65536}


def version_key(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


def portability_faults(file: Path, bundled: set[str], page: int) -> list[str]:
    text = output("env", "LC_ALL=C", "readelf", "-WdlV", file)
    faults = [
        f"needs {name}"
        for name in re.findall(r"\(NEEDED\).*\[(.*)\]", text)
        if name not in bundled and not GLIBC_FILE.fullmatch(name)
    ]
    faults += [
        f"needs glibc {version}"
        for version in re.findall(r"Name: GLIBC_(\S+) +Flags", text)
        if not version[0].isdigit() or version_key(version) > version_key(GLIBC)
    ]
    faults += [
        f"has a segment aligned to only {alignment}"
        for alignment in re.findall(r"LOAD .* (0x\w+)\n", text)
        if int(alignment, 16) < page
    ]
    faults += [
        f"searches {path}"
        for paths in re.findall(r"\(R(?:UN)?PATH\).*\[(.*)\]", text)
        for path in paths.split(":")
        if not re.fullmatch(r"\$ORIGIN.*|/usr(/local)?/lib/praetor", path)
    ]
    return [f"{file.name} {fault}" for fault in faults]


class Dist:
    def __init__(self, toolchain: Toolchain, root: Path) -> None:
        self.toolchain = toolchain
        self.root = root
        self.components: list[dict[str, object]] = []

    def add_libraries(self) -> None:
        shutil.rmtree(self.root, ignore_errors=True)
        for directory in "bin", "lib/praetor", "notices":
            (self.root / directory).mkdir(parents=True)
        self.add_conda_components()
        self.add_debian_components()

    def write_versions(self, file: Path) -> None:
        """Writes the initializers that http/cli/libraries.cpp includes."""
        row = '{{"{name}", "{version}", "{purl}"}},\n'
        text = "".join(sorted(map(row.format_map, self.components)))
        # Rewriting the same text would cause a rebuild.
        if not file.exists() or file.read_text() != text:
            file.write_text(text)

    def add_binary(self, binary: Path) -> Path:
        libraries = list(self.root.glob("lib/praetor/*"))
        names = {library.name for library in libraries}
        page = PAGE_BYTES_MAX[self.toolchain.architecture]
        for file in binary, *libraries:
            if faults := portability_faults(file, names, page):
                sys.exit("the build is not portable: " + "; ".join(faults))
        manifest = {
            "architecture": self.toolchain.architecture,
            "glibc": GLIBC,
            "components": self.components,
        }
        (self.root / "manifest.json").write_text(json.dumps(manifest, indent=2))
        return Path(shutil.copy(binary, self.root / "bin/praetor"))

    def add(
        self, fields: dict[str, str], texts: list[Path], libraries: list[str]
    ) -> None:
        notice = f"notices/{fields['name']}.txt"
        (self.root / notice).write_bytes(
            b"\n".join(text.read_bytes() for text in texts)
        )
        files = [f"lib/praetor/{name}" for name in libraries]
        for name, file in zip(libraries, files, strict=True):
            run(
                *(f"{self.toolchain.triple}-strip", "--strip-unneeded"),
                *("-o", self.root / file, self.toolchain.lib / name),
            )
        self.components.append({**fields, "notice": notice, "files": files})

    def add_conda_components(self) -> None:
        prefix = self.toolchain.prefix
        for name, libraries in SHARED.items():
            (record,) = prefix.glob(f"conda-meta/{name}-[0-9]*.json")
            package = json.loads(record.read_text())
            fields = {
                key: package[key] for key in ("name", "version", "license")
            }
            fields["purl"] = (
                f"pkg:conda/{name}@{package['version']}"
                f"?build={package['build']}"
                f"&channel=conda-forge&subdir={package['subdir']}"
            )
            texts = sorted(self.toolchain.root.glob(f"licenses/{name}/*"))
            if "GCC-exception" in package["license"]:
                texts = [
                    prefix
                    / "share/licenses/gcc-libs/RUNTIME.LIBRARY.EXCEPTION",
                    Path("/usr/share/common-licenses/GPL-3"),
                ]
            self.add(fields, texts, libraries)

    def add_debian_components(self) -> None:
        root = self.toolchain.root
        versions = json.loads((root / "versions.json").read_text())
        compiler = self.toolchain.compiler
        for package in compiler, *WEB_UI:
            versions[package] = output("dpkg-query", "-Wf${Version}", package)

        def fields(
            name: str, package: str, source: str, spdx: str
        ) -> dict[str, str]:
            version = versions[package]
            purl = f"pkg:deb/debian/{quote(package)}@{quote(version)}"
            release = OPENSSL_RELEASE if name == "openssl" else "12"
            return {
                "name": name,
                "version": version,
                "license": spdx,
                "purl": f"{purl}?distro=debian-{release}&upstream={source}",
            }

        for name, (package, source, spdx) in STATIC.items():
            text = root / f"debian/usr/share/doc/{package}/copyright"
            self.add(fields(name, package, source, spdx), [text], [])
        for package, spdx in WEB_UI.items():
            text = Path("/usr/share/doc", package, "copyright")
            self.add(fields(package, package, package, spdx), [text], [])
        text = root / "curl/COPYING"
        curl = fields("curl", package="curl", source="curl", spdx="curl")
        self.add(curl, [text], ["libcurl.so.4"])
        self.add(
            fields("openssl", "openssl", "openssl", "Apache-2.0"),
            [root / "openssl/LICENSE.txt"],
            ["libcrypto.so.3", "libssl.so.3"],
        )
        # The license of libbacktrace is the first comment of its header.
        header = output(root / "gcc", "-print-file-name=include/backtrace.h")
        text = self.root / "notices/libbacktrace.txt"
        text.write_text(Path(header).read_text()[3:].partition("*/")[0] + "\n")
        backtrace = fields("libbacktrace", compiler, "gcc-12", "BSD-3-Clause")
        self.add(backtrace, [text], [])
