"""Targets of health checks: small servers of each kind, which a test starts on
their own loopback addresses and whose answers it chooses."""

import contextlib
import http.server
import json
import shutil
import socket
import socketserver
import ssl
import subprocess
import threading

from node import DEADLINE, random_address, receive, Skipped

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, SETTINGS, PING, GOAWAY = 0, 1, 4, 6, 7
END_STREAM, ACKNOWLEDGED, END_HEADERS = 1, 1, 4


class Certificates:
    """A certificate authority, and a certificate by it for "check.test"."""

    def __init__(self, home):
        if not shutil.which("openssl"):
            raise Skipped("openssl is not installed")
        self.authority = home / "ca.pem"
        self.own = home / "own.pem"
        self.key = home / "own.key"
        ca_key, request = home / "ca.key", home / "own.csr"
        names = home / "names"
        names.write_text("subjectAltName=DNS:check.test\n")
        curve = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                 "-nodes")
        self.run("req", "-x509", *curve, "-keyout", ca_key, "-out",
                 self.authority, "-subj", "/CN=authority", "-days", "2",
                 "-addext", "keyUsage=critical,keyCertSign")
        self.run("req", *curve, "-keyout", self.key, "-out", request, "-subj",
                 "/CN=check.test")
        self.run("x509", "-req", "-in", request, "-CA", self.authority,
                 "-CAkey", ca_key, "-CAcreateserial", "-out", self.own,
                 "-days", "2", "-extfile", names)

    @staticmethod
    def run(*args):
        subprocess.run(["openssl", *map(str, args)], check=True,
                       capture_output=True, timeout=DEADLINE)

    def context(self, *protocols):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.own, self.key)
        if protocols:
            context.set_alpn_protocols(protocols)
        return context


class Web(contextlib.AbstractContextManager):
    """An HTTP server. `answers` has a status and headers by path; other paths
    get `status`. Each request is kept: method, path, headers, body."""

    def __init__(self, certificates=None, address=None):
        self.status = 200
        self.body = b"fine"
        self.answers = {}
        self.requests = []
        web = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self):
                size = int(self.headers.get("Content-Length") or 0)
                web.requests.append((self.command, self.path, self.headers,
                                     self.rfile.read(size)))
                status, headers = web.answers.get(self.path,
                                                  (web.status, {}))
                self.send_response(status)
                for name, value in headers.items():
                    self.send_header(name, value)
                self.send_header("Content-Length", str(len(web.body)))
                self.end_headers()
                self.wfile.write(web.body)

            do_GET = do_PUT = do_POST = answer

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(
            (address or random_address(), 0), Handler)
        self.server.handle_error = lambda *_: None
        scheme = "http"
        if certificates:
            scheme = "https"
            self.server.socket = certificates.context().wrap_socket(
                self.server.socket, server_side=True,
                do_handshake_on_connect=False)
        host, self.port = self.server.server_address[:2]
        self.target = f"{host}:{self.port}"
        self.url = f"{scheme}://{self.target}"
        threading.Thread(target=self.server.serve_forever,
                         kwargs={"poll_interval": 0.05}, daemon=True).start()

    def paths(self):
        return [path for _, path, _, _ in self.requests]

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()


class Listener(contextlib.AbstractContextManager):
    """A TCP server; each connection is a thread that runs `serve`."""

    protocols = ()

    def __init__(self, certificates=None, address=None):
        self.context = (certificates.context(*self.protocols)
                        if certificates else None)
        self.socket = socket.create_server(address or (random_address(), 0),
                                           backlog=16)
        host, port = self.socket.getsockname()
        self.target = f"{host}:{port}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            try:
                client, _ = self.socket.accept()
            except OSError:
                return
            threading.Thread(target=self.greet, args=(client,),
                             daemon=True).start()

    def greet(self, client):
        with contextlib.suppress(OSError), client:
            client.settimeout(DEADLINE)
            if self.context:
                client = self.context.wrap_socket(client, server_side=True)
            with client:
                self.serve(client)

    def serve(self, client):
        """Says nothing, and reads until the client closes."""
        while client.recv(65536):
            pass

    def __exit__(self, *_):
        # Also wakes the thread that accepts connections.
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)
        self.socket.close()


def frame(kind, flags, stream, payload=b""):
    """An HTTP/2 frame (RFC 9113, section 4.1)."""
    return (len(payload).to_bytes(3, "big") + bytes([kind, flags])
            + stream.to_bytes(4, "big") + payload)


def literal(name, value):
    """A header that is neither indexed nor compressed (RFC 7541, 6.2.2)."""
    return (b"\0" + bytes([len(name)]) + name + bytes([len(value)]) + value)


class Http2(Listener):
    """Answers pings, and grpc.health.v1 requests as `serving` says."""

    protocols = ("h2",)

    def __init__(self, certificates=None, address=None):
        self.answers_pings = True
        self.serving = 1  # 2: not serving
        self.services = []
        super().__init__(certificates, address)

    def serve(self, client):
        if receive(client, len(PREFACE)) != PREFACE:
            return
        client.sendall(frame(SETTINGS, 0, 0))
        bodies = {}
        while head := receive(client, 9):
            payload = receive(client, int.from_bytes(head[:3], "big"))
            kind, flags = head[3], head[4]
            stream = int.from_bytes(head[5:9], "big")
            if kind == SETTINGS and not flags & ACKNOWLEDGED:
                client.sendall(frame(SETTINGS, ACKNOWLEDGED, 0))
            elif kind == PING and not flags & ACKNOWLEDGED:
                if self.answers_pings:
                    client.sendall(frame(PING, ACKNOWLEDGED, 0, payload))
            elif kind == DATA:
                bodies[stream] = bodies.get(stream, b"") + payload
                if flags & END_STREAM:
                    client.sendall(self.health(stream, bodies.pop(stream)))

    def health(self, stream, body):
        message = body[5:]  # without the header of gRPC's frame
        self.services.append(message[2:].decode() if message else "")
        status = bytes([0x08, self.serving])
        head = b"\x88" + literal(b"content-type", b"application/grpc")
        framed = b"\0" + len(status).to_bytes(4, "big") + status
        return (frame(HEADERS, END_HEADERS, stream, head)
                + frame(DATA, 0, stream, framed)
                + frame(HEADERS, END_HEADERS | END_STREAM, stream,
                        literal(b"grpc-status", b"0")))


class Udp(contextlib.AbstractContextManager):
    """An open UDP port, which keeps the datagrams that arrive."""

    def __init__(self):
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((random_address(), 0))
        host, port = self.socket.getsockname()
        self.target = f"{host}:{port}"

    def __exit__(self, *_):
        self.socket.close()


class Engine(contextlib.AbstractContextManager):
    """Stands in for the Docker engine, on a socket of its own. `containers`
    has, by name, the output and exit code of any command that is run there."""

    def __init__(self, path):
        self.containers = {}
        self.version = None  # if set, requests must have it
        self.asked = []
        engine = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self):
                size = int(self.headers.get("Content-Length") or 0)
                body = json.loads(self.rfile.read(size) or b"{}")
                engine.asked.append((self.path, body))
                status, text = engine.reply(self.path.split("/")[1:])
                self.send_response(status)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            do_GET = do_POST = answer

            def log_message(self, *_):
                pass

            def address_string(self):
                return "unix"

        class Server(socketserver.ThreadingUnixStreamServer):
            daemon_threads = True

            def handle_error(self, *_):
                pass

        self.server = Server(str(path), Handler)
        threading.Thread(target=self.server.serve_forever,
                         kwargs={"poll_interval": 0.05}, daemon=True).start()

    def reply(self, path):
        if path == ["version"]:
            body = json.dumps({"ApiVersion": self.version}).encode()
            return (200, body) if self.version else (403, b"")
        if self.version and path.pop(0) != f"v{self.version}":
            return 400, b'{"message":"unsupported version"}'
        name = path[1].removeprefix("run-of-")
        if name not in self.containers:
            return 404, b'{"message":"no such container"}\n'
        output, code = self.containers[name]
        if path[0] == "containers":
            return 201, json.dumps({"Id": "run-of-" + name}).encode()
        if path[2] == "start":
            return 200, output
        return 200, json.dumps({"ExitCode": code,
                                "Running": code is None}).encode()

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()

