#!/usr/bin/env python3
"""The agent's `new` and `delete` work with a preloaded allocator."""

import ctypes.util
import pathlib

from node import Node, Skipped, contains, equal, main, test


@test("an agent works with jemalloc in LD_PRELOAD")
def preloaded(binary):
    if not (library := ctypes.util.find_library("jemalloc")):
        raise Skipped("jemalloc is not installed")
    node = Node(binary)
    node.environment["LD_PRELOAD"] = library
    node.start()
    contains(pathlib.Path(f"/proc/{node.process.pid}/maps").read_text(),
             library)
    # Merging the shards of a listing allocates with `new (std::nothrow)`.
    for count in range(1, 200):
        node.put(f"/v1/kv/{count}", "x" * count)
        node.put("/v1/agent/service/register",
                 {"Name": "s" * count, "Check": {"TTL": "60s"}})
        equal(len(node.get("/v1/kv/?recurse")), count)
        equal(len(node.get("/v1/agent/checks")), count)


if __name__ == "__main__":
    main()
