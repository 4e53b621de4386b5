#!/usr/bin/env python3
"""Writes the units of scripts/units.txt, each a list of #include lines.

    units.py --list          prints their names, LIBRARY-UNIT.cpp
    units.py FOLDER          writes those that have changed, links the profile
                             and lists the sources in compile_commands.json
    units.py FOLDER --apart  and gives edited sources units of their own

With --each after --list or FOLDER, every source has a unit of its own.

An edited source is one that differs from the last commit. Its first build
compiles its room once more without it; every later one compiles it alone.
"""

import fnmatch
import json
import pathlib
import subprocess
import sys

from compile_database import list_sources

ROOT = pathlib.Path(__file__).resolve().parent.parent
PROFILE = ROOT / "scripts/profile.gcda"
# Of one library. The sources of a wider change stay in their rooms.
APART_MAX = 4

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


def edited_sources() -> set[str]:
    """Empty where the tree is no checkout, or git is missing."""
    try:
        told = subprocess.run(
            ["git", "diff", "--name-only", "--relative", "-z", "HEAD"],
            cwd=ROOT, capture_output=True, text=True, check=True)
    except (OSError, subprocess.CalledProcessError):
        return set()
    return set(told.stdout.split("\0"))


def set_apart(units: Units, edited: set[str]) -> Units:
    """The same sources, with APART_MAX further units for each library."""
    found = dict(units)
    for library in dict.fromkeys(map(library_of, units)):
        own = [unit for unit in units if library_of(unit) == library]
        apart = [one for unit in own for one in units[unit] if one in edited]
        if len(apart) > APART_MAX:
            apart = []
        for unit in own:
            found[unit] = [one for one in units[unit] if one not in apart]
        for place in range(APART_MAX):
            found[f"{library}-edited{place}.cpp"] = apart[place:place + 1]
    return found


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


def link_profile(folder: pathlib.Path) -> None:
    """The compiler looks for its profile beside each object file."""
    steps = folder / "compile_commands.json"
    for step in json.loads(steps.read_text()) if steps.exists() else []:
        if "command" not in step:  # an entry for editors
            continue
        link = (folder / step["output"]).with_suffix(".gcda")
        if link.is_symlink():  # a counting program would write through it
            link.unlink()
        if "-fprofile-use" in step["command"]:
            link.parent.mkdir(parents=True, exist_ok=True)
            link.unlink(missing_ok=True)
            link.symlink_to(PROFILE)


def main(arguments: list[str]) -> None:
    if not arguments or arguments[1:] not in ([], ["--apart"], ["--each"]):
        sys.exit(__doc__)
    units = sort_sources(read_patterns())
    if "--each" in arguments:
        units = one_by_one(units)
    else:
        edited = edited_sources() if "--apart" in arguments else set()
        units = set_apart(units, edited)
    if arguments[0] == "--list":
        print(*units)
    else:
        write(units, pathlib.Path(arguments[0]))
        link_profile(pathlib.Path(arguments[0]))
        list_sources(pathlib.Path(arguments[0]), ROOT)


if __name__ == "__main__":
    main(sys.argv[1:])
