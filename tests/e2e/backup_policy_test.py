#!/usr/bin/env python3
"""Backups follow the cluster's settings, whichever server leads."""

import base64
import hashlib
import json

from enrolled import Host
from node import check, contains, equal, main, run, test, until


def new_key(binary, path):
    """Returns the fingerprint."""
    path.write_text(run(binary, "keygen").ok().out)
    return hashlib.sha256(base64.b64decode(path.read_text())).hexdigest()[:12]


def until_status(server, text):
    until(
        text,
        lambda: text in server.admin("GET", "/v1/snapshot/backups").text,
        40,
    )


def until_finding(server, name):
    until(name, lambda: name in server.as_owner("doctor").out, 60, 0.5)


@test("a server with another key is reported, and never uses that key")
def other_key(binary, home):
    shared, one, two = home / "shared", home / "one", home / "two"
    shared.mkdir()
    key = new_key(binary, one)
    new_key(binary, two)
    settings = {
        "path": str(shared),
        "interval": "1s",
        "encryption_key_file": str(one),
    }
    first = Host(binary, "s1", snapshot=settings).start()
    second = first.add(
        "s2", "server", snapshot={"encryption_key_file": str(two)}
    )
    first.until_voters(2)
    until_finding(first, "backup-access")
    first.as_owner("operator", "raft", "transfer-leader").ok()
    until_status(first, f"lacks the cluster's encryption key {key}")
    two.write_text(two.read_text() + one.read_text())
    second.until_log(f"verified a backup: file={shared}")
    equal({backup["Key"] for backup in first.backups()}, {key})
    contains(run(binary, "snapshot", "list", shared).ok().out, key)
    shared.rename(home / "unmounted")
    until_status(first, "the leader's own snapshot.path")
    saved = until(
        "a local backup", lambda: list(second.data_dir.glob("backups/*.snap"))
    )
    contains(run(binary, "snapshot", "inspect", saved[0]).err, "is encrypted")
    (home / "unmounted").rename(shared)
    until_status(first, str(shared / "consul-"))
    name = max(second.data_dir.glob("backups/*.snap")).name
    listed = {backup["Name"]: backup for backup in first.backups()}
    check("s2" in listed[name]["Servers"], f"{listed[name]}")
    first.as_owner("snapshot", "restore", name).ok()


@test("a key alone encrypts the default backups, and -foreground saves flags")
def saved_flags(binary, home):
    key = new_key(binary, home / "key")
    server = Host(
        binary,
        "s1",
        f"-snapshot-encryption-key-file={home}/key",
        "-node-meta=rack:r1",
        "-alt-domain=flag",
    ).start()
    equal(until("a backup", server.backups)[0]["Key"], key)
    server.stop()
    server.flags[1:] = []
    server.define("later", {"alt_domain": "file"})
    server.start().until_writable(server)
    agent = server.admin("GET", "/v1/agent/self").ok().json()
    equal((agent["Config"]["NodeName"], agent["Meta"]["rack"]), ("s1", "r1"))
    equal(agent["DebugConfig"]["DNSAltDomain"], "file.")
    until_status(server, key)


@test("the default in zz-cluster.json yields to the user's file; a flag warns")
def precedence(binary, home):
    def explain(saved_path):
        (home / "zz-cluster.json").write_text(
            json.dumps(
                {
                    "server": True,
                    "bind_addr": "127.0.0.1",
                    "data_dir": str(home / "data"),
                    "snapshot": {"path": saved_path},
                }
            )
        )
        done = run(binary, "validate", "-explain", home).ok()
        return done.out + done.err

    contains(explain("/var/backups/praetor"), "/var/backups/praetor")
    (home / "backup.hcl").write_text('snapshot { path = "/offsite" }')
    report = explain("/var/backups/praetor")
    check("/offsite" in report and "overrides" not in report, report)
    contains(explain("/var/backups/praetor/"), "overrides snapshot.path")


if __name__ == "__main__":
    main()
