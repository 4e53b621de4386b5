"""A client of Consul's public gRPC services that needs no library. A request
is a dict of field numbers, which come from the Go module proto-public."""

import collections
import io
import struct

from builds import SOURCES, go_build
from link import varint
from node import check, equal, receive, run
from xds_stream import (
    DATA,
    END_HEADERS,
    END_STREAM,
    FRAME_BYTES_MAX,
    HEADERS,
    SETTINGS,
    frame,
    short,
)

LOGIN = "acl.ACLService/Login"
LOGOUT = "acl.ACLService/Logout"
FEATURES = "dataplane.DataplaneService/GetSupportedDataplaneFeatures"
BOOTSTRAP = "dataplane.DataplaneService/GetEnvoyBootstrapParams"
WATCH_SERVERS = "serverdiscovery.ServerDiscoveryService/WatchServers"
WATCH_ROOTS = "connectca.ConnectCAService/WatchRoots"
SIGN = "connectca.ConnectCAService/Sign"
DNS_QUERY = "dns.DNSService/Query"
SERVER_METHODS = FEATURES, BOOTSTRAP, WATCH_SERVERS, WATCH_ROOTS

OK, INVALID_ARGUMENT, NOT_FOUND, PERMISSION_DENIED = 0, 3, 5, 7
RESOURCE_EXHAUSTED, FAILED_PRECONDITION, UNIMPLEMENTED = 8, 9, 12
UNAVAILABLE, UNAUTHENTICATED = 14, 16
TCP, UDP = 1, 2


def build_dataplane(home):
    return go_build(home, "dataplane", "build", cwd=SOURCES / "go/dataplane")


def make_csr(names, key=("ec", "-pkeyopt", "ec_paramgen_curve:P-256")):
    text = run("openssl", "req", "-newkey", *key, "-nodes", "-keyout", "-",
               "-subj", "/CN=server.dc1.consul", "-addext",
               f"subjectAltName={names}").ok().out
    return text[text.index("-----BEGIN CERTIFICATE REQUEST"):]


def encode(value):
    if not isinstance(value, dict):
        return value.encode() if isinstance(value, str) else value
    return b"".join(
        varint(number * 8) + varint(field) if isinstance(field, int)
        else varint(number * 8 + 2) + varint(len(encode(field))) + encode(field)
        for number, fields in value.items()
        for field in (fields if isinstance(fields, list) else [fields]))


def decode(message):
    """Returns the list of values of each field."""
    source = io.BytesIO(message)

    def integer():
        byte = int.from_bytes(source.read(1))
        return byte if byte < 128 else byte & 127 | integer() << 7

    fields = collections.defaultdict(list)
    while tag := integer():
        value = integer()
        fields[tag >> 3].append(source.read(value) if tag & 7 else value)
    return fields


class Call:
    """One call on a connection of its own."""

    def __init__(self, node, method, request, token="", source=None, **more):
        self.socket = node.connect(8502, source)
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self.frame(SETTINGS, 0, 0, b"")
        self.received = b""
        self.open(1, method, request, token, **more)

    def open(self, stream, method, request, token="", **more):
        """Starts a call. `next` does not distinguish between calls."""
        headers = {":method": "POST", ":scheme": "http", ":authority": "agent",
                   ":path": f"/hashicorp.consul.{method}",
                   "x-consul-token": token, **more}
        self.frame(HEADERS, END_HEADERS, stream, b"".join(
            b"\0" + short(name) + short(value)
            for name, value in headers.items() if value))
        data = struct.pack(">BI", 0, len(encode(request))) + encode(request)
        for at in range(0, len(data), FRAME_BYTES_MAX):
            self.frame(DATA, 0, stream, data[at:at + FRAME_BYTES_MAX])
        self.frame(DATA, END_STREAM, stream, b"")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()

    def frame(self, kind, flags, stream, payload):
        self.socket.sendall(frame(kind, flags, stream, payload))

    def next(self):
        """Returns the fields of a message, or the status that ends the call."""
        while True:
            end = 5 + int.from_bytes(self.received[1:5], "big")
            if len(self.received) >= end:
                message = self.received[5:end]
                self.received = self.received[end:]
                return decode(message)
            head = receive(self.socket, 9)
            check(head, "the connection was closed without a status")
            payload = receive(self.socket, int.from_bytes(head[:3], "big"))
            if head[3] == DATA:
                self.received += payload
            elif head[3] == HEADERS and head[4] & END_STREAM:
                value = payload[2 + (payload[1] & 127):]  # of grpc-status
                return int(value[1:1 + value[0]])


def status_of(*arguments, **options):
    """A watch counts as OK once it has sent a message."""
    with Call(*arguments, **options) as running:
        first = running.next()
    return first if isinstance(first, int) else OK


def call(*arguments, **options):
    """Returns the response of a unary call that must succeed."""
    with Call(*arguments, **options) as running:
        response = running.next()
        check(isinstance(response, dict), f"{arguments[1]}: status {response}")
        equal(running.next(), OK, "the status")
    return response
