#!/usr/bin/env python3
"""Names with a zero byte, and the damage that earlier releases did with them.

damaged_state.snap is a backup by the release f33cd4c, after `damage` and a
partial restore of ACLs from a cluster with higher indexes."""

import pathlib

from node import contains, equal, main, run, test
from stored_state import COMPACTING, Server

ARCHIVE = pathlib.Path(__file__).with_name("damaged_state.snap")
REPAIRS = ['dropped check "orphan"', 'missing index of service "x"']


def damage(server):
    def add(node, name, instance, check=None):
        checks = [{"CheckID": check, "ServiceID": instance}] if check else []
        server.register(node, Service={"ID": instance, "Service": name},
                        Checks=checks).ok()

    def remove(node, instance):
        server.put("/v1/catalog/deregister",
                   {"Node": node, "ServiceID": instance})

    add("db", "ledger", "ledger")
    add("db", "shop", "ledger\0x", "failing")
    add("db", "shop", "a\0b", "orphan")
    remove("db\0a", "b")
    add("y\0db", "x", "i")
    add("db", "x\0y", "i")
    remove("db", "i")
    add("db", "x", "j")
    remove("db", "j")


def check_repaired(server):
    for repair in REPAIRS:
        server.node.until_log(repair)
    equal(len(server.get("/v1/health/service/ledger?passing")), 1, "ledger")
    equal(len(server.get("/v1/catalog/service/x")), 1, "instances of x")
    server.register(Check={"CheckID": "failing", "ServiceID": "ledger\0x",
                           "Status": "passing"}).ok()
    server.put("/v1/catalog/deregister",
               {"Node": "db", "ServiceID": "ledger\0x"})
    server.put("/v1/catalog/deregister", {"Node": "y\0db"})
    equal(set(server.get("/v1/catalog/services")) - {"consul"}, {"ledger"})
    logged = server.node.log().count("repaired")
    server.restore(server.save()).ok()
    equal(server.node.log().count("repaired"), logged, "lines about repairs")


@test("a damaged backup is restored, with a log line for each repair")
def backup(binary, home):
    contains(run(binary, "snapshot", "decode", ARCHIVE).ok().err, REPAIRS[0])
    server = Server(binary, home)
    server.restore(ARCHIVE.read_bytes()).ok()
    server.node.until_log("lowered the CreateIndex of ACL policy")
    check_repaired(server)


@test("a data directory that a release has damaged opens", extended=True,
      before=(0, 4))
def directory(binary, home, old_release):
    server = Server(old_release, home, **COMPACTING)
    server.register("a\0").ok()
    damage(server)
    server.await_snapshots(3)
    server.node.binary = binary
    server.node.restart()
    check_repaired(server)


@test("new names must not contain the separators of stored formats")
def separators(binary, home):
    server = Server(binary, home)
    server.register().ok()
    host = {"Node": "db", "Address": "127.0.0.9"}
    for path, body in (
            ("catalog/register", host | {"Node": "a\0"}),
            ("catalog/register", host | {"Check": {"Name": "a\0"}}),
            ("catalog/register",
             host | {"Service": {"ID": "a", "Service": "a\0"}}),
            ("catalog/deregister", {"Node": "db\0a", "ServiceID": "b"}),
            ("txn", [{"Service": {"Verb": "set", "Node": "db", "Service": {
                "ID": "a\0", "Service": "a"}}}]),
            ("agent/service/register", {"Name": "a\0"}),
            ("agent/service/register", {"Name": "a", "Port": 1, "Connect": {
                "SidecarService": {"Name": "a\0"}}}),
            ("agent/check/register", {"Name": "a\0", "TTL": "1h"}),
            ("acl/token", {"Name": "a\1b"})):
        contains(server.send("PUT", f"/v1/{path}", body).text,
                 "must not contain", path)
    contains(server.send("POST", "/v1/query", {"Name": "q", "Service": {
        "Service": "a", "Failover": {"Datacenters": ["\1", "b"]}}}).text,
        "0x01")


@test("separators in a query do not select the cached response of another")
def cache(binary, home):
    server = Server(binary, home)
    server.register(Service={"Service": "shop", "Tags": ["a", "b"]}).ok()
    for query, count in (("tag=a%26tag%00b", 0), ("tag=a&tag=b", 1)):
        for _ in range(3):
            equal(len(server.get(f"/v1/catalog/service/shop?{query}")), count)


@test("escaping the bytes of catalog keys does not change the order of lists")
def order(binary, home):
    server = Server(binary, home)
    names = ["a", "a\1", "a\1\1", "a\1\2", "a\2", "a-", "aa", "b"]
    for name in reversed(names):
        server.register(name, Service={"Service": "shop"}).ok()
    equal([entry["Node"] for entry in server.get("/v1/catalog/service/shop")],
          names)


if __name__ == "__main__":
    main()
