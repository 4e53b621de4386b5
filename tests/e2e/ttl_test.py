#!/usr/bin/env python3
"""Keys that end by themselves: in time, after the loss of the leader, after a
restart, with access control, by way of a client agent and on the command line;
sessions that end exactly, and the numbers that fence off former holders of a
lock.

A busy machine delays every expiry, so these tests check lower bounds and the
order of expiries. time_limits_test.cpp has the exact times, in virtual time."""

import datetime
import time

from cluster import Cluster, is_value
from node import Node, check, contains, equal, main, test, until

SETTINGS = {"acl": {"enabled": True, "default_policy": "deny"}}
# A TTL runs for this long before a restart or a failover. Afterwards a witness
# is created with a TTL that is WITNESS_LEAD seconds shorter. The witness
# expires last, unless the first TTL has wrongly begun anew.
HEAD_START = 5
WITNESS_LEAD = 2


def has(node, key):
    return node.http("GET", f"/v1/kv/{key}?stale").status == 200


def ends_after(node, key, began, seconds):
    """Checks that the key ends, and not before so long after `began`."""
    until(f"the end of {key}", lambda: not has(node, key), seconds + 20)
    took = time.monotonic() - began
    check(took >= seconds, f"{key} ended after {took:.2f} s of {seconds} s")


def wait_since(began, seconds):
    until(f"{seconds} s have passed",
          lambda: time.monotonic() > began + seconds)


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
    earliest = int(time.time())
    for key, ttl in ("short", 3), ("renewed", 12), ("kept", 12):
        equal(node.put(f"/v1/kv/{key}?ttl={ttl}s", "v").json(), True)
    latest = time.time()
    plain = node.http("PUT", "/v1/kv/plain", "v").ok()
    equal(plain.json(), True)
    check("ExpirationTime" not in record(node, "plain"), "a plain key ends")
    before = record(node, "renewed")
    equal(before["ExpirationTTL"], "12s")
    end = datetime.datetime.fromisoformat(before["ExpirationTime"][:19] + "Z")
    check(earliest - 1 <= end.timestamp() - 12 <= latest + 1,
          f"it ends at {end}")
    node.http("PUT", "/v1/kv/kept", "v").ok()
    # Who waits for a change hears of the end, and not of a renewal.
    wait_since(began, 1)
    renewed = time.monotonic()
    equal(node.http("PUT", "/v1/kv/renewed?renew").ok().json(), True)
    after = record(node, "renewed")
    check(after["ExpirationTime"] > before["ExpirationTime"], "no later end")
    equal(after["ModifyIndex"], before["ModifyIndex"])
    ends_after(node, "short", began, 3)
    answer = node.http("GET", f"/v1/kv/renewed?index={after['ModifyIndex']}"
                       "&wait=60s", seconds=40)
    equal(answer.status, 404, "what a waiting client is told")
    ends_after(node, "renewed", renewed, 12)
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
    written = time.monotonic()
    for number in range(100):
        node.http("PUT", "/v1/kv/other", str(number)).ok()
    until("a snapshot", lambda: list(
        (home / "data" / "raft" / "snapshots").glob("*.snapshot")))
    wait_since(written, HEAD_START)
    node.put("/v1/kv/over?ttl=1s", "v")
    node.restart()
    node.put(f"/v1/kv/witness?ttl={12 - WITNESS_LEAD}s", "v")
    until("the end of what was over", lambda: not has(node, "over"))
    until("the end of either key",
          lambda: not has(node, "long") or not has(node, "witness"), 30)
    check(not has(node, "long"), "the restart gave the key more time")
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
    for key, ttl in (("short", 8), ("long", 12), ("renewed", 20)):
        equal(ask(client, "PUT", f"/v1/kv/app/{key}?ttl={ttl}s", "v",
                  token).ok().json(), True, f"a write of {key}")
    equal(ask(client, "PUT", "/v1/kv/app/short?renew").status, 403,
          "a renewal without a token")
    wait_since(time.monotonic(), HEAD_START)
    leader.kill()
    left = cluster.others(leader)
    cluster.leader(left)

    def write(path):
        """Returns the time before the attempt that succeeded."""
        def attempt():
            now = time.monotonic()
            return ask(client, "PUT", path, token=token).text == "true" and now
        return until(f"a write to {path}", attempt)

    def is_there(key):
        return ask(left[1], "GET", f"/v1/kv/app/{key}?stale",
                   token=token).status == 200

    def check_expiry(key, start, ttl):
        until(f"the end of {key}", lambda: not is_there(key), ttl + 20)
        took = time.monotonic() - start
        check(took > ttl - 0.5, f"{key} ended after {took:.2f} s of {ttl} s")

    renewed = write("/v1/kv/app/renewed?renew")
    write(f"/v1/kv/app/witness?ttl={12 - WITNESS_LEAD}s")
    check_expiry("short", began, 8)
    until("the end of either key",
          lambda: not is_there("long") or not is_there("witness"), 30)
    check(not is_there("long"), "the next leader gave the key more time")
    check_expiry("long", began, 12)
    check_expiry("renewed", renewed, 20)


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
    check(took >= 10, f"the session ended after {took:.2f} s")
    check(node.http("GET", f"/v1/session/info/{other}").json(),
          "the other session ended, too")


@test("a session that ends exactly does so under the next leader, too")
def _(binary, home):
    cluster = Cluster(binary, home, config={"session_ttl_min": "1s"})
    leader = cluster.leader()
    one, other = cluster.others(leader)

    def create(ttl):
        # Until the leader has put the node into the catalogue, it refuses.
        answer = one.http("PUT", "/v1/session/create",
                          {"TTL": f"{ttl}s", "ExactTTL": True})
        return answer.status == 200 and answer.json()["ID"]

    def exists(session):
        return one.get(f"/v1/session/info/{session}?stale")

    session = until("a session", lambda: create(10))
    renewed = time.monotonic()
    found = other.put(f"/v1/session/renew/{session}").json()
    equal(found[0]["ExactTTL"], True)
    wait_since(time.monotonic(), HEAD_START)
    leader.kill()
    cluster.leader(cluster.others(leader))
    witness = until("a witness", lambda: create(10 - WITNESS_LEAD))
    until("the end of either session",
          lambda: not exists(session) or not exists(witness), 30)
    check(not exists(session), "the next leader gave the session more time")
    took = time.monotonic() - renewed
    check(took > 9.5, f"it ended after {took:.2f} s")
    equal(other.http("PUT", f"/v1/session/renew/{session}").status, 404)


@test("the command line writes keys that end, and renews them")
def _(binary, home):
    node = Node(binary).start()

    def kv(*args):
        return node.cli("kv", *args)

    began = time.monotonic()
    equal(kv("put", "-ttl=10s", "a", "1").ok().out,
          "Success! Data written to: a\n")
    contains(kv("get", "-detailed", "a").ok().out, "ExpirationTime")
    equal(kv("put", "-renew", "a").ok().out, "Success! Renewed: a\n")
    check(is_value(node, "a", b"1"), "the renewal changed the value")
    ends_after(node, "a", began, 10)
    gone = kv("put", "-renew", "a")
    equal(gone.code, 1)
    contains(gone.out + gone.err, "has expired, does not exist or has no TTL")
    wrong = kv("put", "-ttl=4", "a", "1")
    equal(wrong.code, 1)
    contains(wrong.out + wrong.err, "Invalid ttl")


if __name__ == "__main__":
    main()
