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


main()
