#!/usr/bin/env python3
"""What happens to a client that holds too much memory, and to the others."""

import contextlib
import itertools
import select
import socket

from costly_requests import REGISTER, names
from floods import (
    EMPTY_METADATA,
    GRPC_PORT,
    MIB,
    grpc_calls,
    http_request,
    peak_mib,
)
from node import Node, check, contains, equal, main, run, test, until
from pod_streams import (
    ENDPOINTS,
    NODE,
    RESOURCE_EXHAUSTED,
    ROOT,
    SERVER,
    Fleet,
    Pod,
    gauge,
    register,
    sidecar,
    token_for,
)
from stalled_target import stalled_target


def start(binary, home, **limits):
    return Node(binary, "-server", "-bootstrap-expect=1", data_dir=home / "s",
                config=SERVER | {"limits": limits}).start()


def team(node, name):
    return {"X-Consul-Token": token_for(node, name)["SecretID"]}


def until_finding(node, text):
    until(f"doctor says {text!r}", lambda: text in node.http(
        "GET", "/v1/agent/doctor", headers=ROOT).text)


def count_reset(connections):
    poll = select.poll()
    for connection in connections:
        poll.register(connection, select.POLLHUP)
    return len(poll.poll(0))


@test("stalled readers are disconnected, and their token's others are served")
def stalled_readers(binary, home):
    server = start(binary, home, client_memory_mb=64)
    client = Node(binary, "-node=client", f"-retry-join={server.address}",
                  config=SERVER | {"limits": {"client_memory_mb": 64}},
                  data_dir=home / "c").start()
    for name in names(14):
        server.put(f"/v1/kv/{name}", bytes(500_000), headers=ROOT)
    for node in server, client:
        with contextlib.ExitStack() as stack:
            readers = [stack.enter_context(node.connect()) for _ in range(10)]
            for number, reader in enumerate(readers):
                server.put("/v1/kv/version", str(number), headers=ROOT)
                reader.sendall(
                    http_request("GET", "/v1/kv/?recurse", "", "root"))
                equal(reader.recv(12, socket.MSG_WAITALL), b"HTTP/1.1 200")
            equal(len(node.get("/v1/kv/?recurse", headers=ROOT)), 15)
            until("the first is reset",
                  lambda first=readers[:1]: count_reset(first))
            equal(count_reset(readers[-1:]), 0)
        until("the memory is released", lambda node=node: (
            gauge(node, "client_memory.bytes") < 32 * MIB))
    until_finding(server, "its requests are canceled")


@test("gRPC metadata that the agent does not use takes no memory")
def metadata(binary, home):
    node = start(binary, home)
    before = peak_mib(node)
    calls = grpc_calls("/hashicorp.consul.dns.DNSService/Query", "", [],
                       EMPTY_METADATA)
    ping = bytes([0, 0, 8, 6, 0, 0, 0, 0, 0]) + b"complete"
    with contextlib.ExitStack() as stack:
        for _ in range(8):
            connection = stack.enter_context(node.connect(GRPC_PORT))
            connection.sendall(calls + ping)
            until("the ping's response", lambda connection=connection: (
                b"complete" in connection.recv(4096)))
    check(peak_mib(node) < before + 24, f"{peak_mib(node)} MiB")


@test("a token's newest xDS streams are closed, and the others go on")
def streams(binary, home):
    node = start(binary, home, memory_per_client_mb=8)
    fleet = Fleet()

    def connect(name, token, host):
        pod = fleet.connect(Pod(name, token, host), node)
        fleet.until("a response", [pod],
                    lambda pod: pod.is_configured() or pod.status)
        return pod

    survivors = []
    for name, host in ("shop", NODE), ("bank", ""):
        token = token_for(node, name)["SecretID"]
        proxy = sidecar(name, name, "127.0.0.10", names(150))
        register(node, proxy)
        proxy["Name"] = proxy.pop("Service")
        node.put(REGISTER, proxy, headers=ROOT)
        pods = [connect(name, token, host) for _ in range(40)]
        fleet.expect_status(RESOURCE_EXHAUSTED, pods[-1])
        survivors.append(pods[0])
    register(node, sidecar("added", "n0", "127.0.0.77"))
    fleet.expect(ENDPOINTS, "127.0.0.77", *survivors)
    until_finding(node, "xDS streams are closed")


@test("probes above the limit are postponed, also after a restart")
def probes(binary, home):
    node = start(binary, home, memory_per_client_mb=16)
    before = peak_mib(node)

    def add(name, path, count, status):
        node.put(REGISTER, {"Name": name, "Checks": count * [{
            "HTTP": f"http://{target}{path}", "ExpectBody": "ready",
            "Interval": "1s", "Timeout": "1h", "Status": status}]},
            headers=team(node, name))

    with stalled_target() as target:
        add("shop", "/", 100, "passing")
        for neighbour in "bank", "mail":
            until_finding(node, "its health checks run late")
            add(neighbour, "/ready", 1, "critical")
            until("no check is critical", lambda: not node.get(
                "/v1/agent/checks?filter=Status==critical", headers=ROOT))
            check(peak_mib(node) < before + 60, f"{peak_mib(node)} MiB")
            node.restart()


@test("a token's registrations are limited in bytes, and stored ones stay")
def registrations(binary, home):
    node = start(binary, home, memory_per_client_mb=4)
    shop = team(node, "shop")

    def add(number):
        return node.http("PUT", REGISTER, {
            "Name": "shop", "ID": f"s{number}",
            "Check": {"TTL": "1h", "Notes": "n" * 200_000}}, shop)

    count = next(number for number in itertools.count()
                 if number == 20 or add(number).status == 429)
    contains(add(count).text, "limits.memory_per_client_mb")
    node.put("/v1/agent/service/deregister/s0", headers=shop)
    add(count).ok()
    node.define("z", {"limits": {"memory_per_client_mb": 1}})
    node.restart()
    equal(len(node.get("/v1/agent/services", headers=ROOT)), count)
    add(1).ok()
    equal(node.http("PUT", "/v1/agent/check/register", {
        "Name": "c", "ServiceID": "s1", "TTL": "1h"}, shop).status, 429)
    node.put("/v1/agent/service/maintenance/s1?enable=true", headers=shop)
    node.put(REGISTER, {"Name": "bank"}, headers=team(node, "bank"))
    node.define("z", {"limits": {"memory_per_client_mb": 8}})
    node.put("/v1/agent/reload", headers=ROOT)
    until("the raised limit", lambda: add(0).status == 200)


@test("limits that no client could work with are rejected")
def invalid_limits(binary, home):
    for setting, value in ("client_memory_mb", 1), ("memory_per_client_mb", 0):
        (home / "a.hcl").write_text(
            f'data_dir = "a" bind_addr = "127.0.0.1" '
            f"limits {{ {setting} = {value} }}")
        contains(run(binary, "validate", home / "a.hcl").err,
                 f"limits.{setting}")


if __name__ == "__main__":
    main()
