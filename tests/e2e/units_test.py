#!/usr/bin/env python3
"""scripts/units.py, on a small project of its own: each source is compiled
once, and an edit recompiles little."""

import json
import pathlib
import shutil

from builds import need, succeed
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


def commit(home):
    need("git")
    for words in (["init"], ["add", "src"], ["commit", "-m", "all"]):
        succeed("git", "-c", "user.name=t", "-c", "user.email=t@example.com",
                *words, cwd=home)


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


@test("the first pattern takes a source, also where there is no checkout")
def sorts(home):
    make_project(home)
    equal(write(home, "--apart"), WHOLE)
    (home / "src/a/zero.cpp").touch()
    equal(write(home)["lib-a"], [*WHOLE["lib-a"], "src/a/zero.cpp"])


@test("an edited source is compiled alone until it is committed")
def sets_apart(home):
    make_project(home)
    commit(home)
    (home / "src/a/one.cpp").write_text("// edited\n")
    equal(write(home), WHOLE)
    equal(write(home, "--apart"), {**WHOLE, "lib-a": ["src/a/two.cpp"],
                                   "lib-edited0": ["src/a/one.cpp"]})
    before = times(home)
    (home / "src/a/one.cpp").write_text("// edited again\n")
    write(home, "--apart")
    equal(times(home), before)
    commit(home)
    equal(write(home, "--apart"), WHOLE)


@test("the profile is linked beside the objects that are compiled with it")
def links_profile(home):
    make_project(home)
    (home / "out/compile_commands.json").write_text(json.dumps([
        step(home, "a.cpp", "hot.p/a.cpp.o", "-fprofile-use"),
        step(home, "b.cpp", "cold.p/b.cpp.o", "")]))
    for _ in range(2):
        succeed(home / "scripts/units.py", home / "out", cwd=home)
    equal([(path.name, path.resolve()) for path in home.glob("out/*/*")],
          [("a.cpp.gcda", home.resolve() / "scripts/profile.gcda")])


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


@test("the sources of a wide change stay in their rooms")
def stays(home):
    make_project(home)
    commit(home)
    for name in MANY:
        (home / name).write_text("// edited\n")
    equal(write(home, "--apart"), WHOLE)


if __name__ == "__main__":
    main()
