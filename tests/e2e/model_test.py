#!/usr/bin/env python3
"""Has spin try every order of steps that the formal model of Raft allows a
small cluster, and find the harm in each rule that is weakened."""

import pathlib

from builds import do, need, succeed
from node import check, contains, main, test

MODEL = pathlib.Path(__file__).resolve().parent.parent / "sim" / "model"

# Three voters unless said otherwise.
PLAIN = {"TERMS": 4, "ENTRIES": 1}
MEMBERS = {"TERMS": 2, "ENTRIES": 3, "CHANGES": 1}
FOUR = {"SERVERS": 4, "VOTERS": 15, "TERMS": 3, "ENTRIES": 1, "CHANGES": 1}
LEASE = {"TERMS": 2, "ENTRIES": 2, "LEASE": 1}


def explore(home, sizes, fault=0):
    need("spin", "gcc")
    chosen = {"SERVERS": 3, "VOTERS": 7, "FAULT": fault, **sizes}
    succeed("spin", *(f"-D{name}={value}" for name, value in chosen.items()),
            "-a", MODEL / "explore.pml", cwd=home)
    succeed("gcc", "-O0" if fault else "-O1", "-w", "-DSAFETY", "-DNOREDUCE",
            "-DMEMLIM=1000", "-o", "pan", "pan.c", cwd=home)
    return do("./pan", "-n", cwd=home)[1]


@test("no order of steps breaks a promise")
def holds(home):
    for sizes in PLAIN, MEMBERS, FOUR, LEASE:
        said = explore(home, sizes)
        contains(said, "errors: 0")
        check("not completed" not in said and "too small" not in said, said)
        print(sizes, next(one.strip() for one in said.splitlines()
                          if "states, stored" in one))


@test("each rule is needed")
def is_needed(home):
    for fault, sizes in (
            ("votes_for_any_log", PLAIN), ("commits_older_term", PLAIN),
            ("installs_old_snapshot", MEMBERS), ("changes_two", MEMBERS),
            ("changes_before_commit", MEMBERS), ("changes_before_noop", FOUR),
            ("forgets_promise", LEASE), ("reads_before_noop", LEASE),
            ("reads_after_transfer", LEASE)):
        contains(explore(home, sizes, fault), "assertion violated", fault)


if __name__ == "__main__":
    main()
