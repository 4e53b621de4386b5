"""Shared by the benchmarks: agents, arrival times, wrk, and rows of figures."""

import argparse
import atexit
import os
import pathlib
import re
import resource
import select
import socket
import statistics
import struct
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Sequence

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))

from node import kill_all

SO_TIMESTAMPNS = 35
MANY_CLIENTS = {"limits": {"http_max_conns_per_client": 8000},
                "log_level": "warn"}

Row = Callable[[argparse.Namespace], None]


def timed(client: socket.socket) -> socket.socket:
    """Has the kernel note when bytes arrive, so that the time which this
    program takes to read them is no part of a figure."""
    client.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return client


def receive_timed(client: socket.socket) -> tuple[bytes, float]:
    """Returns some bytes, and the time of day at which the last arrived."""
    got, notes, _, _ = client.recvmsg(1 << 16, 64)
    if not got:
        raise ConnectionError("the agent has closed a connection")
    if not notes:  # they came before `timed`
        return got, time.time()
    seconds, nanoseconds = struct.unpack("qq", notes[0][2])
    return got, seconds + nanoseconds / 1e9


def until_quiet(clients: Sequence[socket.socket],
                read: Callable[[int], object], seconds: float = 0.5) -> None:
    """Calls `read` with the position of each client that has bytes, until none
    had any for so long."""
    positions = {one.fileno(): i for i, one in enumerate(clients)}
    with select.epoll() as waiting:
        for number in positions:
            waiting.register(number, select.EPOLLIN)
        while ready := waiting.poll(seconds):
            for number, _ in ready:
                read(positions[number])


def delays_ms(change: Callable[[], object],
              arrivals: Callable[[], Iterable[float]]) -> list[float]:
    """Makes a change, leaves the machine to the agent, and returns how much
    later each client had it."""
    began = time.time()
    change()
    time.sleep(1)
    return sorted((one - began) * 1000 for one in arrivals())


def p99(ordered: Sequence[float]) -> float:
    return ordered[len(ordered) * 99 // 100]


def wrk(url: str, connections: int, *more: str) -> tuple[float, float]:
    """Returns requests a second, and the 99th percentile in milliseconds."""
    said = subprocess.run(
        ["wrk", "-t1", f"-c{connections}", "-d3s", "--latency", *more, url],
        capture_output=True, text=True, check=True).stdout
    rate = re.search(r"Requests/sec:\s+([\d.]+)", said)
    slow = re.search(r"99%\s+([\d.]+)(us|ms|s)", said)
    if not rate or not slow or "Non-2xx" in said or "errors" in said:
        raise AssertionError(said)
    return float(rate[1]), float(slow[1]) * {"us": 1e-3, "ms": 1, "s": 1e3}[
        slow[2]]


def show(what: str, figures: Iterable[float], unit: str = "") -> None:
    """Prints the median of some rounds, and their range."""
    some = sorted(figures)
    spread = f" ({some[0]:.4g} to {some[-1]:.4g})" if len(some) > 1 else ""
    print(f"{what}: {statistics.median(some):.4g} {unit}".rstrip() + spread,
          flush=True)


def main(*rows: Row) -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--bin", required=True, type=os.path.abspath)
    parser.add_argument("--consul", help="its binary, for rows beside it")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only", choices=[one.__name__ for one in rows])
    options = parser.parse_args()
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    atexit.register(kill_all)
    for one in rows:
        if options.only in (None, one.__name__):
            one(options)
            kill_all()
