#!/usr/bin/env python3
"""Consul's security advisories about the memory and the connections that a
client without a token can use up. See docs/reference/advisories.md."""

import contextlib
import http.client
import re
import select

from advisories import start_with_acls
from node import (
    DEADLINE,
    HTTP_PORT,
    Node,
    check,
    equal,
    is_closed,
    main,
    megabytes,
    random_address,
    read_answer,
    test,
    until,
)
from peers import (
    DATA,
    END_HEADERS,
    END_STREAM,
    HEADERS,
    PREFACE,
    SETTINGS,
    frame,
    literal,
)

MB = 1 << 20
SERVER_PORT = 8300
GRPC_PORT = 8502
GROWTH_MAX = 48 * MB
# Together about twice GROWTH_MAX, so that a cache that stores them all fails.
PADDING = "a" * 48_000
REQUESTS = 2000


@contextlib.contextmanager
def bounded_memory(node):
    before = node.rss()
    yield
    growth = node.rss() - before
    check(growth < GROWTH_MAX, f"the agent grew by {megabytes(growth)}")


def send_distinct(node, method, path, body="", repeats=1):
    """Sends requests that differ in a long value, which replaces each "@"."""
    client = http.client.HTTPConnection(node.address, HTTP_PORT, DEADLINE)
    with contextlib.closing(client):
        for number in range(REQUESTS):
            value = f"{number}{PADDING}"
            for _ in range(repeats):
                client.request(method, path.replace("@", value),
                               body.replace("@", value))
                response = client.getresponse()
                response.read()
                check(response.status < 500, f"status {response.status}")


def check_limit_per_address(node, port):
    """Checks that the agent closes a part of 300 connections of one address
    before any timeout, which would close the first connection too."""
    source = random_address()
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(node.connect(port, source))
                   for _ in range(300)]
        other = stack.enter_context(node.connect(port, random_address()))
        until("the last connection is closed",
              lambda: is_closed(clients[-1], 0.01))
        check(not is_closed(clients[0], 0.2),
              "300 connections of one address were kept until their timeout")
        check(not is_closed(other, 0.2), "another address was rejected")
        check(is_closed(other), "a silent connection stays open")


def upload_without_end(node, method, path, token):
    """Sends chunks until the agent responds, and returns the status."""
    with node.connect() as client:
        client.sendall(f"{method} {path} HTTP/1.1\r\nHost: localhost\r\n"
                       f"X-Consul-Token: {token}\r\n"
                       "Transfer-Encoding: chunked\r\n\r\n".encode())
        with contextlib.suppress(OSError):
            for _ in range(512):
                if select.select([client], [], [], 0)[0]:
                    break
                client.sendall(b"10000\r\n" + b" " * 0x10000 + b"\r\n")
        return read_answer(client)[0]


def xds_request(proxy):
    """Returns the HTTP/2 frames that ask for the clusters of a proxy."""
    def field(number, content):
        return bytes([number << 3 | 2, len(content)]) + content

    headers = b"".join(literal(name, value) for name, value in (
        (b":method", b"POST"), (b":scheme", b"http"),
        (b":authority", b"localhost"),
        (b":path", (b"/envoy.service.discovery.v3.AggregatedDiscoveryService/"
                   b"DeltaAggregatedResources")),
        (b"content-type", b"application/grpc"), (b"te", b"trailers")))
    message = field(1, field(1, proxy)) + field(
        2, b"type.googleapis.com/envoy.config.cluster.v3.Cluster")
    return (PREFACE + frame(SETTINGS, 0, 0)
            + frame(HEADERS, END_HEADERS, 1, headers)
            + frame(DATA, 0, 1, len(message).to_bytes(5, "big") + message))


@test("CVE-2020-7219: by default the server port limits the connections of one "
      "address, and closes silent ones")
def server_connections(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home, config={
        "limits": {"rpc_handshake_timeout": "10s"}}).start()
    check_limit_per_address(node, SERVER_PORT)


@test("CVE-2020-13250: distinct ?cached queries use bounded memory")
def cached_queries(binary):
    node = start_with_acls(binary).node
    with bounded_memory(node):
        send_distinct(node, "GET", "/v1/health/service/web?cached&note=@")


@test("CVE-2020-13250: distinct queries that are repeated use bounded memory")
def repeated_queries(binary):
    node = start_with_acls(binary).node
    with bounded_memory(node):
        send_distinct(node, "GET", "/v1/health/service/web?note=@", repeats=2)


@test("CVE-2025-11374, CVE-2025-11375, CVE-2026-19113, CVE-2026-105626: every "
      "route rejects a body without end")
def endless_bodies(binary):
    root = start_with_acls(binary)
    paths = root.get("/v1/openapi.json")["paths"]
    check(len(paths) > 100, "the OpenAPI document lists the routes")
    with bounded_memory(root.node):
        for template, operations in paths.items():
            path = re.sub(r"\{\w+\}", "x", template)
            for method in operations:
                status = upload_without_end(root.node, method.upper(), path, "")
                check(400 <= status < 500, f"{method} {path}: {status}")
        for path in ("/v1/kv/x", "/v1/event/fire/x", "/v1/txn", "/v1/config",
                     "/v1/agent/service/register", "/v1/agent/check/update/x"):
            equal(upload_without_end(root.node, "PUT", path, root.token), 413,
                  f"status of {path} with a token")


@test("CVE-2026-15972: by default the gRPC port limits the connections of one "
      "address, and closes silent ones")
def grpc_connections(binary):
    check_limit_per_address(Node(binary).start(), GRPC_PORT)


@test("CVE-2026-15972: the gRPC port closes a connection whose only call was "
      "rejected")
def rejected_grpc_call(binary):
    node = start_with_acls(binary).node
    with node.connect(GRPC_PORT) as client:
        client.sendall(xds_request(b"unknown"))
        received = b""
        trailers = frame(HEADERS, END_HEADERS | END_STREAM, 1)[3:]  # any length
        while trailers not in received:
            more = client.recv(65536)
            check(more, "the connection ended before the call")
            received += more
        check(is_closed(client), "the connection stays open without a call")


@test("CVE-2026-19014: authorize requests for distinct targets use bounded "
      "memory")
def authorize_targets(binary):
    node = Node(binary, config={"http_config": {"use_cache": False}}).start()
    uri = node.get("/v1/agent/connect/ca/leaf/web")["ServiceURI"]
    with bounded_memory(node):
        send_distinct(node, "POST", "/v1/agent/connect/authorize",
                      f'{{"Target": "@", "ClientCertURI": "{uri}"}}')


@test("HCSEC-2026-25: reads of the CA roots with distinct tokens use bounded "
      "memory")
def roots_with_tokens(binary):
    node = start_with_acls(binary, http_config={"use_cache": False}).node
    with bounded_memory(node):
        send_distinct(node, "GET", "/v1/agent/connect/ca/roots?token=@")


if __name__ == "__main__":
    main()
