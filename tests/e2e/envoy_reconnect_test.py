#!/usr/bin/env python3
"""An Envoy whose xDS stream breaks during changes ends up with the same
configuration as a new one. PRAETOR_SEED selects the changes and the cuts."""

import contextlib
import json
import os
import random
import select
import socket
import threading

from node import Node, equal, main, receive, test, until
from proxies import Sidecar, define, intend, register, rotate_root
from xds_stream import DATA

RELAY_PORT = 8602
ROUNDS = 12
UPSTREAMS = {"db": 9191, "cache": 9192, "queue": 9193}
VOLATILE = {"last_updated", "version_info", "draining_state"}


class Relay:
    """Forwards Envoy's connection. Each element of `cuts` ends one connection
    after that many further responses from the agent."""

    def __init__(self, node):
        self.node = node
        self.cuts = []
        self.listener = socket.create_server((node.address, RELAY_PORT))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            envoy, _ = self.listener.accept()
            with (contextlib.suppress(OSError), envoy,
                  self.node.connect(8502) as agent):
                self.forward(envoy, agent)

    def forward(self, envoy, agent):
        while True:
            readable = select.select([envoy, agent], [], [], 0.3)[0]
            if not readable and self.cuts:  # the update was shorter
                self.cuts.pop()
                return
            if envoy in readable:
                data = envoy.recv(65536)
                if not data:
                    return
                agent.sendall(data)
            if agent in readable and not self.forward_frame(envoy, agent):
                return

    def forward_frame(self, envoy, agent):
        head = receive(agent, 9)
        if not head:
            return False
        payload = receive(agent, int.from_bytes(head[:3], "big"))
        end = 0
        while self.cuts and head[3] == DATA and end < len(payload):
            if self.cuts[-1] == 0:
                # Envoy would discard an incomplete frame.
                envoy.sendall(end.to_bytes(3, "big") + head[3:] + payload[:end])
                select.select([envoy], [], [], 0.1)
                self.cuts.pop()
                return False
            self.cuts[-1] -= 1
            end += 5 + int.from_bytes(payload[end + 1:end + 5], "big")
        envoy.sendall(head + payload)
        return True


def normalized(value):
    if isinstance(value, dict):
        return {key: normalized(member) for key, member in value.items()
                if key not in VOLATILE}
    if isinstance(value, list):
        return [normalized(element) for element in value]
    return value


def resources(envoy):
    """The active and warming resources, in a canonical order."""
    dump = json.loads(envoy.ask_admin("/config_dump?include_eds") or "{}")
    return sorted(
        f"{group} {json.dumps(normalized(resource), sort_keys=True)}"
        for section in dump.get("configs", [])
        for group, members in section.items() if group.startswith("dynamic")
        for resource in members if set(resource) != {"name", "draining_state"})


def register_web(node, upstreams):
    # Without a timeout, a cluster that lacks its endpoints warms forever.
    register(node, "web", 8080, 21000,
             [(name, UPSTREAMS[name]) for name in upstreams],
             proxy={"Config": {"xds_fetch_timeout_ms": 0}})


def change_something(node, chance):
    name = chance.choice(list(UPSTREAMS))
    number = chance.randrange(1, 1000)
    chance.choice([
        lambda: register_web(node, chance.sample(list(UPSTREAMS), 2)),
        lambda: register(node, name, 8081, 22000 + number),
        lambda: intend(node, name, "web", chance.choice(["allow", "deny"])),
        lambda: define(node, "service-router", "db", Routes=[
            {"Match": {"HTTP": {"PathPrefix": f"/{number}"}},
             "Destination": {"Service": chance.choice(["db", "cache"])}}]),
        lambda: rotate_root(node),
    ])()


def start_envoy(node, number, *flags):
    return Sidecar(node, "web", number, *flags,
                   envoy_flags=("--drain-time-s", "1"))


def compare_with_new_envoy(node, survivor):
    with start_envoy(node, 1) as fresh:
        until("a new Envoy", lambda: "LIVE" in fresh.ask_admin("/ready"))
        try:
            until("equal resources",
                  lambda: resources(survivor) == resources(fresh), every=0.3)
        except AssertionError:
            equal(set(resources(survivor)) ^ set(resources(fresh)), set())
        equal(len({line.split()[0] for line in resources(fresh)}
                  & {"dynamic_listeners", "dynamic_endpoint_configs"}), 2)


@test("Envoy converges although its stream is cut during changes")
def random_cuts(binary):
    chance = random.Random(int(os.environ.get("PRAETOR_SEED", "1")))
    node = Node(binary).start()
    for name in "web", "db", "cache":
        define(node, "service-defaults", name, Protocol="http")
    for name, port in UPSTREAMS.items():
        register(node, name, 8081, port + 12000)
    register_web(node, UPSTREAMS)
    relay = Relay(node)
    with start_envoy(node, 0,
                     f"-grpc-addr={node.address}:{RELAY_PORT}") as survivor:
        until("Envoy", lambda: "LIVE" in survivor.ask_admin("/ready"))
        for turn in range(1, ROUNDS + 1):
            relay.cuts += [chance.randrange(4)
                           for _ in range(chance.randint(1, 2))]
            define(node, "service-resolver", chance.choice(list(UPSTREAMS)),
                   ConnectTimeout=f"{turn}s")
            for _ in range(chance.randrange(4)):
                change_something(node, chance)
            until("the cuts", lambda: not relay.cuts, seconds=60)
            compare_with_new_envoy(node, survivor)


if __name__ == "__main__":
    main()
