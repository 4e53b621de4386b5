#!/usr/bin/env python3
"""Measures three servers at several sizes, for docs/reference/cluster.md."""

import os
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from measuring import main
from versus import scratch_directory

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
from bulk import MIB, peak_bytes
from cluster import Cluster
from large_commands import (
    ACL_CONFIG,
    AS_ROOT,
    add_tree,
    holding_locks,
    longest_steps_ms,
    transact,
)
from node import until

INSTANCE_COUNTS = os.environ.get("INSTANCES", "1000,10000,100000").split(",")


def fill(leader, instances):
    hosts = instances // 20
    transact(leader, hosts, lambda number: [{"Node": {"Verb": "set", "Node": {
        "Node": f"host-{number}",
        "Address": f"127.20.{number // 250}.{number % 250 + 1}"}}}])

    def instance(number):
        host, name = f"host-{number % hosts}", f"service-{number // 50}"
        return [
            {"Service": {"Verb": "set", "Node": host, "Service": {
                "ID": name, "Service": name, "Port": 8080,
                "Tags": ["http", "production", "v1"],
                "Meta": {"team": "payments", "build": str(uuid.uuid4())}}}},
            {"Check": {"Verb": "set", "Check": {
                "Node": host, "CheckID": name, "Name": name, "ServiceID": name,
                "Status": "passing", "Output": uuid.uuid4().hex * 3}}}]

    transact(leader, instances, instance)
    add_tree(leader, 10 * instances)
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(lambda number: leader.put("/v1/acl/token", {
            "ServiceIdentities": [{"ServiceName": f"service-{number}"}],
        }, **AS_ROOT), range(instances // 10)))


def timed(cluster, label, *request):
    started = time.monotonic()
    response = cluster.leader().http(*request, **AS_ROOT).ok()
    seconds = time.monotonic() - started
    steps = zip(*map(longest_steps_ms, cluster.nodes), strict=False)
    print(f"  {label}: {seconds:.1f} s; longest steps by loop, ms:",
          [round(max(loop)) for loop in steps], flush=True)
    return response.body


def measure_size(binary, instances):
    cluster = Cluster(binary, scratch_directory(), config=ACL_CONFIG)
    fill(cluster.leader(), instances)
    time.sleep(10)  # an idle server returns its free memory
    print(f"{instances} instances: {cluster.leader().rss() // MIB} MiB")
    follower = cluster.others(cluster.leader())[0]
    follower.kill()
    started = time.monotonic()
    follower.launch()
    until("the restart", follower.is_ready, 300)
    until("autopilot's approval", lambda: follower.http(
        "GET", "/v1/operator/autopilot/health", **AS_ROOT).status == 200, 300)
    print(f"  restart: {time.monotonic() - started:.1f} s")
    with holding_locks(cluster):
        archive = timed(cluster, "save", "GET", "/v1/snapshot")
        timed(cluster, "delete", "DELETE", "/v1/kv/tree/?recurse")
        timed(cluster, "restore", "PUT", "/v1/snapshot", archive)
        time.sleep(2)
    print(f"  archive: {len(archive) / MIB:.1f} MiB; peak memory: "
          f"{max(map(peak_bytes, cluster.nodes)) // MIB} MiB", flush=True)
    for node in cluster.nodes:
        node.kill()


def sizing(options):
    for instances in INSTANCE_COUNTS:
        measure_size(options.bin, int(instances))


if __name__ == "__main__":
    main(sizing)
