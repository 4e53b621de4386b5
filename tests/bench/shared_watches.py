#!/usr/bin/env python3
"""Measures what a change costs a server while many hosts watch a service.

Each host is a client agent with blocking queries for the health of the service.
PRAETOR_HOSTS (100), PRAETOR_INSTANCES (1,000) and PRAETOR_WATCHERS (1 per host)
set the size. Each round changes the status of one instance. It needs `ss`."""

import argparse
import http.client
import os
import re
import subprocess
import time

from measuring import MANY_CLIENTS, main, show

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from node import HTTP_PORT, Node, check, equal, kill_all, until
from packages import keep_until_exit

HOSTS = int(os.environ.get("PRAETOR_HOSTS", "100"))
INSTANCES = int(os.environ.get("PRAETOR_INSTANCES", "1000"))
WATCHERS = int(os.environ.get("PRAETOR_WATCHERS", "1"))
PATH = "/v1/health/service/web"
# For the hosts to renew their queries, which is part of the cost.
SETTLE_SECONDS = 1.5
SETTINGS = {
    **MANY_CLIENTS, "disable_update_check": True, "disable_coordinates": True,
    "ports": {"dns": -1},
    # All agents share the machine, and must not declare each other failed.
    "gossip_lan": {"probe_interval": "30s", "probe_timeout": "10s"}}


def register(server: Node, number: int, status: str) -> None:
    server.put("/v1/catalog/register", {
        "Node": f"web-{number}",
        "Address": f"127.9.{number // 250}.{number % 250 + 1}",
        "Service": {"Service": "web", "Port": 8080, "Tags": ["v1"]},
        "Check": {"Name": "http", "ServiceID": "web", "Status": status}})


def bytes_sent(server: Node) -> int:
    """Returns the bytes sent on the open connections of the server port."""
    sockets = subprocess.run(["ss", "-Htin", "src", f"{server.address}:8300"],
                             capture_output=True, text=True, check=True).stdout
    return sum(map(int, re.findall(r"bytes_acked:(\d+)", sockets)))


def start_cluster(binary: str) -> tuple[Node, list[Node]]:
    home = keep_until_exit("praetor-bench-")
    server = Node(binary, "-server", "-bootstrap", "-node=server",
                  data_dir=home / "server", config={
                      **SETTINGS, "performance": {"raft_multiplier": 1},
                      "limits": {"rpc_max_conns_per_client": 0}}).start()
    for number in range(INSTANCES):
        register(server, number, "passing")
    hosts = [Node(binary, f"-node=host-{number}",
                  f"-retry-join={server.address}", config=SETTINGS,
                  data_dir=home / str(number)).start()
             for number in range(HOSTS)]
    until("all hosts are in the catalog", lambda: len(
        server.get("/v1/catalog/nodes")) > INSTANCES + HOSTS, every=0.5)
    return server, hosts


def collect_and_renew(watchers: list[http.client.HTTPConnection],
                      critical: int) -> None:
    for watcher in watchers:
        response = watcher.getresponse()
        equal(response.status, 200, "the status")
        equal(response.read().count(b'"critical"'), critical, "failed checks")
        watcher.request(
            "GET", f"{PATH}?index={response.headers['X-Consul-Index']}")
    time.sleep(SETTLE_SECONDS)


def measure(name: str, binary: str, rounds: int) -> None:
    check(rounds <= INSTANCES, "there are more rounds than instances")
    server, hosts = start_cluster(binary)
    watchers = [http.client.HTTPConnection(host.address, HTTP_PORT, 120)
                for host in hosts for _ in range(WATCHERS)]
    for watcher in watchers:
        watcher.request("GET", f"{PATH}?index=1")
    collect_and_renew(watchers, 0)
    sent, cpu = [], []
    for number in range(rounds):
        sent_before, cpu_before = bytes_sent(server), server.cpu_seconds()
        register(server, number, "critical")
        collect_and_renew(watchers, number + 1)
        cpu.append((server.cpu_seconds() - cpu_before) * 1000)
        sent.append((bytes_sent(server) - sent_before) / 1e6)
    show(f"{name}: sent by the server per change", sent, "MB")
    show(f"{name}: CPU of the server per change", cpu, "ms")
    cpu_before = server.cpu_seconds()
    time.sleep(SETTLE_SECONDS)
    show(f"{name}: CPU of the server in {SETTLE_SECONDS} s without a change",
         [(server.cpu_seconds() - cpu_before) * 1000], "ms")
    kill_all()


def shared_watches(options: argparse.Namespace) -> None:
    print(f"{HOSTS} hosts, {WATCHERS} blocking queries on each, "
          f"{INSTANCES} instances")
    measure("praetor", options.bin, options.rounds)
    if options.consul:
        measure("Consul", os.path.abspath(options.consul), options.rounds)


if __name__ == "__main__":
    main(shared_watches)
