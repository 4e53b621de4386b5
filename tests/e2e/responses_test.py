#!/usr/bin/env python3
"""Details of responses that current client libraries rely on."""

import contextlib
import http.client

from node import DEADLINE, HTTP_PORT, Node, contains, equal, main, test, until

UNKNOWN = "11111111-2222-3333-4444-555555555555"
ACL = {"acl": {"enabled": True, "default_policy": "deny", "tokens": {
    "initial_management": "root", "default": "root"}}}


def start_cluster(binary, home, config):
    server = Node(binary, "-node=server", "-server", "-bootstrap",
                  config=config, data_dir=home / "server").start()
    return server, Node(binary, "-node=client", f"-retry-join={server.address}",
                        config=config, data_dir=home / "client").start()


@test("a missing record has an index, also in a blocking query")
def missing_records(binary, home):
    for node in start_cluster(binary, home, ACL):
        for path in ("acl/role/name/x", "acl/auth-method/x", "query/x/execute",
                     "coordinate/node/x", f"query/{UNKNOWN}"):
            first = node.http("GET", f"/v1/{path}")
            again = node.http("GET", f"/v1/{path}?index={first.index}&wait=9ms")
            equal((first.status, again.status), (404, 404), path)
            equal(len(again.headers.get_all("X-Consul-Index")), 1, path)
        path = "/v1/connect/intentions/match?by=source&name=x"
        contains(str(node.http("GET", path).headers), "X-Consul-Index")


@test("an unknown service gets status 404 or an empty list")
def unknown_service(binary):
    node = Node(binary).start()
    equal(node.http("PUT", "/v1/agent/check/register", {
        "Name": "c", "TTL": "1m", "ServiceID": "x"}).status, 404)
    equal(node.http("GET", "/v1/agent/health/service/id/x?format=text").text,
          "ServiceId x not found")
    equal(node.get("/v1/catalog/gateway-services/x"), [])


@test("self and usage have the fields of current Consul")
def agent_fields(binary):
    node = Node(binary, config={"primary_datacenter": "east"}).start()
    equal(node.get("/v1/agent/self")["Config"]["PrimaryDatacenter"], "east")
    for query in "", "?global":
        usage = node.http("GET", f"/v1/operator/usage{query}")
        equal(usage.json()["Index"], usage.index)
        equal(usage.json()["KnownLeader"], True)


@test("streams and other responses have the agent's common headers")
def common_headers(binary):
    node = Node(binary, config={
        "acl": {"enabled": False, "default_policy": "deny"},
        "http_config": {"response_headers": {"X-Site": "a"}}}).start()
    for path in "self", "monitor", "metrics/stream":
        with contextlib.closing(http.client.HTTPConnection(
                node.address, HTTP_PORT, timeout=DEADLINE)) as client:
            client.request("GET", f"/v1/agent/{path}")
            headers = client.getresponse().headers
        equal(headers["X-Site"], "a", path)
        equal(headers["X-Consul-Default-ACL-Policy"], "allow", path)
    contains(node.cli("connect", "explain", "a", "b").out, "ACLs are disabled")


@test("a token that is used before the ACL bootstrap gets the reason")
def before_bootstrap(binary, home):
    def error(node, token):
        return node.http("GET", f"/v1/kv/k?token={token}").text

    nodes = start_cluster(binary, home, {"acl": {"enabled": True}})
    for node in nodes:
        contains(error(node, "early"), "ACL system must be bootstrapped")
    nodes[0].put("/v1/acl/bootstrap")
    equal(error(nodes[0], "late"), "ACL not found")


@test("the initial management token has its current description")
def management_token(binary):
    node = Node(binary, config=ACL).start()
    until("the description", lambda: node.get("/v1/acl/token/self")[
        "Description"] == "Initial Management Token")
    equal(node.get("/v1/acl/info/root")[0]["Type"], "management")


@test("the first mesh service has its virtual IP when the write returns")
def first_virtual_ip(binary, home):
    entry = "/v1/config", {"Kind": "service-resolver", "Name": "db"}
    service = "/v1/agent/service/register", {
        "Name": "db", "Port": 1, "Connect": {"Native": True}}
    for run, (agent, write) in enumerate([(1, entry), (0, service),
                                          (1, service)]):
        node = start_cluster(binary, home / str(run),
                             {"connect": {"enabled": True}})[agent]
        node.put(*write)
        equal(node.put("/v1/internal/service-virtual-ip", {
            "Service": "db", "ManualVIPs": ["127.0.0.9"]}).json()["Found"],
            True, f"run {run}")


@test("a discovery chain shows timeouts and the merged headers of splits")
def discovery_chain(binary):
    def split(name, **fields):
        headers = {"Set": {"by": name, name: "1"}, "Remove": ["x"]}
        return {"Kind": "service-splitter", "Name": name, "Splits": [{
            "Weight": 100, "RequestHeaders": headers,
            "ResponseHeaders": headers, **fields}]}

    node = Node(binary).start()
    for entry in ({"Kind": "proxy-defaults", "Name": "global",
                   "Config": {"protocol": "http"}},
                  {"Kind": "service-resolver", "Name": "in",
                   "ConnectTimeout": "7s"},
                  split("in"), split("out", Service="in")):
        node.put("/v1/config", entry)
    until("the CA", lambda: node.get("/v1/connect/ca/roots")["Roots"])
    chain = node.get("/v1/discovery-chain/out")["Chain"]
    equal(chain["Targets"]["in.default.dc1"]["ConnectTimeout"], "7s")
    merged = chain["Nodes"][chain["StartNode"]]["Splits"][0]["Definition"]
    for field, last in ("RequestHeaders", "in"), ("ResponseHeaders", "out"):
        equal(merged[field], {"Set": {"by": last, "in": "1", "out": "1"},
                              "Remove": ["x"]})


@test("the CA configuration shows the default root TTL and the test state")
def ca_configuration(binary):
    node = Node(binary).start()
    path = "/v1/connect/ca/configuration"
    until("the CA", lambda: node.http("GET", path).status == 200)
    equal(node.get(path)["Config"]["RootCertTTL"], "87600h")
    for given, shown in ({"a": "b"}, {"a": "b"}), ({"a": 1}, None):
        node.put(path, {"Provider": "consul", "Config": {"test_state": given}})
        equal(node.get(path)["State"], shown)


if __name__ == "__main__":
    main()
