#!/usr/bin/env python3
"""scripts/units.py, on a small project of its own: each source is compiled
once, and only changed units are rewritten."""

import json
import pathlib
import shutil

from builds import succeed
from node import equal, main, test

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "units.py"
TABLE = """# A comment.
lib_cold  rare  src/a  rare*
lib       a     src/a  *
lib       b     src    *
"""
MANY = [f"src/b/{number}.cpp" for number in range(5)]


def make_project(home):
    for name in ("scripts/units.txt", "src/a/one.cpp", "src/a/two.cpp",
                 "src/a/rare.cpp", "src/a/.#one.cpp", "src/a/one.hpp", *MANY):
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text(TABLE if name.endswith(".txt") else "")
    for script in SCRIPT, SCRIPT.with_name("compile_database.py"):
        shutil.copy(script, home / "scripts")
    (home / "out").mkdir()


def write(home, *options):
    """The sources of each unit that has any."""
    succeed(home / "scripts/units.py", home / "out", *options, cwd=home)
    return {path.stem: path.read_text().split('"')[1::2]
            for path in (home / "out").iterdir() if path.read_text()}


def times(home):
    return {path: path.stat().st_mtime_ns for path in (home / "out").iterdir()}


def step(home, unit, output, flags):
    """An entry of compile_commands.json, as Meson writes it."""
    return {"directory": str(home / "out"), "file": unit, "output": output,
            "command": f"c++ {flags} -c {unit}"}


WHOLE = {"lib_cold-rare": ["src/a/rare.cpp"],
         "lib-a": ["src/a/one.cpp", "src/a/two.cpp"], "lib-b": MANY}


@test("the first pattern takes a source")
def sorts(home):
    make_project(home)
    equal(write(home), WHOLE)
    (home / "src/a/zero.cpp").touch()
    equal(write(home)["lib-a"], [*WHOLE["lib-a"], "src/a/zero.cpp"])


@test("editing a source rewrites no unit")
def keeps_units(home):
    make_project(home)
    write(home)
    before = times(home)
    (home / "src/a/one.cpp").write_text("// edited\n")
    equal(write(home), WHOLE)
    equal(times(home), before)


@test("compile_commands.json gets each source once, with portable flags")
def lists_sources(home):
    make_project(home)
    database = home / "out/compile_commands.json"
    database.write_text(json.dumps([step(
        home, "lib-a.cpp", "a.o", "-I.. -include first.hpp -fno-tracer")]))
    for _ in range(2):
        succeed(home / "scripts/units.py", home / "out", cwd=home)
    _, *entries = json.loads(database.read_text())
    equal([entry["file"] for entry in entries],
          [str(home.resolve() / source) for source in WHOLE["lib-a"]])
    for entry in entries:
        equal(entry["arguments"][:4], ["c++", "-I..", "-include", "first.hpp"])
        equal(entry["arguments"].count("-fno-tracer"), 0)


@test("with --each, every source has a unit of its own in its library")
def each(home):
    make_project(home)
    written = write(home, "--each")
    equal(sorted(written.values()),
          sorted([one] for room in WHOLE.values() for one in room))
    equal(written["lib_cold-src-a-rare"], ["src/a/rare.cpp"])


if __name__ == "__main__":
    main()
