#!/usr/bin/env python3
"""Traffic through an API gateway on a client agent, under default-deny ACLs.
The steps share the Envoys, and each has ports of its own."""

import collections
import contextlib
import os
import ssl

from cluster import Cluster
from gateway_support import (
    Certificate,
    ask_tls,
    conditions,
    sds,
    sds_clusters,
    sds_server,
)
from node import Node, check, contains, equal, main, test, until
from proxies import (
    MESH,
    Service,
    Sidecar,
    answers,
    ask,
    ask_often,
    define,
    intend,
    register,
    state_of,
)


def listen(node, port, protocol="http", **more):
    """Replaces the gateway's listener. It is named after its port."""
    define(node, "api-gateway", "edge", Listeners=[
        {"Name": str(port), "Port": port, "Protocol": protocol, **more}])


def parents(port):
    return [{"Name": "edge", "SectionName": str(port)}]


def route(node, port, *rules, name="", **more):
    define(node, "http-route", f"{port}{name}", Parents=parents(port),
           Rules=rules, **more)


def tcp_route(node, port, name=""):
    define(node, "tcp-route", f"{port}{name}", Parents=parents(port),
           Services=[{"Name": "db"}])


def rule(service, rewrite="", **match):
    return {"Services": [{"Name": service}], "Matches": [match],
            "Filters": {"URLRewrite": {"Path": rewrite}}}


def text(how, value, **name):
    return {"Match": how, "Value": value, **name}


def expect(node, port, path, body, **headers):
    until(f"{body!r} for {port}{path} {headers}",
          lambda: answers(node, port, path, **headers) == body)


def intentions(node):
    listen(node, 9000)
    route(node, 9000, {"Services": [{"Name": "a"}]})

    def is_denied():
        with contextlib.suppress(OSError):
            return ask(node, 9000) == (403, "RBAC: access denied")

    until("the default denies", is_denied)
    for service in "ab":
        intend(node, "edge", service, "allow")
    expect(node, 9000, "/", "a /")
    equal([(call["Source"], call["Destination"])
           for call in node.get("/v1/connect/topology")], [("edge", "a")])


def tcp(node):
    listen(node, 9001, "tcp")
    tcp_route(node, 9001)
    intend(node, "edge", "db", "allow")
    expect(node, 9001, "/", "db /")
    for action, body in ("deny", ""), ("allow", "db /"):
        intend(node, "edge", "db", action)
        expect(node, 9001, "/", body)
    tcp_route(node, 9001, "second")
    contains(conditions(node, "api-gateway/edge"),
             "Conflicted True RouteConflict")
    expect(node, 9001, "/", "")
    contains(state_of(node, "edge")["Error"], "port 9001 is closed")


def hostnames(node):
    listen(node, 9002, Hostname="*.shop.test")
    route(node, 9002, rule("a"), Hostnames=["a.shop.test", "a.other.test"])
    expect(node, 9002, "/", "a /", Host="a.shop.test:443")
    equal(ask(node, 9002, Host="b.shop.test")[0], 404)
    route(node, 9002, rule("b"), name="rest")
    expect(node, 9002, "/", "b /", Host="b.shop.test")
    equal(ask(node, 9002, Host="a.other.test")[0], 404)


def matches(node):
    route(node, 9003, rule("a"), rule("b", Path=text("prefix", "/b/")))
    route(node, 9003, rule("a", "/new/", Path=text("prefix", "/b/old/")),
          rule("b", Path=text("exact", "/exact")),
          rule("a", "/n/", Path=text("prefix", "/v1.0")),
          rule("b", Path=text("regex", "/[0-9]+")),
          rule("b", Path=text("prefix", "/post"), Method="POST"),
          rule("b", Headers=[text("suffix", "ta", Name="Stage")]),
          rule("b", Query=[text("present", "", Name="beta")]), name="more")
    listen(node, 9003)
    for path in "/b/", "/exact", "/42", "/?beta":
        expect(node, 9003, path, f"b {path}")
    for path in "/", "/exactly", "/42a", "/post", "/?alpha":
        expect(node, 9003, path, f"a {path}")
    expect(node, 9003, "/", "b /", Stage="beta")
    expect(node, 9003, "/b/old/page", "a /new/page")
    for rest in "", "/", "/v1.0/page?to=/v1.0":
        expect(node, 9003, f"/v1.0{rest}", f"a /n{rest or '/'}")
    expect(node, 9003, "/b/../admin", "a /admin")


def weights(node, seen):
    listen(node, 9004)
    route(node, 9004, {
        "Filters": {"Headers": [{"Add": {"X-Rule": "1", "X-Both": "rule"}}]},
        "Services": [{"Name": "a", "Weight": weight, "Filters": {
            "URLRewrite": {"Path": path},
            "Headers": [{"Add": {"X-Both": "service"}}]}}
            for path, weight in (("/x", 4), ("/y", 1), ("/z", 3))]})
    expect(node, 9004, "/", "a /y")
    counts = collections.Counter(ask_often(node, 9004, 800))
    for body, mean in ("a /x", 400), ("a /y", 100), ("a /z", 300):
        check(abs(counts[body] - mean) < 85, counts)  # six standard deviations
    equal((seen[-1]["X-Rule"], seen[-1].get_all("X-Both")), ("1", ["service"]))


def discovery_chains(node):
    for name, services in ("inner", "ab"), ("outer", ("a", "inner")):
        define(node, "service-splitter", name, Splits=[
            {"Weight": 50, "Service": service} for service in services])
    define(node, "service-resolver", "alias", Redirect={"Service": "a"})
    define(node, "service-router", "alias", Routes=[
        {"Match": {"HTTP": match}, "Destination": {"Service": "b"}}
        for match in ({"PathExact": "/v1/b", "CaseInsensitive": True},
                      {"PathRegex": ".*png"}, {"PathPrefix": "/private"})])
    listen(node, 9005)
    route(node, 9005, rule("outer", Path=text("exact", "/")),
          rule("alias", Path=text("prefix", "/v1/")))
    for body in "a /", "b /", "a /v1/", "b /v1/B?c", "b /v1/c.png":
        expect(node, 9005, body[2:], body)
    for path in "/private", "/c.png", "/V1/b":
        equal(ask(node, 9005, path)[0], 404, path)


def header_limits(node):
    # The limit of proxy-defaults is 63 KiB, and Envoy's own 60 KiB.
    for port, limit, more in ((9006, 63, {}),
                              (9007, 8, {"MaxRequestHeadersKB": 8})):
        listen(node, port, **more)
        route(node, port, rule("a"))
        expect(node, port, "/", "a /", Big="x" * (limit - 2 << 10))
        equal(ask(node, port, Big="x" * (limit << 10))[0], 431)


def expect_tls(node, port, host, certificate, body="a /"):
    until(f"the certificate of {host} on {port}",
          lambda: ask_tls(node, port, host) == (certificate.der, body))


def certificates(node):
    first = Certificate(node.home, "first.test", "both.test")
    second = Certificate(node.home, "second.test", "both.test", "*.b.test")
    on_disk = Certificate(node.home, "disk.test")
    define(node, "inline-certificate", "first", **first.inline)
    define(node, "inline-certificate", "second", **second.inline)
    define(node, "file-system-certificate", "disk", **on_disk.files)
    references = [{"Name": "first"}, {"Name": "second"},
                  {"Name": "disk", "Kind": "file-system-certificate"}]
    route(node, 9008, rule("a"))
    tcp_route(node, 9009)
    for port, protocol, body in (9008, "http", "a /"), (9009, "tcp", "db /"):
        listen(node, port, protocol, TLS={"Certificates": references})
        expect_tls(node, port, "first.test", first, body)
        expect_tls(node, port, "a.b.test", second, body)
        expect_tls(node, port, "disk.test", on_disk, body)
        check(b"/svc/edge" in ask_tls(node, port, "both.test")[0],
              "an ambiguous host gets the mesh certificate")
        equal(answers(node, port), "", "a response in plain text")
    renewed = Certificate(node.home, "renewed", "disk.test")
    for field, path in renewed.files.items():
        os.replace(path, on_disk.files[field])
    expect_tls(node, 9009, "disk.test", renewed, "db /")
    route(node, 9010, rule("a"))
    listen(node, 9010,
           TLS={"Certificates": references[:1], "MinVersion": "TLSv1_3"})
    expect_tls(node, 9010, "any.test", first)
    equal(ask_tls(node, 9010, "any.test", ssl.TLSVersion.TLSv1_2), (b"", ""))
    define(node, "inline-certificate", "first", **second.inline)
    expect_tls(node, 9010, "any.test", second)


def route_certificates(node):
    served = sds_server(node, "safe.test")
    route(node, 9011, rule("b"))
    route(node, 9011, {"Services": [{"Name": "a", "TLS": sds("safe.test")}]},
          name="safe", Hostnames=["safe.test"])
    listen(node, 9011)
    expect_tls(node, 9011, "safe.test", served["safe.test"])
    expect(node, 9011, "/", "b /")
    equal(ask(node, 9011, Host="safe.test")[0], 404)


def lua(node, seen):
    define(node, "service-defaults", "edge", EnvoyExtensions=[{
        "Name": "builtin/lua", "Required": True, "Arguments": {
            "ProxyType": "api-gateway", "Listener": "outbound", "Script":
            'function envoy_on_request(r) r:headers():add("X-Lua", "1") end'}}])
    listen(node, 9012)
    route(node, 9012, rule("a"))
    until("the script runs", lambda: answers(node, 9012) and seen[-1]["X-Lua"])


def rejection(node, server):
    path = str(node.home / "missing.pem")
    define(node, "file-system-certificate", "missing", Certificate=path,
           PrivateKey=path)
    route(node, 9013, rule("a"))
    listen(node, 9013, TLS={"Certificates": [
        {"Kind": "file-system-certificate", "Name": "missing"}]})
    until("Envoy's reason", lambda: path in state_of(node, "edge")["Error"])
    until("the agent's report", lambda: path in server.cli("doctor").out)
    for flag in "-format=pretty", "-format=json":
        contains(server.cli("connect", "explain", flag, "edge", "a").out, path)
    check(path not in server.cli("connect", "explain", "b", "a").out,
          "other calls are not affected")
    listen(node, 9013)
    expect(node, 9013, "/", "a /")
    until("the report ends",
          lambda: state_of(node, "edge")["Status"] == "up-to-date")


@test("an API gateway routes HTTP and TCP with TLS", extended=True)
def traffic(binary, home):
    config = {**MESH, "acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"master": "root", "default": "root", "agent": "root"}}}
    server = Cluster(binary, home, size=1, config=config).nodes[0]
    node = Node(binary, "-node=client", f"-retry-join={server.address}",
                config=config, data_dir=home / "client").start()
    define(node, "proxy-defaults", "global", Config={
        "protocol": "http", "max_request_headers_kb": 63,
        **sds_clusters(node.address, "sds")})
    define(node, "service-defaults", "db", Protocol="tcp")
    token = node.put("/v1/acl/token", {"TemplatedPolicies": [{
        "TemplateName": "builtin/api-gateway",
        "TemplateVariables": {"Name": "edge"}}]}).json()["SecretID"]
    with contextlib.ExitStack() as stack:
        seen = {}
        for number, name in enumerate(("a", "b", "db")):
            register(node, name, 8080 + number, 21000 + number)
            seen[name] = stack.enter_context(
                Service(node, name, 8080 + number)).seen
            stack.enter_context(Sidecar(node, name, number))
        stack.enter_context(Sidecar(
            node, None, 3, "-gateway=api", "-register", "-service=edge",
            f"-address={node.address}:8443", token=token))
        for step in (intentions, tcp, hostnames, matches, discovery_chains,
                     header_limits, certificates, route_certificates):
            step(node)
        equal(node.get("/v1/health/checks/edge"), [])
        weights(node, seen["a"])
        rejection(node, server)
        lua(node, seen["a"])


if __name__ == "__main__":
    main()
