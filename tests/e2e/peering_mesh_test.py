#!/usr/bin/env python3
"""The service mesh between cluster peers, with real Envoys."""

import contextlib
import functools
import http.client
import ssl
import subprocess

from node import (
    Node,
    check,
    contains,
    equal,
    main,
    test,
    until,
)
from peered import Side, peer, peered
from peered_mesh import GATEWAY_PORT, XDS, Host, source
from proxies import (
    MESH,
    Proxy,
    Service,
    answers,
    ask,
    define,
    register,
    state_of,
)

DB, API, MOVED, SPARE, LEGACY, QUERY, INGRESS = range(9000, 9007)
IN_EAST = {"DestinationPeer": "east"}
XFCC = "x-forwarded-client-cert"


def trust_domain(side):
    return side.get("/v1/connect/ca/roots")["TrustDomain"]


def identity(side, service):
    return (f"spiffe://{trust_domain(side)}/ns/default/dc/{side.name}"
            f"/svc/{service}")


def start_exporter(stack, side):
    """Returns a host with the TCP service db, and its HTTP service api."""
    host = Host(stack, side, side.nodes[0])
    define(host, "service-defaults", "api", Protocol="http")
    host.add_gateway()
    host.add_service("db", 8000)
    return host, host.add_service("api", 8010)


def check_intentions(east, west):
    for service, port in (("db", DB), ("api", API)):
        for sources, is_allowed in (
                ([source("web", "deny"), source("web", peer="")], False),
                ([source("web", "deny", "north"), source("web", "deny", "")],
                 True),
                ([source("*", "deny", ""), source("*", peer="north")], False),
                ([source("*", "deny", ""), source("*")], True)):
            define(east, "service-intentions", service, Sources=sources)
            west.until_reply(port, f"east-{service}" if is_allowed else "")
            verdict = east.side.cli("intention", "check", "peer:west/web",
                                    service)
            equal(verdict.out.strip(), "Allowed" if is_allowed else "Denied")
    define(east, "service-intentions", "api", Sources=[
        {"Name": "web", "Peer": "west", "Permissions": [
            {"Action": "deny", "HTTP": {"PathPrefix": "/admin"}}]}])
    until("/admin is denied", lambda: ask(west, API, "/admin")[0] == 403)
    west.until_reply(API, "east-api")


def check_exported_chains(east, west):
    """Exported chains lead to subsets behind a terminating gateway."""
    east.add_gateway("terminating", 8444, Tags=["v1"])
    apps = {}
    for name, port in (("old", 8020), ("older", 8030)):
        apps[name] = east.stack.enter_context(Service(east, name, port))
        east.put("/v1/agent/service/register",
                 {"Name": name, "Port": port, "Tags": ["v1"]})
        define(east, "service-resolver", name, DefaultSubset="v1",
               Subsets={"v1": {"Filter": "v1 in Service.Tags"}})
    define(east, "terminating-gateway", "terminating-gateway",
           Services=[{"Name": name} for name in apps])
    define(east, "service-defaults", "old", Protocol="http")
    define(east, "service-router", "api", Routes=[{
        "Match": {"HTTP": {"PathPrefix": "/old"}}, "Destination": {
            "Service": "old", "RequestHeaders": {"Set": {XFCC: "other"}}}}])
    define(east, "service-resolver", "legacy", Redirect={"Service": "older"})
    west.until_reply(API, "old", "/old")
    contains(apps["old"].seen[-1][XFCC], identity(west.side, "web"))
    equal(answers(west, LEGACY), "", "a service that is not exported")
    east.side.export(west.side, "*")
    west.until_reply(LEGACY, "older")


def check_importing_chains(west):
    west.until_reply(SPARE, "west-db")
    west.until_reply(MOVED, "east-db")
    west.until_reply(QUERY, "east-api")
    west.put("/v1/agent/check/fail/service:db-sidecar-proxy")
    west.until_reply(SPARE, "east-db")
    west.put("/v1/agent/check/pass/service:db-sidecar-proxy")
    west.until_reply(SPARE, "west-db")
    west.add_gateway("ingress", 8445)
    define(west, "ingress-gateway", "ingress-gateway", Listeners=[
        {"Port": INGRESS, "Protocol": "tcp", "Services": [{"Name": "moved"}]}])
    west.until_reply(INGRESS, "east-db")
    for name in ("split", "remote", "web"):
        define(west, "service-defaults", name, Protocol="http")
    define(west, "service-resolver", "remote",
           Redirect={"Service": "api", "Peer": "east"})
    define(west, "service-splitter", "split", Splits=[
        {"Service": name, "Weight": 50} for name in ("remote", "web")])
    define(west, "ingress-gateway", "ingress-gateway", Listeners=[
        {"Port": INGRESS, "Protocol": "http",
         "Services": [{"Name": "split", "Hosts": ["*"]}]}])
    west.until_reply(INGRESS, "east-api")
    west.until_reply(INGRESS, "west-web")
    define(west, "service-defaults", "web", Protocol="http", Mode="transparent",
           UpstreamConfig={"Overrides": [{"Name": "db", "Peer": "east",
                                          "Limits": {"MaxConnections": 77}}]})
    proxy = west.side.get("/v1/health/connect/older?peer=east")[0]["Service"]
    address = proxy["TaggedAddresses"]["consul-virtual"]["Address"]
    envoy = west.envoys["web"]
    until("the virtual IP has a filter chain", lambda: f'"{address}"'
          in envoy.ask_admin("/config_dump?resource=dynamic_listeners"))
    until("the override applies to the peer's db only", lambda: [
        line.split(".external.")[0]
        for line in envoy.ask_admin("/clusters").splitlines()
        if line.endswith("max_connections::77")] == ["db.default.east"])


@test("upstreams, redirects and failover reach a peer, under its intentions")
def routing(binary, home):
    east_side, west_side = peered(binary, home, config=XDS)
    with contextlib.ExitStack() as stack:
        east, api = start_exporter(stack, east_side)
        east_side.export(west_side, "db", "api")
        west = Host(stack, west_side, west_side.nodes[0])
        define(west, "service-resolver", "moved",
               Redirect={"Service": "db", "Peer": "east"})
        define(west, "service-resolver", "db",
               Failover={"*": {"Targets": [{"Peer": "east"}]}})
        west_side.http("POST", "/v1/query", {
            "Name": "far", "Service": {"Service": "api", "Peer": "east"}}).ok()
        west.add_service("db", 8000)
        west.add_service("web", 8010, [
            ("db", DB, IN_EAST), ("api", API, IN_EAST), ("moved", MOVED),
            ("db", SPARE), ("legacy", LEGACY, IN_EAST),
            ("far", QUERY, {"DestinationType": "prepared_query"})])
        west.until_reply(DB, "east-db")
        west.until_reply(API, "east-api")
        check(api.seen[-1][XFCC].endswith(f"URI={identity(west_side, 'web')}"),
              "the service learns the peer's client")
        check_intentions(east, west)
        check_exported_chains(east, west)
        check_importing_chains(west)
        define(east, "mesh", "mesh",
               HTTP={"SanitizeXForwardedClientCert": True})
        until("the header is removed",
              lambda: answers(west, API) and XFCC not in api.seen[-1])
        for host in (east, west):
            for state in host.side.get("/v1/agent/connect/proxies"):
                equal(state["Error"], "", state["ID"])
        define(east, "service-resolver", "legacy",
               Redirect={"Service": "db", "Peer": "north"})
        east_side.export(west_side, "legacy", "db")
        until("the gateway names the export", lambda: "legacy: its discovery"
              in state_of(east.agent, "mesh-gateway")["Error"])
        west.until_reply(API, "")
        east_side.http("DELETE", "/v1/peering/west").ok()
        west.until_reply(DB, "")


def openssl(home, *arguments):
    subprocess.run(["openssl", *arguments], cwd=home, check=True,
                   capture_output=True)


def issue(home, *names):
    """Returns a TLS client with a certificate from ca.pem for these names."""
    openssl(home, "req", "-x509", "-CA", "ca.pem", "-CAkey", "ca.key",
            "-config", "/dev/null", "-key", "leaf.key", "-subj", "/CN=leaf",
            "-addext", "keyUsage=digitalSignature",
            "-addext", f"subjectAltName={','.join(names)}", "-out", "leaf.pem")
    return tls_client(home / "leaf.pem", home / "leaf.key")


def tls_client(*files):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.load_cert_chain(*files)
    return context


def local_client(home, side, name):
    leaf = side.get(f"/v1/agent/connect/ca/leaf/{name}")
    (home / "local.pem").write_text(leaf["CertPEM"] + leaf["PrivateKeyPEM"])
    return tls_client(home / "local.pem")


def is_served(host, context, sni, port=GATEWAY_PORT, claimed=""):
    client = http.client.HTTPConnection(host.address, port, timeout=30)
    try:
        client.connect()
        client.sock = context.wrap_socket(client.sock, server_hostname=sni)
        client.request("GET", "/", headers={XFCC: f"By=a;Hash=0;URI={claimed}"})
        return client.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        client.close()


def check_gateway_identity(home, east, west):
    domain, web = trust_domain(east.side), identity(west, "web")
    forwarded = f"api.default.west.forwarded.{domain}"
    gateway = local_client(home, east.side, "gateway/mesh")
    service = local_client(home, east.side, "mesh-gateway")
    check(is_served(east, gateway, forwarded, 8011, web), "a gateway forwards")
    check(not is_served(east, service, forwarded, 8011, web),
          "a local service cannot speak for a peer")
    check(is_served(east, service, "api", 8011), "local clients are allowed")
    check(not is_served(east, gateway, "api", 8011), "a gateway is not local")
    check(is_served(east, service, "db", 8001), "local clients reach db")
    check(not is_served(east, gateway, forwarded, 8001, web),
          "a gateway that has missed a change from HTTP to TCP is not local")
    token = east.side.create_token(
        "services", 'service_prefix "" { policy = "write" }')
    equal(east.side.http("GET", "/v1/agent/connect/ca/leaf/gateway/mesh",
                         token=token).status, 403)
    exports = east.side.get("/v1/internal/mesh-peers/a?gateway", token=token)
    equal(exports["Entrances"], [])
    contains(exports["Error"], "mesh:write")
    for name in ("north", "west"):
        east.side.http("DELETE", f"/v1/peering/{name}").ok()
    until("the peers' filter chains are gone",
          lambda: is_served(east, service, forwarded, 8011))
    check(not is_served(east, gateway, forwarded, 8011, web),
          "a gateway that has missed the deletion is not local")


@test("a peer's CA vouches for no local identity and for no other peer's")
def separate_authorities(binary, home):
    for name in ("ca", "leaf"):
        openssl(home, "ecparam", "-name", "prime256v1", "-genkey", "-noout",
                "-out", f"{name}.key")
    side = Side(binary, home, "east", acl=True, config=XDS)
    west = Side(binary, home, "west", config={"connect": {
        "enabled": True,
        "ca_config": {"private_key": (home / "ca.key").read_text()}}})
    north = Side(binary, home, "north")
    (home / "ca.pem").write_text(
        west.get("/v1/connect/ca/roots")["Roots"][0]["RootCert"])
    peer(side, west)
    peer(side, north)
    define(side, "exported-services", "default", Services=[
        {"Name": "*", "Consumers": [{"Peer": "west"}, {"Peer": "north"}]}])
    define(side, "service-intentions", "*", Sources=[
        source("web"), source("*", peer="north"), source("*", peer="")])
    domain, web = trust_domain(side), identity(west, "web")
    denied = f"URI:{identity(west, 'other')}"
    genuine = issue(home, f"URI:{web}")
    refused = [[denied]]
    for foreign in (identity(side, "web"), identity(north, "web")):
        refused += [[f"URI:{foreign}"], [denied, f"URI:{foreign}"],
                    [denied, f"DNS:{foreign}"],
                    [f"URI:{foreign}", f"URI:{web}"]]
    with contextlib.ExitStack() as stack:
        east, _ = start_exporter(stack, side)
        for service in ("db", "api"):
            entrances = {
                f"{service}.default.default.west.external.{domain}": genuine,
                f"{service}.default.default.north.external.{domain}":
                    local_client(home, north, "web"),
                f"{service}.default.east.internal.{domain}":
                    local_client(home, side, "web")}
            for sni, client in entrances.items():
                until(f"{sni} is served",
                      functools.partial(is_served, east, client, sni))
            for names in refused:
                client = issue(home, *names)
                for sni in entrances:
                    check(not is_served(east, client, sni, claimed=web),
                          f"{sni} refuses {names}")
        check_gateway_identity(home, east, west)


@test("a peer is not trusted under the local or an older peer's trust domain")
def shared_trust_domains(binary, home):
    east, twin, west, north = (
        Side(binary, home, name, config={"connect": {
            "enabled": True, "ca_config": {
                "cluster_id": f"11111111-2222-3333-4444-55555555555{digit}"}}})
        for name, digit in (("east", 0), ("twin", 0), ("west", 1),
                            ("north", 1)))
    for dialer in (twin, west, north):
        peer(east, dialer)
    found = east.get("/v1/internal/mesh-peers/gateway?gateway")
    equal([item["Name"] for item in found["Peers"] if item["RootPEM"]],
          ["west"])
    contains(found["Error"], "failed to trust peer: north")


@test("an intention's source peer is stored, shown and kept from old agents")
def stored_intentions(binary, home):
    side = Side(binary, home, "east")
    define(side, "service-intentions", "db",
           Sources=[source("web"), source("web", "deny", "")])
    side.nodes[0].restart()
    entry = side.get("/v1/config/service-intentions/db")
    equal([item.get("Peer") for item in entry["Sources"]], ["west", None])
    listed = side.get("/v1/connect/intentions?filter=SourcePeer==west")
    equal([(rule["SourcePeer"], rule["SourceNS"]) for rule in listed],
          [("west", "default")])
    match = "/v1/connect/intentions/match?by=destination&name=db"
    equal([len(side.get(match + more)["db"])
           for more in ("", "&index=0", "&index=0&peers")], [2, 1, 2])
    contains(side.cli("intention", "list").out, "peer:west/web")
    contains(side.cli("intention", "get", "peer:west/web", "db").out,
             "peer:west/web")
    contains(side.cli("connect", "explain", "db", "peer:west/web").err,
             "the peer's intentions decide")
    contains(side.http("POST", "/v1/connect/intentions", {
        **listed[0], "ID": ""}).text, "SourcePeer")
    side.cli("intention", "delete", "peer:west/web", "db").ok()
    equal([rule["Action"] for rule in side.get(match)["db"]], ["deny"])


@test("a peer's denied requests never reach a sidecar on an older agent")
def older_agent(binary, home, released):
    side, west = peered(binary, home, config=MESH)
    agent = Node(released, "-node=old", f"-retry-join={side.nodes[0].address}",
                 config=side.settings, data_dir=home / "old").start()
    define(side, "service-defaults", "api", Protocol="http")
    define(side, "service-intentions", "api", Sources=[source("web", "deny")])
    side.export(west, "api")
    domain = trust_domain(side)
    exported = f"api.default.default.west.external.{domain}"
    with contextlib.ExitStack() as stack:
        Host(stack, side, agent).add_service("api", 8010)
        until("the sidecar is registered",
              lambda: side.get("/v1/health/connect/api?passing"))
        east = Host(stack, side, side.nodes[0])
        east.add_gateway()
        until("local clients are served", functools.partial(
            is_served, east, local_client(home, side, "web"),
            f"api.default.east.internal.{domain}"))
        check(not is_served(east, local_client(home, west, "web"), exported),
              "the denied client is refused")
        until("the older agent serves the peer", functools.partial(
            is_served, east, local_client(home, west, "other"), exported))


@test("the built-in proxy rejects peers, and keeps following intentions")
def builtin_proxy(binary, home):
    node = Node(binary).start()
    define(node, "service-resolver", "moved",
           Redirect={"Service": "db", "Peer": "east"})
    register(node, "db", 8000, 8001, [("moved", MOVED)])
    is_allowed = functools.partial(
        is_served, node, local_client(home, node, "web"), "db", 8001)
    with Service(node, "db", 8000), \
            Proxy(node, "proxy", "-sidecar-for=db") as proxy:
        until("web is allowed", is_allowed)
        check(not is_served(node, local_client(home, node, "gateway/mesh"),
                            "db", 8001), "a gateway is not local")
        register(node, "db", 8000, 8001, [("api", API, IN_EAST)])
        until("the field is named", lambda: "DestinationPeer" in proxy.log())
        define(node, "service-intentions", "db",
               Sources=[source("web", "deny", "")])
        until("web is denied", lambda: not is_allowed())
        contains(proxy.log(), "upstream moved: targets in peers require Envoy")
    contains(node.cli("connect", "proxy", "-sidecar-for=db").err,
             "DestinationPeer")


if __name__ == "__main__":
    main()
