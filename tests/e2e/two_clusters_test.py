#!/usr/bin/env python3
"""Two clusters without gossip keys in one network."""

from enrolled import FAST
from node import Node, equal, main, test, until


def start(binary, home, name, *flags, address=None):
    node = Node(binary, f"-node={name}", *flags, config=FAST, data_dir=home)
    node.address = address or node.address
    return node.start()


def start_cluster(binary, home, stage):
    server = start(binary, home / stage, stage, "-server", "-bootstrap")
    server.put("/v1/kv/stage", stage)
    return server


def members(node):
    return {row["Name"]: row["Status"] for row in node.get("/v1/agent/members")}


def until_saved(node, name):
    saved = node.data_dir / "serf" / "members"
    until("saved", lambda: saved.exists() and name in saved.read_bytes())


def check_reused_address(binary, home, trial_binary):
    live = start_cluster(binary, home, "live")
    worker = start(binary, home / "old", "worker", f"-join={live.address}")
    until_saved(live, b"worker")
    live.kill()
    worker.kill()
    trial = start_cluster(trial_binary, home, "trial")
    join = f"-join={trial.address}"
    start(trial_binary, home / "new", "worker", join, address=worker.address)
    live.start().until_log("Failed to re-join")
    equal(set(members(live)), {"live"}, "the live cluster")
    equal(set(members(trial)), {"trial", "worker"}, "the other cluster")


@test("a restart does not join a host with a former member's name and address")
def reused_address(binary, home):
    check_reused_address(binary, home, binary)


@test("a restart does not join such a host of a release", extended=True)
def reused_by_release(binary, home, released):
    check_reused_address(binary, home, released)


@test("after a join, a client agent keeps its cluster, also across a restart")
def joined(binary, home):
    live = start_cluster(binary, home, "live")
    trial = start_cluster(binary, home, "a-trial")
    client = start(binary, home / "client", "client", f"-join={live.address}")
    client.cli("join", trial.address).ok()
    client.flags.append(f"-join={trial.address}")
    for _ in range(2):
        until("one pool", lambda: len(members(client)) == 3)
        stats = client.get("/v1/agent/self")["Stats"]["consul"]
        equal(stats["known_servers"], "1", "servers in use")
        equal(client.http("GET", "/v1/kv/stage?raw").text, "live", "a read")
        client.restart()


if __name__ == "__main__":
    main()
