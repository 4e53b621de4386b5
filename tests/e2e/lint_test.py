#!/usr/bin/env python3
"""The linters of scripts/lint, on a small project. They must be installed,
which scripts/lint and scripts/test do."""

import json
import pathlib
import re
import shutil
import sys

from builds import do
from node import check, contains, equal, main, test

SOURCES = pathlib.Path(__file__).resolve().parents[2]
EXEMPT_LIST = "scripts/linters/exempt.txt"
NULL_DEREFERENCE = """int read() {
  int* pointer = nullptr;
  return *pointer;
}
"""
UNUSED_USING = """namespace library {
int unused();
} // namespace library
using library::unused;
"""
INTEGER_DIVISION = """inline double half(int value) {
  return value / 2 * 1.0;
}
"""
COSTLY_PARAMETER = """struct big {
  big(const big& other);
  int size;
};
int size_of(big value) {
  return value.size;
}
"""
# For each file: its text, and a pattern of the finding after the file's name.
BAD_FILES = {
    "lib/format.cpp": ("int  misaligned;\n", "clang-format-violations"),
    "lib/half.hpp": (INTEGER_DIVISION, ":2:.*bugprone-integer-division"),
    "lib/null.cpp": (NULL_DEREFERENCE, ":3:.*clang-analyzer-core"),
    "lib/size.cpp": (COSTLY_PARAMETER, ":5:.*performance-unnecessary-value"),
    "lib/using.cpp": (UNUSED_USING, ":4:.*misc-unused-using-decls"),
    "tests/unused_test.py": ("import os\n", "F401"),
    "tools/typed.py": ("count: int = ''\n", r"\[assignment\]"),
    "tools/python": ("#!/usr/bin/env python3\ndef run(): ...\n", "untyped-def"),
    "tools/ruff": ("#!/usr/bin/python3\nimport os\n", "F401"),
    "tools/shell": ("#!/bin/sh\necho $1\n", "SC2086"),
    "http/ui/page.js": ("document.title = missing;\n", "\n.*'missing'"),
}
BAD_TEXTS = {name: text for name, (text, _) in BAD_FILES.items()}


def make_project(home, files, exempt=()):
    for name in ".clang-format", ".clang-tidy", ".mypy.ini", ".ruff.toml":
        shutil.copy(SOURCES / name, home)
    source = str(home.resolve() / "lib/any.cpp")
    database = [{"file": source,
                 "arguments": ["c++", "-I..", "-std=c++20", "-c", source]}]
    for name, text in {**files, EXEMPT_LIST: "\n".join(exempt),
                       "build/compile_commands.json": json.dumps(database),
                       }.items():
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text(text)


def lint(home, *files, **environment):
    return do(sys.executable, SOURCES / "scripts/linters/lint.py", *files,
              cwd=home, **environment)


def check_passes(home, *files):
    status, output = lint(home, *files)
    equal(status, 0, f"the exit status after {output}")


@test("each linter reports a bad new file")
def reports(home):
    make_project(home, BAD_TEXTS)
    status, output = lint(home)
    equal(status, 1, "the exit status")
    for name, (_, finding) in BAD_FILES.items():
        check(re.search(f"{name}.*{finding}", output),
              f"no {finding} for {name} in: {output}")
    equal(output.count(": FAILED\n"), 6, "the number of failed linters")


@test("exempt files are ignored, even if they are named or included")
def ignores_exempt(home):
    make_project(home, {**BAD_TEXTS, "tools/new.py": "import typed as typed\n"
                        "\nprint(typed.count)\n",
                        "lib/new.cpp": '#include "lib/half.hpp"\n'}, BAD_FILES)
    check_passes(home)
    check_passes(home, *BAD_FILES)


@test("arguments select the files, and tests need no type annotations")
def selects(home):
    make_project(home, {**BAD_TEXTS, "tests/a_test.py": "def run(): ...\n"})
    check_passes(home, "tests/a_test.py")
    equal(lint(home, "tools/shell")[0], 1, "the exit status for a bad file")
    equal(lint(home, "absent.py")[0], 1, "the exit status for a missing file")


@test("sources may define the same private name, but each must compile")
def splits_batches(home):
    private = "namespace {\nint counter;\n} // namespace\n"
    make_project(home, {"lib/a.cpp": private, "lib/b.cpp": private})
    check_passes(home)
    (home / "lib/c.cpp").write_text("int value = undeclared;\n")
    status, output = lint(home)
    equal(status, 1, "the exit status")
    contains(output, "\nlib/c.cpp:1:13: error")


@test("a new header is checked although an exempt one includes it")
def header_behind_exempt(home):
    make_project(home, {"lib/a.hpp": '#include "lib/m.hpp"\n',
                        "lib/m.hpp": '#include "lib/z.hpp"\n',
                        "lib/z.hpp": "#pragma once\n" + INTEGER_DIVISION},
                 exempt=["lib/m.hpp"])
    contains(lint(home)[1], "bugprone-integer-division")


@test("an exempt file that does not exist is an error")
def stale_entry(home):
    make_project(home, {}, ["lib/moved.cpp"])
    status, output = lint(home)
    equal(status, 1, "the exit status")
    contains(output, "lib/moved.cpp does not exist")


@test("exempt files may be renamed, but their list may not grow")
def growing_list(home):
    entries = re.findall(r"(?m)^[^#\n]", (SOURCES / EXEMPT_LIST).read_text())
    names = [f"moved/{number}.py" for number in range(2000)]
    renamed = names[:len(entries)]
    make_project(home, dict.fromkeys(renamed, ""), renamed)
    check_passes(home)
    make_project(home, dict.fromkeys(names, ""), names)
    status, output = lint(home)
    equal(status, 1, "the exit status")
    contains(output, "has grown")


@test("a missing linter is an error")
def missing_tool(home):
    make_project(home, {})
    status, output = lint(home, PATH=str(home))
    equal(status, 1, "the exit status")
    contains(output, "shellcheck is not installed")


if __name__ == "__main__":
    main()
