#!/usr/bin/env python3
"""Measures a server's CPU time for every read route, DNS name and catalog
write, and while idle, at two catalog sizes. Exits with 1 if a cost grows faster
than its response. The routes come from the server's OpenAPI document."""

import argparse
import atexit
import collections
import functools
import os
import re
import socket
import statistics
import sys
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from versus import scratch_directory

# versus puts the helpers of the end-to-end tests on the import path.
# isort: split
from node import Node, dns_question, kill_all

CONFIG = {"log_level": "warn", "performance": {"busy_polling": False},
          "connect": {"enabled": True},
          "acl": {"enabled": True, "default_policy": "deny", "tokens": {
              "master": "root", "agent": "root", "default": "root"}}}
TEAM_TOKEN = "11111111-1111-4111-8111-111111111111"
PER_NODE, PER_SERVICE = 20, 50  # instances
TOLERANCE = 3  # larger data misses the CPU's caches more often
NOISE_MS = 1

# Streams, the backup, and a request that waits for the agents of proxies.
SKIPPED = {"/v1/agent/metrics/stream", "/v1/agent/monitor", "/v1/snapshot",
           "/v1/snapshot/backup/{name}", "/v1/connect/proxies",
           "/v1/operator/clients/storage"}  # listed in SCANS
NAMES = {"service": "svc-0", "node": "host-0", "gateway": "gateway",
         "state": "critical", "key": "app/0/0", "kind": "terminating-gateway",
         "datacenter": "dc1", "query": "svc-0"}
QUERIES = {"/v1/agent/dns": "?name=svc-0.service", "/v1/changes": "?last=10",
           "/v1/connect/intentions/check": "?source=big&destination=svc-0",
           "/v1/connect/intentions/exact": "?source=big&destination=svc-0",
           "/v1/connect/intentions/match": "?by=source&name=big",
           "/v1/operator/watchers": "?service=svc-0"}
VARIANTS = ["health/state/any", "health/state/warning", "health/service/big",
            "health/service/svc-0?near=host-0", "catalog/nodes?near=host-0",
            "internal/ui/services?instance-health", "kv/?keys&separator=/",
            "kv/app/0/?recurse", "kv/app/0/0?history"]
# These examine more than they return, by design, and run off the event loops.
SCANS = ["health/state/any?filter=Node==none", "health/service/big?tag=none",
         "catalog/services?filter=Node==none", "catalog/nodes?node-meta=a:b",
         "catalog/services?node-meta=a:b", "kv/?keys&search=none",
         "internal/ui/services?paged", "internal/ui/nodes?paged&near=host-0",
         "internal/ui/nodes?paged&search=none", "query/big/execute?limit=1",
         "operator/clients/storage",
         f"internal/ui/services?paged&token={TEAM_TOKEN}"]
DNS_NAMES = ["A svc-0.service.consul", "SRV svc-0.service.consul",
             "A big.service.consul", "SRV _big._http.service.consul",
             "A none.big.service.consul", "A none.service.consul",
             "A host-0.node.consul", "A svc-0.query.consul",
             "A big.query.consul", "A svc-0.connect.consul",
             "A svc-0.ingress.consul", "A svc-0.virtual.consul",
             "A 7f140001.addr.dc1.consul", "SOA consul", "NS consul",
             "PTR 1.0.20.127.in-addr.arpa", "PTR 1.0.21.127.in-addr.arpa"]

Cost = collections.namedtuple("Cost", "ms size status")


def host(number):
    return {"Node": f"host-{number}",
            "Address": f"127.20.{number // 250}.{number % 250 + 1}"}


def instance(name, number):
    return {**host(number), "SkipNodeUpdate": True,
            "Service": {"ID": name, "Service": name, "Tags": ["http", name],
                        "Address": host(number)["Address"], "Port": 80,
                        "Meta": {"alloc": str(uuid.uuid4())}},
            "Check": {"Node": f"host-{number}", "CheckID": name, "Name": name,
                      "ServiceID": name, "Status": "passing",
                      "Output": str(uuid.uuid4())}}


def add_node(server, keys, number):
    operations = [{"Node": {"Verb": "set", "Node": host(number)}}]
    first = number // PER_SERVICE * PER_NODE
    for name in ["big", *(f"svc-{first + i}" for i in range(PER_NODE - 1))]:
        body = instance(name, number)
        operations += [{"Service": {"Verb": "set", "Node": body["Node"],
                                    "Service": body["Service"]}},
                       {"Check": {"Verb": "set", "Check": body["Check"]}}]
    operations += [{"KV": {"Verb": "set", "Key": f"app/{number}/{i}",
                           "Value": "dmFsdWUg"}}
                   for i in range(keys * PER_NODE)]
    for at in range(0, len(operations), 64):
        server.put("/v1/txn", operations[at:at + 64])
    server.put("/v1/session/create",
               {"Node": f"host-{number}", "NodeChecks": [], "TTL": "1h"})
    if number < PER_SERVICE:
        server.put("/v1/coordinate/update", {
            "Node": f"host-{number}",
            "Coord": {"Vec": [number / 1e4] * 8, "Error": 1, "Height": 1e-5}})


def add_configuration(server):
    for name in "svc-0", "big":
        server.http("POST", "/v1/query",
                    {"Name": name, "Service": {"Service": name}}).ok()
    server.put("/v1/config", {"Kind": "terminating-gateway", "Name": "gateway",
                              "Services": [{"Name": "*"}]})
    server.put("/v1/connect/intentions/exact?source=big&destination=svc-0",
               {"Action": "allow"})
    server.put("/v1/acl/policy", {"Name": "team", "Rules": """
        node_prefix "" { policy = "read" }
        service "svc-0" { policy = "read" }"""})
    server.put("/v1/acl/token",
               {"SecretID": TEAM_TOKEN, "Policies": [{"Name": "team"}]})


def cpu_ms(server):
    # Linux derives the ID of a process's CPU clock from its PID.
    return time.clock_gettime(~server.process.pid << 3 | 2) * 1000


def idle_ms(server, seconds):
    before = cpu_ms(server)
    time.sleep(seconds)
    return (cpu_ms(server) - before) / seconds


def send(server, method, path, body=None):
    response = server.http(method, path, body, seconds=120)
    return len(response.body), response.status


def lookup(server, kind, name):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(60)
        client.sendto(dns_question(name, kind), (server.address, 8600))
        response = client.recv(4096)
    return len(response), response[3] & 15


def requests_of(server):
    """Returns a function for each row. Unknown IDs measure a failed lookup."""
    paths = [re.sub(r"{(\w+)}", lambda part: NAMES.get(part[1], TEAM_TOKEN),
                    path) + QUERIES.get(path, "")
             for path, methods in server.get("/v1/openapi.json")[
                 "paths"].items() if "get" in methods and path not in SKIPPED]
    paths += [f"/v1/{path}" for path in VARIANTS + SCANS]
    rows = {path: functools.partial(send, server, "GET", path)
            for path in paths}
    for question in DNS_NAMES:
        rows[question] = functools.partial(lookup, server, *question.split())
    for row, verb, body in (
            ("register an instance", "register", instance("svc-0", 0)),
            ("update a node", "register", host(0)),
            ("fail a check", "register", {
                **host(0), "SkipNodeUpdate": True, "Check": {
                    "Name": "svc-0", "ServiceID": "svc-0"}}),
            ("deregister an instance", "deregister",
             {"Node": "host-0", "ServiceID": "svc-0"})):
        rows[row] = functools.partial(
            send, server, "PUT", f"/v1/catalog/{verb}", body)
    return rows


def measure(server, request):
    """The median cost after changes that outdate the cached responses."""
    costs = []
    while len(costs) < 5 and sum(costs) < 300:
        server.put("/v1/catalog/register", {
            **instance("svc-0", 0), "SkipNodeUpdate": False,
            "NodeMeta": {"boot": str(uuid.uuid4())}})
        server.put("/v1/kv/app/0/1", str(uuid.uuid4()))
        time.sleep(0.002)
        before = cpu_ms(server)
        size, status = request()
        time.sleep(0.002)  # the clock lags while a thread is running
        costs.append(cpu_ms(server) - before)
    return Cost(statistics.median(costs), size, status)


def measure_all(server, options):
    for _ in range(20):  # until the work that follows the writes is done
        if idle_ms(server, 1) < 25:
            break
    costs = {"idle, per second": Cost(idle_ms(server, options.idle), 0, "")}
    for row, request in requests_of(server).items():
        if re.search(options.only, row):
            costs[row] = measure(server, request)
    return costs


def verdict(row, small, large):
    growth = max(1, large.size / max(1, small.size))
    if large.ms <= small.ms * growth * TOLERANCE + NOISE_MS:
        return "ok"
    return "scan" if row.removeprefix("/v1/") in SCANS else "GROWS"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, type=os.path.abspath)
    parser.add_argument("--sizes", type=int, nargs=2, default=[10_000, 100_000],
                        help="numbers of instances")
    parser.add_argument("--keys", type=int, default=1, help="per instance")
    parser.add_argument("--idle", type=float, default=30, help="seconds")
    parser.add_argument("--only", default="", help="a pattern for the rows")
    options = parser.parse_args()
    server = Node(options.bin, "-server", "-bootstrap", config=CONFIG,
                  data_dir=scratch_directory())
    atexit.register(kill_all)
    add_configuration(server.start())
    results, nodes = [], 0
    for size in sorted(options.sizes):
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(functools.partial(add_node, server, options.keys),
                          range(nodes, size // PER_NODE)))
        nodes = size // PER_NODE
        results.append(measure_all(server, options))
    print(f"{'CPU, ms':>23} {'response, bytes':>19} status")
    verdicts = []
    for row, small in results[0].items():
        large = results[1][row]
        verdicts.append(verdict(row, small, large))
        print(f"{verdicts[-1]:5} {small.ms:8.2f} {large.ms:8.2f} "
              f"{small.size:9} {large.size:9} {large.status:6} {row}")
    return int("GROWS" in verdicts)


if __name__ == "__main__":
    sys.exit(main())
