#!/usr/bin/env python3
"""OpenTelemetry's variables, prefix_filter, timers and DogStatsD."""

import contextlib
import http.server
import socket
import threading
import time

from node import (
    DEADLINE,
    Node,
    check,
    contains,
    equal,
    main,
    random_address,
    test,
    until,
)

ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT"
PROMETHEUS = {"prometheus_retention_time": "1m"}


@contextlib.contextmanager
def collector(status=200, retry_after=None):
    """Yields its URL, and a list of the path and time of each request."""
    requests = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            requests.append((self.path, time.monotonic()))
            self.send_response(status)
            if retry_after:
                self.send_header("Retry-After", retry_after)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass

    with http.server.HTTPServer((random_address(), 4318), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://{server.server_address[0]}:4318", requests
        server.shutdown()


def start(binary, environment=None, **telemetry):
    node = Node(binary, config={"telemetry": {
        "trace_slower_than": "0s", **PROMETHEUS, **telemetry}})
    node.environment = environment or {}
    return node.start()


def scrape(node):
    return node.http("GET", "/v1/agent/metrics?format=prometheus").ok().text


def is_tracing(node):
    return "consul_traces_sent_spans" in scrape(node)


@test("variables that are meant for another program are a warning")
def foreign(binary):
    with collector() as (url, _):
        for environment in (
                {ENDPOINT: "localhost:4317"},
                {ENDPOINT: url, "OTEL_EXPORTER_OTLP_PROTOCOL": "grpc"},
                {ENDPOINT: url, "OTEL_EXPORTER_OTLP_HEADERS": "a b=secret"},
                {ENDPOINT: url, "OTEL_TRACES_EXPORTER": "zipkin"}):
            node = start(binary, environment)
            contains(node.log(), "OTEL_EXPORTER_OTLP variables are ignored")
            check(not is_tracing(node), f"traces with {environment}")
            node.kill()
        check(is_tracing(start(binary, {
            ENDPOINT: url, "OTEL_TRACES_EXPORTER": "zipkin, otlp"})), "traces")


@test("two variables turn traces off, also those that a file asks for")
def disabled(binary):
    with collector() as (url, _):
        for name, value in (("OTEL_SDK_DISABLED", "TRUE"),
                            ("OTEL_TRACES_EXPORTER", "none")):
            node = start(binary, {name: value, ENDPOINT: url})
            check(not is_tracing(node), f"traces with {name}")
            node = start(binary, {name: value}, otlp_endpoint=url)
            check(not is_tracing(node), f"traces with {name} and a file")
            contains(node.log(), f"{name} disables tracing")


@test("the endpoint for traces wins, and no path is appended to it")
def traces_endpoint(binary):
    with collector() as (url, requests):
        start(binary, {ENDPOINT: "localhost:4317",
                       "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": url + "/in?a=b"})
        equal(until("a request", lambda: requests)[0][0], "/in?a=b", "path")


@test("a collector is not called again before its Retry-After is over")
def throttled(binary):
    with collector(429, "7") as (url, requests):
        start(binary, {ENDPOINT: url})
        until("a second request", lambda: len(requests) > 1)
        pause = requests[1][1] - requests[0][1]
        check(pause > 6.5, f"the pause was {pause:.1f} s")


@test("the longest rule of prefix_filter wins, and a block wins a tie")
def prefix_filter(binary):
    text = scrape(start(binary, prefix_filter=[
        "+consul.raft", "-consul.raft.is_", "-consul.state",
        "+consul.state.nodes", "-consul.agent", "+consul.agent"]))
    for name, is_shown in (("raft_applied_index", True),
                           ("raft_is_leader", False), ("state_nodes", True),
                           ("state_services", False), ("agent_checks", False)):
        equal(f"consul_{name} " in text, is_shown, name)


@test("Prometheus gets the times of HTTP requests and DNS queries")
def timers(binary):
    node = start(binary)
    node.put("/v1/kv/a", "1")
    node.http("BREW", "/v1/kv/a")
    node.dns("consul.service.consul")
    node.dns("1.0.0.127.in-addr.arpa", "PTR", over_tcp=True)
    text = scrape(node)
    contains(text, 'consul_api_http_count{method="PUT",path="v1_kv_"} 1\n')
    contains(text, 'method="GET",path="v1_status_leader",quantile="0.5"} ')
    equal(text.count("# TYPE consul_api_http summary"), 1, "declarations")
    check("BREW" not in text, "a client chooses the labels")
    contains(text, "consul_dns_domain_query_count ")
    contains(text, "consul_dns_ptr_query_count 1\n")


@test("DogStatsD may be a Unix socket, which may appear after the start")
def dogstatsd(binary, home):
    node = start(binary, dogstatsd_addr=f"unix://{home}/socket")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as receiver:
        receiver.bind(str(home / "socket"))
        receiver.settimeout(DEADLINE)
        node.put("/v1/kv/a", "1")
        contains(receiver.recv(4096).decode(), "consul.")


main()
