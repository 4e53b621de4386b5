#!/usr/bin/env python3
"""Measures what following changes costs, and what remembering them costs."""

import argparse
import socket
import tempfile
import threading
import time

from measuring import (
    MANY_CLIENTS,
    delays_ms,
    main,
    receive_timed,
    show,
    timed,
    until_quiet,
    wrk,
)

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from node import Node, equal, text64
from packages import keep_until_exit

KEYS = 10_000
EVENTS = "Accept: text/event-stream\r\n"


def with_keys(binary: str) -> Node:
    node = Node(binary, "-server", "-bootstrap", config=MANY_CLIENTS,
                data_dir=keep_until_exit("praetor-bench-")).start()
    for first in range(0, KEYS, 50):
        node.put("/v1/txn", [
            {"KV": {"Verb": "set", "Key": f"app/{i}",
                    "Value": text64(f"{i:0100}")}}
            for i in range(first, first + 50)])
    change(node)  # so that this key has the index of the prefix
    return node


def change(node: Node) -> None:
    node.put("/v1/kv/app/0", f"{time.time_ns():0100}")


def ask(client: socket.socket, target: str, headers: str = "") -> None:
    client.sendall(
        f"GET {target} HTTP/1.1\r\nHost: a\r\n{headers}\r\n".encode())


class Crowd:
    """Clients that follow the prefix app/ by events, or by blocking queries."""

    def __init__(self, node: Node, count: int, query: str = "") -> None:
        self.node = node
        self.query = query
        self.clients = [timed(node.connect()) for _ in range(count)]
        self.bytes = self.events = 0
        self.arrivals = [0.0] * count
        for one in self.clients if not query else ():
            ask(one, "/v1/changes?prefix=app/", EVENTS)
        self.wait_again()
        self.bytes = 0

    def wait_again(self) -> None:
        index = self.node.http("GET", "/v1/kv/app/0").index
        for one in self.clients if self.query else ():
            ask(one, f"/v1/kv/{self.query}&index={index}")
        self.settle()

    def read(self, i: int) -> None:
        got, self.arrivals[i] = receive_timed(self.clients[i])
        self.bytes += len(got)
        self.events += got.count(b"event: change")

    def settle(self, seconds: float = 0.5) -> list[float]:
        self.arrivals = [0.0] * len(self.clients)
        until_quiet(self.clients, self.read, seconds)
        return self.arrivals

    def close(self) -> None:
        for one in self.clients:
            one.close()


def economy(options: argparse.Namespace) -> None:
    """100 clients follow 10,000 keys of 100 bytes, of which one changes."""
    ways = [("events", options.bin, ""),
            ("delta", options.bin, "app/?recurse&delta")]
    if options.consul:
        ways.append(("Consul", options.consul, "app/?recurse"))
    for name, binary, query in ways:
        node = with_keys(binary)
        crowd = Crowd(node, 100, query)
        began = node.cpu_seconds()
        for _ in range(options.rounds):
            change(node)
            equal(all(crowd.settle(2 if name == "Consul" else 0.5)), True)
            crowd.wait_again()
        told = 100 * options.rounds
        show(f"{name}: bytes for each client and change", [crowd.bytes / told])
        show(f"{name}: CPU for the same",
             [(node.cpu_seconds() - began) * 1e6 / told], "us")
        node.kill()


def busy(options: argparse.Namespace) -> None:
    """1,000 clients follow 100 changes a second, for ten seconds."""
    node = with_keys(options.bin)
    crowd = Crowd(node, 1000)
    reader = threading.Thread(target=crowd.settle, args=(2,))
    reader.start()
    work, began = node.cpu_seconds(), time.monotonic()
    for i in range(1000):
        time.sleep(max(0, began + i / 100 - time.monotonic()))
        change(node)
    took = time.monotonic() - began
    reader.join()
    equal(crowd.events, 1000 * 1000, "changes that were told")
    show("changes a second", [1000 / took])
    show("CPU for each client and change", [node.cpu_seconds() - work], "us")


def fan_out(options: argparse.Namespace) -> None:
    """5,000 clients hear of one change."""
    node = with_keys(options.bin)
    found: dict[str, list[float]] = {"events": [], "blocking queries": []}
    for _ in range(options.rounds):
        for name, query in zip(found, ("", "app/0?")):
            crowd = Crowd(node, 5000, query)
            delays = delays_ms(lambda: change(node), crowd.settle)
            equal(delays[0] > 0, True, "all are told")
            found[name].append(delays[-1])
            crowd.close()
    for name, rounds in found.items():
        show(f"{name}: until the last is told", rounds, "ms")


def remembering(options: argparse.Namespace) -> None:
    """64 clients write 10,000 keys, with the journal and without."""
    with tempfile.NamedTemporaryFile("w", suffix=".lua") as script:
        script.write(f"""n = 0
            request = function() n = n + 1
              return wrk.format("PUT", "/v1/kv/k" .. n % {KEYS}, nil,
                                string.format("%064d", n)) end""")
        script.flush()
        for name, flags in (("in memory", ()),
                            ("durable", ("-server", "-bootstrap"))):
            on, off = (
                Node(options.bin, *flags,
                     data_dir=flags and keep_until_exit("praetor-bench-"),
                     config={**MANY_CLIENTS, "journal": {"enabled": is_kept}})
                .start() for is_kept in (True, False))

            def rate(node: Node) -> float:
                return wrk(f"http://{node.address}:8500/", 64, "-s",
                           script.name)[0]

            show(f"{name}: writes with the journal / without",
                 [rate(on) / rate(off) for _ in range(options.rounds)])
            show(f"{name}: memory of the journal",
                 [(on.rss() - off.rss()) / 2**20], "MiB")


if __name__ == "__main__":
    main(economy, busy, fan_out, remembering)
