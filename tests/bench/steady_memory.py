#!/usr/bin/env python3
"""Measures the memory of servers while short-lived jobs start and stop."""

import concurrent.futures
import os
import time
import uuid

from measuring import main
from versus import SETTINGS, describe_memory, scratch_directory, start_agent

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
from cluster import Cluster
from node import until

JOBS_PER_SECOND = 40
JOBS_PER_ROUND = 12_000


def run_job(agent):
    """Creates and reads records with a new name, then deletes them all."""
    name = f"job-{uuid.uuid4().hex[:12]}"
    agent.put("/v1/agent/service/register", {
        "Name": name, "Check": {"TTL": "1m", "Status": "passing"}})
    session = agent.put("/v1/session/create", {"Checks": []}).json()["ID"]
    for number in range(5):
        agent.put(f"/v1/kv/{name}/{number}", os.urandom(200))
    agent.put(f"/v1/kv/{name}/owner?acquire={session}")
    agent.get(f"/v1/health/service/{name}?index=1&wait=1s")
    agent.dns(f"{name}.service.consul")
    agent.put(f"/v1/session/destroy/{session}")
    agent.http("DELETE", f"/v1/kv/{name}/?recurse").ok()
    agent.put(f"/v1/agent/service/deregister/{name}")


def run_round(agents):
    # The rate is fixed, because it determines the number of tombstones.
    start = time.monotonic()

    def run_when_due(number):
        time.sleep(max(0, start + number / JOBS_PER_SECOND - time.monotonic()))
        run_job(agents[number % len(agents)])

    with concurrent.futures.ThreadPoolExecutor(2 * len(agents)) as pool:
        list(pool.map(run_when_due, range(JOBS_PER_ROUND)))


def steady_memory(options):
    servers = Cluster(options.bin, scratch_directory(), config=SETTINGS).nodes
    client = start_agent(options.bin, "client",
                         f"-retry-join={servers[0].address}")
    until("the client has joined", client.is_ready)
    start = time.monotonic()
    for _ in range(options.rounds):
        run_round([*servers, client])
        print(f"{(time.monotonic() - start) / 60:.0f} min:",
              "; ".join(map(describe_memory, servers)), flush=True)


if __name__ == "__main__":
    main(steady_memory)
