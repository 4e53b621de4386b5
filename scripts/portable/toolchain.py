"""Prepares compilers and libraries that target glibc 2.28.

The compiler and the static libraries are those of Debian 12, as in the native
build. Debian's shared libraries need a newer glibc, so they are replaced with
those of conda-forge, or compiled here.
"""

import fcntl
import hashlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from debian import Archive, check_for_updates, output, run

HERE = Path(__file__).resolve().parent
GLIBC = "2.28"
CONDA_PLATFORMS = {"x86_64": "linux-64", "aarch64": "linux-aarch64"}
# Each series needs an entry in series.toml.
CONDA_PACKAGES = [
    "libgcc=16",
    "libnghttp2=1",
    "libstdcxx=16",
    "libzlib=1",
    "yaml=0",
    "zlib=1",  # the headers of libzlib
]
# Debian 13 follows OpenSSL 3.5, which has long-term support.
OPENSSL_RELEASE, OPENSSL_SUITE = "13", "trixie"
OPENSSL_OPTIONS = [
    # OpenSSL loads its configuration and modules from these paths, so only
    # root may be able to create them on the hosts that run praetor.
    "--prefix=/nonexistent",
    "--openssldir=/nonexistent/ssl",
    *("no-apps", "no-docs", "no-legacy", "no-tests"),
    *("-O2", "-fstack-protector-strong", "-D_FORTIFY_SOURCE=2"),
    "-Wl,-z,relro,-z,now,-z,noexecstack",
]
DEBIAN_PACKAGES = [
    "doctest-dev",
    "libboost-json1.81-dev",
    "libboost1.81-dev",
    "libcaf-dev",
    "libfmt-dev",
    "libre2-9",  # has the copyright file
    "libre2-dev",
    "libsodium-dev",
    "libspdlog-dev",
    "libuv1-dev",
]
# The flags of each library that Meson asks pkg-config for.
PKG_CONFIG = {
    "libcrypto": "Libs: -lcrypto",
    "libcurl": "Libs: -lcurl",
    "libnghttp2": "Libs: -lnghttp2",
    "libsodium": "Libs: -lsodium",
    "libssl": "Libs: -lssl",
    "libuv": "Libs: -luv_a",
    "re2": "Libs: -lre2",
    "spdlog": "Libs: -lspdlog\nCflags: -DSPDLOG_COMPILED_LIB",
    "yaml-0.1": "Libs: -lyaml",
    "zlib": "Libs: -lz",
}
# The curl of conda-forge would add Kerberos, SSH and ICU. praetor passes the
# location of the CA store with each request.
CURL_OPTIONS = {
    "BUILD_CURL_EXE": "OFF",
    "BUILD_TESTING": "OFF",
    "CMAKE_C_FLAGS": "-O2 -fstack-protector-strong -D_FORTIFY_SOURCE=2",
    "CMAKE_SKIP_RPATH": "ON",
    "CMAKE_SYSTEM_NAME": "Linux",
    "CURL_CA_BUNDLE": "none",
    "CURL_CA_PATH": "none",
    "CURL_DISABLE_NTLM": "ON",
    "CURL_USE_LIBPSL": "OFF",
    "CURL_USE_LIBSSH2": "OFF",
    "CURL_USE_OPENSSL": "ON",
    # A cross build cannot detect this, and select() fails with many sockets.
    "HAVE_POLL_FINE": "1",
    "HTTP_ONLY": "ON",
    "PICKY_COMPILER": "OFF",
    "USE_LIBIDN2": "OFF",
    "USE_NGHTTP2": "ON",
}


def write_script(path: Path, command: str) -> None:
    path.write_text(f"#!/bin/sh\nexec {command}\n")
    path.chmod(0o755)


def recipe_hash() -> str:
    files = [Path(__file__), *HERE.glob("compat/**/*.h")]
    files += HERE.glob("libraries/*")
    contents = b"".join(file.read_bytes() for file in sorted(files))
    return hashlib.sha256(contents).hexdigest()


class Toolchain:
    """A directory that does not refer to the checkout that created it."""

    def __init__(self, architecture: str, root: Path) -> None:
        self.architecture = architecture
        self.triple = f"{architecture}-linux-gnu"
        self.root = root
        self.prefix = root / "conda"
        self.sysroot = self.prefix / f"{architecture}-conda-linux-gnu/sysroot"
        self.lib = root / "lib"
        self.cross_file = root / "meson.ini"
        self.compiler = "g++-12"
        if architecture != "x86_64":
            self.compiler += f"-{self.triple}"

    def prepare(self, jobs: str) -> None:
        """Starts again after an interruption, an update or a new recipe."""
        self.root.parent.mkdir(parents=True, exist_ok=True)
        with (
            self.root.with_suffix(".lock").open("w") as lock,
            tempfile.TemporaryDirectory() as state,
        ):
            fcntl.flock(lock, fcntl.LOCK_EX)
            debian = Archive(self.architecture, Path(state, "debian"))
            newer = Archive(
                self.architecture, Path(state, "newer"), OPENSSL_SUITE
            )
            conda = self.newest_conda_packages(Path(state, "conda"))
            inputs = [
                recipe_hash(),
                *conda,
                *debian.newest_files(DEBIAN_PACKAGES),
                f"curl={debian.source_version('curl')}",
                f"openssl={newer.source_version('openssl')}",
                self.current_compiler(debian),
            ]
            stamp = self.root / "stamp"
            cached = stamp.read_text().split() if stamp.exists() else []
            if cached == inputs:
                return
            news = [entry for entry in inputs if entry not in cached]
            print("preparing the toolchain for:", *news, file=sys.stderr)
            stamp.unlink(missing_ok=True)
            shutil.rmtree(self.root, ignore_errors=True)
            (self.lib / "pkgconfig").mkdir(parents=True)
            self.fetch_conda(conda)
            self.fetch_debian(debian, newer)
            self.build(jobs)
            stamp.write_text(" ".join(inputs))

    def build(self, jobs: str) -> None:
        self.write_compilers()
        self.write_meson_files()
        self.build_openssl(jobs)
        self.build_curl(jobs)
        self.build_static_libraries(jobs)

    def current_compiler(self, archive: Archive) -> str:
        """The host's GCC supplies libbacktrace and the C++ headers."""
        source, installed = output(
            "dpkg-query",
            "-Wf${source:Package} ${source:Version}",
            self.compiler,
        ).split()
        newest = archive.source_version(source)
        is_older = "dpkg", "--compare-versions", installed, "lt", newest
        if subprocess.call(is_older) == 0:
            sys.exit(
                f"Debian has updated {source} from {installed} to {newest}; "
                f"run: apt-get update && apt-get install {self.compiler}"
            )
        return f"{source}={installed}"

    def conda_command(self, prefix: Path) -> list[str]:
        return [
            *("env", f"CONDA_OVERRIDE_GLIBC={GLIBC}", "micromamba", "create"),
            *("--yes", "--no-deps", "--prefix", str(prefix)),
            *("--platform", CONDA_PLATFORMS[self.architecture]),
            *("--override-channels", "--channel", "conda-forge"),
        ]

    def newest_conda_packages(self, unused_prefix: Path) -> list[str]:
        platform = CONDA_PLATFORMS[self.architecture]
        plan = check_for_updates(
            "conda-forge",
            *self.conda_command(unused_prefix),
            *("--dry-run", "--json", "--repodata-ttl", "0"),
            f"sysroot_{platform}={GLIBC}",
            f"kernel-headers_{platform}=4.18.0",
            *CONDA_PACKAGES,
        )
        return sorted(
            "{name}={version}={build}".format_map(package)
            for package in json.loads(plan)["actions"]["LINK"]
        )

    def fetch_conda(self, packages: list[str]) -> None:
        # The libraries must not refer to paths of the host that built them.
        run(
            *self.conda_command(self.prefix),
            *("--quiet", "--relocate-prefix", "/nonexistent", *packages),
        )
        for library in self.prefix.glob("lib/*.so*"):
            (self.lib / library.name).symlink_to(library)
        for file in self.prefix.glob("conda-meta/*.json"):
            package = json.loads(file.read_text())
            texts = Path(package["extracted_package_dir"]) / "info/licenses"
            if texts.exists():
                shutil.copytree(texts, self.root / "licenses" / package["name"])

    def fetch_debian(self, archive: Archive, newer: Archive) -> None:
        versions = archive.unpack(DEBIAN_PACKAGES, self.root / "debian")
        for library in self.root.glob(f"debian/usr/lib/{self.triple}/*.a"):
            shutil.copy(library, self.lib)
        shutil.copytree(HERE / "libraries", self.root / "libraries")
        caf = "actor-framework", self.root / "libraries/caf"
        # Not every mirror has the patches of this revision, whose changelog
        # names no vulnerability. A later revision may fix one.
        if archive.source_version("actor-framework") == "0.17.6-2.1":
            archive.upstream_source(*caf)
        else:
            archive.source(*caf)
        versions["curl"] = archive.source("curl", self.root / "curl")
        versions["openssl"] = newer.source("openssl", self.root / "openssl")
        for name in "fmtlib", "spdlog":
            archive.source(name, self.root / "libraries" / name)
        (self.root / "versions.json").write_text(json.dumps(versions))

    def write_compilers(self) -> None:
        shutil.copytree(HERE / "compat", self.root / "compat")
        cxx_headers = [self.root / "compat"]
        if self.architecture == os.uname().machine:
            cxx_headers += [Path("/usr/include/c++/12")]
            cxx_headers += [Path(f"/usr/include/{self.triple}/c++/12")]
        else:
            base = Path(f"/usr/{self.triple}/include/c++/12")
            cxx_headers += [base, base / self.triple]
        headers = [
            Path(output(f"{self.triple}-gcc-12", "-print-file-name=include")),
            self.prefix / "include",
            self.root / "debian/usr/include",
            self.root / "curl/include",
            self.sysroot / "usr/include",
        ]
        # Debian's compilers search their own C library before a sysroot.
        flags = [f"--sysroot={self.sysroot}", "-nostdinc", "-pthread"]
        flags += [f"-ffile-prefix-map={self.root}=."]
        for path in self.lib, self.sysroot / "usr/lib64":
            flags += [f"-B{path}", f"-L{path}"]
        flags += [f"-Wl,-rpath-link,{self.lib}:{self.sysroot}/lib64"]
        for name, paths in ("gcc", headers), ("g++", cxx_headers + headers):
            command = ["ccache", f"{self.triple}-{name}-12", *flags]
            command += [f"-isystem{path}" for path in paths]
            write_script(self.root / name, shlex.join(command) + ' "$@"')

    def write_meson_files(self) -> None:
        for name, flags in PKG_CONFIG.items():
            (self.lib / f"pkgconfig/{name}.pc").write_text(
                f"Name: {name}\nDescription: {name}\nVersion: 0\n{flags}\n"
            )
        self.cross_file.write_text(f"""\
[binaries]
cpp = '{self.root}/g++'
ar = '{self.triple}-ar'
strip = '{self.triple}-strip'
pkgconfig = 'pkg-config'

[properties]
needs_exe_wrapper = true
pkg_config_libdir = '{self.lib}/pkgconfig'

[host_machine]
system = 'linux'
cpu_family = '{self.architecture}'
cpu = '{self.architecture}'
endian = 'little'
""")

    def build_static_libraries(self, jobs: str) -> None:
        source = self.root / "libraries"
        tree = source / "build"
        run("meson", "setup", "--cross-file", self.cross_file, tree, source)
        run("ninja", "-C", tree, "-j", jobs)
        for library in tree.glob("*.a"):
            shutil.copy(library, self.lib)
        # actors/runtime/caf/mailbox.cpp replaces this function.
        run(
            *(f"{self.triple}-objcopy", "--wildcard", "--weaken-symbol"),
            "_ZN3caf15scheduled_actor25default_exception_handler*E",
            self.lib / "libcaf_core.a",
        )

    def build_openssl(self, jobs: str) -> None:
        source = self.root / "openssl"
        libraries = "libcrypto.so", "libssl.so"
        # OpenSSL records the compiler's path and the time in the library.
        changed = output(
            "dpkg-parsechangelog", "-STimestamp", f"-l{source}/debian/changelog"
        )
        make = "env", f"SOURCE_DATE_EPOCH={changed}", "make", "-s", "-j", jobs
        run(
            *("perl", "Configure", f"linux-{self.architecture}"),
            *("CC=../gcc", f"AR={self.triple}-ar"),
            *(f"RANLIB={self.triple}-ranlib", *OPENSSL_OPTIONS),
            cwd=source,
        )
        run(*make, "build_generated", cwd=source)
        run(*make, *libraries, cwd=source)
        shutil.copytree(
            source / "include/openssl", self.prefix / "include/openssl"
        )
        for name in libraries:
            shutil.copy(source / f"{name}.3", self.lib)
            (self.lib / name).symlink_to(f"{name}.3")

    def build_curl(self, jobs: str) -> None:
        tree = self.root / "curl/build"
        run(
            *("cmake", "-G", "Ninja", "-S", tree.parent, "-B", tree),
            f"-DCMAKE_C_COMPILER={self.root}/gcc",
            f"-DCMAKE_PREFIX_PATH={self.prefix};{self.root}",
            *(f"-D{name}={value}" for name, value in CURL_OPTIONS.items()),
        )
        run("ninja", "-C", tree, "-j", jobs)
        shutil.copy(tree / "lib/libcurl.so", self.lib / "libcurl.so.4")
        (self.lib / "libcurl.so").symlink_to("libcurl.so.4")
