#!/usr/bin/env python3
"""Real traffic through Envoy sidecars, for the features that Consul's Envoy
scenarios cover. `web` runs on a client agent and calls two instances of `db`
on the server. ACLs deny by default."""

import collections
import contextlib
import http.client
import json

from node import Node, contains, equal, main, run, test, until
from proxies import (
    MESH,
    Service,
    Sidecar,
    answers,
    define,
    http_listener_json,
    intend,
    register,
)

ACL = {"enabled": True, "default_policy": "deny",
       "tokens": {"initial_management": "root", "default": "root"}}
VERSIONS = "v1", "v2"
SUBSETS = {name: {"Filter": f"Service.Meta.version == {name}"}
           for name in VERSIONS}
DB_PORT, ALIAS_PORT = 9191, 9192
Response = collections.namedtuple("Response", "status text headers")


class Mesh(contextlib.ExitStack):
    def start(self, binary, home):
        self.server = Node(binary, "-node=server", config={"acl": ACL}).start()
        self.client = Node(
            binary, "-node=client", f"-retry-join={self.server.address}",
            config={**MESH, "acl": ACL}, data_dir=home).start()
        intend(self.server, "web", "db", "allow")
        self.services = {}
        for number, name in enumerate(VERSIONS):
            self.register_db(name)
            self.services[name] = self.enter_context(
                Service(self.server, name, 8080 + number))
            # Otherwise, pooled connections keep a replaced listener's rules.
            self.enter_context(
                Sidecar(self.server, name, number, token=self.token("db"),
                        envoy_flags=("--drain-strategy", "immediate")))
        self.register_web()
        self.web = self.enter_context(
            Sidecar(self.client, "web", 0, token=self.token("web")))

    def token(self, service):
        return self.server.put("/v1/acl/token", {
            "ServiceIdentities": [{"ServiceName": service}]}).json()["SecretID"]

    def register_db(self, name, **config):
        number = VERSIONS.index(name)
        register(self.server, "db", 8080 + number, 21000 + number, ID=name,
                 Meta={"version": name}, proxy={"Config": config})

    def register_web(self, **db_config):
        register(self.client, "web", 8080, 21000, [
            ("db", DB_PORT, {"Config": db_config}), ("alias", ALIAS_PORT)])

    def define(self, kind, name="db", **fields):
        define(self.server, kind, name, **fields)

    def delete(self, kind, name="db"):
        self.server.http("DELETE", f"/v1/config/{kind}/{name}").ok()

    def set_health(self, name, verb):
        self.server.put(f"/v1/agent/check/{verb}/service:{name}-sidecar-proxy")

    def call(self, path="/", headers=None, method="GET", port=DB_PORT):
        client = http.client.HTTPConnection(self.client.address, port, 30)
        with contextlib.closing(client):
            try:
                client.request(method, path, headers=headers or {})
                response = client.getresponse()
                return Response(response.status, response.read().decode(),
                                response.headers)
            except (OSError, http.client.HTTPException):
                return Response(0, "", {})

    def until_reached(self, *names, port=DB_PORT):
        until(f"requests reach {names}", lambda: set(names) == {
            self.call(port=port).text[:2] for _ in range(6)})

    def until_status(self, status, *request):
        until(f"status {status} for {str(request)[:80]}",
              lambda: self.call(*request).status == status)

    def last_headers(self, response):
        return self.services[response.text[:2]].seen[-1]


def resolvers(mesh):
    mesh.define("service-resolver", Subsets=SUBSETS)
    mesh.define("service-resolver", "alias", Redirect={"Service": "db"})
    mesh.until_reached("v1", "v2", port=ALIAS_PORT)
    mesh.define("service-resolver", "alias",
                Redirect={"Service": "db", "ServiceSubset": "v2"})
    mesh.until_reached("v2", port=ALIAS_PORT)
    mesh.define("service-resolver", DefaultSubset="v1", Subsets={
        **SUBSETS, "v1": {**SUBSETS["v1"], "OnlyPassing": True}},
        Failover={"*": {"Targets": [{"Service": "absent"},
                                    {"Service": "alias"}]}})
    for verb, name in ("pass", "v1"), ("warn", "v2"), ("pass", "v1"):
        mesh.set_health("v1", verb)
        mesh.until_reached(name)


def upstream_protocols(mesh):
    mesh.define("service-resolver", "alias", Redirect={"Service": "db"})
    mesh.register_web(protocol="http")
    until("HTTP for db", lambda: mesh.call().headers.get("server") == "envoy")
    # Consul's scenarios expect this hash for the same override.
    contains(mesh.web.ask_admin("/clusters"), "1a47f6e1~v1.db.default.dc1")
    mesh.until_reached("v1", port=ALIAS_PORT)
    contains(mesh.call(port=ALIAS_PORT).headers["server"], "Python")
    mesh.register_web()


def large_headers(mesh):
    mesh.define("proxy-defaults", "global",
                Config={"protocol": "http", "max_request_headers_kb": 96})
    mesh.until_status(431, "/", dict.fromkeys("abc", "x" * 34_000))
    mesh.until_status(200, "/", dict.fromkeys("abc", "x" * 30_000))


def routers(mesh):
    # The match, a request that satisfies it, and one that does not.
    cases = [
        ({"PathExact": "/e"}, ["/e"], ["/e/"]),
        ({"PathPrefix": "/p", "CaseInsensitive": True}, ["/P/a"], ["/q"]),
        ({"PathRegex": "/r[0-9]{2}"}, ["/r12"], ["/r123"]),
        ({"Header": [{"Name": "a", "Suffix": "z"}]},
         ["/", {"a": "yz"}], ["/", {"a": "zy"}]),
        ({"PathExact": "/i",
          "Header": [{"Name": "b", "Present": True, "Invert": True}]},
         ["/i"], ["/i", {"b": "1"}]),
        ({"QueryParam": [{"Name": "c", "Regex": "d+"}]}, ["/?c=dd"], ["/?c=e"])]
    mesh.define("service-router", Routes=[
        {"Match": {"HTTP": match}, "Destination": {"ServiceSubset": "v2"}}
        for match, _, _ in cases])
    for match, matching, other in cases:
        until(match, lambda request=matching: "v2" in mesh.call(*request).text)
        contains(mesh.call(*other).text, "v1")
    mesh.delete("service-router")


def nested_splitters(mesh):
    def split(weight, label, **target):
        changes = {"Set": {"x-last": label, f"x-{label}": "1"}}
        return {"Weight": weight, **target, "RequestHeaders": changes,
                "ResponseHeaders": changes}

    def response_of(name):
        response = mesh.call(port=ALIAS_PORT)
        return (response.text.startswith(name) and "x-outer" in response.headers
                and f"x-{name}" in response.headers and response)

    mesh.define("service-splitter", Splits=[
        split(50, name, ServiceSubset=name) for name in VERSIONS])
    mesh.define("service-splitter", "alias",
                Splits=[split(100, "outer", Service="db")])
    for name in VERSIONS:
        response = until(name, lambda name=name: response_of(name))
        equal(response.headers["x-last"], "outer")
        request = mesh.last_headers(response)
        equal((request["x-last"], request["x-outer"]), (name, "1"))
    mesh.delete("service-splitter", "alias")
    mesh.delete("service-splitter")
    mesh.until_reached("v1")


def intentions(mesh):
    intend(mesh.server, "web", "db", "deny")
    mesh.until_status(403)
    mesh.define("service-intentions", Sources=[{"Name": "web", "Permissions": [
        {"Action": "deny", "HTTP": {"PathExact": "/a/secret"}},
        {"Action": "deny", "HTTP": {"Header": [
            {"Name": "x-role", "Contains": "guest", "IgnoreCase": True}]}},
        {"Action": "allow", "HTTP": {"Methods": ["GET"]}}]}])
    mesh.until_status(200)
    upgrade = {"Connection": "upgrade", "Upgrade": "websocket"}
    for request in (["/a/secret?"], ["/a//secret"], ["/a/%73ecret"],
                    ["/a/secret", upgrade], ["/", {"x-role": "a GUEST"}],
                    ["/", {}, "DELETE"]):
        mesh.until_status(403, *request)


def normalization(mesh):
    mesh.define("mesh", HTTP={"Incoming": {"RequestNormalization": {
        "InsecureDisablePathNormalization": True}}})
    for path in "/a//secret", "/a%2Fsecret", "/a/%73ecret":
        until(path, lambda path=path: mesh.call(path).text == f"v1 {path}")
    mesh.define("mesh", HTTP={"Incoming": {"RequestNormalization": {
        "MergeSlashes": True, "HeadersWithUnderscoresAction": "REJECT_REQUEST",
        "PathWithEscapedSlashesAction": "UNESCAPE_AND_FORWARD"}}})
    for path in "/a//secret", "/a%2Fsecret", "/a\\secret":
        mesh.until_status(403, path)
    mesh.until_status(400, "/", {"x_role": "guest"})
    mesh.delete("mesh", "mesh")


def custom_listener(mesh):
    mesh.register_db("v1", envoy_public_listener_json=http_listener_json(
        mesh.server.address, 21000))
    until("the custom listener", lambda: (response := mesh.call()).status == 200
          and "x-forwarded-client-cert" not in mesh.last_headers(response))


@test("resolvers, routers, splitters and intentions steer real traffic",
      extended=True)
def scenarios(binary, home):
    with Mesh() as mesh:
        mesh.start(binary, home)
        # Each step builds on the previous ones. large_headers switches from
        # TCP to HTTP.
        for step in (resolvers, upstream_protocols, large_headers, resolvers,
                     routers, nested_splitters, intentions, normalization,
                     custom_listener, intentions, normalization):
            step(mesh)


@test("two datacenters with an RSA CA call one another", extended=True)
def rsa_datacenters(binary):
    config = {"primary_datacenter": "dc1", "connect": {"ca_config": {
        "private_key_type": "rsa", "private_key_bits": 2048}}}
    primary = Node(binary, config=config).start()
    secondary = Node(binary, f"-retry-join-wan={primary.address}",
                     "-datacenter=dc2", config=config).start()
    register(secondary, "db", 8080, 21000)
    register(primary, "web", 8080, 21000,
             [("db", DB_PORT, {"Datacenter": "dc2"})])
    with Service(secondary, "db", 8080), Sidecar(secondary, "db", 0), \
            Sidecar(primary, "web", 0):
        until("a response", lambda: answers(primary, DB_PORT), seconds=60)
    equal(primary.get("/v1/connect/ca/roots")["Roots"][0]["PrivateKeyType"],
          "rsa")


@test("an invalid proxy setting causes a warning, in the API and in files")
def invalid_setting(binary, home):
    node = Node(binary).start()
    config = {"Config": {"max_inbound_connections": "many"}}
    proxy = {"Kind": "connect-proxy", "Port": 1,
             "Proxy": {"DestinationServiceName": "db", **config}}
    owner = {"Name": "db", "Connect": {"SidecarService": {"Proxy": config}}}
    instance = {"Node": "n", "Service": {"Service": "p", **proxy}}
    for path, body in (
            ("agent/service/register", {"Name": "p", **proxy}),
            ("agent/service/register", owner),
            ("catalog/register", {"Address": "127.0.0.1", **instance}),
            ("txn", [{"Service": {"Verb": "set", **instance}}])):
        start = len(node.log())
        node.put(f"/v1/{path}", body)
        until(f"a warning for {path}", lambda start=start:
              "Config.max_inbound_connections" in node.log()[start:])
    file = home / "agent.json"
    for settings in (
            {"service": {"name": "db", "connect": {"sidecar_service": {
                "proxy": {"config": config["Config"]}}}}},
            {"config_entries": {"bootstrap": [
                {"Kind": "proxy-defaults", **config}]}}):
        file.write_text(json.dumps(
            {"data_dir": str(home), "bind_addr": "127.0.0.1", **settings}))
        output = run(binary, "validate", str(file)).ok()
        contains(output.out + output.err, "Config.max_inbound_connections")


@test("a sidecar inherits the socket path of its service")
def socket_path(binary):
    node = Node(binary).start()
    register(node, "db", 0, 21000, SocketPath=str(node.home / "db"))
    equal(node.get("/v1/agent/service/db-sidecar-proxy")["Proxy"][
        "LocalServiceSocketPath"], str(node.home / "db"))


if __name__ == "__main__":
    main()
