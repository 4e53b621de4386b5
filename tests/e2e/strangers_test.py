#!/usr/bin/env python3
"""Strangers: who has no right costs no memory, secrets stay out of the log, and
web sites do not get at the agent through an operator's browser."""

import http.client
import resource
import socket

from node import (check, contains, equal, main, megabytes, Node, Reader, run,
                  test, until)

MB = 1 << 20
ACL = {"acl": {"enabled": True, "default_policy": "deny",
               "tokens": {"master": "root"}}}
REFUSED = (403, b"Permission denied")


def refused_upload(node, path, size, *lines):
    """Sends a long body and returns the answer, whether or not the agent reads
    all of it."""
    with node.connect() as client:
        head = [f"PUT {path} HTTP/1.1", "Host: x", f"Content-Length: {size}",
                *lines, "", ""]
        client.sendall("\r\n".join(head).encode())
        if not lines:
            for _ in range(size // MB):
                client.sendall(b"a" * MB)
        status, body = Reader(client).answer()
        return status, body.partition(b": ")[0]


@test("a long body of a client without rights is refused by its head, and "
      "never kept")
def _(binary):
    node = Node(binary, config=ACL).start()
    before = node.rss()
    equal(refused_upload(node, "/v1/snapshot", 100 * MB), REFUSED)
    for path in ("/v1/snapshot", "/v1/kv/a", "/v1/txn",
                 "/v1/agent/service/register"):
        equal(refused_upload(node, path, 300_000, "Expect: 100-continue"),
              REFUSED, path)
    grown = node.rss() - before
    check(grown < 24 * MB, f"the node grew by {megabytes(grown)}")
    root = {"X-Consul-Token": "root"}
    until("a leader that writes", lambda: node.http(
        "PUT", "/v1/kv/a", b"a" * 500_000, headers=root).status == 200)


@test("the log tells of requests, and of no token in them")
def _(binary):
    node = Node(binary, "-log-level=debug").start()
    node.get("/v1/catalog/nodes?token=geheim")
    node.http("GET", "/v1/acl/info/geheim")
    node.http("GET", "/v1/agent/members?wan=last")
    node.until_log("/v1/agent/members?wan=last")
    contains(node.log(), "/v1/catalog/nodes?token=<hidden>", "the log")
    contains(node.log(), "/v1/acl/info/<hidden>", "the log")
    check("geheim" not in node.log(), "the log has a token")


@test("a line break in a name forges no line of the log")
def _(binary):
    node = Node(binary, "-log-level=debug").start()
    node.put("/v1/agent/service/register", {"Name": "a\n2031 forged"})
    node.until_log("2031 forged")
    lines = node.log().splitlines()
    check(not any(one.startswith("2031") for one in lines), "a forged line")


@test("an archive that a command saves is for its owner alone")
def _(binary, home):
    node = Node(binary).start()
    file = home / "backup.snap"
    file.touch(0o644)
    node.cli("snapshot", "save", str(file)).ok()
    equal(oct(file.stat().st_mode & 0o777), "0o600", "permissions")
    equal(run(binary, "snapshot", "inspect", str(file)).code, 0)


@test("a body above the limit is refused with the limit")
def _(binary):
    node = Node(binary).start()
    got = node.http("PUT", "/v1/session/create",
                    {"Name": "a" * 700_000, "TTL": "30s"})
    equal(got.status, 413)
    contains(got.text, "max size: 589824 bytes for /v1/session/create")


@test("other web sites change nothing through a browser")
def _(binary):
    node = Node(binary, config={"http_config": {
        "response_headers": {"Access-Control-Allow-Origin":
                             "https://ours.example"},
        "allowed_hosts": ["consul.example"]}}).start()

    def put(**headers):
        return node.http("PUT", "/v1/kv/a", b"x", headers={
            name.replace("_", "-"): value
            for name, value in headers.items()}).status

    equal(put(Origin="https://evil.example"), 403)
    equal(put(Sec_Fetch_Site="cross-site"), 403)
    equal(put(Origin="https://ours.example", Sec_Fetch_Site="cross-site"), 200)
    equal(put(Origin=f"http://{node.address}:8500"), 200)
    equal(put(), 200)
    equal(put(Host="rebound.example:8500"), 403)
    equal(put(Host="consul.example:8500"), 200)


@test("too few file descriptors are said at the start, and once under load")
def _(binary):
    node = Node(binary, limits=[(resource.RLIMIT_NOFILE, 150)],
                config={"limits": {"http_max_conns_per_client": 0}}).start()
    node.until_log("the limit on open files is 150, but at least 1024")
    clients = [node.connect() for _ in range(180)]
    node.until_log("failed to accept")
    for one in clients:
        one.close()
    until("room for others", lambda: is_answered(node))
    equal(node.log().count("failed to accept"), 1, "such lines")


def is_answered(node):
    try:
        return node.http("GET", "/v1/status/leader", seconds=1).status == 200
    except (OSError, socket.timeout, http.client.HTTPException):
        return False


if __name__ == "__main__":
    main()
