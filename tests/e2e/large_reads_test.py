#!/usr/bin/env python3
"""Large reads are compressed, filtered for each token, and canceled."""

import gzip
import os
import socket
from concurrent.futures import ThreadPoolExecutor

from advisories import ROOT, Client, acl_settings, grant, start_with_acls
from bulk import start_client
from node import Node, check, equal, main, receive, test, text64, until

WEB = "/v1/health/service/web"
INSTANCES = 150
FILTERED = "X-Consul-Results-Filtered-By-ACLs"


def register(root, number):
    root.put("/v1/catalog/register", {
        "Node": f"host-{number}", "Address": "127.0.0.9",
        "Service": {"Service": "web",
                    "Meta": {key: "x" * 500 for key in "abcd"}}})


def start_with_service(binary):
    root = start_with_acls(binary)
    for number in range(INSTANCES):
        register(root, number)
    return root


@test("a large response is compressed, and its view follows changes")
def _(binary, home):
    root = start_with_service(binary)
    agent = start_client(binary, home, root.node, acl=acl_settings())
    plain = root.http("GET", WEB).ok().body
    check(len(plain) > 256 << 10, "the response is too small for this test")
    for node in root.node, agent:
        packed = node.http("GET", WEB, headers={
            "X-Consul-Token": ROOT, "Accept-Encoding": "gzip"}).ok()
        equal(packed.headers["Content-Encoding"], "gzip")
        equal(packed.headers["Content-Type"], "application/json")
        check(gzip.decompress(packed.body) == plain, "the body differs")
    check(root.at(agent).http("GET", f"{WEB}?cached").body == plain,
          "the view differs")
    register(root, INSTANCES)
    changed = root.get(WEB)
    until("the view", lambda: root.at(agent).get(f"{WEB}?cached") == changed)


@test("large reads through an agent make no other request fail")
def _(binary, home):
    root = start_with_acls(binary)
    agent = root.at(start_client(binary, home, root.node, acl=acl_settings()))
    for key in range(10):
        root.put(f"/v1/kv/k/{key}",
                 os.urandom(400_000) if key % 2 else "x" * 400_000)
    expected = root.http("GET", "/v1/kv/k/?recurse").ok().body

    def read(number):  # the agent would merge identical requests
        path = f"/v1/kv/k/?recurse&stale&wait={number + 1}s"
        return agent.http("GET", path).ok().body == expected

    with ThreadPoolExecutor(30) as pool:
        reads = [pool.submit(read, number) for number in range(30)]
        while not all(future.done() for future in reads):
            agent.put("/v1/kv/small", "1")
    check(all(future.result() for future in reads), "a response differs")


@test("each token gets only its own records of a large result")
def _(binary):
    root = start_with_service(binary)
    rules = grant("service", "web") + grant("node_prefix", "")
    full = root.with_rules(rules + grant("key_prefix", ""))
    partial = root.with_rules(rules + grant("node", "host-0", "deny")
                              + grant("key", "k/a"))
    root.http("POST", "/v1/query",
              {"Name": "q", "Service": {"Service": "web"}}).ok()
    for key in "ab":
        root.put(f"/v1/kv/k/{key}", key * 200_000)
    for client, hidden in [(root, 0), (full, 0), (partial, 1)] * 3:
        response = client.http("GET", WEB).ok()
        equal(len(response.json()), INSTANCES - hidden)
        equal(FILTERED in response.headers, hidden > 0)
        equal(len(client.get("/v1/query/q/execute")["Nodes"]),
              INSTANCES - hidden)
        tree = client.put("/v1/txn",
                          [{"KV": {"Verb": "get-tree", "Key": "k/"}}])
        values = [result["KV"]["Value"] for result in tree.json()["Results"]]
        equal(len(values), 2 - hidden)
        check(values[0] == text64("a" * 200_000), "the value differs")
    equal(Client(root.node).get(WEB), [])
    token = full.get("/v1/acl/token/self")
    root.http("DELETE", f"/v1/acl/policy/{token['Policies'][0]['ID']}").ok()
    equal(full.get(WEB), [])
    root.http("DELETE", f"/v1/acl/token/{token['AccessorID']}").ok()
    full.check_denied("GET", WEB)


@test("a half-closed client is probed, and still gets its response")
def _(binary, home):
    server = Node(binary).start()
    for node in server, start_client(binary, home, server):
        server.put("/v1/kv/k", "old")
        index = server.http("GET", "/v1/kv/k").index
        with node.connect() as client:
            client.sendall(f"GET /v1/kv/k?raw&index={index} HTTP/1.1\r\n"
                           "Host: localhost\r\n\r\n".encode())
            client.shutdown(socket.SHUT_WR)
            equal(receive(client, 2), b"HT")
            server.put("/v1/kv/k", "new")
            rest = receive(client, 4096)
        check(rest.startswith(b"TP/1.1 200 ") and rest.endswith(b"new"), rest)


if __name__ == "__main__":
    main()
