#!/usr/bin/env python3
"""Security settings of the mesh take effect, or are rejected by name. Tests
with Envoy are skipped where it cannot be fetched."""

import contextlib
import json
import ssl

from cluster import certificates
from guarded_mesh import builtin, call
from node import Node, check, contains, equal, main, run, test, until
from proxies import (
    MESH,
    Service,
    Sidecar,
    answers,
    define,
    intend,
    register,
    state_of,
)

AUTHORIZER = [{"Name": "builtin/ext-authz", "Required": True}]
DENY = {"default_intention_policy": "deny"}


def deny_path(node, **match):
    define(node, "service-intentions", "db", Sources=[
        {"Name": "web", "Permissions": [{"Action": "deny", "HTTP": match}]}])


@test("what cannot be enforced is rejected, in the API and in files")
def rejected(binary, home):
    node = Node(binary).start()
    proxy = {"DestinationServiceName": "db", "EnvoyExtensions": AUTHORIZER}
    service = {"Kind": "connect-proxy", "Port": 1, "Proxy": proxy}
    owner = {"Name": "db", "Connect": {"SidecarService": {
        "Proxy": {"EnvoyExtensions": AUTHORIZER}}}}
    entry = {"Kind": "service-defaults", "Name": "db",
             "EnvoyExtensions": AUTHORIZER}
    for path, body in (
            ("config", entry),
            ("agent/service/register", {"Name": "p", **service}),
            ("agent/service/register", owner),
            ("catalog/register", {"Node": "n", "Address": "127.0.0.1",
                                  "Service": {"Service": "p", **service}})):
        response = node.http("PUT", f"/v1/{path}", body)
        check(response.status >= 400, f"{path} is rejected")
        contains(response.text, "EnvoyExtensions")
    equal(node.get("/v1/agent/services"), {})
    extensions = {"envoy_extensions": AUTHORIZER}
    for settings, name in (
            ({"config_entries": {"bootstrap": [entry]}}, "EnvoyExtensions"),
            ({"service": {"name": "p", "kind": "connect-proxy", "port": 1,
                          "proxy": {"destination_service_name": "db",
                                    **extensions}}}, "EnvoyExtensions"),
            ({"service": {"name": "db", "connect": {"sidecar_service": {
                "proxy": extensions}}}}, "EnvoyExtensions")):
        file = home / "agent.json"
        file.write_text(json.dumps({"data_dir": str(home),
                                    "bind_addr": "127.0.0.1", **settings}))
        output = run(binary, "validate", str(file))
        equal(output.code, 1, f"the exit code for {settings}")
        contains(output.out + output.err, name)
    for settings, name in (
            ({"default_intention_policy": "Deny"}, "default_intention_policy"),
            ({"tls": {"grpc": {"tls_cipher_suites": "x"}}}, "tls.grpc")):
        output = run(*Node(binary, config=settings).command())
        equal(output.code, 1, f"the agent's exit code for {settings}")
        contains(output.err, name)


def denies_by_default(binary, home, start_proxy, of_server, of_client):
    server = Node(binary, "-node=server", config=of_server).start()
    node = Node(binary, f"-retry-join={server.address}", "-node=client",
                config={**MESH, **of_client}, data_dir=home).start()
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001, [("db", 9191)])
    intend(node, "friend", "db", "allow")
    with Service(node, "db", 8080), start_proxy(node, "db", 0):
        until("an allowed call", lambda: call(node, "friend") == 200)
        equal(call(node, "web"), 0)
    contains(node.cli("intention", "check", "web", "db").out, "Denied")
    explained = node.cli("connect", "explain", "web", "db")
    equal(explained.code, 1)
    contains(explained.out, 'the default intention policy is "deny"')
    uri = node.get("/v1/agent/connect/ca/leaf/web")["ServiceURI"]
    for spelling in "connect", "%63onnect":
        equal(node.http("POST", f"/v1/agent/{spelling}/authorize",
                        {"Target": "db", "ClientCertURI": uri}).ok().json(),
              {"Authorized": False, "Reason": "Default intention policy"})
    calls = until("a call", lambda: node.get("/v1/connect/topology"))
    equal(calls[0]["Decision"], "deny")
    equal(node.get("/v1/internal/intention-upstreams/web"), [])


@test("default_intention_policy of the server or of the client agent denies at "
      "the built-in proxy and in the API")
def builtin_default(binary, home):
    denies_by_default(binary, home / "a", builtin, DENY, {})
    denies_by_default(binary, home / "b", builtin, {}, DENY)


@test("default_intention_policy of the server or of the client agent denies at "
      "Envoy", extended=True)
def envoy_default(binary, home):
    denies_by_default(binary, home / "a", Sidecar, DENY, {})
    denies_by_default(binary, home / "b", Sidecar, {}, DENY)


@test("a running proxy follows a server that restarts with default deny")
def restarted_default(binary, home):
    flags = "-server", "-bootstrap-expect=1", "-node=server"
    server = Node(binary, *flags, config=MESH, data_dir=home / "a").start()
    node = Node(binary, f"-retry-join={server.address}", "-node=client",
                config=MESH, data_dir=home / "b").start()
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001)
    with Service(node, "db", 8080), builtin(node, "db", 0):
        until("an allowed call", lambda: call(node, "web") == 200)
        (home / "deny.json").write_text(json.dumps(DENY))
        server.flags.append(f"-config-file={home / 'deny.json'}")
        server.restart()
        until("a denied call", lambda: call(node, "web") == 0, seconds=30)


@test("default_intention_policy allows although ACLs deny")
def allows(binary):
    node = Node(binary, config={"default_intention_policy": "allow", "acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"master": "root", "default": "root"}}}).start()
    contains(node.cli("intention", "check", "web", "db").out, "Allowed")
    node.cli("connect", "explain", "web", "db").ok()


def restricts_tls(binary, start_proxy):
    node = Node(binary).start()
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001, [("db", 9191)])
    old = ssl.TLSVersion.TLSv1_2
    with Service(node, "db", 8080), start_proxy(node, "db", 0), \
            start_proxy(node, "web", 1):
        until("TLS 1.2", lambda: call(node, "web", newest=old) == 200)
        newest = {"Incoming": {"TLSMinVersion": "TLSv1_3"}}
        define(node, "mesh", "mesh", TLS=newest)
        until("no TLS 1.2", lambda: call(node, "web", newest=old) == 0)
        until("TLS 1.3 between proxies", lambda: answers(node, 9191))
        define(node, "mesh", "mesh", TLS={
            **newest, "Outgoing": {"TLSMaxVersion": "TLSv1_2"}})
        until("no common version", lambda: not answers(node, 9191))
        define(node, "mesh", "mesh", TLS={"Incoming": {
            "ECDHCurves": ["X25519MLKEM768", "P-256"],
            "CipherSuites": ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"]}})
        until("the listed cipher", lambda: call(
            node, "web", newest=old,
            ciphers="ECDHE-ECDSA-AES256-GCM-SHA384") == 200)
        equal(call(node, "web", newest=old,
                   ciphers="ECDHE-ECDSA-AES128-GCM-SHA256"), 0)


@test("the mesh entry restricts the TLS of the built-in proxy")
def builtin_tls(binary):
    restricts_tls(binary, builtin)


@test("the mesh entry restricts the TLS of Envoy", extended=True)
def envoy_tls(binary):
    restricts_tls(binary, Sidecar)


@test("Envoy normalizes requests before intentions decide, and takes patterns "
      "of everyday size", extended=True)
def normalization(binary):
    node = Node(binary).start()
    define(node, "service-defaults", "db", Protocol="http")
    register(node, "db", 8080, 21000)
    deny_path(node, PathRegex="/books/[0-9a-fA-F-]{36}")
    book = "0" * 36
    with Service(node, "db", 8080) as db, Sidecar(node, "db", 0):
        until("an allowed path", lambda: call(node, "web") == 200)
        contains(db.seen[-1]["x-forwarded-client-cert"], "/svc/web")
        for path in "/books/", "/a/../books/", "/books//":
            equal(call(node, "web", path + book), 403, path)
        equal(call(node, "web", "/books%2F" + book), 200)
        define(node, "mesh", "mesh", HTTP={
            "SanitizeXForwardedClientCert": True,
            "Incoming": {"RequestNormalization": {
                "PathWithEscapedSlashesAction": "UNESCAPE_AND_FORWARD",
                "HeadersWithUnderscoresAction": "REJECT_REQUEST"}}})
        until("%2F is a slash",
              lambda: call(node, "web", "/books%2F" + book) == 403)
        equal(call(node, "web", x_role="admin"), 400)
        equal(call(node, "web", **{"x-forwarded-client-cert": "forged"}), 200)
        equal(db.seen[-1]["x-forwarded-client-cert"], None)


@test("the port for proxies has a minimum version of TLS of its own")
def grpc_tls(binary, home):
    files = certificates(binary, home)["server"]
    node = Node(binary, config={"ports": {"grpc_tls": 8503}, "tls": {
        "defaults": {key: files[key] for key in ("cert_file", "key_file")},
        "grpc": {"tls_min_version": "TLSv1_3"}}}).start()

    def shakes_hands(version):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname = False
        tls.verify_mode = ssl.CERT_NONE
        tls.maximum_version = version
        with contextlib.suppress(OSError), tls.wrap_socket(node.connect(8503)):
            return True
        return False

    check(shakes_hands(ssl.TLSVersion.TLSv1_3), "TLS 1.3 is spoken")
    check(not shakes_hands(ssl.TLSVersion.TLSv1_2), "TLS 1.2 is rejected")


def rejecting_streams(node):
    return next(gauge["Value"]
                for gauge in node.get("/v1/agent/metrics")["Gauges"]
                if gauge["Name"].endswith(".xds.server.streams_rejecting"))


@test("a listener that Envoy rejects is reported, and closed if its access "
      "rules have changed", extended=True)
def rejected_listener(binary, home):
    node = Node(binary).start()
    register(node, "db", 8080, 21000, [("web", 9191)])
    with Service(node, "db", 8080), Sidecar(node, "db", 0):
        until("a call", lambda: call(node, "web") == 200)
        equal(rejecting_streams(node), 0)
        define(node, "proxy-defaults", "global", AccessLogs={
            "Enabled": True, "Type": "file", "Path": str(home / "none/log")})
        until("the metric", lambda: rejecting_streams(node) == 1)
        contains(node.cli("doctor").out, "db-sidecar-proxy")
        equal(call(node, "web"), 200)
        intend(node, "web", "db", "deny")
        until("it is denied", lambda: call(node, "web") == 0)
        node.until_log("because the proxy rejected its new access rules")
        define(node, "proxy-defaults", "global")
        until("it is open again", lambda: call(node, "friend") == 200)
        equal(call(node, "web"), 0)
        until("all is accepted", lambda: state_of(node, "db-sidecar-proxy")[
            "Status"] == "up-to-date")
        equal(rejecting_streams(node), 0)


@test("a route that Envoy rejects denies every request", extended=True)
def rejected_route(binary):
    node = Node(binary).start()
    define(node, "service-defaults", "db", Protocol="http")
    register(node, "db", 8080, 21000)
    # Without the runtime layer, Envoy has its own small limit for patterns.
    bootstrap = json.loads(node.cli(
        "connect", "envoy", "-sidecar-for=db", "-bootstrap",
        f"-admin-bind={node.address}:19000").ok().out)
    del bootstrap["layered_runtime"]
    register(node, "db", 8080, 21000, proxy={"Config": {
        "envoy_bootstrap_json_tpl": json.dumps(bootstrap)}})
    with Service(node, "db", 8080), Sidecar(node, "db", 0):
        until("a call", lambda: call(node, "web") == 200)
        deny_path(node, PathRegex="/books/[0-9a-fA-F-]{36}")
        until("it is denied",
              lambda: call(node, "web", "/books/" + "0" * 36) == 403)
        contains(state_of(node, "db-sidecar-proxy")["Error"], "is closed")
        deny_path(node, PathPrefix="/books/")
        until("it is open again", lambda: call(node, "web") == 200)


@test("a new prepared query raises the index of the topology")
def topology_index(binary):
    node = Node(binary).start()
    before = node.http("GET", "/v1/connect/topology").index
    node.http("POST", "/v1/query",
              {"Name": "db", "Service": {"Service": "db"}}).ok()
    check(node.http("GET", "/v1/connect/topology").index >=
          node.http("GET", "/v1/query").index > before, "a higher index")


if __name__ == "__main__":
    main()
