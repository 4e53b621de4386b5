#!/usr/bin/env python3
"""A step of the wall clock ends no key and no session early, and the time in
which a machine is suspended counts. A preloaded library moves the clocks."""

import os
import struct

from builds import compile_library
from cluster import Cluster
from node import Node, check, main, test, until

ALONE = "-server", "-bootstrap-expect=1"
HOUR = 3600
SHIM = """
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
static volatile long long zeros[2], *offsets = zeros;
__attribute__((constructor)) static void map_offsets(void) {
  int file = open(getenv("CLOCK_OFFSETS"), O_RDONLY | O_CLOEXEC);
  offsets = mmap(0, sizeof zeros, PROT_READ, MAP_SHARED, file, 0);
}
int clock_gettime(clockid_t clock, struct timespec* time) {
  int result = syscall(SYS_clock_gettime, clock, time);
  if (clock == CLOCK_REALTIME) time->tv_sec += offsets[0];
  if (clock == CLOCK_BOOTTIME) time->tv_sec += offsets[1];
  return result;
}
"""


class Clocks:
    """`binary` runs praetor with clocks that `set` moves."""

    def __init__(self, binary, home):
        library = home / "clocks.so"
        compile_library(SHIM, library)
        self.offsets = home / "offsets"
        self.offsets.write_bytes(bytes(16))
        self.binary = home / "praetor"
        self.binary.write_text(
            f"#!/bin/sh\nexport CLOCK_OFFSETS='{self.offsets}'\n"
            'export ASAN_OPTIONS="$ASAN_OPTIONS:verify_asan_link_order=0"\n'
            f"LD_PRELOAD='{library}' exec '{os.path.abspath(binary)}' \"$@\"\n")
        self.binary.chmod(0o755)

    def set(self, wall, boot=0):
        with open(self.offsets, "r+b") as file:
            file.write(struct.pack("qq", wall, boot))


def has(node, key):
    return node.http("GET", f"/v1/kv/{key}").status != 404


def create_long_lived(node):
    node.put("/v1/kv/long?ttl=10m", "value")
    node.put("/v1/catalog/register", {"Node": "db", "Address": "127.0.0.9"})
    node.put("/v1/session/create", {"Node": "db", "NodeChecks": [],
                                    "TTL": "10m", "ExactTTL": True})


def check_only_overdue_ends(node):
    until("a write", lambda: node.http(
        "PUT", "/v1/kv/short?ttl=1s", "value").status == 200)
    until("the end of a key of 1 s", lambda: not has(node, "short"))
    check(has(node, "long"), "a key of 10 minutes has ended")
    check(node.get("/v1/session/list"), "a session of 10 minutes has ended")


def transfer(node, name):
    def leader():
        response = node.http("GET", "/v1/operator/raft/configuration")
        servers = response.json()["Servers"] if response.status == 200 else []
        return [server["Node"] for server in servers if server["Leader"]]

    def voter_id():
        servers = node.get("/v1/operator/raft/configuration")["Servers"]
        return [server["ID"] for server in servers
                if server["Node"] == name and server["Voter"]]

    target = until(f"{name} votes", voter_id)[0]
    node.http("POST", f"/v1/operator/raft/transfer-leader?id={target}").ok()
    until(f"{name} leads", lambda: leader() == [name])


@test("a step of all clocks ends nothing under the next leader or a new server")
def _(binary, home):
    clocks = Clocks(binary, home)
    cluster = Cluster(clocks.binary, home, config={
        "autopilot": {"server_stabilization_time": "1s"}})
    first = cluster.leader()
    create_long_lived(first)
    clocks.set(HOUR)
    transfer(first, f"s{cluster.nodes.index(cluster.others(first)[0])}")
    check_only_overdue_ends(first)
    clocks.set(2 * HOUR)
    Node(clocks.binary, "-server", "-node=new", f"-retry-join={first.address}",
         data_dir=home / "new").start()
    transfer(first, "new")
    check_only_overdue_ends(first)


@test("a step of the clock ends nothing early or late after a restart")
def _(binary, home):
    clocks = Clocks(binary, home)
    node = Node(clocks.binary, *ALONE, data_dir=home / "data").start()
    create_long_lived(node)
    for wall in (HOUR, -HOUR):
        node.put("/v1/kv/earlier?ttl=2s", "value")
        node.kill()
        clocks.set(wall)
        node.start()
        check_only_overdue_ends(node)
        until("the end of a key of 2 s", lambda: not has(node, "earlier"))


@test("the time in which the machine is suspended counts")
def _(binary, home):
    clocks = Clocks(binary, home)
    node = Node(clocks.binary, *ALONE, data_dir=home / "data").start()
    node.put("/v1/kv/over?ttl=1m", "value")
    create_long_lived(node)
    clocks.set(wall=120, boot=120)
    until("the end of a key of 1 minute", lambda: not has(node, "over"))
    check_only_overdue_ends(node)


if __name__ == "__main__":
    main()
