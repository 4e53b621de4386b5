#!/usr/bin/env python3
"""Measures praetor beside Consul through a client agent, with random names and
tokens while the data changes. The agent's server is first the leader, and then
a follower. Requires wrk and dnsperf."""

import contextlib
import itertools
import random
import threading
from concurrent.futures import ThreadPoolExecutor

from measuring import main
from versus import (
    AS_ROOT,
    KEYS,
    LATENCY,
    THROUGHPUT,
    both_binaries,
    compare,
    dns_load,
    http_load,
    start_clusters,
)

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
from node import until

TOKENS = 100
TOKEN_FORMAT = "00000000-0000-4000-8000-%012d"
APP_POLICY = {"Policies": [{"Name": "app"}]}
REQUESTS = (("Key read", "GET", "/v1/kv/app/%d"),
            ("Key write", "PUT", "/v1/kv/app/%d"),
            ("Health", "GET", "/v1/health/service/s%d?passing"))


def set_instances(leader, service, count):
    leader.put("/v1/txn", [
        {"Service": {"Verb": "set", "Node": f"web{(service + offset) % 10}",
                     "Service": {"ID": f"s{service}", "Service": f"s{service}",
                                 "Port": random.randrange(1024, 65536)}}}
        for offset in range(count)], headers=AS_ROOT)


@contextlib.contextmanager
def changing_data(leader):
    """Changes ten instances and creates two tokens per second."""
    stopped = threading.Event()

    def change():
        for step in itertools.count():
            if stopped.wait(0.1):
                return
            set_instances(leader, random.randrange(KEYS), 1)
            if step % 5 == 0:
                leader.put("/v1/acl/token", APP_POLICY, headers=AS_ROOT)

    with ThreadPoolExecutor(1) as pool:
        changes = pool.submit(change)
        try:
            yield
        finally:
            stopped.set()
        changes.result()


def random_requests(method, path_format, connections):
    path = f'string.format("{path_format}", math.random({KEYS}) - 1)'
    token = f'string.format("{TOKEN_FORMAT}", math.random({TOKENS}))'
    body = 'string.format("%064d", n)' if method == "PUT" else "nil"
    return http_load("/", connections, f'wrk.format("{method}", {path}, '
                     f'{{["X-Consul-Token"] = {token}}}, {body})')


def uses_leader(agents):
    """The server of a client agent is the one that its stale reads load."""
    def cpu_seconds():
        return {role: agents[role].cpu_seconds()
                for role in ("leader", "follower", "spare")}

    before = cpu_seconds()
    for number in range(KEYS):
        agents["client"].http("GET", f"/v1/kv/app/{number}?stale&raw").ok()
    used = {role: now - before[role] for role, now in cpu_seconds().items()}
    return max(used, key=used.get) == "leader"


def choose_server(agents, is_leader):
    """An agent picks a random server when it starts."""
    def is_chosen():
        if uses_leader(agents) == is_leader:
            return True
        client = agents["client"].restart()
        until("a read", lambda: client.http(
            "GET", "/v1/kv/app/0").status == 200, 60)
        return False

    until("the client agent uses that server", is_chosen, 300)


def varied(options):
    sides = start_clusters(*both_binaries(options))
    leaders = {side["client"].address: side["leader"] for side in sides}
    for leader in leaders.values():
        for number in range(1, TOKENS + 1):
            leader.put("/v1/acl/token", {"SecretID": TOKEN_FORMAT % number,
                                         **APP_POLICY}, headers=AS_ROOT)
        for service in range(KEYS):
            set_instances(leader, service, 3)

    def row(title, workload):
        def during_changes(address):
            with changing_data(leaders[address]):
                return workload(address)
        return title, "client", during_changes

    services = [f"s{random.randrange(KEYS)}" for _ in range(20 * KEYS)]
    rows = [row(title, random_requests(*request, 64))
            for title, *request in REQUESTS]
    rows.append(row("DNS", lambda address: dns_load(address, services)))
    single_rows = [row(title, random_requests(*request, 1))
                   for title, *request in REQUESTS]
    for server in "the leader", "a follower":
        print(f"The client agent's server is {server}:")
        for table, group in (THROUGHPUT, rows), (LATENCY, single_rows):
            for each in group:
                # Consul's agents change their server every few minutes.
                for agents in sides:
                    choose_server(agents, server == "the leader")
                compare(sides, options.rounds, [each], table,
                        has_heading=each is group[0])


if __name__ == "__main__":
    main(varied)
