#!/usr/bin/env python3
"""Measures the requests that fail after a kill -9, and the CPU time that early
probes cost."""

import random
import socket
import subprocess
import sys
import time

from measuring import main, show
from versus import start_agent

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
from node import kill_all, random_address, until

INTERVAL = 10
REQUESTS_PER_SECOND = 200
PORT = 9000
APPLICATION = """
import socket, sys
listener = socket.create_server((sys.argv[1], int(sys.argv[2])))
while True:
    listener.accept()[0].close()
"""


def start_agents(binary, *clients):
    """Returns a client agent for each of these settings."""
    server = start_agent(binary, "server", "-server", "-bootstrap")
    join = f"-retry-join={server.address}"
    agents = [
        start_agent(binary, f"client{number}", join, **settings)
        for number, settings in enumerate(clients)
    ]
    until("a leader", lambda: all(agent.is_ready() for agent in agents), 60)
    return agents


def register(agent, address, port=PORT):
    target = f"{address}:{port}"
    check = {"TCP": target, "Interval": f"{INTERVAL}s"}
    service = {"Name": "web", "ID": target, "Address": address, "Check": check}
    agent.put("/v1/agent/service/register", service)


def launch(address):
    command = [sys.executable, "-Sc", APPLICATION, address, str(PORT)]
    return subprocess.Popen(command)


def instances(caller):
    return caller.dns("web.service.consul").data("A")


def failures_until_removal(caller, victim):
    """Each request resolves the name, and takes the instances in turn."""
    began, requests, failures = time.monotonic(), 0, 0
    while victim in (addresses := instances(caller)):
        requests += 1
        with socket.socket() as client:
            address = addresses[requests % len(addresses)]
            failures += client.connect_ex((address, PORT)) != 0
        due = began + requests / REQUESTS_PER_SECOND
        time.sleep(max(0, due - time.monotonic()))
    return failures, (time.monotonic() - began) * 1000


def crashes_with(binary, rounds):
    host, caller = start_agents(binary, {}, {})
    addresses = [random_address() for _ in range(3)]
    processes = {address: launch(address) for address in addresses}
    try:
        for address in addresses:
            register(host, address)
        for number in range(rounds):
            until("all instances", lambda: len(instances(caller)) == 3, 60)
            time.sleep(random.uniform(0, INTERVAL))
            victim = addresses[number % 3]
            processes[victim].kill()
            yield failures_until_removal(caller, victim)
            processes[victim].wait()
            processes[victim] = launch(victim)
    finally:
        for process in processes.values():
            process.kill()
        kill_all()


def failed_requests(options):
    for name, binary in ("praetor", options.bin), ("Consul", options.consul):
        if binary:
            rounds = list(crashes_with(binary, options.rounds))
            show(f"{name}: failed requests", (count for count, _ in rounds))
            show(f"{name}: still in DNS", (delay for _, delay in rounds), "ms")


def cpu(options):
    settings = [{}, {"check_early_probes": False}]
    agents = start_agents(options.bin, *settings, *settings)
    address = random_address()
    listeners = [socket.create_server((address, 0)) for _ in range(100)]
    for listener in listeners:
        for agent in agents[:2]:
            register(agent, *listener.getsockname())
    time.sleep(INTERVAL)
    rounds = []
    for _ in range(options.rounds):
        before = {agent: agent.cpu_seconds() for agent in agents}
        time.sleep(INTERVAL)
        rounds.append([agent.cpu_seconds() - before[agent] for agent in agents])
    for checks, first in (100, 0), (0, 2):
        added = (used[first] - used[first + 1] for used in rounds)
        shares = (100 * seconds / INTERVAL for seconds in added)
        show(f"early probes of {checks} checks", shares, "% of a core")


if __name__ == "__main__":
    main(failed_requests, cpu)
