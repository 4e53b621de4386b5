#!/usr/bin/env python3
"""One client cannot multiply, evict or starve what an agent shares."""

import contextlib
import socket

from advisories import ROOT, Client, acl_settings, grant, start_with_acls
from node import (
    DEADLINE,
    DNS_PORT,
    Node,
    check,
    dns_question,
    equal,
    main,
    random_address,
    read_answer,
    test,
    text64,
    until,
)

WEB = "/v1/health/service/web?cached"


def cache_status(client, path, body=None):
    return client.http("GET", path, body).ok().headers["X-Cache"]


@test("a view is identified by the parsed query")
def _(binary, home):
    server = Node(binary).start()
    far = Node(binary, config={"datacenter": "dc2",
                               "retry_join_wan": [server.address]}).start()
    agent = Node(binary, "-node=app", f"-retry-join={server.address}",
                 data_dir=home).start()
    far.put("/v1/catalog/register", {"Node": "n", "Address": "127.0.0.9",
                                     "Service": {"Service": "web"}})
    server.http("POST", "/v1/query",
                {"Name": "q", "Service": {"Service": "web"}}).ok()
    until("a path to dc2",
          lambda: agent.http("GET", "/v1/catalog/nodes?dc=dc2").status == 200)
    for path in (WEB, f"{WEB}&dc=dc2", f"{WEB}&passing", f"{WEB}&tag=a",
                 f"{WEB}&dc=dc2&tag=a", "/v1/query/q/execute?cached",
                 "/v1/query/q/execute?cached&limit=1",
                 "/v1/catalog/datacenters?cached",
                 "/v1/agent/connect/ca/leaf/web?cached"):
        equal(cache_status(agent, path), "MISS", path)
        for suffix in "&_=1", "&cached=2", "&separator=3", "&client=4":
            equal(cache_status(agent, path + suffix), "HIT", path + suffix)
        equal(cache_status(agent, path.replace("web", "w%65b"), "x"), "HIT")
    equal((len(agent.get(WEB)), len(agent.get(f"{WEB}&dc=dc2"))), (0, 1))


@test("a client without a valid token evicts only its own views")
def _(binary, home):
    root = start_with_acls(binary)
    agent = Node(binary, "-node=app", f"-retry-join={root.node.address}",
                 config={"acl": acl_settings()}, data_dir=home).start()
    paths = [f"{WEB}&tag={tag}" for tag in range(100)]
    for path in paths:
        cache_status(root.at(agent), path)
        cache_status(Client(agent), path)
    equal([cache_status(Client(agent), paths[age]) for age in (-64, -65)],
          ["HIT", "MISS"])
    with agent.connect() as flood:
        for number in range(4200):
            flood.sendall(f"GET /v1/agent/connect/ca/roots?token={number} "
                          "HTTP/1.1\r\nHost: localhost\r\n\r\n".encode())
            equal(read_answer(flood)[0], 200)
    equal({cache_status(root.at(agent), path) for path in paths}, {"HIT"})


@test("a client that exhausts the recursions leaves some to other addresses")
def _(binary):
    with contextlib.ExitStack() as stack:
        recursor, greedy, quiet = sockets = [
            stack.enter_context(socket.socket(type=socket.SOCK_DGRAM))
            for _ in range(3)]
        for each in sockets:
            each.bind((random_address(), 0))
            each.settimeout(DEADLINE)
        host, port = recursor.getsockname()
        node = Node(binary, config={
            "recursors": [f"{host}:{port}"],
            "dns_config": {"recursor_timeout": "5m"}}).start()

        def forward(client, name):
            client.sendto(dns_question(name), (node.address, DNS_PORT))
            until(name, lambda: name.encode() in recursor.recv(512), every=0)

        for number in range(512):
            forward(greedy, f"name{number}")
        greedy.sendto(dns_question("excess"), (node.address, DNS_PORT))
        equal(greedy.recv(512)[3] & 15, 2, "SERVFAIL")
        forward(quiet, "other")


@test("a history that a token may not read is not decoded for it")
def _(binary):
    root = start_with_acls(binary)
    shop = root.with_rules(grant("key_prefix", "shop/"))
    start = root.http("GET", "/v1/changes?last=1").ok().index
    for number in range(400):
        root.put("/v1/txn", [
            {"KV": {"Verb": "set", "Key": f"ledger/{key}",
                    "Value": text64(f"{number:0100}")}} for key in range(128)])

    def cpu_seconds(token, path):
        before = root.node.cpu_seconds()
        for number in range(5):
            response = root.node.http("GET", f"{path}&token={token}&_={number}")
            check(response.status in (200, 404), response.text)
        return root.node.cpu_seconds() - before

    earlier = f"/v1/kv/ledger/?recurse&at={start}"
    full_scan = cpu_seconds(ROOT, earlier)
    for token in "", shop.token:
        for path in ("/v1/changes?last=5", "/v1/changes?since=0", earlier,
                     f"/v1/kv/ledger/?recurse&delta&index={start}"):
            cost = cpu_seconds(token, path)
            check(cost < full_scan / 2, f"{path}: {cost} s of {full_scan} s")


if __name__ == "__main__":
    main()
