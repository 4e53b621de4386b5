#!/usr/bin/env python3
"""Measures how soon a peer has 10,000 exported instances, and one change."""

import argparse
import pathlib
import time

from measuring import main, p99, show

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from node import equal, until
from packages import keep_until_exit
from peered import Side, peered

NODES = 500
INSTANCES_PER_NODE = 20
SERVICES = 100


def populate(side: Side) -> None:
    for number in range(NODES):
        node = f"host{number}"
        operations: list[object] = [{"Node": {"Verb": "set", "Node": {
            "Node": node, "Address": "127.0.0.9"}}}]
        for slot in range(INSTANCES_PER_NODE):
            name = f"web{(number * INSTANCES_PER_NODE + slot) % SERVICES}"
            operations += [
                {"Service": {"Verb": "set", "Node": node, "Service": {
                    "ID": name, "Service": name, "Port": 80, "Tags": ["v1"]}}},
                {"Check": {"Verb": "set", "Check": {
                    "Node": node, "CheckID": name, "Name": name,
                    "ServiceID": name, "Status": "passing"}}}]
        side.put("/v1/txn", operations)


def imported_count(side: Side) -> int:
    return sum(gauge["Value"]
               for gauge in side.get("/v1/agent/metrics")["Gauges"]
               if gauge["Name"].endswith("peering.imported_instances"))


def import_seconds(east: Side, west: Side) -> float:
    east.export(west, "absent")
    until("no imports", lambda: imported_count(west) == 0)
    began = time.monotonic()
    east.export(west, "*")
    until("all imports",
          lambda: imported_count(west) == NODES * INSTANCES_PER_NODE,
          every=0.01)
    return time.monotonic() - began


def change_ms(east: Side, west: Side, port: int) -> float:
    """From the start of the write to the end of the peer's blocking query."""
    path = "/v1/health/service/web0?peer=east"
    index = west.http("GET", path).ok().index
    began = time.monotonic()
    east.register("web0", node="host0", Port=port)
    response = west.http("GET", f"{path}&index={index}").ok()
    elapsed = time.monotonic() - began
    equal(response.json()[0]["Service"]["Port"], port)
    return elapsed * 1000


def imports(options: argparse.Namespace) -> None:
    home = pathlib.Path(keep_until_exit("praetor-bench-"))
    east, west = peered(options.bin, home, size=3)
    populate(east)
    show("import of 10,000 instances",
         [import_seconds(east, west) for _ in range(options.rounds)], "s")
    delays = sorted(change_ms(east, west, 1000 + change)
                    for change in range(40 * options.rounds))
    show("one change", delays, "ms")
    show("one change, 99th percentile", [p99(delays)], "ms")


if __name__ == "__main__":
    main(imports)
