#!/usr/bin/env python3
"""Measures one of three servers while it configures pods without agents. Each
pod has its own token, address and TLS connection, and five upstreams."""

import argparse
import os
import pathlib
import resource
import ssl
import sys
import tempfile
import time

from measuring import show

# isort: split
from cluster import Cluster, certificates
from node import Node, kill_all
from pod_streams import (
    ENDPOINTS,
    ROOT,
    SERVER,
    Fleet,
    Pod,
    gauge,
    register,
    sidecar,
    token_for,
)

UPSTREAMS = 5
PODS_PER_NODE = 50
MEMORY_TARGET_MIB = 300
UPDATE_TARGET_MS = 1000
TIMEOUT = 300
# The server closes a connection whose client delays the handshake for long.
BURST_SECONDS = 2


def address_of(number: int) -> str:
    return f"127.2.{number // 250}.{1 + number % 250}"


def register_pod(server: Node, number: int, services: int) -> Pod:
    """All services call s0, so that one change affects every stream."""
    own = number % services
    upstreams = ["s0"] + [f"s{1 + (own + i) % (services - 1)}"
                          for i in range(UPSTREAMS - 1)]
    pod = Pod(f"pod-{number}", token_for(server, f"s{own}")["SecretID"],
              f"n{number // PODS_PER_NODE}-virtual")
    record = sidecar(pod.name, f"s{own}", address_of(number), upstreams)
    record["TaggedAddresses"] = {  # the ClusterIP of its Service
        "virtual": {"Address": f"127.4.{own // 250}.{own % 250}", "Port": 80}}
    register(server, record, pod.node)
    return pod


def is_complete(pod: Pod) -> bool:
    if pod.status is not None:
        sys.exit(f"{pod.name} got status {pod.status}: {pod.error!r}")
    return pod.is_configured() and len(pod.resources[ENDPOINTS]) == UPSTREAMS


def connect_all(what: str, fleet: Fleet, pods: list[Pod], server: Node) -> None:
    began, cpu = time.monotonic(), server.cpu_seconds()
    for pod in pods:
        fleet.disconnect(pod)
    for number, pod in enumerate(pods):
        fleet.connect(pod, server, address_of(number))
        if time.monotonic() - began > BURST_SECONDS:
            fleet.serve_ready(0)
    fleet.until(what, pods, is_complete, TIMEOUT)
    show(what, [time.monotonic() - began], "s")
    show("  the server's CPU time", [server.cpu_seconds() - cpu], "s")


def update_ms(fleet: Fleet, pods: list[Pod], server: Node, turn: int) -> float:
    """Includes the time that this process needs to read all updates."""
    address = f"127.3.{turn}.1"
    time.sleep(1)
    began = time.monotonic()
    register(server, sidecar("moving", "s0", address))
    fleet.until(address, pods, lambda pod: pod.has(ENDPOINTS, address), TIMEOUT)
    return (time.monotonic() - began) * 1000


def term_of(cluster: Cluster) -> int:
    return max(int(server.get("/v1/agent/self", headers=ROOT)
                   ["Stats"]["raft"]["term"]) for server in cluster.nodes)


def measure(options: argparse.Namespace, home: pathlib.Path) -> bool:
    tls = certificates(options.bin, home)["server"]
    cluster = Cluster(options.bin, home, config={
        **SERVER, **tls, "ports": {"grpc_tls": 8503},
        "tls": {"grpc": {"verify_incoming": False}},
        "performance": {"enable_xds_load_balancing": False}})
    first = cluster.leader()
    pods = [register_pod(first, number, options.services)
            for number in range(options.streams)]
    server, term = cluster.leader(), term_of(cluster)
    fleet = Fleet(ssl.create_default_context(cafile=tls["ca_file"]))
    show("memory without streams", [server.rss() >> 20], "MiB")
    connect_all("all connect", fleet, pods, server)
    delays = [update_ms(fleet, pods, server, turn)
              for turn in range(options.rounds)]
    show("an endpoint reaches all", delays, "ms")
    show("plans", [gauge(server, "xds.server.plans")])
    show("memory with streams", [server.rss() >> 20], "MiB")
    connect_all("all reconnect", fleet, pods, server)
    status = pathlib.Path(f"/proc/{server.process.pid}/status").read_text()
    peak = int(status.split("VmHWM:")[1].split()[0]) >> 10
    show("peak memory", [peak], "MiB")
    elections = term_of(cluster) - term
    show("elections", [elections])
    return (peak <= MEMORY_TARGET_MIB and max(delays) <= UPDATE_TARGET_MS
            and elections == 0)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=os.path.abspath)
    parser.add_argument("--streams", type=int, default=2000)
    parser.add_argument("--services", type=int, default=200)
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    if options.services < UPSTREAMS:
        parser.error(f"--services must be at least {UPSTREAMS}")
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with tempfile.TemporaryDirectory() as home:
        try:
            is_met = measure(options, pathlib.Path(home))
        finally:
            kill_all()
    sys.exit(0 if is_met else "a target was missed")


if __name__ == "__main__":
    main()
