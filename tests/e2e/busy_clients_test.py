#!/usr/bin/env python3
"""Finding the busiest clients, limiting them, and sharing rates fairly."""

import concurrent.futures
import time
import uuid

from acl_setup import ACL
from busy_clients import Token, operator, row_of, statuses, usage
from cluster import Cluster
from jwt_issuer import AS_ROOT, ROOT, start_with_acls
from node import Node, check, contains, equal, main, random_address, test, until

KEY = "/v1/kv/app/key"
SERVFAIL = 2
SETTINGS = {"acl": ACL, "autopilot": {"server_stabilization_time": "100ms"}}


def start_server(binary, home, **settings):
    node = start_with_acls(binary, "-server", "-bootstrap", "-node=server",
                           settings=SETTINGS | settings, data_dir=home / "s")
    node.put(KEY, "value", headers=AS_ROOT)
    return node


def start_agent(binary, home, server, **settings):
    node = Node(binary, "-node=web", f"-retry-join={server.address}",
                config={"acl": ACL} | settings, data_dir=home / "web").start()
    until("the agent is in the catalog",
          lambda: server.get("/v1/health/node/web", headers=AS_ROOT))
    return node


def invented():
    return {"X-Consul-Token": str(uuid.uuid4())}


def concurrent_statuses(*reads):
    """Each rejection takes a second. A read has a node, headers and a host."""
    with concurrent.futures.ThreadPoolExecutor(len(reads)) as pool:
        return list(pool.map(
            lambda read: statuses(read[0], KEY, 1, *read[1:])[0], reads))


@test("every request counts once, also if a client agent serves it")
def counts(binary, home):
    server = start_server(binary, home)
    agent = start_agent(binary, home, server)
    app, host = Token(server, "app"), random_address()
    # After a later policy, the agent would repeat a query to check its token.
    local = Token(server, "local")
    statuses(server, f"{KEY}?raw", 30, app.headers, host)
    statuses(server, f"{KEY}?raw&index=1", 4, app.headers, host)
    statuses(agent, f"{KEY}?raw", 20, app.headers)
    for _ in range(9):
        equal(statuses(server, KEY, 1, invented(), host), [403])
        agent.dns("web.node.consul", over_tcp=True)
    server.dns("web.node.consul", over_tcp=True)
    row = row_of(agent, "app")
    equal([row[field] for field in ("AccessorID", "Requests", "Watches",
                                    "Bytes")], [app.accessor, 54, 4, 54 * 5])
    check(row["CPUNanoseconds"] > 0, "the token has used no CPU time")
    equal(row_of(server, host)["Requests"], 9, "invented tokens")
    equal(row_of(server, host, "Hosts")["Requests"], 43)
    equal(row_of(server, "server")["DNSQueries"], 1)

    statuses(agent, "/v1/agent/services", 250, local.headers)
    until("the agent's report",
          lambda: row_of(server, "local").get("Requests", 0) >= 100, 60, 0.5)
    equal(row_of(server, "app")["Requests"], 54)
    equal(row_of(server, "web")["DNSQueries"], 9)


@test("the lists show no secret, and only what the reader may see")
def visibility(binary, home):
    server = start_server(binary, home)
    app = Token(server, "pay\x1b[2Jroll")
    server.put("/v1/kv/hidden/big", "x" * 50_000, headers=app.headers)
    server.put("/v1/catalog/register", {
        "Node": "n", "Address": "127.0.0.9", "Service": {"Service": "hidden"}},
        headers=app.headers)
    text = operator(server, "clients").ok().out
    for part in app.accessor, r"pay\x1b[2Jroll", "\nhidden/ ", "\nhidden ":
        contains(text, part)
    check(app.secret not in text and ROOT not in text, "a secret is listed")
    reader = Token(server, "reader",
                   'operator = "read" key_prefix "app/" { policy = "read" }')
    result = server.cli("operator", "clients", f"-token={reader.secret}").ok()
    contains(result.out, app.accessor)
    contains(result.out, "\napp/ ")
    contains(result.err, "ACLs may hide")
    for part in "roll", "hidden", "server":
        check(part not in result.out, f"the reader sees {part}")


@test("a host's limit spares sessions, health updates and management tokens")
def host_limit(binary, home):
    server = start_server(binary, home)
    agent = start_agent(binary, home, server)
    app, host = Token(server, "app"), random_address()
    session = agent.put("/v1/session/create", {"TTL": "1h"},
                        headers=app.headers).json()["ID"]
    agent.put(f"{KEY}?ttl=1h", "value", headers=app.headers)
    for name in "WEB", host:
        operator(agent, "rate-limit set", f"-host={name}", "-rate=0").ok()
    began = time.monotonic()
    equal(concurrent_statuses(
        (agent, app.headers), (agent, invented()), (server, invented(), host),
        (agent, AS_ROOT), (server, AS_ROOT, host), (server, app.headers)),
        [429, 429, 429, 200, 200, 200])
    check(time.monotonic() - began > 0.9, "the rejections were not delayed")
    equal(agent.dns("web.node.consul", over_tcp=True).code, SERVFAIL)
    equal(row_of(server, "app")["Rejections"], 1)
    agent.put(f"{KEY}?renew", headers=app.headers)
    agent.get("/v1/status/leader")
    agent.put(f"/v1/session/renew/{session}", headers=app.headers)
    agent.put(f"/v1/session/destroy/{session}", headers=app.headers)
    agent.put("/v1/agent/service/register",
              {"Name": "api", "Check": {"TTL": "1h"}}, headers=app.headers)
    agent.put("/v1/agent/check/pass/service:api", headers=app.headers)
    until("the health update arrives", lambda: server.get(
        "/v1/health/service/api?passing", headers=AS_ROOT))
    contains(server.cli("doctor", f"-token={ROOT}").out, "rate of 2 clients")
    operator(agent, "rate-limit delete", "-host=web").ok()
    agent.get(KEY, headers=app.headers)
    history = server.cli("changes", f"-token={ROOT}").ok().out
    for part in "host/web", "created, 0/s for 1h0m0s", "deleted, 0/s":
        contains(history, part)


@test("a limit that would have no effect is rejected")
def mistakes(binary, home):
    server = start_server(binary, home)
    app = Token(server, "app")
    root = server.get("/v1/acl/token/self", headers=AS_ROOT)["AccessorID"]
    for flags, error in (
            (f"-accessor-id={root}", "acl:write"),
            (f"-accessor-id={app.secret}", "this is a secret ID"),
            (f"-accessor-id={uuid.uuid4()}", "no token"),
            ("-host=typo", "nor a node"), ("-host=127.0.0.1", "node name"),
            (f"{app.flag} -ttl=0s", "must be between"),
            (f"{app.flag} -host=server", "either")):
        result = operator(server, "rate-limit set", "-rate=1", *flags.split())
        equal(result.code, 1, flags)
        contains(result.err, error)
    contains(server.http("PUT", "/v1/operator/rate-limit/host/server",
                         {"TTL": "1h"}, AS_ROOT).text, "Rate is required")
    contains(server.http("PUT", "/v1/operator/rate-limit/host/server",
                         {"Rate": 1}, AS_ROOT).text, "TTL is required")
    contains(operator(server, "rate-limit delete", app.flag).err, "has none")
    contains(operator(server, "clients", "-sort=age").err, "must be one of")
    equal(usage(server)["Limits"], [])


@test("a token's limit holds on all servers, and expires after a failover")
def failover(binary, home):
    cluster = Cluster(binary, home, config=SETTINGS)
    leader = cluster.leader()
    survivors = cluster.others(leader)
    until("three voters", lambda: len(leader.get("/v1/status/peers")) == 3)
    app = Token(leader, "app")
    operator(survivors[0], "rate-limit set", app.flag, "-rate=0").ok()
    until("all servers have the limit",
          lambda: all(usage(node)["Limits"] for node in cluster.nodes))
    reads = [(node, app.headers) for node in cluster.nodes]
    equal(concurrent_statuses(*reads), [429] * 3)
    equal(row_of(survivors[0], "app")["Rejections"], 3)
    operator(leader, "rate-limit set", app.flag, "-rate=0", "-ttl=2s").ok()
    leader.kill()
    until("the limit expires", lambda: not usage(survivors[0])["Limits"],
          every=0.2)
    equal(statuses(survivors[0], KEY, 1, app.headers), [404])
    survivors[1].kill()
    until("no leader", lambda: not survivors[0].get("/v1/status/leader"))
    contains(operator(survivors[0], "clients").ok().err,
             f"({survivors[1].address}:8300) are missing")


@test("a flood does not use up a light client's share of a configured rate")
def fair_rates(binary, home):
    server = start_server(binary, home)
    agent = start_agent(binary, home, server)
    heavy, light = Token(server, "heavy"), Token(server, "light")
    for node, limits in (
            (agent, {"rpc_rate": 3, "rpc_max_burst": 100}),
            (server, {"request_limits": {"mode": "enforcing",
                                         "read_rate": 6}})):
        node.define("limits", {"limits": limits})
        node.put("/v1/agent/reload", headers=AS_ROOT)
        for _ in range(5):
            until("the flood is rejected", lambda node=node: statuses(
                node, KEY, 20, heavy.headers)[-1] == 429)
            equal(statuses(node, KEY, 1, light.headers), [200])


if __name__ == "__main__":
    main()
