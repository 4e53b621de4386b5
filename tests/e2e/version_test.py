#!/usr/bin/env python3
"""The version and the commit, in each kind of source tree."""

import json
import shutil
import sys
from pathlib import Path

from builds import need
from node import check, contains, equal, main, run, test
from packages import SOURCES


@test("the program has the version of meson.build, and names its commit last")
def printed(binary):
    number = run(SOURCES / "scripts/version.py").ok().out.strip()
    about = json.loads(run(binary, "version", "-format=json").ok().out)
    lines = run(binary, "version").ok().out.splitlines()
    equal(about["Version"], number)
    equal(lines[0], f"Praetor v{number}")
    equal(lines[3:], [f"Revision {about['Revision']}", ""])


@test("-libraries lists the versions that the program uses")
def libraries(binary):
    def version(*flags):
        return run(binary, "version", *flags).ok().out

    about = json.loads(version("-libraries", "-format=json"))
    rows = [list(entry.values()) for entry in about.pop("Libraries")]
    is_portable = about.pop("Portable")
    equal(about, json.loads(version("-format=json")))
    table = version("-libraries").removeprefix(version()).split("\n\n")[0]
    equal([line.split() for line in table.splitlines()[1:]], rows)
    check({"curl", "openssl"} <= {row[0] for row in rows}, table)
    if is_portable:
        dist = (Path(binary).parents[1] / "lib").resolve().parent
        parts = json.loads((dist / "manifest.json").read_text())["components"]
        equal(rows, sorted([p["name"], p["version"], p["purl"]] for p in parts))
        return
    for name, number, path in rows:
        check(number.encode() in Path(path).read_bytes(), f"{name} {number}")


@test("the commit is that of the checkout or the archive", extended=True)
def commits(home):
    need("git")
    (home / "scripts").mkdir()
    for name in ("meson.build", ".gitattributes", "scripts/version.py"):
        shutil.copy(SOURCES / name, home / name)
    (home / "scripts/commit.txt").write_text("$Format:%H$\n")
    source = home / "version.cpp"

    def shell(script):
        return run("env", "-C", home, "sh", "-ec", script).ok().out.strip()

    def generate(tree, **environment):
        script = home / tree / "scripts/version.py"
        run(sys.executable, script, source, **environment).ok()
        return source.read_text()

    commit = shell(
        "git init -q; git add .; "
        "git -c user.name=a -c user.email=a@example.com commit -qm first; "
        "git archive --prefix=archive/ HEAD | tar -x; "
        "mkdir copy; cp -r meson.build scripts copy; "
        "git rev-parse --short=12 HEAD"
    )
    contains(generate("."), f'"{commit}"')
    written = source.stat().st_mtime_ns
    contains(generate("archive", PATH="/none"), f'"{commit}"')
    equal(source.stat().st_mtime_ns, written, "the time of an unchanged file")
    contains(generate("copy"), '"unknown"')
    contains(generate(".", PATH="/none"), '"unknown"')
    shell("echo >>meson.build")
    contains(generate("."), f'"{commit}+CHANGES"')


if __name__ == "__main__":
    main()
