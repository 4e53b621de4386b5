#!/usr/bin/env python3
"""Config entries: what reads back, what is rejected, and the commands."""

import json

from cluster import Cluster
from node import contains, equal, main, Node, run, test, until

HEADERS = {"Add": {"x-a": 'é"\\\t'}, "Remove": ["x-b"]}
EMPTY = {"TransparentProxy": {}, "MeshGateway": {}, "Expose": {}}
PARENTS = [{"Kind": "api-gateway", "Name": "edge", "SectionName": ""}]


def entry(kind, name="web", **fields):
    return {"Kind": kind, "Name": name, **fields}


def source(name, precedence=9):
    return {"Name": name, "Action": "allow", "Precedence": precedence,
            "Type": "consul"}


ENTRIES = [
    entry("proxy-defaults", "global", **EMPTY, Config={"protocol": "grpc"},
          AccessLogs={"Enabled": True}, EnvoyExtensions=[
              {"Name": "builtin/lua", "Required": False, "ConsulVersion": "",
               "EnvoyVersion": "", "Arguments": {
                   "Listener": "inbound", "Script": "-- }"}}]),
    entry("service-defaults", **EMPTY, Protocol="grpc", UpstreamConfig={
        "Overrides": [{"Name": "db", "MeshGateway": {}, "PassiveHealthCheck": {
            "Interval": 10**9, "MaxFailures": 2, "BaseEjectionTime": 0}}]}),
    entry("service-resolver", RequestTimeout="1m30s", Subsets={"v1": {}},
          Failover={"*": {"Targets": [{"Service": "spare"}]}},
          LoadBalancer={"Policy": "maglev", "HashPolicies": [
              {"Field": "cookie", "FieldValue": "id",
               "CookieConfig": {"TTL": 5000}}]}),
    entry("service-router", Routes=[{}, {"Destination": {
        "IdleTimeout": "5s", "RequestHeaders": HEADERS}}]),
    entry("ingress-gateway", "in",
          TLS={"Enabled": True, "TLSMinVersion": "TLSv1_3"},
          Listeners=[{"Port": 80, "Protocol": "grpc", "TLS": {"Enabled": True},
                      "Services": [{"Name": "web", "Hosts": None,
                                    "MaxConnections": 7}]}]),
    entry("terminating-gateway", "out",
          Services=[{"Name": "mail", "DisableAutoHostRewrite": True}]),
    entry("tcp-route", Parents=PARENTS, Services=[{"Name": "db"}]),
    entry("jwt-provider", ClockSkewSeconds=30, JSONWebKeySet={
        "Remote": {"URI": "https://127.0.0.1:1", "CacheDuration": 10**9}}),
    {"Kind": "mesh", "TransparentProxy": {"MeshDestinationsOnly": False},
     "TLS": {"Incoming": {"TLSMinVersion": "TLSv1_3"}}},
]
REPEATED_SPLITS = entry("service-splitter", Splits=[
    {"Weight": 60, "RequestHeaders": {}, "ResponseHeaders": {}},
    {"Weight": 40, "RequestHeaders": HEADERS}])
METHOD_ROUTER = entry("service-router", "api", Routes=[
    {"Match": {"HTTP": {"Methods": ["GET"]}}, "Destination": {"Service": "a"}}])
CURRENT_ENTRIES = [
    REPEATED_SPLITS,
    METHOD_ROUTER,
    entry("service-router", "ui", Routes=[
        {"Destination": {"Namespace": "default", "Partition": "default"}}]),
    entry("service-intentions", Meta={"a": "b"},
          Sources=[*map(source, "zyxwvutsrqab"), source("*", 8)]),
    entry("ingress-gateway", "rpc", TLS={"Enabled": False}, Listeners=[
        {"Port": 80, "Protocol": "grpc",
         "Services": [{"Name": name, "Hosts": None} for name in "ab"]}]),
]


def read_back(node, written):
    found = node.get(
        f"/v1/config/{written['Kind']}/{written.get('Name', 'mesh')}")
    return {key: found[key] for key in found
            if not key.endswith(("Index", "Status"))}


@test("entries read back as written, also from the log and from a snapshot")
def round_trip(binary, home):
    node = Cluster(binary, home, size=1).nodes[0]

    def compare():
        for written in ENTRIES + CURRENT_ENTRIES:
            equal(read_back(node, written), written)

    for written in ENTRIES + CURRENT_ENTRIES:
        node.cli("config", "write", "-", stdin=json.dumps(
            {**written, "Partition": "default", "Namespace": "default"})).ok()
    compare()
    node.restart()
    compare()
    node.put("/v1/snapshot", node.http("GET", "/v1/snapshot").ok().body)
    compare()


@test("an entry that violates a rule of Consul gets an error or a warning")
def rules(binary):
    node = Node(binary).start()
    permissions = [{"Action": "deny", "HTTP": {"PathExact": "/"}}]
    cases = {
        "service-defaults": [
            ({"Partition": "team"}, "partitions are a consul enterprise"),
            ({"Name": "*"}, "not a wildcard"),
            ({"Protocol": "udp"}, "invalid value for protocol"),
            ({"Destination": {"Addresses": ["a"]}}, "Invalid Port number 0"),
            ({"UpstreamConfig": {"Overrides": [{}]}}, "Name is required"),
            ({"UpstreamConfig": {"Defaults": {"Limits": {
                "MaxConnections": -1}}}}, "cannot be negative"),
            ({"upstream_config": {"defaults": {"passive_health_check": {
                "enforcing_consecutive_5xx": 101}}}}, "from 0 to 100"),
            ({"EnvoyExtensions": [{"Name": "x"}]}, "not a built-in")],
        "service-router": [
            ({"Routes": [{"Destination": {"RetryOn": ["x"]}}]}, "retry cond"),
            ({"Routes": [{"Destination": {"Partition": "x"}}]}, "Enterprise"),
            ({"Routes": [{"Match": {"HTTP": {"Methods": ["x"]}}}]}, "method")],
        "service-resolver": [
            ({"Subsets": {"a": {"Filter": "=="}}}, "not a valid expression"),
            ({"RequestTimeout": "-1s"}, "Bad RequestTimeout"),
            ({"Redirect": {"Peer": "a"}}, "without Redirect.Service"),
            ({"Redirect": {"SamenessGroup": "a"}}, "sameness groups"),
            ({"Failover": {"*": {"Targets": [{"ServiceSubset": "a"}]}}},
             "Targets[0]: ServiceSubset"),
            ({"LoadBalancer": {"Policy": "x"}}, "Bad LoadBalancer policy"),
            ({"LoadBalancer": {"Policy": "maglev", "HashPolicies": [
                {"Field": "header"}]}}, "without a FieldValue")],
        "ingress-gateway": [
            ({"Listeners": [{"Port": 1, "Services": [
                {"Name": "a", "RequestHeaders": HEADERS}]}]}, "only valid")],
        "jwt-provider": [
            ({"JSONWebKeySet": {"Remote": {"URI": "x"}}}, "URI is invalid")],
        "service-intentions": [
            ({"Sources": [source("a"), source("a")]}, "more than once"),
            ({"Sources": [{**source("a"), "Peer": "*"}]}, "SourcePeer"),
            ({"Sources": [{**source("a"), "Partition": "b"}]}, "partitions"),
            ({"Name": "*", "Sources": [
                {"Name": "a", "Permissions": permissions}]}, "wildcarded")],
    }
    for kind, violations in cases.items():
        for fields, reason in violations:
            before = node.get(f"/v1/config/{kind}")
            response = node.http("PUT", "/v1/config", entry(kind, **fields))
            warning = response.headers.get("X-Praetor-Warning")
            contains(warning or response.text, reason)
            equal(node.get(f"/v1/config/{kind}") != before, bool(warning))
        node.put("/v1/config", entry("service-defaults", Protocol="http"))


@test("failover targets are in the discovery chain, in order")
def failover_targets(binary):
    node = Node(binary).start()
    node.put("/v1/config", entry("service-resolver", Failover={"*": {
        "Targets": [{"Datacenter": "dc2"}, {"Service": "spare"}]}}))
    path = "/v1/discovery-chain/web"
    until("the CA", lambda: node.http("GET", path).status == 200)
    chain = node.get(path)["Chain"]
    equal(chain["Nodes"][chain["StartNode"]]["Resolver"]["Failover"],
          {"Targets": ["web.default.dc2", "spare.default.dc1"]})


@test("intentions are written, read and deleted with an HCL file")
def commands(binary, home):
    node = Node(binary).start()
    node.cli("config", "write", "-", stdin="""kind = "proxy-defaults"
        config { protocol = "http" nested { a = 1 } }""").ok()
    equal(node.get("/v1/config/proxy-defaults/global")["Config"],
          {"protocol": "http", "nested": {"a": 1}})
    path = home / "db.hcl"
    path.write_text("""kind = "service-intentions" name = "db"
        sources { name = "*" action = "deny" }
        sources { name = "web" permissions {
          action = "allow" http { methods = ["get"] } } }""")
    node.cli("config", "write", path).ok()
    found = json.loads(node.cli("config", "read", "-kind=service-intentions",
                                "-name=db").ok().out)
    equal(found["Sources"][0]["Permissions"][0]["HTTP"], {"Methods": ["GET"]})
    delete = ("config", "delete", f"-filename={path}", "-cas")
    contains(node.cli(*delete).err, "Must specify a -modify-index")
    contains(node.cli(*delete, "-name=db").err, "can't be used with")
    contains(node.cli(*delete, "-modify-index=1").err, "not deleted")
    equal(node.cli(*delete, f"-modify-index={found['ModifyIndex']}").ok().out,
          "Config entry deleted: service-intentions/db\n")
    equal(node.get("/v1/connect/intentions"), [])


@test("config list filters service defaults by any field")
def filters(binary):
    node = Node(binary).start()
    node.put("/v1/config", ENTRIES[1])
    node.put("/v1/config", entry("service-defaults", "db", Meta={"a": "b"},
                                 MutualTLSMode="strict"))

    def listed(expression, kind="service-defaults"):
        return node.cli("config", "list", "-kind", kind, "-filter", expression)

    equal(listed("MutualTLSMode == strict and Meta.a == b").out, "db\n")
    equal(listed('UpstreamConfig.Overrides.Name matches "^d"').out, "web\n")
    equal(listed("a not in Meta and Expose.Checks == false").out, "web\n")
    for expression in "Name.x == 1", "Meta.a.b == 1", "Bogus is empty":
        contains(listed(expression).err, "is not valid")
    contains(listed("Name == a", "mesh").err, "filtering not supported")


@test("connect expose preserves the other fields of the gateway")
def expose(binary):
    node = Node(binary).start()
    gateway = entry("ingress-gateway", "in", TLS=ENTRIES[4]["TLS"])
    node.put("/v1/config", gateway)
    node.cli("connect", "expose", "-ingress-gateway=in", "-service=db",
             "-port=81").ok()
    equal(read_back(node, gateway)["TLS"], gateway["TLS"])


@test("intentions are bootstrapped, and validated with the configuration")
def bootstrap(binary, home):
    intentions = entry("service-intentions", Sources=[source("b"), source("a")])
    node = Node(binary, config={
        "config_entries": {"bootstrap": [intentions]}}).start()
    until("the entry", lambda: node.get("/v1/connect/intentions"))
    equal(read_back(node, intentions), intentions)
    path = home / "agent.json"
    path.write_text(json.dumps({
        "data_dir": str(home), "bind_addr": "127.0.0.1",
        "config_entries": {"bootstrap": [entry("service-intentions")]}}))
    contains(run(binary, "validate", path).err, "At least one source")


@test("servers of two releases read each other's entries", extended=True)
def mixed_releases(binary, home, released):
    cluster = Cluster(released, home)
    old = cluster.leader()
    new = cluster.others(old)[0]
    for written in ENTRIES:
        old.put("/v1/config", written)
    new.stop()
    new.binary = binary
    new.start()
    for written in ENTRIES:
        equal(read_back(new, written), written)
        new.put("/v1/config", written)
        equal(EMPTY | read_back(old, written), EMPTY | written)
    new.put("/v1/config", METHOD_ROUTER)
    equal(read_back(new, METHOD_ROUTER), read_back(old, METHOD_ROUTER))


@test("a discovery chain shows the load balancers of its resolvers")
def chain_load_balancers(binary):
    node = Node(binary).start()
    hashed = {"Policy": "maglev", "HashPolicies": [{"SourceIP": True}]}
    for kind, name, fields in (
            ("proxy-defaults", "global", {"Config": {"protocol": "http"}}),
            ("service-resolver", "a", {"LoadBalancer": {"Policy": "random"}}),
            ("service-resolver", "b", {"LoadBalancer": hashed}),
            ("service-splitter", "c", {"Splits": [
                {"Weight": 25, "Service": "a"}, {"Weight": 25, "Service": "b"},
                {"Weight": 50}]})):
        node.put("/v1/config", {"Kind": kind, "Name": name, **fields})
    until("the CA", lambda: node.get("/v1/connect/ca/roots")["Roots"])
    nodes = node.get("/v1/discovery-chain/c")["Chain"]["Nodes"]
    equal([nodes[key].get("LoadBalancer") for key in sorted(nodes)],
          [{"Policy": "random"}, hashed, None, hashed], "the load balancers")


if __name__ == "__main__":
    main()
