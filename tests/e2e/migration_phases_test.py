#!/usr/bin/env python3
"""Runs each `migrate` command that the help lists, with and without -force, in
each phase of a migration from a real Consul, and checks that no key is lost."""

import itertools
import re
import threading

from migrating import SLOW, Migration
from migration_steps import Relay, cli, read, saved_file, write
from node import check, contains, equal, main, run, test, until

NOT_STARTED = "'praetor migrate start'"
BUSY = "in progress; see 'praetor migrate status'"
STABLE = ("none", "coexisting", "cut-over")
# "draining" cannot be held, so tests/sim/migration_test.cpp covers it.
PHASES = ("none", "coexisting", "copying", "sealed", "cut-over",
          "rolling-back", "finished")
# Where each phase ends if the command changes nothing.
UNCHANGED = ("none", "coexisting", "cut-over", "cut-over", "cut-over",
             "coexisting", "none")
# For each of PHASES: the resulting phase, or the next step in the refusal.
OUTCOMES = {
    "check": UNCHANGED,
    "status": UNCHANGED,
    "start": ("coexisting", *UNCHANGED[1:-1], "use -force to save"),
    "start -force": ("coexisting", *UNCHANGED[1:-1], "coexisting"),
    "cutover": (NOT_STARTED, *["cut-over"] * 4, BUSY, "finished"),
    "rollback": (NOT_STARTED, "coexisting", BUSY, BUSY, "coexisting",
                 "coexisting", "finished"),
    "finish": (NOT_STARTED, "'praetor migrate cutover' first", BUSY, BUSY,
               "none", BUSY, "finished"),
    "finish -force": (NOT_STARTED, "none", BUSY, BUSY, "none", BUSY,
                      "finished"),
}


def listed_commands(binary):
    def usage(*words):
        output = run(binary, "migrate", *words, "-h")
        return output.out + output.err

    names = re.findall(r"^ +([a-z]+)  +[A-Z]", usage(), re.MULTILINE)
    check(len(names) >= 6, f"the help lists only {names}")
    for name in names:
        if name != "host":  # needs systemd; see moving_host.py
            yield name
            if "-force" in usage(name):
                yield f"{name} -force"


class Operator:
    """Works through a client agent, which also writes the keys."""

    def __init__(self, binary, home):
        self.sides = Migration(binary, home, hosts=1, acls=False).start()
        self.host = self.sides.hosts[0]
        self.sides.move(self.host, binary)
        self.relay = Relay(self.sides.consul)
        self.released = threading.Event()
        self.keys = set()
        self.migrate("start").ok()
        self.has_finished = False

    def migrate(self, command):
        words = command.split()
        if words[0] in ("check", "start"):
            words.append(f"127.0.0.1:{self.relay.server_port}")
        return cli(self.host, "migrate", *words)

    def phase(self):
        return self.sides.status()["Phase"]

    def write_key(self):
        key = f"data/{len(self.keys)}"
        write(self.host, f"/v1/kv/{key}")
        self.keys.add(key)

    def hold(self, command, phase):
        """Begins the step, and stalls its transfer in that phase."""
        arrived = threading.Event()
        released = self.released = threading.Event()

        def stall(_method):
            if self.phase() == phase:
                arrived.set()
                released.wait()

        self.relay.on_transfer = stall
        write(self.host, f"/v1/operator/migration/{command}")
        check(arrived.wait(SLOW), f"the phase {phase} was not reached")

    def import_saved_keys(self, output):
        cli(self.host, "kv", "import", "@" + saved_file(output, "json")).ok()

    def enter(self, phase):
        if self.phase() == "none":
            if phase == ("finished" if self.has_finished else "none"):
                return
            output = self.migrate("start -force").ok()
            if self.has_finished:
                self.import_saved_keys(output)
        self.has_finished = phase in PHASES[4:]  # if it ends from here
        if self.has_finished != (self.phase() == "cut-over"):
            self.migrate("cutover" if self.has_finished else "rollback").ok()
        self.write_key()
        if phase in ("none", "finished"):
            self.migrate("finish -force").ok()
        elif phase not in STABLE:
            self.hold("rollback" if self.has_finished else "cutover", phase)

    def try_command(self, phase, command):
        column = PHASES.index(phase)
        outcomes = OUTCOMES.get(command) or OUTCOMES[command.split()[0]]
        expected = outcomes[column]
        self.enter(phase)
        if expected in STABLE and command not in ("check", "status"):
            # The command waits for the step, whenever that continues.
            threading.Timer(0.1, self.released.set).start()
        output = self.migrate(command)
        self.released.set()
        what = f"'{command}' in the phase {phase}"
        equal(output.code, int(expected not in STABLE), f"{what}: {output.err}")
        if output.code:
            contains(output.err, expected)
            expected = UNCHANGED[column]
        until("the step ends", lambda: self.phase() in STABLE, SLOW)
        equal(self.phase(), expected, what)
        if (phase, command) in (("finished", "start -force"),
                                ("coexisting", "finish -force")):
            self.import_saved_keys(output)
        agent = self.sides.consul if phase == "none" else self.host
        equal(set(read(agent, "/v1/kv/data/?keys")), self.keys, what)


@test("each command works in each phase or names the next step")
def every_phase(binary, home):
    operator = Operator(binary, home)
    for phase, command in itertools.product(PHASES, listed_commands(binary)):
        operator.try_command(phase, command)


if __name__ == "__main__":
    main()
