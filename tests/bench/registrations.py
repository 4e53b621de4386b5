#!/usr/bin/env python3
"""Compares a server's CPU time per registration with that of the binaries in
PRAETOR_RELEASED, a list of paths separated by colons. Requires wrk."""

import os
import pathlib
import statistics
import sys

from measuring import main
from versus import http_load, measure, start_agent

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
from node import kill_all, until

# The fields in braces are Lua expressions, and `slot` numbers the instance.
BODY = """(function(slot)
  local node, name = slot % 1009, "service-" .. slot % 100
  local address = ("127.20.%d.%d"):format(node / 250, node % 250 + 1)
  return ([[{{"Node":"host-%d","Address":"%s","Service":{{"ID":"instance-%d",
"Service":"%s","Address":"%s","Port":%d,"Tags":["http","prod","v%d"],
"Meta":{{"team":"payments"}}}},"Check":{{"CheckID":"check-%d","Name":"ready",
"ServiceID":"instance-%d","Status":"%s"}}}}]]):format(
    node, address, slot, name, address, {port}, {version}, slot, slot, {status})
end)({slot})"""
INSTANCES = 10_000
UNCHANGED = {"slot": f"math.random({INSTANCES})", "port": "80", "version": "1",
             "status": '"passing"'}
ROWS = {
    "New instance": {"slot": "math.random(1e9)"},
    "Other port": {"port": "math.random(65535)"},
    "Other tag": {"version": "math.random(20)"},
    "Other check status": {
        "status": '({"passing", "warning", "critical"})[math.random(3)]'}}


def registrations(connections, **fields):
    body = BODY.format_map({**UNCHANGED, **fields})
    return http_load("/v1/catalog/register", connections,
                     f'wrk.format("PUT", nil, nil, {body})')


def cpu_per_request(binary, workload):
    """Each sample has a new server, so that all start with the same data."""
    server = start_agent(binary, "server", "-server", "-bootstrap",
                         performance={"busy_polling": False})
    until("a leader", server.is_ready)
    fill = registrations(64, slot=f"n % {INSTANCES} + 1")
    until("all instances exist", lambda: fill(server.address) >= INSTANCES)
    _, microseconds = measure({"server": server}, "server", workload)
    kill_all()
    return microseconds


def compare(options, connections):
    if not os.environ.get("PRAETOR_RELEASED"):
        sys.exit("PRAETOR_RELEASED is required")
    released = os.environ["PRAETOR_RELEASED"].split(":")
    for title, fields in ROWS.items():
        workload = registrations(connections, **fields)
        rounds = [[cpu_per_request(binary, workload)
                   for binary in (options.bin, *released)]
                  for _ in range(options.rounds)]
        figures = [f"{statistics.median(cpu[0] for cpu in rounds):.0f} µs"]
        for column, binary in enumerate(released, 1):
            ratio = statistics.median(cpu[0] / cpu[column] for cpu in rounds)
            figures.append(f"{ratio:.2f} of {pathlib.Path(binary).name}")
        print(f"{title}, {connections} in flight: {', '.join(figures)}",
              flush=True)


def concurrent(options):
    compare(options, 64)


def serial(options):
    compare(options, 1)


if __name__ == "__main__":
    main(concurrent, serial)
