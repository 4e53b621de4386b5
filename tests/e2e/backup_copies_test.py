#!/usr/bin/env python3
"""Every server keeps a copy of the backups that are in a local directory."""

import os

from enrolled import Host
from node import check, contains, equal, main, run, test, until


def stored(server):
    return {path.name for path in server.data_dir.glob("backups/*.snap")}


def hand_over(server):
    until(
        "a transfer",
        lambda: server.as_owner("operator", "raft", "transfer-leader").code
        == 0,
    )


@test("an encrypted backup outlives its server, and is restored from a copy")
def replaced(binary, home):
    key = home / "key"
    key.write_text(run(binary, "keygen").ok().out)
    first = Host(binary, "s1", f"-snapshot-encryption-key-file={key}").start()
    first.until_writable(first)
    for number in range(3):  # several parts
        value = os.urandom(500_000)
        first.admin("PUT", f"/v1/kv/{number}", value).ok()
    first.as_owner("cluster", "rotate-gossip-key").ok()
    name = until(
        "a large backup",
        lambda: [row for row in first.backups() if row["Size"] > 10**6],
    )[0]["Name"]
    second = first.add("s2", "server")
    first.until_voters(2)
    until("copies of all", lambda: stored(second) == stored(first))
    hand_over(first)
    first.as_owner("leave").ok()
    until("one voter", lambda: len(second.get("/v1/status/peers")) == 1)
    third = second.add("s3", "server")
    until("a copy of the copy", lambda: name in stored(third))
    row = next(row for row in second.backups() if row["Name"] == name)
    equal(row["Servers"], ["s2", "s3"])
    check(row["Cluster"] and row["Key"] != "none", f"{row}")
    report = second.as_owner("doctor").out
    check("backup" not in report, report)
    second.admin("DELETE", "/v1/kv/?recurse").ok()
    third.as_owner("snapshot", "restore", name).ok()
    check(second.admin("GET", "/v1/kv/2?raw").body == value, "the value")


@test("copies expire under any leader, and belong to one writer")
def expiry(binary):
    first = Host(binary, "s1", snapshot={"interval": "1s", "retain": 2}).start()
    second = first.add("s2", "server")
    first.until_voters(2)
    copies = until("a copy", lambda: stored(second))
    until("its expiry", lambda: not copies & stored(second))
    hand_over(first)
    earlier = stored(first) | stored(second)
    until(
        "only later backups on both",
        lambda: all(
            stored(server) and not stored(server) & earlier
            for server in (first, second)
        ),
    )
    for server in first, second:
        directory = server.data_dir / "backups"
        equal(run(binary, "snapshot", "list", directory).ok().err, "")


@test("a damaged backup is not copied, and a deleted copy does not return")
def damaged(binary):
    first = Host(binary, "s1").start()
    (bad,) = until("a backup", lambda: stored(first))
    path = first.data_dir / "backups" / bad
    path.write_bytes(path.read_bytes()[:-50])
    first.as_owner("cluster", "rotate-gossip-key").ok()
    (good,) = until("another backup", lambda: stored(first) - {bad})
    second = first.add("s2", "server")
    second.until_log(f"failed to copy a backup: {bad} from s1")
    equal(stored(second), {good})
    (second.data_dir / "backups" / good).unlink()
    first.until_voters(2)
    first.as_owner("cluster", "rotate-gossip-key").ok()
    until("a later copy", lambda: stored(second))
    check(good not in stored(second), "the deleted copy has returned")
    contains(first.as_owner("snapshot", "list").ok().out, good)


@test("an upgrade copies the backups of every former leader", extended=True)
def upgrade(binary, released):
    first = Host(released, "s1").start()
    (name,) = until("a backup", lambda: stored(first))
    token = first.new_token("server")["Token"]
    second = Host(binary, "s2", token=token).start()
    first.until_voters(2)
    hand_over(first)
    own = until("a backup of s2", lambda: stored(second))
    first.stop()
    first.binary = binary
    first.start()
    until(
        "copies on both",
        lambda: own | {name} <= stored(first) & stored(second),
        40,
    )
    report = second.as_owner("doctor").out
    check("backup" not in report, report)


if __name__ == "__main__":
    main()
