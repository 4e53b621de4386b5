#!/usr/bin/env python3
"""Consul's security advisories about the HTTP API of one agent: permissions,
certificates, and input that crashed a server.

docs/reference/advisories.md lists them. Search tests/ for an advisory's ID to
find its test. These are covered by tests that do not name them:

    CVE-2021-37219                  unit/actors/transport/link_tls_test.cpp
    CVE-2021-41803                  e2e/auto_config_test.py
    CVE-2022-3920, CVE-2023-1297    e2e/peer_reads_test.py
    CVE-2022-29153                  e2e/checks_test.py
    CVE-2024-10005, CVE-2024-10006  unit/http/xds/
    CVE-2026-87106                  unit/actors/transport/link_frame_test.cpp
"""

import json
import re
import urllib.parse

from advisories import Client, grant, start_with_acls
from node import Node, check, contains, equal, main, run, test, until

NODE_ID = "aaaaaaaa-1111-4222-8333-bbbbbbbbbbbb"
MARKUP = "<html><script>alert(1)</script>"
LEAF = "/v1/agent/connect/ca/leaf/"


def register(client, node, service=None, **fields):
    body = {"Node": node, "Address": "127.0.0.9", **fields}
    if service:
        body["Service"] = {"Service": service}
    return client.put("/v1/catalog/register", body)


def proxy_of(destination, **fields):
    return {"Kind": "connect-proxy", "Port": 21000,
            "Proxy": {"DestinationServiceName": destination, **fields}}


def private_key():
    return run("openssl", "ecparam", "-name", "prime256v1", "-genkey",
               "-noout").ok().out


def certificate_uris(pem):
    names = run("openssl", "x509", "-noout", "-ext", "subjectAltName",
                stdin=pem).ok().out
    return re.findall(r"(?:^\s+|, )URI:(\S+?)(?=, |$)", names, re.MULTILINE)


@test("CVE-2019-12291: a recursive delete needs write on every key below it")
def recursive_delete(binary):
    root = start_with_acls(binary)
    keys = ["other", "shop/a", "shop/secret", "shopping"]
    for key in keys:
        root.put(f"/v1/kv/{key}", "1")
    for rules, prefixes in (
            (grant("key_prefix", "shop/"), ("", "s", "shop")),
            (grant("key", "shop"), ("shop",)),
            (grant("key_prefix", "shop/") + grant("key", "shop/secret", "read"),
             ("shop/",))):
        shop = root.with_rules(rules)
        for prefix in prefixes:
            shop.check_denied("DELETE", f"/v1/kv/{prefix}?recurse")
            shop.check_denied_in_txn(
                {"KV": {"Verb": "delete-tree", "Key": prefix}})
    equal(root.get("/v1/kv/?keys"), keys)
    shop = root.with_rules(grant("key_prefix", "shop/"))
    shop.http("DELETE", "/v1/kv/shop/?recurse").ok()
    equal(root.get("/v1/kv/?keys"), ["other", "shopping"])


@test("CVE-2020-7955: the agent's health endpoints need service:read")
def agent_health(binary):
    root = start_with_acls(binary)
    root.put("/v1/agent/service/register", {"Name": "ledger"})
    shop = root.with_rules(grant("service", "shop"))
    reader = root.with_rules(grant("service", "ledger", "read"))
    for selector in ("id/ledger", "name/ledger", "id/ledger?format=text",
                     "name/ledger?format=text"):
        path = f"/v1/agent/health/service/{selector}"
        for client in (Client(root.node), shop):
            client.check_denied("GET", path)
        reader.http("GET", path).ok()


@test("CVE-2020-12758, CVE-2026-19012: a route without a destination crashes "
      "no server")
def route_without_destination(binary):
    node = Node(binary).start()
    node.put("/v1/config", {"Kind": "service-defaults", "Name": "web",
                            "Protocol": "http"})
    match = {"HTTP": {"PathPrefix": "/a"}}
    for route in ({}, None, {"Match": {}}, {"Match": {"HTTP": None}},
                  {"Match": match, "Destination": None}, {"Match": match}):
        response = node.http("PUT", "/v1/config", {
            "Kind": "service-router", "Name": "web", "Routes": [route]})
        node.get("/v1/discovery-chain/web")
    response.ok()
    node.put("/v1/snapshot", node.http("GET", "/v1/snapshot").ok().body)
    contains(node.http("GET", "/v1/discovery-chain/web").ok().text, '"/a"')
    node.check_alive()


@test("CVE-2020-25864: a browser does not run a raw value as a page")
def raw_value(binary, home):
    server = Node(binary, "-server", "-bootstrap", "-node=s",
                  data_dir=home / "s").start()
    client = Node(binary, "-node=c", f"-retry-join={server.address}",
                  data_dir=home / "c").start()
    server.put("/v1/kv/page.html", MARKUP)
    index = server.http("GET", "/v1/kv/page.html").index
    for node in (server, client):
        for query in ("", "&stale", "&index=1", f"&at={index}"):
            response = node.http("GET", f"/v1/kv/page.html?raw{query}").ok()
            headers = response.headers
            equal((response.text, headers.get_content_type(),
                   headers["Content-Type"] is None,
                   headers["X-Content-Type-Options"],
                   headers["Content-Security-Policy"]),
                  (MARKUP, "text/plain", False, "nosniff", "sandbox"), query)


@test("CVE-2020-28053: operator:read does not reveal the CA's private key")
def ca_private_key(binary):
    key = private_key()
    key_line = key.splitlines()[1]
    root = start_with_acls(binary, connect={"ca_config": {"private_key": key}})
    path = "/v1/connect/ca/configuration"
    until("the CA", lambda: key_line in root.http("GET", path).text)
    reader = root.with_rules('operator = "read"\n' + "".join(
        grant(f"{resource}_prefix", "", "read")
        for resource in ("agent", "node", "service")))
    reader.check_denied("GET", path)
    reader.check_denied("GET", "/v1/snapshot")
    for public in ("/v1/connect/ca/roots", "/v1/agent/connect/ca/roots",
                   "/v1/agent/self", "/v1/changes?last=100"):
        text = reader.http("GET", public).ok().text
        check(key_line[:20] not in text and "PRIVATE KEY" not in text,
              f"{public} contains a private key")
    operator = root.with_rules('operator = "write"')
    contains(operator.http("GET", path).ok().text, key_line)


@test("CVE-2021-28156: an unusual request does not bypass the audit log")
def audit_log(binary, home):
    log = home / "audit.json"
    root = start_with_acls(binary, audit={"enabled": True, "sink": {"file": {
        "type": "file", "format": "json", "path": str(log)}}})
    for path, headers, body in (
            ("/v1/k%76/escaped", {}, b"1"),
            ("/v1/kv/quote%22%5C", {}, b"1"),
            ("/v1/kv/query?note=%ff%00", {}, b"1"),
            ("/v1/kv/bytes", {"User-Agent": b'\xff"}\\'}, b"1"),
            ("/v1/kv/long", {"User-Agent": "a" * 6000}, b"1"),
            ("/v1/kv/chunked", {}, iter([b"1", b"2"]))):
        root.node.put(path, body,
                      headers={"X-Consul-Token": root.token, **headers})
        event = json.loads(log.read_bytes().splitlines()[-1])["payload"]
        equal((event["request"]["endpoint"], event["response"]["status"]),
              (path.partition("?")[0], "200"), "the last audit event")


@test("CVE-2021-38698: a proxy needs service:write on its destination, also in "
      "a transaction")
def proxy_destination(binary):
    root = start_with_acls(binary)
    register(root, "box")
    shop = root.with_rules(grant("service_prefix", "shop")
                           + grant("node", "box"))

    def operation(verb, destination):
        return {"Service": {"Verb": verb, "Node": "box", "Service": {
            "ID": "shop-proxy", "Service": "shop-proxy",
            **proxy_of(destination)}}}

    shop.check_denied("PUT", "/v1/agent/service/register",
                      {"Name": "shop-proxy", **proxy_of("ledger")})
    for verb in ("set", "cas"):
        shop.check_denied_in_txn(operation(verb, "ledger"))
    shop.check_denied("PUT", "/v1/catalog/register", {
        "Node": "box", "Address": "127.0.0.9",
        "Service": {"Service": "shop-proxy", **proxy_of("ledger")}})
    equal(root.get("/v1/catalog/connect/ledger"), [])
    shop.put("/v1/txn", [operation("set", "shop")])


@test("CVE-2022-24687: a service with the name of an ingress gateway crashes "
      "no server")
def gateway_name(binary):
    node = Node(binary).start()
    node.put("/v1/config", {"Kind": "ingress-gateway", "Name": "edge",
                            "Listeners": [{"Port": 9000,
                                           "Services": [{"Name": "web"}]}]})
    register(node, "box", "web")
    for fields in ({"Kind": "ingress-gateway"}, {}, proxy_of("web"),
                   {"Kind": "terminating-gateway"}, {"Kind": "mesh-gateway"},
                   {"Connect": {"Native": True}}):
        register(node, "box", Service={
            "ID": f"edge-{fields.get('Kind')}", "Service": "edge", "Port": 1,
            **fields})
        for path in ("health/ingress/web", "health/connect/web",
                     "health/service/edge", "catalog/gateway-services/edge",
                     "internal/ui/gateway-services-nodes/edge",
                     "internal/ui/services", "connect/topology"):
            node.get(f"/v1/{path}")
    node.put("/v1/catalog/deregister", {"Node": "box"})
    node.check_alive()


@test("CVE-2022-40716: a certificate has one URI, which the CA chooses")
def one_uri(binary):
    node = Node(binary).start()
    ledger = node.get(LEAF + "ledger")["ServiceURI"]
    request = run("openssl", "req", "-new", "-key", "/dev/stdin", "-subj",
                  "/CN=x", "-addext",
                  f"subjectAltName=URI:{ledger},URI:{ledger}2",
                  stdin=private_key()).ok().out
    signed = node.put("/v1/internal/connect/sign-intermediate", request).text
    equal(certificate_uris(signed), [ledger.partition("/ns/")[0]])
    # OpenSSL's text form of an extension separates names by commas.
    leaf = node.get(LEAF + "shop,URI:ledger")
    equal(certificate_uris(leaf["CertPEM"]), [leaf["ServiceURI"]])
    response = node.http("GET", LEAF + "shop%2Fsvc%2Fledger")
    check("CertPEM" not in response.text, "a name with slashes was signed")


@test("CVE-2024-10086: a response that repeats the request is no HTML page")
def reflected_input(binary):
    node = Node(binary, "-ui").start()
    escaped = urllib.parse.quote(MARKUP.replace("/", ""))
    reflections = 0
    for method, path, body in (
            ("GET", f"/{escaped}", None),
            ("GET", f"/ui/{escaped}", None),
            ("GET", f"/v1//kv/{MARKUP}?{MARKUP}", None),
            ("GET", f"/v1/agent/service/{escaped}", None),
            ("GET", f"/v1/agent/health/service/id/{escaped}", None),
            ("GET", f"/v1/agent/health/service/name/{escaped}?format=text",
             None),
            ("GET", f"/v1/agent/monitor?loglevel={escaped}", None),
            ("GET", f"/v1/catalog/nodes?filter={escaped}", None),
            ("GET", f"/v1/config/{escaped}", None),
            ("GET", f"/v1/connect/intentions/{escaped}", None),
            ("PUT", f"/v1/agent/check/pass/{escaped}", None),
            ("PUT", "/v1/agent/service/register", {MARKUP: 1})):
        response = node.http(method, path, body, {
            "Accept": "text/html", "Content-Type": "text/html"})
        if "<script>alert" in response.text:
            reflections += 1
            media_type = response.headers.get("Content-Type", "").split(";")[0]
            check(media_type in ("text/plain", "application/json"),
                  f"{path} repeats markup as {media_type!r}")
    check(reflections > 0, "no response repeated its request")


@test("CVE-2025-11392: a KV path with .. segments writes no key")
def key_traversal(binary):
    node = Node(binary).start()
    for key in ("shop/../ledger", "shop/%2e%2e/ledger", "shop%2F..%2Fledger",
                "..%2F..%2Fv1%2Fkv%2Fledger", "shop/.."):
        status = node.http("PUT", f"/v1/kv/{key}", "1").status
        check(300 <= status < 500, f"status {status} for {key}")
    node.put("/v1/kv/a..b", "1")
    equal(node.get("/v1/kv/?keys"), ["a..b"])


@test("CVE-2026-19016: a transaction deletes no session without session:write")
def session_in_txn(binary):
    root = start_with_acls(binary)
    register(root, "box")
    session = root.put("/v1/session/create",
                       {"Node": "box", "NodeChecks": []}).json()["ID"]
    writer = root.with_rules(grant("key_prefix", "")
                             + grant("session_prefix", "", "read"))
    writer.check_denied("PUT", f"/v1/session/destroy/{session}")
    writer.http("PUT", "/v1/txn", [{"Session": {
        "Verb": "delete", "Session": {"ID": session, "Node": "box"}}}])
    equal([entry["ID"] for entry in root.get("/v1/session/list")], [session])


@test("CVE-2026-87090: another node's ID does not replace or delete that node")
def node_id(binary):
    root = start_with_acls(binary)
    register(root, "vault", "ledger", ID=NODE_ID)
    shop = root.with_rules(grant("node", "box"))
    node = {"Node": "box", "ID": NODE_ID, "Address": "127.0.0.8"}
    shop.check_denied("PUT", "/v1/catalog/register", node)
    shop.check_denied_in_txn({"Node": {"Verb": "set", "Node": node}})
    for verb in ("cas", "delete"):
        shop.http("PUT", "/v1/txn", [{"Node": {"Verb": verb, "Node": node}}])
    equal([entry["Node"] for entry in root.get("/v1/catalog/service/ledger")],
          ["vault"])
    owner = root.with_rules(grant("node", "box") + grant("node", "vault"))
    owner.put("/v1/catalog/register", node)
    equal(root.get("/v1/catalog/node/box")["Node"]["ID"], NODE_ID)


def escape_hatch_writes(key):
    """Yields path and body of each request that sets the key for "shop".
    Proxies are configured from their agent, never from the catalog."""
    config = {key: '{"name": "custom"}'}
    upstream = {"DestinationName": "shop", "LocalBindPort": 9191,
                "Config": config}
    for fields in ({"Config": config}, {"Upstreams": [upstream]}):
        yield "/v1/agent/service/register", {
            "Name": "shop-proxy", **proxy_of("shop", **fields)}
        yield "/v1/agent/service/register", {
            "Name": "shop", "Connect": {"SidecarService": {"Proxy": fields}}}


@test("CVE-2026-105608: an Envoy escape hatch needs mesh:write, in any "
      "spelling")
def escape_hatches(binary):
    root = start_with_acls(binary)
    shop = root.with_rules(grant("service_prefix", "shop"))
    admin = root.with_rules(grant("service_prefix", "shop") + 'mesh = "write"')
    for key in ("envoy_public_listener_json", "envoy_local_cluster_json",
                "envoy_listener_json", "envoy_cluster_json",
                "envoy_bootstrap_json_tpl", "envoy_extra_static_listeners_json",
                "ENVOY_CLUSTER_JSON", "EnvoyListenerJSON"):
        for path, body in escape_hatch_writes(key):
            shop.check_denied("PUT", path, body)
    defaults = {"Kind": "service-defaults", "Name": "shop", "UpstreamConfig": {
        "Defaults": {"EnvoyClusterJSON": '{"name": "custom"}'}}}
    shop.check_denied("PUT", "/v1/config", defaults)
    admin.put("/v1/config", defaults)
    for path, body in escape_hatch_writes("envoy_cluster_json"):
        admin.put(path, body)
    for path, body in escape_hatch_writes("note"):
        shop.put(path, body)


@test("CVE-2026-105765: a cached leaf certificate needs service:write")
def cached_leaf(binary):
    root = start_with_acls(binary)
    owner = root.with_rules(grant("service", "ledger"))
    serial = owner.get(LEAF + "ledger")["SerialNumber"]
    equal(owner.get(LEAF + "ledger")["SerialNumber"], serial, "the cached one")
    for client in (Client(root.node), Client(root.node, NODE_ID),
                   root.with_rules(grant("service", "ledger", "read")),
                   root.with_rules(grant("service", "shop"))):
        for query in ("", "?cached", "?index=1", "?stale"):
            client.check_denied("GET", f"{LEAF}ledger{query}")
    accessor = owner.get("/v1/acl/token/self")["AccessorID"]
    root.http("DELETE", f"/v1/acl/token/{accessor}").ok()
    owner.check_denied("GET", LEAF + "ledger")


@test("CVE-2026-115804: the catalog gives no check to another service")
def catalog_check(binary):
    root = start_with_acls(binary)
    register(root, "box", "shop", Check={"CheckID": "disk", "Name": "disk"})
    register(root, "box", "ledger",
             Check={"CheckID": "ping", "Name": "ping", "ServiceID": "ledger"})
    before = root.get("/v1/health/node/box")
    shop = root.with_rules(grant("service", "shop"))
    for check_id in ("ping", "disk"):
        stolen = {"Node": "box", "CheckID": check_id, "Name": check_id,
                  "ServiceID": "shop", "ServiceName": "shop"}
        for fields in ({"Check": stolen}, {"Checks": [stolen]},
                       {"Check": stolen, "Service": {"Service": "shop"}}):
            shop.check_denied("PUT", "/v1/catalog/register", {
                "Node": "box", "SkipNodeUpdate": True, **fields})
        for verb in ("set", "delete"):
            shop.check_denied_in_txn({"Check": {"Verb": verb, "Check": stolen}})
    equal(root.get("/v1/health/node/box"), before)
    shop.put("/v1/txn", [{"Check": {
        "Verb": "set", "Check": {**stolen, "CheckID": "own"}}}])


@test("CVE-2026-115804: the agent gives no check to another service")
def agent_check(binary):
    root = start_with_acls(binary)
    service_path = "/v1/agent/service/register"
    root.put(service_path, {"Name": "shop"})
    root.put(service_path,
             {"Name": "ledger", "Check": {"CheckID": "ping", "TTL": "1h"}})
    root.put("/v1/agent/check/register", {"Name": "disk", "TTL": "1h"})
    before = root.get("/v1/agent/checks")
    shop = root.with_rules(grant("service_prefix", "shop"))
    for check_id in ("ping", "disk"):
        stolen = {"CheckID": check_id, "TTL": "1h", "Status": "passing"}
        shop.check_denied("PUT", "/v1/agent/check/register", {
            "ID": check_id, "Name": check_id, "ServiceID": "shop", "TTL": "1h"})
        for fields in ({"Check": stolen}, {"Checks": [stolen]},
                       {"Connect": {"SidecarService": {"Check": stolen}}}):
            shop.check_denied("PUT", service_path, {"Name": "shop", **fields})
    equal(root.get("/v1/agent/checks"), before)
    shop.put(service_path,
             {"Name": "shop", "Check": {**stolen, "CheckID": "own"}})


@test("CVE-2026-135265: a malformed transaction crashes no server")
def malformed_txn(binary):
    root = start_with_acls(binary)
    operations = [None, {}, {"KV": {}, "Node": {}}]
    for kind in ("KV", "Node", "Service", "Check", "Session", "Intention"):
        operations += [{kind: None}, {kind: {}}]
        for verb in ("", "get", "set", "cas", "delete", "delete-cas"):
            operations += [{kind: {"Verb": verb}},
                           {kind: {"Verb": verb, kind: None}}]
    for client in (Client(root.node), root):
        for operation in operations:
            response = client.http("PUT", "/v1/txn", [operation])
            check(response.status < 500, f"{operation}: {response.text}")
    root.put("/v1/kv/alive", "1")


if __name__ == "__main__":
    main()
