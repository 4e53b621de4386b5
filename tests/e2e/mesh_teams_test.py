#!/usr/bin/env python3
"""What the owner of one service can make the proxies of others do."""

import pathlib

from guarded_mesh import SETTINGS, ManagedNode
from jwt_issuer import ROOT
from node import Node, check, contains, equal, main, test, until
from proxies import (
    ADMIN_PORT,
    Service,
    Sidecar,
    answers,
    define,
    intend,
    register,
    state_of,
)

FROM_ENVIRONMENT = [
    "%ENVIRONMENT(PLANTED)%", "a%%%ENVIRONMENT(PLANTED):40%",
    '%COALESCE({"operators":[{"command":"ENVIRONMENT","param":"PLANTED"}]})%',
    r'%%DYNAMIC_METADATA(["\u0025ENVIRONMENT\u0028PLANTED\u0029\u0025"])%%',
    "%CEL(xds.node)%"]


def entries_with(headers):
    changes = {"RequestHeaders": {"Set": headers}}
    return [{"Name": "db", **fields} for fields in (
        {"Kind": "service-router", "Routes": [{"Destination": changes}]},
        {"Kind": "service-splitter", "Splits": [{"Weight": 100, **changes}]},
        {"Kind": "ingress-gateway", "Listeners": [{
            "Port": 1, "Protocol": "http", "Services": [
                {"Name": "db", "ResponseHeaders": {"Add": headers}}]}]},
        {"Kind": "http-route", "Rules": [{"Services": [
            {"Name": "db", "Filters": {"Headers": [{"Add": headers}]}}]}]},
        {"Kind": "service-defaults", "Protocol": "http", "EnvoyExtensions": [{
            "Name": "builtin/otel-access-logging", "Arguments": {"Config": {
                "GrpcService": {"Target": {"URI": "127.0.0.1:1"}},
                "Attributes": headers}}}]})]


@test("a header that reads the environment of a proxy is rejected")
def rejected(binary):
    node = Node(binary).start()
    define(node, "service-defaults", "db", Protocol="http")
    for value in FROM_ENVIRONMENT:
        for entry in entries_with({"x": value}):
            contains(node.http("PUT", "/v1/config", entry).text, "not allowed")
    equal([node.http("PUT", "/v1/config", entry).status
           for entry in entries_with({"x": "%DYNAMIC_METADATA(a:b)%"})],
          [500, 500, 200, 200, 200])
    for entry in entries_with({"x": "%DOWNSTREAM_REMOTE_ADDRESS% %REQ(a)%"}):
        node.put("/v1/config", entry)


@test("stored headers reveal no secret of the caller's Envoy", extended=True)
def stored_headers(binary, home, released):
    headers = {f"x-{i}": value for i, value in enumerate(FROM_ENVIRONMENT)}
    headers["x-client"] = "%DOWNSTREAM_REMOTE_ADDRESS%"
    # The previous release stores entries from a file with a warning.
    node = ManagedNode(released, "-server", "-bootstrap", data_dir=home,
                       config={"connect": {"enabled": True},
                               "ports": {"grpc": 8502}, **SETTINGS})
    node.define("entries", {"config_entries": {"bootstrap": [
        {"Kind": "service-defaults", "Name": "db", "Protocol": "http"},
        *entries_with(headers)[:2]]}})
    node.start()
    until("the entries", lambda: node.http(
        "GET", "/v1/config/service-splitter/db").status == 200)
    node.binary = binary
    node.define("entries", {})
    node.restart().environment["PLANTED"] = "planted-secret"
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001, [("db", 9191)])
    intend(node, "web", "db", "allow")
    token = node.token_of("web")
    with (Service(node, "db", 8080) as db,
          Sidecar(node, "db", 0, token=node.token_of("db")),
          Sidecar(node, "web", 1, token=token) as caller):
        until("a call", lambda: answers(node, 9191) == "db /")
        equal({name: db.seen[-1][name][:4] for name in headers
               if name in db.seen[-1]}, {"x-client": "127."})
        contains(state_of(node, "web-sidecar-proxy")["Error"], "is skipped")
        environment = pathlib.Path(f"/proc/{caller.process.pid}/environ")
        check(token.encode() not in environment.read_bytes(),
              "Envoy's environment has the token")


@test("with ACLs, only proxy-defaults chooses a log file", extended=True)
def log_files(binary, home):
    node = ManagedNode(binary, config=SETTINGS).start()
    central, chosen = home / "central", home / "chosen"
    until("ACLs", lambda: node.http("GET", "/v1/acl/token/self").status == 200)
    define(node, "proxy-defaults", "global", AccessLogs={
        "Enabled": True, "Type": "file", "Path": str(central)})
    logs = {"Enabled": True, "Type": "file", "Path": str(chosen)}
    for number, proxy in enumerate([
            {"AccessLogs": logs}, {"Config": {"access_logs": [logs]}},
            {"AccessLogs": {"Enabled": True, "TextFormat": "chosen"}}]):
        name = f"s{number}"
        register(node, name, 8080, 21000 + number, proxy=proxy)
        with Sidecar(node, name, number, token=node.token_of(name)) as envoy:
            until("the log", lambda envoy=envoy:
                  "FileAccessLog\"," in envoy.ask_admin(
                      "/config_dump?resource=dynamic_listeners"))
            dump = envoy.ask_admin("/config_dump")
            check(str(central) in dump and "chosen" not in dump,
                  f"Envoy uses {proxy}")
            contains(state_of(node, f"{name}-sidecar-proxy")["Error"],
                     "Proxy.AccessLogs is ignored")
    check(not chosen.exists(), "Envoy has created the file")


@test("no service closes a terminating gateway or reaches its host's sockets",
      extended=True)
def shared_gateway(binary):
    node = ManagedNode(binary, config=SETTINGS).start()
    until("ACLs", lambda: node.http("GET", "/v1/acl/token/self").status == 200)
    intend(node, "web", "*", "allow")
    node.put("/v1/agent/service/register", {
        "Name": "admin", "Address": node.address, "Port": ADMIN_PORT + 1})
    define(node, "terminating-gateway", "out", Services=[{"Name": "*"}])
    define(node, "service-resolver", "shop", Subsets={"shop": {}})
    for name, address in [("db", node.address), ("shop", str(node.home / "s")),
                          ("shop.shop", node.address), ("shop*", node.address)]:
        node.put("/v1/agent/service/register",
                 {"Name": name, "Address": address, "Port": 8080})
    node.put("/v1/agent/service/register", {
        "Name": "out", "Kind": "terminating-gateway", "Address": node.address,
        "Port": 21000})
    register(node, "web", 8081, 21001, [("db", 9191), ("admin", 9192)])
    with (Service(node, "db", 8080), Sidecar(node, "web", 0, token=ROOT),
          Sidecar(node, "", 1, "-proxy-id=out", token=ROOT) as gateway):
        until("a call", lambda: answers(node, 9191) == "db /")
        equal(answers(node, 9192, "/ready"), "")
        contains(state_of(node, "out")["Error"], "Envoy's admin API")
        check(str(node.home / "s") not in gateway.ask_admin(
            "/config_dump?include_eds"), "the gateway has a socket as endpoint")


if __name__ == "__main__":
    main()
