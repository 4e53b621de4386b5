#!/usr/bin/env python3
"""Several tags and weighted order in DNS, through client agents with ACLs."""

from node import Node, check, equal, main, test, until

ROOT = {"X-Consul-Token": "root"}
DNS_TOKEN = "22222222-2222-4333-8444-555555555555"
SETTINGS = {
    "performance": {"rpc_hold_timeout": "1s"},
    "acl": {"enabled": True, "default_policy": "deny", "tokens": {
        "initial_management": "root", "agent": "root", "dns": DNS_TOKEN}}}
NAMES = ("db.service.consul", "any-db.query.consul")


def register(server, node, host, weight, *tags):
    server.put("/v1/catalog/register", {
        "Node": node, "Address": f"127.9.0.{host}", "Service": {
            "Service": "db", "Tags": tags,
            "Weights": {"Passing": weight, "Warning": 1}}}, headers=ROOT)


def populate(server):
    until("ACLs are ready", lambda: server.http(
        "GET", "/v1/acl/tokens", headers=ROOT).status == 200)
    server.put("/v1/acl/policy", {"Name": "dns", "Rules": (
        'service_prefix "" { policy = "read" } '
        'node_prefix "db" { policy = "read" }')}, headers=ROOT)
    server.put("/v1/acl/token", {
        "SecretID": DNS_TOKEN, "Policies": [{"Name": "dns"}]}, headers=ROOT)
    server.http("POST", "/v1/query",
                {"Name": "any-db", "Service": {"Service": "db"}}, ROOT).ok()
    register(server, "db1", 1, 8, "primary", "eu")
    register(server, "db2", 2, 1, "replica", "eu")
    register(server, "db3", 3, 1, "primary", "us")
    register(server, "hidden", 4, 1000, "primary", "eu")


def primaries(node):
    return node.dns("eu.primary.db.service.consul").data("A")


def share_of_db1(node, name=NAMES[0]):
    first = [node.dns(name).records[0][2] for _ in range(200)]
    return first.count("127.9.0.1") / len(first)


def check_options(node):
    until("both tags match", lambda: primaries(node) == ["127.9.0.1"])
    for name in NAMES:
        until("an answer", lambda name=name: node.dns(name).records)
        share = share_of_db1(node, name)
        check(0.55 < share < 0.98, f"{name}: a share of {share}, not of 0.8")


@test("the options of a client apply, also after a restore and in an outage")
def through_clients(binary, home):
    server = Node(binary, "-server", "-bootstrap", "-node=server",
                  config=SETTINGS, data_dir=home / "server").start()
    populate(server)
    clients = [Node(
        binary, f"-node={name}", f"-retry-join={server.address}",
        data_dir=home / name, config={**SETTINGS, "dns_config": {
            "multiple_tags": True, "weighted_order": True,
            "use_cache": name == "caching"}}).start()
        for name in ("forwarding", "caching")]
    for client in clients:
        check_options(client)
    equal(primaries(server), [], "the server has not enabled the options")
    check(share_of_db1(server) < 0.55, "the server ignores weights")

    snapshot = server.http("GET", "/v1/snapshot", headers=ROOT).ok().body
    register(server, "db2", 2, 1000, "replica", "eu")
    for client in clients:
        until("the new weight applies",
              lambda client=client: share_of_db1(client) < 0.1)
    register(server, "db1", 1, 8)
    until("the tags are gone", lambda: not any(map(primaries, clients)))
    server.put("/v1/snapshot", snapshot, headers=ROOT)
    clients[0].stop()
    clients[0].start()
    for client in clients:
        check_options(client)

    server.kill()
    check_options(clients[1])


if __name__ == "__main__":
    main()
