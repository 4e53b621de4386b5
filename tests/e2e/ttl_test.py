#!/usr/bin/env python3
"""Keys that end by themselves: in time, after the loss of the leader, after a
restart, with access control, by way of a client agent and on the command line;
sessions that end exactly, and the numbers that fence off former holders of a
lock."""

import datetime
import time

from cluster import Cluster, is_value
from node import Node, check, contains, equal, main, test, until

SETTINGS = {"acl": {"enabled": True, "default_policy": "deny"}}
# How much later than its end a key may be seen on a busy machine.
LATE = 1.5


def has(node, key):
    return node.http("GET", f"/v1/kv/{key}?stale").status == 200


def ends_after(node, key, began, seconds):
    """Checks that the key ends so long after `began`, and not before."""
    until(f"the end of {key}", lambda: not has(node, key), seconds + 20)
    took = time.monotonic() - began
    check(seconds <= took < seconds + LATE,
          f"{key} ended after {took:.2f} s instead of {seconds} s")


def ask(node, method, path, body=None, token=""):
    return node.http(method, path, body, headers={"X-Consul-Token": token})


def make_token(node):
    """Returns a token that may write keys below "app/"."""
    def given():
        answer = node.http("PUT", "/v1/acl/bootstrap")
        return answer.json()["SecretID"] if answer.status == 200 else None
    root = until("the first token", given)
    policy = ask(node, "PUT", "/v1/acl/policy", {
        "Name": "app", "Rules": 'key_prefix "app/" { policy = "write" }'},
        root).ok().json()
    return ask(node, "PUT", "/v1/acl/token", {"Policies": [
        {"ID": policy["ID"]}]}, root).ok().json()["SecretID"]


def record(node, key):
    return node.http("GET", f"/v1/kv/{key}").ok().json()[0]


@test("a key ends in time, unless it is renewed or written without a time")
def _(binary, home):
    node = Node(binary, "-server", "-bootstrap-expect=1",
                data_dir=home / "data").start()
    began = time.monotonic()
    for key in ("short", "renewed", "kept", "restarted"):
        equal(node.http("PUT", f"/v1/kv/{key}?ttl=3s", "v").ok().json(), True)
    plain = node.http("PUT", "/v1/kv/plain", "v").ok()
    equal(plain.json(), True)
    check("ExpirationTime" not in record(node, "plain"), "a plain key ends")
    found = record(node, "short")
    equal(found["ExpirationTTL"], "3s")
    end = datetime.datetime.fromisoformat(found["ExpirationTime"][:19])
    now = datetime.datetime.now(datetime.timezone.utc).replace(tzinfo=None)
    check(abs((end - now).total_seconds() - 3) < 2, f"it ends at {end}")
    node.http("PUT", "/v1/kv/kept", "v").ok()
    before = record(node, "renewed")
    # Who waits for a change hears of the end, and not of a renewal.
    until("two seconds", lambda: time.monotonic() > began + 2)
    renewed = time.monotonic()
    equal(node.http("PUT", "/v1/kv/renewed?renew").ok().json(), True)
    after = record(node, "renewed")
    check(after["ExpirationTime"] > before["ExpirationTime"], "no later end")
    equal(after["ModifyIndex"], before["ModifyIndex"])
    ends_after(node, "short", began, 3)
    check(has(node, "renewed"), "a renewed key ended")
    answer = node.http("GET", f"/v1/kv/renewed?index={after['ModifyIndex']}"
                       "&wait=30s")
    equal(answer.status, 404, "what a waiting client is told")
    ends_after(node, "renewed", renewed, 3)
    equal(node.http("PUT", "/v1/kv/renewed?renew").ok().json(), False)
    check(has(node, "kept"), "a key ended that was written without a time")
    refusal = node.http("PUT", "/v1/kv/a?ttl=5", "v")
    equal(refusal.status, 400)
    contains(refusal.text, "missing unit")
    changes = node.http("GET", "/v1/changes?kind=key").ok().json()
    equal([one["Action"] for one in changes if one["Name"] == "short"],
          ["create", "delete"], "the changes that followers see")


@test("a restart gives no key more time, and neither does a snapshot")
def _(binary, home):
    node = Node(binary, "-server", "-bootstrap-expect=1", config={
        "raft_snapshot_threshold": 20, "raft_snapshot_interval": "1s",
        "raft_trailing_logs": 5}, data_dir=home / "data").start()
    began = time.monotonic()
    node.http("PUT", "/v1/kv/long?ttl=12s", "v").ok()
    node.http("PUT", "/v1/kv/over?ttl=1s", "v").ok()
    for number in range(100):
        node.http("PUT", "/v1/kv/other", str(number)).ok()
    until("a snapshot", lambda: list(
        (home / "data" / "raft" / "snapshots").glob("*.snapshot")))
    node.restart()
    until("the end of what was over", lambda: not has(node, "over"))
    check(has(node, "long"), "a key ended too early")
    ends_after(node, "long", began, 12)


@test("the next leader forgets no end, and gives no new time")
def _(binary, home):
    cluster = Cluster(binary, home, config=SETTINGS)
    leader = cluster.leader()
    token = make_token(leader)
    client = Node(binary, "-node=c1",
                  f"-retry-join={cluster.nodes[0].address}",
                  f"-retry-join={cluster.nodes[1].address}",
                  config=SETTINGS, data_dir=home / "c1").start()
    equal(ask(client, "PUT", "/v1/kv/other?ttl=5s", "v", token).status, 403,
          "a write beyond the token's rights")
    began = time.monotonic()
    for key, ttl in (("short", 6), ("long", 12), ("renewed", 8)):
        equal(ask(client, "PUT", f"/v1/kv/app/{key}?ttl={ttl}s", "v",
                  token).ok().json(), True, f"a write of {key}")
    equal(ask(client, "PUT", "/v1/kv/app/short?renew").status, 403,
          "a renewal without a token")
    leader.kill()
    left = cluster.others(leader)
    cluster.leader(left)
    renewed = until("a renewal", lambda: (
        ask(client, "PUT", "/v1/kv/app/renewed?renew", token=token).text
        == "true" and time.monotonic()))

    def is_there(key):
        return ask(left[1], "GET", f"/v1/kv/app/{key}?stale",
                   token=token).status == 200

    for key, start, ttl in (("short", began, 6), ("renewed", renewed, 8),
                            ("long", began, 12)):
        if time.monotonic() < start + ttl - 1:
            check(is_there(key), f"{key} ended too early")
        until(f"the end of {key}", lambda key=key: not is_there(key))
        took = time.monotonic() - start
        check(ttl - 0.5 < took < ttl + 2 * LATE,
              f"{key} ended after {took:.2f} s instead of {ttl} s")


@test("a session may end exactly, and who locks gets a number that only grows")
def _(binary, home):
    node = Node(binary).start()
    began = time.monotonic()
    made = node.http("PUT", "/v1/session/create",
                     {"TTL": "10s", "ExactTTL": True, "LockDelay": "0s"})
    session = made.ok().json()["ID"]
    other = node.http("PUT", "/v1/session/create",
                      {"TTL": "10s"}).ok().json()["ID"]
    found = {one["ID"]: one.get("ExactTTL") for one in
             node.http("GET", "/v1/session/list").ok().json()}
    equal(found, {session: True, other: None}, "which session ends exactly")
    fences = []
    for _ in range(3):
        got = node.http("PUT", f"/v1/kv/lock?acquire={session}", "me").ok()
        fences.append(int(got.headers["X-Praetor-Fence"]))
        # Consul's LockIndex begins anew with the key.
        equal(record(node, "lock")["LockIndex"], 1)
        equal(record(node, "lock")["ModifyIndex"], fences[-1])
        node.http("DELETE", "/v1/kv/lock").ok()
    equal(fences, sorted(set(fences)), "the fencing numbers")
    node.http("PUT", f"/v1/kv/lock?acquire={session}", "me").ok()
    refusal = node.http("PUT", f"/v1/kv/lock?acquire={other}", "me").ok()
    equal((refusal.json(), refusal.headers["X-Praetor-Fence"]), (False, None))
    until("the lock is free", lambda: "Session" not in record(node, "lock"))
    took = time.monotonic() - began
    check(10 <= took < 10 + LATE, f"the session ended after {took:.2f} s")
    check(node.http("GET", f"/v1/session/info/{other}").json(),
          "the other session ended, too")


@test("a session that ends exactly does so under the next leader, too")
def _(binary, home):
    cluster = Cluster(binary, home)
    leader = cluster.leader()
    one, other = cluster.others(leader)

    def made():
        # Until the leader has put the node into the catalogue, it refuses.
        answer = one.http("PUT", "/v1/session/create",
                          {"TTL": "10s", "ExactTTL": True})
        return answer.status == 200 and answer.json()["ID"]
    session = until("a session", made)
    renewed = time.monotonic()
    found = other.put(f"/v1/session/renew/{session}").json()
    equal(found[0]["ExactTTL"], True)
    leader.kill()
    cluster.leader(cluster.others(leader))
    until("its end", lambda: not one.get(f"/v1/session/info/{session}?stale"))
    took = time.monotonic() - renewed
    check(9.5 < took < 10 + 2 * LATE, f"it ended after {took:.2f} s")
    equal(other.http("PUT", f"/v1/session/renew/{session}").status, 404)


@test("the command line writes keys that end, and renews them")
def _(binary, home):
    node = Node(binary).start()

    def kv(*args):
        return node.cli("kv", *args)

    began = time.monotonic()
    equal(kv("put", "-ttl=4s", "a", "1").ok().out,
          "Success! Data written to: a\n")
    contains(kv("get", "-detailed", "a").ok().out, "ExpirationTime")
    equal(kv("put", "-renew", "a").ok().out, "Success! Renewed: a\n")
    check(is_value(node, "a", b"1"), "the renewal changed the value")
    until("its end", lambda: not has(node, "a"))
    check(time.monotonic() - began > 4, "it ended too early")
    gone = kv("put", "-renew", "a")
    equal(gone.code, 1)
    contains(gone.out + gone.err, "has expired, does not exist or has no TTL")
    wrong = kv("put", "-ttl=4", "a", "1")
    equal(wrong.code, 1)
    contains(wrong.out + wrong.err, "Invalid ttl")


if __name__ == "__main__":
    main()
