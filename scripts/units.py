#!/usr/bin/env python3
"""Writes the units of scripts/units.txt, each a list of #include lines.

    units.py --list DIRECTORY  prints their names, LIBRARY-UNIT.cpp
    units.py DIRECTORY         writes those that have changed, and lists the
                               sources in compile_commands.json

DIRECTORY is a build tree. Each source at or below a path in its file
separate.txt has a unit of its own.
"""

import fnmatch
import pathlib
import sys

from compile_database import list_sources

ROOT = pathlib.Path(__file__).resolve().parent.parent
SEPARATE_PATHS = "separate.txt"

# The header that comes first in the units of a folder.
PRELUDES = {"actors": "actors/runtime/caf/caf_prelude.hpp"}

Units = dict[str, list[str]]


def read_patterns() -> list[tuple[str, str]]:
    """Each pattern with the name of its unit, in the order of the table."""
    found = []
    for line in (ROOT / "scripts/units.txt").read_text().splitlines():
        if line.strip() and not line.startswith("#"):
            library, unit, folder, *patterns = line.split()
            found += [(f"{folder}/{one}", f"{library}-{unit}.cpp")
                      for one in patterns]
    return found


def library_of(unit: str) -> str:
    return unit.partition("-")[0]


def sort_sources(patterns: list[tuple[str, str]]) -> Units:
    units: Units = {unit: [] for _, unit in patterns}
    folders = {pattern.partition("/")[0] for pattern, _ in patterns}
    # Editors keep their locks and backups in hidden files.
    paths = (path for folder in folders
             for path in (ROOT / folder).rglob("[!.]*.cpp"))
    for source in sorted(str(path.relative_to(ROOT)) for path in paths):
        for pattern, unit in patterns:
            if fnmatch.fnmatchcase(source, pattern):
                units[unit].append(source)
                break
    return units


def separate_paths(tree: pathlib.Path) -> list[str]:
    listing = tree / SEPARATE_PATHS
    return listing.read_text().splitlines() if listing.exists() else []


def is_within(source: str, paths: list[str]) -> bool:
    return any(path in (source, ".") or source.startswith(path + "/")
               for path in paths)


def units_of(tree: pathlib.Path) -> Units:
    paths = separate_paths(tree)
    units: Units = {}
    for unit, sources in sort_sources(read_patterns()).items():
        units[unit] = []
        for source in sources:
            if is_within(source, paths):
                name = f"{library_of(unit)}-{source.replace('/', '-')}"
                units[name] = [source]
            else:
                units[unit].append(source)
    return units


def write_if_changed(path: pathlib.Path, text: str) -> None:
    """Rewriting the same text would rebuild what depends on the file."""
    if not path.exists() or path.read_text() != text:
        path.write_text(text)


def write(units: Units, folder: pathlib.Path) -> None:
    for unit, sources in units.items():
        first = [header for room, header in PRELUDES.items()
                 if any(one.startswith(room + "/") for one in sources)]
        write_if_changed(folder / unit, "".join(
            f'#include "{one}"\n' for one in first + sources))


def main(arguments: list[str]) -> None:
    match arguments:
        case ["--list", directory]:
            print(*units_of(pathlib.Path(directory)))
        case [directory] if not directory.startswith("-"):
            tree = pathlib.Path(directory)
            write(units_of(tree), tree)
            list_sources(tree, ROOT)
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main(sys.argv[1:])
