#!/usr/bin/env python3
"""A busy machine: of three servers one is dead, ten programs want the
processors for themselves, a crowd waits for a key, long lists are read, and
writers write; or servers stand still for a moment. The leader stays.
PRAETOR_BUSY_SECONDS sets how long the machine is busy."""

import concurrent.futures
import contextlib
import os
import resource
import signal
import socket
import subprocess
import time

from cluster import Cluster
from node import check, equal, main, test

SECONDS = float(os.environ.get("PRAETOR_BUSY_SECONDS", "30"))
WRITERS = 24
GREEDY = 10
CROWD = 1000
LONG_VALUES = 20  # of 500 kB each
STANDSTILL = 0.5  # seconds: longer than any election timeout


def term(node):
    return int(node.get("/v1/agent/self")["Stats"]["raft"]["term"])


@contextlib.contextmanager
def greedy_programs():
    running = [subprocess.Popen(["sh", "-c", "while :; do :; done"])
               for _ in range(GREEDY)]
    try:
        yield
    finally:
        for one in running:
            one.kill()
            one.wait()


def write(nodes, number, end):
    """Writes at each server in turn; returns how many writes were taken."""
    done = 0
    while time.monotonic() < end:
        by = nodes[(number + done) % len(nodes)]
        answer = by.http("PUT", f"/v1/kv/busy/{number}/{done % 50}", b"v" * 100)
        equal((answer.status, answer.body.strip()), (200, b"true"), "a write")
        done += 1
    return done


def read_lists(node, end):
    done = 0
    while time.monotonic() < end:
        node.http("GET", "/v1/kv/long/?recurse&stale").ok()
        done += 1
    return done


def keep_waiting(node, end):
    """Has a crowd wait for a key that changes all the time."""
    crowd = [socket.create_connection((node.address, 8500))
             for _ in range(CROWD)]
    rounds = 0
    try:
        while time.monotonic() < end:
            index = node.http("GET", "/v1/kv/watched").index
            ask = (f"GET /v1/kv/watched?index={index}&wait=60s HTTP/1.1\r\n"
                   "Host: x\r\n\r\n").encode()
            for one in crowd:
                one.sendall(ask)
            node.put("/v1/kv/watched", str(rounds))
            for one in crowd:
                check(one.recv(65536), "a connection of the crowd was closed")
            rounds += 1
    finally:
        for one in crowd:
            one.close()
    return rounds


@test("on a busy machine the leader stays, and no write fails")
def _(binary, home):
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(most, 65536), most))
    all = Cluster(binary, home, config={
        "limits": {"http_max_conns_per_client": 2 * CROWD}})
    leader = all.leader()
    for number in range(LONG_VALUES):
        leader.put(f"/v1/kv/long/{number}", b"x" * 500_000)
    leader.put("/v1/kv/watched", "first")
    lost, left = all.others(leader)
    lost.kill()
    before = term(leader)
    end = time.monotonic() + SECONDS
    with greedy_programs(), \
            concurrent.futures.ThreadPoolExecutor(WRITERS + 2) as pool:
        jobs = [pool.submit(write, [leader, left], number, end)
                for number in range(WRITERS)]
        lists = pool.submit(read_lists, leader, end)
        crowd = pool.submit(keep_waiting, leader, end)
        print(f"  {sum(one.result() for one in jobs)} writes, "
              f"{lists.result()} long lists, a crowd told "
              f"{crowd.result()} times", flush=True)
    equal(term(left), before, "the term, which rises with each election")


@test("servers that stand still for a moment cost neither a term nor a write")
def _(binary, home):
    all = Cluster(binary, home)
    leader = all.leader()
    lost, left = all.others(leader)
    lost.kill()
    before = term(leader)
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        for stopped in [left], [leader], [leader, left]:
            end = time.monotonic() + 2 * STANDSTILL
            jobs = [pool.submit(write, [leader, left], number, end)
                    for number in range(WRITERS)]
            for one in stopped:
                one.send(signal.SIGSTOP)
            time.sleep(STANDSTILL)
            for one in stopped:
                one.send(signal.SIGCONT)
            check(sum(one.result() for one in jobs), "nothing was written")
    equal(term(left), before, "the term, which rises with each election")


if __name__ == "__main__":
    main()
