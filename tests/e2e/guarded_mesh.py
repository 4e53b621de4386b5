"""Shared by the tests of mesh security: callers with a service's certificate,
mock servers, and a mesh with default-deny ACLs."""

import contextlib
import http.client
import http.server
import socketserver
import ssl
import threading

from jwt_issuer import AS_ROOT, ROOT
from node import Node, until
from proxies import (
    MESH,
    Proxy,
    Service,
    Sidecar,
    ask,
    define,
    register,
    state_of,
)

SETTINGS = {**MESH, "acl": {"enabled": True, "default_policy": "deny",
                            "tokens": {"master": ROOT, "agent": ROOT}}}


def call(node, source, path="/", newest=None, ciphers=None, **headers):
    """Calls the proxy at port 21000 as that service; 0 without a response."""
    pem = node.home / f"{source}.pem"
    if not pem.exists():
        leaf = node.get(f"/v1/agent/connect/ca/leaf/{source}")
        pem.write_text(leaf["CertPEM"] + leaf["PrivateKeyPEM"])
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname = False
    tls.verify_mode = ssl.CERT_NONE
    tls.load_cert_chain(pem)
    if newest:
        tls.maximum_version = newest
    if ciphers:
        tls.set_ciphers(ciphers)
    client = http.client.HTTPSConnection(node.address, 21000, timeout=30,
                                         context=tls)
    with contextlib.closing(client):
        try:
            client.request("GET", path, headers=headers)
            return client.getresponse().status
        except (OSError, http.client.HTTPException):
            return 0


def builtin(node, service, _):
    return Proxy(node, "proxy", f"-sidecar-for={service}")


class ManagedNode(Node):
    """The test's own requests carry the management token by default."""

    def http(self, method, path, body=None, headers=None, **options):
        return super().http(method, path, body, headers or AS_ROOT, **options)

    def token_of(self, service):
        return self.put("/v1/acl/token", {"ServiceIdentities": [
            {"ServiceName": service}]}).json()["SecretID"]


class GuardedMesh(contextlib.ExitStack):
    """`web` calls `db` at port 9191. Their proxies use a client agent,
    with the tokens of their services."""

    def __init__(self, binary, home):
        super().__init__()
        server = ManagedNode(binary, "-node=server", config=SETTINGS).start()
        node = self.node = ManagedNode(
            binary, f"-retry-join={server.address}", "-node=client",
            config=SETTINGS, data_dir=home / "client").start()
        define(node, "service-defaults", "db", Protocol="http")
        register(node, "db", 8080, 21000)
        register(node, "web", 8081, 21001, [("db", 9191)])
        self.db = self.enter_context(Service(node, "db", 8080))
        self.envoys = {}

    def start_envoys(self):
        for number, name in enumerate(("db", "web")):
            self.envoys[name] = self.enter_context(Sidecar(
                self.node, name, number, token=self.node.token_of(name)))

    def status(self, path="/", **headers):
        """0 if there is no response."""
        try:
            return ask(self.node, 9191, path, **headers)[0]
        except (OSError, http.client.HTTPException):
            return 0

    def until_status(self, status, path="/", **headers):
        until(f"status {status} for {path}",
              lambda: self.status(path, **headers) == status)

    def until_error(self, text):
        until(f"the proxy of db reports {text!r}",
              lambda: text in state_of(self.node, "db-sidecar-proxy")["Error"])


@contextlib.contextmanager
def recorder(address, greeting=b""):
    """Yields the port of a TCP server, and the bytes that it has received."""
    received = bytearray()

    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with contextlib.suppress(OSError):
                self.request.sendall(greeting)
                while data := self.request.recv(65536):
                    received.extend(data)

    with serving(socketserver.ThreadingTCPServer((address, 0),
                                                 Handler)) as port:
        yield port, received


@contextlib.contextmanager
def serving(server):
    """Runs a server of `socketserver`, and yields its port."""
    server.daemon_threads = True
    with server:
        threading.Thread(target=server.serve_forever, args=(0.05,),
                         daemon=True).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()


def responder(address, respond, tls=None):
    """An HTTP server. `respond(request)` returns a status and a body."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = respond(self)
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    server = socketserver.ThreadingTCPServer((address, 0), Handler)
    if tls:
        server.socket = tls.wrap_socket(server.socket, True)
    return serving(server)
