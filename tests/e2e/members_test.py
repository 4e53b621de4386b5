#!/usr/bin/env python3
"""Gossip between agents, apart from membership: user events, network
coordinates, remote execution; and an agent that finds the others again after a
restart."""

import base64
import json
import signal
import threading

from cluster import Cluster
from node import Node, check, contains, equal, main, test, until


def pair(binary, home, **config):
    """Starts a server, and a client that has joined it."""
    settings = {"log_level": "DEBUG", **config}
    server = Node(binary, "-server", "-bootstrap", "-node=s1",
                  config=settings, data_dir=home / "s1").start()
    client = Node(binary, "-node=c1", f"-retry-join={server.address}",
                  config=settings, data_dir=home / "c1").start()
    until("both are members", lambda: alive(server) == {"s1", "c1"})
    return server, client


def alive(node):
    return {each["Name"] for each in node.http(
        "GET", "/v1/agent/members").json() if each["Status"] == 1}


def is_up(node):
    try:
        return node.http("GET", "/v1/agent/self").status == 200
    except OSError:
        return False


def payloads(node, name):
    """Returns the payloads of the events with that name that the agent has
    seen."""
    return [base64.b64decode(each["Payload"] or "").decode()
            for each in node.http(
                "GET", f"/v1/event/list?name={name}").ok().json()]


@test("an event reaches all whom it concerns once, and wakes who waits")
def _(binary, home):
    server, client = pair(binary, home)
    client.put("/v1/agent/service/register",
               b'{"Name": "web", "ID": "web-1", "Tags": ["blue"]}')
    index = client.http("GET", "/v1/event/list?name=all").index
    found = []
    waiter = threading.Thread(target=lambda: found.append(client.http(
        "GET", f"/v1/event/list?name=all&index={index}&wait=30s").json()))
    waiter.start()
    client.put("/v1/event/fire/all", b"from the client")
    waiter.join(30)
    equal([each["Name"] for each in found[0]], ["all"], "who waited saw")
    for one in server, client:
        until("the event", lambda: payloads(one, "all"))
    server.put("/v1/event/fire/some?service=%5Eweb&tag=blue", b"1")
    server.put("/v1/event/fire/some?service=%5Eweb&tag=green", b"2")
    server.put("/v1/event/fire/some?node=s.", b"3")
    until("those for the client", lambda: payloads(client, "some") == ["1"])
    equal(payloads(server, "some"), ["3"], "those for the server")
    equal(payloads(client, "all"), ["from the client"], "once")
    fired = server.cli("event", "-name=cli", "hello").ok()
    contains(fired.out, "Event ID: ", "the command")
    until("the event of the command",
          lambda: payloads(client, "cli") == ["hello"])


@test("the last 256 events are kept, and one that is too long is refused")
def _(binary, home):
    node = Node(binary).start()
    for number in range(300):
        node.put(f"/v1/event/fire/e{number}")
    names = [each["Name"] for each in node.http(
        "GET", "/v1/event/list").json()]
    equal(names, [f"e{number}" for number in range(44, 300)], "the last")
    refused = node.http("PUT", "/v1/event/fire/long", b"x" * 513)
    equal(refused.status, 413)
    contains(refused.text, "exceeds configured limit of 512 bytes")


@test("coordinates of all nodes are known, sorted by and estimated from")
def _(binary, home):
    server, client = pair(binary, home)
    until("both coordinates", lambda: [each["Node"] for each in client.http(
        "GET", "/v1/coordinate/nodes").json()] == ["c1", "s1"], 90)
    for node in "c1", "s1":
        nearest = client.http("GET", f"/v1/catalog/nodes?near={node}").json()
        equal(nearest[0]["Node"], node, "nothing is nearer than oneself")
    own = client.http("GET", "/v1/catalog/nodes?near=_agent").json()
    equal(own[0]["Node"], "c1", "the agent's own node")
    contains(client.cli("rtt", "s1").ok().out, "Estimated s1 <-> c1 rtt: ")
    places = client.http("GET", "/v1/coordinate/datacenters").json()
    equal([each["Node"] for each in places[0]["Coordinates"]], ["s1"])


@test("a coordinate that is put is kept over a restart")
def _(binary, home):
    node = Node(binary, "-server", "-bootstrap", "-node=s1",
                data_dir=home / "s1").start()
    node.put("/v1/catalog/register", b'{"Node": "n", "Address": "10.0.0.9"}')
    place = {"Vec": [0.5] + [0] * 7, "Error": 1.5, "Adjustment": -0.25,
             "Height": 1e-5}
    node.put("/v1/coordinate/update",
             json.dumps({"Node": "n", "Coord": place}).encode())

    def kept():
        answer = node.http("GET", "/v1/coordinate/node/n")
        return answer.status == 200 and answer.json()[0]["Coord"] == place
    until("the coordinate", kept)
    node.restart()
    check(kept(), "the coordinate after a restart")


@test("an agent that was killed finds its cluster without being told where")
def _(binary, home):
    server, client = pair(binary, home)
    until("the file of members", (home / "c1/serf/members").exists)
    client.kill()
    client.flags = [each for each in client.flags
                    if not each.startswith("-retry-join")]
    client.start()
    until("the client is back", lambda: alive(client) == {"s1", "c1"})
    # After a leave it joins nobody, unless `rejoin_after_leave` is set.
    equal(client.stop(signal.SIGINT, 60), 0, "the exit code of a leave")
    client.launch()
    until("the client alone", lambda: is_up(client))
    equal(alive(client), {"c1"}, "the members of who stays away")
    client.put(f"/v1/agent/join/{server.address}")
    until("both are members", lambda: alive(client) == {"s1", "c1"})
    client.define("more", {"rejoin_after_leave": True})
    equal(client.stop(signal.SIGINT, 60), 0, "the exit code of a leave")
    client.start()
    until("the client is back", lambda: alive(server) == {"s1", "c1"})


@test("an agent that is leaving does not put its node back into the catalogue")
def stays_away(binary, home):
    cluster = Cluster(binary, home, config={
        "leave_on_terminate": True, "performance": {"leave_drain_time": "3s"}})
    leader = cluster.leader()
    leaver = cluster.others(leader)[0]
    name = leaver.get("/v1/agent/self")["Config"]["NodeName"]
    until("it is alive in the catalogue",
          lambda: leader.get(f"/v1/health/node/{name}"))
    leaver.send(signal.SIGTERM)
    until("it is taken out", lambda: not leader.get(f"/v1/health/node/{name}"))
    leaver.put("/v1/agent/service/register", {"Name": "late"})
    equal(leaver.wait(60), 0, "the exit code of a leave")
    changes = leader.get("/v1/changes?kind=service")
    equal([one for one in changes if one["Name"] == f"{name}/late"], [])
    equal(leader.get(f"/v1/catalog/node/{name}"), None, "its node")


@test("a command runs at all agents that let it, and they tell how it went")
def _(binary, home):
    server, client = pair(binary, home, disable_remote_exec=False)
    server.until_check("serfHealth", "passing")
    done = server.cli("exec", "echo out; echo err >&2; exit 3")
    equal(done.code, 2, "the exit code")
    for name in "s1", "c1":
        for line in ("    %s: out", "    %s: err",
                     "==> %s: finished with exit code 3"):
            contains(done.out, line % name + "\n")
    contains(done.out, "2 / 2 node(s) completed / acknowledged\n")
    script = client.cli("exec", "-node=c1", "-",
                        stdin="#!/bin/sh\necho $0 | grep -c rexec\n").ok()
    contains(script.out, "    c1: 1\n")
    contains(script.out, "1 / 1 node(s) completed / acknowledged\n")
    # A command that is silent for a while has not ended.
    slow = server.cli("exec", "-wait=1s", "-node=s1",
                      "sleep 2.5; echo late").ok()
    contains(slow.out, "    s1: late\n")
    large = server.cli("exec", "-node=s1", "seq 3000").ok()
    contains(large.out, "    s1: 3000\n")
    equal(server.get("/v1/kv/?keys"), [], "what is left")


@test("by default nobody runs commands of others")
def _(binary, home):
    server, _ = pair(binary, home)
    done = server.cli("exec", "-wait=500ms", "echo x").ok()
    equal(done.out, "0 / 0 node(s) completed / acknowledged\n")


if __name__ == "__main__":
    main()
