#!/usr/bin/env python3
"""build.py ARCHITECTURE JOBS [TARGET...]: builds build-portable/ARCHITECTURE.

Without a target, it builds praetor and prints its path in the tree `dist`.
scripts/build --portable installs the tools that this needs.
"""

import os
import platform
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from debian import run
from dist import Dist
from toolchain import HERE, Toolchain, write_script

SOURCE = HERE.parent.parent
# Without /proc, the loader cannot expand $ORIGIN.
LIBRARY_PATH = "$ORIGIN/../lib/praetor:/usr/local/lib/praetor:/usr/lib/praetor"
LINK_FLAGS = [
    # Unlike DT_RUNPATH, DT_RPATH also applies to what libcurl needs, and
    # LD_LIBRARY_PATH does not override it.
    f"-Wl,--disable-new-dtags,-rpath,{LIBRARY_PATH}",
    # Meson puts these flags before the libraries that use them.
    "-Wl,--whole-archive,-lcompat,--no-whole-archive",
    "-Wl,--push-state,--no-as-needed,-ldl,-lrt,-lpthread,--pop-state",
]


def check_host() -> None:
    system = platform.freedesktop_os_release()
    host = system["ID"], system.get("VERSION_ID"), platform.machine()
    if host != ("debian", "12", "x86_64"):
        sys.exit("a portable build needs Debian 12 on x86_64, or its container")
    if not shutil.which("micromamba"):
        sys.exit("a portable build needs micromamba on the PATH")


def write_runner(toolchain: Toolchain, path: Path) -> None:
    """Writes a script that runs a program of the build on glibc 2.28."""
    libraries = f"{toolchain.lib}:{toolchain.sysroot}/lib64"
    if toolchain.architecture == "aarch64":
        # The default model emulates pointer authentication, which is slow.
        command = ["qemu-aarch64", "-cpu", "neoverse-n1"]
        command += ["-L", str(toolchain.sysroot)]
        command += ["-E", f"LD_LIBRARY_PATH={libraries}"]
    else:
        command = [f"{toolchain.sysroot}/lib64/ld-linux-x86-64.so.2"]
        command += ["--inhibit-cache", "--library-path", libraries]
    write_script(path, shlex.join(command) + ' "$@"')


def configure(toolchain: Toolchain, tree: Path) -> None:
    # Meson reads cross files only once.
    settings = f"""\
# {toolchain.root} {(toolchain.root / "stamp").read_text()}
[binaries]
exe_wrapper = '{tree}/run'

[properties]
portable = true

[built-in options]
cpp_link_args = {LINK_FLAGS}
"""
    file = tree / "settings.ini"
    if (tree / "build.ninja").exists() and file.read_text() == settings:
        # Meson finds new test files only when it runs.
        run("meson", "setup", "--reconfigure", tree, SOURCE)
        return
    shutil.rmtree(tree, ignore_errors=True)
    tree.mkdir(parents=True)
    file.write_text(settings)
    write_runner(toolchain, tree / "run")
    # The end-to-end tests start actors/praetor, which searches ../lib.
    (tree / "lib").symlink_to("dist/lib")
    (tree / "sysroot").symlink_to(toolchain.sysroot)
    run(
        *("meson", "setup", tree, SOURCE),
        *("--cross-file", toolchain.cross_file, "--cross-file", file),
    )


def main() -> None:
    architecture, jobs, *targets = sys.argv[1:]
    check_host()
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    toolchain = Toolchain(
        architecture, cache / "praetor/portable" / architecture
    )
    toolchain.prepare(jobs)
    tree = SOURCE / "build-portable" / architecture
    configure(toolchain, tree)
    # A build of other targets must leave `dist` as it is.
    with tempfile.TemporaryDirectory() as scratch:
        dist = Dist(toolchain, Path(scratch) if targets else tree / "dist")
        dist.add_libraries()
        dist.write_versions(tree / "bundled_libraries.inc")
    run("ninja", "-C", tree, "-j", jobs, *(targets or ["actors/praetor"]))
    if not targets:
        print(dist.add_binary(tree / "actors/praetor"))


if __name__ == "__main__":
    try:
        main()
    except subprocess.CalledProcessError as error:
        sys.exit(f"failed: {shlex.join(map(str, error.cmd))}")
