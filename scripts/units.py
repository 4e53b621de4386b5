#!/usr/bin/env python3
"""Writes the units of scripts/units.txt, each a list of #include lines.

    units.py --list     prints their names, LIBRARY-UNIT.cpp
    units.py DIRECTORY  writes those that have changed, and lists the sources
                        in compile_commands.json

With --each as the second argument, every source has a unit of its own.
"""

import fnmatch
import pathlib
import sys

from compile_database import list_sources

ROOT = pathlib.Path(__file__).resolve().parent.parent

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


def one_by_one(units: Units) -> Units:
    return {f"{library_of(unit)}-{source.replace('/', '-')}": [source]
            for unit, sources in units.items() for source in sources}


def write(units: Units, folder: pathlib.Path) -> None:
    for unit, sources in units.items():
        first = [header for room, header in PRELUDES.items()
                 if any(one.startswith(room + "/") for one in sources)]
        text = "".join(f'#include "{one}"\n' for one in first + sources)
        path = folder / unit
        # A unit that is written anew is compiled anew.
        if not path.exists() or path.read_text() != text:
            path.write_text(text)


def main(arguments: list[str]) -> None:
    if not arguments or arguments[1:] not in ([], ["--each"]):
        sys.exit(__doc__)
    units = sort_sources(read_patterns())
    if "--each" in arguments:
        units = one_by_one(units)
    if arguments[0] == "--list":
        print(*units)
    else:
        write(units, pathlib.Path(arguments[0]))
        list_sources(pathlib.Path(arguments[0]), ROOT)


if __name__ == "__main__":
    main(sys.argv[1:])
