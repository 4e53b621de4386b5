#!/usr/bin/env python3
"""Commands and settings work on a client agent as they do on a server."""

from advisories import ROOT, acl_settings, start_with_acls
from node import Node, equal, main, run, test

ALONE = "-server", "-bootstrap-expect=1"


@test("the discovery_max_stale of a client agent applies")
def max_stale(binary, home):
    server = Node(binary, *ALONE, data_dir=home / "server").start()
    client = Node(binary, "-node=client", f"-retry-join={server.address}",
                  config={"discovery_max_stale": "5s"},
                  data_dir=home / "client").start()
    for query, mode in (("", "stale"), ("?pretty", "stale"),
                        ("?index=1", "stale"),
                        ("?consistent", "consistent")):
        response = client.http("GET", "/v1/catalog/nodes" + query).ok()
        equal(response.headers["X-Consul-Effective-Consistency"], mode, query)


@test("the gossip key is rotated through a client agent")
def keyring(binary, home):
    old, new = (run(binary, "keygen").out.strip() for _ in range(2))
    root = start_with_acls(binary, *ALONE, f"-encrypt={old}",
                           data_dir=home / "server")
    client = Node(binary, "-node=client", f"-retry-join={root.node.address}",
                  f"-encrypt={old}", config={"acl": acl_settings()},
                  data_dir=home / "client").start()
    for step in (f"-install={new}", f"-use={new}", f"-remove={old}"):
        equal(client.cli("keyring", step).code, 1, "without a token")
        client.cli("keyring", f"-token={ROOT}", step).ok()
    for query, keys in (("", [{new: 1}, {new: 2}]),
                        ("?local-only=true", [{new: 2}])):
        pools = root.at(client).get("/v1/operator/keyring" + query)
        equal([pool["Keys"] for pool in pools], keys)


main()
