#!/usr/bin/env python3
"""The costliest requests of costly_requests.py under caps on memory and CPU
time, concurrent writes, and oversized records in the log of a release."""

import concurrent.futures
import functools
import resource

from cluster import Cluster
from costly_requests import (
    ANY,
    LONG,
    SCENARIOS,
    SETTINGS,
    catalog,
    checks,
    get,
    prepare,
    resolver,
    send,
    splitter,
)
from floods import peak_mib
from node import (
    Node,
    check,
    contains,
    equal,
    main,
    test,
)

PEAK_MIB_MAX = 256  # half of the smallest supported server
# The kernel ends an agent that exceeds these. The CPU time of a scenario is
# ample for an unoptimized build, and does not depend on the machine's load.
CAPS = [(resource.RLIMIT_DATA, 768 << 20), (resource.RLIMIT_CPU, 30)]


def check_peak(node):
    peak = peak_mib(node)
    check(peak < PEAK_MIB_MAX, f"the agent has used {peak} MiB")


def run_scenario(requests, binary):
    node = prepare(Node(binary, "-log-level=warn", config=SETTINGS,
                        limits=CAPS).start())
    for request in requests():
        send(node, *request)
        check_peak(node)
    node.check_alive()


for scenario in SCENARIOS:
    test(f"the cost of {scenario.__name__.replace('_', ' ')} is bounded")(
        functools.partial(run_scenario, scenario))


@test("a partial restore does not copy a long name into each check")
def partial_restore(binary):
    node = Node(binary, limits=CAPS).start()
    name = LONG[:100_000]
    send(node, *catalog(Service={"Service": "s"}, Checks=checks(2000)))
    send(node, *catalog(Service={"ID": "s", "Service": name}))
    archive = send(node, *get("/v1/snapshot")).body
    node.put(f"/v1/snapshot/plan?only=service/{name}", archive)
    check_peak(node)


@test("concurrent writes on different servers cannot exceed a limit together")
def concurrent_writes(binary, home):
    cluster = Cluster(binary, home)
    leader = prepare(cluster.leader())

    def race(*requests):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            return list(pool.map(
                lambda node, request: send(node, *request).text,
                cluster.others(leader), requests))

    for name in "abc":
        send(leader, *resolver(name, 1))
        rejected, accepted = sorted(
            race(resolver(name, 1024, ANY), splitter(name, ANY)))
        equal(accepted, "true")
        contains(rejected, "(chain_bytes)")
        send(leader, *catalog(Service={"Service": name}))
        race(catalog(ANY, Service={"ID": name, "Service": LONG}),
             catalog(ANY, Checks=checks(1000, name, name)))
    for node in cluster.nodes:
        check_peak(node)


@test("oversized records in the log of a release are replayed, and can be "
      "removed", extended=True, before=(0, 4))
def replay(binary, home, old_release):
    node = prepare(Cluster(old_release, home, size=1, config={
        "connect": {"enabled": True}}).nodes[0])
    for request in (resolver("web", 700), splitter("web"), catalog(
            Service={"ID": "s", "Service": LONG[:100_000]},
            Checks=checks(100))):
        send(node, *request)
    stored = node.get("/v1/config/service-splitter")
    node.binary = binary
    node.restart()
    equal(send(node, *get("/v1/config/service-splitter")).json(), stored)
    send(node, *get("/v1/discovery-chain/web", "(chain_bytes)"))
    send(node, *catalog(Checks=checks(1, Status="passing")))
    send(node, "DELETE", "/v1/config/service-splitter/web", None)
    send(node, *get("/v1/discovery-chain/web"))
    equal(len(send(node, *get("/v1/health/node/n")).json()), 100)
    send(node, "PUT", "/v1/catalog/deregister", {"Node": "n"})
    check_peak(node)


if __name__ == "__main__":
    main()
