#!/usr/bin/env python3
"""What all other tests rely on: when an agent counts as ready, and what the
last lines of a run say about a failure."""

import json
import pathlib
import re
import sys

from node import Node, check, equal, main, run, test, until

E2E = pathlib.Path(__file__).resolve().parent
FAILING = """
from node import Skipped, equal, main, test
def skip(): raise Skipped("no (usable) browser")
test("it renders")(skip)
test("it adds")(lambda: equal(1 + 1, 3, "the\\nsum"))
test("it holds")(lambda: None)
main()
"""
TIERED = """
from node import Skipped, main, test
def skip(): raise Skipped("there is no dig")
test("it resolves")(skip)
test("it holds")(lambda: None)
test("it scales", True)(lambda: None)
test("it renders", True)(skip)
main()
"""


@test("a client agent is ready only when it knows a leader")
def waits_for_leader(binary, home):
    server = Node(binary, "-server", "-bootstrap-expect=1", "-node=s",
                  data_dir=home / "s").start()
    client = Node(binary, "-node=c", data_dir=home / "c").launch()
    client.until_log("agent running")
    equal(client.http("GET", "/v1/status/leader").status, 500)
    check(not client.is_ready(), "an error was taken for a leader")
    client.put(f"/v1/agent/join/{server.address}")
    until("a leader", client.is_ready)
    client.put("/v1/kv/a", "1")


@test("the summary of a run names each failed or skipped test with its cause")
def names_cause(binary, home):
    told = run(sys.executable, "-c", FAILING, "--bin", binary,
               PYTHONPATH=str(E2E))
    log = home / "log"
    log.write_text(json.dumps(
        {"name": "sums", "result": "FAIL", "stdout": told.out}))
    lines = run(E2E.parents[1] / "scripts/count.py", log, "1").out.splitlines()
    equal(lines[0], "1 1")
    check(lines[1].startswith("sums: it adds ("), lines[1])
    check(lines[1].endswith("AssertionError: the sum: found 2, wanted 3"),
          lines[1])
    equal(lines[2:], ["skipped: sums: it renders (no (usable) browser)"])


@test("a test is in one tier, and a skipped core test is a failure")
def tiers(binary):
    def outcomes(tier):
        output = run(sys.executable, "-c", TIERED, "--bin", binary,
                     f"--tier={tier}", PYTHONPATH=str(E2E)).out
        return re.findall(r"^(\w+).*?: it (\w+)", output, re.MULTILINE)

    equal(outcomes("core"), [("FAILED", "resolves"), ("ok", "holds")])
    equal(outcomes("extended"), [("ok", "scales"), ("skipped", "renders")])


if __name__ == "__main__":
    main()
