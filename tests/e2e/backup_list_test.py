#!/usr/bin/env python3
"""Listing, encrypting and restoring the scheduled backups in directories."""

import json
import os

from enrolled import Host
from node import Node, check, contains, equal, main, run, test, until


@test("a rotation causes a backup, and earlier ones need a new join")
def rotation(binary):
    server = Host(binary, "s1").start()
    first, = until("a backup", server.backups)
    equal(first["NeedsJoin"], False)
    server.as_owner("cluster", "rotate-ca").ok()
    until("a new backup", lambda: not server.backups()[0]["NeedsJoin"])
    equal(server.backups()[-1], first | {"NeedsJoin": True})
    server.kill()
    (server.data_dir / f"backups/consul-{2**62}.snap").touch()
    listed = run(binary, "snapshot", "list", server.data_dir / "backups").ok()
    contains(listed.out, "praetor cluster join")
    contains(listed.err, "dated in the future")


@test("an encrypted backup on another server is listed and restored by name")
def other_server(binary, home):
    key = home / "key"
    key.write_text(run(binary, "keygen").ok().out, "utf-8-sig", newline="\r\n")
    first = Host(binary, "s1", f"-snapshot-path={home}",
                 f"-snapshot-encryption-key-file={key}").start()
    (home / "own").mkdir()
    second = first.add("s2", "server", snapshot={"path": str(home / "own")})
    first.until_voters(2)
    values = [os.urandom(500_000) for _ in range(5)]  # two parts
    for number, value in enumerate(values):
        first.admin("PUT", f"/v1/kv/{number}", value).ok()
    first.as_owner("cluster", "rotate-gossip-key").ok()
    name = until("a large backup on both servers", lambda: [
        found for found in first.backups()
        if found["Size"] > 10**6 and len(found["Servers"]) == 2])[0]["Name"]
    (home / name).unlink()
    backup, = [found for found in first.backups() if found["Name"] == name]
    equal(backup["Servers"], ["s2"])
    contains(run(binary, "snapshot", "inspect", backup["Location"]).err,
             "the backup is encrypted")
    key.write_text(run(binary, "keygen").out + key.read_text("utf-8-sig"))
    run(binary, "snapshot", "inspect", f"-encryption-key-file={key}",
        backup["Location"]).ok()
    first.admin("DELETE", "/v1/kv/?recurse").ok()
    first.as_owner("snapshot", "restore", backup["Name"]).ok()
    check(first.admin("GET", "/v1/kv/4?raw").body == values[4], "the value")
    contains(first.as_owner("snapshot", "restore", "consul-1.snap").err,
             "does not have it")
    equal(first.admin("GET", "/v1/snapshot/backup/key?part=0").status, 400)
    second.kill()
    until("no leader", lambda: not first.get("/v1/status/leader"))
    partial = first.as_owner("snapshot", "list", "-format=json")
    equal(partial.code, 2)
    contains(partial.err, "server s2")
    check(json.loads(partial.out)["Backups"], "the backups of s1")


@test("a server without the encryption key saves no backup")
def missing_key(binary, home):
    node = Node(binary, f"-snapshot-path={home}",
                f"-snapshot-encryption-key-file={home}/key").start()
    until("a finding", lambda: "encryption key" in node.cli("doctor").out)
    equal(os.listdir(home), [])


if __name__ == "__main__":
    main()
