#!/usr/bin/env python3
"""Counts the user instructions and the system calls of a request.

Unlike times, these repeat on a busy machine. PRAETOR_PROFILES=DIR keeps each
row's profile for callgrind_annotate."""

import argparse
import os
import pathlib
import re
import shutil
import socket
import struct
import subprocess
import time
from collections.abc import Callable, Iterator
from typing import TypeVar

from measuring import MANY_CLIENTS, main, show

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from node import Node, equal, read_answer
from packages import keep_until_exit

CLIENTS = 64
ROUNDS = 30
DNS_PORT = 8600
A, SRV = 1, 33
Server = TypeVar("Server", bound=Node)


class Counted(Node):
    """An agent under callgrind."""

    def command(self) -> list[str]:
        return ["valgrind", "--tool=callgrind", "--instr-atstart=no",
                f"--callgrind-out-file={self.home}/count", *super().command()]

    def control(self, word: str) -> None:
        subprocess.run(["callgrind_control", word, str(self.process.pid)],
                       check=True, capture_output=True)


def by_http(clients: list[socket.socket], line: str,
            body: str = "") -> Callable[[], None]:
    """Each client sends a request; `{}` stands for its number."""
    length = f"Content-Length: {len(body)}\r\n" if body else ""

    def one_round() -> None:
        for i, one in enumerate(clients):
            one.sendall(f"{line.format(i)} HTTP/1.1\r\nHost: localhost\r\n"
                        f"{length}\r\n{body}".encode())
        for one in clients:
            equal(read_answer(one)[0], 200)

    return one_round


def by_dns(client: socket.socket, name: str, kind: int) -> Callable[[], None]:
    labels = b"".join(bytes([len(one)]) + one.encode()
                      for one in name.split("."))
    query = (struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + labels
             + struct.pack("!BHH", 0, kind, 1))

    def one_round() -> None:
        for _ in range(CLIENTS):
            client.send(query)
        for _ in range(CLIENTS):
            equal(client.recv(4096)[3] & 0xF, 0, "the code of a reply")

    return one_round


def workloads(node: Node) -> Iterator[tuple[str, Callable[[], None]]]:
    """Yields a name, and what makes a round of requests of that kind."""
    for i in range(CLIENTS):
        node.put(f"/v1/kv/key/{i}", "v" * 64)
    for service, size in ("three", 3), ("ten", 10):
        for i in range(size):
            node.put("/v1/catalog/register", {
                "Node": f"{service}-{i}", "Address": f"10.0.{size}.{i + 1}",
                "Service": {"Service": service, "Port": 80},
                "Check": {"Name": "up", "Status": "passing"}})
    clients = [node.connect() for _ in range(CLIENTS)]
    time.sleep(13)  # until the agent has given back the memory of its start
    yield "GET", by_http(clients, "GET /v1/kv/key/{}")
    yield "health", by_http(clients, "GET /v1/health/service/ten?passing")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as asker:
        asker.connect((node.address, DNS_PORT))
        asker.settimeout(30)
        yield "A of a node", by_dns(asker, "ten-1.node.consul", A)
        yield "A of 3", by_dns(asker, "three.service.consul", A)
        yield "SRV of 3", by_dns(asker, "three.service.consul", SRV)
    yield "PUT", by_http(clients, "PUT /v1/kv/key/{}", "v" * 64)


def repeat(one_round: Callable[[], None], times: int = ROUNDS) -> None:
    for _ in range(times):
        one_round()


def for_each(pattern: str, text: str) -> float:
    found = re.search(pattern, text, re.MULTILINE)
    assert found, text
    return int(found[1]) / CLIENTS / ROUNDS


def start(kind: type[Server], options: argparse.Namespace) -> Server:
    node = kind(options.bin, "-server", "-bootstrap", config=MANY_CLIENTS,
                data_dir=keep_until_exit("praetor-bench-"))
    node.environment["PRAETOR_POLL"] = "0"  # or waiting would be counted
    node.start()
    return node


def instructions(options: argparse.Namespace) -> None:
    node = start(Counted, options)
    for name, one_round in workloads(node):
        node.control("--instr=on")
        repeat(one_round, 3)
        node.control("--zero")
        repeat(one_round)
        node.control("--dump")
        profile, = node.home.glob("count.*")
        show(name, [for_each(r"^totals: (\d+)", profile.read_text()) / 1000],
             "thousand instructions")
        if folder := os.environ.get("PRAETOR_PROFILES"):
            shutil.copy(profile, pathlib.Path(folder) / name.replace(" ", "_"))
        profile.unlink()


def system_calls(options: argparse.Namespace) -> None:
    """Not by callgrind, under which each look at the clock is one."""
    node = start(Node, options)
    for name, one_round in workloads(node):
        with subprocess.Popen(
                ["strace", "-f", "-c", "-U", "calls,name", "-p",
                 str(node.process.pid)],
                stderr=subprocess.PIPE, text=True) as tracer:
            assert tracer.stderr
            tracer.stderr.readline()  # it has attached
            repeat(one_round)
            tracer.terminate()
            show(name, [for_each(r"^ *(\d+) total", tracer.stderr.read())],
                 "system calls")


if __name__ == "__main__":
    main(instructions, system_calls)
