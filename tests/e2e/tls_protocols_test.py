#!/usr/bin/env python3
"""RPC, HTTPS and gRPC each have their own TLS settings."""

import contextlib
import ssl
import subprocess

from cluster import certificates
from node import Node, check, contains, equal, main, run, test

PORTS = {"internal_rpc": 8300, "https": 8501, "grpc": 8503}
LISTENERS = {"https": PORTS["https"], "grpc_tls": PORTS["grpc"]}
FILES = "ca_file", "cert_file", "key_file"


def make_files(binary, home, names):
    """The files of a separate CA for each name."""
    servers = {name: certificates(binary, home / name)["server"]
               for name in names}
    return {name: {key: server[key] for key in FILES}
            for name, server in servers.items()}


def start(binary, home, tls, **settings):
    return Node(binary, "-server", "-bootstrap", data_dir=home / "server",
                config={"ports": LISTENERS, "tls": tls, **settings}).start()


def reload(node, tls):
    node.define("settings", {"ports": LISTENERS, "tls": tls})
    return node.http("PUT", "/v1/agent/reload")


def handshake(node, protocol, trusted, presented=None):
    """The cipher, or None after a failure. Uses TLS 1.2, where the server
    rejects a client certificate during the handshake."""
    context = ssl.create_default_context(cafile=trusted["ca_file"])
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    if presented:
        context.load_cert_chain(presented["cert_file"], presented["key_file"])
    with (node.connect(PORTS[protocol]) as plain, contextlib.suppress(OSError),
          context.wrap_socket(plain, server_hostname="localhost") as secure):
        return secure.cipher()[0]
    return None


@test("each protocol has its own certificate and CA, also after a reload")
def _(binary, home):
    files = make_files(binary, home, PORTS)
    strict = {"defaults": {"verify_incoming": True}}
    node = start(binary, home, strict | files)

    def expect(blocks):
        for protocol, own in blocks.items():
            for other in blocks.values():
                for pair in (own, other), (other, own):
                    equal(bool(handshake(node, protocol, *pair)), other is own,
                          f"{protocol} with {pair}")
    expect(files)
    rotated = {"internal_rpc": files["https"], "https": files["grpc"],
               "grpc": files["internal_rpc"]}
    reload(node, strict | rotated).ok()
    expect(rotated)
    broken = files | {"grpc": files["grpc"] | {"key_file": str(home / "no")}}
    contains(reload(node, strict | broken).text, "tls.grpc")
    expect(rotated)


@test("a block overrides version, ciphers and verification for itself only")
def _(binary, home):
    files = make_files(binary, home, ["all"])["all"]
    suite = "TLS_ECDHE_ECDSA_WITH_AES_"
    defaults = files | {"tls_cipher_suites": suite + "256_GCM_SHA384",
                        "tls_min_version": "TLS_AUTO"}
    node = start(binary, home, {"defaults": defaults})
    for changed in PORTS:
        for block, cipher in (
                ({"tls_min_version": "TLSv1_3"}, None),
                ({"verify_incoming": True}, None),
                ({"tls_cipher_suites": suite + "128_GCM_SHA256"},
                 "ECDHE-ECDSA-AES128-GCM-SHA256")):
            reload(node, {"defaults": defaults, changed: block}).ok()
            equal({name: handshake(node, name, files) for name in PORTS},
                  dict.fromkeys(PORTS, "ECDHE-ECDSA-AES256-GCM-SHA384")
                  | {changed: cipher}, f"{changed} with {block}")
    for key in "tls_min_version", "tls_cipher_suites", "use_auto_cert":
        node.define("settings", {"data_dir": str(home),
                                 "bind_addr": node.address,
                                 "tls": {"https": {key: "x"}}})
        contains(run(binary, "validate", node.config_dir).err,
                 f"tls.https.{key}")


@test("files in one block serve all protocols, unless auto_encrypt does")
def _(binary, home):
    rpc, public = make_files(binary, home, ["rpc", "public"]).values()
    server = start(binary, home,
                   {"internal_rpc": rpc | {"verify_incoming": True}},
                   auto_encrypt={"allow_tls": True})
    check(handshake(server, "https", rpc), "HTTPS has the RPC certificate")
    client = Node(binary, "-node=client", data_dir=home / "client", config={
        "retry_join": [server.address], "auto_encrypt": {"tls": True},
        "ports": LISTENERS,
        "tls": {"defaults": {"ca_file": rpc["ca_file"]},
                "https": {key: public[key] for key in FILES[1:]}}}).start()
    client.check_alive()
    mesh = home / "mesh.pem"
    mesh.write_text(server.get("/v1/connect/ca/roots")["Roots"][0]["RootCert"])
    check(handshake(client, "https", public), "HTTPS has its own certificate")
    check(handshake(client, "grpc", {"ca_file": mesh}),
          "gRPC has the issued certificate")


@test("doctor warns about an HTTPS certificate that expires soon")
def _(binary, home):
    files = make_files(binary, home, ["all"])["all"]
    https = {"cert_file": str(home / "short.pem")}
    subprocess.run(["openssl", "req", "-x509", "-subj", "/CN=api", "-days", "2",
                    "-key", files["key_file"], "-out", https["cert_file"]],
                   check=True)
    node = start(binary, home, {"defaults": files, "https": https})
    contains(node.cli("doctor").out, " certificates ")


if __name__ == "__main__":
    main()
