#!/usr/bin/env python3
"""The way from Consul and back: data folders that are taken over, and archives
for Consul. The folder in consul_data.tar.gz is that of a Consul 1.8.7 server
which was killed: a snapshot, and a log behind it."""

import hashlib
import pathlib
import tarfile

from node import check, contains, equal, main, Node, run, test, until

FOLDER = pathlib.Path(__file__).parent / "consul_data.tar.gz"
MANAGEMENT = {"X-Consul-Token": "b1d2f3a4-0000-4000-8000-00000000abcd"}
READER = {"X-Consul-Token": "b1d2f3a4-0000-4000-8000-00000000beef"}
ACL = {"acl": {"enabled": True, "default_policy": "deny"}}


def unpack(home):
    folder = home / "consul"
    with tarfile.open(FOLDER) as tar:
        tar.extractall(folder)
    return folder


def content_of(folder):
    return {str(path.relative_to(folder)): hashlib.sha256(
        path.read_bytes()).hexdigest()
        for path in folder.rglob("*") if path.is_file()}


def server(binary, data):
    return Node(binary, "-server", "-bootstrap", "-node=old", config=ACL,
                data_dir=data)


@test("an agent does not start on a Consul server's data, and says what to do")
def _(binary, home):
    folder = unpack(home)
    before = content_of(folder)
    agent = server(binary, folder).launch()
    equal(agent.wait(), 1, "exit code")
    contains(agent.log(), f"praetor migrate {folder}")
    equal(content_of(folder), before, "the folder")


@test("without a new folder, migrate says what is there and writes nothing")
def _(binary, home):
    folder = unpack(home)
    before = content_of(folder)
    said = run(binary, "migrate", str(folder)).ok().out
    contains(said, "last entry: index 21, term 2")
    contains(said, "1 service, 1 check")
    equal(content_of(folder), before, "the folder")


@test("everything in Consul's folder is there after migrate")
def _(binary, home):
    folder = unpack(home)
    before = content_of(folder)
    run(binary, "migrate", str(folder), str(home / "new")).ok()
    equal(content_of(folder), before, "the folder")
    node = server(binary, home / "new").start()

    def get(path, headers=None):
        return node.http("GET", path, headers=headers or MANAGEMENT).ok()

    equal({one["Key"]: (one["Value"], one["Flags"], one["ModifyIndex"])
           for one in get("/v1/kv/?recurse").json()},
          {"lock": ("bWluZQ==", 0, 15), "old/0": ("MA==", 7, 10),
           "old/1": ("bmV3", 0, 16)}, "keys")
    lock = get("/v1/kv/lock").json()[0]
    equal(get("/v1/session/list").json()[0]["ID"], lock["Session"], "session")
    equal(get("/v1/catalog/service/db").json()[0]["ServicePort"], 5432)
    equal(get("/v1/query").json()[0]["Name"], "q")
    equal(get("/v1/kv/old/0?raw", READER).body, b"0", "a read with a token")
    equal(node.http("PUT", "/v1/kv/old/0", b"x", READER).status, 403)
    web = get("/v1/agent/services").json()["web"]
    equal(web["Port"], 80, "a service of the agent")
    until("its check is in the catalogue", lambda: get(
        "/v1/health/checks/web").json()[0]["Status"] == "passing")
    equal(node.http("PUT", "/v1/kv/new", b"x", MANAGEMENT).ok().body.strip(),
          b"true")
    check(get("/v1/kv/new").json()[0]["ModifyIndex"] > 21, "indexes go on")


@test("migrate refuses to write where something is, or to read what is not "
      "Consul's")
def _(binary, home):
    folder = unpack(home)
    (home / "full").mkdir()
    (home / "full" / "file").touch()
    refused = run(binary, "migrate", str(folder), str(home / "full"))
    equal(refused.code, 1, "exit code")
    contains(refused.err, "is not empty")
    nothing = run(binary, "migrate", str(home / "full"))
    equal(nothing.code, 1, "exit code")
    contains(nothing.err, "not the data directory of a Consul agent")


@test("an archive for Consul has everything when it comes back")
def _(binary, home):
    first = Node(binary).start()
    first.http("PUT", "/v1/kv/a?flags=7", b"1").ok()
    first.http("PUT", "/v1/catalog/register", {
        "Node": "ext", "Address": "10.0.0.1",
        "Service": {"Service": "db", "Port": 5432}}).ok()
    archive = home / "archive"
    address = f"-http-addr={first.address}:8500"
    run(binary, "snapshot", "save", address, "-format=consul",
        str(archive)).ok()
    refused = run(binary, "snapshot", "save", address, "-format=zip",
                  str(archive))
    contains(refused.err, "-format must be either")
    equal(first.http("GET", "/v1/snapshot?format=zip").status, 400)
    second = Node(binary).start()
    run(binary, "snapshot", "restore", f"-http-addr={second.address}:8500",
        str(archive)).ok()
    equal(second.get("/v1/kv/a")[0]["Flags"], 7)
    equal(second.get("/v1/catalog/service/db")[0]["ServicePort"], 5432)


if __name__ == "__main__":
    main()
