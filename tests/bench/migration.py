#!/usr/bin/env python3
"""Measures a live migration: duration, pauses, memory and load on Consul."""

import argparse
import concurrent.futures
import pathlib
import random
import re
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))

from migrating import AS_ADMIN, CONSUL_TOKEN, PRAETOR_TOKEN, Migration
from node import HTTP_PORT, equal, kill_all, text64, until

TXN_OPERATIONS = 64  # the limit of Consul 1.8
STEP_SECONDS = 1800
CHANGES = 10


def transact(consul, count, operation):
    def send(start):
        numbers = range(start, min(start + TXN_OPERATIONS, count))
        consul.put("/v1/txn", [operation(number) for number in numbers],
                   headers=AS_ADMIN, seconds=STEP_SECONDS)

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(send, range(0, count, TXN_OPERATIONS)))


def fill(consul, options):
    def node(number):
        return {"Node": f"n{number % options.nodes}"}

    instances = options.nodes * options.services_per_node
    transact(consul, options.nodes, lambda number: {"Node": {
        "Verb": "set", "Node": {**node(number), "Address": "127.0.0.9"}}})
    transact(consul, instances, lambda number: {"Service": {
        "Verb": "set", **node(number), "Service": {
            "ID": f"i{number}", "Service": f"s{number // 50}", "Port": 80}}})
    transact(consul, instances, lambda number: {"Check": {
        "Verb": "set", "Check": {**node(number), "CheckID": f"c{number}",
                                 "ServiceID": f"i{number}", "Name": "up",
                                 "Status": "passing"}}})
    transact(consul, options.keys, lambda number: {"KV": {
        "Verb": "set", "Key": f"app/{number % 100}/{number}",
        "Value": text64(random.randbytes(options.value_bytes // 2).hex())}})


def migrate(migration, command, *arguments):
    return migration.leader().cli("migrate", command, f"-token={PRAETOR_TOKEN}",
                                  *arguments, seconds=STEP_SECONDS)


def count_requests(consul):
    """Returns the number of all requests so far, and of those for one node."""
    paths = re.findall(r"Request finished: method=\w+ url=(\S+)", consul.log())
    return len(paths), sum(
        bool(re.search("/(catalog|health)/node/n", path)) for path in paths)


def await_mirror(migration):
    for _ in range(2):  # the mirror verifies its own writes
        migration.leader().put("/v1/internal/migration/sync-catalog",
                               headers=AS_ADMIN, seconds=STEP_SECONDS)


def start(migration):
    migrate(migration, "start", f"-consul-token={CONSUL_TOKEN}",
            f"{migration.consul.address}:{HTTP_PORT}").ok()
    await_mirror(migration)


def change_services(migration):
    """Without a check, a change is the most expensive to find."""
    leader = migration.leader()
    for port in range(1, CHANGES + 1):
        migration.consul.put("/v1/catalog/register", {
            "Node": "n0", "Address": "127.0.0.9",
            "Service": {"Service": "changing", "Port": port}}, headers=AS_ADMIN)
        path = f"/v1/catalog/service/changing?filter=ServicePort=={port}"
        until("the change is mirrored",
              lambda path=path: leader.get(path, headers=AS_ADMIN),
              STEP_SECONDS)


def measure_load(migration, label, step):
    before = count_requests(migration.consul)
    began = time.monotonic()
    step(migration)
    seconds = time.monotonic() - began
    after = count_requests(migration.consul)
    print(f"{label}: {seconds:.2f} s, {after[0] - before[0]} requests to "
          f"Consul, {after[1] - before[1]} of them reads of a node")


def peak_mebibytes(agent):
    status = pathlib.Path(f"/proc/{agent.process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) >> 10


def verify(migration, options):
    def count(path):
        response = migration.leader().http("GET", path, None, AS_ADMIN,
                                           STEP_SECONDS)
        return len(response.ok().json())

    await_mirror(migration)
    equal(sum(count(f"/v1/kv/app/{number}/?keys")
              for number in range(min(options.keys, 100))), options.keys)
    equal(count("/v1/catalog/nodes?filter=Address==`127.0.0.9`"), options.nodes,
          "nodes")
    print(f"peak memory: Consul {peak_mebibytes(migration.consul)} MiB, "
          f"praetor leader {peak_mebibytes(migration.leader())} MiB")


def measure(migration, command):
    """Runs the command while a client writes through a follower, if any."""
    leader = migration.leader()
    server = [*migration.praetor.others(leader), leader][0]
    latencies, failures = [], 0
    with concurrent.futures.ThreadPoolExecutor() as pool:
        began = time.monotonic()
        running = pool.submit(migrate, migration, command)
        while not running.done():
            sent = time.monotonic()
            failures += server.http("PUT", "/v1/kv/probe", str(sent),
                                    AS_ADMIN, STEP_SECONDS).status != 200
            latencies.append(time.monotonic() - sent)
            time.sleep(0.01)
        running.result().ok()
    print(f"{command}: total {time.monotonic() - began:.2f} s, "
          f"pause {migration.status()['PauseSeconds']:.2f} s, "
          f"slowest write {max(latencies):.2f} s, "
          f"{failures} of {len(latencies)} writes failed")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True)
    parser.add_argument("--keys", type=int, default=100_000)
    parser.add_argument("--value-bytes", type=int, default=100)
    parser.add_argument("--nodes", type=int, default=1)
    parser.add_argument("--services-per-node", type=int, default=1)
    parser.add_argument("--servers", type=int, default=3)
    options = parser.parse_args()
    sys.stdout.reconfigure(line_buffering=True)
    with tempfile.TemporaryDirectory() as home:
        try:
            migration = Migration(options.bin, pathlib.Path(home),
                                  praetor_servers=options.servers)
            fill(migration.consul, options)
            # Consul logs each request at this level.
            migration.consul.define("log", {"log_level": "debug"})
            migration.consul.put("/v1/agent/reload", headers=AS_ADMIN)
            began = time.monotonic()
            migration.consul.http("GET", "/v1/snapshot", None, AS_ADMIN,
                                  STEP_SECONDS).ok()
            print(f"Consul's snapshot alone: {time.monotonic() - began:.2f} s")
            measure_load(migration, "start", start)
            measure_load(migration, "idle", lambda _: time.sleep(5))
            measure_load(migration, f"{CHANGES} changes", change_services)
            for command in ("cutover", "rollback"):
                measure(migration, command)
                verify(migration, options)
        finally:
            kill_all()


if __name__ == "__main__":
    main()
