#!/usr/bin/env python3
"""scripts/units.py and dev.py, on a small project: each source is compiled
once, and only changed units are rewritten."""

import json
import os
import pathlib
import shutil

from builds import do, succeed
from node import contains, equal, main, test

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
    for name in "units.py", "dev.py", "compile_database.py":
        shutil.copy(SCRIPT.with_name(name), home / "scripts")
    (home / "out").mkdir()


def write(home):
    """The sources of each unit that has any."""
    succeed(home / "scripts/units.py", home / "out", cwd=home)
    return {path.stem: path.read_text().split('"')[1::2]
            for path in (home / "out").glob("*.cpp") if path.read_text()}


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


def dev(home, *arguments):
    return do(home / "scripts/dev.py", *arguments, cwd=home)


def separate_sources(home):
    names = dev(home, "units")[1].split()
    return [name.partition("-")[2] for name in names if name.count("-") > 1]


def edit(home, *sources):
    for source in sources:
        edited = (home / "build-dev/started").stat().st_mtime_ns + 1
        os.utime(home / source, ns=(edited, edited))


@test("a source at or below a separate path has a unit of its own")
def separate_units(home):
    make_project(home)
    (home / "out/separate.txt").write_text("src/a\nsrc/b/0.cpp\nsrc/b/1\n")
    equal(write(home), {
        "lib_cold-src-a-rare": ["src/a/rare.cpp"],
        "lib-src-a-one": ["src/a/one.cpp"], "lib-src-a-two": ["src/a/two.cpp"],
        "lib-src-b-0": MANY[:1], "lib-b": MANY[1:]})


@test("named and edited sources stay separate until others are named")
def remembered_paths(home):
    make_project(home)
    dev(home, "separate", home / "src/a", "one.cpp")
    equal(separate_sources(home), ["src-a-one.cpp"])
    edit(home, "src/a/two.cpp")
    equal(separate_sources(home), ["src-a-one.cpp", "src-a-two.cpp"])
    edit(home, *MANY)
    equal(separate_sources(home), ["src-a-one.cpp", "src-a-two.cpp"])
    dev(home, "separate", home, "src/b/0.cpp")
    equal(separate_sources(home), ["src-b-0.cpp"])
    for path in "src/a/one.hpp", "src/c", "/":
        status, output = dev(home, "separate", home, path)
        equal(status, 1)
        contains(output, path)
    equal(separate_sources(home), ["src-b-0.cpp"])


@test("the tests of one file need only the program of their layer")
def chosen_tests(home):
    make_project(home)
    unit_test = "tests/unit/src/a/one_test.cpp"
    for name in unit_test, "tests/sim/a_test.cpp", "tests/e2e/a_test.py":
        (home / name).parent.mkdir(parents=True)
        (home / name).touch()
    for path, target in (("tests/sim/a_test.cpp", "tests/chosen_actors"),
                         ("tests/e2e/a_test.py", "actors/praetor"),
                         ("src/a/one.hpp", "tests/chosen_src")):
        equal(dev(home, "choose", home, path)[1].split()[0], target)
    contains((home / "build-dev/tests/chosen_src.cpp").read_text(), unit_test)
    contains(dev(home, "choose", home, "src/a/two.cpp")[1],
             "there is no tests/unit/src/a/two_test.cpp")


if __name__ == "__main__":
    main()
