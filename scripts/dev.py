#!/usr/bin/env python3
"""Decides what the development build compiles, for scripts/build and
scripts/test. Each PATH is relative to DIRECTORY or to the source tree.

    dev.py separate DIRECTORY PATH...  compiles these sources one by one
    dev.py units                       adds edited sources to them, and prints
                                       the names of all units
    dev.py choose DIRECTORY PATH       prints the target that the tests of this
                                       file need, and the program that runs them
"""

import sys
from pathlib import Path

import units

TREE = units.ROOT / "build-dev"
# Its modification time is the start of the previous build.
STAMP = TREE / "started"
# More changes at once come from a checkout or a rename. Such sources stay in
# their units, where a changed header costs a fifth of the time per source.
EDITED_SOURCES_MAX = 4


def resolve(directory: str, name: str) -> Path:
    """Returns the path relative to the source tree."""
    for base in Path(directory), units.ROOT:
        path = (base / name).resolve()
        if path.exists() and path.is_relative_to(units.ROOT):
            return path.relative_to(units.ROOT)
    sys.exit(f"failed to find {name} in the source tree")


def product_sources() -> list[str]:
    return [source for unit in units.units_of(TREE).values() for source in unit]


def save_separate(paths: list[str]) -> None:
    TREE.mkdir(exist_ok=True)
    (TREE / units.SEPARATE_PATHS).write_text(
        "".join(f"{path}\n" for path in paths))


def separate(paths: list[Path]) -> None:
    sources = product_sources()
    for path in paths:
        if not any(units.is_within(source, [str(path)]) for source in sources):
            sys.exit(f"failed to compile {path} separately: it is neither a "
                     ".cpp file of the product nor a directory with one")
    save_separate([str(path) for path in paths])


def separate_edited() -> None:
    if STAMP.exists():
        previous_build = STAMP.stat().st_mtime_ns
        edited = [source for source in product_sources()
                  if (units.ROOT / source).stat().st_mtime_ns > previous_build]
        if len(edited) <= EDITED_SOURCES_MAX:
            save_separate(sorted({*units.separate_paths(TREE), *edited}))
    STAMP.touch()


def test_file_of(path: Path) -> Path:
    if path.parts[:1] == ("tests",):
        return path
    test_file = "tests/unit" / path.parent / f"{path.stem}_test.cpp"
    if not (units.ROOT / test_file).exists():
        sys.exit(f"failed to find the tests of {path}: there is no "
                 f"{test_file}; name a test file instead")
    return test_file


def choose(path: Path) -> tuple[str, Path]:
    """Returns a target of the tree, and the program to run."""
    match path.parts[1:]:
        case ["e2e", name] if name.endswith("_test.py"):
            return "actors/praetor", units.ROOT / path
        case ["unit", layer, *_, name] if name.endswith("_test.cpp"):
            pass
        case ["sim", name] if name.endswith("_test.cpp"):
            layer = "actors"
        case _:
            sys.exit(f"failed to run {path}: it is not a test file of "
                     "tests/unit, tests/sim or tests/e2e")
    target = f"tests/chosen_{layer}"
    (TREE / "tests").mkdir(parents=True, exist_ok=True)
    units.write_if_changed(TREE / f"{target}.cpp", f'#include "{path}"\n')
    return target, TREE / target


def main(arguments: list[str]) -> None:
    match arguments:
        case ["separate", directory, *names]:
            separate([resolve(directory, name) for name in names])
        case ["units"]:
            separate_edited()
            print(*units.units_of(TREE))
        case ["choose", directory, name]:
            print(*choose(test_file_of(resolve(directory, name))), sep="\n")
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main(sys.argv[1:])
