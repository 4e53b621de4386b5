#!/usr/bin/env python3
"""Five servers and three client agents under faults, judged by their responses
alone. Each fault lasts until every agent that reaches a majority has written
again. The longest wait for a write is printed; the limits on it are tested
in virtual time, by the unit tests."""

import collections
import contextlib
import http.client
import itertools
import threading
import time

from cluster import Cluster
from faults import (
    allow_partitions,
    hung_disk,
    partition,
    paused,
    with_hanging_disks,
)
from node import Node, check, equal, main, test, until

Write = collections.namedtuple("Write", "agent key began ended body")
RECOVERY_SECONDS = 90
WRITE_INTERVAL_SECONDS = 0.02
NOT_EXECUTED = (b"No cluster leader", b"no server can be reached")


class History:
    """At each agent, one client creates keys with ?cas=0, and reads the newest
    key that any client has created."""

    def __init__(self, agents):
        self.writes = []
        self.stale_reads = []
        self.newest_key = None
        self.is_done = threading.Event()
        self.threads = [threading.Thread(target=self.run, args=(agent,),
                                         daemon=True) for agent in agents]
        for thread in self.threads:
            thread.start()

    def stop(self):
        self.is_done.set()
        for thread in self.threads:
            thread.join()

    def run(self, agent):
        for count in itertools.count():
            if self.is_done.wait(WRITE_INTERVAL_SECONDS):
                return
            key = f"ledger/{agent.address}/{count}"
            began, body = time.monotonic(), b""
            with contextlib.suppress(OSError, http.client.HTTPException):
                body = agent.http("PUT", f"/v1/kv/{key}?cas=0", "x").body
            self.writes.append(
                Write(agent, key, began, time.monotonic(), body.strip()))
            if body.strip() == b"true":
                self.read(agent, self.newest_key or key)
                self.newest_key = key

    def read(self, agent, key):
        with contextlib.suppress(OSError, http.client.HTTPException):
            if agent.http("GET", f"/v1/kv/{key}").status == 404:
                self.stale_reads.append((agent.address, key))

    def await_writes(self, agents, fault):
        since = time.monotonic()

        def first_writes():
            ends = [next((write.ended for write in list(self.writes)
                          if write.agent is agent and write.began > since
                          and write.body == b"true"), None)
                    for agent in agents]
            return all(ends) and ends

        ends = until(f"a write at every agent during: {fault}", first_writes,
                     seconds=30, every=0.1)
        print(f"{fault}: every agent wrote within {max(ends) - since:.2f} s")

    def check(self, agent):
        equal(self.stale_reads, [], "the stale reads")
        indexes = {entry["Key"]: entry["CreateIndex"] for entry in
                   agent.get("/v1/kv/ledger/?recurse&consistent")}
        for write in self.writes:
            check(write.body != b"false", f"{write.key} was applied twice")
            if write.body == b"true":
                check(write.key in indexes, f"{write.key} was lost")
            if any(reason in write.body for reason in NOT_EXECUTED):
                check(write.key not in indexes,
                      f"{write.key} was rejected and yet applied")
        acknowledged = sorted(
            (write for write in self.writes if write.body == b"true"),
            key=lambda write: indexes[write.key])
        latest_begin = 0
        for write in acknowledged:
            check(write.ended >= latest_begin, f"{write.key} is out of order")
            latest_begin = max(latest_begin, write.began)


class Trial:
    def __init__(self, binary, home):
        allow_partitions()
        self.home = home
        self.cluster = Cluster(
            with_hanging_disks(binary, home), home, size=5,
            config={"autopilot": {"server_stabilization_time": "1s"}})
        self.servers = self.cluster.nodes
        self.clients = [
            Node(binary, f"-node=c{number}",
                 *(f"-retry-join={server.address}" for server in self.servers),
                 data_dir=home / f"client{number}").start()
            for number in range(3)]
        self.agents = self.servers + self.clients
        self.history = History(self.agents)

    def without(self, *victims):
        return [agent for agent in self.agents if agent not in victims]

    def recover(self):
        """Waits until every server is a healthy voter; returns the leader."""
        def is_healthy():
            response = self.clients[0].http(
                "GET", "/v1/operator/autopilot/health")
            return (response.status == 200
                    and response.json()["FailureTolerance"] == 2)

        until("five healthy voters", is_healthy, seconds=RECOVERY_SECONDS)
        return self.cluster.leader()

    def acquire_lock(self):
        holder = self.clients[0]
        until("the client's node in the catalog",
              lambda: holder.get("/v1/catalog/node/c0"))
        session = holder.put("/v1/session/create", {
            "NodeChecks": [], "TTL": "10m"}).json()["ID"]
        check(holder.put(f"/v1/kv/lock?acquire={session}").json(), "no lock")
        return session

    def isolate_leader(self, leader):
        with partition([leader], self.without(leader)):
            self.history.await_writes(self.without(leader), "isolated leader")

    def pause_leader(self, leader):
        with paused(leader):
            self.history.await_writes(self.without(leader), "paused leader")

    def split_servers(self, leader):
        minority = [leader, self.cluster.others(leader)[0]]
        majority = [one for one in self.servers if one not in minority]
        with partition(minority, majority):
            self.history.await_writes(
                self.without(*minority), "a minority that clients still reach")

    def hang_disk(self, leader):
        with hung_disk(self.home / f"data{self.servers.index(leader)}"):
            self.history.await_writes(self.without(leader), "hung disk")

    def restart_servers(self, _leader):
        for server in self.servers:
            server.kill()
        for server in self.servers:
            server.launch()
        self.history.await_writes(self.agents, "restart of all servers")


@test("faults lose no write and no lock, and agents with a majority go on")
def _(binary, home):
    trial = Trial(binary, home)
    try:
        session = trial.acquire_lock()
        for fault in (trial.hang_disk, trial.pause_leader, trial.isolate_leader,
                      trial.split_servers, trial.restart_servers):
            fault(trial.recover())
        leader = trial.recover()
    finally:
        trial.history.stop()
    trial.history.check(leader)
    equal(leader.get("/v1/kv/lock")[0].get("Session"), session,
          "the holder of the lock")


if __name__ == "__main__":
    main()
