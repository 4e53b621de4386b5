#!/usr/bin/env python3
"""A cluster expires only the backups that it wrote itself."""

import re
import shlex

from enrolled import Host
from node import (
    Node,
    check,
    contains,
    equal,
    has_enrollment,
    main,
    run,
    test,
    until,
)

RULES = {
    "acl": {
        "enabled": True,
        "default_policy": "deny",
        "tokens": {"master": "root"},
    }
}


def backups(home):
    return sorted(path.name for path in home.glob("*.snap"))


def schedule(home, interval="1s", retain=2):
    return {"path": str(home), "interval": interval, "retain": retain}


def until_expiry(home):
    """Waits until a new backup has come and gone."""
    known = set(backups(home))
    new = until("a backup", lambda: set(backups(home)) - known)
    until("its expiry", lambda: not new & set(backups(home)))


def server(binary, home, name, *flags, **options):
    config = {
        "snapshot": schedule(home, **options),
        "autopilot": {"server_stabilization_time": "1s"},
    }
    return Node(
        binary,
        "-server",
        f"-node={name}",
        *flags,
        data_dir=home / name,
        config=config,
    ).start()


@test("a rehearsal reports the backups of production, and expires only its own")
def rehearsal(binary, home):
    real = Host(binary, "real", snapshot=schedule(home)).start()
    until("two backups", lambda: len(backups(home)) >= 2)
    real.as_owner("snapshot", "save", home / "saved").ok()
    copy = Host(binary, "copy", snapshot=schedule(home)).start()
    copy.new_token()
    copy.as_owner("snapshot", "restore", home / "saved").ok()
    until(
        "a warning",
        lambda: "backup-second-writer" in real.as_owner("doctor").out,
    )
    real.kill()
    until_expiry(home)
    until(
        "no warning", lambda: "second-writer" not in copy.as_owner("doctor").out
    )
    report = " ".join(copy.as_owner("doctor").out.split())
    copy.kill()
    contains(run(binary, "snapshot", "list", home).ok().err, "several writers")
    *command, path = shlex.split(
        re.search("snapshot delete .*?'.*?'", report)[0]
    )
    before = set(backups(home))
    shown = set(re.findall(r"consul-\S+", run(binary, *command, path).ok().out))
    check(len(shown) >= 2 and shown < before, f"{shown} of {before}")
    equal(set(backups(home)), before)
    run(binary, *command, "-yes", path).ok()
    equal(set(backups(home)), before - shown)
    equal(run(binary, *command, "-yes", path).code, 1)


@test("a new cluster with the node ID of a lost one keeps that one's backups")
def same_node_id(binary, home):
    flags = ["-bootstrap", "-node-id=11111111-2222-3333-4444-555555555555"]
    lost = server(binary, home, "lost", *flags, interval="1h")
    (kept,) = until("a backup", lambda: backups(home))
    lost.kill()
    new = server(binary, home, "new", *flags)
    until_expiry(home)
    new.cli("snapshot", "restore", home / kept).ok()
    new.stop()
    own = set(backups(home)) - {kept}
    new.start()
    until("the expiry of its own", lambda: not own & set(backups(home)))
    equal(backups(home)[0], kept)


@test("retention goes on if all servers are replaced between two backups")
def replaced(binary, home):
    old = server(binary, home, "old", "-bootstrap", interval="1h")
    (first,) = until("a backup", lambda: backups(home))
    new = server(
        binary, home, "new", f"-retry-join={old.address}", interval="1h"
    )
    until("two voters", lambda: len(new.get("/v1/status/peers")) == 2)
    until("a marker with both", lambda: list(home.glob(".*.servers.*-*")))
    until(
        "a transfer",
        lambda: old.cli("operator", "raft", "transfer-leader").code == 0,
    )
    old.cli("leave").ok()
    until("one voter", lambda: len(new.get("/v1/status/peers")) == 1)
    new.stop()
    equal(backups(home), [first])
    server(binary, home, "new")
    until("the expiry", lambda: first not in backups(home))


@test("a snapshot agent expires only the snapshots of its cluster")
def snapshot_agent(binary, home):
    plain, strict = Node(binary).start(), Node(binary, config=RULES).start()
    root = {"X-Consul-Token": "root"}
    policy = {"Name": "save", "Rules": 'acl = "write"'}
    strict.http("PUT", "/v1/acl/policy", policy, root).ok()
    token = strict.http(
        "PUT", "/v1/acl/token", {"Policies": [{"Name": "save"}]}, root
    ).json()["SecretID"]
    flags = [
        "-interval=0",
        "-retain=1",
        f"-local-path={home}",
        f"-token={token}",
    ]
    for node, count in (plain, 1), (strict, 2), (strict, 2), (plain, 2):
        output = node.cli("snapshot", "agent", *flags).ok().out
        equal(len(backups(home)), count)
    contains(output, "praetor snapshot delete -writer=")
    strict.restart()  # an empty cluster at the same address
    strict.put("/v1/acl/policy", policy, headers=root)
    links = {"SecretID": token, "Policies": [{"Name": "save"}]}
    strict.put("/v1/acl/token", links, headers=root)
    strict.cli("snapshot", "agent", *flags).ok()
    equal(len(backups(home)), 3)


@test(
    "after an upgrade, labelled backups expire and others are reported",
    extended=True,
)
def upgrade(binary, home, old_release):
    if has_enrollment(old_release):
        node = Host(old_release, "s", snapshot=schedule(home)).start()
        cli = node.as_owner
    else:
        node = server(old_release, home, "s", "-bootstrap")
        cli = node.cli
    until("a backup", lambda: backups(home))
    node.stop()
    old = set(backups(home))
    unlabelled = {name for name in old if not list(home.glob(f".{name}.*"))}
    node.binary = binary
    node.start()
    until_expiry(home)
    equal(old & set(backups(home)), unlabelled)
    equal("-writer=unknown" in cli("doctor").out, bool(unlabelled))


if __name__ == "__main__":
    main()
