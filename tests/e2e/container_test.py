#!/usr/bin/env python3
"""An agent that has only a part of its machine, as in a container."""

import os

from builds import wrapped
from node import Node, equal, main, test, until


@test("cores are counted by CPU affinity")
def affinity(binary):
    core = str(min(os.sched_getaffinity(0)))
    node = wrapped(Node(binary), "taskset", "-c", core).start()
    runtime = node.get("/v1/agent/self")["Stats"]["runtime"]
    equal(runtime["cpu_count"], "1", "cores")


@test("the memory limit is read from cgroups of either version")
def memory_limit(binary):
    for path, limit, expected in (
            ("memory.max", 1 << 30, 1 << 30),
            ("memory/memory.limit_in_bytes", 1 << 29, 1 << 29),
            ("memory/memory.limit_in_bytes", (1 << 63) - 4096, None)):
        # The files are in a private mount, which only this agent sees.
        script = ("mount -t tmpfs none /sys/fs/cgroup && "
                  "mkdir /sys/fs/cgroup/memory && "
                  f'echo {limit} >/sys/fs/cgroup/{path} && exec "$@"')
        node = wrapped(Node(binary), "unshare", "--mount", "sh", "-c", script,
                       "sh").start()
        gauges = {gauge["Name"]: gauge["Value"]
                  for gauge in node.get("/v1/agent/metrics")["Gauges"]}
        equal(gauges.get("consul.runtime.memory_max_bytes"), expected, path)


@test("as PID 1 the agent reaps orphans, and scripts keep their exit codes")
def orphans(binary, home):
    # Warns once the first run's orphan is gone; a zombie still has its pid.
    script = (f"cd {home}; test -e pid || {{ sleep 0.1 & echo $! >pid; }}; "
              "test -e /proc/$(cat pid) && exit 2; exit 1")
    node = Node(binary, "-enable-local-script-checks", config={"check": {
        "id": "c", "name": "c", "args": ["sh", "-c", script],
        "interval": "1s"}})
    wrapped(node, "unshare", "--pid", "--kill-child", "--mount-proc").start()
    until("the first run", (home / "pid").exists)
    node.until_check("c", "warning")


main()
