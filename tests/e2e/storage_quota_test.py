#!/usr/bin/env python3
"""A full store rejects growth, and keeps the cluster working."""

import concurrent.futures
import os
import resource

from node import Node, check, contains, equal, main, test, text64, until

QUOTA = 1 << 20
SMALL = {"limits": {"storage_quota_bytes": QUOTA}}
TEXT = "x" * 20_000


def server(binary, home, **options):
    return Node(binary, "-server", "-bootstrap", "-node=s",
                data_dir=home / "s", **options).start()


def gauge(node, name):
    return next(item["Value"]
                for item in node.get("/v1/agent/metrics")["Gauges"]
                if item["Name"].endswith(f"state.quota.{name}"))


def accepts(node, path, body=None, method="PUT"):
    response = node.http(method, path, body)
    if response.status != 200:
        contains(response.text, "storage quota exceeded")
        equal(response.status, 503)
    return response.status == 200


def fill(node, sizes=(100_000, 5000, 1)):
    for size in sizes:
        check(not all(accepts(node, f"/v1/kv/fill/{size}/{i}", os.urandom(size))
                      for i in range(2000)), "no write was rejected")


def overfill(node):
    """No owner can use up the room of the others, so this lowers the quota."""
    for i in range(12):
        node.put(f"/v1/kv/fill/100000/{i}", TEXT * 5)
    node.define("quota", SMALL)
    node.restart()


@test("every kind of growth is rejected until data is deleted")
def growth(binary, home):
    node = server(binary, home)
    node.put("/v1/session/create")
    writes = [
        ("/v1/kv/fill/100000/0", TEXT * 6),
        ("/v1/txn", [{"KV": {"Verb": "set", "Key": "t",
                             "Value": text64(TEXT * 4)}}]),
        ("/v1/catalog/register", {"Node": "n", "Address": "127.0.0.9"}),
        ("/v1/session/create", {"Name": TEXT}),
        ("/v1/config", {"Kind": "service-defaults", "Name": "web"}),
        ("/v1/query", {"Name": "q", "Service": {"Service": "web"}}, "POST")]
    overfill(node)
    equal([write[0] for write in writes if accepts(node, *write)], [])
    until("doctor's findings", lambda: all(
        text in node.cli("doctor").out
        for text in ("75% of the quota", "quota rejects writes",
                     'keys under "fill/*/"', "kv delete -recurse")))
    contains(node.cli("operator", "clients").out, 'sessions named "" on node')
    node.http("DELETE", "/v1/kv/fill?recurse").ok()
    equal([write[0] for write in writes if not accepts(node, *write)], [])
    until("no finding", lambda: "quota" not in node.cli("doctor").out)
    for text in "quota rejects writes", "quota accepts writes again":
        until(text, lambda text=text: text in node.log())


@test("a full store accepts a bounded number of denials")
def denials(binary, home):
    node = server(binary, home, config={"connect": {"enabled": True}})
    exact = "/v1/connect/intentions/exact?destination=db&source="
    entry = {"Kind": "service-intentions", "Name": "api"}
    overfill(node)
    for action in "allow", "deny":
        rule = {"Action": action, "Description": "x" * 500}
        equal([accepts(node, exact + "web", rule),
               accepts(node, "/v1/connect/intentions", rule | {
                   "SourceName": "a", "DestinationName": "b"}, "POST"),
               accepts(node, "/v1/config",
                       entry | {"Sources": [rule | {"Name": "b"}]})],
              [action == "deny"] * 3)
    check(not all(accepts(node, f"{exact}s{i}", rule) for i in range(500)),
          "the reserve is unlimited")


@test("a large health update is truncated to fit into a full store")
def large_update(binary, home):
    node = server(binary, home)

    def register(status, output):
        node.put("/v1/catalog/register", {
            "Node": "n", "Address": "127.0.0.9", "Checks": [
                {"Name": f"c{i}", "Status": status, "Output": output}
                for i in range(30)]})

    register("passing", "")
    overfill(node)
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(register, ["critical"] * 8, ["x" * 4000] * 8))
    equal({(item["Status"], len(item["Output"]))
           for item in node.get("/v1/health/node/n")}, {("critical", 256)})


@test("health, locks, deploys and membership work beside leaks")
def upkeep(binary, home):
    node = server(binary, home, config=SMALL)

    def join(name):
        agent = Node(binary, f"-node={name}", f"-retry-join={node.address}",
                     data_dir=home / name).start()
        until("a member", lambda: node.get(f"/v1/health/node/{name}"))
        return agent

    client = join("first")
    client.put("/v1/agent/service/register",
               {"Name": "web", "Check": {"TTL": "10m"}})
    until("the service", lambda: node.get("/v1/health/checks/web"))
    fill(client)
    sessions = [client.put("/v1/session/create").json()["ID"] for _ in "ab"]
    client.put(f"/v1/kv/lock?acquire={sessions[0]}")
    for name in "x" * 6000, "y" * 500:
        check(not all(accepts(node, "/v1/session/create", {"Name": name})
                      for _ in range(100)), "the reserve is unlimited")
    client.put("/v1/agent/service/register", {"Name": "new"})
    client.put("/v1/agent/check/update/service:web",
               {"Status": "passing", "Output": "x" * 4000})
    until("the new status", lambda: node.get("/v1/health/service/web?passing"))
    until("the new service", lambda: node.get("/v1/catalog/service/new"))
    client.put(f"/v1/session/renew/{sessions[0]}")
    for step in f"release={sessions[0]}", f"acquire={sessions[1]}":
        check(client.put(f"/v1/kv/lock?{step}", "holder").json(), step)
    join("second")
    node.put("/v1/snapshot", node.http("GET", "/v1/snapshot").ok().body)


@test("a follower's lower quota limits concurrent writers")
def follower(binary, home):
    leader = server(binary, home)
    small = Node(binary, "-server", "-node=small", config=SMALL,
                 data_dir=home / "small")
    small.flags.append(f"-retry-join={leader.address}")
    until("Autopilot's settings", lambda: leader.cli(
        "operator", "autopilot", "set-config",
        "-server-stabilization-time=0s").code == 0)
    small.start()

    def is_limited():
        fits = all(accepts(leader, f"/v1/kv/{i}", TEXT * 20) for i in range(3))
        leader.http("DELETE", "/v1/kv/?recurse").ok()
        return not fits

    until("the follower's quota", is_limited, every=0.5)
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        accepted = sum(pool.map(lambda i: accepts(
            (leader, small)[i % 2], f"/v1/kv/{i}", TEXT * 5), range(64)))
    check(0 < accepted <= 10, f"{accepted} writes were accepted")


@test("tombstones give way to new data")
def tombstones(binary, home):
    node = server(binary, home, config=SMALL)
    for i in range(200):
        path = f"/v1/kv/{i}{TEXT[:8000]}"
        until("space", lambda path=path: accepts(node, path))
        node.http("DELETE", path).ok()
    check(gauge(node, "used_bytes") <= QUOTA * 9 / 8, "the limit is exceeded")


@test("the names of deregistered mesh services give way to new data")
def mesh_names(binary, home):
    node = server(binary, home, config=SMALL)
    for i in range(60):
        until("space", lambda i=i: accepts(node, "/v1/catalog/register", {
            "Node": "n", "Address": "127.0.0.9", "Service": {
                "ID": "a", "Service": f"{i}{TEXT}",
                "Connect": {"Native": True}}}))
        node.put("/v1/catalog/deregister", {"Node": "n"})


@test("data above the quota opens, and can be restored as a whole")
def above(binary, home):
    node = server(binary, home)
    for i in range(8):
        node.put(f"/v1/kv/big/{i}", TEXT * 20)
    node.define("settings", SMALL)
    node.restart()
    equal(len(node.get("/v1/kv/big?keys")), 8)
    check(not accepts(node, "/v1/kv/new"), "the data has grown")
    node.put("/v1/kv/big/0", "y" * 400_000)
    node.put("/v1/session/create")
    archive = node.http("GET", "/v1/snapshot").ok().body
    node.http("DELETE", "/v1/kv/big?recurse").ok()
    check(not accepts(node, "/v1/snapshot/part?only=kv", archive), "a part")
    node.put("/v1/snapshot", archive)
    until("a session", lambda: accepts(node, "/v1/session/create"))


@test("a full server restarts, saves and restores under its memory limit",
      extended=True)
def default_quota(binary, home):
    node = server(binary, home, limits=[(resource.RLIMIT_DATA, 768 << 20)])
    equal(gauge(node, "limit_bytes"), 128 << 20)
    fill(node, [500_000])
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        statuses = set(pool.map(lambda i: node.http(
            "PUT", f"/v1/kv/fill/500000/{i % 250}",
            os.urandom(500_000)).status, range(1500)))
    equal(statuses - {429, 503}, {200})
    fill(node.restart(), [500_000])
    archive = node.http("GET", "/v1/snapshot", seconds=120).ok().body
    node.http("PUT", "/v1/snapshot", archive, seconds=120).ok()
    node.http("DELETE", "/v1/kv/fill?recurse").ok()
    node.check_alive()


@test("a snapshot that cannot fit into memory is rejected", extended=True)
def oversized(binary, home):
    source = server(binary, home / "source")
    node = server(binary, home, limits=[(resource.RLIMIT_DATA, 512 << 20)])
    for i in range(400):
        source.put(f"/v1/kv/{i}", os.urandom(500_000))
    archive = source.http("GET", "/v1/snapshot", seconds=120).ok().body
    contains(node.http("PUT", "/v1/snapshot", archive, seconds=120).text,
             "MiB of memory")
    node.check_alive()


if __name__ == "__main__":
    main()
