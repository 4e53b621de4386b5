"""An xDS client that speaks just enough HTTP/2, so no Envoy is needed."""

import struct

from node import check, receive

DATA, HEADERS, SETTINGS = 0, 1, 4
END_STREAM, END_HEADERS = 1, 4
FRAME_BYTES_MAX = 16384
PERMISSION_DENIED, UNAUTHENTICATED = 7, 16
METHOD = ("/envoy.service.discovery.v3.AggregatedDiscoveryService/"
          "DeltaAggregatedResources")
TYPES = "type.googleapis.com/envoy."
SECRET = TYPES + "extensions.transport_sockets.tls.v3.Secret"
LISTENER = TYPES + "config.listener.v3.Listener"


def short(text):
    """Returns a string of HPACK, or of protobuf after its tag."""
    data = text if isinstance(text, bytes) else text.encode()
    check(len(data) < 127, "the length fits into one byte")
    return bytes([len(data)]) + data


def frame(kind, flags, stream, payload):
    return struct.pack(">IBI", len(payload) << 8 | kind, flags,
                       stream) + payload


class Stream:
    """One call on a connection of its own."""

    def __init__(self, node, token):
        self.socket = node.connect(8502)
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self.frame(SETTINGS, 0, 0, b"")
        fields = {":method": "POST", ":scheme": "http", ":path": METHOD,
                  ":authority": "agent", "x-consul-token": token}
        self.frame(HEADERS, END_HEADERS, 1, b"".join(
            b"\0" + short(name) + short(value)
            for name, value in fields.items()))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()

    def frame(self, kind, flags, stream, payload):
        self.socket.sendall(frame(kind, flags, stream, payload))

    def send(self, data):
        for at in range(0, len(data), FRAME_BYTES_MAX):
            self.frame(DATA, 0, 1, data[at:at + FRAME_BYTES_MAX])

    def subscribe(self, kind, *names):
        request = (b"\x0a" + short(b"\x0a" + short("web-sidecar-proxy"))
                   + b"\x12" + short(kind)
                   + b"".join(b"\x1a" + short(name) for name in names))
        self.send(struct.pack(">BI", 0, len(request)) + request)
        return self

    def acknowledge(self, kind, error=""):
        """Accepts or rejects the next response, whose nonce comes last."""
        nonce = self.next().rsplit(b"\x2a", 1)[1]
        request = b"\x12" + short(kind) + b"\x32" + nonce[:1 + nonce[0]]
        if error:
            request += b"\x3a" + short(b"\x12" + short(error))
        self.send(struct.pack(">BI", 0, len(request)) + request)

    def next(self):
        """Returns the bytes of a response, or the status that ends the call."""
        while True:
            head = receive(self.socket, 9)
            payload = receive(self.socket, int.from_bytes(head[:3], "big"))
            if head[3] == DATA and payload:
                return payload
            if head[3] == HEADERS and head[4] & END_STREAM:
                value = payload[2 + (payload[1] & 127):]  # of grpc-status
                return int(value[1:1 + value[0]])
