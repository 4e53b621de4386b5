#!/usr/bin/env python3
"""Servers that lose their disk, that never come back, or that are too many for
the others to go on without them."""

import json
import shutil

from cluster import Cluster, is_value
from node import check, contains, equal, main, Node, test, until

LEFT, FAILED = 3, 4  # the statuses of a member
FAST = {"gossip_lan": {"probe_interval": "200ms", "probe_timeout": "100ms"},
        "performance": {"leave_drain_time": "0s"}}


def voters(node):
    """Returns Raft's voters: id to name."""
    found = node.http("GET", "/v1/operator/raft/configuration?stale").json()
    return {each["ID"]: each["Node"] for each in found["Servers"]
            if each["Voter"]}


def nodes(node):
    """Returns the nodes of the catalogue: name to id."""
    return {each["Node"]: each["ID"]
            for each in node.http("GET", "/v1/catalog/nodes").json()}


def id_in(data):
    return (data / "node-id").read_text().strip()


def status_of(node, name):
    return {member["Name"]: member["Status"]
            for member in node.get("/v1/agent/members")}.get(name)


def make_cluster(binary, home, **config):
    all = Cluster(binary, home, config={
        "autopilot": {"server_stabilization_time": "1s"}, **config})
    leader = all.leader()
    until("all servers are in the catalogue", lambda: len(nodes(leader)) == 3)
    return all, leader


@test("a server whose disk was lost takes its old place under its new id")
def _(binary, home):
    all, leader = make_cluster(binary, home)
    number = 0 if leader is not all.nodes[0] else 1
    data = home / f"data{number}"
    old = id_in(data)
    all.nodes[number].kill()
    shutil.rmtree(data)
    all.nodes[number].start()
    new = id_in(data)
    check(new != old, "the server has its old id")
    until("it votes, and its old id does not", lambda: sorted(
        voters(leader).values()) == ["s0", "s1", "s2"]
        and new in voters(leader), 60)
    until("the catalogue has its new id",
          lambda: nodes(leader).get(f"s{number}") == new)


@test("a server that left comes back to others that were replaced before")
def _(binary, home):
    all = Cluster(binary, home, config={
        "autopilot": {"server_stabilization_time": "1s"},
        "raft_snapshot_threshold": 50, "raft_snapshot_interval": "1s",
        "raft_trailing_logs": 10})
    first = all.nodes[0]
    for number in range(100):
        first.put("/v1/kv/a", str(number))
    until("a snapshot", lambda: list(
        (home / "data0" / "raft" / "snapshots").glob("*.snapshot")))
    for number in (1, 2):
        all.nodes[number].kill()
        shutil.rmtree(home / f"data{number}")
        all.nodes[number].start()
        until("it votes", lambda: id_in(home / f"data{number}")
              in voters(first) and len(voters(first)) == 3, 60)
    first.put("/v1/agent/leave")
    first.wait()
    until("it has no vote", lambda: len(voters(all.nodes[1])) == 2)
    first.start()
    until("it votes again", lambda: len(voters(all.nodes[1])) == 3, 60)


def fail_follower(binary, home):
    """Returns the leader, both followers, and the name of the failed one."""
    all, leader = make_cluster(binary, home, **FAST)
    lost, other = all.others(leader)
    name = f"s{all.nodes.index(lost)}"
    lost.kill()
    until("it has failed", lambda: status_of(leader, name) == FAILED)
    return leader, other, lost, name


@test("a failed third server votes until a replacement has its address")
def _(binary, home):
    leader, other, lost, name = fail_follower(binary, home)
    # Autopilot removes this one no earlier than it would remove the voter.
    reader = Node(binary, "-server", "-non-voting-server", "-node=reader",
                  f"-retry-join={leader.address}", config=FAST,
                  data_dir=home / "reader").start()
    reader.kill()
    until("the non-voter is gone", lambda: status_of(leader, "reader") == LEFT)
    check(name in voters(leader).values(), "it has lost its vote")
    other_id = next(key for key, node in voters(leader).items()
                    if node == other.get("/v1/agent/self")["Member"]["Name"])
    equal(leader.http("DELETE", f"/v1/operator/raft/peer?id={other_id}").status,
          409, "the removal of the last majority")
    new = Node(binary, "-server", "-node=new", f"-retry-join={leader.address}",
               config=FAST, data_dir=home / "new")
    new.address = lost.address
    new.start()
    until("it has no vote", lambda: name not in voters(leader).values(), 60)
    check("new" in voters(leader).values(), "the replacement has no vote")
    until("the catalogue forgot it", lambda: name not in nodes(leader), 60)
    equal(status_of(leader, name), LEFT, "its status")


@test("force-leave -prune removes a failed third server")
def _(binary, home):
    leader, other, _, name = fail_follower(binary, home)
    other.cli("force-leave", "-prune", name).ok()
    until("it has no vote", lambda: len(voters(leader)) == 2)


@test("a server that leaves beside a failed one does not take the quorum")
def _(binary, home):
    leader, other, _, _ = fail_follower(binary, home)
    other.put("/v1/agent/leave")
    other.wait()
    until("one voter", lambda: len(voters(leader)) == 1)
    leader.check_alive()


@test("a living server that an operator removed stays out, whoever leads next")
def _(binary, home):
    all, leader = make_cluster(binary, home)
    out, heir = all.others(leader)
    gone = id_in(home / f"data{all.nodes.index(out)}")
    leader.http("DELETE", f"/v1/operator/raft/peer?id={gone}").ok()
    until("it has no vote", lambda: gone not in voters(leader))
    equal([each["ServiceMeta"].get("removed_from_raft") for each in
           heir.get("/v1/catalog/service/consul") if each["ID"] == gone],
          [gone], "the record of the removal")
    leader.http("POST", "/v1/operator/raft/transfer-leader").ok()
    until("another leads", lambda: all.leader_address(heir) == heir.address)
    # A leader adds whoever should vote, and so has looked at all by then.
    Node(binary, "-server", "-node=new", f"-retry-join={heir.address}",
         data_dir=home / "new").start()
    until("a new server votes", lambda: "new" in voters(heir).values(), 60)
    check(gone not in voters(heir), "the server came back by itself")
    out.put("/v1/agent/leave")
    out.wait()
    out.start()
    until("it votes after it was away", lambda: gone in voters(heir), 60)


@test("raft/peers.json lets the survivor of a lost majority go on")
def _(binary, home):
    all, leader = make_cluster(binary, home)
    leader.put("/v1/kv/a", b"1")
    survivor = all.nodes[0]
    until("the write", lambda: is_value(survivor, "a", b"1", "&stale"))
    for one in all.nodes:
        one.kill()
    raft = home / "data0" / "raft"
    check((raft / "peers.info").exists(), "nothing explains the file")
    peers = raft / "peers.json"
    peers.write_text("[{}]")
    survivor.launch()
    check(survivor.wait() != 0, "a bad file is accepted")
    check("peers.json" in survivor.log(), "the error does not name the file")
    peers.write_text(json.dumps([
        {"id": id_in(home / "data0"), "address": f"{survivor.address}:8300",
         "non_voter": False}]))
    survivor.start()
    check(not peers.exists(), "the file is still there")
    until("a write", lambda: survivor.http(
        "PUT", "/v1/kv/b", b"2").status == 200)
    check(is_value(survivor, "a", b"1"), "the old value")
    equal(list(voters(survivor)), [id_in(home / "data0")], "voters")


@test("servers that each began a cluster keep their data apart, and say so")
def _(binary, home):
    alone = [Node(binary, "-server", "-bootstrap-expect=1", f"-node=s{number}",
                  data_dir=home / f"data{number}").start()
             for number in range(3)]
    first, second, third = alone
    for number, one in enumerate(alone):
        one.put("/v1/kv/whose", str(number))
    joined = first.cli("join", second.address, third.address).ok()
    contains(joined.err, "server s1 has bootstrapped a separate cluster")
    first.until_log("server=s1 address=" + second.address)
    until("operators see it", lambda: "other_cluster" in first.cli(
        "operator", "autopilot", "state").ok().out)
    # A restart makes for a later term, which others would follow.
    third.restart()
    # It may have been killed before it had saved its member list.
    third.cli("join", first.address).ok()
    third.until_log("because it belongs to another cluster")

    def is_apart():
        return all(list(voters(one).values()) == [f"s{number}"] and
                   is_value(one, "whose", str(number).encode())
                   for number, one in enumerate(alone))
    until("each has its own data", is_apart)
    # Both stop first, or the third might add the emptied second to its cluster.
    second.kill()
    third.kill()
    for number, one in ((1, second), (2, third)):
        shutil.rmtree(home / f"data{number}")
        one.flags.remove("-bootstrap-expect=1")
        one.flags.append(f"-retry-join={first.address}")
        one.start()
    until("the first has all three", lambda: len(voters(first)) == 3, 60)
    until("its data", lambda: is_value(third, "whose", b"0", "&stale"))


if __name__ == "__main__":
    main()
