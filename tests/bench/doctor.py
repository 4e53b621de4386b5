#!/usr/bin/env python3
"""Times `praetor doctor` on a server with 5,000 simulated gossip members.

protocol/gossip/README.md describes the messages that the members send."""

import argparse
import socket
import time
import uuid

from measuring import main, show

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from node import Node, contains, equal, random_address, receive, until

AGENTS = 5000
GOSSIP_PORT = 8301


def varint(number: int) -> bytes:
    if number < 128:
        return bytes([number])
    return bytes([number & 127 | 128]) + varint(number >> 7)


def strings(*texts: str) -> bytes:
    return b"".join(varint(len(text)) + text.encode() for text in texts)


def identity(number: int) -> tuple[str, str]:
    return f"agent-{number}", str(uuid.UUID(int=number + 1))


def exchange(server: Node, message: bytes) -> None:
    with socket.create_connection((server.address, GOSSIP_PORT)) as stream:
        stream.sendall(len(message).to_bytes(4, "little") + message)
        receive(stream, int.from_bytes(receive(stream, 4), "little"))


def join_members(server: Node) -> None:
    address = strings(random_address()) + varint(GOSSIP_PORT)
    state = b"\1\0\0\0" + varint(AGENTS)
    for name, node_id in map(identity, range(AGENTS)):
        tags = strings("acls", "0", "build", "1.21.0:", "dc", "dc1", "hr", "1",
                       "id", node_id, "role", "node", "segment", "", "vsn", "2",
                       "vsn_max", "3", "vsn_min", "2")
        state += b"\0\1" + strings(name) + address + varint(len(tags)) + tags
    exchange(server, state + b"\0")
    until("all members are in the catalog",
          lambda: len(server.get("/v1/catalog/nodes")) > AGENTS, 120, 1)


def send_reports(server: Node, causes: list[str]) -> None:
    for name, node_id in map(identity, range(AGENTS)):
        problems = b"".join(
            b"\0" + strings("job", cause.replace("NAME", name), "x" * 200)
            + b"\1" for cause in causes)
        exchange(server, b"\1\x40" + strings(name, node_id)
                 + varint(len(causes)) + problems)


def large_fleet(options: argparse.Namespace) -> None:
    # The simulated members do not respond to probes.
    server = Node(options.bin, config={
        "log_level": "warn", "gossip_lan": {"probe_interval": "1h"}}).start()
    join_members(server)
    for label, causes in (("healthy", []), ("one shared problem", ["failed"]),
                          ("distinct problems", ["a NAME", "b NAME"])):
        cpu = server.cpu_seconds()
        send_reports(server, causes)
        show(f"{label}: server CPU per report",
             [(server.cpu_seconds() - cpu) / AGENTS * 1e6], "µs")
        equal(server.get("/v1/operator/agents")["Examined"], AGENTS + 1)
        command, route = [], []
        for _ in range(options.rounds):
            start = time.monotonic()
            contains(server.cli("doctor").out, "agent-0" if causes else "")
            middle = time.monotonic()
            server.get("/v1/agent/doctor")
            command.append(middle - start)
            route.append(time.monotonic() - middle)
        show(f"{label}: praetor doctor", command, "s")
        show(f"{label}: GET /v1/agent/doctor", route, "s")


if __name__ == "__main__":
    main(large_fleet)
