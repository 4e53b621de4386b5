"""Adds an entry for each source to a build's compile_commands.json.

Meson lists only the generated unity files, in which a language server cannot
find the flags of the file that is being edited.
"""

import json
import pathlib
import re
import shlex
import subprocess
from collections.abc import Iterator
from typing import Any

INCLUDE = re.compile(r'^#include *["<](.*)[">]$', re.MULTILINE)
# Clang-based tools reject GCC's precompiled headers and optimization options.
PRECOMPILED_HEADER = re.compile(r"-fpch-preprocess -include \S+")
PORTABLE_FLAG = re.compile(
    r"-I|-isystem|-std=|-D|-W(all|extra|no-unused|no-missing-field)"
    r"|-pthread$|-fno-exceptions$")


def portable_flags(command: str) -> list[str]:
    words = shlex.split(PRECOMPILED_HEADER.sub("", command))
    flags = []
    for previous, word in zip(["", *words], words, strict=False):
        if previous in ("-include", "-idirafter"):
            flags += [previous, word]
        elif PORTABLE_FLAG.match(word):
            flags.append(word)
    return flags


def gcc_header_flags() -> list[str]:
    """Only GCC searches the directory in which it installs backtrace.h."""
    try:
        directory = subprocess.run(
            ["g++", "-print-file-name=include"], capture_output=True, text=True,
            check=True).stdout.strip()
    except (OSError, subprocess.CalledProcessError):
        return []
    return ["-idirafter", directory]


def included_files(path: pathlib.Path, build: pathlib.Path,
                   root: pathlib.Path) -> Iterator[pathlib.Path]:
    """What a generated file includes, also through other generated files."""
    if not path.resolve().is_relative_to(build) or not path.exists():
        return
    for name in INCLUDE.findall(path.read_text()):
        included = (root / name).resolve()
        yield included
        yield from included_files(included, build, root)


def entries_of_unit(unit: dict[str, Any], root: pathlib.Path,
                    extra_flags: list[str]) -> list[dict[str, Any]]:
    build = pathlib.Path(unit["directory"]).resolve()
    flags = portable_flags(unit["command"]) + extra_flags
    entries = []
    for path in included_files(build / unit["file"], build, root):
        if path.name.endswith("_prelude.hpp"):
            flags += ["-include", str(path)]
        elif path.suffix == ".cpp":
            entries.append({"directory": str(build), "file": str(path),
                            "arguments": ["c++", *flags, "-c", str(path)]})
    return entries


def list_sources(build: pathlib.Path, root: pathlib.Path) -> None:
    path = build / "compile_commands.json"
    if not path.exists():
        return
    before = json.loads(path.read_text())
    # Meson's entries have a command; those added here have arguments.
    units = [entry for entry in before if "command" in entry]
    extra_flags = gcc_header_flags()
    after = units + [entry for unit in units
                     for entry in entries_of_unit(unit, root, extra_flags)]
    if after != before:
        path.write_text(json.dumps(after, indent=2))
