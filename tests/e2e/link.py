"""A client of a server's RPC port that speaks as another node does: the frames
of actors/transport/link_frame.hpp around messages as CAF serializes them."""

import socket
import ssl
import struct

from node import DEADLINE, check, receive

RPC_PORT = 8300
PING, MESSAGE, REQUEST, RESPONSE, FAILURE = range(5)
ATOM_ALPHABET = (" 0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_"
                 "abcdefghijklmnopqrstuvwxyz")


def varint(number):
    encoded = b""
    while number >= 0x80:
        encoded += bytes([number & 0x7F | 0x80])
        number >>= 7
    return encoded + bytes([number])


def text(value):
    """A string, as both CAF and the Raft log encode it."""
    raw = value if isinstance(value, bytes) else value.encode()
    return varint(len(raw)) + raw


def atom_value(name):
    value = 0xF
    for letter in name:
        value = value << 6 | ATOM_ALPHABET.index(letter)
    return value


# Each value of a message is the name of its type, and its bytes.


def atom(name):
    return "@atom", struct.pack(">Q", atom_value(name))


def string(value):
    return "@str", text(value)


def record(name, *fields):
    return f"praetor::{name}", b"".join(fields)


class Link:
    """One connection, with the certificate of these agent settings."""

    def __init__(self, node, tls):
        context = ssl.create_default_context(cafile=tls["ca_file"])
        context.load_cert_chain(tls["cert_file"], tls["key_file"])
        context.check_hostname = False
        self.socket = context.wrap_socket(
            socket.create_connection((node.address, RPC_PORT), DEADLINE))
        self.socket.sendall(b"praetor\n" + struct.pack("<HBQ", 1, 1, 1)
                            + text("praetor") + text("guest"))
        receive(self.socket, 19)
        for _ in ("cluster", "node"):
            receive(self.socket, receive(self.socket, 1)[0])

    def close(self):
        self.socket.close()

    def request(self, actor, values):
        """Returns the bytes of the response, or None after a failure."""
        types = "@<>" + "".join(f"+{name}" for name, _ in values)
        payload = b"\0\0" + text(types) + b"".join(raw for _, raw in values)
        frame = struct.pack("<BQQ", REQUEST, 1, atom_value(actor)) + payload
        self.socket.sendall(struct.pack("<I", len(frame)) + frame)
        while True:
            size = receive(self.socket, 4)
            check(len(size) == 4, "the server keeps the connection open")
            frame = receive(self.socket, struct.unpack("<I", size)[0])
            if frame[0] != PING:
                self.last_frame = frame
                return frame[17:] if frame[0] == RESPONSE else None
