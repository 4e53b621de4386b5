#!/usr/bin/env python3
"""Gateways that are real Envoys: into the mesh, out of it, and between two
datacenters."""

import ssl
import types

from cluster import certificates
from gateway_support import ask_tls, sds, sds_clusters, sds_server
from node import Node, contains, equal, main, read_answer, run, test, until
from proxies import (
    Proxy,
    Service,
    Sidecar,
    answers,
    ask,
    define,
    intend,
    register,
)

DEFAULT_DENY = {"acl": {"enabled": True, "default_policy": "deny",
                        "tokens": {"master": "root", "default": "root"}}}


def gateway(node, kind, number, token=""):
    return Sidecar(node, None, number, f"-gateway={kind}", "-register",
                   f"-address={node.address}:8443", token=token)


@test("an ingress gateway leads to services by port and by host, with TLS")
def ingress(binary):
    node = Node(binary, config={"alt_domain": "test"}).start()
    define(node, "service-defaults", "web", Protocol="http")
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001)
    define(node, "ingress-gateway", "ingress-gateway", Listeners=[
        {"Port": 9000, "Protocol": "tcp", "Services": [{"Name": "db"}]},
        {"Port": 9001, "Protocol": "http", "Services": [{"Name": "*"}]},
        {"Port": 9002, "Protocol": "http", "TLS": {"Enabled": True},
         "Services": [{"Name": "web", "Hosts": ["shop.example"]}]}])
    contains(node.cli("connect", "envoy", "-gateway=ingress", "-bootstrap").err,
             "add -register")
    with Service(node, "db", 8080), Service(node, "web", 8081), \
            Sidecar(node, "db", 0), Sidecar(node, "web", 1), \
            gateway(node, "ingress", 2):
        until("by port", lambda: answers(node, 9000) == "db /")
        until("by host", lambda: answers(
            node, 9001, Host="web.ingress.consul:9001") == "web /")
        equal(ask(node, 9001, Host="db.ingress.consul")[0], 404)
        until("it is ready", lambda: answers(node, 8443, "/ready"))
        trust = ssl.create_default_context(
            cadata=node.http("GET", "/v1/connect/ca/roots?pem=true").text)
        with trust.wrap_socket(node.connect(9002),
                               server_hostname="shop.example") as client:
            client.sendall(b"GET / HTTP/1.1\r\nHost: shop.example:9002\r\n\r\n")
            equal(read_answer(client), (200, b"web /"))
        trust.wrap_socket(node.connect(9002),
                          server_hostname="web.ingress.test").close()
        intend(node, "ingress-gateway", "db", "deny")
        until("it is denied", lambda: not answers(node, 9000))
        equal({one["Destination"]: one["Decision"]
               for one in node.get("/v1/connect/topology")},
              {"db": "deny", "web": "allow"})


@test("an ingress gateway serves SDS certificates, routers and gRPC")
def ingress_features(binary):
    node = Node(binary, config=DEFAULT_DENY).start()
    served = sds_server(node, "default.test", "shop.test")
    define(node, "proxy-defaults", "global",
           Config={"protocol": "http", **sds_clusters(node.address, "sds")})
    define(node, "service-defaults", "rpc", Protocol="grpc")
    define(node, "service-router", "shop", Routes=[{
        "Match": {"HTTP": {"PathPrefix": "/"}},
        "Destination": {"Service": "web", "PrefixRewrite": "/shop/"}}])
    register(node, "web", 8080, 21000)
    register(node, "rpc", 8502, 21001)  # the agent's own gRPC server
    intend(node, "ingress-gateway", "*", "allow")
    shop = {"Name": "shop", "Hosts": ["shop.test"], "RequestHeaders": {
        "Set": {"X-Client": "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%"}}}
    define(node, "ingress-gateway", "ingress-gateway", Listeners=[
        {"Port": 9000, "Protocol": "http", "TLS": sds("default.test"),
         "Services": [{"Name": "*"}, {**shop, "TLS": sds("shop.test", "")}]},
        {"Port": 9001, "Protocol": "http",
         "Services": [{"Name": "web"}, {**shop, "TLS": sds("shop.test")}]},
        {"Port": 9002, "Protocol": "grpc",
         "Services": [{"Name": "rpc", "Hosts": ["*"]}]}])
    token = node.put("/v1/acl/token", {"ServiceIdentities": [
        {"ServiceName": "ingress-gateway"}]}).json()["SecretID"]
    with Service(node, "web", 8080) as web, Sidecar(node, "web", 0), \
            Sidecar(node, "rpc", 1), gateway(node, "ingress", 2, token):
        until("the listener's certificate", lambda: ask_tls(
            node, 9000, "web.ingress.consul") == (served["default.test"].der,
                                                  "web /"))
        for port in 9000, 9001:
            until("the service's certificate", lambda at=port: ask_tls(
                node, at, "shop.test") == (served["shop.test"].der,
                                           "web /shop/"))
        contains(web.seen[-1]["X-Client"], "127.")
        equal(answers(node, 9001, Host="web.ingress.consul"), "web /")
        equal(ask(node, 9001, Host="shop.test")[0], 404)
        until("a gRPC response", lambda: "grpc-status: 12" in run(
            "curl", "-si", "--noproxy", "*", "--http2-prior-knowledge", "-d",
            "", "-H", "Content-Type: application/grpc",
            f"http://{node.address}:9002/no.Such/Method").out)
        with node.connect(9001) as client:
            def plain_status():
                client.sendall(b"GET / HTTP/1.1\r\nHost: web.ingress.a\r\n\r\n")
                return read_answer(client)[0]

            equal(plain_status(), 200)
            define(node, "ingress-gateway", "ingress-gateway", Listeners=[
                {"Port": 9001, "Protocol": "http", "TLS": sds("unknown.test"),
                 "Services": [{"Name": "web"}]}])
            until("plain text ends before the certificate arrives",
                  lambda: plain_status() == 404)


@test("a terminating gateway applies the subsets and settings of its services")
def terminating_settings(binary):
    node = Node(binary).start()
    define(node, "service-defaults", "old", Protocol="http",
           MaxRequestHeadersKB=8)
    # As in Consul, the subset's filter must also match the gateway.
    define(node, "service-resolver", "old", DefaultSubset="v2", Subsets={
        "v2": {"Filter": "Service.ID != v1"}})
    register(node, "web", 8083, 21000, [("old", 9191)])
    localhost = types.SimpleNamespace(address="127.0.0.1")
    with Service(localhost, "v2", 0) as new, Sidecar(node, "web", 0), \
            gateway(node, "terminating", 1) as end:
        until("it listens without services",
              lambda: ":8443" in end.ask_admin("/listeners"))
        # The health check would take up to ten seconds to pass.
        node.put("/v1/agent/check/deregister/service:terminating-gateway")
        for name, address, port in (
                ("v1", node.address, 8080),
                ("v2", "localhost", new.server.server_port)):
            node.put("/v1/agent/service/register", {
                "ID": name, "Name": "old", "Address": address, "Port": port})
        define(node, "terminating-gateway", "terminating-gateway",
               Services=[{"Name": "old"}])
        until("the subset", lambda: answers(node, 9191) == "v2 /")
        equal({answers(node, 9191) for _ in range(4)}, {"v2 /"})
        equal(new.seen[-1]["Host"], "localhost")
        equal(ask(node, 9191, Big="x" * 9000)[0], 431)


@test("a terminating gateway stands for services outside the mesh, each with "
      "its own intentions and TLS")
def terminating(binary, home):
    node = Node(binary).start()
    files = certificates(binary, home)["server"]
    secure = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    secure.load_cert_chain(files["cert_file"], files["key_file"])
    define(node, "service-defaults", "bank", Protocol="http")
    for name, address, port in (("old", node.address, 8080),
                                ("bank", node.address, 8081),
                                ("named", "localhost", 8082)):
        node.put("/v1/catalog/register", {
            "Node": name, "Address": address,
            "Service": {"Service": name, "Port": port}})
    define(node, "terminating-gateway", "terminating-gateway", Services=[
        {"Name": "old"}, {"Name": "named"},
        {"Name": "bank", "CAFile": files["ca_file"],
         "SNI": "server.dc1.consul"}])
    register(node, "web", 8083, 21000, [("old", 9191), ("bank", 9192)])
    with Service(node, "old", 8080), Service(node, "bank", 8081, tls=secure), \
            Sidecar(node, "web", 0), gateway(node, "terminating", 1) as end:
        until("plain", lambda: answers(node, 9191) == "old /", 40)
        until("with TLS", lambda: answers(node, 9192) == "bank /", 40)
        contains(end.ask_admin("/clusters"), "127.0.0.1:8082")
        intend(node, "web", "bank", "deny")
        until("it is denied", lambda: ask(node, 9192)[0] == 403)
        equal(answers(node, 9191), "old /")


@test("gateways work with the least rights that the manual names")
def with_tokens(binary):
    node = Node(binary, config=DEFAULT_DENY).start()

    def token(*names):
        rules = "".join(f'service "{one}" {{ policy = "write" }}\n'
                        for one in names)
        node.put("/v1/acl/policy", {"Name": names[0], "Rules": rules + """
            service_prefix "" { policy = "read" }
            node_prefix "" { policy = "read" }"""})
        return node.put("/v1/acl/token",
                        {"Policies": [{"Name": names[0]}]}).json()["SecretID"]

    node.put("/v1/catalog/register", {
        "Node": "old", "Address": node.address,
        "Service": {"Service": "old", "Port": 8080}})
    define(node, "terminating-gateway", "terminating-gateway",
           Services=[{"Name": "old"}])
    define(node, "ingress-gateway", "ingress-gateway", Listeners=[
        {"Port": 9000, "Protocol": "tcp", "Services": [{"Name": "old"}]}])
    way_in = token("ingress-gateway")
    way_out = token("terminating-gateway", "old")
    with Service(node, "old", 8080), gateway(node, "terminating", 0, way_out), \
            Sidecar(node, None, 1, "-gateway=ingress", "-register",
                    f"-address={node.address}:8444", token=way_in):
        until("it is ready", lambda: answers(node, 8444, "/ready"))
        equal(answers(node, 9000), "", "an answer without an intention")
        intend(node, "ingress-gateway", "old", "allow")
        until("it is allowed", lambda: answers(node, 9000) == "old /", 40)


@test("a mesh gateway listens before there are services")
def without_services(binary):
    with gateway(Node(binary).start(), "mesh", 0) as envoy:
        until("it listens", lambda: ":8443" in envoy.ask_admin("/listeners"))


@test("a service fails over to another datacenter, directly and by mesh "
      "gateways")
def between_datacenters(binary):
    primary = {"primary_datacenter": "dc1"}
    one = Node(binary, "-node=one", config=primary).start()
    two = Node(binary, "-node=two", "-datacenter=dc2",
               f"-retry-join-wan={one.address}", config=primary).start()
    for node in one, two:
        until("both are known",
              lambda at=node: len(at.get("/v1/catalog/datacenters")) == 2)
        register(node, "db", 8080, 21000)
    define(one, "service-resolver", "db",
           Failover={"*": {"Datacenters": ["dc2"]}})
    register(one, "web", 8081, 21001, [("db", 9191)])
    register(one, "cli", 8082, 21002, [("db", 9192, {"Datacenter": "dc2"})],
             {"MeshGateway": {"Mode": "local"}})
    with Service(one, "near", 8080), Service(two, "far", 8080), \
            Sidecar(one, "db", 0), Sidecar(two, "db", 0), \
            Sidecar(one, "web", 1), Proxy(one, "proxy", "-sidecar-for=cli"), \
            gateway(one, "mesh", 2) as near, gateway(two, "mesh", 2) as far:

        def passed():
            return [each.count(f"tcp.mesh_gateway_{name}.downstream_cx_total")
                    for each, name in ((near, "remote.default.dc2"),
                                       (far, "local.default"))]

        def way(port=9191):
            before, body, after = passed(), answers(one, port), passed()
            return body, [a < b for a, b in zip(before, after)]

        for mode, gateways in (("none", [False, False]),
                               ("remote", [False, True]),
                               ("local", [True, True])):
            define(one, "proxy-defaults", "global", MeshGateway={"Mode": mode})
            one.put("/v1/agent/check/pass/service:db-sidecar-proxy")
            until("the near one", lambda: answers(one, 9191) == "near /", 60)
            one.put("/v1/agent/check/fail/service:db-sidecar-proxy")
            until(mode, lambda by=gateways: way() == ("far /", by), 60)
        until("the built-in proxy", lambda: answers(one, 9192) == "far /")
        define(one, "service-resolver", "remote",
               Redirect={"Service": "db", "Datacenter": "dc2"})
        define(one, "ingress-gateway", "ingress-gateway", Listeners=[
            {"Port": 9000, "Services": [{"Name": "remote"}]}])
        with Sidecar(one, None, 3, "-gateway=ingress", "-register",
                     f"-address={one.address}:8444"):
            until("from outside", lambda: way(9000) == ("far /", [True, True]))
        intend(one, "web", "db", "deny")
        until("it is denied there", lambda: not answers(one, 9191))


if __name__ == "__main__":
    main()
