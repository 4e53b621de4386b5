#!/usr/bin/env python3
"""Tags that follow a check, on client agents with default-deny ACLs."""

import concurrent.futures
import contextlib
import shutil

from advisories import ROOT, acl_settings, grant, start_with_acls
from node import Node, Skipped, check, contains, equal, main, test, until
from redis_service import redis, start_redis
from ui_pages import look_at, see

REGISTER = "/v1/agent/service/register"
ROLE = {"CheckID": "role", "TTL": "10m", "TagsWhenPassing": ["primary"]}
DB = {"Name": "db", "Port": 6379, "Tags": ["eu"], "Check": ROLE}


def start_server(binary, home):
    root = start_with_acls(binary, "-server", "-bootstrap", "-node=server",
                           data_dir=home / "server")
    return root, root.with_rules(grant("service_prefix", "db"))


def client(binary, home, root, name):
    token = root.with_rules(grant("node", name)
                            + grant("node_prefix", "", "read")
                            + grant("service_prefix", "", "read")).token
    return Node(binary, f"-node={name}", f"-retry-join={root.node.address}",
                "-enable-local-script-checks", data_dir=home / name,
                config={"acl": acl_settings(agent=token, dns=token)})


def until_tags(root, tags, service="db"):
    until(f"{service} has the tags {tags}", lambda: [tags] == [
        entry["ServiceTags"]
        for entry in root.get(f"/v1/catalog/service/{service}")])


@test("primary.db.service.consul follows a Redis failover")
def redis_failover(binary, home):
    if not shutil.which("redis-server"):
        raise Skipped("redis-server is not installed")
    root, team = start_server(binary, home)
    first, second = (client(binary, home, root, name) for name in "ab")

    def resolves(name, *nodes):
        wanted = sorted(node.address for node in nodes)
        until(f"{name} is {wanted}",
              lambda: first.dns(f"{name}.service.consul").data("A") == wanted)

    with contextlib.ExitStack() as stack:
        primary = start_redis(stack, first, team.token)
        start_redis(stack, second, team.token)
        redis(second, "replicaof", first.address, "6379")
        first.start()
        second.start()
        resolves("db", first, second)
        resolves("primary.db", first)
        resolves("replica.db", second)
        redis(first, "set", "order", "1")
        until("replication", lambda: redis(second, "get", "order") == "1")
        snapshot = root.http("GET", "/v1/snapshot").ok().body

        primary.kill()
        redis(second, "replicaof", "no", "one")
        resolves("primary.db", second)
        resolves("replica.db")
        equal(redis(second, "incr", "order"), "2")
        root.put("/v1/snapshot", snapshot)
        resolves("primary.db", second)


@test("a failing tag check affects no view of the service's health")
def health(binary, home):
    root, team = start_server(binary, home)
    node = client(binary, home, root, "a").start()
    team = team.at(node)
    team.put(REGISTER, {**DB, "Connect": {
        "SidecarService": {"Check": {"AliasService": "db"}}}})
    team.put("/v1/agent/check/pass/role")
    until_tags(root, ["eu", "primary"], "db-sidecar-proxy")
    until("the node is alive",
          lambda: "serfHealth" in str(root.get("/v1/health/node/a")))
    root.put("/v1/session/create",
             {"Node": "a", "ServiceChecks": [{"ID": "role"}]})
    root.http("POST", "/v1/query", {"Name": "q", "Service": {
        "Service": "db", "OnlyPassing": True}}).ok()
    path = "/v1/agent/service/db"
    with concurrent.futures.ThreadPoolExecutor() as pool:
        blocked = pool.submit(
            team.get, f"{path}?hash={team.get(path)['ContentHash']}")
        team.put("/v1/agent/check/fail/role")
        equal(blocked.result()["Tags"], ["eu"])
    until_tags(root, ["eu"], "db-sidecar-proxy")
    for view in ("health/service/db?passing", "health/connect/db?passing",
                 "session/list", "agent/health/service/name/db"):
        equal(len(root.at(node).get(f"/v1/{view}")), 1, view)
    equal(node.dns("q.query.consul").data("A"), [node.address])
    equal(root.get("/v1/health/state/critical"), [])
    equal(team.get("/v1/agent/checks")["role"]["Status"], "critical")

    team.put("/v1/agent/check/pass/role")
    until_tags(root, ["eu", "primary"])
    node.restart()
    until_tags(root, ["eu"])
    changes = node.cli("changes", f"-token={ROOT}", "-kind=service",
                       "-service=db").ok().out
    equal(changes.count("primary"), 4, changes)


@test("EnableTagOverride applies only to the tags that follow no check")
def override(binary, home):
    root, team = start_server(binary, home)
    node = client(binary, home, root, "a")
    service = {"name": "db", "token": team.token, "enable_tag_override": True}
    node.define("db", {"service": {**service, "check": {
        "id": "role", "ttl": "10m", "tags_when_passing": ["primary"]}}})
    team = team.at(node.start())
    until_tags(root, [])
    for verb, tags in [("pass", ["blue", "primary"]), ("fail", ["green"]),
                       ("pass", ["red", "primary"])]:
        # The agent does not adopt tags while its own update is in flight.
        team.put("/v1/agent/check/register",
                 {"Name": "barrier", "ServiceID": "db", "TTL": "10m"})
        root.put("/v1/catalog/register", {
            "Node": "a", "SkipNodeUpdate": True, "Service": {
                "Service": "db", "EnableTagOverride": True,
                "Tags": ["primary", tags[0]]}})
        team.put(f"/v1/agent/check/{verb}/role")
        until_tags(root, tags)
    node.define("db", {"service": service})
    node.restart()
    until_tags(root, ["red"])


@test("tag checks work with servers of an earlier release")
def old_servers(binary, home, released):
    root, team = start_server(released, home)
    team = team.at(client(binary, home, root, "a").start())
    team.put(REGISTER, DB)
    until("a healthy replica",
          lambda: root.get("/v1/health/service/db?passing"))
    team.put("/v1/agent/check/pass/role")
    until_tags(root, ["eu", "primary"])


@test("the web UI shows the real status of a tag check")
def web_ui(binary):
    node = Node(binary, "-node=one").start()
    node.put(REGISTER, DB)
    node.put("/v1/agent/check/pass/role")
    tab = see(node, "dc1/services/db", 'Tag check: adding "primary"')
    node.put("/v1/agent/check/fail/role?note=read-only")
    tab.until_text('Tag check: not adding "primary"')
    contains(tab.text(".check.none"), "critical")
    check("read-only" in tab.text(".check.none"), "the output is shown")
    look_at(tab, "tag-check")


if __name__ == "__main__":
    main()
