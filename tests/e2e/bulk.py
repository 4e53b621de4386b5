"""Large states, and the peak memory of the processes that handle them."""

import contextlib
import pathlib
import random
import re

from node import Node, check

MIB = 1 << 20
VALUE_BYTES = MIB // 2


def value_of(number):
    """Returns bytes that do not compress."""
    return random.Random(number).randbytes(VALUE_BYTES)


def fill(node, mebibytes, value=value_of, **options):
    for number in range(mebibytes * MIB // VALUE_BYTES):
        node.put(f"/v1/kv/bulk/{number}", value(number), **options)


def check_filled(node, mebibytes, value=value_of, **options):
    for number in range(mebibytes * MIB // VALUE_BYTES):
        response = node.http("GET", f"/v1/kv/bulk/{number}?raw&stale",
                             **options)
        check(response.ok().body == value(number), f"value {number} differs")


def start_server(binary, data_dir, *flags, **settings):
    return Node(binary, "-server", "-bootstrap", "-node=server", *flags,
                config=settings, data_dir=data_dir).start()


def start_client(binary, data_dir, server, **settings):
    return Node(binary, "-node=client", f"-retry-join={server.address}",
                config=settings, data_dir=data_dir).start()


def peak_bytes(node):
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) * 1024


@contextlib.contextmanager
def memory_growth(*nodes):
    """Yields a list, which gets the peak growth of each agent in MiB."""
    for node in nodes:
        pathlib.Path(f"/proc/{node.process.pid}/clear_refs").write_text("5")
    initial_bytes = [peak_bytes(node) for node in nodes]
    growth = []
    yield growth
    for node, initial in zip(nodes, initial_bytes, strict=True):
        growth.append((peak_bytes(node) - initial) // MIB)


def segments(node):
    return sorted(node.data_dir.glob("raft/**/*.wal"))


def log_bytes(node):
    total = 0
    for path in segments(node):
        with contextlib.suppress(FileNotFoundError):
            total += path.stat().st_size
    return total
