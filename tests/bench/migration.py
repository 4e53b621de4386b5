#!/usr/bin/env python3
"""Measures how long a cut-over from Consul and a rollback pause writes."""

import argparse
import concurrent.futures
import pathlib
import random
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))

from migrating import AS_ADMIN, SLOW, Migration
from node import equal, kill_all, text64

TXN_OPERATIONS = 64  # the limit of Consul 1.8


def fill(consul, count, value_bytes):
    for start in range(0, count, TXN_OPERATIONS):
        consul.put("/v1/txn", [
            {"KV": {"Verb": "set", "Key": f"app/{number % 100}/{number}",
                    "Value": text64(random.randbytes(value_bytes // 2).hex())}}
            for number in range(start, min(start + TXN_OPERATIONS, count))
        ], headers=AS_ADMIN)


def measure(migration, command):
    """Runs the command while a client writes through a follower."""
    server = migration.praetor.others(migration.leader())[0]
    latencies, failures = [], 0
    with concurrent.futures.ThreadPoolExecutor() as pool:
        began = time.monotonic()
        running = pool.submit(migration.migrate, command)
        while not running.done():
            sent = time.monotonic()
            failures += server.http("PUT", "/v1/kv/probe", str(sent),
                                    AS_ADMIN, SLOW).status != 200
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
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as home:
        try:
            migration = Migration(options.bin, pathlib.Path(home),
                                  praetor_servers=3)
            fill(migration.consul, options.keys, options.value_bytes)
            began = time.monotonic()
            migration.consul.http("GET", "/v1/snapshot", headers=AS_ADMIN).ok()
            print(f"Consul's snapshot alone: {time.monotonic() - began:.2f} s")
            migration.start()
            for command in ("cutover", "rollback"):
                measure(migration, command)
                keys = migration.leader().get("/v1/kv/app/?keys",
                                              headers=AS_ADMIN)
                equal(len(keys), options.keys, "the number of keys")
        finally:
            kill_all()


if __name__ == "__main__":
    main()
