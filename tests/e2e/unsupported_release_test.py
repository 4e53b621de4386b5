#!/usr/bin/env python3
"""A server shares no Raft log with one that is older than 0.6.0, because that
would silently skip entries."""

import time

from cluster import Cluster, is_value
from node import check, contains, equal, main, run, test, until

WAITING = "Upgrade all servers to 0.6.0 first, or stop all servers"


def upgrade(node, binary):
    node.binary = binary
    return node.launch()


@test(
    "a server waits beside an unsupported release, but not for an absent one",
    extended=True,
    before=(0, 6),
)
def waits(binary, home, old_release):
    cluster = Cluster(old_release, home)
    leader = cluster.leader()
    first, last = cluster.others(leader)
    leader.put("/v1/kv/a", "1")
    first.stop()
    upgrade(first, binary).until_log(WAITING)
    leader.put("/v1/kv/a", "2")
    until("a report on each server", lambda: first.log().count(WAITING) == 2)
    check(not is_value(first, "a", b"2", "&stale"), "it follows the leader")
    report = run(binary, "doctor", f"-http-addr={first.address}:8500")
    contains(report.out, "older than 0.6.0")
    check(report.code != 0, "doctor reports no error")

    for node in cluster.nodes:
        node.stop()
    first.launch()
    upgrade(leader, binary)
    until("a leader", first.is_ready)
    equal(first.http("GET", "/v1/kv/a?raw").text, "2")

    # A server that was overlooked stops nothing, and receives nothing.
    last.launch()
    for node in first, leader:
        node.until_log(f"an upgrade of the server at {last.address}")
    first.put("/v1/kv/a", "3")
    check(not is_value(last, "a", b"3", "&stale"), "it has the new entry")
    # Raft still knows its address while gossip reports it as failed.
    last.kill()
    first.until_log("EventMemberFailed", 60)
    first.put("/v1/kv/b", "1")
    last.launch()
    until("a new report", lambda: "EventMemberJoin" in first.log().rsplit(
        "EventMemberFailed", 1)[1])
    # A follower of the leader would have the entry well within this time.
    # One read may take all of it, while the server waits for a leader.
    end = time.monotonic() + 2
    while time.monotonic() < end:
        first.put("/v1/kv/c", str(time.monotonic()))
        time.sleep(0.1)
        check(not is_value(last, "b", b"1", "&stale"), "it has caught up")
    last.stop()
    upgrade(last, binary)
    until("the write", lambda: last.is_ready() and is_value(last, "a", b"3"))
    until("its own copy", lambda: is_value(last, "a", b"3", "&stale"))


if __name__ == "__main__":
    main()
