#!/usr/bin/env python3
"""Prints the xDS resources that a binary serves for every row of mesh_fields/.
It needs no Envoy. To check that a change leaves them as they are, compare the
output of two binaries:

    diff <(record_xds.py OLD) <(record_xds.py NEW)

Only what is random is masked: addresses, directories, UUIDs and keys."""

import os
import random
import re
import signal
import socket
import struct
import sys
import tempfile

import node
from mesh_fields import NotForEnvoy
from mesh_fields_test import MODULES, Fixture
from proxies import state_of
from xds_stream import LISTENER, SECRET, TYPES, Stream, short

KINDS = (TYPES + "config.cluster.v3.Cluster",
         TYPES + "config.endpoint.v3.ClusterLoadAssignment", SECRET, LISTENER,
         TYPES + "config.route.v3.RouteConfiguration")
WINDOW_UPDATE = 8
# These have a fixed length, so their masks leave the encoding intact.
RANDOM = re.compile(
    rb"127(\.1\d\d){3}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
    rb'|/praetor-e2e-\w{8}|(?<=")[\w-]{43,}(?=")')


def read_varint(data, offset):
    value = shift = 0
    while True:
        value |= (data[offset] & 127) << shift
        offset, shift = offset + 1, shift + 7
        if data[offset - 1] < 128:
            return value, offset


def fields_of(data):
    """Yields the number and the value of each field of a protobuf message."""
    offset = 0
    while offset < len(data):
        tag, offset = read_varint(data, offset)
        value, offset = read_varint(data, offset)
        if tag & 7:
            value, offset = data[offset:offset + value], offset + value
        yield tag >> 3, value


def without_pem(value):
    """PEM text varies in length, so the messages around it are decoded."""
    if isinstance(value, int) or b"-----BEGIN" not in value:
        return value
    if value.isascii():  # the length of PEM text in a message is not
        return re.sub(rb"(?s)(BEGIN [A-Z ]+).*?-END", rb"\1", value)
    return [(number, without_pem(field)) for number, field in fields_of(value)]


def masked(data):
    return without_pem(RANDOM.sub(lambda found: b"?" * len(found[0]), data))


def fetch_resources(stream, proxy, kind):
    def send(fields):
        request = b"\x12" + short(kind) + fields
        stream.send(struct.pack(">BI", 0, len(request)) + request)

    send(b"\x0a" + short(b"\x0a" + short(proxy)) + b"\x1a" + short("*"))
    data = stream.next()
    while len(data) < 5 + int.from_bytes(data[1:5], "big"):
        data += stream.next()
    response = list(fields_of(data[5:]))
    send(b"\x32" + short(dict(response)[5]))  # acknowledges the nonce
    return [dict(fields_of(resource))[2]
            for number, resource in response if number == 2]


def print_proxy(fixture, proxy):
    # A registration makes the agent merge the defaults at once.
    key = "registration", proxy
    fixture.write(*key, fixture.stored[key]).ok()
    agent = fixture.node
    with Stream(agent, "") as stream:
        stream.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for stream_id in 0, 1:
            stream.frame(WINDOW_UPDATE, 0, stream_id,
                         struct.pack(">I", 1 << 30))
        for kind in KINDS:
            for resource in fetch_resources(stream, proxy, kind):
                print(masked(resource))
        print("fault:", masked(state_of(agent, proxy)["Error"].encode()))


def print_rows(module, binary, home):
    with Fixture(binary, home, module) as fixture:
        for row in module.ROWS:
            if isinstance(row, NotForEnvoy):
                continue
            for change in {}, {**getattr(row, "along", {}),
                               row.field: row.value}:
                errors = fixture.store(row.given, change)
                print("with" if change else "without", row.field,
                      masked(errors.encode()))
                if not errors:
                    print_proxy(fixture,
                                getattr(row, "proxy", "") or fixture.proxy)


if __name__ == "__main__":
    node.random_address = lambda: "127." + ".".join(
        str(random.randrange(100, 200)) for _ in range(3))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    try:
        for rows in MODULES.values():
            with tempfile.TemporaryDirectory(prefix="praetor-e2e-") as path:
                print_rows(rows, os.path.abspath(sys.argv[1]), path)
            node.kill_all()
    finally:
        node.kill_all()
