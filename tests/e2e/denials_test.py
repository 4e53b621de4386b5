#!/usr/bin/env python3
"""A denial reads the same at the leader, at a follower and at a client agent.
permissions_test.py checks the reason for every route."""

from cluster import Cluster
from node import Node, equal, main, test, until
from permission_fixtures import ROOT, as_root, write

CONFIG = {"acl": {"enabled": True, "default_policy": "deny",
                  "tokens": {"master": ROOT, "agent": ROOT}},
          "connect": {"enabled": True}}
REQUESTS = [("GET", "/v1/kv/a", "'key:read' on \"a\""),
            ("PUT", "/v1/kv/a", "'key:write' on \"a\""),
            ("GET", "/v1/discovery-chain/db?cached",
             "'service:read' on \"db\"")]


@test("each token gets its own denial at every agent, also when it is repeated")
def _(binary, home):
    cluster = Cluster(binary, home, config=CONFIG)
    leader = cluster.leader()
    client = Node(binary, "-node=client", f"-retry-join={leader.address}",
                  config=CONFIG, data_dir=home / "client").start()
    until("the client reaches a server",
          lambda: as_root(client, "GET", "/v1/acl/tokens").status == 200)
    tokens = [write(leader, "/v1/acl/token", {}) for _ in range(2)]
    for node in *cluster.nodes, client:
        for method, path, permission in REQUESTS:
            for token in tokens * 2:
                response = node.http(
                    method, path, None, {"X-Consul-Token": token["SecretID"]})
                equal((response.status, response.text),
                      (403, ("Permission denied: token with AccessorID "
                             f"'{token['AccessorID']}' lacks permission "
                             f"{permission}")), f"{method} {path}")


if __name__ == "__main__":
    main()
