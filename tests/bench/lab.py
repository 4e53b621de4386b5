#!/usr/bin/env python3
"""The start time, faults and throughput of both kinds of lab."""

import tempfile
import time

from measuring import main, show, wrk

# measuring adds the helpers of the end-to-end tests to the path.
# isort: split
from lab_test import start

STARTS = 21


def start_ms(binary, *flags):
    began = time.monotonic()
    with start(binary, *flags):
        return (time.monotonic() - began) * 1000


def step_ms(lab, step):
    began = time.monotonic()
    lab.do(step)
    return (time.monotonic() - began) * 1000


def show_throughput(lab, rounds):
    def rates(node, *flags):
        url = f"http://{lab.address(node)}/v1/kv/key"
        return [wrk(url, 64, *flags)[0] for _ in rounds]

    with tempfile.NamedTemporaryFile("w") as script:
        script.write('wrk.method = "PUT"; wrk.body = "value"')
        script.flush()
        show("writes", rates("leader", "-s", script.name), "per second")
    by_role = {node["Role"]: node["Name"] for node in lab.nodes()}
    for role, name in by_role.items():
        show(f"reads at a {role}", rates(name), "per second")


def labs(options):
    rounds = range(options.rounds)
    for flags in [], ["-processes"]:
        print("praetor lab", *flags)
        for size in "-servers=3", "-servers=5":
            show(f"start with {size}",
                 [start_ms(options.bin, size, *flags) for _ in range(STARTS)],
                 "ms")
        with start(options.bin, "-servers=5", *flags) as lab:
            show("skip 1m", [step_ms(lab, "skip 1m") for _ in rounds], "ms")
            show_throughput(lab, rounds)
            show("a fault", [step_ms(lab, "isolate e") for _ in rounds], "ms")


if __name__ == "__main__":
    main(labs)
