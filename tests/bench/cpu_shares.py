#!/usr/bin/env python3
"""Reports the CPU use by component for each cluster row of versus.py."""

import os
import pathlib
import statistics

from measuring import main
from versus import cluster_rows, start_clusters


def thread_times(agents):
    """Returns the user and kernel seconds of each thread of the agents."""
    ticks_per_second = os.sysconf("SC_CLK_TCK")
    times = {}
    for agent in agents.values():
        for task in pathlib.Path(f"/proc/{agent.process.pid}/task").iterdir():
            fields = (task / "stat").read_text().rsplit(")", 1)[1].split()
            times[task] = [int(ticks) / ticks_per_second
                           for ticks in fields[11:13]]
    return times


def measure_cores(agents, role, workload):
    """Returns the cores that each column of the table used."""
    threads_before, before = thread_times(agents), os.times()
    workload(agents[role].address)
    after, threads_after = os.times(), thread_times(agents)
    threads = []
    for task, (user, kernel) in threads_after.items():
        user_before, kernel_before = threads_before.get(task, (0, 0))
        threads.append((user - user_before, kernel - kernel_before))
    generator = (after.children_user - before.children_user +
                 after.children_system - before.children_system)
    user, kernel = map(sum, zip(*threads, strict=True))
    return [seconds / (after.elapsed - before.elapsed)
            for seconds in (generator, kernel, user, max(map(sum, threads)))]


def cpu_shares(options):
    agents, = start_clusters(options.bin)
    print("| Request | Load generator | Agents, kernel | Agents, user space "
          "| Busiest agent thread |\n|---|--:|--:|--:|--:|")
    for title, role, workload in cluster_rows():
        samples = [measure_cores(agents, role, workload)
                   for _ in range(options.rounds)]
        medians = map(statistics.median, zip(*samples, strict=True))
        print(f"| {title} |", *(f"{cores:.2f} |" for cores in medians),
              flush=True)


if __name__ == "__main__":
    main(cpu_shares)
