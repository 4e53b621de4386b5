#!/usr/bin/env python3
"""The flags of `connect envoy`, and the `troubleshoot` commands."""

import contextlib
import http.client
import json
import shutil
import ssl

from cli_support import json_server
from cluster import certificates
from node import (
    Node, check, contains, equal, main, random_address, run, test, until)
from proxies import MESH, Sidecar, answers, define, register


def static_resources(node, *flags):
    result = node.cli("connect", "envoy", "-bootstrap", *flags).ok()
    return json.loads(result.out)["static_resources"]


@test("a gRPC CA enables TLS on a Unix socket")
def grpc_tls(binary, home):
    ca_file = certificates(binary, home)["server"]["ca_file"]
    (home / "cas").mkdir()
    shutil.copy(ca_file, home / "cas")
    node = Node(binary, config=MESH).start()
    register(node, "web", 8080, 21000)
    for address, flag, uses_tls in (
            ("unix://grpc.sock", f"-grpc-ca-file={ca_file}", True),
            ("unix://grpc.sock", f"-grpc-ca-path={home}/cas", True),
            ("unix://grpc.sock", f"-ca-file={ca_file}", False),
            (f"http://{node.address}:8502", f"-grpc-ca-file={ca_file}", False)):
        agent = static_resources(node, "-sidecar-for=web", flag,
                                 f"-grpc-addr={address}")["clusters"][0]
        equal("transport_socket" in agent, uses_tls, f"{address} {flag}")
    result = node.cli("connect", "envoy", "-bootstrap", "-sidecar-for=web",
                      "-enable-config-gen-logging", "-token=hidden",
                      "-admin-bind=127.0.0.1:0", "-omit-deprecated-tags").ok()
    contains(result.err, f"{node.address}:8502 without TLS")
    contains(result.err, "[WARN] With port 0 in -admin-bind")
    check("hidden" not in result.err, "the token is logged")


@test("flags choose the ready listener of an ingress gateway")
def ready_listener(binary):
    node = Node(binary, config=MESH).start()
    node.put("/v1/agent/service/register", {
        "Kind": "ingress-gateway", "Name": "door", "Port": 8080})
    for flags, address, port in (
            ("", "0.0.0.0", 8080),
            ("-address=127.0.0.2:19100", "127.0.0.2", 19100),
            ("-address=:19100 -no-central-config", "127.0.0.1", 19100),
            ("-envoy-ready-bind-address=::1 -envoy-ready-bind-port=7", "::1",
             7)):
        [listener] = static_resources(node, "-gateway=ingress",
                                      *flags.split())["listeners"]
        equal(listener["address"]["socket_address"],
              {"address": address, "port_value": port}, flags)
    equal(static_resources(node, "-gateway=ingress", "-address=127.0.0.1:0",
                           "-admin-bind=127.0.0.2:0")["listeners"], [])
    for flag in ("-envoy-ready-bind-port=7", "-prometheus-cert-file=a",
                 "-prometheus-backend-port=a", "-prometheus-scrape-path=a",
                 "-grpc-ca-path=missing", "-grpc-addr=127.0.0.1:x"):
        result = node.cli("connect", "envoy", "-gateway=ingress", "-bootstrap",
                          flag)
        equal(result.code, 1, flag)
        contains(result.err, flag.split("=")[0])


@test("the empty SDS object of Nomad's ingress gateways is dropped")
def empty_sds(binary):
    node = Node(binary, config=MESH).start()
    define(node, "ingress-gateway", "door", TLS={"Enabled": True, "SDS": {}})
    equal(node.get("/v1/config/ingress-gateway/door")["TLS"], {"Enabled": True})


@test("Envoy serves a backend's metrics over TLS, and /ready", extended=True)
def prometheus(binary, home):
    tls = certificates(binary, home)["server"]
    node = Node(binary, config=MESH).start()
    register(node, "web", 8080, 21000, proxy={"Config": {
        "envoy_prometheus_bind_addr": f"{node.address}:9102"}})
    context = ssl.create_default_context(cafile=tls["ca_file"])
    context.check_hostname = False
    with json_server("127.0.0.1", {"/stats/prometheus": 42}) as port, Sidecar(
            node, "web", 0, "-prometheus-scrape-path=/scrape",
            f"-prometheus-backend-port={port}",
            *(f"-prometheus-{name}-file={tls[name + '_file']}"
              for name in ("ca", "cert", "key")),
            f"-envoy-ready-bind-address={node.address}",
            "-envoy-ready-bind-port=9103"):
        until("Envoy is ready", lambda: answers(node, 9103, "/ready"))
        with contextlib.closing(http.client.HTTPSConnection(
                node.address, 9102, context=context)) as client:
            client.request("GET", "/scrape")
            equal(client.getresponse().read(), b"42")


@test("troubleshoot proxy reports expiry and errors, and sends no token")
def broken_proxy(binary):
    address = random_address()
    with json_server(address, {
            "/config_dump": {"configs": [1, {"dynamic_listeners": "odd"}]},
            "/certs": {"certificates": [{"cert_chain": [{
                "serial_number": "a",
                "expiration_time": "2020-01-01T00:00:00Z"}]}]},
            "/stats": {"stats": [
                {"name": "listener_manager.lds.update_rejected", "value": 2},
                {"name": "cluster.db.upstream_cx_connect_fail", "value": 3}]},
    }) as port:
        words = ("troubleshoot", "proxy", "-upstream-envoy-id=db",
                 f"-envoy-admin-endpoint={address}:{port}")
        output = run(binary, *words, CONSUL_HTTP_TOKEN="secret").ok().out
    for line in ("Certificate a expired at 2020", "Envoy has 2 rejected",
                 "Envoy has detected 3 connection", "No listener for upstream"):
        contains(output, f" ! {line}")
    contains(run(binary, *words).err, "connection refused")


@test("troubleshoot follows the upstreams of a real Envoy", extended=True)
def real_proxy(binary):
    node = Node(binary, config=MESH).start()
    for name in ("api", "api2"):
        define(node, "service-defaults", name, Protocol="http")
    define(node, "service-splitter", "api", Splits=[
        {"Weight": 50}, {"Weight": 50, "Service": "api2"}])
    register(node, "web", 8080, 21000, [("db", 9000), ("api", 9001)])
    register(node, "db", 8081, 21001)
    register(node, "api", 8082, 21002)

    def troubleshoot(*words):
        return run(binary, "troubleshoot", *words,
                   f"-envoy-admin-endpoint={node.address}:19000").out

    def report(upstream):
        return troubleshoot("proxy", f"-upstream-envoy-id={upstream}")

    with Sidecar(node, "web", 0):
        until("both upstreams", lambda: troubleshoot("upstreams").endswith(
            "(2)\napi\ndb\n"), every=0.2)
        until("no problem", lambda: "connect explain" in report("db"))
        until("the split", lambda: '✓ Healthy endpoints for cluster "api.'
              in report("api"))
        contains(report("api"), '✓ Route for upstream "api" found')
        contains(report("api"), '! No healthy endpoints for cluster "api2.')
        node.put("/v1/agent/check/fail/service:db-sidecar-proxy")
        until("the failure", lambda: "! No healthy endpoints" in report("db"))


@test("troubleshoot ports reports open and closed ports")
def ports(binary):
    node = Node(binary).start()
    output = node.cli("troubleshoot", "ports").ok().out
    contains(output, f"TCP: Port 8500 on {node.address} is open.")
    contains(output, f"TCP: Port 8501 on {node.address} is closed")
    words = ("troubleshoot", "ports", f"-host={node.address}")
    equal(run(binary, *words, "-ports=8600").ok().out,
          f"TCP: Port 8600 on {node.address} is open.\n")
    contains(run(binary, *words, "-ports=8600,70000").err, "from 1 to 65535")


if __name__ == "__main__":
    main()
