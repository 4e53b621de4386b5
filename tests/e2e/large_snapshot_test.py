#!/usr/bin/env python3
"""Snapshots are streamed on every route, and restores are atomic."""

import concurrent.futures
import contextlib
import http.client
import os
import re
import socket
import subprocess

import bulk
from advisories import ROOT, acl_settings
from bulk import MIB, check_filled, fill, start_client, start_server
from cluster import Cluster, certificates, is_value
from disks import small_disk, use_up
from node import (
    Node,
    check,
    clean_environment,
    contains,
    equal,
    main,
    read_answer,
    test,
    until,
)

AS_ROOT = {"X-Consul-Token": ROOT}
SLOW = 300


def snapshot(node, *arguments):
    return node.cli("snapshot", *arguments, seconds=SLOW)


def make_archive(binary, home, mebibytes):
    source = Node(binary).start()
    fill(source, mebibytes)
    snapshot(source, "save", home / "backup.snap").ok()
    source.kill()
    return home / "backup.snap"


def keys_of(node):
    response = node.http("GET", "/v1/kv/?keys&stale")
    return response.json() if response.status == 200 else []


@test("a snapshot passes a client agent and a follower with ACLs and TLS")
def forwarded(binary, home):
    tls = certificates(binary, home / "tls")
    cluster = Cluster(binary, home,
                      config={**tls["server"], "acl": acl_settings()})
    leader = cluster.leader()
    client = start_client(binary, home / "client", leader, **tls["client"],
                          acl=acl_settings())
    until("the management token", lambda: client.http(
        "GET", "/v1/acl/token/self", headers=AS_ROOT).status == 200)
    fill(leader, 20, headers=AS_ROOT)
    archive, token = home / "backup.snap", f"-token={ROOT}"
    for agent, save_flags, restore_flags in (
            (client, ["-stale"], []),
            (client, [], ["-only=kv/bulk/"]),
            (cluster.others(leader)[0], ["-format=consul"], [])):
        contains(snapshot(agent, "save", archive).err, "403")
        snapshot(agent, "save", token, *save_flags, archive).ok()
        contains(snapshot(agent, "inspect", "-kvdetails", archive).ok().out,
                 "bulk/39")
        leader.http("DELETE", "/v1/kv/bulk?recurse", headers=AS_ROOT).ok()
        contains(snapshot(agent, "restore", archive).err, "403")
        snapshot(agent, "restore", token, *restore_flags, archive).ok()
        check_filled(leader, 20, headers=AS_ROOT)


@test("a snapshot is streamed to and from another datacenter")
def other_datacenter(binary, home):
    remote = start_server(binary, home / "dc2", "-datacenter=dc2")
    local = start_server(binary, home / "dc1",
                         f"-retry-join-wan={remote.address}")
    client = start_client(binary, home / "client", local)
    until("dc2 is known",
          lambda: "dc2" in local.get("/v1/catalog/datacenters"))
    fill(remote, 20)
    for agent in (local, client):
        archive = agent.http("GET", "/v1/snapshot?dc=dc2").ok().body
        remote.http("DELETE", "/v1/kv/bulk?recurse").ok()
        agent.put("/v1/snapshot?dc=dc2", archive)
        check_filled(remote, 20)
    equal(keys_of(local), [])


@test("a connection serves more requests after chunked transfers")
def keep_alive(binary):
    node = Node(binary).start()
    fill(node, 5)
    connection = http.client.HTTPConnection(node.address, 8500, timeout=60)
    for _ in range(2):
        connection.request("GET", "/v1/snapshot",
                           headers={"X-Praetor-Transfer": "2 0 forged"})
        response = connection.getresponse()
        equal(response.headers["X-Praetor-Transfer"], None)
        check(int(response.headers["X-Consul-Index"]) > 0, "no index")
        archive = response.read()
        node.http("DELETE", "/v1/kv/bulk?recurse").ok()
        connection.request("PUT", "/v1/snapshot",
                           iter([archive[:7], archive[7:]]))
        response = connection.getresponse()
        equal((response.status, response.read()), (200, b""))
        check_filled(node, 5)


@test("a download over HTTP/1.0 has a length")
def http10(binary):
    node = Node(binary).start()
    fill(node, 5)
    with node.connect() as connection:
        connection.sendall(b"GET /v1/snapshot HTTP/1.0\r\n\r\n")
        response = http.client.HTTPResponse(connection)
        response.begin()
        equal(response.headers["Content-Length"], str(len(response.read())))


@test("truncated, corrupt and abandoned uploads change nothing")
def bad_uploads(binary, home):
    archive = make_archive(binary, home, 7).read_bytes()
    server = start_server(binary, home / "server")
    client = start_client(binary, home / "client", server)
    server.put("/v1/kv/previous", "state")
    corrupt = archive[:5 * MIB] + b"corrupt" + archive[5 * MIB + 7:]
    head = (b"PUT /v1/snapshot HTTP/1.1\r\nHost: a\r\n"
            b"Content-Length: %d\r\n\r\n" % len(archive))
    for agent in (server, client):
        for body in (archive[:-20], archive[:4 * MIB], corrupt, archive[1:]):
            equal(agent.http("PUT", "/v1/snapshot", body).status, 500)
        # More than a server's limit, so each must release its transfer.
        for _ in range(20):
            with agent.connect() as connection:
                connection.sendall(head + archive[:3 * MIB])
                connection.shutdown(socket.SHUT_WR)
                equal(read_answer(connection)[0], 400)
    equal(keys_of(server), ["previous"])
    client.put("/v1/snapshot", archive)
    check_filled(server, 7)


@test("a download that loses its server is visibly incomplete")
def lost_server(binary, home):
    server = start_server(binary, home / "server")
    client = start_client(binary, home / "client", server)
    fill(server, 40)
    connection = http.client.HTTPConnection(client.address, 8500, timeout=60)
    connection.request("GET", "/v1/snapshot")
    response = connection.getresponse()
    equal(response.status, 200)
    server.restart()
    with contextlib.suppress(http.client.IncompleteRead, ConnectionError):
        check(False, f"a complete body of {len(response.read())} bytes")


def on_terminal(node, *arguments):
    """Returns what a command writes to a terminal."""
    controller, terminal = os.openpty()
    environment = clean_environment(CONSUL_HTTP_ADDR=f"{node.address}:8500")
    output = b""
    with subprocess.Popen([node.binary, *arguments], stdout=terminal,
                          stderr=terminal, env=environment):
        os.close(terminal)
        with contextlib.suppress(OSError):  # EIO when the command has exited
            while chunk := os.read(controller, 4096):
                output += chunk
    os.close(controller)
    return output.decode()


@test("the commands show progress only on a terminal")
def progress(binary, home):
    node = Node(binary).start()
    fill(node, 5)
    for verb in ("save", "inspect", "restore"):
        contains(on_terminal(node, "snapshot", verb, home / "a.snap"), " MiB")
        said = snapshot(node, verb, home / "a.snap").ok().err
        equal(re.sub(r"Server .* run:\n  praetor .*\n", "", said), "")


@test("an interrupted save leaves no file, and an interrupted restore warns")
def interrupted(binary, home):
    def interrupt(verb, last_bytes):
        with (socket.create_server(("127.0.0.1", 0)) as agent,
              subprocess.Popen(
                  [binary, "snapshot", verb,
                   f"-http-addr=127.0.0.1:{agent.getsockname()[1]}", archive],
                  stderr=subprocess.PIPE, env=clean_environment()) as command,
              agent.accept()[0] as connection):
            until("the request", lambda: last_bytes in connection.recv(65536))
            command.terminate()
            return command.stderr.read()

    archive = home / "a.snap"
    archive.write_text("previous")
    interrupt("save", b"\r\n\r\n")
    equal(list(home.iterdir()), [archive])
    contains(interrupt("restore", b"previous"), b"may still restore it")


def interrupt_restore(agent, archive, victim, after_mib):
    """Kills a server when that much of a restore is in its log."""
    initial_bytes = bulk.log_bytes(victim)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        command = pool.submit(snapshot, agent, "restore", archive)
        until("the restore is in the log", lambda: (
            bulk.log_bytes(victim) > initial_bytes + after_mib * MIB), SLOW)
        victim.kill()
        return command.result()


@test("a restore is atomic when the leader or a follower crashes",
      extended=True)
def crashes(binary, home):
    archive = make_archive(binary, home, 400)
    cluster = Cluster(binary, home)
    leader = cluster.leader()
    leader.put("/v1/kv/previous", "state")
    # Beyond 256 MiB, the parts exist only in the log.
    equal(interrupt_restore(leader, archive, leader, 290).code, 1)
    leader.start(SLOW)
    leader = cluster.leader()
    leader.until_log("aborting an incomplete restore", 90)
    for server in cluster.nodes:
        equal(keys_of(server), ["previous"])
        until("the parts leave the log", lambda server=server: (
            leader.put("/v1/kv/previous", "state")
            and bulk.log_bytes(server) < 160 * MIB), 60, 0.5)
    follower = cluster.others(leader)[0]
    interrupt_restore(leader, archive, follower, 60).ok()
    # Each server writes a snapshot now, and a vote must sync the same disk.
    follower.start(SLOW)
    leader.kill()
    leader.start(SLOW)
    for server in cluster.nodes:
        until("the restored state",
              lambda server=server: len(keys_of(server)) == 800, SLOW)
        check_filled(server, 400)


@test("a restore that does not fit on the disk changes nothing", extended=True)
def full_disk(binary, home):
    archive = make_archive(binary, home, 100)
    with small_disk(home / "disk", "160m") as disk:
        server = start_server(binary, disk / "data")
        server.put("/v1/kv/previous", "state")
        contains(snapshot(server, "restore", archive).err, "MiB free")
        equal(keys_of(server), ["previous"])
        server.check_alive()
        server.restart()
        until("the state", lambda: is_value(server, "previous", b"state"))


@test("a restore that fills the followers' disks fails and changes nothing",
      extended=True)
def full_followers(binary, home):
    archive = make_archive(binary, home, 30)
    with contextlib.ExitStack() as mounts:
        for number in range(3):
            mounts.enter_context(small_disk(home / f"data{number}", "120m"))
        cluster = Cluster(binary, home)
        leader = cluster.leader()
        for follower in cluster.others(leader):
            use_up(follower.data_dir)
        contains(snapshot(leader, "restore", archive).err, "changed nothing")
        contains(leader.cli("doctor").out, "disk-space")
        for follower in cluster.others(leader):
            (follower.data_dir / "other").unlink()
        cluster.leader().check_alive()
        equal(keys_of(cluster.leader()), ["alive"])


@test("snapshots pass between agents of different releases", extended=True)
def mixed(binary, home, released):
    for name, server_binary, client_binary in (("old", released, binary),
                                               ("new", binary, released)):
        server = start_server(server_binary, home / name)
        client = start_client(client_binary, home / f"{name}-client", server)
        fill(server, 5)
        archive = client.http("GET", "/v1/snapshot").ok().body
        server.http("DELETE", "/v1/kv/bulk?recurse").ok()
        client.put("/v1/snapshot", archive)
        check_filled(server, 5)


if __name__ == "__main__":
    main()
