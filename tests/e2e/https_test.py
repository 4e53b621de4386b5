#!/usr/bin/env python3
"""The HTTP API over TLS and over Unix sockets, with the command line as a
client."""

import concurrent.futures
import contextlib
import grp
import http.client
import json
import os
import pwd
import shutil
import signal
import socket
import ssl
import stat
import subprocess

from node import (check, contains, DEADLINE, equal, is_closed, main, Node,
                  random_address, run, Skipped, test, until)

HTTPS_PORT = 8501
CURVE = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")


def openssl(*args):
    if not shutil.which("openssl"):
        raise Skipped("openssl is not installed")
    subprocess.run(["openssl", *map(str, args)], check=True,
                   capture_output=True, timeout=DEADLINE)


class Authority:
    """A certificate authority for the names that a test chooses."""

    def __init__(self, home, name="authority"):
        home.mkdir(exist_ok=True)
        self.home = home
        self.file = home / f"{name}.pem"
        self.key = home / f"{name}.key"
        openssl("req", "-x509", *CURVE, "-keyout", self.key, "-out",
                self.file, "-subj", f"/CN={name}", "-days", "2",
                "-addext", "keyUsage=critical,keyCertSign")

    def certify(self, name, *alternatives):
        """Makes a certificate file and its key."""
        own, key = self.home / f"{name}.pem", self.home / f"{name}.key"
        request, names = self.home / "request", self.home / "names"
        names.write_text("subjectAltName=" + ",".join(
            alternatives or [f"DNS:{name}"]) + "\n")
        openssl("req", *CURVE, "-keyout", key, "-out", request, "-subj",
                f"/CN={name}")
        openssl("x509", "-req", "-in", request, "-CA", self.file, "-CAkey",
                self.key, "-CAcreateserial", "-out", own, "-days", "2",
                "-extfile", names)
        return own, key


class Secure:
    """An agent with an HTTPS listener, and clients of it."""

    def __init__(self, binary, home, *flags, **settings):
        self.authority = Authority(home)
        self.node = Node(binary, *flags)
        self.own = self.authority.certify(
            "server", f"IP:{self.node.address}", "DNS:server.test")
        self.settings = {
            "ports": {"https": HTTPS_PORT}, "ca_file": str(self.authority.file),
            "cert_file": str(self.own[0]), "key_file": str(self.own[1]),
            **settings}
        self.node.define("settings", self.settings)

    def start(self):
        self.node.start()
        return self

    def context(self, certificate=None):
        made = ssl.create_default_context(cafile=self.authority.file)
        if certificate:
            made.load_cert_chain(*certificate)
        return made

    def connect(self, certificate=None):
        plain = self.node.connect(HTTPS_PORT)
        return self.context(certificate).wrap_socket(
            plain, server_hostname=self.node.address)

    def ask(self, method, path, body=None, certificate=None):
        client = http.client.HTTPSConnection(
            self.node.address, HTTPS_PORT, timeout=DEADLINE,
            context=self.context(certificate))
        with contextlib.closing(client):
            client.request(method, path, body)
            got = client.getresponse()
            return got.status, got.read().strip()

    def serial(self):
        """Returns the serial number of the certificate that new connections
        get."""
        with self.connect() as client:
            return client.getpeercert()["serialNumber"]

    def cli(self, *args, **environment):
        return run(self.node.binary, *args, **environment)

    @property
    def url(self):
        return f"https://{self.node.address}:{HTTPS_PORT}"


@test("HTTP and HTTPS listen side by side and answer the same")
def both(binary, home):
    one = Secure(binary, home).start()
    equal(one.ask("PUT", "/v1/kv/k", "value"), (200, b"true"), "a write")
    equal(one.node.get("/v1/kv/k")[0]["Value"], "dmFsdWU=", "a plain read")
    equal(one.ask("GET", "/v1/kv/k?raw"), (200, b"value"), "a read")
    contains(one.node.log(), f"Started HTTPS server: address="
             f"{one.node.address}:{HTTPS_PORT} network=tcp")
    contains(one.node.log(), f"HTTPS: {HTTPS_PORT},")


@test("one connection carries many requests, short and long")
def many_requests(binary, home):
    one = Secure(binary, home).start()
    large = os.urandom(400_000).hex().encode()[:500_000]
    client = http.client.HTTPSConnection(
        one.node.address, HTTPS_PORT, timeout=DEADLINE, context=one.context())
    with contextlib.closing(client):
        for body in (b"x", large, b"", large):
            client.request("PUT", "/v1/kv/large", body)
            equal(client.getresponse().read().strip(), b"true", "a write")
            client.request("GET", "/v1/kv/large?raw")
            equal(client.getresponse().read(), body, "the value")


@test("a blocking query over TLS is answered when the key changes")
def blocking(binary, home):
    one = Secure(binary, home).start()
    one.node.put("/v1/kv/k", "1")
    index = one.node.get("/v1/kv/k")[0]["ModifyIndex"]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(one.ask, "GET",
                              f"/v1/kv/k?raw&index={index}&wait=60s")
        one.node.put("/v1/kv/k", "2")
        equal(waiting.result(DEADLINE), (200, b"2"), "the answer")


@test("verify_incoming lets in whom the authority knows, and nobody else")
def verified(binary, home):
    one = Secure(binary, home, verify_incoming=True).start()
    friend = one.authority.certify("friend")
    stranger = Authority(home / "other").certify("stranger")
    equal(one.ask("GET", "/v1/kv/none", certificate=friend)[0], 404)
    for certificate in (None, stranger):
        try:
            one.ask("GET", "/v1/kv/none", certificate=certificate)
        except OSError:  # ssl.SSLError, or the end of the connection
            continue
        raise AssertionError(f"{certificate} was let in")
    equal(one.node.http("GET", "/v1/kv/none").status, 404, "plain HTTP")


@test("plain HTTP on the port of HTTPS is told so")
def plain_on_secure(binary, home):
    one = Secure(binary, home).start()
    with one.node.connect(HTTPS_PORT) as client:
        client.sendall(b"GET /v1/kv/k HTTP/1.1\r\nHost: x\r\n\r\n")
        said = client.makefile("rb").read()
    contains(said, b"HTTP/1.0 400 Bad Request")
    contains(said, b"Client sent an HTTP request to an HTTPS server.")


@test("versions of TLS below the least are refused")
def versions(binary, home):
    one = Secure(binary, home, tls_min_version="tls13").start()
    old = one.context()
    old.maximum_version = ssl.TLSVersion.TLSv1_2
    with one.node.connect(HTTPS_PORT) as plain:
        try:
            old.wrap_socket(plain, server_hostname=one.node.address)
            raise AssertionError("TLS 1.2 was spoken")
        except ssl.SSLError as why:
            contains(str(why), "alert protocol version")
    with one.connect() as client:
        equal(client.version(), "TLSv1.3")


@test("a handshake that does not end is ended, and holds nobody else up")
def slow_handshake(binary, home):
    one = Secure(binary, home,
                 limits={"https_handshake_timeout": "500ms"}).start()
    idle = [one.node.connect(HTTPS_PORT) for _ in range(20)]
    idle[0].sendall(b"\x16\x03\x01\x02\x00\x01")  # the beginning of a client's
                                                  # hello
    one.ask("GET", "/v1/status/leader")
    for client in idle:
        check(is_closed(client), "a connection without a handshake")
    with one.connect() as quiet:  # after the handshake a client may be silent
        until("others come and go", lambda: is_closed(
            one.node.connect(HTTPS_PORT)))
        quiet.sendall(b"GET /v1/status/leader HTTP/1.1\r\nHost: x\r\n\r\n")
        contains(quiet.recv(4096), b"200 OK")


@test("garbage of every length does no harm")
def garbage(binary, home):
    one = Secure(binary, home).start()
    for size in (1, 5, 6, 100, 20_000, 200_000):
        with one.node.connect(HTTPS_PORT) as client:
            with contextlib.suppress(OSError):
                client.sendall(os.urandom(size))
            client.shutdown(socket.SHUT_WR) if size < 5 else None
            check(is_closed(client), f"the connection after {size} bytes")
    one.node.check_alive()
    equal(one.ask("GET", "/v1/kv/none")[0], 404)


@test("SIGHUP shows new connections new certificates, and keeps the old ones "
      "where the new are broken")
def reload(binary, home):
    one = Secure(binary, home).start()
    before = one.serial()
    with one.connect() as old:
        one.authority.certify("server", f"IP:{one.node.address}")
        one.node.send(signal.SIGHUP)
        until("a new certificate", lambda: one.serial() != before)
        old.sendall(b"GET /v1/status/leader HTTP/1.1\r\nHost: x\r\n\r\n")
        contains(old.recv(4096), b"200 OK")
    after = one.serial()
    one.own[1].write_text("junk")
    one.node.send(signal.SIGHUP)
    one.node.until_log("Failed reloading tls configuration: Failed to load "
                       "cert/key pair: tls: failed to find any PEM data in "
                       "key input")
    equal(one.serial(), after, "the certificate")


@test("an agent whose certificates cannot be used does not start")
def broken_files(binary, home):
    authority = Authority(home)
    own, _ = authority.certify("own")
    _, key = authority.certify("other")
    none = home / "none"
    for settings, said in (
            ({"ca_file": none}, f"Error loading from {none}: open {none}: no "
                                "such file or directory"),
            ({"cert_file": own, "key_file": none},
             f"Failed to load cert/key pair: open {none}"),
            ({"cert_file": own, "key_file": key},
             "Failed to load cert/key pair: tls: private key does not match "
             "public key"),
            ({"verify_incoming": True},
             "VerifyIncoming set but no CA certificates were provided"),
            ({"verify_outgoing": True},
             "VerifyOutgoing set, and no CA certificate provided!"),
            ({"tls_cipher_suites": "ROT13"},
             "tls_cipher_suites: invalid tls cipher suites: unsupported "
             "cipher \"ROT13\"")):
        node = Node(binary, config={name: value if value is True
                                    else str(value)
                                    for name, value in settings.items()})
        equal(node.launch().wait(), 1, f"exit code with {settings}")
        contains(node.log(), said)


@test("the command line asks over HTTPS by flags and by the environment")
def command_line(binary, home):
    one = Secure(binary, home, verify_incoming=True).start()
    cert, key = map(str, one.authority.certify("me"))
    trust = str(one.authority.file)
    flags = (f"-ca-file={trust}", f"-client-cert={cert}",
             f"-client-key={key}")
    at = f"-http-addr={one.url}"
    one.cli("kv", "put", at, *flags, "k", "v").ok()
    environment = {"CONSUL_HTTP_ADDR": one.url.removeprefix("https://"),
                   "CONSUL_HTTP_SSL": "true", "CONSUL_CACERT": trust,
                   "CONSUL_CLIENT_CERT": cert, "CONSUL_CLIENT_KEY": key}
    equal(one.cli("kv", "get", "k", **environment).ok().out, "v\n")
    ours = {name.replace("CONSUL", "PRAETOR"): value
            for name, value in environment.items()}
    equal(one.cli("kv", "get", "k", **ours).ok().out, "v\n")
    folder = home / "trusted"
    folder.mkdir()
    shutil.copy(trust, folder)
    equal(one.cli("kv", "get", at, f"-ca-path={folder}", *flags[1:],
                  "k").ok().out, "v\n")
    unverified = {**environment, "CONSUL_HTTP_SSL_VERIFY": "false"}
    del unverified["CONSUL_CACERT"]
    equal(one.cli("kv", "get", "k", **unverified).ok().out, "v\n")
    equal(one.cli("kv", "get", at, *flags, "-tls-server-name=server.test",
                  "k").ok().out, "v\n")


@test("the command line says why it does not trust an agent")
def distrust(binary, home):
    one = Secure(binary, home).start()
    at = f"-http-addr={one.url}"
    trust = f"-ca-file={one.authority.file}"
    for args, said in (
            ((at,), "x509: certificate signed by unknown authority"),
            ((at, trust, "-tls-server-name=other.test"),
             "x509: certificate is not valid for other.test"),
            ((f"-http-addr=https://{one.node.address}:8500", trust),
             "http: server gave HTTP response to HTTPS client"),
            ((at, "-client-key=x"),
             "both client cert and client key must be provided")):
        got = one.cli("kv", "get", *args, "k")
        equal(got.code, 1, f"exit code of {args}")
        contains(got.err, said)


@test("the tls commands make all that an agent and its clients need")
def own_certificates(binary, home):
    def make(*args):
        done = subprocess.run([binary, "tls", *args], cwd=home, text=True,
                              capture_output=True, timeout=DEADLINE,
                              check=False)
        equal(done.returncode, 0, f"exit code of {args} ({done.stderr})")
        return done.stdout

    equal(make("ca", "create"), "==> Saved consul-agent-ca.pem\n"
          "==> Saved consul-agent-ca-key.pem\n")
    node = Node(binary)
    contains(make("cert", "create", "-server",
                  f"-additional-ipaddress={node.address}"),
             "==> Using consul-agent-ca.pem and consul-agent-ca-key.pem\n"
             "==> Saved dc1-server-consul-0.pem\n"
             "==> Saved dc1-server-consul-0-key.pem\n")
    contains(make("cert", "create", "-cli"), "==> Saved dc1-cli-consul-0.pem")
    contains(make("cert", "create", "-cli"), "==> Saved dc1-cli-consul-1.pem")
    equal(stat.S_IMODE((home / "dc1-cli-consul-0-key.pem").stat().st_mode),
          0o600, "the mode of a key")
    again = subprocess.run([binary, "tls", "ca", "create"], cwd=home,
                           text=True, capture_output=True, check=False)
    equal((again.returncode, again.stderr),
          (1, "consul-agent-ca.pem already exists.\n"))
    node.define("settings", {
        "ports": {"https": HTTPS_PORT}, "verify_incoming": True,
        "ca_file": str(home / "consul-agent-ca.pem"),
        "cert_file": str(home / "dc1-server-consul-0.pem"),
        "key_file": str(home / "dc1-server-consul-0-key.pem")})
    node.start()
    run(binary, "kv", "put",
        f"-http-addr=https://{node.address}:{HTTPS_PORT}",
        f"-ca-file={home / 'consul-agent-ca.pem'}",
        f"-client-cert={home / 'dc1-cli-consul-1.pem'}",
        f"-client-key={home / 'dc1-cli-consul-1-key.pem'}", "k", "v").ok()


@test("the API listens on a socket file with the owner and mode it is told")
def socket_file(binary, home):
    path = home / "api.sock"
    me, group = pwd.getpwuid(os.getuid()), grp.getgrgid(os.getgid())
    address = random_address()
    node = Node(binary, config={
        "addresses": {"http": f"unix://{path} {address}"},
        "unix_sockets": {"user": me.pw_name, "group": str(group.gr_gid),
                         "mode": "0640"}})
    node.address = address
    node.start()
    equal(stat.S_IMODE(path.stat().st_mode), 0o640, "the mode")
    equal(path.stat().st_uid, me.pw_uid, "the owner")
    run(binary, "kv", "put", f"-http-addr=unix://{path}", "k", "v").ok()
    equal(run(binary, "kv", "get", "k",
              CONSUL_HTTP_ADDR=f"unix://{path}").ok().out, "v\n")
    node.stop()
    check(not path.exists(), "the file is gone with the agent")


@test("a socket file for somebody who does not exist ends the agent")
def socket_owner(binary, home):
    for settings, said in (({"user": "no-such"}, "user no-such"),
                           ({"group": "no-such"},
                            "invalid group specified: no-such"),
                           ({"mode": "rw"}, "invalid mode specified: ")):
        node = Node(binary, config={
            "addresses": {"http": f"unix://{home / 'api.sock'}"},
            "unix_sockets": settings})
        equal(node.launch().wait(), 1, f"exit code with {settings}")
        contains(node.log(), "Failed setting up socket: ")
        contains(node.log(), said)


@test("HTTPS alone is enough, on a socket file too")
def only_secure(binary, home):
    path = home / "secure.sock"
    authority = Authority(home)
    own, key = authority.certify("server.test")
    node = Node(binary, config={
        "ports": {"http": -1, "https": HTTPS_PORT},
        "addresses": {"https": f"unix://{path}"},
        "cert_file": str(own), "key_file": str(key)})
    node.launch()
    context = ssl.create_default_context(cafile=authority.file)
    plain = socket.socket(socket.AF_UNIX)
    # The file exists a moment before the agent listens on it.
    until("a listener", lambda: plain.connect_ex(str(path)) == 0)
    with context.wrap_socket(plain, server_hostname="server.test") as client:
        client.sendall(b"GET /v1/agent/self HTTP/1.1\r\nHost: x\r\n"
                       b"Connection: close\r\n\r\n")
        said = client.makefile("rb").read()
    contains(said, b"200 OK")
    json.loads(said.split(b"\r\n\r\n", 1)[1])


if __name__ == "__main__":
    main()
