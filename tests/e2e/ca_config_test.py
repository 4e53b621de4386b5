#!/usr/bin/env python3
"""The CA configuration, as far as it needs no Vault."""

import contextlib
import datetime
import socket

from node import Node, contains, equal, main, test

CONFIGURATION = "/v1/connect/ca/configuration"


def start(binary):
    node = Node(binary).start()
    node.until_log("initialized CA")
    return node


@test("another key type rotates the built-in root, which lasts RootCertTTL")
def key_type(binary):
    node = start(binary)
    for _ in range(2):
        node.put(CONFIGURATION, {"Provider": "consul", "Config": {
            "PrivateKeyBits": 384, "RootCertTTL": "9600h"}})
    old, new = sorted(node.get("/v1/connect/ca/roots")["Roots"],
                      key=lambda root: root["Active"])
    equal((old["PrivateKeyBits"], new["PrivateKeyBits"]), (256, 384))
    parse = datetime.datetime.fromisoformat
    equal((parse(new["NotAfter"]) - parse(new["NotBefore"])).days, 400)


@contextlib.contextmanager
def rejections(binary):
    """Yields a function that returns the error for a Vault configuration."""
    node = start(binary)
    with socket.socket() as closed_port:
        closed_port.bind(("127.0.0.1", 0))
        valid = {"Address": f"http://127.0.0.1:{closed_port.getsockname()[1]}",
                 "RootPKIPath": "a", "IntermediatePKIPath": "b"}
        yield lambda **changes: node.http("PUT", CONFIGURATION, {
            "Provider": "vault", "Config": {**valid, **changes}}).text
    equal(node.get(CONFIGURATION)["Provider"], "consul")


@test("an unusable Vault configuration is rejected with its cause")
def unusable(binary, home):
    with rejections(binary) as error:
        contains(error(), "must provide a Vault token")
        contains(error(Token="t"), "connection refused")
        contains(error(Token="t\nu"), "line break")
        contains(error(Token="t", Address=""), "Address")
        contains(error(Token="t", RootPKIPath="/b/"), "must differ")
        contains(error(Token="t", LeafCertTTL="8000h"), "3 times")
        contains(error(Token="t", CAFile=str(home)), "not a regular file")
        contains(error(AuthMethod={"Type": "oci"}), '"oci" is not supported')
        contains(error(AuthMethod={"Type": "jwt"}), "missing 'role'")


@test("CVE-2026-2808, CVE-2026-19017: the API cannot choose a login's files")
def login_files(binary, home):
    (home / "private").write_text("private")
    with rejections(binary) as error:
        for method, key in (("kubernetes", "token_path"), ("jwt", "path"),
                            ("approle", "role_id_file_path")):
            params = {"role": "r", key: str(home / "private")}
            contains(error(AuthMethod={"Type": method, "Params": params}),
                     "must also be named in connect.ca_config")


if __name__ == "__main__":
    main()
