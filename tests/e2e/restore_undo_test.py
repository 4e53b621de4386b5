#!/usr/bin/env python3
"""A whole restore can be previewed and undone."""

import base64
import json
import os
import re
import shlex

from advisories import ROOT, start_with_acls
from disks import small_disk
from enrolled import API, Host
from node import Node, check, contains, equal, main, run, test, until

ALONE = "-server", "-bootstrap"


def foreign_snapshot(binary, home):
    staging = Node(binary).start()
    staging.put("/v1/kv/shared", "staging")
    staging.cli("snapshot", "save", home / "staging.snap").ok()
    staging.kill()
    return home / "staging.snap"


def way_back(restored):
    """The arguments of the command that a restore has printed."""
    command = re.search(r"^  praetor (.*)", restored.ok().err, re.MULTILINE)
    return shlex.split(command[1])


def value(node, key):
    return node.http("GET", f"/v1/kv/{key}?raw").text


@test("an enrolled cluster returns from another one's snapshot, by a follower")
def _(binary, home):
    key = home / "key"
    key.write_bytes(base64.b64encode(os.urandom(32)))
    staging = Host(binary, "staging").start()
    foreign_token = staging.new_token()["ID"]
    staging.add("tester").kill()
    staging.as_owner("snapshot", "save", home / "staging.snap").ok()
    staging.kill()
    first = Host(binary, "s1", snapshot={"encryption_key_file": str(key)})
    second = first.start().add("s2", "server")
    client = first.add("web")
    first.until_voters(2)
    until("the follower uses the cluster's key", lambda: second.admin(
        "GET", "/v1/snapshot/list").json()["Backups"])
    first.as_owner("kv", "put", "orders", "precious").ok()
    undo = way_back(second.as_owner("snapshot", "restore",
                                    home / "staging.snap"))
    equal(first.as_owner("kv", "get", "orders").code, 1)
    saved, = (second.data_dir / "before-restore").glob("*.snap")
    check(saved.read_bytes().startswith(b"PRAETOR-BACKUP"), "not encrypted")
    equal(saved.stat().st_mode & 0o077, 0, "the permissions of others")
    contains(first.as_owner("snapshot", "list").ok().out, str(saved))
    check(saved.name not in str(first.backups()), "listed as a backup")
    contains(first.admin("GET", f"{API}/tokens").text, foreign_token)
    contains(first.admin("GET", API).text, "tester")
    newcomer = first.add("cache")
    first.as_owner(*undo).ok()
    equal(first.admin("GET", "/v1/kv/orders?raw", via=client).text, "precious")
    check(foreign_token not in first.admin("GET", f"{API}/tokens").text,
          "the other cluster's join token remains")
    check("tester" not in first.admin("GET", API).text,
          "the other cluster's host remains")
    first.until_writable(newcomer)
    first.until_writable(first.add("db"))


@test("the printed steps undo a restore that has replaced the operator's token")
def _(binary, home):
    staging = Node(binary, config={"acl": {"enabled": True}}).start()
    token = until("a token", lambda: staging.cli(
        "acl", "bootstrap", "-format=json").out)
    staging.cli("snapshot", "save", f"-token={json.loads(token)['SecretID']}",
                home / "staging.snap").ok()
    root = start_with_acls(binary, *ALONE, data_dir=home / "server")
    root.put("/v1/kv/orders", "precious")
    client = Node(binary, "-node=web", f"-retry-join={root.node.address}",
                  config={"acl": {"enabled": True}},
                  data_dir=home / "web").start()
    restored = run(binary, "snapshot", "restore", f"-token={ROOT}",
                   f"-http-addr={client.address}:8500", home / "staging.snap")
    contains(restored.err, "acl-bootstrap-reset")
    index = re.search(r"reset index: (\d+)", client.cli("acl", "bootstrap").err)
    (home / "server" / "acl-bootstrap-reset").write_text(index[1])
    token = json.loads(client.cli("acl", "bootstrap", "-format=json").ok().out)
    run(binary, *way_back(restored), PRAETOR_HTTP_TOKEN=token["SecretID"]).ok()
    equal(root.http("GET", "/v1/kv/orders?raw").text, "precious")


@test("repeated restores into -dev keep a few states, and the first of them")
def _(binary, home):
    archive = foreign_snapshot(binary, home).read_bytes()
    node = Node(binary).start()
    node.put("/v1/kv/orders", "precious")
    names = [json.loads(node.put("/v1/snapshot", archive)
                        .headers["X-Praetor-Undo"])["Name"] for _ in range(6)]
    equal([row["Name"] for row in node.get("/v1/snapshot/list")
           ["BeforeRestore"]], [*names[:2:-1], names[0]])
    node.cli("snapshot", "restore", names[0]).ok()
    equal(value(node, "orders"), "precious")


@test("a restore goes on if the state does not fit on the disk", extended=True)
def _(binary, home):
    wrong = foreign_snapshot(binary, home)
    with small_disk(home / "disk", "40m") as disk:
        node = Node(binary, *ALONE, data_dir=disk / "data").start()
        node.put("/v1/kv/orders", "precious")
        free = os.statvfs(disk)
        (disk / "other").write_bytes(
            bytes(free.f_bavail * free.f_frsize - (1 << 20)))
        restored = node.cli("snapshot", "restore", wrong).ok()
        contains(restored.err, "was not saved")
        equal(value(node, "shared"), "staging")
        equal(list((disk / "data" / "before-restore").iterdir()), [])
        until("a finding", lambda: "too little free" in node.cli("doctor").out)


@test("a dry run names what a whole restore would lose, and changes nothing")
def _(binary, home):
    wrong = foreign_snapshot(binary, home)
    root = start_with_acls(binary, *ALONE, data_dir=home / "server")
    root.put("/v1/kv/orders", "precious")
    root.put("/v1/kv/shared", "production")
    root.put("/v1/acl/policy", {"Name": "shop"})
    plan = root.node.cli("snapshot", "restore", f"-token={ROOT}", "-dry-run",
                         wrong).ok().out
    for line in ("Would delete key orders", "Would overwrite key shared",
                 "Would delete policy shop", "nothing was changed"):
        contains(plan, line)
    check(ROOT not in plan, "the plan has a secret")
    equal(root.http("GET", "/v1/kv/shared?raw").text, "production")
    check(not (home / "server" / "before-restore").exists(), "a saved state")


@test("a server of an earlier release takes no dry run for a restore", True)
def _(binary, home, released):
    wrong = foreign_snapshot(binary, home)
    server = Node(released).start()
    client = Node(binary, "-node=web", f"-retry-join={server.address}",
                  data_dir=home / "web").start()
    client.put("/v1/kv/orders", "precious")
    equal(client.cli("snapshot", "restore", "-dry-run", wrong).code, 1)
    equal(value(server, "orders"), "precious")


@test("after a restore, changes begins with it, whatever its start")
def _(binary, home):
    wrong = foreign_snapshot(binary, home)
    node = Node(binary).start()
    node.put("/v1/kv/orders", "precious")
    node.cli("snapshot", "restore", wrong).ok()
    node.put("/v1/kv/shared", "later")
    for since in "1h", "2020-01-01T00:00:00Z", "0", "2":
        lines = node.cli("changes", f"-since={since}", "shared").ok().out
        equal([line.split()[2] for line in lines.splitlines()],
              ["restore", "key"], since)
    for query in "since=1h", "since=1h&last=1000":
        equal(node.get(f"/v1/changes?{query}")[0]["Kind"], "restore")
    # A program that follows an index must read a snapshot again.
    equal(node.http("GET", "/v1/changes?since=2").status, 410)


@test("changes begins with a restore also after a later recovery")
def _(binary, home):
    wrong = foreign_snapshot(binary, home)
    server = Node(binary, *ALONE, data_dir=home / "data").start()
    server.cli("snapshot", "restore", wrong).ok()
    server.kill()
    peers = [{"id": (home / "data/node-id").read_text().strip(),
              "address": f"{server.address}:8300"}]
    (home / "data/raft/peers.json").write_text(json.dumps(peers))
    server.start()
    equal(server.get("/v1/changes?since=1h")[0]["Kind"], "restore")


@test("the printed way back survives a shell, whatever its flags contain")
def _(binary, home):
    archive = foreign_snapshot(binary, home)
    node = Node(binary).start()
    for name in "it's", "a|b", "a`b`", 'a"b', "a b":
        (home / name).write_text("token")
        flag = f"-token-file={home / name}"
        restored = node.cli("snapshot", "restore", flag, archive).ok()
        command = re.search(r"^  praetor (.*)", restored.err, re.MULTILINE)[1]
        words = run("sh", "-c", f"printf '%s\\n' {command}").ok().out
        check(flag in words.splitlines(), command)


if __name__ == "__main__":
    main()
