#!/usr/bin/env python3
"""A fast verdict changes answers, and only regular evidence ends a session."""

import socket

from enrolled import Host
from node import Node, check, equal, main, random_address, test, until

ALONE = "-server", "-bootstrap", "-node=s"


def lock(node, key, **session):
    identifier = node.put("/v1/session/create", session).json()["ID"]
    equal(node.put(f"/v1/kv/{key}?acquire={identifier}").json(), True)
    return identifier


def holder(node, key):
    return node.get(f"/v1/kv/{key}")[0].get("Session")


def until_status(node, name, check_id, status):
    def has_status():
        checks = node.get(f"/v1/health/node/{name}")
        return any(
            (entry["CheckID"], entry["Status"]) == (check_id, status)
            for entry in checks
        )

    until(f"{check_id} is {status}", has_status, 30)


def register_web(node, listener, interval):
    target = "{}:{}".format(*listener.getsockname())
    probe = {"CheckID": "web", "TCP": target, "Interval": interval}
    body = {"Name": "web", "Check": probe}
    node.put("/v1/agent/service/register", body)
    return body


@test("a holder that has closed its listener hands its lock over at once")
def handover(binary):
    node = Node(binary, "-node=s").start()
    with socket.create_server((random_address(), 0)) as listener:
        body = register_web(node, listener, "1000h")
        alias = {"CheckID": "alias", "AliasService": "web"}
        node.put("/v1/agent/service/register", {"Name": "a", "Check": alias})
        until_status(node, "s", "alias", "passing")
        session = lock(node, "leader", Checks=["web", "alias"])
    until_status(node, "s", "alias", "critical")
    node.put("/v1/agent/service/register", body)
    equal(node.get("/v1/health/service/web?passing"), [])
    check(
        "Unconfirmed" not in node.http("GET", "/v1/health/node/s").text,
        "a mark",
    )
    equal(node.put(f"/v1/kv/leader?release={session}").json(), True)
    lock(node, "leader")


def check_removal_through_client(server, binary, home):
    """Returns whether the lock has outlasted the early probe."""
    flags = "-node=c", f"-retry-join={server.address}"
    client = Node(binary, *flags, data_dir=home).start()
    with socket.create_server((random_address(), 0)) as listener:
        register_web(client, listener, "1000h")
        until_status(server, "c", "web", "passing")
        session = lock(client, "leader", Checks=["web"])
    until_status(server, "c", "web", "critical")
    check("Unconfirmed" not in str(server.get("/v1/health/node/c")), "a mark")
    return holder(server, "leader") == session


@test("a client agent's early probe removes the instance and keeps the lock")
def through_client(binary, home):
    server = Node(binary, "-node=s").start()
    check(check_removal_through_client(server, binary, home), "the lock")


@test(
    "its early probe also reaches a server of the previous release",
    extended=True,
)
def older_server(binary, home, released):
    server = Node(released, "-node=s").start()
    check_removal_through_client(server, binary, home)


@test("the next regular probe ends the session of a dead holder")
def dead_holder(binary):
    node = Node(binary, "-node=s").start()
    with socket.create_server((random_address(), 0)) as listener:
        register_web(node, listener, "3s")
        until_status(node, "s", "web", "passing")
        lock(node, "leader", Checks=["web"])
    until("a free lock", lambda: not holder(node, "leader"))


@test("a killed agent keeps its locks for the time of ordinary suspicion")
def killed_agent(binary, home):
    # Suspicion takes 8 s, and a third of that after a refused connection.
    config = {"gossip_lan": {"probe_interval": "400ms", "suspicion_mult": 20}}
    server = Node(binary, *ALONE, config=config, data_dir=home / "s").start()
    flags = "-node=c", f"-retry-join={server.address}"
    client = Node(binary, *flags, config=config, data_dir=home / "c").start()
    session = lock(client, "leader")
    client.kill()
    until_status(server, "c", "serfHealth", "critical")
    equal(holder(server, "leader"), session)
    client.start()
    until_status(server, "c", "serfHealth", "passing")
    equal(holder(server, "leader"), session)
    client.kill()
    until("a free lock", lambda: not holder(server, "leader"), 30)


@test("an enrolled host stays in the cluster when it is stopped")
def enrolled_defaults(binary):
    server = Host(binary, "s").start()
    client = server.add("web")
    server.until_writable(client)
    settings = server.admin("GET", "/v1/agent/self", via=client).json()
    equal(settings["DebugConfig"]["LeaveOnTerm"], False)


if __name__ == "__main__":
    main()
