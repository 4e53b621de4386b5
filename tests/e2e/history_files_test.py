#!/usr/bin/env python3
"""Servers store their change history in files beside the Raft snapshots."""

import base64
import os
import random
import shutil

from cluster import Cluster, is_value
from node import (
    Node,
    check,
    contains,
    equal,
    main,
    run,
    test,
    until,
    version_of,
)

MIB = 2**20
VALUE_BYTES = 100_000
SETTINGS = {"raft_snapshot_threshold": 20, "raft_snapshot_interval": "1s",
            "raft_trailing_logs": 5, "log_level": "INFO",
            "autopilot": {"cleanup_dead_servers": False}}


def value_of(number):
    return random.Random(number).randbytes(VALUE_BYTES)


def write(node, count):
    for number in range(count):
        node.put(f"/v1/kv/large/{number % 10}", value_of(number))


def check_history(node, count):
    """Checks that the server's own history has every write."""
    values, since = [], ""
    while True:
        response = node.http(
            "GET", f"/v1/changes?stale&prefix=large/{since}").ok()
        changes = response.json()
        if not changes:
            break
        values += [base64.b64decode(each["After"]["Value"]) for each in changes]
        since = f"&since={response.index}"
    equal(len(values), count, "the number of changes")
    check(values == [value_of(i) for i in range(count)], "the values differ")


def next_snapshot(node):
    """Writes small values until there is a new snapshot; returns its size."""
    node.put("/v1/kv/filler", "first")
    index = node.http("GET", "/v1/kv/filler").index

    def newer_snapshots():
        node.put("/v1/kv/filler", os.urandom(8))
        return [path for path in node.data_dir.glob("raft/snapshots/*.snapshot")
                if int(path.name[:16], 16) > index]
    return max(until("a new snapshot", newer_snapshots)).stat().st_size


def history_findings(node):
    output = node.cli("doctor").out
    contains(output, "1 voting server")
    return [line for line in output.splitlines() if "history file" in line]


def start_server(binary, data_dir):
    return Node(binary, "-server", "-bootstrap", config=SETTINGS,
                data_dir=data_dir).start()


@test("a history above 64 MiB survives a crash, and snapshots stay small")
def _(binary, home):
    server = start_server(binary, home / "data")
    write(server, 800)
    size = next_snapshot(server)
    check(size < 8 * MIB, f"the snapshot has {size} bytes")
    server.kill()
    server.start()
    check_history(server, 800)


@test("a server starts without its history files, and reports the loss")
def _(binary, home):
    server = start_server(binary, home / "data")
    write(server, 150)
    next_snapshot(server)
    equal(history_findings(server), [])
    server.stop()
    shutil.rmtree(home / "data/raft/history")
    report = run(binary, "recover", home / "data").out
    contains(report, "incomplete change history: ")
    contains(report, "1.history: the file is missing")
    contains(report, "Only change history is lost")
    server.start()
    server.until_log("1.history: the file is missing")
    check(is_value(server, "large/9", value_of(149)), "a key was lost")
    equal(server.http("GET", "/v1/changes?since=0").status, 410)
    check(server.get("/v1/kv/large/9?history"), "the newest versions are gone")
    equal(len(history_findings(server)), 1, "the number of findings")
    next_snapshot(server)
    server.restart()
    equal(history_findings(server), [])


@test("a history file that is damaged at run time is counted once")
def _(binary, home):
    server = start_server(binary, home / "data")
    write(server, 150)
    next_snapshot(server)
    os.truncate(home / "data/raft/history/1.history", 0)
    for _ in range(2):
        equal(server.http("GET", "/v1/changes?since=0").status, 410)
    gauges = {gauge["Name"]: gauge["Value"]
              for gauge in server.get("/v1/agent/metrics")["Gauges"]}
    equal(gauges.get("consul.raft.history.damaged_files"), 1)


@test("snapshots contain the history while its files cannot be written")
def _(binary, home):
    server = start_server(binary, home / "data")
    (home / "data/raft/history").touch()
    write(server, 150)
    server.until_log("the changes stay in memory")
    next_snapshot(server)
    server.restart()
    check_history(server, 150)


@test("a follower that was down gets the history, and delays no snapshot")
def _(binary, home):
    cluster = Cluster(binary, home, config=SETTINGS)
    leader = cluster.leader()
    follower = cluster.others(leader)[0]
    follower.kill()
    write(leader, 150)
    for _ in range(4):
        size = next_snapshot(leader)
    check(size < 8 * MIB, f"the snapshot has {size} bytes")
    follower.start()
    until("the follower has caught up",
          lambda: is_value(follower, "large/9", value_of(149), "&stale"))
    follower.until_log("installed the leader's snapshot")
    check_history(follower, 150)


@test("the history survives an upgrade and a rollback", extended=True)
def _(binary, home, old_release):
    server = start_server(old_release, home / "data")
    write(server, 800)
    can_roll_back = version_of(old_release) >= (0, 6)
    for next_binary in (binary, old_release if can_roll_back else binary):
        next_snapshot(server)
        server.stop()
        server.binary = next_binary
        server.start()
        check_history(server, 800)


if __name__ == "__main__":
    main()
