#!/usr/bin/env python3
"""xDS streams are authorized when they begin and for as long as they last."""

import contextlib
import struct

from node import Node, check, equal, main, test, until
from pod_streams import ENDPOINTS, Fleet, Pod, register, sidecar
from proxies import MESH
from xds_stream import (
    LISTENER,
    PERMISSION_DENIED,
    SECRET,
    UNAUTHENTICATED,
    Stream,
)

ROOT = {"X-Consul-Token": "root"}
CONFIG = {**MESH, "acl": {"enabled": True, "default_policy": "deny",
                          "tokens": {"master": "root", "agent": "root"}}}
READ = '''service_prefix "" { policy = "read" }
  node_prefix "" { policy = "read" }'''
WRITE = READ + ' service "web" { policy = "write" }'


def agents(binary, home):
    server = Node(binary, "-node=server", config=CONFIG).start()
    client = Node(binary, f"-retry-join={server.address}", "-node=client",
                  config=CONFIG, data_dir=home).start()
    for node in server, client:
        node.put("/v1/agent/service/register", {
            "Name": "web", "Port": 8080, "Connect": {"SidecarService": {}}},
            headers=ROOT)
    return server, client


def token_with(server, name, rules):
    policy = server.put("/v1/acl/policy", {"Name": name, "Rules": rules},
                        headers=ROOT).json()
    token = server.put("/v1/acl/token", {"Policies": [{"Name": name}]},
                       headers=ROOT).json()
    return token, policy


def narrow(server, policy):
    server.put(f"/v1/acl/policy/{policy['ID']}",
               {"Name": policy["Name"], "Rules": READ}, headers=ROOT)


@test("a call without the permission ends at once, and many do not flood the "
      "log")
def denied(binary, home):
    server, client = agents(binary, home)
    reader, _ = token_with(server, "reader", READ)
    services = [f"s{number}" for number in range(500)]
    for node in server, client:
        for _ in range(20):
            for token, request, status in (
                    ("unknown", (SECRET, "leaf"), UNAUTHENTICATED),
                    ("unknown", (LISTENER, *services), UNAUTHENTICATED),
                    ("", (SECRET, "leaf"), PERMISSION_DENIED),
                    ("", (LISTENER, *services), PERMISSION_DENIED),
                    (reader["SecretID"], (SECRET, "leaf"), PERMISSION_DENIED)):
                with Stream(node, token) as stream:
                    equal(stream.subscribe(*request).next(), status)
        lines = node.log().count("agent.envoy: ") - node.log().count(
            "Proxy is connected")
        check(lines < 100, f"{lines} lines in the log")


@test("a stream ends when its token is deleted or narrowed")
def revoked(binary, home):
    server, client = agents(binary, home)
    with contextlib.ExitStack() as stack:
        streams = []

        def begin(name, status):
            token, policy = token_with(server, name, WRITE)
            for node in server, client:
                stream = stack.enter_context(Stream(node, token["SecretID"]))
                check(b"PRIVATE KEY" in stream.subscribe(SECRET, "leaf").next(),
                      "a key")
                streams.append((stream, status))
            return token, policy

        token, _ = begin("deleted", UNAUTHENTICATED)
        server.http("DELETE", f"/v1/acl/token/{token['AccessorID']}",
                    headers=ROOT).ok()
        narrow(server, begin("narrowed", PERMISSION_DENIED)[1])
        for stream, status in streams:
            equal(stream.next(), status)


@test("nothing is sent to a stream whose token has just been narrowed")
def before_each_response(binary, home):
    server, client = agents(binary, home)
    for node, name in (server, "first"), (client, "second"):
        token, policy = token_with(server, name, WRITE)
        with Stream(node, token["SecretID"]) as stream:
            check(b"public" in stream.subscribe(LISTENER).next(), "a listener")
            narrow(server, policy)
            equal(stream.subscribe(SECRET, "leaf").next(), PERMISSION_DENIED)


@test("sidecars follow a deploy only for as long as their own tokens permit")
def deploy(binary, home):
    server, client = agents(binary, home)
    client.put("/v1/agent/service/register", {
        "Name": "web", "Port": 8080, "Connect": {"SidecarService": {"Proxy": {
            "Upstreams": [{"DestinationName": "db", "LocalBindPort": 9191}]}}}},
        headers=ROOT)
    fleet = Fleet()
    grants = [token_with(server, f"p{number}", WRITE) for number in range(4)]
    kept, deleted, narrowed, blinded = pods = [
        fleet.connect(Pod("web-sidecar-proxy", token["SecretID"]), client)
        for token, _ in grants]

    def replace(number, *followers):
        register(server, sidecar("db", "db", f"127.7.7.{number}"))
        fleet.expect(ENDPOINTS, f"127.7.7.{number}", *followers)

    for number in range(1, 5):
        replace(number, *pods)
    server.http("DELETE", f"/v1/acl/token/{grants[1][0]['AccessorID']}",
                headers=ROOT).ok()
    narrow(server, grants[2][1])
    server.put(f"/v1/acl/policy/{grants[3][1]['ID']}", {
        "Name": "p3", "Rules": WRITE + ' node_prefix "n1" { policy = "deny" }'},
        headers=ROOT)
    replace(5, kept)
    fleet.expect_status(UNAUTHENTICATED, deleted)
    fleet.expect_status(PERMISSION_DENIED, narrowed)
    fleet.until("the hidden instance is gone", [blinded],
                lambda pod: not pod.has(ENDPOINTS, "127.7.7.4"))
    equal([pod.has(ENDPOINTS, "127.7.7.5") for pod in pods],
          [True, False, False, False], "who has the new instance")
    replace(6, kept)


@test("requests that are not authorized yet hold bounded memory")
def unfinished_requests(binary):
    node = Node(binary, config=CONFIG).start()
    before = node.rss()
    with contextlib.ExitStack() as stack:
        for _ in range(80):
            with contextlib.suppress(ConnectionError):
                stack.enter_context(Stream(node, "")).send(
                    struct.pack(">BI", 0, 4 << 20) + bytes(3 << 20))
        until("connections are closed",
              lambda: "unauthorized requests exceed" in node.log())
        grown = (node.rss() - before) >> 20
        check(grown < 160, f"{grown} MiB for 240 MiB of requests")


if __name__ == "__main__":
    main()
