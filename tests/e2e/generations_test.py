#!/usr/bin/env python3
"""A cluster has one history, also after a recovery or a restore."""

import concurrent.futures
import json
import re
import shutil
import signal

from cluster import Cluster, is_value
from enrolled import FAST, Host
from node import Node, check, contains, equal, main, run, test, until
from peered import Side, peered


def identity(server):
    stats = server.get("/v1/agent/self")["Stats"]["raft"]
    return stats["cluster_id"], stats["generation"]


def fencing_token(node, key):
    session = node.put("/v1/session/create", {"Checks": []}).json()["ID"]
    check(node.put(f"/v1/kv/{key}?acquire={session}").json(), "the lock")
    return node.get(f"/v1/kv/{key}")[0]["ModifyIndex"]


def add_client(binary, home, server):
    return Node(binary, "-node=client", f"-retry-join={server.address}",
                config=FAST, data_dir=home / "client").start()


def until_joined(server, client):
    server.cli("join", client.address).ok()
    until("the client agent",
          lambda: client.http("PUT", "/v1/kv/probe").status == 200)


def recover(binary, server, *flags):
    return run(binary, "recover", "-yes", *flags, str(server.data_dir))


def until_doctor_says(node, text):
    until(text, lambda: text in " ".join(node.cli("doctor").out.split()), 40)


def until_met(copy, server):
    until("it has met the copy", lambda: (
        copy.cli("join", server.address)
        and re.search("another cluster|stopped all service",
                      server.cli("doctor").out)), 90, 1)


def has_no_leader(server):
    return server.get("/v1/status/leader") == ""


def lose_two_and_recover(binary, home, old_binary=None):
    """Returns the running survivor, the lost servers, and a client agent."""
    servers = Cluster(old_binary or binary, home, config=FAST)
    survivor, *lost = servers.nodes
    client = add_client(binary, home, survivor)
    client.put("/v1/kv/before", "1")
    until("the write", lambda: is_value(survivor, "before", b"1", "&stale"))
    survivor.stop()
    token = fencing_token(client, "lost-lock")
    for server in lost:
        server.kill()
    said = recover(binary, survivor).ok().out
    equal("ends the rollback" in said, bool(old_binary), said)
    for server in servers.nodes:
        server.binary = binary
    survivor.start()
    until("the client agent follows",
          lambda: client.http("PUT", "/v1/kv/probe").status == 200)
    check(fencing_token(client, "lock") > token, "the fencing token fell")
    client.put("/v1/kv/after", "2")
    return survivor, lost, client


def return_and_stop(survivor, lost, elects_first):
    if elects_first:
        survivor.send(signal.SIGSTOP)
    for server in lost:
        server.launch()
    if elects_first:
        until("a second leader", lost[0].is_ready)
        survivor.send(signal.SIGCONT)
    for server in lost:
        server.until_log("stopped serving")
        until("no leader", lambda server=server: has_no_leader(server))


@test("servers that return after a recovery stop, and can then rejoin")
def returning(binary, home):
    survivor, lost, client = lose_two_and_recover(binary, home)
    return_and_stop(survivor, lost, elects_first=True)
    check(is_value(client, "after", b"2"), "the acknowledged write")
    until_doctor_says(lost[0], "praetor recover -rejoin")
    until_doctor_says(lost[0], "stopped all service")
    check("firewall" not in lost[0].cli("doctor").out, "it blames the network")
    until_doctor_says(survivor, "before a recovery")
    equal([row["Node"] for row in survivor.get("/v1/catalog/service/consul")],
          ["s0"], "the servers in the catalog")
    for server in lost:
        server.kill()
        contains(recover(binary, server).err, "-rejoin")
        recover(binary, server, "-rejoin").ok()
        check((server.data_dir / "raft.former").is_dir(), "its data is gone")
        server.launch()
    for server in lost:
        until("the new history", lambda server=server: (
            server.is_ready()
            and is_value(server, "after", b"2", "&stale")), 90)
        equal(identity(server), identity(survivor))


@test("the operator can keep the data of the returned servers instead")
def keeping(binary, home):
    survivor, lost, client = lose_two_and_recover(binary, home)
    return_and_stop(survivor, lost, elects_first=False)
    survivor.kill()
    for server in lost:
        server.kill()
        (server.data_dir / "raft" / "superseded").unlink()
    for server in lost:
        server.launch()
    until("a leader", lost[0].is_ready)
    check(lost[0].get("/v1/kv/lost-lock"), "the write that only they had")
    lost[0].put("/v1/kv/praetor/cluster-confirmed")
    # Its only join address is dead, and gossip retries failed members rarely.
    lost[0].cli("join", client.address).ok()
    until("the client agent follows",
          lambda: client.http("GET", "/v1/kv/lost-lock").status == 200, 60)
    # The operator has skipped `recover -rejoin` there.
    survivor.launch()
    until_doctor_says(lost[0], "A server of another cluster")
    client.put("/v1/kv/later", "3")
    check(all(is_value(server, "later", b"3") for server in lost), "the write")
    survivor.kill()
    recover(binary, survivor, "-rejoin").ok()
    survivor.launch()
    until("the chosen history", lambda: (
        survivor.is_ready()
        and is_value(survivor, "later", b"3", "&stale")), 90)


@test("a server that waits for others lists no peers")
def no_peers(binary, home):
    server = Node(binary, "-server", "-bootstrap-expect=3",
                  data_dir=home / "data").launch()
    server.until_log("agent running!")
    equal(server.get("/v1/status/peers"), [])


@test("a recovery of a released cluster's data also separates its servers",
      extended=True)
def upgraded(binary, home, released):
    survivor, lost, client = lose_two_and_recover(binary, home, released)
    return_and_stop(survivor, lost, elects_first=True)
    check(is_value(client, "after", b"2"), "the acknowledged write")


@test("a server founds a cluster with one of the release", extended=True)
def founders(binary, home, released):
    for turn, programs in enumerate(((binary, released), (released, binary))):
        # The server with the lowest ID bootstraps.
        nodes = [Node(program, "-server", "-bootstrap-expect=2", f"-node=s{i}",
                      f"-node-id={i}1111111-1111-1111-1111-111111111111",
                      data_dir=home / f"{turn}-{i}")
                 for i, program in enumerate(programs)]
        nodes[1].flags += [f"-retry-join={nodes[0].address}",
                           "-retry-interval=1s"]
        for node in nodes:
            node.launch()
        for node in nodes:
            until("a leader", node.is_ready)
            node.put("/v1/kv/a", "1")
    # The gates of the release stay open if the new server is rolled back.
    nodes[1].binary = released
    nodes[1].restart().put("/v1/kv/a?ttl=1m", "2")
    check("from 2" not in nodes[1].cli("operator", "features").out, "a gate")


@test("an upgraded cluster gets its ID when the gate opens", extended=True)
def gate(binary, home, released):
    server = Node(released, "-server", "-bootstrap", data_dir=home / "data")
    client = add_client(binary, home, server.start())
    server.stop()
    server.binary = binary
    until_joined(server.start(), client)
    client.put("/v1/kv/a", "1")
    equal(identity(server), ("0" * 16, "0" * 16), "behind the gate")
    server.cli("operator", "autopilot", "set-config",
               "-disable-upgrade-migration=true").ok()
    until("an ID", lambda: identity(server)[0] != "0" * 16)
    equal(identity(server)[1], "0" * 16, "the generation")
    client.put("/v1/kv/a", "2")
    check("different cluster" not in client.log(), client.log())


@test("the release takes no part once the gate has opened", extended=True)
def no_way_back(binary, home, released):
    servers = Cluster(released, home, config=FAST)
    for server in servers.nodes:
        server.binary = binary
        server.restart()
    away, other, _ = servers.nodes
    away.stop()
    shutil.copytree(away.data_dir, home / "saved")
    until("the setting", lambda: other.cli(
        "operator", "autopilot", "set-config",
        "-disable-upgrade-migration=true").code == 0)
    away.start()
    until("an ID", lambda: identity(away)[0] != "0" * 16)
    other.cli("operator", "autopilot", "set-config",
              "-disable-upgrade-migration=false").ok()
    until("an open gate",
          lambda: " since " in other.cli("operator", "features").out)
    away.stop()
    refusal = run(released, "agent", "-server", f"-bind={away.address}",
                  f"-client={away.address}", f"-data-dir={away.data_dir}")
    contains(refusal.out + refusal.err, "unsupported format version 3")

    shutil.rmtree(away.data_dir)
    shutil.copytree(home / "saved", away.data_dir)
    away.binary = released
    away.launch().until_log("agent running!")
    until("a write", lambda: other.http("PUT", "/v1/kv/a", "1").status == 200)
    until_doctor_says(other, "older release: s0")
    contains(other.cli("operator", "features").ok().out,
             "yes, which shuts out the earlier release on s0")
    check(has_no_leader(away), "it follows a log that it cannot read")
    away.binary = binary
    away.restart()
    until("its own copy", lambda: is_value(away, "a", b"1", "&stale"))


@test("one peers.json gives the survivors one generation, also if repeated")
def peers_file(binary, home):
    servers = Cluster(binary, home, size=5, config=FAST)
    survivors = servers.nodes[:2]
    for server in survivors:
        until("the log", lambda server=server: identity(server)[0] != "0" * 16)
    before = identity(survivors[0])
    peers = json.dumps([{"id": (server.data_dir / "node-id").read_text()}
                        for server in survivors])
    for server in servers.nodes:
        server.kill()
    for chosen in survivors, survivors[:1]:
        for server in chosen:
            server.kill()
            (server.data_dir / "raft" / "peers.json").write_text(peers)
            server.launch()
        until("a leader", survivors[0].is_ready)
        survivors[0].put("/v1/kv/a")
        equal(identity(survivors[0]), identity(survivors[1]))
    equal(identity(survivors[0])[0], before[0], "the cluster's ID")
    check(identity(survivors[0])[1] != before[1], "the generation is the same")


@test("a recovered copy of a live server's directory stops nobody")
def recovered_copy(binary, home):
    servers = Cluster(binary, home, config=FAST)
    original, *others = servers.nodes
    original.put("/v1/kv/a", "1")
    original.kill()
    shutil.copytree(original.data_dir, home / "copy")
    original.start()
    copy = Node(binary, "-server", "-node=copy", config=FAST,
                data_dir=home / "copy")
    recover(binary, copy).ok()
    copy.start().put("/v1/kv/a", "copy")
    for server in others:
        copy.cli("join", server.address)
    for server in servers.nodes:
        server.kill()
        server.start().put("/v1/kv/b", server.address)
        check(is_value(server, "a", b"1"), "production's value")
    for server in servers.nodes:
        check("stopped serving" not in server.log(), server.log())


@test("a recovered copy stops nobody while its original is down", extended=True)
def copy_of_failed(binary, home):
    servers = Cluster(binary, home, config=FAST)
    original, *others = servers.nodes
    original.kill()
    shutil.copytree(original.data_dir, home / "copy")
    copy = Node(binary, "-server", "-node=s0", config=FAST,
                data_dir=home / "copy")
    recover(binary, copy).ok()
    copy.start().put("/v1/kv/a", "copy")
    until("the copy has the name", lambda: (
        copy.cli("join", others[0].address)
        and "another cluster" in others[0].cli("doctor").out), 90, 1)
    for server in others:
        server.put("/v1/kv/b", server.address)
    # Each learns from the other where the original has run.
    for server in others:
        server.restart()
        until_met(copy, server)
        until("a write", lambda server=server: server.http(
            "PUT", "/v1/kv/c", "1").status == 200)
    # After a power failure, only their disks know of the copy.
    for server in others:
        until("its verdict", (server.data_dir / "raft/copies").exists)
    for server in others:
        server.kill()
    for server in others:
        server.launch()
    for server in others:
        until_met(copy, server)
        until("a write", lambda server=server: server.http(
            "PUT", "/v1/kv/d", "1").status == 200)
        check("stopped serving" not in server.log(), server.log())
    # The cluster is lost after all, and the operator recovers the copy.
    for server in *others, copy:
        server.kill()
    contains(recover(binary, copy).ok().out, "begins a new generation")
    copy.start().put("/v1/kv/e", "1")
    for server in others:
        server.launch()
    for server in others:
        until("it has stopped", lambda server=server: (
            copy.cli("join", server.address)
            and "stopped serving" in server.log()), 90, 1)
    check(is_value(copy, "e", b"1"), "the acknowledged write")


@test("two recoveries of the same data are two generations")
def twice(binary, home):
    servers = Cluster(binary, home, config=FAST)
    for server in servers.nodes:
        server.kill()
    survivor = servers.nodes[0]
    shutil.copytree(survivor.data_dir, home / "saved")
    generations = set()
    for _ in range(2):
        recover(binary, survivor).ok()
        survivor.start().put("/v1/kv/a")
        generations.add(identity(survivor))
        survivor.kill()
        shutil.rmtree(survivor.data_dir)
        shutil.copytree(home / "saved", survivor.data_dir)
    equal(len(generations), 2)


@test("a restore into new servers raises fencing tokens, each time")
def fencing(binary, home):
    server = Node(binary, "-server", "-bootstrap", data_dir=home / "data")
    client = add_client(binary, home, server.start())
    backup = server.http("GET", "/v1/snapshot").ok().body
    for _ in range(2):
        for number in range(50):
            server.put(f"/v1/kv/{number}")
        token = fencing_token(client, "lock")
        server.kill()
        shutil.rmtree(home / "data")
        server.start().put("/v1/snapshot", backup)
        until_joined(server, client)
        check(fencing_token(server, "lock") > token, "the fencing token fell")
        server.http("DELETE", "/v1/kv/lock").ok()


@test("a query with an index that was never issued returns at the next change")
def unissued_index(binary, home):
    servers = Cluster(binary, home, config=FAST)
    follower = servers.others(servers.leader())[0]
    client = add_client(binary, home, follower)
    client.put("/v1/kv/key", "1")
    client.put("/v1/catalog/register", {
        "Node": "db", "Address": "127.0.0.9", "Service": {"Service": "db"}})
    paths = [f"{path}&index=5000000&wait=5m" for path in (
        "/v1/kv/key?raw", "/v1/kv/key?stale", "/v1/kv/?recurse",
        "/v1/health/service/db?cached", "/v1/health/service/db?stale")]
    with concurrent.futures.ThreadPoolExecutor(3 * len(paths)) as pool:
        watches = [pool.submit(node.http, "GET", path)
                   for node in (servers.leader(), follower, client)
                   for path in paths]
        concurrent.futures.wait(watches, 1.5)
        client.put("/v1/catalog/register", {"Node": "x", "Address": "::1"})
        done, _ = concurrent.futures.wait(watches, 0.5)
        equal(len(done), 0, "queries that returned without a change")
        client.put("/v1/kv/key", "2")
        client.put("/v1/catalog/register", {
            "Node": "db", "Address": "127.0.0.8", "Service": {"Service": "db"}})
        for watch in watches:
            watch.result().ok()


@test("a restored copy gets a peering only after its original has stopped",
      extended=True)
def peering(binary, home):
    east, west = peered(binary, home)
    west.export(east, "*")
    backup = west.http("GET", "/v1/snapshot").ok().body
    west.register("live")
    copy = Side(binary, home / "copy", "west")
    copy.put("/v1/snapshot", backup)
    copy.register("copied")
    copy.nodes[0].until_log("another cluster with the same secret")
    # The original also wins the race after a restart of the acceptor.
    east.nodes[0].restart()
    west.register("later")
    east.until_imported(west, "later")
    equal(east.imported(west, "copied"), [])
    west.nodes[0].kill()
    until("the takeover", lambda: east.imported(west, "copied"), 60)


@test("a restored dialer reconnects to an acceptor of the release",
      extended=True)
def released_acceptor(binary, home, released):
    east, west = Side(released, home, "east"), Side(binary, home, "west")
    west.establish(east, east.generate_token(west)).ok()
    west.export(east, "*")
    backup = west.http("GET", "/v1/snapshot").ok().body
    west.nodes[0].kill()
    successor = Side(binary, home / "new", "west")
    successor.put("/v1/snapshot", backup)
    successor.register("web")
    east.until_imported(west, "web")


@test("enrolled hosts that wait for a restore are an error", extended=True)
def waiting_hosts(binary, home):
    head = Host(binary, "head").start()
    head.until_writable(head.add("worker"))
    head.as_owner("snapshot", "save", str(home / "backup")).ok()
    head.kill()
    shutil.rmtree(head.data_dir)
    head.start()

    def errors():
        report = json.loads(head.as_owner("doctor", "-format=json").out)
        return [finding["Check"] for finding in report
                if finding["Level"] == "error"]

    until("the finding", lambda: "waiting-hosts" in errors(), 60)
    head.as_owner("snapshot", "restore", str(home / "backup")).ok()
    until("its end", lambda: "waiting-hosts" not in errors(), 60)


@test("an enrolled rehearsal in the gossip pool captures no host in an outage",
      extended=True)
def enrolled_rehearsal(binary, home):
    head = Host(binary, "head").start()
    worker = head.add("worker")
    head.until_writable(worker)
    head.as_owner("snapshot", "save", str(home / "backup")).ok()
    copy = Host(binary, "copy").start()
    copy.as_owner("snapshot", "restore", str(home / "backup")).ok()
    until("the join", lambda: copy.as_owner("join", head.address).code == 0)
    worker.until_log("EventMemberJoin: copy")
    head.until_writable(worker)
    head.kill()
    worker.until_log("has run beside", 60)
    copy.until_log("EventMemberFailed: head", 60)
    head.start().until_writable(worker)
    check("another generation" not in worker.log(), worker.log())
    check("EventMemberLeave: head" not in worker.log(), worker.log())


if __name__ == "__main__":
    main()
