#!/usr/bin/env python3
"""The CAs that checks trust, and the cipher suites of the agent."""

import os
import ssl

from node import Node, check, equal, main, run, test, until
from peers import Certificates, Http2, Web

FOR_CHECKS = {"enable_agent_tls_for_checks": True}


def new_ca(directory):
    directory.mkdir()
    return Certificates(directory)


def tls_checks(web, grpc):
    targets = {"http": {"http": web.url},
               "grpc": {"grpc": grpc.target, "grpc_use_tls": True},
               "tcp": {"tcp": grpc.target, "tcp_use_tls": True},
               "h2ping": {"h2ping": grpc.target}}
    return {"checks": [{"name": name, "interval": "1s", **fields,
                        "tls_server_name": "check.test"}
                       for name, fields in targets.items()]}


def until_all(node, field, part):
    until(f"each check's {field} has {part!r}", lambda: [
        part in state[field] for state in node.get("/v1/agent/checks").values()
    ] == [True] * 4)


@test("ca_path and SSL_CERT_DIR need no hashed file names")
def directories(binary, home):
    certificates = Certificates(home)
    trusted = home / "trusted"
    trusted.mkdir()
    (trusted / "any name").write_bytes(certificates.authority.read_bytes())
    with Web(certificates) as web, Http2(certificates) as grpc:
        checks = tls_checks(web, grpc)
        node = Node(binary, config=checks | FOR_CHECKS
                    | {"ca_path": str(trusted)}).start()
        until_all(node, "Status", "passing")
        (trusted / "README").write_text("no certificate")
        node = Node(binary, config=checks)
        node.environment["SSL_CERT_DIR"] = f"{home}/missing:{trusted}"
        until_all(node.start(), "Status", "passing")


@test("commands trust the CAs in SSL_CERT_FILE")
def command_line(binary, home):
    certificates = Certificates(home)
    with Web(certificates) as web:
        web.body = b"true"
        command = ["kv", "put", f"-http-addr={web.url}",
                   "-tls-server-name=check.test", "key"]
        equal(run(binary, *command).code, 1)
        run(binary, *command, SSL_CERT_FILE=str(certificates.authority)).ok()


@test("a command with a CA of its own does not trust the system's CAs")
def own_ca_only(binary, home):
    public = Certificates(home)
    for name in "system", "own", "empty":
        (home / name).mkdir()
    (home / "system/ca.pem").write_bytes(public.authority.read_bytes())
    public.run("rehash", home / "system")
    # With the same subject, this CA would hide the system's.
    public.run("req", "-x509", "-key", home / "ca.key", "-subj", "/CN=own",
               "-out", home / "own/ca.pem")
    with Web(public) as web:
        web.body = b"true"

        def put(*flags):
            return run(binary, "kv", "put", f"-http-addr={web.url}",
                       "-tls-server-name=check.test", *flags, "key",
                       SSL_CERT_DIR=str(home / "system"),
                       SSL_CERT_FILE=str(public.authority))

        put().ok()
        put(f"-ca-path={home}/system").ok()
        for flag in (f"-ca-file={home}/own/ca.pem", f"-ca-path={home}/own",
                     f"-ca-path={home}/empty"):
            check("certificate" in put(flag).err, f"{flag} was not enforced")


@test("an intermediate CA in ca_file is enough")
def intermediate(binary, home):
    root, certificates = Certificates(home), new_ca(home / "middle")
    middle = home / "middle.pem"
    extensions = home / "extensions"
    extensions.write_text("basicConstraints=critical,CA:true\n")
    root.run("x509", "-in", certificates.authority, "-CA", root.authority,
             "-CAkey", home / "ca.key", "-days", "2", "-clrext", "-extfile",
             extensions, "-out", middle)
    with Web(certificates) as web, Http2(certificates) as grpc:
        node = Node(binary, config=tls_checks(web, grpc) | FOR_CHECKS
                    | {"ca_file": str(middle)}).start()
        until_all(node, "Status", "passing")


@test("checks follow a reloaded ca_file setting, and a rewritten file")
def reloaded(binary, home):
    certificates, other = Certificates(home), new_ca(home / "other")
    with Web(certificates) as web, Http2(certificates) as grpc:
        node = Node(binary, config=tls_checks(web, grpc) | FOR_CHECKS)
        node.define("ca", {"ca_file": str(other.authority)})
        until_all(node.start(), "Output", "unknown authority")
        node.define("ca", {"ca_file": str(certificates.authority)})
        node.cli("reload").ok()
        until_all(node, "Status", "passing")
        certificates.authority.write_bytes(other.authority.read_bytes())
        until_all(node, "Output", "unknown authority")


@test("the CA bundle is read once for all checks")
def read_once(binary, home):
    certificates = Certificates(home)
    bundle = home / "bundle.pem"
    padding = "# padding\n" * 10**6
    bundle.write_text(certificates.authority.read_text() + padding)
    with Web(certificates) as web, Http2(certificates) as grpc:
        node = Node(binary, config=tls_checks(web, grpc))
        node.environment["SSL_CERT_FILE"] = bundle
        until_all(node.start(), "Status", "passing")
        until("more runs", lambda: len(web.requests) >= 3)
        with open(f"/proc/{node.process.pid}/io") as counters:
            read = int(counters.readline().split()[1])
        check(read < 2 * os.path.getsize(bundle), f"{read} bytes were read")


@test("the ChaCha20 suites can be configured")
def chacha(binary, home):
    certificates = Certificates(home)
    suites = [f"TLS_ECDHE_{key}_WITH_CHACHA20_POLY1305_SHA256"
              for key in ("RSA", "ECDSA")]
    node = Node(binary, config={
        "ports": {"https": 8501}, "cert_file": str(certificates.own),
        "key_file": str(certificates.key),
        "tls_cipher_suites": ",".join(suites)}).start()
    context = ssl.create_default_context(cafile=certificates.authority)
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    with context.wrap_socket(node.connect(8501),
                             server_hostname="check.test") as client:
        equal(client.cipher()[0], "ECDHE-ECDSA-CHACHA20-POLY1305")


if __name__ == "__main__":
    main()
