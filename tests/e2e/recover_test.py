#!/usr/bin/env python3
"""praetor recover: the way on after servers, disks or files were lost."""

import hashlib

from cluster import Cluster, is_value
from node import check, contains, equal, main, run, test, until


def stopped_cluster(binary, home):
    """Three servers that are stopped, with a key that all of them have."""
    all = Cluster(binary, home, config={
        "autopilot": {"server_stabilization_time": "1s"}})
    all.leader().put("/v1/kv/a", b"1")
    for one in all.nodes:
        until("the write", lambda: is_value(one, "a", b"1", "&stale"))
    for one in all.nodes:
        one.kill()
    return all


def content_of(folder):
    return {str(path.relative_to(folder)): hashlib.sha256(
        path.read_bytes()).hexdigest()
        for path in folder.rglob("*") if path.is_file()}


def damage_log(data):
    """Flips a bit in the first batch of the log."""
    segment = min((data / "raft" / "log").glob("*.wal"))
    content = bytearray(segment.read_bytes())
    content[60] ^= 1
    segment.write_bytes(content)


def damage_end_of_log(data):
    """Flips a bit in the last batch, and leaves something behind it, so that it
    does not pass for a write that a crash has torn."""
    segment = max((data / "raft" / "log").glob("*.wal"))
    content = bytearray(segment.read_bytes())
    used = len(content.rstrip(b"\0"))
    content[used - 1] ^= 1
    content[used + 8:used + 9] = b"x"
    segment.write_bytes(content)


def recover(binary, *args, stdin=""):
    return run(binary, "recover", *map(str, args), stdin=stdin)


def takes_writes(node):
    try:
        return node.http("PUT", "/v1/kv/b", b"2").status == 200
    except OSError:
        return False


@test("where all servers are left, nothing has to be repaired")
def _(binary, home):
    stopped_cluster(binary, home)
    folders = [home / f"data{number}" for number in range(3)]
    before = [content_of(one) for one in folders]
    contains(recover(binary, *folders).ok().out, "No data is lost")
    equal([content_of(one) for one in folders], before, "the folders")


@test("the last of three servers goes on alone, after a yes")
def _(binary, home):
    all = stopped_cluster(binary, home)
    data = home / "data0"
    before = content_of(data)
    refused = recover(binary, data, stdin="no\n")
    equal(refused.code, 1, "exit code")
    contains(refused.out, "Nothing was changed")
    equal(content_of(data), before, "the folder")
    recover(binary, data, stdin="yes\n").ok()
    contains((data / "recovery.log").read_text(), "too few remain")
    all.nodes[0].start()
    check(is_value(all.nodes[0], "a", b"1"), "the old value")
    until("a write", lambda: takes_writes(all.nodes[0]))


@test("a server with a damaged log joins the others anew")
def _(binary, home):
    all = stopped_cluster(binary, home)
    data = home / "data2"
    damage_log(data)
    all.nodes[0].launch()
    all.nodes[1].launch()
    for one in all.nodes[:2]:
        until("a leader", one.is_ready)
    all.nodes[2].launch()
    check(all.nodes[2].wait() != 0, "it starts with a damaged log")
    all.nodes[2].until_log("praetor recover -h")
    said = recover(binary, "-others-run", "-yes", data).ok().out
    contains(recover(binary, "-others-run", data).err, "start the server")
    contains(said, "but no data is lost")
    check((data / "raft.damaged").exists(), "the old files are gone")
    all.nodes[2].start()
    until("it has the value", lambda: is_value(
        all.nodes[2], "a", b"1", "&stale"))


@test("a server that is alone and damaged begins with what can be read")
def _(binary, home):
    all = stopped_cluster(binary, home)
    data = home / "data0"
    damage_end_of_log(data)
    all.nodes[0].launch()
    check(all.nodes[0].wait() != 0, "it starts with a damaged log")
    said = recover(binary, "-yes", data).ok().out
    contains(said, "damaged:")
    all.nodes[0].start()
    until("a write", lambda: takes_writes(all.nodes[0]))


@test("recover reads no running server, and nothing that is none")
def _(binary, home):
    contains(recover(binary, home).err, "is not the data directory of a server")
    all = Cluster(binary, home, size=1)
    refused = recover(binary, "-yes", home / "data0")
    equal(refused.code, 1, "exit code")
    contains(refused.err, "in use by another process")
    check(takes_writes(all.nodes[0]), "the server goes on")


if __name__ == "__main__":
    main()
