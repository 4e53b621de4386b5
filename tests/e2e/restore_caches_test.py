#!/usr/bin/env python3
"""A restore invalidates caches, although it can lower or repeat an index."""

import uuid

from node import Node, equal, main, test, until


def start_server(binary):
    node = Node(binary, config={"enable_central_service_config": True, "acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": "root", "default": "root"}}}).start()
    until("ACLs are ready", lambda: node.http("PUT", "/v1/kv/k").status == 200)
    return node


def save(node):
    return node.http("GET", "/v1/snapshot").ok().body


def next_index(node):
    node.put("/v1/kv/padding", uuid.uuid4().hex)
    return node.http("GET", "/v1/kv/padding").index


def write_at_same_index(nodes, write):
    """`write` takes a node and returns the index of its write."""
    def attempt():
        target = max(map(next_index, nodes)) + 1
        for node in nodes:
            while next_index(node) < target:
                pass
        return len(set(map(write, nodes))) == 1

    until("no background write has interfered", attempt)


@test("reads return the restored value, however far the ACL index falls")
def responses(binary):
    node = start_server(binary)
    for later_tokens in 1, 1, 2, 3:
        node.put("/v1/kv/k", "saved")
        node.put("/v1/acl/token", {})
        archive = save(node)
        for _ in range(later_tokens):
            node.put("/v1/acl/token", {})
        node.put("/v1/kv/k", "later")
        for _ in range(10):
            equal(node.http("GET", "/v1/kv/k?raw").text, "later")
        node.put("/v1/snapshot", archive)
        equal(node.http("GET", "/v1/kv/k?raw&consistent").text, "saved")


@test("another cluster's snapshot revokes tokens, even at the same ACL index")
def tokens(binary):
    source, target = start_server(binary), start_server(binary)
    secrets = {}

    def create_token(node):
        token = node.put("/v1/acl/token", {
            "Policies": [{"Name": "global-management"}]}).json()
        secrets[node] = token["SecretID"]
        return token["ModifyIndex"]

    write_at_same_index([source, target], create_token)
    path = f"/v1/kv/k?token={secrets[target]}"
    target.get(path)
    target.put("/v1/snapshot", save(source))
    equal(target.http("GET", path).status, 403)


@test("proxies get the restored defaults, even at the same index")
def proxy_defaults(binary):
    source, target = start_server(binary), start_server(binary)

    def write_defaults(node):
        node.put("/v1/config", {"Kind": "proxy-defaults", "Name": "global",
                                "Config": {"origin": node.address},
                                "Meta": {"attempt": uuid.uuid4().hex}})
        return node.get("/v1/config/proxy-defaults/global")["ModifyIndex"]

    def origin():
        proxy = target.get("/v1/agent/service/web-sidecar-proxy")["Proxy"]
        return proxy.get("Config", {}).get("origin")

    write_at_same_index([source, target], write_defaults)
    target.put("/v1/agent/service/register", {
        "Name": "web", "Port": 80, "Connect": {"SidecarService": {}}})
    until("the cluster's own defaults", lambda: origin() == target.address)
    target.put("/v1/snapshot", save(source))
    until("the restored defaults", lambda: origin() == source.address)


if __name__ == "__main__":
    main()
