#!/usr/bin/env python3
"""`migrate check` on a real Consul 1.8, and on a mock of a current one."""

import contextlib
import http.server
import json
import threading

from migrating import install_consul
from node import Node, contains, equal, main, random_address, run, test, until

MANAGEMENT = "b1d2f3a4-0000-4000-8000-00000000abcd"
CURRENT_CONSUL = {
    "/v1/agent/self": {
        "Config": {"Version": "1.22.0+ent", "Datacenter": "dc1"},
        "DebugConfig": {"ACLsEnabled": True, "Segments": [],
                        "RetryJoinLAN": ["provider=digitalocean region=ams3"],
                        "UIConfig": {"MetricsProvider": "prometheus"}}},
    "/v1/acl/token/self": {
        "Policies": [{"ID": "00000000-0000-0000-0000-000000000001"}]},
    "/v1/acl/auth-methods": [{"Name": "iam\x1b[2J", "Type": "aws-iam"}],
    "/v1/catalog/datacenters": ["dc1", "dc2"],
    "/v1/catalog/nodes": [{"Meta": {"synthetic-node": "true"}}],
    "/v1/catalog/services": {"web": []},
    "/v1/health/service/web": [
        {"Service": {"ID": "web", "Service": "web", "PeerName": ""}},
        {"Service": {
            "Kind": "connect-proxy", "Service": "web", "Port": 21000,
            "Proxy": {"DestinationServiceName": "shop", "Mode": "transparent",
                      "Upstreams": [{"DestinationName": "*",
                                     "CentrallyConfigured": True}]}}}],
    "/v1/health/state/any": [{"CheckID": "leader", "Type": "session"},
                             {"CheckID": "alive", "Type": "ttl"}],
    "/v1/config/service-defaults": [
        {"Kind": "service-defaults", "Name": "plain", "Hash": 1},
        {"Kind": "service-defaults", "Name": "filtered",
         "EnvoyExtensions": [{"Name": "builtin/wasm"}]}],
    "/v1/config/service-intentions": [
        {"Kind": "service-intentions", "Name": "db", "Sources": [
            {"Name": "web", "Action": "allow", "Precedence": 9,
             "Type": "consul", "LegacyID": "1", "LegacyMeta": {"a": "b"}}]}],
    "/v1/connect/ca/configuration": {"Provider": "aws-pca", "Config": {}},
    "/v1/namespaces": [{"Name": "default"}, {"Name": "team"}],
    "/v1/peerings": [{"Name": "east"}],
}


@contextlib.contextmanager
def mock_consul():
    """Implements only GET, so that any write would fail."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200 if self.path in CURRENT_CONSUL else 404)
            self.end_headers()
            self.wfile.write(json.dumps(CURRENT_CONSUL.get(self.path)).encode())

        def log_message(self, *_):
            pass

    with http.server.HTTPServer((random_address(), 8500), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"{server.server_address[0]}:8500"
        server.shutdown()


def assess(binary, *arguments):
    output = run(binary, "migrate", "check", "-format=json", *arguments)
    report = json.loads(output.out)
    equal(output.code, 0 if report["Verdict"] == "ready" else 2, "exit code")
    return report


def subjects(report, severity):
    return [finding["Subject"] for finding in report["Findings"]
            if finding["Severity"] == severity]


@test("each unsupported feature of a current Consul is named")
def current(binary):
    with mock_consul() as address:
        report = assess(binary, address)
        text = run(binary, "migrate", "check", address).out
    equal(subjects(report, "blocker"), [
        "Consul Dataplane", "WAN federation", "auth method iam\x1b[2J",
        "check leader", "config entry service-defaults/filtered", "mesh CA",
        "namespace team", "peering east", "setting retry_join"])
    equal(subjects(report, "warning"), ["setting ui_config.metrics_provider"])
    equal(subjects(report, "unread"), [])
    contains(text, "blocker: auth method iam\\x1b[2J")
    contains(text.splitlines()[-1], "Verdict: blocked")


@test("an address that is not Consul's gets no verdict")
def not_consul(binary):
    for address, cause in ((Node(binary).start().address, "is praetor"),
                           (random_address(), "refused")):
        output = run(binary, "migrate", "check", f"{address}:8500")
        equal((output.code, output.out), (1, ""))
        contains(output.err, cause)


@test("a real Consul is ready only if the token sees everything", extended=True)
def real(binary):
    consul = Node(install_consul(), config={
        "disable_update_check": True,
        "acl": {"enabled": True, "default_policy": "deny",
                "tokens": {"master": MANAGEMENT}}}).start()
    address = f"{consul.address}:8500"

    def call(method, path, body=None):
        return consul.http(method, path, body, {"X-Consul-Token": MANAGEMENT})

    until("ACLs", lambda: call("PUT", "/v1/acl/policy", {
        "Name": "agents",
        "Rules": 'agent_prefix "" { policy = "read" }'}).status == 200)
    limited = call("PUT", "/v1/acl/token", {"Policies": [{"Name": "agents"}]})
    call("PUT", "/v1/kv/a", b"1").ok()
    call("POST", "/v1/query", {"Name": "q", "Service": {"Service": "web"}}).ok()
    call("PUT", "/v1/config", {"Kind": "service-resolver", "Name": "web",
                               "ConnectTimeout": "3s"}).ok()
    call("PUT", "/v1/agent/service/register", {
        "Name": "web", "Port": 80, "Connect": {"SidecarService": {"Proxy": {
            "Upstreams": [{"DestinationName": "db", "LocalBindPort": 1}]}}}
    }).ok()
    until("the catalog",
          lambda: len(call("GET", "/v1/catalog/services").json()) == 3)
    report = assess(binary, f"-token={MANAGEMENT}", address)
    equal((report["Verdict"], report["Findings"]), ("ready", []))
    equal(report["Counts"]["service instances"], 3)
    report = assess(binary, f"-token={limited.json()['SecretID']}", address)
    equal(report["Verdict"], "incomplete")
    contains(subjects(report, "unread"), "ACL token")


main()
