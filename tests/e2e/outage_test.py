#!/usr/bin/env python3
"""Client agents give their last answers while the servers are down, and notice
servers that return without their data."""

import concurrent.futures
import os
import shutil
import signal
import uuid

from acl_setup import AS_ROOT
from cluster import Cluster
from node import Node, check, contains, equal, main, test, until
from outage_setup import (
    ACL,
    ADDRESS,
    DB,
    NXDOMAIN,
    SERVFAIL,
    new_token,
    populate,
    relaunch,
    start_client,
    start_server,
    status,
)

# A request that waits for a server or a leader then exceeds every deadline.
NO_WAITING = {"rpc_hold_timeout": "10m"}


@test("stale reads and DNS outlive servers that are paused or dead")
def last_answers(binary, home):
    server = start_server(binary, home)
    client = start_client(binary, home, server, performance=NO_WAITING)
    client.get("/v1/catalog/service/db?stale&index=1")  # through a view
    paths = [f"{DB}?passing", "/v1/kv/mode?raw", "/v1/kv/absent?raw",
             "/v1/catalog/services?pretty"]
    before = {path: client.http("GET", path) for path in paths}
    before["/v1/catalog/service/db?"] = server.http(
        "GET", "/v1/catalog/service/db")
    client.dns("db.service.consul")
    client.dns("absent.service.consul")
    for which in signal.SIGSTOP, signal.SIGKILL:
        server.send(which)
        # The server still responds until one of its threads takes the signal.
        os.waitid(os.P_PID, server.process.pid,
                  os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        for path, wanted in before.items():
            found = client.http("GET", f"{path}&stale")
            equal((found.status, found.body, found.index),
                  (wanted.status, wanted.body, wanted.index), path)
            equal(found.headers["X-Consul-KnownLeader"], "false")
            contact = int(found.headers["X-Consul-LastContact"])
            check(abs(int(found.headers["Age"]) * 1000 - contact) <= 501,
                  "Age and LastContact differ")
        equal(client.dns("DB.service.consul", over_tcp=True).data("A"),
              [ADDRESS])
        equal(client.dns("absent.service.consul").code, NXDOMAIN)
    server.kill()


@test("what is unknown, too old, not stale or switched off fails")
def failures(binary, home):
    server = start_server(binary, home)
    client = start_client(binary, home, server, dns_config={"max_stale": "1ms"})
    plain = start_client(binary, home, server, "plain",
                         outage={"serve_stale": False})
    for agent in client, plain:
        agent.get(DB)
        agent.get("/v1/kv/mode")
        agent.dns("db.service.consul")
    server.kill()
    equal(status(client, f"{DB}?max_stale=1h"), 200)
    for path in (DB, f"{DB}?consistent", "/v1/health/service/other?stale",
                 "/v1/kv/mode?stale&max_stale=1ms",
                 f"{DB}?cached&max_stale=1ms"):
        equal(status(client, path), 500, path)
    equal(status(plain, f"{DB}?stale"), 500)
    for agent in client, plain:
        equal(agent.dns("db.service.consul").code, SERVFAIL)


@test("with use_cache, DNS gives its last answer beyond limits.rpc_rate")
def rate_limited(binary, home):
    client = start_client(binary, home, start_server(binary, home),
                          dns_config={"use_cache": True},
                          limits={"rpc_rate": 1, "rpc_max_burst": 500})
    for _ in range(1000):
        equal(client.dns("1.0.9.127.in-addr.arpa", "PTR").data("PTR"),
              ["db1.node.dc1.consul."])


@test("a stale blocking query waits through an outage")
def blocking(binary, home):
    server = start_server(binary, home)
    client = start_client(binary, home, server)
    index = client.http("GET", "/v1/kv/mode?raw").index
    path = f"/v1/kv/mode?raw&stale&index={index}"
    with concurrent.futures.ThreadPoolExecutor() as pool:
        watcher = pool.submit(client.http, "GET", f"{path}&client=patient")
        server.kill()
        equal(client.http("GET", f"{path}&wait=2s").text, "a-password")
        server.start().put("/v1/kv/mode", "changed")
        equal(watcher.result().text, "changed")


@test("answers and permissions survive a crash, and no secret is on disk")
def restart(binary, home):
    server = start_server(binary, home, acl=ACL)
    client = start_client(binary, home, server, acl=ACL)
    (_, app), (accessor, deleted) = new_token(server), new_token(server)
    for token in app, deleted:
        client.get(f"{DB}?cached", headers=token)
        client.get("/v1/agent/members", headers=token)
    server.http("DELETE", f"/v1/acl/token/{accessor}", headers=AS_ROOT).ok()
    equal(status(client, "/v1/catalog/nodes", deleted), 403)
    client.put("/v1/agent/service/register",
               {"Name": "db", "Check": {"TTL": "1h"}}, headers=app)
    client.get("/v1/kv/mode", headers=AS_ROOT)
    client.get("/v1/agent/connect/ca/leaf/db", headers=app)
    client.get(f"/v1/catalog/nodes?token={app['X-Consul-Token']}")
    client.dns("db1.node.consul")
    server.kill()
    file = home / "worker/last-answers"
    until("the answers are saved",
          lambda: file.exists() and b"db1\x04node" in file.read_bytes())
    for secret in app["X-Consul-Token"], "PRIVATE KEY", "/v1/kv/":
        check(secret.encode() not in file.read_bytes(), f"{secret} is on disk")
    equal(status(client, "/v1/agent/members", deleted), 403)
    equal(file.stat().st_mode & 0o77, 0)
    client.kill()
    client.flags.append(f"-join={server.address}")
    relaunch(client)
    for path in f"{DB}?cached", f"{DB}?stale", f"{DB}?stale&index=1":
        response = client.http("GET", path, headers=app).ok()
        contains(response.text, ADDRESS)
        equal(response.headers["X-Consul-KnownLeader"], "false", path)
        equal(status(client, path, deleted), 500)
    equal(client.dns("db1.node.consul").data("A"), [ADDRESS])
    equal(status(client, "/v1/kv/mode?stale", AS_ROOT), 500)
    for token, wanted in (app, 200), (deleted, 403):
        equal(client.http("PUT", "/v1/agent/check/pass/service:db",
                          headers=token).status, wanted)
    client.stop()
    file.write_bytes(file.read_bytes()[:-1])
    relaunch(client)
    contains(client.log(), "discarding the saved answers")
    equal(status(client, f"{DB}?stale", app), 500)


@test("one follower serves stale reads, DNS and the agents' own API")
def no_quorum(binary, home):
    cluster = Cluster(binary, home, config={
        "acl": ACL, "performance": {"rpc_hold_timeout": "3s"}})
    leader = cluster.leader()
    survivor = cluster.others(leader)[0]
    _, unused = new_token(leader)
    populate(survivor)
    survivor.get(DB, headers=unused)
    for server in cluster.others(survivor):
        server.kill()
    until("the leader is lost", lambda: not survivor.get("/v1/status/leader"))
    client = Node(binary, "-node=worker", f"-retry-join={survivor.address}",
                  config={"acl": ACL}, data_dir=home / "worker")
    relaunch(client)
    until("a stale read", lambda: status(client, f"{DB}?stale", unused) == 200)
    for agent in client, survivor:
        check(agent.get("/v1/agent/members", headers=unused), "no members")
        equal(agent.dns("db.service.consul").data("A"), [ADDRESS])
    equal(status(survivor, "/v1/kv/mode?stale", AS_ROOT), 200)
    equal(status(survivor, "/v1/kv/mode?stale&max_stale=1ms", AS_ROOT), 500)
    equal(status(survivor, f"{DB}?cached&max_stale=1ms", AS_ROOT), 500)
    client.put("/v1/agent/service/register", {"Name": "db"}, headers=unused)
    check("Syncing service" not in client.log(), "it waited for a leader")
    survivor.stop()
    relaunch(survivor)
    equal(status(survivor, "/v1/kv/mode?max_stale=700h", AS_ROOT), 500)
    leader.launch()
    until("the registration is synced", lambda: "worker" in client.http(
        "GET", DB, headers=AS_ROOT).text)


def replace_server(binary, home, **config):
    """Returns an empty server, an agent that accepts it and a strict one."""
    server = start_server(binary, home, **config)
    for number in range(50):
        server.put(f"/v1/kv/{number}")
    server.cli("snapshot", "save", str(home / "backup")).ok()
    lenient = start_client(binary, home, server)
    strict = start_client(binary, home, server, "strict",
                          outage={"reject_other_cluster": True})
    for agent in lenient, strict:
        agent.get(DB)
    server.kill()
    shutil.rmtree(home / "head")
    server.start()
    until("an empty result",
          lambda: lenient.http("GET", f"{DB}?stale").text == "[]")
    until("the rejection", lambda: contains(
        strict.http("GET", f"{DB}?stale").text, ADDRESS)
        or "different cluster" in strict.log())
    contains(strict.http("PUT", "/v1/kv/lost").text, "different cluster")
    lenient.until_log("different cluster")
    for agent in lenient, strict:
        until("the finding", lambda agent=agent:
              "cluster-confirmed" in agent.cli("doctor").out)
    return server, lenient, strict


@test("agents report an empty cluster until it is confirmed")
def confirmed(binary, home):
    server, lenient, strict = replace_server(binary, home)
    strict.stop()
    relaunch(strict)
    contains(strict.http("GET", f"{DB}?stale").text, ADDRESS)
    server.cli("kv", "put", "praetor/cluster-confirmed").ok()
    until("an empty result", lambda: strict.http("GET", DB).text == "[]")
    until("no finding",
          lambda: "different cluster" not in lenient.cli("doctor").out)


@test("a restore brings agents back, also if the server has kept its ID")
def restored(binary, home):
    server, *agents = replace_server(binary, home, node_id=str(uuid.uuid4()))
    server.cli("snapshot", "restore", str(home / "backup")).ok()
    for agent in agents:
        agent.until_log("restored or confirmed")
        equal(len(agent.get(DB)), 1)


@test("a token that an empty cluster has denied works right after the restore")
def restored_token(binary, home):
    acl = ACL | {"token_ttl": "1h"}
    server = start_server(binary, home, acl=acl)
    _, owner = new_token(server)
    for number in range(50):
        server.put(f"/v1/kv/{number}", headers=AS_ROOT)
    backup = server.http("GET", "/v1/snapshot", headers=AS_ROOT).body
    client = start_client(binary, home, server, acl=acl)
    client.get(DB, headers=AS_ROOT)
    server.kill()
    shutil.rmtree(home / "head")
    server.start()
    until("an empty result",
          lambda: client.http("GET", DB, headers=AS_ROOT).text == "[]")
    client.until_log("different cluster")
    equal(status(client, "/v1/agent/services", owner), 403)
    server.put("/v1/snapshot", backup, headers=AS_ROOT)
    equal(status(client, "/v1/agent/services", owner), 200)


if __name__ == "__main__":
    main()
