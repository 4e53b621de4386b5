#!/usr/bin/env python3
"""The limit on HTTP connections falls on the client that reaches it."""

import contextlib
import resource
import select

from acl_setup import ACL, server
from busy_clients import Token, operator
from jwt_issuer import ROOT
from node import Node, equal, main, read_answer, test, until

WATCH = "/v1/kv/a?index=999999&wait=5m"
LEADER = "/v1/status/leader"


def send(connection, path, secret=""):
    connection.sendall(
        f"GET {path} HTTP/1.1\r\nHost: localhost\r\n"
        f"X-Consul-Token: {secret}\r\n\r\n".encode()
    )
    return connection


def readable(connections):
    return select.select(connections, [], [], 0)[0]


@test("only a configured limit applies to the address of the agent's host")
def own_host(binary):
    node = Node(binary).start()
    with contextlib.ExitStack() as stack:

        def status(source):
            connection = stack.enter_context(node.connect(source=source))
            return read_answer(send(connection, LEADER))[0]

        for source in "127.0.0.1", node.address:
            equal({status(source) for _ in range(210)}, {200})
        node.define("limits", {"limits": {"http_max_conns_per_client": 200}})
        node.put("/v1/agent/reload")
        equal(status("127.0.0.1"), 429)


@test("a token that leaks watches on a client agent loses only its own")
def leaked_watches(binary, home):
    leader = server(binary, home, "dc1")
    shop, careless = Token(leader, "shop"), Token(leader, "careless")
    agent = Node(
        binary,
        "-node=c",
        f"-retry-join={leader.address}",
        config={"acl": ACL},
        data_dir=home / "c",
        limits=[(resource.RLIMIT_NOFILE, 300)],
    ).start()
    with contextlib.ExitStack() as stack:

        def request(path, token):
            return send(
                stack.enter_context(agent.connect()), path, token.secret
            )

        idle, leaked = request("/v1/kv/a", shop), []
        equal(read_answer(idle)[0], 404)
        for _ in range(32):
            leaked += [request(WATCH, careless) for _ in range(10)]
            agent.put("/v1/kv/b", headers=shop.headers)
        until("closed watches", lambda: len(readable(leaked)) > 100)
        equal(read_answer(send(idle, "/v1/kv/b", shop.secret))[0], 200)
        until(
            "a finding",
            lambda: (
                "too many HTTP connections"
                in agent.cli("doctor", f"-token={ROOT}").out
            ),
        )


@test("a rate limit holds only a few connections of a host for long")
def held_rejections(binary, home):
    node = server(binary, home, "dc1")
    token = Token(node, "careless")
    operator(node, "rate-limit set", token.flag, "-rate=0").ok()

    def is_overtaken():
        with contextlib.ExitStack() as stack:
            held = [
                send(
                    stack.enter_context(node.connect()),
                    "/v1/kv/a",
                    token.secret,
                )
                for _ in range(100)
            ]
            equal({read_answer(later)[0] for later in held[60:]}, {429})
            return len(readable(held[:60])) == 60 - 32

    until("later rejections overtake the first 32", is_overtaken, every=1.1)


if __name__ == "__main__":
    main()
