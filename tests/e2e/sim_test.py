#!/usr/bin/env python3
"""The command `praetor sim`: the scenarios that come with it, and one run."""

import pathlib

from node import check, contains, equal, main, run, test

STORIES = pathlib.Path(__file__).parent.parent / "sim" / "scripts"


@test("every story that is shipped ends well")
def _(binary):
    stories = sorted(STORIES.glob("*.sim"))
    check(len(stories) >= 10, f"only {len(stories)} stories")
    for one in stories:
        contains(run(binary, "sim", "--script", str(one), seconds=120).ok().out,
                 "passed", str(one))


@test("a story that does not hold ends with 1 and says why")
def _(binary, home):
    story = home / "wrong.sim"
    story.write_text("nodes 3\nwait leader 10s\nput a 1\nexpect get a = 2\n")
    done = run(binary, "sim", "--script", str(story), seconds=120)
    equal(done.code, 1, "exit code")
    contains(done.out + done.err, "line 4")


@test("the same seed is the same run, and it can be drawn")
def _(binary, home):
    picture = home / "run.svg"
    runs = [run(binary, "sim", "--seed", "3", "--seconds", "5", *more,
                seconds=120).ok().out
            for more in ([], [], ["--picture", str(picture)])]
    hashes = {line.split()[-1] for out in runs for line in out.splitlines()
              if "trace hash" in line}
    equal(len(hashes), 1, f"different runs: {runs}")
    contains(picture.read_text(), "<svg")


@test("a story is drawn, whole or in part, for paper and for the browser")
def _(binary, home):
    story = str(STORIES / "killed_leader.sim")

    def draw(name, *more):
        done = run(binary, "sim", "--script", story, "--picture",
                   str(home / name), *more, seconds=120)
        return done.ok() and (home / name).read_text()

    whole = draw("run.svg")
    for part in ("leader, term", "put greeting hello ok", "down"):
        contains(whole, part)
    contains(draw("run.html"), "<script>")
    late = draw("late.svg", "--from", "200ms", "--only", "clients,b")
    check("put greeting hello" not in late, "a part has what was before it")
    for more, why in ((["--only", "z"], '"z" must be one of a, b, c, votes'),
                      (["--from", "9s", "--until", "8"], "later than --from"),
                      (["--from", "x"], "must be a time such as")):
        done = run(binary, "sim", "--script", story, "--picture",
                   str(home / "no.svg"), *more, seconds=120)
        equal(done.code, 1, "exit code")
        contains(done.err, why)
    check(not (home / "no.svg").exists(), "a picture was drawn all the same")


@test("a story shrinks to the steps that its failure needs")
def shrinks(binary, home):
    story = home / "long.sim"
    story.write_text("nodes 3\nwait leader\nput x 1\nput y 1\ncrash c\n"
                     "wait 1s\nrestart c\nwait leader\nput x 2\nput y 2\n"
                     "expect get y = nothing\nput z 3\n")
    short = run(binary, "sim", "--script", str(story), "--shrink",
                seconds=120).ok().out
    steps = [one for one in short.splitlines() if not one.startswith("#")]
    check(len(steps) <= 4, f"more steps than it needs: {short}")
    story.write_text(short)
    equal(run(binary, "sim", "--script", str(story)).code, 1, "exit code")
    sound = run(binary, "sim", "--seed", "3", "--seconds", "2", "--shrink")
    equal(sound.code, 1, "exit code")
    contains(sound.err, "nothing to shrink")


@test("a hunt says what it covered, and what never happened")
def covers(binary, home):
    page = home / "coverage.md"
    run(binary, "sim", "--hunt", "3", "--seconds", "3", "--coverage", str(page),
        seconds=120).ok()
    for part in ("| fault | all |", "## Combinations not covered",
                 ": never injected"):
        contains(page.read_text(), part)


if __name__ == "__main__":
    main()
