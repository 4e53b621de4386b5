#!/usr/bin/env python3
"""The routes behind the web UI's overview: doctor, DNS and instance health."""

import json

from node import Node, check, contains, equal, main, test, until

ROOT = {"headers": {"X-Consul-Token": "root"}}
DENY = {"acl": {"enabled": True, "default_policy": "deny",
                "tokens": {"master": "root", "agent": "root"}}}
NODES = 'node_prefix "" { policy = "read" }\n'
SERVICES = 'service_prefix "" { policy = "read" }\n'


def create_token(node, name, rules):
    node.put("/v1/acl/policy", {"Name": name, "Rules": rules}, **ROOT)
    return node.put("/v1/acl/token", {"Policies": [{"Name": name}]},
                    **ROOT).json()["SecretID"]


def dns_findings(node):
    by_api, by_command = (
        [finding["What"] for finding in findings if finding["Check"] == "dns"]
        for findings in (node.get("/v1/agent/doctor", **ROOT), json.loads(
            node.cli("doctor", "-format=json", "-token=root").out)))
    equal(by_api, by_command)
    return "".join(by_api)


@test("the DNS test and doctor use the token that DNS uses")
def dns_token(binary, home):
    server = Node(binary, config=DENY).start()
    client = Node(binary, "-node=client", f"-retry-join={server.address}",
                  config=DENY, data_dir=home).start()
    server.put("/v1/catalog/register", {
        "Node": "host", "Address": "127.0.0.9",
        "Service": {"Service": "web", "Port": 80}}, **ROOT)
    no_nodes = create_token(server, "no-nodes", SERVICES)
    no_web = create_token(server, "no-web", NODES + SERVICES
                          + 'service "web" { policy = "deny" }')
    reader = create_token(server, "reader", NODES + SERVICES)
    path = "/v1/agent/dns?name=web.service"
    for node in server, client:
        for secret, finding, missing in (
                ("", "anonymous token, which cannot read any service", "web"),
                ("unknown", "dns token, which cannot be resolved", ""),
                (no_nodes, "cannot read any node", "node:read"),
                (no_web, "", 'service:read on "web"'), (reader, "", "")):
            node.put("/v1/agent/token/dns", {"Token": secret}, **ROOT)
            found = dns_findings(node)
            check(finding in found and bool(found) == bool(finding), found)
            result = node.get(f"{path}&token={reader}")
            contains(result["MissingPermission"], missing)
            equal(result["Code"], "NOERROR" if secret == reader else "NXDOMAIN")
            equal([record["Address"] for record in result["Records"]],
                  node.dns("web.service.consul").data("A"))
        for secret in "", no_nodes, no_web:
            equal(node.http("GET", f"{path}&token={secret}").status, 403)
        equal(node.http("GET", f"{path}..", **ROOT).status, 400)
        equal(node.http("GET", "/v1/agent/doctor").status, 403)


@test("instance health counts instances, with their sidecars")
def instance_health(binary):
    node = Node(binary).start()
    for name, own, sidecar in (
            ("a", "passing", "passing"), ("b", "warning", "passing"),
            ("c", "passing", "critical"), ("d", "critical", "passing")):
        node.put("/v1/agent/service/register", {
            "Name": "web", "ID": name, "Port": 80,
            "Check": {"TTL": "1h", "Status": own},
            "Connect": {"SidecarService": {
                "Check": {"TTL": "1h", "Status": sidecar}}}})
    node.put("/v1/agent/service/maintenance/d?enable=true")
    states = "Passing", "Warning", "Critical", "Maintenance"
    until("each instance counts once", lambda: {
        row["Name"]: [row[state] for state in states]
        for row in node.get("/v1/internal/ui/services?instance-health")
    } == {"consul": [1, 0, 0, 0], "web": [1, 1, 1, 1]})


def register_apps(node):
    for host, name, status in (
            ("a", "web", "passing"), ("b", "web", "critical"),
            ("a", "db", "critical"), ("c", "api", "warning")):
        node.put("/v1/catalog/register", {
            "Node": host, "Address": "127.0.0.9",
            "Service": {"Service": name, "Tags": [f"{name}-on-{host}"]},
            "Check": {"Name": name, "ServiceID": name, "Status": status}},
            **ROOT)
    until("the server is registered",
          lambda: node.get("/v1/catalog/service/consul", **ROOT))


@test("pages count, search and sort only what the token may read")
def paged_lists(binary):
    node = Node(binary, "-node=own", config=DENY).start()
    register_apps(node)
    limited = create_token(node, "limited", NODES + SERVICES + """
        node "b" { policy = "deny" }
        service "db" { policy = "deny" }""")

    def read(query, token="root"):
        return node.http("GET", f"/v1/internal/ui/{query}&paged&token={token}")

    for query, *expected in (
            ("services?", "db web api consul", "api consul web"),
            ("services?sort=-name&offset=1&limit=1", "db", "consul"),
            ("services?offset=99&limit=2", "api consul", "web"),
            ("services?search=ON-B+web", "web", ""),
            ("services?health=degraded", "web", ""),
            ("services?tag=db-on-a", "db", ""),
            ("services?filter=Node.Node==a", "db web", "web"),
            ("nodes?", "b a c own", "c a own"),
            ("nodes?sort=instances&limit=2", "a b", "a c"),
            ("nodes?search=db", "a", ""), ("nodes?filter=Node==b", "b", "")):
        equal([" ".join(row["Name"] for row in read(query, token).ok().json()[
            "Items"]) for token in ("root", limited)], expected, query)
    response = read("services?limit=0", limited)
    page = response.json()
    equal((page["Total"], page["Counts"]["critical"], page["Tags"]),
          (3, 0, ["api-on-c", "web-on-a"]))
    equal(response.headers["X-Consul-Results-Filtered-By-ACLs"], "true")
    equal(read("nodes?", "").json()["Total"], 0)
    for invalid in ("limit=1001", "limit=", "offset=-1", "sort=size",
                    "health=down", "search=" + "x" * 257):
        equal(read(f"nodes?{invalid}").status, 400, invalid)
    # A filter makes the server count the records instead of using its counters.
    overview = "/v1/internal/ui/catalog-overview?token=root"
    equal(node.get(overview), node.get(f"{overview}&filter=Node!=none"))


@test("a key search reveals nothing about unreadable values")
def key_search(binary):
    node = Node(binary, config=DENY).start()
    for key, value in (("a", "secret Needle"), ("p/b", "a NEEDLE"),
                       ("p/c", "hay"), ("p/needle", "")):
        node.put(f"/v1/kv/{key}", value, **ROOT)
    token = create_token(node, "p", 'key_prefix "p/" { policy = "read" }')
    path = "/v1/kv/?keys&search="
    equal(node.get(f"{path}needle", **ROOT), ["a", "p/b", "p/needle"])
    equal(node.get(f"{path}needle&limit=1&token={token}"), ["p/b"])
    for text in "secret", "absent":
        response = node.http("GET", f"{path}{text}&token={token}")
        equal(response.json(), [])
        equal(response.headers["X-Consul-Results-Filtered-By-ACLs"], "true")
    equal(node.http("GET", f"{path}x&separator=/", **ROOT).status, 400)


main()
