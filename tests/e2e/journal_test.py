#!/usr/bin/env python3
"""The journal of changes: who changed what and when, the versions of keys, and
clients that follow both without missing a change."""

import base64
import http.client
import json
import threading

from cluster import Cluster, is_value
from node import check, contains, equal, main, Node, test, until


def changes(node, query="", **headers):
    answer = node.http("GET", f"/v1/changes?{query}", headers=headers or None)
    return answer.ok().json()


def value_of(record):
    return record and base64.b64decode(record["Value"] or "").decode()


class Events:
    """Server-sent events of an agent, read in a thread of their own."""

    def __init__(self, node, query, last_id=None):
        self.seen = []
        self.last_id = last_id
        self.connection = http.client.HTTPConnection(node.address, 8500,
                                                     timeout=60)
        headers = {"Accept": "text/event-stream"}
        if last_id:
            headers["Last-Event-ID"] = last_id
        self.connection.request("GET", f"/v1/changes?{query}",
                                headers=headers)
        self.answer = self.connection.getresponse()
        equal(self.answer.getheader("Content-Type"), "text/event-stream")
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        kind = None
        try:
            for line in self.answer:
                name, _, value = line.decode().rstrip("\n").partition(": ")
                if name == "id":
                    self.last_id = value
                elif name == "event":
                    kind = value
                elif name == "data" and kind == "change":
                    self.seen.append(json.loads(value))
        except (OSError, ValueError, http.client.HTTPException,
                AttributeError):
            pass  # the agent or this test has ended the stream

    def names(self):
        return [each["Name"] for each in self.seen]


@test("a change tells what was there before, what is now, when and by whom")
def _(binary, home):
    node = Node(binary, "-node=n1").start()
    node.put("/v1/kv/app/x", b"one")
    index = node.http("GET", "/v1/kv/app/x").index
    node.put("/v1/kv/app/x", b"two")
    node.http("DELETE", "/v1/kv/app/x").ok()
    node.put("/v1/catalog/register",
             b'{"Node": "m", "Address": "10.0.0.1", "Service":'
             b' {"Service": "web", "Port": 80}}')
    found = changes(node, f"since={index}&prefix=app/")
    equal([each["Action"] for each in found], ["update", "delete"])
    first = found[0]
    equal((value_of(first["Before"]), value_of(first["After"])),
          ("one", "two"))
    equal(first["By"]["Node"], "n1")
    equal(first["By"]["Address"], "127.0.0.1")
    contains(first["Time"], "T", "a time")
    equal([each["Name"] for each in changes(node, "service=web")],
          ["m/web"])
    history = node.http("GET", "/v1/kv/app/x?history").json()
    equal([value_of(each["After"]) for each in history], ["one", "two", None])
    equal(node.http("GET", f"/v1/kv/app/x?raw&at={index}").body, b"one")
    equal(node.http("GET", "/v1/changes?kind=nonsense").status, 400)
    equal(node.http("GET", "/v1/changes?since=yesterday").status, 400)


@test("a client that waits is told as soon as what it follows changes")
def _(binary, home):
    node = Node(binary).start()
    node.put("/v1/kv/a", b"1")
    index = node.http("GET", "/v1/changes").index
    told = []
    waits = threading.Thread(target=lambda: told.extend(
        changes(node, f"since={index}&prefix=b&wait=60s")))
    waits.start()
    node.put("/v1/kv/a", b"2")
    node.put("/v1/kv/b", b"1")
    waits.join(20)
    equal([each["Name"] for each in told], ["b"])


@test("a stream of events goes on where it was, at another server, too")
def _(binary, home):
    cluster = Cluster(binary, home)
    first, second = cluster.others(cluster.leader())
    events = Events(first, "prefix=k")
    until("the stream has begun", lambda: events.last_id)
    for number in range(20):
        first.put(f"/v1/kv/k{number:03}", b"x")
    until("ten are told", lambda: len(events.seen) >= 10)
    events.connection.sock.close()
    first.kill()
    for number in range(20, 40):
        second.put(f"/v1/kv/k{number:03}", b"x")
    again = Events(second, "prefix=k", events.last_id)
    until("all are told", lambda: len(events.seen) + len(again.seen) >= 40)
    equal(events.names() + again.names(),
          [f"k{number:03}" for number in range(40)])


@test("the journal outlives restarts and is the same on every server")
def _(binary, home):
    cluster = Cluster(binary, home,
                      config={"raft_snapshot_threshold": 30,
                              "raft_snapshot_interval": "1s"})
    leader = cluster.leader()
    for number in range(100):
        leader.put(f"/v1/kv/k{number % 7}", str(number).encode())
    wanted = changes(leader, "kind=key")
    equal(len(wanted), 100)
    for one in cluster.nodes:
        one.stop()
    for one in cluster.nodes:
        one.launch()
    for one in cluster.nodes:
        until("a server is back", one.is_ready)
        until("it has the last write",
              lambda one=one: is_value(one, "k1", b"99"))
        equal(changes(one, "kind=key&stale"), wanted)


@test("a token is told of what it may read, and names its writes")
def _(binary, home):
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"master": "root"}}}).start()
    until("access control is there", lambda: node.http(
        "GET", "/v1/acl/tokens", headers={"X-Consul-Token": "root"}
    ).status == 200)
    root = {"X-Consul-Token": "root"}
    rules = {"Name": "a", "Rules": 'key_prefix "a/" { policy = "write" }'}
    node.http("PUT", "/v1/acl/policy", json.dumps(rules), root).ok()
    token = node.http("PUT", "/v1/acl/token", json.dumps(
        {"Policies": [{"Name": "a"}]}), root).ok().json()
    own = {"X-Consul-Token": token["SecretID"]}
    node.http("PUT", "/v1/kv/a/x", "1", own).ok()
    node.http("PUT", "/v1/kv/b", "1", root).ok()
    seen = node.http("GET", "/v1/changes", headers=own).ok().json()
    equal([each["Name"] for each in seen], ["a/x"])
    equal(seen[0]["By"]["AccessorID"], token["AccessorID"])
    every = node.http("GET", "/v1/changes", headers=root).ok().text
    check(token["SecretID"] not in every, "a secret is in the journal")
    equal(node.http("GET", "/v1/changes").ok().json(), [])


@test("a client agent passes the journal on, with the client's address")
def _(binary, home):
    server = Node(binary, "-server", "-bootstrap", "-node=s1",
                  data_dir=home / "s").start()
    client = Node(binary, "-node=c1", f"-retry-join={server.address}",
                  data_dir=home / "c").start()
    until("it knows its server", lambda: client.http(
        "PUT", "/v1/kv/x", "1").status == 200)
    events = Events(client, "prefix=")
    until("the stream has begun", lambda: events.last_id)
    client.put("/v1/kv/y", b"1")
    until("the client's client is told", lambda: "y" in events.names())
    by = events.seen[-1]["By"]
    equal((by["Node"], by["Address"]), ("c1", "127.0.0.1"))


@test("without a journal, whoever asks for it is told why")
def _(binary, home):
    node = Node(binary, config={"journal": {"enabled": False}}).start()
    node.put("/v1/kv/x", b"1")
    answer = node.http("GET", "/v1/changes")
    equal(answer.status, 410)
    contains(answer.text, "journal.enabled")
    equal(node.get("/v1/kv/?recurse&delta&index=1")["Complete"], True)


@test("a journal that is switched off later is forgotten")
def _(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home).start()
    node.put("/v1/kv/x", b"1")
    equal(len(changes(node, "kind=key")), 1)
    node.define("off", {"journal": {"enabled": False}})
    node.restart()
    node.put("/v1/agent/service/register", {"Name": "web"})
    until("it has ended", lambda: node.http("GET", "/v1/changes").status == 410)


@test("elections and Raft's members are in the journal")
def _(binary, home):
    cluster = Cluster(binary, home)
    old = cluster.leader()
    name = old.get("/v1/agent/self")["Config"]["NodeName"]
    until("the first leader", lambda: [
        one["Name"] for one in changes(old, "kind=leader&last=1")] == [name])
    old.kill()
    new = cluster.leader(cluster.others(old))
    until("it has failed", lambda: "failed" in new.cli("members").out)
    new.cli("force-leave", name).ok()
    until("it has left", lambda: [
        one for one in changes(new, f"kind=server&node={name}")
        if one["Action"] == "delete"], 60)
    last = changes(new, "kind=leader&since=15m")[-1]
    equal(last["After"]["Address"], f"{new.address}:8300")
    check(last["After"]["Term"] > last["Before"]["Term"], "a later term")
    contains(new.cli("changes", "-kind=leader").ok().out,
             f", previous leader {name}")


@test("streams of one address go on where each was, also after a snapshot")
def _(binary, home):
    node = Node(binary).start()
    indexes = []
    for name in "cba":
        node.put(f"/v1/kv/{name}", b"1")
        indexes.append(str(node.http("GET", f"/v1/kv/{name}").index))
    query = "kind=key&snapshot=true"
    for _ in range(6):  # until the answer is kept
        equal(len(changes(node, query)), 3)
    streams = [Events(node, query, last) for last in (None, *indexes) * 3]
    node.put("/v1/kv/z", b"1")
    until("all are told", lambda: all("z" in one.names() for one in streams))
    equal(["".join(one.names()) for one in streams],
          ["abcz", "baz", "az", "z"] * 3)
    equal(node.http("GET", "/v1/changes?since=9999&wait=60s").status, 410,
          "an index of another cluster")


@test("delta tells only the keys and the instances that changed")
def _(binary, home):
    node = Node(binary).start()
    for name in "abc":
        node.put(f"/v1/kv/app/{name}", b"1")
        node.put("/v1/agent/service/register", {
            "Name": "web", "ID": name,
            "Check": {"CheckID": name, "TTL": "1h", "Status": "passing"}})

    def after(path, change):
        first = node.http("GET", path).ok()
        equal((first.json()["Complete"], len(first.json()["Changed"])),
              (True, 3))
        told = []
        waits = threading.Thread(target=lambda: told.append(
            node.get(f"{path}&index={first.index}")))
        waits.start()
        node.put("/v1/kv/other", str(first.index))
        change()
        waits.join(20)
        equal(told[0]["Complete"], False)
        return told[0]["Changed"], told[0]["Removed"]

    changed, removed = after("/v1/kv/app/?recurse&delta", lambda: node.put(
        "/v1/txn", [{"KV": {"Verb": "delete", "Key": "app/a"}},
                    {"KV": {"Verb": "set", "Key": "app/b", "Value": "Mg=="}}]))
    equal(([value_of(one) for one in changed], removed), (["2"], ["app/a"]))
    changed, removed = after("/v1/health/service/web?passing&delta",
                             lambda: node.put("/v1/agent/check/fail/b"))
    equal((changed, [one["ServiceID"] for one in removed]), ([], ["b"]))
    changed, removed = after("/v1/health/service/web?delta",
                             lambda: node.put("/v1/agent/check/warn/c"))
    equal(([one["Service"]["ID"] for one in changed], removed), (["c"], []))
    equal(node.http("GET", "/v1/kv/app/b?delta").status, 400)


main()
