#!/usr/bin/env python3
"""scripts/merge_counts.py, on a small program of its own."""

import pathlib

from builds import need, succeed
from node import check, contains, equal, main, run, test

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts/merge_counts.py"
SOURCES = {
    "often": "int often(int x) { return x % 3 ? x : 0; }",
    "seldom": "int seldom(int x) { return x % 3 ? x : 0; }",
    "main": """int often(int), seldom(int);
               int main() {
                 for (int i = 0; i < 100000; ++i) often(i);
                 return seldom(0);
               }"""}


@test("the compiler finds a hot function in the merged file, and no rare one")
def merges(home):
    need("g++")
    for name, text in SOURCES.items():
        (home / f"{name}.cpp").write_text(text)
        succeed("g++", "-O2", "-fprofile-generate", "-c", f"{name}.cpp",
                cwd=home)
    succeed("g++", "-fprofile-generate", *home.glob("*.o"), cwd=home)
    succeed(home / "a.out", cwd=home)
    succeed(SCRIPT, home, home / "merged", cwd=home)
    for name in "often", "seldom":
        (home / f"{name}.gcda").write_bytes((home / "merged").read_bytes())
        succeed("g++", "-O2", "-fprofile-use", "-c", f"{name}.cpp", cwd=home)
    contains((home / "often.o").read_text("latin-1"), ".text.hot")
    check(".text." not in (home / "seldom.o").read_text("latin-1"),
          "the rare function is neither hot nor cold")


@test("a tree without counts is refused")
def refuses(home):
    told = run(SCRIPT, str(home), str(home / "merged"))
    equal(told.code, 1)
    contains(told.err, "has no profile data")


if __name__ == "__main__":
    main()
