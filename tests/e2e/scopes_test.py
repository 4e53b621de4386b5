#!/usr/bin/env python3
"""Requests for another namespace, partition or peer never act on the default
scope: not on a server, through a client agent, or in another datacenter."""

import re

from node import Node, check, contains, equal, main, run, test, until

OTHER_SCOPES = [
    ("ns=team", {}), ("ns=&ns=team", {}), ("partition=team", {}),
    ("peer=east", {}), ("sameness-group=all", {}), ("authmethod-ns=team", {}),
    ("", {"X-Consul-Namespace": "team"}), ("", {"x-consul-partition": "team"})]


def operations(node):
    for path, methods in node.get("/v1/openapi.json")["paths"].items():
        for method in methods.keys() & {"get", "put", "post", "delete"}:
            if path.startswith("/v1/"):
                yield method.upper(), re.sub(r"\{.*?\}", "x", path)


@test("every write for another scope is rejected, and so is every read of a "
      "peer outside the catalog")
def all_routes(binary):
    node = Node(binary).start()
    of_catalog = re.compile(r"/v1/(changes|health/|catalog/connect/"
                            r"|(catalog|internal/ui)/(node|service[s/]))")
    for method, path in operations(node):
        scopes = OTHER_SCOPES
        if method == "GET":
            scopes = [] if of_catalog.match(path) else [("peer=east", {})]
        for query, headers in scopes:
            response = node.http(method, f"{path}?{query}", "{}", headers)
            equal(response.status, 400, f"{method} {path}?{query} {headers}")
            contains(response.text, "Bad request: Invalid ")


@test("a write for another scope is rejected through a client agent and for "
      "another datacenter")
def forwarded(binary, home):
    def server(name, *flags):
        return Node(binary, "-server", "-bootstrap", f"-node={name}", *flags,
                    data_dir=home / name).start()

    east = server("east")
    west = server("west", "-datacenter=dc2", f"-retry-join-wan={east.address}")
    client = Node(binary, "-node=c", f"-retry-join={east.address}",
                  data_dir=home / "c").start()
    for datacenter, owner in ("dc1", east), ("dc2", west):
        services = f"/v1/health/service/consul?dc={datacenter}"
        until(f"the server of {datacenter}",
              lambda path=services: b"Node" in client.http("GET", path).body)
        for node in east, client:
            for query, headers in OTHER_SCOPES:
                path = f"/v1/kv/a?dc={datacenter}&{query}"
                equal(node.http("PUT", path, "1", headers).status, 400, path)
            equal(node.get(services + "&peer=east"), [])
            equal(node.get(services + "&peer=east&cached"), [])
        equal(owner.http("GET", "/v1/kv/a").status, 404)


@test("an unknown peer has no instances")
def peers(binary):
    node = Node(binary).start()
    node.put("/v1/catalog/register", {
        "Node": "n", "Address": "127.0.0.9",
        "Service": {"Service": "web", "Connect": {"Native": True}}})
    for kind in "catalog", "health":
        for path in f"/v1/{kind}/service/web", f"/v1/{kind}/connect/web":
            equal(len(node.get(path + "?peer=")), 1, path)
            equal(node.get(path + "?peer=east"), [], path)
            equal(node.get(path + "?peer=&peer=default"), [], path)
            equal(len(node.get(path)), 1, path)


def bodies(scope):
    """Writes whose body has the fields of `scope`."""
    host = {"Node": "n", "Address": "127.0.0.9"}
    service = {"ID": "web", "Service": "web", **scope}
    probe = {"Node": "n", "CheckID": "c", **scope}
    return [
        ("/v1/txn", [{"KV": {"Verb": "set", "Key": "a", **scope}}]),
        ("/v1/txn", [{"Service": {"Verb": "set", "Node": "n",
                                  "Service": service}}]),
        ("/v1/txn", [{"Check": {"Verb": "set", "Check": probe}}]),
        ("/v1/session/create", scope),
        ("/v1/txn", [{"Node": {"Verb": "set", "Node": {**host, **scope}}}]),
        ("/v1/catalog/register", {**host, **scope}),
        ("/v1/catalog/register", {**host, "Service": service}),
        ("/v1/catalog/register", {**host, "Check": probe}),
        ("/v1/catalog/deregister", {"Node": "n", **scope}),
        ("/v1/agent/service/register", {"Name": "web", **scope}),
        ("/v1/agent/service/register",
         {"Name": "web", "Connect": {"SidecarService": scope}}),
        ("/v1/agent/check/register", {"Name": "c", "TTL": "1m", **scope}),
        ("/v1/config", {"Kind": "service-defaults", "Name": "web", **scope}),
        ("/v1/config", {"Kind": "service-intentions", "Name": "web", "Sources":
                        [{"Name": "a", "Action": "allow", **scope}]})]


@test("a body that names another scope is rejected; the default one works")
def in_bodies(binary):
    node = Node(binary).start()
    node.put("/v1/catalog/register", {"Node": "n", "Address": "127.0.0.9"})
    for field in "Namespace", "Partition", "PeerName":
        for path, body in bodies({field: "team"}):
            equal(node.http("PUT", path, body).status, 400, f"{path} {body}")
    for field in "SourceNS", "DestinationNS":
        response = node.http("POST", "/v1/connect/intentions", {
            "SourceName": "a", "DestinationName": "b", "Action": "allow",
            field: "team"})
        equal(response.status, 400)
        contains(response.text, f"{field}(team): Namespaces is a Consul")
    contains(node.http("PUT", "/v1/partition", {"Name": "team"}).text,
             "not a recognized HTTP API endpoint")
    equal(node.get("/v1/connect/intentions"), [])
    equal(node.get("/v1/session/list"), [])
    for name in "", "default":
        for path, body in bodies({"Namespace": name})[:4]:
            node.put(path, body)


@test("the default scope may be named, and routes without a scope ignore it")
def default_scope(binary):
    node = Node(binary).start()
    node.put("/v1/kv/a?partition=default&ns=&peer=", "1", headers={
        "X-Consul-Namespace": "default", "X-Consul-Partition": "Default"})
    equal(node.http("GET", "/v1/kv/a?raw").text, "1")
    equal(node.get("/v1/connect/intentions?ns=default"), [])
    check(node.get("/v1/status/leader?ns=team&partition=team"), "a leader")
    node.get("/v1/catalog/nodes?ns=team")
    for path in "/v1/catalog/nodes?partition=team", "/v1/kv/a?ns=default":
        equal(node.http("GET", path).status, 400, path)


@test("the command line does not write another partition's key")
def partition_variable(binary):
    node = Node(binary).start()
    written = run(binary, "kv", "put", "a", "1", CONSUL_PARTITION="team",
                  CONSUL_HTTP_ADDR=f"{node.address}:8500")
    contains(written.err, "Partitions are a Consul Enterprise feature")
    equal(node.http("GET", "/v1/kv/a").status, 404)


if __name__ == "__main__":
    main()
