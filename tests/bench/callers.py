#!/usr/bin/env python3
"""Measures the seconds in which a caller has a dead instance, lacks a healthy
one or gets an error, with praetor and Consul side by side."""

import random
import signal
import socket
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

from crashes import INTERVAL, launch, register
from measuring import main
from versus import HEALTH, both_binaries, start_agent

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
from node import (
    DNS_PORT,
    dns_decode,
    dns_question,
    kill_all,
    random_address,
    until,
)

SAMPLE_SECONDS = 0.05
PATIENCE = 1
FAULT_SECONDS = 30
RECOVERY_SECONDS = 15
# `cluster init` sets this. Consul has no such setting.
NEW_CLUSTER = {"outage": {"serve_default_reads": True}}


def by_dns(agent):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(PATIENCE)
        question = dns_question("web.service.consul", "A", 1)
        client.sendto(question, (agent.address, DNS_PORT))
        return set(dns_decode(client.recv(65536)).data("A"))


def by_http(agent):
    entries = agent.get(HEALTH, seconds=PATIENCE)
    return {entry["Service"]["Address"] for entry in entries}


WAYS = by_dns, by_http


class Site:
    """Three servers, a host with three instances, and the caller's host."""

    def __init__(self, binary, settings):
        self.servers, join = [], []
        for number in range(3):
            flags = "-server", "-bootstrap-expect=3", *join
            self.servers.append(start_agent(binary, f"server{number}", *flags))
            join = [f"-retry-join={self.servers[0].address}"]
        host, self.caller = (
            start_agent(binary, name, *join, **settings)
            for name in ("host", "caller")
        )
        until("a leader", host.is_ready, 60)
        addresses = [random_address() for _ in range(3)]
        self.instances = {address: launch(address) for address in addresses}
        for address in addresses:
            register(host, address)

    def is_right(self, look_up):
        healthy = set(self.instances)
        try:
            return look_up(self.caller) == healthy
        except (OSError, AssertionError):
            return False

    def watch(self, seconds):
        """Returns the wrong seconds by DNS and by HTTP."""
        samples = [], []
        began = time.monotonic()
        with ThreadPoolExecutor(4 * round(PATIENCE / SAMPLE_SECONDS)) as pool:
            for step in range(round(seconds / SAMPLE_SECONDS)):
                due = began + step * SAMPLE_SECONDS
                time.sleep(max(0, due - time.monotonic()))
                for results, way in zip(samples, WAYS, strict=True):
                    results.append(pool.submit(self.is_right, way))
        return [
            SAMPLE_SECONDS * sum(not result.result() for result in results)
            for results in samples
        ]

    def crash(self):
        time.sleep(random.uniform(0, INTERVAL))
        process = self.instances.popitem()[1]
        process.kill()
        process.wait()
        return self.watch(RECOVERY_SECONDS)

    def freeze(self):
        address = self.caller.get("/v1/status/leader").split(":")[0]
        leader = next(one for one in self.servers if one.address == address)
        leader.send(signal.SIGSTOP)
        try:
            return self.watch(FAULT_SECONDS)
        finally:
            leader.send(signal.SIGCONT)

    def outage(self):
        for server in self.servers:
            server.kill()
        return self.watch(FAULT_SECONDS)

    def run(self, events):
        try:
            for event in events:
                until("the right answers", lambda: not any(self.watch(5)), 120)
                yield event(self)
        finally:
            for process in self.instances.values():
                process.kill()


EVENTS = {
    "An instance crashes": Site.crash,
    f"The leader freezes for {FAULT_SECONDS} s": Site.freeze,
    f"All servers are down for {FAULT_SECONDS} s": Site.outage,
}


def cell(seconds):
    spread = f"{min(seconds):.1f} to {max(seconds):.1f}"
    return f"{statistics.median(seconds):.1f} ({spread})"


def wrong_seconds(options):
    sides = list(zip(both_binaries(options), (NEW_CLUSTER, {}), strict=True))
    rounds = []
    for _ in range(options.rounds):
        sites = [Site(*side) for side in sides]
        with ThreadPoolExecutor(len(sites)) as pool:
            runs = (site.run(EVENTS.values()) for site in sites)
            rounds.append(list(pool.map(list, runs)))
        kill_all()
    print("| Event | DNS | Consul's DNS | HTTP | Consul's HTTP |")
    print("|---|--:|--:|--:|--:|")
    for event, title in enumerate(EVENTS):
        cells = (
            cell([results[side][event][way] for results in rounds])
            for way in range(len(WAYS))
            for side in range(2)
        )
        print(f"| {title} | {' | '.join(cells)} |")


if __name__ == "__main__":
    main(wrong_seconds)
