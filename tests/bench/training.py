#!/usr/bin/env python3
"""Gives a durable server typical requests, for scripts/train."""

import argparse

from instructions import by_http, repeat, start, workloads
from measuring import main

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from node import Node

ROUNDS = 600


def requests(options: argparse.Namespace) -> None:
    node = start(Node, options)
    for _, one_round in workloads(node):
        repeat(one_round, ROUNDS)
    clients = [node.connect() for _ in range(16)]
    for turn in range(ROUNDS):
        by_http(clients, f"PUT /v1/kv/new/{turn}/{{}}", "v" * 200)()
        by_http(clients, f"GET /v1/kv/new/{turn}/{{}}")()
        by_http(clients[:2], f"GET /v1/kv/new/{turn}/?recurse")()
        service = f"service-{turn % 20}"
        node.put("/v1/agent/service/register",
                 {"Name": service, "ID": str(turn), "Tags": ["v1"],
                  "Check": {"TTL": "10m", "Status": "passing"}})
        node.get(f"/v1/health/service/{service}")
        node.dns(f"{service}.service.consul", "SRV")
    node.stop()  # it writes its counts as it ends


if __name__ == "__main__":
    main(requests)
