#!/usr/bin/env python3
"""Cloned hosts and replaced servers."""

import shutil

from node import Node, equal, main, test, until

ALONE = "-server", "-bootstrap-expect=1"
REMEDY = "unique node_name and node_id"


def shop_addresses(server):
    return [entry["Node"]["Address"]
            for entry in server.get("/v1/health/service/shop?passing")]


def start_worker(binary, home, *flags):
    return Node(binary, "-node=worker", *flags, data_dir=home / "worker",
                config={"service": {"name": "shop"}}).start()


@test("no kind of clone affects the running host, and the logs name a remedy")
def clones(binary, home):
    server = Node(binary, *ALONE, data_dir=home / "server").start()
    join = f"-retry-join={server.address}"
    worker = start_worker(binary, home, join)
    until("the service", lambda: shop_addresses(server))
    until("saved members", (home / "worker/serf/members").exists)
    same_id = "-node-id=" + worker.get("/v1/agent/self")["Config"]["NodeID"]
    for copy in ("copy", "renamed"):
        shutil.copytree(home / "worker", home / copy)
    for directory, *flags in (("name", "-node=worker", join),
                              ("case", "-node=Worker", join),
                              ("id", "-node=other", same_id, join),
                              ("both", "-node=worker", same_id, join),
                              ("copy", "-node=worker"),
                              ("renamed", "-node=other")):
        clone = Node(binary, *flags, data_dir=home / directory)
        clone.launch()
        for node in (clone, worker, server):
            node.until_log(f"{clone.address}:8301")
            node.until_log(REMEDY)
        clone.stop()
        equal(shop_addresses(server), [worker.address], directory)

    worker.kill()
    moved = start_worker(binary, home, f"-join={server.address}")
    until("the new address", lambda: shop_addresses(server) == [moved.address])


main()
