#!/usr/bin/env python3
"""Whether a cluster lives while everything is asked for and changes at once:
registrations, DNS, HTTP, watches, transactions, sessions, reloads, elections
and restarts. PRAETOR_CHURN_SECONDS makes it last longer."""

import json
import os
import signal
import socket
import threading
import time

from cluster import Cluster
from node import (check, clean_environment, contains, dns_question, equal,
                  LIBC, main, Node, Skipped, test, until)

SECONDS = float(os.environ.get("PRAETOR_CHURN_SECONDS", "15"))
NAMES = 20  # few, so that questions meet changes
# What sanitizers and the agent itself write before a process ends.
LAST_WORDS = ("runtime error:", "Sanitizer", "this process crashed",
              "assertion failed")


class Churn:
    """Threads that repeat their work until it is over."""

    def __init__(self):
        self.over = threading.Event()
        self.counts = {}
        self.threads = []

    def begin(self, name, work, *args):
        def repeat():
            turn = 0
            while not self.over.is_set():
                turn += 1
                try:
                    work(turn, *args)
                    self.counts[name] = self.counts.get(name, 0) + 1
                except (OSError, AssertionError, ValueError, KeyError):
                    # Refused by a server that has no leader now.
                    self.over.wait(0.05)
        self.threads.append(threading.Thread(target=repeat, daemon=True))
        self.threads[-1].start()

    def end(self):
        self.over.set()
        for one in self.threads:
            one.join(30)
            check(not one.is_alive(), "a client waits for ever")


def change_catalogue(turn, node):
    name = f"n{turn % 10}"
    node.put("/v1/catalog/register",
             {"Node": name, "Address": "10.0.0.1",
              "Service": {"Service": f"s{turn % NAMES}"}})
    if turn % 3 == 0:
        node.put("/v1/catalog/deregister", {"Node": name})


def change_agent(turn, node):
    name = f"own{turn % 5}"
    node.put("/v1/agent/service/register",
             {"Name": name, "Port": 80, "Check": {"TTL": "60s"}})
    node.put(f"/v1/agent/check/pass/service:{name}")
    if turn % 2 == 0:
        node.put(f"/v1/agent/service/deregister/{name}")


def ask_dns(turn, node, kind):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as link:
        link.settimeout(1)
        link.sendto(dns_question(f"s{turn % NAMES}.service.consul", kind),
                    (node.address, 8600))
        link.recv(4096)


def watch(turn, node):
    path = ("/v1/catalog/services", f"/v1/health/service/s{turn % NAMES}",
            "/v1/kv/churn/?recurse")[turn % 3]
    index = node.http("GET", path).index
    node.http("GET", f"{path}{'&' if '?' in path else '?'}"
              f"index={index}&wait=500ms")


def lock(turn, node):
    session = node.http("PUT", "/v1/session/create",
                        {"TTL": "10s", "Behavior": "delete"}).json()["ID"]
    node.put(f"/v1/kv/churn/lock?acquire={session}", b"x")
    node.put("/v1/txn", [{"KV": {"Verb": "set", "Key": f"churn/{turn % 9}",
                                 "Value": "eA=="}}])
    node.put(f"/v1/session/destroy/{session}")


def check_quiet(node):
    for words in LAST_WORDS:
        check(words not in node.log(),
              f"{words!r} in the log: {node.log()[-4000:]}")


@test("a cluster lives while everything changes at once")
def everything_changes(binary, home):
    cluster = Cluster(binary, home, config={"log_level": "WARN"})
    client = Node(binary, f"-retry-join={cluster.nodes[0].address}",
                  data_dir=home / "client", config={"log_level": "WARN"})
    client.start()
    churn = Churn()
    everyone = [*cluster.nodes, client]
    for node in everyone:
        churn.begin("catalogue", change_catalogue, node)
        churn.begin("agent", change_agent, node)
        churn.begin("watches", watch, node)
        churn.begin("locks", lock, node)
        for kind in ("A", "SRV", "ANY"):
            churn.begin("dns", ask_dns, node, kind)
    until_over = time.monotonic() + SECONDS
    victims = 0
    while time.monotonic() < until_over:
        churn.over.wait(SECONDS / 8)
        for node in everyone:
            equal(node.process.poll(), None, f"the end of {node.address}")
            node.send(signal.SIGHUP)
        victim = cluster.nodes[victims % 3]
        victims += 1
        if victims % 2 == 0:
            victim.restart()
    churn.end()
    for kind in ("catalogue", "agent", "watches", "locks", "dns"):
        check(churn.counts.get(kind, 0) > 0, f"{kind}: nothing was done")
    for node in everyone:
        until(f"{node.address} is answered", node.is_ready)
        equal(node.process.poll(), None, f"the end of {node.address}")
        check_quiet(node)


@test("a crash leaves the names of its functions and the signal's status")
def crash(binary, home):
    if "detect_leaks" in os.environ.get("ASAN_OPTIONS", ""):
        raise Skipped("the sanitizer reports crashes itself")
    log_file = home / "agent.log"
    node = Node(binary, config={"log_file": str(log_file)}).start()
    # To the main thread: while that starts another one, it blocks all signals,
    # and one for the process goes to the new thread, whose stack is empty.
    LIBC.tgkill(node.process.pid, node.process.pid, signal.SIGSEGV)
    equal(node.wait(), -signal.SIGSEGV, "status")
    for text in (node.log(), log_file.read_text(encoding="utf-8")):
        contains(text, "this process crashed: signal=11", "the log")
        contains(text, "main", "the backtrace")


@test("a service manager hears that the agent is ready, reloads and stops")
def service_manager(binary, home):
    path = str(home / "notify")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind(path)
        manager.settimeout(20)
        os.environ["NOTIFY_SOCKET"] = path
        try:
            check("NOTIFY_SOCKET" in clean_environment(), "the environment")
            node = Node(binary).launch()
        finally:
            del os.environ["NOTIFY_SOCKET"]
        contains(manager.recv(4096).decode(), "READY=1")
        until("an answer", node.is_ready)
        node.send(signal.SIGHUP)
        contains(manager.recv(4096).decode(), "RELOADING=1")
        contains(manager.recv(4096).decode(), "READY=1")
        node.send(signal.SIGTERM)
        contains(manager.recv(4096).decode(), "STOPPING=1")
        node.wait()


@test("a node that is asked to leave answers when it has left")
def leave(binary, home):
    cluster = Cluster(binary, home, size=2)
    first, second = cluster.nodes
    second.put("/v1/agent/leave")
    peers = first.get("/v1/status/peers")
    equal(peers, [f"{first.address}:8300"], "the servers that are left")
    second.wait()
    check("failed to leave" not in second.log(), "Raft still has it")
    # The last one goes on alone.
    until("a write", lambda: first.http("PUT", "/v1/kv/x", b"1").status == 200)
    equal(json.loads(first.http("GET", "/v1/kv/x").body)[0]["Value"], "MQ==")


if __name__ == "__main__":
    main()
