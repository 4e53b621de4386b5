#!/usr/bin/env python3
"""Measures how many changes a server retains, and their memory and disk."""

import base64
import itertools
import os

from measuring import main
from versus import describe_memory, start_agent

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
from node import until

KEYS = 1000
WRITES_PER_TRANSACTION = 8


def directory_mib(server, pattern, combine):
    paths = server.data_dir.glob(f"raft/{pattern}")
    return combine([0, *(path.stat().st_size for path in paths)]) / 2**20


def fill_history(server, value_bytes):
    """Overwrites the keys in turn, for twice the default size limit."""
    numbers = itertools.cycle(range(KEYS))
    count = 400 * 2**20 // (value_bytes + 260) // WRITES_PER_TRANSACTION
    for _ in range(count):
        server.put("/v1/txn", [
            {"KV": {"Verb": "set", "Key": f"app/{next(numbers)}", "Value":
                    base64.b64encode(os.urandom(value_bytes)).decode()}}
            for _ in range(WRITES_PER_TRANSACTION)])


def wait_for_snapshot(server, index):
    """A snapshot frees the memory of the Raft log up to its index."""
    until("a snapshot of all writes", lambda: any(
        int(path.name[:16], 16) >= index
        for path in server.data_dir.glob("raft/snapshots/*.snapshot")), 90)


def retention(options):
    for value_bytes in (100, 900, 4096):
        server = start_agent(options.bin, "server", "-server", "-bootstrap",
                             raft_trailing_logs=100, raft_snapshot_threshold=1)
        until("a leader", server.is_ready)
        fill_history(server, value_bytes)
        oldest = server.get("/v1/changes")[0]["Index"]
        newest = server.get("/v1/changes?last=1")[0]["Index"]
        wait_for_snapshot(server, newest)
        print(f"{value_bytes} random bytes:",
              f"{(newest - oldest) * WRITES_PER_TRANSACTION} changes,",
              f"{describe_memory(server)},",
              f"snapshot {directory_mib(server, '*/*.snapshot', max):.1f} MiB,",
              f"files {directory_mib(server, 'history/*', sum):.0f} MiB",
              flush=True)
        server.kill()


if __name__ == "__main__":
    main(retention)
