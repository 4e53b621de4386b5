#!/usr/bin/env python3
"""Measures what three servers bear, by simulated agents (agents.cpp).

PRAETOR_AGENTS is their number, 10,000 by default; PRAETOR_CONNECTIONS=3 has
each keep a connection to every server, as those of the first release do."""

import argparse
import os
import pathlib
import signal
import subprocess
import time

from measuring import main, show

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from cluster import Cluster
from node import Node, equal, random_address, until
from packages import keep_until_exit

AGENTS = int(os.environ.get("PRAETOR_AGENTS", "10000"))
CONNECTIONS = os.environ.get("PRAETOR_CONNECTIONS", "1")
# If set, the agents only keep so many names current, such as "10,1000".
NAMES = os.environ.get("PRAETOR_NAMES", "")
PROGRAM = pathlib.Path(__file__).parents[2] / "build/tests/agents"
QUIET_SECONDS = 60  # each agent and the leader compare the catalogue once


class Fleet:
    def __init__(self, servers: list[Node], program: subprocess.Popen[str]):
        self.servers = servers
        self.program = program

    def cpu_seconds(self) -> float:
        return sum(one.cpu_seconds() for one in self.servers)

    def run(self, name: str, phase: str) -> None:
        """Shows what the phase costs all servers together."""
        assert self.program.stdin and self.program.stdout
        began, cpu = time.monotonic(), self.cpu_seconds()
        print(phase, file=self.program.stdin, flush=True)
        figures = self.program.stdout.readline().split()
        _, sent, received, p50, p99, longest = figures
        print(f"{name}: {time.monotonic() - began:.2f} s; for each agent "
              f"{(self.cpu_seconds() - cpu) / AGENTS * 1e6:.0f} µs of CPU, "
              f"{int(sent) / AGENTS:.0f} bytes in, "
              f"{int(received) / AGENTS:.0f} out; answers after "
              f"{float(p50):.1f} ms, 99 % after {float(p99):.1f}, all "
              f"after {float(longest):.1f}", flush=True)


def count(node: Node, state: str) -> int:
    return len(node.get(f"/v1/health/state/{state}"))


def term(node: Node) -> int:
    return int(node.get("/v1/agent/self")["Stats"]["raft"]["term"])


def keep_names_current(fleet: Fleet) -> None:
    fleet.run("20 quiet seconds without names", "20")
    for names in NAMES.split(","):
        fleet.run(f"each follows {names} names", f"follow {names}")
        fleet.run("20 quiet seconds", "20")
        fleet.run("20 seconds in which one name of each changes", "churn")
        show("memory of all servers",
             [sum(one.rss() for one in fleet.servers) / 2**20], "MiB")


def three_servers(options: argparse.Namespace) -> None:
    cluster = Cluster(options.bin, keep_until_exit("praetor-bench-"), config={
        "log_level": "warn", "limits": {"rpc_max_conns_per_client": 0}})
    leader = cluster.leader()
    until("all vote", lambda: len(leader.get("/v1/status/peers")) == 3)
    memory, first_term = leader.rss(), term(leader)
    servers = sorted(cluster.nodes, key=lambda server: server is leader)
    with subprocess.Popen(
            [PROGRAM, str(AGENTS), CONNECTIONS, random_address(),
             *(one.address for one in servers)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            text=True) as program:
        fleet = Fleet(cluster.nodes, program)
        fleet.run("they join", "join")
        began = time.monotonic()
        until("all are in the catalogue",
              lambda: count(leader, "passing") == AGENTS + 3, 600)
        show("then all are in the catalogue", [time.monotonic() - began], "s")
        fleet.run("each registers a service", "register")
        fleet.run("each changes a check", "checks")
        equal(count(leader, "passing"), 2 * AGENTS + 3)
        if NAMES:
            keep_names_current(fleet)
            return
        fleet.run(f"{QUIET_SECONDS} quiet seconds", str(QUIET_SECONDS))
        show("longest turn of the leader's Raft loop", [
            one["Value"] / 1000
            for one in leader.get("/v1/agent/metrics")["Gauges"]
            if one["Name"].endswith("loop.0.longest_turn_us")], "ms")
        leader.put("/v1/kv/watched", "first")
        index = leader.http("GET", "/v1/kv/watched").index
        fleet.run("each watches a key", f"watch\n{index}")
        time.sleep(2)
        fleet.run("the key changes", "change")
        show("memory of the leader for each agent",
             [(leader.rss() - memory) / AGENTS / 1024], "KiB")
        fleet.run("each registers an instance of one service", "fill")
        fleet.run("each watches that service", "subscribe")
        time.sleep(2)
        fleet.run("100 of its instances are replaced per second", "deploy")
        equal(count(leader, "critical"), 0, "agents that seem to have failed")
        fleet.run("all move to one follower", "gather")
        servers[0].process.send_signal(signal.SIGSTOP)
        fleet.run("it freezes, and all leave it", "leave")
        time.sleep(2)
        equal(term(leader), first_term, "the Raft term")


if __name__ == "__main__":
    main(three_servers)
