#!/usr/bin/env python3
"""Requests that already wait for a follower's state when its disk hangs."""

import itertools
import threading

from acl_setup import AS_ROOT
from cluster import Cluster
from faults import allow_partitions, hung_disk, partition, with_hanging_disks
from node import Node, equal, main, test, until
from outage_setup import ACL, ADDRESS, DB, populate

REQUESTS_AFTER_FAULT = 20


class Loop(threading.Thread):
    """Repeats a request, which returns whether it has succeeded."""

    def __init__(self, name, request):
        super().__init__(name=name, daemon=True)
        self.request = request
        self.results = []
        self.is_done = threading.Event()
        self.start()

    def run(self):
        while not self.is_done.wait(0.01):
            self.results.append(self.request())


def loops_at(node, name):
    keys = itertools.count()

    def create_key():  # a second execution would return false
        path = f"/v1/kv/{name}/{next(keys)}?cas=0"
        return node.http("PUT", path, "x", headers=AS_ROOT).body == b"true"

    def read(path):
        return lambda: node.http("GET", path, headers=AS_ROOT).status == 200

    return [Loop(f"{name}: write", create_key),
            Loop(f"{name}: default read", read(DB)),
            Loop(f"{name}: consistent read", read("/v1/kv/mode?consistent")),
            Loop(f"{name}: DNS", lambda: node.dns(
                "db.service.consul", over_tcp=True).data("A") == [ADDRESS])]


def await_requests(loops):
    wanted = [len(loop.results) + REQUESTS_AFTER_FAULT for loop in loops]
    until("every client has had more responses", lambda: all(
        len(loop.results) >= count
        for loop, count in zip(loops, wanted, strict=True)), seconds=60)


@test("no request fails on a follower whose disk hangs, or through it")
def waiting_requests(binary, home):
    allow_partitions()
    config = {"acl": ACL, "dns_config": {"allow_stale": False}}
    cluster = Cluster(with_hanging_disks(binary, home), home, config=config)
    leader = cluster.leader()
    populate(leader)
    until("three voters", lambda: [server["Voter"] for server in leader.get(
        "/v1/operator/raft/configuration", headers=AS_ROOT)["Servers"]]
        == [True] * 3, seconds=60)
    follower = cluster.others(leader)[0]
    client = Node(binary, "-node=worker", f"-retry-join={follower.address}",
                  data_dir=home / "worker", config={"acl": ACL}).start()
    with partition([client], cluster.others(follower)):
        until("the agent uses the follower", lambda: client.http(
            "PUT", "/v1/kv/ready", "x", headers=AS_ROOT).status == 200)
        loops = loops_at(follower, "server") + loops_at(client, "agent")
        try:
            await_requests(loops)
            with hung_disk(home / f"data{cluster.nodes.index(follower)}"):
                await_requests(loops)
        finally:
            for loop in loops:
                loop.is_done.set()
                loop.join()
    equal([loop.name for loop in loops if not all(loop.results)], [])


if __name__ == "__main__":
    main()
