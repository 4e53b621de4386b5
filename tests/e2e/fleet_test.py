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


@test("an agent does not sync over the node of another live host")
def displaced(binary, home):
    server = Node(binary, *ALONE, data_dir=home / "server").start()
    worker = start_worker(binary, home, f"-retry-join={server.address}")
    until("the service", lambda: shop_addresses(server))

    def is_displaced():
        # This is the catalog after the leader has registered a namesake.
        server.put("/v1/catalog/deregister", {"Node": "worker"})
        server.http("PUT", "/v1/catalog/register", {
            "Node": "worker", "Address": "127.0.0.2",
            "ID": "11111111-2222-3333-4444-555555555555",
            "Service": {"Service": "ledger"},
            "Check": {"Name": "serfHealth", "Status": "passing"}})
        return server.get("/v1/catalog/service/ledger")

    until("the other host", is_displaced)
    worker.put("/v1/agent/reload")
    worker.until_log(REMEDY)
    equal(list(server.get("/v1/catalog/node/worker")["Services"]), ["ledger"])


@test("a client agent repeats retry_join when its servers are replaced")
def replaced_servers(binary, home):
    old = Node(binary, *ALONE, "-node=old", data_dir=home / "old").start()
    new = Node(binary, *ALONE, "-node=new", data_dir=home / "new")
    worker = start_worker(binary, home, "-retry-interval=1s", "-retry-max=1",
                          *(f"-retry-join={s.address}" for s in (old, new)))
    old.kill()
    worker.until_log("repeating the join")
    new.start()
    until("the service", lambda: shop_addresses(new) == [worker.address])


main()
