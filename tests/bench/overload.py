#!/usr/bin/env python3
"""Three servers under three times their peak load, sent directly and through
client agents. Requests arrive on a schedule, whether or not earlier ones have
been answered. They are costly, so that this program can outpace the servers."""

import collections
import itertools
import json
import pathlib
import re
import select
import tempfile
import threading
import time

from measuring import main, p99, show

# isort: split
from cluster import Cluster
from node import Node

CONNECTIONS = 8000
PEAK_CONNECTIONS = 64
OVERLOAD_SECONDS = 25  # a session with a TTL of 10 s expires after 20 s
SETTINGS = {"limits": {"http_max_conns_per_client": 0}, "log_level": "warn"}
LENGTH = re.compile(rb"Content-Length: (\d+)")


class Load:
    """Keep-alive connections with at most one request each."""

    def __init__(self, nodes, requests, connections):
        self.requests = requests
        self.idle = [node.connect() for node in
                     itertools.islice(itertools.cycle(nodes), connections)]
        self.busy = {}
        self.poll = select.epoll()
        for client in self.idle:
            client.settimeout(None)
            self.poll.register(client, select.EPOLLIN)
        self.latencies = collections.defaultdict(list)  # by status

    def send(self):
        client = self.idle.pop()
        self.busy[client.fileno()] = client, time.monotonic(), bytearray()
        client.sendall(next(self.requests))

    def receive(self):
        for number, _ in self.poll.poll(0.005):
            client, sent_at, response = self.busy[number]
            if not (data := client.recv(1 << 16)):
                raise ConnectionError("the agent has closed a connection")
            response += data
            head, end, body = response.partition(b"\r\n\r\n")
            length = LENGTH.search(head)
            if end and (len(body) == int(length[1]) if length
                        else body.endswith(b"0\r\n\r\n")):
                self.latencies[int(head[9:12])].append(
                    time.monotonic() - sent_at)
                self.idle.append(self.busy.pop(number)[0])

    def run(self, seconds, rate=None):
        """Returns the successes per second. Without a rate, every idle
        connection sends. With one, a request is skipped if none is idle."""
        began, scheduled = time.monotonic(), 0
        while (elapsed := time.monotonic() - began) < seconds:
            due = int(elapsed * rate) - scheduled if rate else len(self.idle)
            scheduled += due
            for _ in range(min(due, len(self.idle))):
                self.send()
            self.receive()
        return len(self.latencies[200]) / elapsed

    def finish(self):
        while self.busy:
            self.receive()
        for client in self.idle:
            client.close()
        self.poll.close()


class LockHolder(threading.Thread):
    def __init__(self, node):
        super().__init__(daemon=True)
        self.node = node
        self.session = node.put("/v1/session/create",
                                {"TTL": "10s"}).json()["ID"]
        self.key = f"/v1/kv/locks/{self.session}"
        node.put(f"{self.key}?acquire={self.session}")
        self.stopped = threading.Event()
        self.renewals = []
        self.start()

    def run(self):
        while not self.stopped.wait(1):
            began = time.monotonic()
            reply = self.node.http("PUT", f"/v1/session/renew/{self.session}")
            self.renewals.append((time.monotonic() - began, reply.status))

    def report(self):
        self.stopped.set()
        self.join()
        show("  slowest renewal", [max(self.renewals)[0]], "s")
        show("  failed renewals",
             [sum(status != 200 for _, status in self.renewals)])
        show("  lost locks",
             [self.node.get(self.key)[0].get("Session") != self.session])


def term_of(server):
    return int(server.get("/v1/agent/self")["Stats"]["raft"]["term"])


def overload(leader, nodes, requests):
    load = Load(nodes, requests, PEAK_CONNECTIONS)
    peak = load.run(OVERLOAD_SECONDS)  # as long, so that both include snapshots
    load.finish()
    load = Load(nodes, requests, CONNECTIONS)
    term, lock = term_of(leader), LockHolder(nodes[0])
    served = load.run(OVERLOAD_SECONDS, 3 * peak)
    ended = time.monotonic()
    load.finish()
    nodes[0].put("/v1/kv/recovered")
    show("  recovery", [time.monotonic() - ended], "s")
    show("  peak", [peak], "requests/s")
    sent = sum(map(len, load.latencies.values())) / OVERLOAD_SECONDS
    show("  sent", [100 * sent / peak], "% of the peak")
    show("  served", [100 * served / peak], "% of the peak")
    for status, latencies in sorted(load.latencies.items()):
        if ordered := sorted(latencies):
            print(f"  status {status}: {len(ordered)} responses, median "
                  f"{ordered[len(ordered) // 2]:.2f} s, "
                  f"p99 {p99(ordered):.2f} s")
    show("  elections", [term_of(leader) - term])
    lock.report()


def measure(options, name, requests):
    with tempfile.TemporaryDirectory() as directory:
        home = pathlib.Path(directory)
        cluster = Cluster(options.bin, home, config=SETTINGS)
        leader = cluster.leader()
        agents = [Node(options.bin, f"-node=c{i}", config=SETTINGS,
                       data_dir=home / f"c{i}") for i in range(2)]
        for agent in agents:
            agent.flags.append(f"-retry-join={leader.address}")
            agent.start()
        for i in range(120):
            leader.put("/v1/catalog/register", {
                "Node": f"web{i}", "Address": "127.0.0.1", "Service": {
                    "Service": "web", "Tags": [f"t{n}" for n in range(600)]}})
        for route, nodes in (("at the leader", [leader]),
                             ("through client agents", agents)):
            print(f"{name} {route}", flush=True)
            overload(leader, nodes, requests)
        for node in agents + cluster.nodes:
            node.kill()


def reads(options):
    """Each has its own filter, so that no cache can serve it."""
    measure(options, "reads", (
        f"GET /v1/health/service/web?filter=x{i}+in+Service.Tags HTTP/1.1\r\n"
        "Host: x\r\n\r\n".encode() for i in itertools.count()))


def writes(options):
    def transaction(number):
        body = json.dumps([
            {"KV": {"Verb": "set", "Key": f"load/{i}", "Value": f"{number:04}"}}
            for i in range(64)])
        return ("PUT /v1/txn HTTP/1.1\r\nHost: x\r\n"
                f"Content-Length: {len(body)}\r\n\r\n{body}").encode()
    measure(options, "writes", itertools.cycle(map(transaction, range(100))))


if __name__ == "__main__":
    main(reads, writes)
