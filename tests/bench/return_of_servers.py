#!/usr/bin/env python3
"""Kills three servers, restarts them under a large fleet, and counts extra
elections, instances that left ?passing, and lost locks.

PRAETOR_AGENTS is the number of simulated agents (5,000), PRAETOR_REAL_AGENTS
that of real ones (5), and PRAETOR_OUTAGE_SECONDS the downtime (90).

Each real agent has a healthy service, two watchers and ten renewed locks. Each
simulated agent (agents.cpp) has a healthy instance and responds to gossip
throughout. Once the servers listen, it reconnects, reads its catalog entries,
writes a registration and starts a blocking query.

The simulated agents reconnect as fast as the servers respond, with 256 requests
in flight. They have no outage probes, retries, TLS, ACLs or sessions, and a
failed request ends the benchmark. They relay no gossip and never declare a
server failed, so the servers join the real agents directly. They register
another address than they gossip, which costs the leader one more write each."""

import argparse
import contextlib
import os
import pathlib
import subprocess
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from agents import PROGRAM, count, term
from measuring import main, show

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from cluster import Cluster
from node import Node, check, equal, random_address, until
from packages import keep_until_exit

AGENTS = int(os.environ.get("PRAETOR_AGENTS", "5000"))
REAL_AGENTS = int(os.environ.get("PRAETOR_REAL_AGENTS", "5"))
OUTAGE_SECONDS = int(os.environ.get("PRAETOR_OUTAGE_SECONDS", "90"))
# Covers a session's TTL, and the leader's comparison of members and catalog.
SETTLE_SECONDS = 75
LOCKS_PER_AGENT = 10
SESSION_TTL_SECONDS = 10  # the minimum
RPC_PORT = 8300


@contextlib.contextmanager
def simulated_agents(address: str,
                     cluster: Cluster) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(
            [PROGRAM, str(AGENTS), "1", address,
             *(server.address for server in cluster.nodes)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as fleet:
        try:
            yield fleet
        finally:
            fleet.kill()


def run_phases(fleet: subprocess.Popen[str], *phases: str) -> None:
    assert fleet.stdin and fleet.stdout
    for phase in phases:
        print(phase, file=fleet.stdin, flush=True)
        check(fleet.stdout.readline(), f"the simulated agents failed: {phase}")


class Applications:
    """The watchers and lock holders on the real agents."""

    def __init__(self, clients: list[Node]):
        self.clients = clients
        self.finished = threading.Event()
        self.locks: dict[str, str] = {}  # the session of each key
        self.renewals: dict[str, list[float]] = {}
        self.missed: set[str] = set()  # nodes that a watcher did not see

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        with ThreadPoolExecutor(REAL_AGENTS * (LOCKS_PER_AGENT + 2)) as pool:
            try:
                jobs = [pool.submit(self.watch, client, mode)
                        for client in self.clients for mode in ("", "&stale")]
                jobs += [pool.submit(self.renew, client, self.lock(client))
                         for client in self.clients * LOCKS_PER_AGENT]
                yield
            finally:
                self.finished.set()
        for job in jobs:
            job.result()

    def lock(self, client: Node) -> str:
        session: str = client.put("/v1/session/create", {
            "TTL": f"{SESSION_TTL_SECONDS}s"}).json()["ID"]
        key = f"locks/{session}"
        equal(client.put(f"/v1/kv/{key}?acquire={session}").json(), True)
        self.locks[key] = session
        self.renewals[session] = []
        return session

    def renew(self, client: Node, session: str) -> None:
        """Has the intervals of Consul's Go client, but never gives up."""
        pause = 0.0
        while not self.finished.wait(pause):
            pause = 1
            if client.http("PUT", f"/v1/session/renew/{session}",
                           seconds=120).status == 200:
                self.renewals[session].append(time.monotonic())
                pause = SESSION_TTL_SECONDS / 2

    def watch(self, client: Node, mode: str) -> None:
        expected = {f"real-{number}" for number in range(REAL_AGENTS)}
        index = 0
        while not self.finished.wait(0.1):
            response = client.http(
                "GET", f"/v1/health/service/web?passing&wait=10s&index={index}"
                + mode, seconds=120)
            if response.status == 200:
                index = response.index
                self.missed |= expected - {
                    entry["Node"]["Node"] for entry in response.json()}


def start_client(cluster: Cluster, home: pathlib.Path, number: int) -> Node:
    client = Node(cluster.nodes[0].binary, f"-node=real-{number}",
                  *(f"-retry-join={node.address}" for node in cluster.nodes),
                  data_dir=home / f"real-{number}").start(120)
    client.put("/v1/agent/service/register", {
        "Name": "web", "Check": {"TTL": "24h", "Status": "passing"}})
    for server in cluster.nodes:
        server.flags.append(f"-retry-join={client.address}")
    return client


def passing_instances(server: Node) -> dict[str, list[int]]:
    """The indexes of the checks also reveal a flap that no watcher saw."""
    return {entry["Node"]["Node"]:
            sorted(health["ModifyIndex"] for health in entry["Checks"])
            for service in ("web", "big")
            for entry in server.get(f"/v1/health/service/{service}?passing")}


def is_listening(server: Node) -> bool:
    with contextlib.suppress(OSError), server.connect(RPC_PORT):
        return True
    return False


def return_of_servers(options: argparse.Namespace) -> None:
    home, address = keep_until_exit("praetor-bench-"), random_address()
    cluster = Cluster(options.bin, home, config={
        "log_level": "warn", "limits": {"rpc_max_conns_per_client": 0}})
    server = cluster.leader()
    until("all vote", lambda: len(server.get("/v1/status/peers")) == 3)
    server.put("/v1/kv/watched", "first")
    watch = f"watch\n{server.http('GET', '/v1/kv/watched').index}"
    with contextlib.ExitStack() as stack:
        # agents.cpp exits when it loses an RPC connection, and blocks while it
        # exchanges member lists, so gossip has its own process.
        gossip = stack.enter_context(
            simulated_agents(random_address(), cluster))
        run_phases(gossip, "join")
        until("all are in the catalog",
              lambda: count(server, "passing") == AGENTS + 3, 600, 1)
        with simulated_agents(address, cluster) as fleet:
            run_phases(fleet, "register", "checks", "fill")
            applications = Applications([start_client(cluster, home, number)
                                         for number in range(REAL_AGENTS)])
            until("all instances and nodes pass", lambda: count(
                server, "passing") == 3 * AGENTS + 2 * REAL_AGENTS + 3, 600, 1)
            stack.enter_context(applications.running())
            run_phases(fleet, "5")
            before, old_term = passing_instances(server), term(server)
        for node in cluster.nodes:
            node.kill()
        fleet = stack.enter_context(simulated_agents(address, cluster))
        run_phases(fleet, str(OUTAGE_SECONDS))

        start = time.monotonic()
        for node in cluster.nodes:
            node.launch()
        until("the servers listen",
              lambda: all(map(is_listening, cluster.nodes)), 120)
        run_phases(fleet, "register", watch)
        show("all simulated agents are back", [time.monotonic() - start], "s")
        run_phases(fleet, str(SETTLE_SECONDS))
        equal(gossip.poll(), None, "the exit code of the gossip process")
        report(cluster.leader(), applications, before, old_term, start)


def report(leader: Node, applications: Applications,
           before: dict[str, list[int]], old_term: int, start: float) -> None:
    show("first renewal of a session", [
        min((at - start for at in times if at > start), default=float("inf"))
        for times in applications.renewals.values()], "s")
    after = passing_instances(leader)
    flapped = applications.missed | {
        node for node in before if after.get(node) != before[node]}
    lost = [entry for entry in leader.get("/v1/kv/locks/?recurse")
            if entry.get("Session") != applications.locks[entry["Key"]]]
    print(f"extra elections: {term(leader) - old_term - 1}")
    print(f"instances that left ?passing: {len(flapped)} of {len(before)}",
          *sorted(flapped)[-5:])
    print(f"lost locks: {len(lost)} of {len(applications.locks)}", flush=True)


if __name__ == "__main__":
    main(return_of_servers)
