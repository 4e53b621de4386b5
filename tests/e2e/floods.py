"""One client that repeats requests on many connections, and a neighbour that
must be served meanwhile."""

import contextlib
import itertools
import json
import multiprocessing
import pathlib
import re
import select
import socket
import string
import struct
import time

from grpc_calls import encode
from node import HTTP_PORT, check, equal, random_address, until
from pod_streams import INITIAL_WINDOW_SIZE, WINDOW, WINDOW_UPDATE
from xds_stream import (
    DATA,
    END_HEADERS,
    FRAME_BYTES_MAX,
    HEADERS,
    SETTINGS,
    frame,
    short,
)

CONNECTIONS = 190  # the default limit of one address is 200
GRPC_PORT = 8502
CONTINUATION = 9
MIB = 1 << 20
EMPTY_METADATA = ["".join(name) for name in itertools.product(
    string.ascii_lowercase, repeat=3)][:5000]


def peak_mib(node):
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) >> 10


def http_request(method, path, body=None, token=""):
    if isinstance(body, (dict, list)):
        body = json.dumps(body, separators=(",", ":"))
    body = encode(body or "")
    return (f"{method} {path} HTTP/1.1\r\nHost: a\r\nX-Consul-Token: {token}"
            f"\r\nContent-Length: {len(body)}\r\n\r\n").encode() + body


def grpc_calls(path, token, messages, metadata=(), count=16):
    """Returns the bytes of a connection with as many calls as it may have."""
    fields = {":method": "POST", ":scheme": "http", ":authority": "a",
              ":path": path, "x-consul-token": token,
              **dict.fromkeys(metadata, "")}
    block = b"".join(b"\0" + short(name) + short(value)
                     for name, value in fields.items())
    data = b"".join(struct.pack(">BI", 0, len(message)) + message
                    for message in map(encode, messages))
    frames = [
        b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
        frame(SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE, WINDOW)),
        frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", WINDOW))]
    for call in range(1, 2 * count, 2):
        frames += [frame(HEADERS, 0, call, block[:FRAME_BYTES_MAX]),
                   frame(CONTINUATION, END_HEADERS, call,
                         block[FRAME_BYTES_MAX:])]
        frames += [frame(DATA, 0, call, data[at:at + FRAME_BYTES_MAX])
                   for at in range(0, len(data), FRAME_BYTES_MAX)]
    return b"".join(frames)


class Flood(contextlib.AbstractContextManager):
    """Each connection sends `payload(number)`, again and again unless it is
    gRPC. A connection that the agent closes is replaced. `reads` says in turn
    whether a connection reads its responses."""

    def __init__(self, node, payload, reads, port=HTTP_PORT):
        self.target, self.payload = (node.address, port), payload
        self.repeats = port != GRPC_PORT
        self.input_events = itertools.cycle(
            select.EPOLLIN if is_reader else 0 for is_reader in reads)
        self.source = random_address()
        self.numbers = itertools.count()
        self.connections = {}
        context = multiprocessing.get_context("fork")
        self.connected = context.Event()
        self.process = context.Process(target=self.run, daemon=True)
        self.process.start()
        check(self.connected.wait(60), "the flood did not begin")

    def __exit__(self, *_):
        self.process.kill()
        self.process.join()

    def connect(self, poll):
        connection = socket.socket()
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER,
                              struct.pack("ii", 1, 0))
        for buffer in socket.SO_RCVBUF, socket.SO_SNDBUF:
            connection.setsockopt(socket.SOL_SOCKET, buffer, 1 << 17)
        connection.bind((self.source, 0))
        connection.setblocking(False)
        connection.connect_ex(self.target)
        input_events = next(self.input_events)
        self.connections[connection.fileno()] = [
            connection, b"", input_events,
            itertools.count(next(self.numbers), 1 << 20)]
        poll.register(connection, select.EPOLLOUT | input_events)

    def exchange(self, poll, state, events):
        connection, unsent, input_events, numbers = state
        if events & ~select.EPOLLOUT and not connection.recv(1 << 17):
            raise ConnectionResetError
        if events & select.EPOLLOUT:
            unsent = unsent or memoryview(self.payload(next(numbers)))
            state[1] = unsent[connection.send(unsent):]
            if not state[1] and not self.repeats:
                poll.modify(connection, input_events)

    def run(self):
        poll = select.epoll()
        for _ in range(CONNECTIONS):
            self.connect(poll)
        while True:
            for descriptor, events in poll.poll():
                try:
                    self.exchange(poll, self.connections[descriptor], events)
                except OSError:
                    self.connections.pop(descriptor)[0].close()
                    self.connect(poll)
            self.connected.set()


class DatagramFlood(Flood):
    """Sends `payload(0)` over UDP, 20,000 times per second, and reads nothing.
    A higher rate would overflow the kernel's buffer, which has no accounts."""

    def run(self):
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.bind((self.source, 0))
            while not select.select([], [], [], 0.001)[0]:
                for _ in range(20):
                    sender.sendto(self.payload(0), self.target)
                self.connected.set()


class Neighbour:
    """Writes, reads and resolves at `node`, with a token of its own."""

    def __init__(self, node, token, agents=()):
        self.node, self.agents = node, {node, *agents}
        self.headers = {"X-Consul-Token": token}
        self.failures = []
        self.longest = 0.0
        self.usual = self.wait()

    def cpu_seconds(self):
        return sum(agent.cpu_seconds() for agent in self.agents)

    def wait(self):
        """Returns the longest wait for one request. Only time in which an agent
        ran counts, so that a slow disk or a busy machine fails no test."""
        node, headers, waits = self.node, self.headers, []
        for request in (
                lambda: node.http("PUT", "/v1/kv/neighbour", "1", headers).ok(),
                lambda: node.get("/v1/kv/neighbour", headers=headers),
                lambda: check(node.dns("consul.service.consul").code in (0, 3),
                              "the lookup failed")):
            began, used = time.monotonic(), self.cpu_seconds()
            request()
            waits.append(min(time.monotonic() - began,
                             self.cpu_seconds() - used))
        return max(waits)

    def endure(self, what, seconds):
        """Goes on while the memory of an agent grows, for at most 10 s."""
        began = grew = time.monotonic()
        highest = 0

        def has_settled():
            nonlocal highest, grew
            wait = self.wait()
            self.longest = max(self.longest, wait)
            check(wait < self.usual + 1, f"a wait of {wait:.1f} s")
            memory = sum(agent.rss() for agent in self.agents)
            if memory > highest + 8 * MIB:
                highest, grew = memory, time.monotonic()
            return time.monotonic() > min(grew + seconds, began + 10)

        try:
            until("the memory settles", has_settled)
        except (AssertionError, OSError) as failure:
            self.failures.append(f"{what[:100]}: {failure}")
            print(" ", self.failures[-1], flush=True)
        for agent in self.agents:
            check(agent.process.poll() is None,
                  f"{what[:100]}: the agent exited: {agent.log()[-2500:]}")

    def endure_floods(self, what, payload, seconds, port=HTTP_PORT):
        for reads in True, False:
            with Flood(self.node, payload, [reads], port):
                self.endure(f"{'read' if reads else 'unread'} {what}", seconds)

    def conclude(self):
        print(f"  longest wait {self.longest:.2f} s, peak "
              f"{max(map(peak_mib, self.agents))} MiB")
        equal(self.failures, [])
