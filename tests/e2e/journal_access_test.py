#!/usr/bin/env python3
"""ACLs in the journal, in transactions and in the mesh, and the limits of
their responses."""

import json

from journal_tokens import (
    READS_APP,
    ROOT,
    BlockingQuery,
    Followers,
    Stream,
    Token,
    server_and_client,
    serving,
    settings,
)
from node import Node, check, contains, equal, main, test, until


def guarded(binary, **acl):
    return serving(Node(binary, config=settings(**acl)))


def names(node, token, query):
    return [change["Name"] for change in
            node.get(f"/v1/changes?{query}", headers=token.header)]


def status(node, token, method, path, body=None):
    return node.http(method, path, body, token.header).status


def get_trees(prefix, count=63):
    return [{"KV": {"Verb": "get-tree", "Key": prefix}}] * count


@test("streams and blocking queries end when the token is deleted")
def _(binary, home):
    server, client = server_and_client(binary, home)
    token = Token(server, READS_APP)
    followers = Followers([server, client], token)
    token.delete()
    server.put("/v1/kv/app/secret", "1", headers=ROOT)
    followers.check_rejected()


@test("streams and blocking queries follow a narrowed policy")
def _(binary, home):
    server, client = server_and_client(binary, home)
    token = Token(server, READS_APP)
    followers = Followers([server, client], token)
    token.set_rules('key "app/x" { policy = "read" }')
    server.put("/v1/kv/app/secret", "1", headers=ROOT)
    server.put("/v1/kv/app/x", "2", headers=ROOT)
    for query in followers.queries:
        check("app/secret" not in query.result().ok().text, "a hidden key")
    for stream in followers.streams:
        until("the next change", lambda one=stream: len(one.names) > 1)
        equal(stream.names, ["app/x", "app/x"])


@test("a secondary datacenter asks the primary again before it responds")
def _(binary, home):
    primary = serving(Node(binary, "-server", "-bootstrap", "-node=east",
                           config=settings(), data_dir=home / "east"))
    secondary = serving(Node(
        binary, "-server", "-bootstrap", "-node=west", "-datacenter=dc2",
        f"-retry-join-wan={primary.address}", data_dir=home / "west",
        config=settings(token_ttl="1ms")))
    token = Token(primary, READS_APP)
    secondary.put("/v1/kv/app/x", "1", headers=ROOT)
    query = BlockingQuery(secondary, token, "/v1/kv/app/?recurse")
    token.delete()
    secondary.put("/v1/kv/app/secret", "1", headers=ROOT)
    equal(query.result().status, 403)


@test("a service's owner sees its entries and intentions, an operator does not")
def _(binary, home):
    node = guarded(binary)
    for service in "shop", "ledger":
        node.put("/v1/config", {"Kind": "service-defaults", "Name": service},
                 headers=ROOT)
        node.put(f"/v1/connect/intentions/exact?source=web&destination="
                 f"{service}", {"Action": "allow"}, headers=ROOT)
    owner = Token(node, 'service "shop" { policy = "read" }')
    operator = Token(node, 'operator = "read"')
    for query in "", "&snapshot", "&last=2":
        query = "kind=config&kind=intention" + query
        equal(names(node, owner, query),
              ["service-defaults/shop", "web -> shop"])
        equal(names(node, operator, query), [])
    source = Token(node, 'service "web" { policy = "read" }')
    equal(len(names(node, source, "kind=intention")), 2)
    entries = "/v1/config/service-intentions"
    equal(node.get(entries, headers=source.header), [])
    equal(status(node, source, "GET", entries + "/shop"), 403)
    equal(status(node, owner, "GET", entries + "/shop"), 200)


@test("enable_key_list_policy hides the names of keys in the journal")
def _(binary, home):
    node = guarded(binary, enable_key_list_policy=True)
    for key in "app/x", "open/x":
        node.put(f"/v1/kv/{key}", "1", headers=ROOT)
    token = Token(node, READS_APP + ' key_prefix "open/" { policy = "list" }')
    for query in "since=0", "snapshot", "last=5":
        equal(names(node, token, query), ["open/x"])
        equal(status(node, token, "GET", f"/v1/changes?prefix=app/&{query}"),
              403)
    equal(len(node.get("/v1/kv/app/x?history", headers=token.header)), 1)


@test("mesh rules work through a client agent; wildcards need every service")
def _(binary, home):
    server, client = server_and_client(binary, home)
    mesh = Token(server, 'mesh = "write" peering = "read"')
    gateway = {"Kind": "ingress-gateway", "Name": "edge",
               "Meta": {f"key{i}": "v" * 500 for i in range(60)}}
    padded = json.dumps(gateway) + " " * 200_000
    equal(status(client, mesh, "PUT", "/v1/config", padded), 200)
    equal(status(client, mesh, "GET", "/v1/exported-services"), 200)
    questions = [{"Resource": resource, "Access": "write"}
                 for resource in ("mesh", "peering", "operator")]
    decisions = client.http("POST", "/v1/internal/acl/authorize", questions,
                            mesh.header).ok().json()
    equal([one["Allow"] for one in decisions], [True, False, False])
    contains(client.http("PUT", "/v1/acl/policy", {
        "Name": "typo", "Rules": 'mesh = "rite"'}, ROOT).text,
        'Invalid mesh policy: "rite"')

    owner = Token(server, 'service "shop" { policy = "write" }')
    script = {"Kind": "service-defaults", "Name": "shop", "UpstreamConfig": {
        "Defaults": {"EnvoyClusterJSON": "{}"}}}
    equal(status(client, owner, "PUT", "/v1/config", script), 403)

    most = Token(server, """
        service_prefix "" { policy = "write" intentions = "write" }
        service "ledger" { policy = "deny" }""")
    base = "/v1/connect/intentions"
    wildcard = {"SourceName": "shop", "DestinationName": "*", "Action": "deny"}
    stored = server.http("POST", base, wildcard, ROOT).ok().json()["ID"]
    exact = base + "/exact?source=shop&destination=*"
    entry = {"Kind": "service-intentions", "Name": "*",
             "Sources": [{"Name": "shop", "Action": "allow"}]}
    for request in [
            ("POST", base, {**wildcard, "SourceName": "web"}),
            ("PUT", f"{base}/{stored}", {**wildcard, "DestinationName": "db"}),
            ("DELETE", f"{base}/{stored}"), ("PUT", exact, {"Action": "allow"}),
            ("DELETE", exact), ("PUT", "/v1/config", entry),
            ("DELETE", "/v1/config/service-intentions/*")]:
        equal(status(client, most, *request), 403, str(request))
    equal(status(client, most, "GET", f"{base}/{stored}"), 200)


@test("a time or an index that the journal no longer covers is answered by 410")
def _(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home,
                config={"journal": {"max_bytes": 1_100_000}}).start()

    def statuses():
        return [node.http("GET", f"/v1/changes?since={since}").status
                for since in ("0", "1h", "1970-01-01T00:00:00Z")]
    node.put("/v1/kv/first", "1")
    equal(statuses(), [200] * 3)
    node.restart()
    equal(statuses(), [200] * 3)
    for number in range(20):
        node.put("/v1/kv/bulk", f"{number:05}" * 20_000)
    equal(statuses(), [410] * 3)
    node.restart()
    equal(statuses(), [410] * 3)
    contains(node.cli("changes", "-since=1h").err, "does not reach back")
    for flags in [], ["-since=0"]:
        contains(node.cli("changes", *flags).ok().out, "bulk")


@test("large values arrive in pages, and every reader gets all of them")
def _(binary, home):
    node = guarded(binary)
    for number in range(15):
        node.put("/v1/kv/app/x", f"{number:05}" * 80_000, headers=ROOT)
    page = node.http("GET", "/v1/changes?prefix=app/", headers=ROOT).ok()
    equal(page.headers["X-Consul-Results-Truncated"], "true")
    check(len(page.json()) < 15, "the page has every change")
    stream = Stream(node, Token(node, READS_APP), "prefix=app/&since=0")
    until("all events", lambda: len(stream.names) == 15)
    printed = node.cli("changes", "-token=root", "app/").ok().out
    equal(len(printed.splitlines()), 15)


@test("get-tree operations return readable keys, up to a limit")
def _(binary, home):
    node = guarded(binary)
    for number in range(3):
        node.put(f"/v1/kv/doc/{number}", "v" * 400_000, headers=ROOT)
    token = Token(node, 'key_prefix "app/" { policy = "write" }')
    write = [{"KV": {"Verb": "set", "Key": "app/x"}}]
    for operations in get_trees("doc/"), write + get_trees("doc/"):
        rejected = node.http("PUT", "/v1/txn", operations, ROOT)
        equal(rejected.status, 413)
        contains(rejected.text, "get-tree")
        results = node.put("/v1/txn", operations, headers=token.header).json()
        check("doc/" not in str(results), "a hidden key")
    results = node.put("/v1/txn", write + get_trees("app/", 2),
                       headers=token.header).json()["Results"]
    equal([result["KV"]["Key"] for result in results], ["app/x"] * 3)


if __name__ == "__main__":
    main()
