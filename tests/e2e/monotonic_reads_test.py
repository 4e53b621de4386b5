#!/usr/bin/env python3
"""Servers and client agents never answer from an older state than before."""

import shutil

from cluster import Cluster, is_value
from node import Node, check, contains, equal, main, test, until

SERVFAIL = 2
QUICK = {"performance": {"rpc_hold_timeout": "500ms"}}
SNAPSHOTS = {**QUICK, "raft_snapshot_threshold": 20,
             "raft_snapshot_interval": "100ms"}
DATABASE = {"Node": "db1", "Address": "192.0.2.7",
            "Service": {"Service": "db", "Port": 5432}}
READS = ("/v1/kv/mode?stale", "/v1/health/service/db?stale",
         "/v1/catalog/service/db?stale&index=1")


def cluster_with_old_snapshot(binary, home, config=SNAPSHOTS):
    """Returns the cluster, its leader and a follower that has a snapshot."""
    cluster = Cluster(binary, home, config=config)
    leader = cluster.leader()
    follower = cluster.others(leader)[0]
    if "acl" in config:  # the snapshot must have the token
        until("the ACLs", lambda: follower.http(
            "GET", "/v1/acl/token/self?stale&token=root").status == 200)
    snapshots = follower.data_dir / "raft" / "snapshots"
    until("a snapshot", lambda: leader.put("/v1/kv/mode", "old") and list(
        snapshots.glob("*.snapshot")))
    return cluster, leader, follower


def write_new_state(node):
    node.put("/v1/catalog/register", DATABASE)
    node.put("/v1/kv/mode", "new")


def check_new_state(node):
    check(is_value(node, "mode", b"new", "&stale"), "the key is not new")
    equal(len(node.get("/v1/health/service/db?stale")), 1, "instances")
    equal(node.dns("db.service.consul").data("A"), ["192.0.2.7"])


def check_refusal(node):
    for path in READS:
        equal(node.http("GET", path).status, 500, path)
    equal(node.dns("db.service.consul").code, SERVFAIL, "the DNS status")


def start_without_quorum(server):
    server.launch()
    until("the HTTP API", lambda: is_listening(server))


def is_listening(server):
    try:
        return server.http("GET", "/v1/status/leader").status == 200
    except OSError:
        return False


def recorded_commit(server):
    record = (server.data_dir / "raft" / "commit_index").read_bytes()
    return int.from_bytes(record[4:12], "little")


def last_log_index(server):
    stats = server.get("/v1/agent/self")["Stats"]
    return int(stats["raft"]["last_log_index"])


@test("a server that restarts without a quorum replays its log, or refuses")
def restart(binary, home):
    # Few entries follow the first snapshot, so no second one covers them.
    cluster, leader, server = cluster_with_old_snapshot(binary, home)
    write_new_state(leader)
    until("the follower has the key",
          lambda: is_value(server, "mode", b"new", "&stale"))
    until("the commit index is recorded",
          lambda: recorded_commit(server) >= last_log_index(server))
    for node in (server, *cluster.others(server)):
        node.kill()
    start_without_quorum(server)
    check_new_state(server)
    server.cli("snapshot", "save", "-stale", str(home / "saved.snap")).ok()

    server.kill()
    (server.data_dir / "raft" / "commit_index").unlink()  # a power failure
    start_without_quorum(server)
    check_refusal(server)
    server.cli("snapshot", "save", "-stale", str(home / "older.snap")).ok()
    equal(server.http("POST", "/v1/agent/connect/authorize", {
        "Target": "db",
        "ClientCertURI": "spiffe://a.consul/ns/default/dc/dc1/svc/web",
    }).status, 500, "the status of an authorization")
    contains(server.cli("doctor").out, "no leader")
    leader.start()
    check_new_state(server)


@test("a server that refuses stale reads still lists the Raft peers with ACLs")
def peers(binary, home):
    acl = {"enabled": True, "default_policy": "allow",
           "tokens": {"master": "root", "agent": "root"}}
    cluster, leader, server = cluster_with_old_snapshot(
        binary, home, {**SNAPSHOTS, "acl": acl})
    write_new_state(leader)
    until("the follower has the key",
          lambda: is_value(server, "mode", b"new", "&stale"))
    for node in cluster.nodes:
        node.kill()
    (server.data_dir / "raft" / "commit_index").unlink(missing_ok=True)
    start_without_quorum(server)
    equal(server.http("GET", READS[0]).status, 500)
    peer_list = server.get("/v1/operator/raft/configuration?stale",
                           headers={"X-Consul-Token": "root"})
    equal(len(peer_list["Servers"]), 3)
    server.http("GET", "/v1/snapshot?stale&token=root").ok()
    equal(server.http("GET", "/v1/snapshot?stale").status, 403)


@test("a client agent does not go back with a server that is behind")
def failover(binary, home):
    cluster, leader, behind = cluster_with_old_snapshot(binary, home)
    client = Node(binary, "-node=client", f"-retry-join={leader.address}",
                  config=QUICK, data_dir=home / "client").start()
    behind.kill()
    write_new_state(leader)
    until("the client has the key",
          lambda: is_value(client, "mode", b"new", "&stale"))
    check_new_state(client)
    for node in cluster.others(behind):
        node.kill()
    start_without_quorum(behind)
    behind.put(f"/v1/agent/join/{client.address}")
    until("the client reaches that server", lambda: client.http(
        "GET", "/v1/status/leader").status == 200)
    check_new_state(client)  # from its saved answers
    for path in "/v1/catalog/nodes?stale", "/v1/kv/?recurse&stale":
        equal(client.http("GET", path).status, 500, path)
    leader.start()
    until("the client has the key again",
          lambda: is_value(client, "mode", b"new", "&stale"))


@test("a client agent follows a cluster that was rebuilt with lower indexes")
def rebuilt(binary, home):
    server = Node(binary, "-server", "-bootstrap-expect=1", "-node=server",
                  "-node-id=11111111-2222-3333-4444-555555555555",
                  data_dir=home / "server").start()
    client = Node(binary, "-node=client", f"-retry-join={server.address}",
                  config=QUICK, data_dir=home / "client").start()
    for _ in range(50):
        client.put("/v1/kv/mode", "old")
    check(is_value(client, "mode", b"old", "&stale"), "the first value")
    server.kill()
    shutil.rmtree(server.data_dir)
    write_new_state(server.start())
    server.put(f"/v1/agent/join/{client.address}")
    until("the client has the key",
          lambda: is_value(client, "mode", b"new", "&stale"))
    check_new_state(client)


if __name__ == "__main__":
    main()
