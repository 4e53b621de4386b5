#!/usr/bin/env python3
"""Envoy extensions, rate limits and Envoy's metrics, with real traffic under
default-deny ACLs. The single arguments are in mesh_fields/extensions.py."""

import contextlib
import json
import re
import socket

from cluster import certificates
from guarded_mesh import SETTINGS, GuardedMesh, ManagedNode, recorder, responder
from mesh_fields.bootstrap import ZIPKIN
from node import DEADLINE, check, contains, equal, main, test, until
from proxies import answers, define, intend, register

HTTP2_SETTINGS = bytes([0, 0, 0, 4, 0, 0, 0, 0, 0])
CALLER = 'h:streamInfo():dynamicMetadata():get("consul")["service"]'


def extension(name, required=True, **arguments):
    return {"Name": f"builtin/{name}", "Required": required,
            "Arguments": arguments}


def lua(listener, value):
    return extension("lua", Listener=listener, Script=f"""
        function envoy_on_request(h) h:headers():add("x-lua", {value}) end""")


def authorizer(service, required=True, **target):
    return extension("ext-authz", required, Config={
        "StatusOnError": 417, service: {"Target": {"Timeout": "9s", **target}}})


def extend(mesh, *extensions, protocol="http", **fields):
    define(mesh.node, "service-defaults", "db", Protocol=protocol,
           EnvoyExtensions=extensions, **fields)


@test("an unsupported extension is accepted only for other Consul releases")
def other_release(binary):
    node = ManagedNode(binary, config=SETTINGS).start()
    for constraint, is_accepted in ("1.16", True), (">= 1.16", False):
        response = node.http("PUT", "/v1/config", {
            "Kind": "service-defaults", "Name": "db", "EnvoyExtensions": [{
                **extension("aws/lambda", ARN="a"),
                "ConsulVersion": constraint}]})
        equal(response.status == 200, is_accepted, response.text)


@test("a service's token cannot add a script, and finds the TLS port for xDS")
def service_token(binary, home):
    files = certificates(binary, home)["server"]
    node = ManagedNode(binary, config={
        **SETTINGS, "ports": {"grpc": -1, "grpc_tls": 8555},
        "tls": {"defaults": {key: files[key] for key in (
            "cert_file", "key_file")}}}).start()
    token = node.token_of("db")
    for item, status in ((lua("inbound", "1"), 403),
                         (authorizer("HttpService", URI="localhost:1"), 200)):
        listed = {"EnvoyExtensions": [item]}
        for path, body in (
                ("config", {"Kind": "service-defaults", **listed}),
                ("agent/service/register",
                 {"Connect": {"SidecarService": {"Proxy": listed}}})):
            equal(node.http("PUT", f"/v1/{path}", {"Name": "db", **body},
                            {"X-Consul-Token": token}).status, status, path)
    words = ("connect", "envoy", "-sidecar-for=db", "-bootstrap",
             f"-token={token}")
    contains(node.cli(*words).err, "-grpc-ca-file")
    bootstrap = node.cli(*words, f"-grpc-ca-file={files['ca_file']}").ok().out
    for text in '"port_value": 8555', "UpstreamTlsContext", "max_program_size":
        contains(bootstrap, text)


def check_lua(mesh):
    define(mesh.node, "proxy-defaults", "global", EnvoyExtensions=[
        lua("inbound", '"global"'), lua("outbound", '"out"')])
    # CVE-2023-2816: the extensions of db must not change the proxy of web.
    extend(mesh, lua("inbound", CALLER), lua("outbound", '"foreign"'))
    until("the scripts run in order", lambda: mesh.status() == 200
          and mesh.db.seen[-1].get_all("x-lua") == ["out", "global", "web"])
    define(mesh.node, "proxy-defaults", "global")
    extend(mesh, lua("inbound", "syntax error"))
    mesh.until_error("is closed")


def check_authorizer(mesh):
    def decide(request):
        return (200 if request.path == "/open" else 401), b""

    with responder("127.0.0.1", decide) as port:
        uri = f"127.0.0.1:{port}"
        extend(mesh, authorizer("HttpService", URI=uri))
        mesh.until_status(401)
        mesh.until_status(200, "/open")
    mesh.until_status(417, "/open")
    extend(mesh, authorizer("HttpService", False, URI=uri))
    mesh.until_status(200)
    extend(mesh, authorizer("HttpService", Service={"Name": "absent"}))
    mesh.until_error("is not an upstream")
    mesh.until_status(503)
    for service, required, status in (
            ("GrpcService", False, 200), ("GrpcService", True, 0),
            ("HttpService", False, 200), ("HttpService", True, 0)):
        extend(mesh, authorizer(service, required, URI=uri), protocol="tcp")
        mesh.until_status(status)


def check_access_log(mesh):
    with recorder("127.0.0.1", HTTP2_SETTINGS) as (port, received):
        extend(mesh, extension("otel-access-logging", Config={
            "Body": "saw %REQ(:PATH)%",
            "GrpcService": {"Target": {"URI": f"localhost:{port}"}}}))
        until("a record", lambda: mesh.status("/x") and b"saw /x" in received)


def check_override(mesh):
    define(mesh.node, "service-defaults", "web", EnvoyExtensions=[extension(
        "property-override", Patches=[{
            "ResourceFilter": {
                "ResourceType": "route", "TrafficDirection": "outbound",
                "Services": [{"Name": name}]},
            "Op": "add", "Path": "/request_headers_to_remove", "Value": [name]}
            for name in ("db", "other")])])
    until("a removed header", lambda: mesh.status(db="1", other="1") == 200
          and "db" not in mesh.db.seen[-1])
    equal(mesh.db.seen[-1]["other"], "1")


def check_rate_limits(mesh):
    extend(mesh, RateLimits={"InstanceLevel": {
        "RequestsPerSecond": 1,
        "Routes": [{"PathPrefix": "/bulk", "RequestsPerSecond": 1000}]}})
    mesh.until_status(429)
    equal({mesh.status("/bulk") for _ in range(10)}, {200})
    intend(mesh.node, "web", "db", "deny")
    mesh.until_status(403, "/bulk")


@test("extensions and rate limits act on traffic", extended=True)
def traffic(binary, home):
    with GuardedMesh(binary, home) as mesh:
        intend(mesh.node, "web", "db", "allow")
        mesh.start_envoys()
        check_lua(mesh)
        contains(mesh.envoys["db"].ask_admin("/server_info"), "Immediate")
        check_authorizer(mesh)
        check_access_log(mesh)
        check_override(mesh)
        check_rate_limits(mesh)


@contextlib.contextmanager
def statsd(node, port):
    with socket.socket(type=socket.SOCK_DGRAM) as sink:
        sink.bind((node.address, port))
        sink.settimeout(DEADLINE)
        yield sink


def has_line(text, start, *parts):
    return any(line.startswith(start) and all(part in line for part in parts)
               for line in text.splitlines())


@test("metrics have Consul's names and labels, and spans reach Zipkin",
      extended=True)
def telemetry(binary, home):
    with GuardedMesh(binary, home) as mesh:
        node = mesh.node
        port, spans = mesh.enter_context(recorder(node.address))
        zipkin = {"name": "zipkin", "load_assignment": {
            "cluster_name": "zipkin", "endpoints": [{"lb_endpoints": [{
                "endpoint": {"address": {"socket_address": {
                    "address": node.address, "port_value": port}}}}]}]}}
        upstreams = [("db", 9191), ("rpc", 9192, {
            "Config": {"protocol": "grpc"}})]
        register(node, "web", 8081, 21001, upstreams, {"Config": {
            "envoy_prometheus_bind_addr": f"{node.address}:9102",
            "envoy_stats_bind_addr": f"{node.address}:9103",
            "envoy_statsd_url": f"udp://{node.address}:8125",
            "envoy_dogstatsd_url": f"udp://{node.address}:8126",
            "envoy_stats_tags": ["team=a"],
            "envoy_stats_flush_interval": "500ms", "envoy_tracing_json": ZIPKIN,
            "envoy_extra_static_clusters_json": json.dumps(zipkin)}})
        intend(node, "web", "db", "allow")
        mesh.start_envoys()
        until("a span", lambda: mesh.status(**{"x-client-trace-id": "mine"})
              == 200 and b"mine" in spans)
        answers(node, 9192, "/Shop/Buy", **{"content-type": "application/grpc"})
        metrics = answers(node, 9102, "/metrics")
        for line in (
                ("envoy_cluster_upstream_rq_total{", 'consul_service="db"',
                 'consul_destination_service="db"', 'envoy_cluster_name="db"',
                 'consul_destination_target="db.default.dc1"',
                 'consul_source_service="web"',
                 'consul_source_datacenter="dc1"'),
                ("envoy_http_downstream_rq_total{",
                 'consul_upstream_service="db"',
                 'consul_upstream_datacenter="dc1"'),
                ("envoy_cluster_grpc_", "Buy",
                 'consul_destination_service="rpc"')):
            check(has_line(metrics, *line), f"a metric with {line}")
        equal(re.findall(r"envoy_(?:cluster|http)\w*_dc1_", metrics), [])
        contains(answers(node, 9103, "/stats"), "http.upstream.db.default.")
        equal(answers(node, 9103, "/config_dump"), "")
        for sink_port, text in (8125, b"envoy."), (8126, b"team:a"):
            with statsd(node, sink_port) as sink:
                # Envoy adds no tags to the few metrics of its start-up.
                until(f"a metric with {text}", every=0,
                      condition=lambda s=sink, t=text: t in s.recv(65536))


if __name__ == "__main__":
    main()
