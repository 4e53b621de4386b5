#!/usr/bin/env python3
"""Hosts come and go without an operator. cloud_init_test.py covers systemd."""

import concurrent.futures
import json

from enrolled import API, Host
from faults import allow_partitions, partition
from node import (
    check,
    contains,
    equal,
    main,
    run,
    test,
    until,
)


def generate(binary, servers, *flags):
    """Gives the servers their token, and returns that for client agents."""
    tokens = json.loads(
        run(
            binary,
            "cluster",
            "token",
            "generate",
            "-format=json",
            *flags,
            f"-servers={len(servers)}",
            *(f"-address={server.address}" for server in servers),
        )
        .ok()
        .out
    )
    for server in servers:
        server.token = tokens["ServerToken"]
    return tokens["ClientToken"]


def rebuild(host, name):
    host.kill()
    successor = Host(host.binary, name, token=host.token)
    successor.address = host.address
    return successor


def names(server):
    return {host["Node"] for host in server.admin("GET", API).json()["Hosts"]}


@test("servers with generated tokens create exactly one cluster")
def one_cluster(binary):
    servers = [Host(binary, f"s{i}", "-open-discovery") for i in range(3)]
    first, second, third = servers
    web = Host(binary, "web", token=generate(binary, servers)).launch()
    first.launch()
    second.launch().until_log(f"waiting for {third.address}:8300, which")
    third.launch()
    until("a leader", lambda: all(h.is_ready() for h in [*servers, web]), 60)
    first.until_voters(3)
    first.until_writable(web)
    until("open discovery", lambda: len(web.get("/v1/catalog/nodes")) == 4)

    second.kill()
    third.kill()
    first = rebuild(first, "s0").launch()
    first.until_log("may have the cluster's data")
    second.launch()
    third.launch()
    until("the rebuilt server", first.is_ready, 120)
    until("the data", lambda: first.admin("GET", "/v1/kv/probe").status == 200)

    for token in first.token, web.token:
        second.as_owner("cluster", "token", "revoke", token).ok()
        contains(
            run(*Host(binary, "late", token=token).command()).err, "was revoked"
        )
    until("a finding", lambda: "rejected-joins" in first.as_owner("doctor").out)


@test("a cluster from the same tokens gets its hosts back with a backup")
def restore(binary):
    server = Host(binary, "server")
    web = Host(binary, "web", token=generate(binary, [server]))
    server.start().until_writable(web.start())
    backup = server.admin("GET", "/v1/snapshot").ok().body
    late = Host(binary, "late", token=web.token).start()
    server.until_writable(late)
    server = rebuild(server, "server").start()
    server.new_token()
    server.admin("PUT", "/v1/snapshot", backup).ok()
    server.until_writable(web)
    server.until_writable(Host(binary, "new", token=web.token).start())
    mark = late.data_dir / "cluster/unknown"
    until("the servers' response", mark.exists, 60)
    until(
        "a finding",
        lambda: "enrollment-unknown" in late.as_owner("doctor").out,
        60,
    )
    mark.unlink()  # as on a host that has only just booted
    contains(run(*late.command()).err, "another")
    late.stop()
    server.until_writable(late.start())
    until("the end of the mark", lambda: not mark.exists())


@test("generated tokens are private, and are never overwritten")
def files(binary, home):
    command = ["-C", home, binary, "cluster", "token", "generate"]
    for flag in "-servers=0", "-ttl=x", "-forget-after=1m", "-address=a b":
        contains(run("env", *command, flag).err, flag.partition("=")[0])
    run("env", *command).ok()
    equal([path.stat().st_mode & 0o077 for path in home.iterdir()], [0, 0])
    (home / "server.token").unlink()
    equal(run("env", *command).code, 1)
    equal([path.name for path in home.iterdir()], ["client.token"])


@test("a command waits for a starting server, and init fails beside it")
def beside(binary):
    server = Host(binary, "server")
    server.flags.append(f"-retry-join={server.address}")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        early = pool.submit(
            run, binary, "members", f"-data-dir={server.data_dir}"
        )
        server.start()
        check("is running there" not in early.result().err, "it did not wait")
    second = Host(binary, "second", f"-retry-join={server.address}")
    contains(run(*second.command()).err, "a server already runs")


@test("doctor's advice for a lost host leaves its token and its name usable")
def advice(binary):
    server = Host(binary, "server").start()
    web = server.add("web")
    server.until_writable(web)
    web = rebuild(web, "web")
    until(
        "the advice",
        lambda: (
            "cluster revoke -keep-join-token NODE"
            in server.as_owner("doctor").out
        ),
        60,
        0.5,
    )
    server.as_owner("cluster", "revoke", "-keep-join-token", "web").ok()
    server.until_writable(web.start())


@test(
    "a client agent of an earlier release joins with a generated token",
    extended=True,
)
def earlier_client(binary, released):
    server = Host(binary, "server")
    token = generate(binary, [server], "-ephemeral")
    web = Host(released, "web", token=token).launch()
    server.start()
    until("the client agent", web.is_ready)
    server.until_writable(web)


# The last test, because it isolates the network.
@test(
    "ephemeral hosts are forgotten quietly, and return after a partition",
    extended=True,
)
def ephemeral(binary):
    def instances():
        return len(server.get("/v1/health/service/web?passing"))

    def is_forgotten():
        for line in server.as_owner("doctor").out.splitlines():
            check(
                not line.startswith(("warning", "error"))
                or not ("web" in line or "gone" in line),
                line,
            )
        return names(server) == {"server", "stays"}

    allow_partitions()
    server = Host(binary, "server", "-open-discovery").start()
    token = (
        server.as_owner(
            "cluster",
            "token",
            "create",
            "-ephemeral",
            "-forget-after=2s",
            "-uses=4",
        )
        .ok()
        .out.strip()
    )
    stays, gone, cut, stolen = (
        Host(
            binary, name, token=token, service={"name": "web", "port": 80}
        ).start()
        for name in ("stays", "gone", "cut", "stolen")
    )
    until("all instances", lambda: instances() == 4)
    gone.kill()
    stolen.kill()
    # Gossip's TCP connections do not come from the agent's address.
    gossip = "priority 10 ipproto tcp dport 8301 blackhole"
    run("ip", "rule", "add", *gossip.split()).ok()
    with partition([cut], [server, stays]):
        until("the hosts are forgotten", is_forgotten, 90, 1)
        tokens = server.admin("GET", "/v1/acl/tokens").ok().text
        check("host gone" not in tokens, tokens)
        server.as_owner("cluster", "revoke", "-keep-join-token", "stolen").ok()
    run("ip", "rule", "delete", *gossip.split()).ok()
    until("the host is back", lambda: instances() == 2, 45)
    stolen.launch().until_log("this host was revoked")
    equal(names(server), {"server", "stays", "cut"})


if __name__ == "__main__":
    main()
