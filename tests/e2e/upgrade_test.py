#!/usr/bin/env python3
"""A cluster of an earlier release is upgraded node by node while clients
write, and one node is taken back."""

import threading

from cluster import Cluster
from node import check, contains, main, Node, test, until

NEW_GATE = "release-0.7"


class Writer:
    """Writes keys through changing nodes and remembers what was promised."""

    def __init__(self, nodes):
        self.nodes = nodes
        self.promised = []
        self.over = threading.Event()
        self.thread = threading.Thread(target=self.write, daemon=True)
        self.thread.start()

    def write(self):
        count = 0
        while not self.over.wait(0.005):
            count += 1
            node = self.nodes[count % len(self.nodes)]
            try:
                answer = node.http("PUT", f"/v1/kv/w/{count}", b"x", seconds=5)
            except OSError:
                continue  # it is being upgraded
            if answer.body.strip() == b"true":
                self.promised.append(f"w/{count}")

    def end(self):
        self.over.set()
        self.thread.join(30)


def is_whole(node, writer, members):
    """Whether this node sees all members, takes writes and locks, and has all
    that was promised."""
    promised = set(writer.promised)
    try:
        seen = [one for one in node.get("/v1/agent/members")
                if one["Status"] == 1]
        session = node.put("/v1/session/create", {"Behavior": "delete"}).json()
        # A key of its own each time: a lock that was lost is held back.
        locked = node.put(f"/v1/kv/lock/{session['ID']}?acquire="
                          f"{session['ID']}", b"x").json()
        node.put(f"/v1/session/destroy/{session['ID']}")
        keys = node.get("/v1/kv/w/?keys&consistent")
        web = node.get("/v1/health/service/web?passing")
    except (OSError, AssertionError):
        return False
    return (len(seen) == members and locked and promised <= set(keys)
            and len(web) == 1)


@test("a cluster is upgraded under writes, and one node is taken back")
def upgrade(binary, home, released):
    servers = Cluster(released, home).nodes
    client = Node(released, "-node=client", data_dir=home / "client",
                  *(f"-retry-join={one.address}" for one in servers)).start()
    client.put("/v1/agent/service/register", {"Name": "web"})
    nodes = [*servers, client]
    writer = Writer(servers)

    def settle(step):
        until(f"a whole cluster after {step}",
              lambda: all(is_whole(one, writer, len(nodes)) for one in nodes),
              seconds=45)

    def switch(node, to):
        node.stop()
        node.binary = to
        node.start()
        settle(f"{node.address} runs {to}")

    def gate():
        """The row of the gate that the earlier release lacks."""
        rows = nodes[2].cli("operator", "features").ok().out.splitlines()
        return next(row for row in rows if row.startswith(NEW_GATE))

    settle("the start")
    for node in [nodes[2], nodes[1]]:
        switch(node, binary)
    contains(gate(), "no: an earlier release runs on s0")
    contains(nodes[1].cli("doctor").out, "Servers with an older release")
    for node in [nodes[0], client]:
        switch(node, binary)
    # All know it, and for a day each may still go back.
    until("the day has begun", lambda: "  from 2" in gate())
    switch(nodes[1], released)
    contains(gate(), "no: an earlier release runs on s1")
    switch(nodes[1], binary)
    # An operator who will not go back need not wait.
    client.cli("operator", "autopilot", "set-config",
               "-disable-upgrade-migration=true").ok()
    until("the gate is open", lambda: "  since 2" in gate())
    settle("the gate has opened")
    writer.end()
    check(len(writer.promised) > 100, "hardly any write was promised")


main()
