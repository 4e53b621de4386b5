#!/usr/bin/env python3
"""Settings and fields take effect, or are rejected or reported by name."""

import json

from node import Node, check, contains, equal, main, run, test, until

ROOT = {"X-Consul-Token": "root"}
FILTERED = "X-Consul-Results-Filtered-By-ACLs"


def server(binary, home, name, *flags, **config):
    return Node(binary, "-server", "-bootstrap", f"-node={name}", *flags,
                data_dir=home / name, config=config).start()


@test("the mesh is on by default, and central configuration works with ACLs")
def mesh_defaults(binary, home):
    acl = {"enabled": True, "default_policy": "deny"}
    central = {"enable_central_service_config": True}
    leader = server(binary, home, "s", **central, acl={
        **acl, "tokens": {"initial_management": "root"}})
    client = Node(binary, "-node=c", f"-retry-join={leader.address}",
                  data_dir=home / "c",
                  config={"acl": {**acl, "tokens": {"agent": "root"}},
                          **central}).start()
    client.get("/v1/agent/connect/ca/leaf/web", headers=ROOT)
    for node in leader, client:
        node.put("/v1/agent/service/register", headers=ROOT, body={
            "Name": "web", "Port": 80, "Connect": {"SidecarService": {}}})

    def configs(query=""):
        path = "/v1/agent/service/web-sidecar-proxy" + query
        return [node.get(path, headers=ROOT)["Proxy"].get("Config")
                for node in (leader, client)]

    leader.put("/v1/config", headers=ROOT, body={
        "Kind": "service-defaults", "Name": "web", "Protocol": "http"})
    until("the merge", lambda: configs() == [{"protocol": "http"}] * 2)
    equal(configs("?as-registered"), [None, None])


@test("a secondary datacenter is quiet if its primary has no mesh")
def primary_without_mesh(binary, home):
    primary = server(binary, home, "p", connect={"enabled": False})
    secondary = server(binary, home, "s", "-datacenter=dc2",
                       f"-retry-join-wan={primary.address}",
                       primary_datacenter="dc1",
                       telemetry={"prometheus_retention_time": "1m"})
    primary.put("/v1/config", {"Kind": "service-defaults", "Name": "web"})
    until("replication", lambda: "replication_config_entries_status 1" in
          secondary.http("GET", "/v1/agent/metrics?format=prometheus").text)
    secondary.cli("intention", "create", "web", "db").ok()
    equal(len(primary.get("/v1/connect/intentions")), 1)
    for line in (primary.log() + secondary.log()).splitlines():
        check("[INFO]" in line or "connect:" not in line, line)
        check("[ERROR]" not in line, line)


@test("catalog checks return their timing and their whole definition")
def check_fields(binary, home):
    node = server(binary, home, "s")
    external = {
        "Name": "c", "Interval": "5s", "Timeout": "1s", "ExposedPort": 21,
        "Definition": {
            "Interval": "7s", "ScriptArgs": ["a", '"b"'], "Shell": "sh",
            "DockerContainerID": "d", "AliasNode": "n", "AliasService": "s",
            "TTL": 30_000_000_000, "OutputMaxSize": 9}}
    body = {"Node": "far", "Address": "127.0.0.9", "Check": external}
    node.put("/v1/catalog/register", body)
    for field, value in ("Interval", "soon"), ("ExposedPort", 65536):
        contains(node.http("PUT", "/v1/catalog/register", {
            **body, "Check": {**external, field: value}}).text, field)
    node.put("/v1/agent/service/register", {
        "Name": "web", "Port": 80,
        "Check": {"HTTP": f"http://{node.address}:1/", "Interval": "1h"},
        "Connect": {"SidecarService": {"Proxy": {"Expose": {"Checks": True}}}}})
    node.restart()
    stored, = node.get("/v1/health/node/far")
    equal({field: stored[field] for field in external}, external)

    def synced():
        return [(found["Interval"], found.get("ExposedPort"),
                 found["Definition"])
                for found in node.get("/v1/health/checks/web")]

    until("the port", lambda: synced() == [("1h0m0s", 21500, {})])
    node.put("/v1/agent/service/deregister/web-sidecar-proxy")
    until("no port", lambda: synced() == [("1h0m0s", None, {})])


@test("the agent's lists tell a token's holder that ACLs have hidden records")
def filtered_lists(binary):
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": "root"}}}).start()
    node.put("/v1/agent/service/register", headers=ROOT,
             body={"Name": "web", "Check": {"TTL": "1h"}})
    node.put("/v1/event/fire/deploy", headers=ROOT)
    until("the event", lambda: node.get("/v1/event/list", headers=ROOT))
    weak = node.put("/v1/acl/token", {}, headers=ROOT).json()["SecretID"]
    for path in ("agent/services", "agent/services?filter=Port==1",
                 "agent/checks", "agent/members", "event/list"):
        for token, expected in (weak, "true"), ("root", None), ("", None):
            response = node.http("GET", f"/v1/{path}",
                                 headers={"X-Consul-Token": token}).ok()
            equal(response.headers.get(FILTERED), expected, path)


@test("an unknown field is ignored if it is empty, and rejected otherwise")
def unknown_fields(binary):
    node = Node(binary).start()
    empty = None, "", [], {}, 0, False, {"Inner": None}
    for value in *empty, "x", 1, True, [""], {"Inner": ["x"]}:
        new = {"Future": value}
        for path, body in (
                ("config", {"Kind": "http-route", "Name": "r",
                            "Rules": [{"Filters": new}]}),
                ("config", {"Kind": "service-intentions", "Name": "db",
                            "Sources": [{"Name": "a", "Action": "deny", **new}]
                            }),
                ("agent/service/register", {"Name": "web", **new}),
                ("agent/service/register", {"Name": "web", "Locality": new}),
                ("agent/check/register", {"Name": "c", "TTL": "1h", **new}),
                ("catalog/register", {"Node": "n", "Address": "a", **new}),
                ("txn", [{"KV": {"Verb": "set", "Key": "k", **new}}])):
            response = node.http("PUT", f"/v1/{path}", body)
            equal((response.status, "Future" in response.text),
                  (200, False) if value in empty else (400, True), str(body))


@test("CSRMaxPerSecond limits signing, and unused values are named")
def unused_values(binary, home):
    node = Node(binary, config={
        "performance": {"rpc_hold_timeout": "200ms"},
        "autopilot": {"redundancy_zone_tag": "zone"},
        "connect": {"ca_config": {"csr_max_per_second": 0.001,
                                  "leaf_ttl": "1h"}}}).start()
    contains(node.log(), '"leaf_ttl" has no effect')
    contains(node.log(), "redundancy_zone_tag has no effect")
    leaf = "/v1/agent/connect/ca/leaf/"
    until("a leaf", lambda: node.http("GET", leaf + "web").status == 200)
    contains(node.http("GET", leaf + "db").text, "rate limit of 0.001")
    node.get(leaf + "web")
    (home / "ca").write_text(json.dumps({"Provider": "consul", "Config": {
        "CSRMaxPerSecond": "0", "CSRMaxConcurrent": 2}}))
    warning = '"CSRMaxConcurrent" has no effect'
    contains(node.cli("connect", "ca", "set-config",
                      f"-config-file={home}/ca").ok().err, warning)
    node.until_log(warning)
    node.get(leaf + "db")
    contains(node.cli("operator", "autopilot", "set-config",
                      "-upgrade-version-tag=v").ok().err,
             "UpgradeVersionTag has no effect")
    contains(node.cli("acl", "templated-policy", "preview", "-var=name:a",
                      "-name=builtin/dns").err, "builtin/dns has no variables")


@test("validate -explain hides only the credentials of an auto-join entry")
def explained_credentials(binary):
    text = run(binary, "validate", "-explain", "--", "-dev",
               "-node-meta=note:provider=own",
               "-retry-join=provider=aws tag_key=k tag_value=v region=r "
               "access_key_id=s3cret secret_access_key=s3cret").ok().out
    contains(text, "provider=own")
    contains(text, "tag_key=k")
    check("s3cret" not in text, "the credentials are hidden")


if __name__ == "__main__":
    main()
