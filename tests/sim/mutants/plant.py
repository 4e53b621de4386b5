#!/usr/bin/env python3
"""Copies sources with the faults of a diff in them, switched off:
plant.py KIND.diff SOURCE... -- NAMES COPY...

NAMES becomes a source that defines KIND_mutants, the names of the faults in
their order; KIND_mutant selects one. Fails when a source does not have the
lines that a diff replaces exactly once.
"""
import os
import re
import sys

PREFACE = '#include "tests/sim/mutants/planted.hpp"\n#line 1 "{}"\n'
TITLE = re.compile(r"(\w+): \S.*")


class hunk:
    """Lines of one file that become others while its mutant is on."""

    def __init__(self, mutant, file):
        self.mutant, self.file = mutant, file
        self.old, self.new = "", ""


def read(path):
    names, hunks = [], []
    with open(path, encoding="utf-8") as lines:
        for number, line in enumerate(lines, 1):
            if line.startswith("#") or line == "\n":
                continue
            if found := TITLE.match(line):
                names.append(found[1])
            elif line.startswith("--- ") and names:
                hunks.append(hunk(names[-1], line[4:].strip()))
            elif line[0] in " -+" and hunks and hunks[-1].mutant == names[-1]:
                hunks[-1].old += line[1:] if line[0] in " -" else ""
                hunks[-1].new += line[1:] if line[0] in " +" else ""
            else:
                sys.exit(f"{path}:{number}: is neither a title nor a diff")
    if idle := set(names) - {one.mutant for one in hunks}:
        sys.exit(f"{path}: {', '.join(sorted(idle))}: changes nothing")
    if len(set(names)) < len(names):
        sys.exit(f"{path}: a name is there twice")
    return names, hunks


def plant(text, one, switch):
    found = ("\n" + text).count("\n" + one.old)
    if found != 1:
        sys.exit(f"mutant {one.mutant}: {one.file} must have these lines once, "
                 f"and has them {found} times:\n{one.old}")
    start = ("\n" + text).index("\n" + one.old)
    return (text[:start] + one.new.replace("MUTANT", switch) +
            text[start + len(one.old):])


def main(arguments):
    middle = arguments.index("--")
    diff, *sources = arguments[:middle]
    listing, *copies = arguments[middle + 1:]
    names, hunks = read(diff)
    kind = os.path.basename(diff).removesuffix(".diff")
    known = {os.path.basename(one) for one in sources}
    if lost := {one.file for one in hunks} - known:
        sys.exit(f"{diff}: {', '.join(sorted(lost))}: no such source")
    for source, copy in zip(sources, copies, strict=True):
        file = os.path.basename(source)
        with open(source, encoding="utf-8") as whole:
            text = whole.read()
        for one in hunks:
            if one.file == file:
                number = names.index(one.mutant) + 1
                text = plant(text, one, f"(tests::{kind}_mutant == {number})")
        with open(copy, "w", encoding="utf-8") as out:
            out.write(PREFACE.format("/".join(source.split("/")[-3:])) + text)
    with open(listing, "w", encoding="utf-8") as out:
        out.write('#include "tests/sim/mutants/planted.hpp"\n\n'
                  "const std::vector<std::string> "
                  f"praetor::tests::{kind}_mutants = {{\n" +
                  "".join(f'    "{name}",\n' for name in names) + "};\n")


main(sys.argv[1:])
