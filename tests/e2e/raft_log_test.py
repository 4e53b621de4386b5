#!/usr/bin/env python3
"""The Raft log is bounded by bytes, in memory and on disk."""

from bulk import MIB, log_bytes, peak_bytes, segments, start_server, value_of
from cluster import Cluster, is_value
from node import check, contains, main, test, until


def rewrite(node, mebibytes):
    """Overwrites one key, and returns its last value."""
    for number in range(2 * mebibytes):
        node.put("/v1/kv/large", value_of(number))
    return value_of(2 * mebibytes - 1)


def stop_follower(binary, home):
    cluster = Cluster(binary, home)
    leader = cluster.leader()
    follower = cluster.others(leader)[0]
    follower.kill()
    return leader, follower


def catch_up(follower, value):
    """Returns whether the follower needed a snapshot."""
    follower.start()
    until("the follower has the last value",
          lambda: is_value(follower, "large", value, "&stale"), 90)
    return any(follower.data_dir.glob("raft/snapshots/*.snapshot"))


@test("rewriting one large key takes bounded memory and disk", extended=True)
def bounded(binary, home):
    server = start_server(binary, home)
    value = rewrite(server, 1200)
    check(peak_bytes(server) < 400 * MIB, f"{peak_bytes(server)} bytes")
    until("the log is compacted", lambda: log_bytes(server) < 700 * MIB)
    server.restart()
    until("the value is replayed", lambda: is_value(server, "large", value))
    check(peak_bytes(server) < 500 * MIB, f"{peak_bytes(server)} at the start")


@test("a follower catches up from entries that are only on disk")
def from_disk(binary, home):
    leader, follower = stop_follower(binary, home)
    check(not catch_up(follower, rewrite(leader, 56)), "it got a snapshot")


@test("a follower gets a snapshot if the leader's log is corrupt",
      extended=True)
def corrupt_segment(binary, home):
    leader, follower = stop_follower(binary, home)
    value = rewrite(leader, 36)  # evicts only a part of the first segment
    with segments(leader)[0].open("r+b") as segment:
        segment.seek(2 * MIB)
        segment.write(b"corrupt")
    check(catch_up(follower, value), "it got no snapshot")
    contains(leader.cli("doctor").out, "failed to read a part of its Raft log")
    leader.restart()
    until("the server has its state again",
          lambda: is_value(leader, "large", value, "&stale"))


if __name__ == "__main__":
    main()
