#!/usr/bin/env python3
"""`praetor connect proxy` and `praetor connect explain`."""

import contextlib
import os
import socket
import socketserver
import ssl
import threading

from node import (
    Node,
    check,
    contains,
    equal,
    is_closed,
    main,
    receive,
    reset,
    test,
    until,
)
from proxies import (
    Proxy,
    Service,
    Sidecar,
    Traffic,
    answers,
    define,
    intend,
    register,
    rotate_root,
)
from secure_site import Site


def sidecar(node, service, token=""):
    return Proxy(node, "proxy", f"-sidecar-for={service}", token=token)


@contextlib.contextmanager
def echo(node, port):
    """Greets, repeats what it hears, and has a last word after its end."""
    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with contextlib.suppress(OSError):
                self.request.sendall(b"hi")
                while heard := self.request.recv(65536):
                    self.request.sendall(heard)
                self.request.sendall(b"bye")

    server = socketserver.ThreadingTCPServer((node.address, port), Handler)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield
    server.shutdown()
    server.server_close()


def greeted(node, port):
    """Returns a connection that has reached the echo, or None."""
    with contextlib.suppress(OSError):
        client = node.connect(port)
        if receive(client, 2) == b"hi":
            return client
        client.close()
    return None


@test("megabytes pass both ways, each direction ends by itself, and an "
      "intention ends open connections")
def streams(binary):
    node = Node(binary).start()
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001, [("db", 9191)])
    with echo(node, 8080), sidecar(node, "db") as db, sidecar(node, "web"):
        sent = os.urandom(40_000_000)
        with until("a greeting", lambda: greeted(node, 9191)) as client:
            threading.Thread(target=lambda: (
                client.sendall(sent), client.shutdown(socket.SHUT_WR))).start()
            check(client.makefile("rb").read() == sent + b"bye", "the echo")

        def open_files():
            return len(os.listdir(f"/proc/{db.process.pid}/fd"))

        before = open_files()
        for _ in range(50):
            client = greeted(node, 9191)
            client.sendall(sent[:50_000])
            reset(client)
            with node.connect(21000) as stranger:
                stranger.sendall(b"GET / HTTP/1.1\r\n\r\n")
                check(is_closed(stranger), "a client without TLS stays")
        until("all are closed", lambda: open_files() <= before)
        with greeted(node, 9191) as client:
            intend(node, "web", "db", "deny")
            check(is_closed(client), "a denied connection stays")
        equal(greeted(node, 9191), None)
        contains(db.log(), "denied by intentions")
        intend(node, "web", "db", "allow")
        until("it is allowed", lambda: greeted(node, 9191)).close()


@test("it talks to Envoy both ways, through a new root and without its agent",
      extended=True)
def beside_envoy(binary):
    node = Node(binary).start()
    register(node, "db", 8080, 21000, [("web", 9192)])
    register(node, "web", 8081, 21001, [("db", 9191)])
    with Service(node, "db", 8080), Service(node, "web", 8081), \
            sidecar(node, "db"), Sidecar(node, "web", 0) as web:
        until("to it", lambda: answers(node, 9191) == "db /")
        until("from it", lambda: answers(node, 9192) == "web /")
        with Traffic(node, 9191) as inward, Traffic(node, 9192) as outward:
            rotate_root(node)
            until("a new certificate",
                  lambda: web.count("sds.leaf.update_success") > 1)
            for step in (lambda: None), node.kill:
                step()
                sent = outward.good
                until("more requests", lambda n=sent: outward.good > n + 50)
        equal((inward.bad, outward.bad), (0, 0), "failed requests")


@test("sessions outlast a new plan but no new root, and one that is resumed is "
      "judged by intentions like a new one")
def resumed(binary):
    node = Node(binary).start()
    register(node, "db", 8080, 21000)

    def identity(service):
        leaf = node.get(f"/v1/agent/connect/ca/leaf/{service}")
        path = node.home / f"{service}.pem"
        path.write_text(leaf["CertPEM"] + leaf["PrivateKeyPEM"])
        own = ssl.create_default_context(
            cadata=node.http("GET", "/v1/connect/ca/roots?pem=true").text)
        own.check_hostname = False
        own.load_cert_chain(path)
        return own

    def call(own, session=None):
        with contextlib.suppress(OSError), own.wrap_socket(
                node.connect(21000), session=session) as client:
            return client.recv(2), client.session_reused, client.session
        return b"", False, None

    web, api = identity("web"), identity("api")
    with echo(node, 8080), sidecar(node, "db"):
        until("it greets", lambda: call(api)[0])
        session = call(web)[2]
        intend(node, "api", "db", "deny")
        until("the plan is new", lambda: not call(api)[0])
        equal(call(web, session)[:2], (b"hi", True))
        intend(node, "web", "db", "deny")
        until("it is denied", lambda: call(web, session)[:2] == (b"", True))
        rotate_root(node)
        until("the session has ended", lambda: not call(web, session)[1])


@test("an instance that is down, or proves another name, is passed over")
def wrong_instances(binary):
    node = Node(binary).start()
    register(node, "db", 8080, 21000)
    register(node, "db", 8080, 21005, ID="down")
    register(node, "db", 8080, 21001, ID="false")
    register(node, "web", 8081, 21001, [("db", 9191)])
    with Service(node, "db", 8080), Service(node, "web", 8081), \
            sidecar(node, "db"), sidecar(node, "web") as web:
        until("an answer", lambda: answers(node, 9191))
        equal({answers(node, 9191) for _ in range(40)}, {"db /"})
        contains(web.log(), "Listening: listener=db")


@test("flags alone make a proxy, which registers itself, needs its service's "
      "token and keeps the default policy")
def by_flags(binary, home):
    rules = {"acl": {"enabled": True, "default_policy": "deny", "tokens": {
        "initial_management": "root", "agent": "root"}},
        "connect": {"enabled": True}}
    server = Node(binary, "-node=server", config=rules).start()
    node = Node(binary, f"-retry-join={server.address}", "-node=client",
                config=rules, data_dir=home).start()
    until("it has joined", lambda: node.http(
        "GET", "/v1/acl/tokens?token=root").status == 200)
    token = node.put("/v1/acl/token?token=root", {
        "ServiceIdentities": [{"ServiceName": "web"}]}).json()["SecretID"]
    refused = node.cli("connect", "proxy", "-service=db", f"-token={token}")
    equal(refused.code, 1)
    contains(refused.err, "Permission denied")
    with Service(node, "db", 8080), \
            Proxy(node, "proxy", "-service=db", "-register",
                  f"-service-addr={node.address}:8080",
                  f"-listen={node.address}:21000", token="root") as db, \
            Proxy(node, "proxy", "-service=web",
                  f"-upstream=db:{node.address}:9191", token=token):
        until("it is denied", lambda: not answers(node, 9191)
              and "denied by intentions" in db.log())
        node.cli("intention", "create", "-token=root", "web", "db").ok()
        until("an answer", lambda: answers(node, 9191) == "db /")
        contains(node.cli("connect", "proxy", "-service=web", "-token=root",
                          f"-upstream=db:{node.address}:9191").err,
                 "address already in use")
        db.process.terminate()
        equal(db.process.wait(20), 0)
        equal(node.get("/v1/agent/services?token=root"), {})


@test("explain names the rule that decides, and those that it overrides")
def explain(binary):
    node = Node(binary).start()

    def said():
        got = node.cli("connect", "explain", "web", "db")
        return got.code, got.out.splitlines()

    equal(said(), (0, ["web may call db.", ("No intention matches, and ACLs "
                       "are disabled, so all connections are allowed.")]))
    intend(node, "*", "*", "deny")
    equal(said(), (1, ["web may not call db.",
                       "The intention * => * (deny, precedence 5) decides."]))
    define(node, "service-defaults", "db", Protocol="http")
    define(node, "service-intentions", "db", Sources=[{
        "Name": "web",
        "Permissions": [{"Action": "deny", "HTTP": {"PathPrefix": "/x"}}]}])
    code, lines = said()
    equal((code, lines[0], lines[3], lines[-1]), (
        0, "web may send some requests to db.", '  deny {"PathPrefix":"/x"}',
        "It overrides * => * (deny, precedence 5)."))
    equal(node.cli("connect", "explain", "web").code, 2)


@test("it denies connections while its token is rejected", extended=True)
def revoked_token(binary, home):
    site = Site(binary, home, size=1)
    node = site.first
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001, [("db", 9191)])
    intend(node, "web", "db", "allow")
    token = site.service_token("db")
    with echo(node, 8080), sidecar(node, "db", token), \
            sidecar(node, "web", site.service_token("web")):
        until("a connection", lambda: greeted(node, 9191)).close()
        site.revoke(token)
        intend(node, "web", "db", "deny")
        until("a denial", lambda: not greeted(node, 9191))


if __name__ == "__main__":
    main()
