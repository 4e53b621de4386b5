#!/usr/bin/env python3
"""debian.py ARCHITECTURE DIRECTORY PACKAGE...: unpacks Debian packages.

The packages come from the host's mirrors, without their dependencies. Apt uses
a private state directory, so this needs no root and does not change the host.
Prints the name and the version of each package.
"""

import re
import subprocess
import sys
import tempfile
from pathlib import Path
from urllib.parse import unquote

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


def run(*command: str | Path, cwd: Path | None = None) -> None:
    """Runs a command with its output on stderr."""
    subprocess.run(command, cwd=cwd, stdout=sys.stderr, check=True)


def output(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True).strip()


def check_for_updates(origin: str, *command: str | Path) -> str:
    """Returns the command's output, or exits: a cache may lack fixes."""
    done = subprocess.run(command, text=True, capture_output=True, check=False)
    if done.returncode:
        sys.exit(
            f"{done.stdout}{done.stderr}"
            f"cannot check {origin} for security updates; see the error above"
        )
    return done.stdout


def host_mirrors() -> list[str]:
    """Each entry has an address and a suite."""
    mirrors = output(
        *("apt-get", "indextargets", "--format", "$(REPO_URI) $(CODENAME)"),
        *("Origin: Debian", "Identifier: Packages"),
    ).splitlines()
    if not any(mirror.endswith("-security") for mirror in mirrors):
        sys.exit(
            "apt knows no mirror of Debian's security updates; "
            "add one if necessary, and run apt-get update"
        )
    return sorted(set(mirrors))


class Archive:
    """The binary packages of one architecture, and the source packages."""

    def __init__(
        self, architecture: str, state: Path, sources_of: str = ""
    ) -> None:
        """`sources_of` selects only the sources, of another Debian release."""
        mirrors, kinds = host_mirrors(), ["deb", "deb-src"]
        if sources_of:
            mirrors = [re.sub(r" \w+", f" {sources_of}", m) for m in mirrors]
            kinds = ["deb-src"]
        (state / "lists/partial").mkdir(parents=True)
        (state / "sources.list").write_text(
            "".join(f"{kind} {m} main\n" for m in mirrors for kind in kinds)
        )
        options = {
            "APT::Architecture": ARCHITECTURES[architecture],
            "APT::Architectures": ARCHITECTURES[architecture],
            "Acquire::IndexTargets::deb::DEP-11::DefaultEnabled": "false",
            "Dir::Etc::sourcelist": state / "sources.list",
            "Dir::Etc::sourceparts": "-",
            "Dir::State::lists": state / "lists",
            "Dir::State::status": "/dev/null",
            "Dir::Cache": state,
            "Dir::Cache::pkgcache": "pkgcache.bin",
        }
        self.state = state
        self.apt = ["apt-get", "-qq"]
        self.apt += [f"-o{name}={value}" for name, value in options.items()]
        # By default, an unreachable mirror is only a warning.
        check_for_updates("Debian", *self.apt, "update", "--error-on=any")

    def newest_files(self, packages: list[str]) -> list[str]:
        """The names of the files include the versions."""
        command = *self.apt, "download", "--print-uris", *packages
        lines = output("env", "-C", self.state, *command).splitlines()
        return sorted(line.split()[1] for line in lines)

    def source_version(self, name: str) -> str:
        command = *self.apt, "source", "--print-uris", "--only-source", name
        files = output("env", "-C", self.state, *command)
        return unquote(re.findall(r"_([^_ ]+)\.dsc ", files)[0])

    def unpack(self, packages: list[str], directory: Path) -> dict[str, str]:
        """Returns the version of each package."""
        run(*self.apt, "download", *packages, cwd=self.state)
        directory.mkdir(parents=True, exist_ok=True)
        versions = {}
        for name in packages:
            (file,) = self.state.glob(f"{name}_*.deb")
            run("dpkg-deb", "--extract", file, directory)
            versions[name] = output("dpkg-deb", "--field", file, "Version")
        return versions

    def source(self, name: str, directory: Path) -> str:
        """Unpacks a source with Debian's patches, and returns its version."""
        run(*self.apt, "source", "--download-only", name, cwd=self.state)
        (file,) = self.state.glob(f"{name}_*.dsc")
        run("dpkg-source", "--extract", "--no-copy", file, directory)
        return file.stem.partition("_")[2]

    def upstream_source(self, name: str, directory: Path) -> None:
        run(*self.apt, "source", "--tar-only", name, cwd=self.state)
        (file,) = self.state.glob(f"{name}_*.orig.tar.?z")
        directory.mkdir()
        run("tar", "-xf", file, "-C", directory, "--strip-components=1")


def main() -> None:
    match sys.argv[1:]:
        case [machine, directory, *packages] if machine in ARCHITECTURES:
            with tempfile.TemporaryDirectory() as state:
                archive = Archive(machine, Path(state))
                for pair in archive.unpack(packages, Path(directory)).items():
                    print(*pair)
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
