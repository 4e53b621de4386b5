#!/usr/bin/env python3
"""Merges the branch counts of all units of a tree into one small file.

    merge_counts.py TREE FILE

The format is that of g++ 12 (gcov-io.h in its sources). Functions that ran
seldom are left out: with their counts, the compiler would optimize them for
size."""

import pathlib
import struct
import sys
from collections.abc import Iterator
from typing import NamedTuple

HEADER_BYTES = 16  # magic number, version, stamp, checksum
FUNCTION, ARCS, SUMMARY = 0x01000000, 0x01A10000, 0xA1000000
# g++ takes code for hot that ran once for so many runs of the hottest.
HOT_FRACTION = 10_000


class Function(NamedTuple):
    most: int  # runs of its most frequent branch
    records: bytes


def records_of(data: bytes) -> Iterator[tuple[int, bytes]]:
    """Each record's tag, and all its bytes."""
    at = HEADER_BYTES
    while at + 8 <= len(data):
        tag, size = struct.unpack_from("=Ii", data, at)
        end = at + 8 + max(size, 0)  # a negative size stands for zeros
        yield tag, data[at:end]
        at = end


def functions_of(data: bytes) -> dict[bytes, Function]:
    """By their identifiers."""
    found: dict[bytes, Function] = {}
    name = b""
    for tag, record in records_of(data):
        if tag == FUNCTION:
            name = record[8:12]  # none: the linker took another unit's copy
            found[name] = Function(0, b"")
        if not name:
            continue
        most, records = found[name]
        if tag == ARCS:
            most = max(memoryview(record[8:]).cast("Q"), default=0)
        found[name] = Function(most, records + record)
    return found


def merged(units: list[bytes]) -> bytes:
    functions: dict[bytes, Function] = {}
    for unit in units:
        for name, one in functions_of(unit).items():
            functions[name] = max(one, functions.get(name, one))
    hottest = max(functions.values()).most
    hot = (one.records for _, one in sorted(functions.items())
           if one.most * HOT_FRACTION >= hottest)
    return b"".join([units[0][:8], bytes(8),
                     struct.pack("=4I", SUMMARY, 8, 1, hottest), *hot,
                     bytes(4)])


def main(arguments: list[str]) -> None:
    if len(arguments) != 2:
        sys.exit(__doc__)
    tree, target = map(pathlib.Path, arguments)
    units = [one.read_bytes() for one in sorted(tree.rglob("*.gcda"))]
    if not units:
        sys.exit(f"{tree} has no profile data: run its binary first")
    target.write_bytes(merged(units))


if __name__ == "__main__":
    main(sys.argv[1:])
