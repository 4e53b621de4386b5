#!/usr/bin/env python3
"""Consul's security advisories about what Envoy enforces, tested with real
Envoys. See docs/reference/advisories.md."""

import contextlib
import http.client
import json
import ssl
import urllib.parse

from advisories import start_with_acls
from node import Node, check, contains, equal, main, test, until
from proxies import Service, Sidecar, answers, define, intend, register

PUBLIC_PORT = 21000
FILTERS = "type.googleapis.com/envoy.extensions.filters."


class Caller:
    """Calls the sidecar of "db" with the leaf certificate of a service."""

    def __init__(self, root, home, service):
        self.address = root.node.address
        leaf = root.get("/v1/agent/connect/ca/leaf/"
                        + urllib.parse.quote(service))
        pem = home / "leaf.pem"
        pem.write_text(leaf["CertPEM"] + leaf["PrivateKeyPEM"])
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.context.check_hostname = False
        self.context.verify_mode = ssl.CERT_NONE
        self.context.load_cert_chain(pem)

    def is_served(self, path="/"):
        client = http.client.HTTPSConnection(self.address, PUBLIC_PORT,
                                             timeout=30, context=self.context)
        with contextlib.closing(client):
            try:
                client.request("GET", path)
                return client.getresponse().status == 200
            except (OSError, http.client.HTTPException):
                return False


@contextlib.contextmanager
def database(root, protocol, **config):
    """Runs the service "db" and its sidecar."""
    node = root.node
    define(root, "service-defaults", "db", Protocol=protocol)
    root.put("/v1/agent/service/register", {
        "Name": "db", "Port": 8080, "Connect": {"SidecarService": {
            "Port": PUBLIC_PORT, "Address": node.address, "Proxy": {
                "LocalServiceAddress": node.address, "Config": config}}}})
    with Service(node, "db", 8080), Sidecar(node, "db", 0, token=root.token):
        yield


def permission(action, prefix, **fields):
    return {"Action": action, "HTTP": {"PathPrefix": prefix}, **fields}


def check_never_served(root, home, permissions, paths):
    """Allows "web", restricts it to these permissions, and checks the paths."""
    web, witness = Caller(root, home, "web"), Caller(root, home, "witness")
    define(root, "service-intentions", "db",
           Sources=[{"Name": "web", "Action": "allow"}])
    until("web is allowed", lambda: web.is_served() and not witness.is_served())
    # Envoy serves the witness as soon as it has the new intentions.
    define(root, "service-intentions", "db",
           Sources=[{"Name": "web", "Permissions": permissions},
                    {"Name": "witness", "Action": "allow"}])
    until("the new intentions apply", witness.is_served)
    for path in paths:
        check(not web.is_served(path), f"{path} is served")


@test("CVE-2021-32574: a sidecar rejects an upstream that has the certificate "
      "of another service")
def upstream_identity(binary):
    node = Node(binary).start()
    register(node, "other", 8080, PUBLIC_PORT)
    register(node, "db", 8080, PUBLIC_PORT)  # leads to the sidecar of "other"
    register(node, "web", 8081, 21001, [("db", 9191), ("other", 9192)])
    with Service(node, "other", 8080), Sidecar(node, "other", 0), \
            Sidecar(node, "web", 1) as web:
        until("other is reached", lambda: answers(node, 9192) == "other /")

        def has_rejected_name():
            equal(answers(node, 9191), "", "the response for db")
            stats = web.ask_admin("/stats?filter=ssl.fail_verify_san")
            return any(not line.endswith(": 0") for line in stats.splitlines())

        until("Envoy rejects the certificate", has_rejected_name)


@test("CVE-2021-36213: with default deny, an intention that only denies a path "
      "allows nothing")
def only_deny(binary, home):
    root = start_with_acls(binary)
    with database(root, "http"):
        check_never_served(root, home, [permission("deny", "/admin")],
                           ("/", "/admin"))


@test("CVE-2023-0845: an upstream in a peer crashes no agent that configures "
      "an ingress gateway")
def ingress_to_peer(binary):
    node = Node(binary).start()
    register(node, "db", 8080, PUBLIC_PORT)
    for name, fields in (
            ("moved", {"Redirect": {"Service": "db", "Peer": "east"}}),
            ("spare", {"Failover": {"*": {"Targets": [{"Peer": "east"}]}}})):
        # An agent may also reject the entry, because it has no peers.
        node.http("PUT", "/v1/config",
                  {"Kind": "service-resolver", "Name": name, **fields})
    define(node, "ingress-gateway", "ingress-gateway", Listeners=[
        {"Port": port, "Services": [{"Name": name}]}
        for port, name in enumerate(("db", "moved", "spare"), 9000)])
    with Service(node, "db", 8080), Sidecar(node, "db", 0), \
            Sidecar(node, None, 1, "-gateway=ingress", "-register",
                    f"-address={node.address}:8443"):
        until("the local service", lambda: answers(node, 9000) == "db /")
        node.check_alive()


@test("CVE-2023-3518: an intention that requires a JWT is rejected, or allows "
      "no request without one")
def jwt_required(binary, home):
    root = start_with_acls(binary)
    define(root, "jwt-provider", "idp", Issuer="idp",
           JSONWebKeySet={"Local": {"JWKS": "eyJrZXlzIjpbXX0="}})
    jwt = {"Providers": [{"Name": "idp"}]}
    with database(root, "http"):
        web = Caller(root, home, "web")
        for source, entry in (
                ({"Permissions": [permission("allow", "/", JWT=jwt)]}, {}),
                ({"Action": "allow"}, {"JWT": jwt})):
            define(root, "service-intentions", "db",
                   Sources=[{"Name": "web", "Action": "allow"}])
            until("web is allowed", web.is_served)
            response = root.http("PUT", "/v1/config", {
                "Kind": "service-intentions", "Name": "db", **entry,
                "Sources": [{"Name": "web", **source}]})
            if response.status == 200:
                until("web is denied", lambda: not web.is_served())
            else:
                contains(response.text, "JWT", "the error")


@test("CVE-2026-15970: a custom public listener serves no spelling of a denied "
      "path")
def custom_listener(binary, home):
    root = start_with_acls(binary)
    manager = {
        "@type": FILTERS + "network.http_connection_manager.v3."
                           "HttpConnectionManager",
        "stat_prefix": "custom",
        "route_config": {"virtual_hosts": [{
            "name": "custom", "domains": ["*"], "routes": [{
                "match": {"prefix": "/"},
                "route": {"cluster": "local_app"}}]}]},
        "http_filters": [{"name": "router", "typed_config": {
            "@type": FILTERS + "http.router.v3.Router"}}]}
    listener = {
        "name": "custom",
        "address": {"socket_address": {"address": root.node.address,
                                       "port_value": PUBLIC_PORT}},
        "filter_chains": [{"filters": [{
            "name": "envoy.filters.network.http_connection_manager",
            "typed_config": manager}]}]}
    with database(root, "http",
                  envoy_public_listener_json=json.dumps(listener)):
        check_never_served(
            root, home,
            [permission("deny", "/admin"), permission("allow", "/")],
            ("/admin", "/%61dmin", "/./admin", "/public/../admin"))


@test("CVE-2026-88021: the source of an intention is no regular expression")
def source_name(binary, home):
    root = start_with_acls(binary)
    sources = ("web.api", "ab+", "x|y")
    for source in sources:
        intend(root, urllib.parse.quote(source), "db", "allow")
    with database(root, "tcp"):
        for name in sources:
            until(f"{name} is served", Caller(root, home, name).is_served)
        for name in ("web-api", "web.api2", "abb", "x", "y"):
            check(not Caller(root, home, name).is_served(), f"{name} is served")


if __name__ == "__main__":
    main()
