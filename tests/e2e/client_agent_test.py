#!/usr/bin/env python3
"""Commands and settings work on a client agent as they do on a server."""

from node import Node, equal, main, test

ALONE = "-server", "-bootstrap-expect=1"


@test("the discovery_max_stale of a client agent applies")
def max_stale(binary, home):
    server = Node(binary, *ALONE, data_dir=home / "server").start()
    client = Node(binary, "-node=client", f"-retry-join={server.address}",
                  config={"discovery_max_stale": "5s"},
                  data_dir=home / "client").start()
    for query, mode in (("", "stale"), ("?pretty", "stale"), ("?index=1", "stale"),
                        ("?consistent", "consistent")):
        response = client.http("GET", "/v1/catalog/nodes" + query).ok()
        equal(response.headers["X-Consul-Effective-Consistency"], mode, query)


main()
