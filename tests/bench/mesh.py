#!/usr/bin/env python3
"""Measures how an agent bears a thousand proxies, and the built-in proxy beside
Envoy."""

import argparse
import pathlib
import struct
import time
from collections.abc import Iterator

from measuring import (
    MANY_CLIENTS,
    delays_ms,
    main,
    p99,
    receive_timed,
    show,
    timed,
    until_quiet,
    wrk,
)

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from builds import running
from node import Node, equal, resident_bytes, until
from proxies import Proxy, Sidecar, answers, register

PROXIES = 1000
TYPE = "type.googleapis.com/envoy."
CLUSTERS = TYPE + "config.cluster.v3.Cluster"
ENDPOINTS = TYPE + "config.endpoint.v3.ClusterLoadAssignment"
LISTENERS = TYPE + "config.listener.v3.Listener"
SECRETS = TYPE + "extensions.transport_sockets.tls.v3.Secret"
DATA, HEADERS, SETTINGS, WINDOW_UPDATE = 0, 1, 4, 8  # RFC 9113, section 6


def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return (len(payload).to_bytes(3, "big")
            + struct.pack(">BBI", kind, flags, stream) + payload)


def field(number: int, value: str | bytes) -> bytes:
    """Writes a field of protobuf that is shorter than 128 bytes."""
    raw = value.encode() if isinstance(value, str) else value
    return bytes([number << 3 | 2, len(raw)]) + raw


def fields_of(message: bytes) -> Iterator[tuple[int, bytes]]:
    """Reads a message that has only texts and messages."""
    at = 0
    while at < len(message):
        number, size, shift = message[at] >> 3, 0, 0
        while shift == 0 or message[at] & 0x80:
            at += 1
            size |= (message[at] & 0x7F) << shift
            shift += 7
        yield number, message[at + 1:at + 1 + size]
        at += 1 + size


class Stream:
    """One proxy's stream of ADS, in the delta dialect. It asks for what Envoy
    would, and takes everything."""

    def __init__(self, node: Node, proxy: str) -> None:
        self.client = timed(node.connect(8502))
        self.frames = self.messages = b""
        self.told: dict[str, float] = {}  # when, by the type
        headers = {":method": "POST", ":scheme": "http", ":authority": "agent",
                   ":path": "/envoy.service.discovery.v3.AggregatedDiscovery"
                            "Service/DeltaAggregatedResources",
                   "content-type": "application/grpc"}
        room = (1 << 30).to_bytes(4, "big")
        self.client.sendall(
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
            + frame(SETTINGS, 0, 0, b"\0\4" + room)
            + frame(WINDOW_UPDATE, 0, 0, room) + frame(HEADERS, 4, 1, b"".join(
                b"\0" + field(0, name)[1:] + field(0, value)[1:]
                for name, value in headers.items())))
        self.send(field(1, field(1, proxy)) + field(2, CLUSTERS))

    def send(self, message: bytes) -> None:
        self.client.sendall(frame(
            DATA, 0, 1, struct.pack(">BI", 0, len(message)) + message))

    def read(self) -> None:
        got, when = receive_timed(self.client)
        self.frames += got
        while len(self.frames) >= (
                end := 9 + int.from_bytes(self.frames[:3], "big")):
            if self.frames[3] == DATA:
                self.messages += self.frames[9:end]
            self.frames = self.frames[end:]
        while len(self.messages) >= (
                end := 5 + int.from_bytes(self.messages[1:5], "big")):
            self.take(list(fields_of(self.messages[5:end])), when)
            self.messages = self.messages[end:]

    def take(self, response: list[tuple[int, bytes]], when: float) -> None:
        kind, nonce = dict(response)[4].decode(), dict(response)[5]
        self.send(field(2, kind) + field(6, nonce))
        if not self.told:
            names = [dict(fields_of(one))[3]
                     for number, one in response if number == 2]
            self.send(field(2, ENDPOINTS) + b"".join(
                field(3, one) for one in names if one != b"local_app"))
            self.send(field(2, SECRETS) + field(3, "leaf") + field(3, "roots"))
            self.send(field(2, LISTENERS))
        self.told[kind] = when


def proxies(options: argparse.Namespace) -> None:
    """Each proxy stands for a service of its own, and all call db."""
    node = Node(options.bin, config=MANY_CLIENTS)
    node.define("grpc", {"limits": {"grpc_max_conns_per_client": 0}})
    node.start()
    register(node, "db", 8080, 21000)
    for i in range(PROXIES):
        register(node, f"web{i}", 8081, 22000 + i, [("db", 9191)])
    time.sleep(13)  # until the agent has given back what it does not need
    memory = []
    streams: list[Stream] = []

    def settle() -> None:
        until_quiet([one.client for one in streams],
                    lambda i: streams[i].read())

    def arrivals() -> list[float]:
        for one in streams:
            one.told[ENDPOINTS] = 0
        settle()
        equal(sum(one.told[ENDPOINTS] > 0 for one in streams), PROXIES)
        return [one.told[ENDPOINTS] for one in streams]

    def are_configured() -> bool:
        until_quiet([one.client for one in streams],
                    lambda i: streams[i].read(), 0.1)
        return all(len(one.told) == 4 for one in streams)

    for first in range(0, PROXIES, 50):
        streams += [Stream(node, f"web{i}-sidecar-proxy")
                    for i in range(first, first + 50)]
        until("they are configured", are_configured)
        memory.append(node.rss())
    # The first ones also bring in the code that all of them need.
    show("memory of one more idle proxy",
         [(memory[-1] - memory[0]) / 1024 / (PROXIES - 50)], "KiB")
    delays, work = [], []
    for i in range(options.rounds):
        began = node.cpu_seconds()
        delays.append(p99(delays_ms(lambda word=("fail", "pass")[i % 2]: (
            node.put(f"/v1/agent/check/{word}/service:db-sidecar-proxy")),
            arrivals)))
        work.append((node.cpu_seconds() - began) * 1e6 / PROXIES)
    show("from a change until 99 % are told", delays, "ms")
    show("CPU for each proxy and change", work, "us")


def beside_envoy(options: argparse.Namespace) -> None:
    """Requests to nginx pass two proxies of one kind. Both kinds have the same
    certificates, and one thread for connections."""
    node = Node(options.bin, config=MANY_CLIENTS).start()
    settings = pathlib.Path(node.home, "nginx.conf")
    settings.write_text(
        f"daemon off; master_process off; pid {node.home}/pid; events {{}} "
        "http { access_log off; keepalive_requests 100000000; server { "
        f"listen {node.address}:8080; return 200 {'x' * 64}; }} }}")
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001, [("db", 9191)])
    kinds = {
        "built-in": lambda name, _: Proxy(
            node, "proxy", f"-sidecar-for={name}", PRAETOR_LOOPS="1"),
        "Envoy": lambda name, number: Sidecar(node, name, number)}
    found: dict[str, list[tuple[float, ...]]] = {name: [] for name in kinds}
    with running("nginx", "-c", settings, "-e", "stderr",
                 log=node.home / "nginx.log"):
        for _ in range(options.rounds):
            for name, start in kinds.items():
                with start("db", 0) as db, start("web", 1):
                    until("an answer", lambda: answers(node, 9191))
                    found[name].append((
                        *wrk(f"http://{node.address}:9191/", 64),
                        resident_bytes(db.process.pid) / 2**20))
    for i, what in enumerate(("requests a second", "p99, ms", "memory, MiB")):
        for name, rounds in found.items():
            show(f"{name}: {what}", [one[i] for one in rounds])


if __name__ == "__main__":
    main(proxies, beside_envoy)
