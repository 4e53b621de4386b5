"""Faults for real agents: partitions, paused processes and hung disks."""

import contextlib
import itertools
import os
import signal
import subprocess

from builds import compile_library, need, succeed
from node import LIBC, Skipped

CLONE_NEWNET = 0x40000000
# Blocks every sync while the data directory has a sibling named *.hang.
DISK_SHIM = """
#define _GNU_SOURCE
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>
int fdatasync(int file) {
  char link[64], path[4096], flag[4200];
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  for (int end = readlink(link, path, sizeof path) - 1; end > 0; --end) {
    snprintf(flag, sizeof flag, "%.*s.hang", end, path);
    while (path[end] == '/' && access(flag, F_OK) == 0) usleep(10000);
  }
  return syscall(SYS_fdatasync, file);
}
"""


def enter_own_network():
    need("ip")
    if LIBC.unshare(CLONE_NEWNET) != 0:
        raise Skipped("a network namespace is not permitted")
    succeed("ip", "link", "set", "lo", "up")


def allow_partitions():
    """Makes room for routing rules ahead of the one for local addresses."""
    enter_own_network()
    succeed("ip", "rule", "add", "priority", "100", "lookup", "local")
    succeed("ip", "rule", "delete", "priority", "0")


@contextlib.contextmanager
def partition(side, other_side):
    """Drops all packets between two groups of agents."""
    def change(verb):
        commands = "".join(
            f"rule {verb} priority 10 from {source.address} "
            f"to {target.address} blackhole\n"
            for pair in itertools.product(side, other_side)
            for source, target in itertools.permutations(pair))
        subprocess.run(["ip", "-batch", "-"], input=commands, text=True,
                       check=True)

    change("add")
    try:
        yield
    finally:
        change("delete")


@contextlib.contextmanager
def paused(agent):
    agent.send(signal.SIGSTOP)
    try:
        yield
    finally:
        agent.send(signal.SIGCONT)


def with_hanging_disks(binary, home):
    """Returns a wrapper of the binary for which `hung_disk` takes effect."""
    return with_library(binary, home, DISK_SHIM)


def with_library(binary, home, source):
    """Returns a wrapper of the binary that preloads this C code."""
    library = home / "shim.so"
    compile_library(source, library)
    wrapper = home / "praetor"
    wrapper.write_text(
        '#!/bin/sh\n'
        'export ASAN_OPTIONS="$ASAN_OPTIONS:verify_asan_link_order=0"\n'
        f"LD_PRELOAD='{library}' exec '{os.path.abspath(binary)}' \"$@\"\n")
    wrapper.chmod(0o755)
    return wrapper


@contextlib.contextmanager
def hung_disk(data_dir):
    flag = data_dir.with_suffix(".hang")
    flag.touch()
    try:
        yield
    finally:
        flag.unlink()
