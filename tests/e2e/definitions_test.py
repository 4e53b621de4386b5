#!/usr/bin/env python3
"""Definitions that are wrong only as a set, or that the servers refuse."""

import json

from node import Node, check, contains, equal, main, run, test, until

ROOT = {"X-Consul-Token": "root"}
ACL = {"enabled": True, "default_policy": "deny"}
REGISTER = "/v1/agent/service/register"


def new_token(server, **fields):
    return server.put("/v1/acl/token", fields, headers=ROOT).json()


def service_token(server, name):
    return new_token(server, ServiceIdentities=[{"ServiceName": name}])


def secure_pair(binary, home):
    server = Node(
        binary,
        config={"acl": {**ACL, "tokens": {"initial_management": "root"}}},
    ).start()
    token = new_token(
        server, NodeIdentities=[{"NodeName": "c", "Datacenter": "dc1"}]
    )["SecretID"]
    client = Node(
        binary,
        "-node=c",
        f"-retry-join={server.address}",
        config={"acl": {**ACL, "tokens": {"agent": token}}},
        data_dir=home,
    ).start()
    return server, client


def until_checks(server, expected):
    until(
        f"the catalog has {expected}",
        lambda: (
            expected
            == {
                entry["CheckID"]: (entry["ServiceID"], entry["Status"])
                for entry in server.get("/v1/health/state/any", headers=ROOT)
                if entry["ServiceID"]
            }
        ),
    )


def reload(node):
    return node.cli("reload", "-token=root").ok().err


def lone_server(binary, home):
    return Node(
        binary,
        "-server",
        "-bootstrap",
        config={"node_name": "s"},
        data_dir=home / "data",
    ).start()


@test("validate, a reload and a start warn alike, and apply the rest")
def same_warnings(binary, home):
    definitions = {
        "services": [{"name": "shop", "id": "shop-1"}, {"name": "a.b"}],
        "checks": [{"name": "alive", "service_id": "shop", "ttl": "1h"}],
    }
    file = home / "all.json"
    file.write_text(json.dumps({"data_dir": str(home), **definitions}))
    warnings = run(binary, "validate", file, "-bind=127.0.0.1").ok().err
    separated = run(binary, "validate", file, "--", "-bind=127.0.0.1")
    equal(separated.ok().err, warnings)
    contains(warnings, 'an ID such as "shop-1"')
    contains(warnings, '"a.b" will not be discoverable via DNS')
    node = lone_server(binary, home)
    node.define("all", definitions)
    until("the same warnings", lambda: reload(node) == warnings)
    node.restart()
    equal(sorted(node.get("/v1/agent/services")), ["a.b", "shop-1"])
    until("a finding", lambda: '"alive" does not run' in node.cli("doctor").out)
    node.put(REGISTER, {"Name": "shop"})
    node.put("/v1/agent/check/pass/alive")
    node.restart().until_check("alive", "passing")
    check("does not run" not in node.cli("doctor").out, "the finding is gone")


@test("a reload names the services that the servers deny")
def denials(binary, home):
    server, client = secure_pair(binary, home)
    web = {"name": "web", "token": service_token(server, "web")["SecretID"]}
    client.define("all", {"services": [web, {"name": "db"}]})
    until("a warning", lambda: "service=db; its definition" in reload(client))
    client.define("all", {"services": [{"name": f"s{i}"} for i in range(40)]})
    until("a short list", lambda: "the agent's log has" in reload(client))
    client.define("all", {"services": [{**web, "port": 81}]})
    until("no warning", lambda: reload(client) == "")
    equal(
        server.get("/v1/catalog/service/web", headers=ROOT)[0]["ServicePort"],
        81,
    )
    server.kill()
    until("a warning", lambda: "no server has confirmed" in reload(client))


@test("services with their own tokens can share a check ID, and hand it over")
def shared_id(binary, home):
    server, client = secure_pair(binary, home)
    mail, shop = (
        {
            "name": name,
            "check": {"id": "up", "ttl": "1h"},
            "token": service_token(server, name)["SecretID"],
        }
        for name in ("mail", "shop")
    )
    client.define("all", {"services": [mail]})
    reload(client)
    client.put(f"/v1/agent/check/pass/up?token={mail['token']}")
    until_checks(server, {"up": ("mail", "passing")})
    client.define("all", {"services": [mail, shop]})
    contains(reload(client), '2 checks have the ID "up"')
    until_checks(
        server,
        {"up:copy-for:mail": ("mail", "passing"), "up": ("shop", "critical")},
    )
    client.put(f"/v1/agent/check/warn/up?token={mail['token']}")
    equal(client.http("PUT", "/v1/agent/check/pass/up").status, 403)
    shop["check"]["id"] = "own"
    client.define("all", {"services": [mail, shop]})
    reload(client)
    until_checks(
        server, {"up": ("mail", "warning"), "own": ("shop", "critical")}
    )


@test("a registration takes no check from another service, and warns")
def through_the_api(binary, home):
    node = lone_server(binary, home)
    ttl = {"CheckID": "up", "TTL": "1h"}
    node.put(REGISTER, {"Name": "mail", "Check": ttl})
    response = node.put(REGISTER, {"Name": "shop", "Check": ttl})
    contains(response.headers["X-Praetor-Warning"], '"up" of service "mail"')
    node.restart().put("/v1/agent/check/pass/up")
    until_checks(
        node,
        {"up:copy-for:mail": ("mail", "critical"), "up": ("shop", "passing")},
    )
    contains(node.cli("services", "register", "-name=a.b").ok().err, "via DNS")
    response = node.put(
        "/v1/catalog/register",
        {"Node": "n", "Address": "127.0.0.9", "Service": {"Service": "c.d"}},
    )
    contains(response.headers["X-Praetor-Warning"], "via DNS")


@test("a program with its own token neither takes nor removes another's check")
def separate_checks(binary, home):
    server, client = secure_pair(binary, home)
    names = "mail", "shop"
    identities = [{"ServiceName": name} for name in names]
    queries = {}
    for name in names:
        token = new_token(server, ServiceIdentities=identities)
        queries[name] = f"?token={token['SecretID']}"
        client.put(REGISTER + queries[name], {"Name": name})
        ttl = {"Name": "up", "TTL": "1h", "ServiceID": name}
        client.put("/v1/agent/check/register" + queries[name], ttl)
    mail, shop = ("mail", "critical"), ("shop", "critical")
    until_checks(server, {"up:copy-for:mail": mail, "up": shop})
    client.put("/v1/agent/check/deregister/up" + queries["mail"])
    until_checks(server, {"up": shop})


@test("a reload of correct files gives no warning")
def no_false_warning(binary, home):
    server, client = secure_pair(binary, home)
    until("the first sync", lambda: reload(client) == "")
    token = service_token(server, "web")["SecretID"]
    probe = {"tcp": f"{server.address}:8500", "interval": "1h"}
    for i in range(20):
        web = {"name": "web", "id": f"web{i}", "token": token, "check": probe}
        client.define(f"web{i}", {"service": web})
        warnings = reload(client)
        check("failed to sync" not in warnings, warnings)


@test("a report for a shared ID reaches the instance that its token registered")
def shared_by_instances(binary, home):
    server, client = secure_pair(binary, home)
    tokens = {name: service_token(server, "web")["SecretID"] for name in "ab"}
    for name, token in tokens.items():
        check_definition = {"CheckID": "up", "TTL": "1h"}
        body = {"ID": name, "Name": "web", "Check": check_definition}
        client.put(f"{REGISTER}?token={token}", body)
    client.put(f"/v1/agent/check/pass/up?token={tokens['a']}")
    until_checks(
        server, {"up:copy-for:a": ("a", "passing"), "up": ("b", "critical")}
    )


@test("a tag check that is no longer allowed removes only its tag")
def forbidden_tag_script(binary, home):
    node = lone_server(binary, home)
    node.define("scripts", {"enable_script_checks": True})
    script = {"Args": ["true"], "Interval": "1s", "TagsWhenPassing": ["first"]}
    node.restart().put(REGISTER, {"Name": "web", "Check": script})

    def tags():
        passing = node.get("/v1/health/service/web?passing")
        return [entry["Service"]["Tags"] or [] for entry in passing]

    until("the tag", lambda: tags() == [["first"]])
    node.define("scripts", {"enable_script_checks": False})
    node.restart()
    until("no tag", lambda: tags() == [[]])


@test("removing a shared ID warns, and can be repeated for each check")
def removal(binary, home):
    node = lone_server(binary, home)
    for name in "mail", "shop":
        node.put(
            REGISTER, {"Name": name, "Check": {"CheckID": "up", "TTL": "1h"}}
        )
    response = node.put("/v1/agent/check/deregister/up")
    contains(response.headers["X-Praetor-Warning"], '"shop" was removed')
    node.put("/v1/agent/check/deregister/up")
    equal(node.get("/v1/agent/checks"), {})


@test("a script check that is no longer allowed stays, as critical")
def forbidden_script(binary, home):
    node = lone_server(binary, home)
    node.define("scripts", {"enable_script_checks": True})
    script = {"CheckID": "up", "Args": ["true"], "Interval": "1s"}
    node.restart().put(REGISTER, {"Name": "web", "Check": script})
    until_checks(node, {"up": ("web", "passing")})
    node.define("scripts", {"enable_local_script_checks": True})
    for _ in range(2):
        until_checks(node.restart(), {"up": ("web", "critical")})
        output = node.get("/v1/agent/checks")["up"]["Output"]
        contains(output, "enable_script_checks")
    node.put("/v1/agent/check/deregister/up")
    until_checks(node.restart(), {})


@test("no registration ends maintenance mode")
def maintenance(binary, home):
    node = lone_server(binary, home)
    node.put(REGISTER, {"Name": "web", "Check": {"TTL": "1h"}})
    node.put("/v1/agent/service/maintenance/web?enable=true")
    node.put(f"{REGISTER}?replace-existing-checks=true", {"Name": "web"})
    equal(list(node.get("/v1/agent/checks")), ["_service_maintenance:web"])
    node.define("web", {"service": {"name": "web"}})
    reload(node)
    equal(list(node.get("/v1/agent/checks")), ["_service_maintenance:web"])


@test("a node with checks stays external until it is told otherwise")
def external_node(binary):
    server = Node(binary).start()
    host = {"Node": "nas", "Address": "127.0.0.9"}

    def register(**fields):
        server.put("/v1/catalog/register", host | fields)
        return server.get("/v1/catalog/node/nas")["Node"]["Meta"]

    marks = {"external-node": "true"}
    register(NodeMeta=marks)
    check(not register(), "a node without checks is replaced as a whole")
    register(NodeMeta=marks, Check={"Name": "up", "Status": "passing"})
    equal(register(NodeMeta={"rack": "1"}), marks | {"rack": "1"})
    server.put("/v1/txn", [{"Node": {"Verb": "set", "Node": host}}])
    equal(server.get("/v1/catalog/node/nas")["Node"]["Meta"], marks)
    marks = {"external-node": "false"}
    equal(register(NodeMeta=marks), marks)


@test("a service without a token follows the default token")
def default_token(binary, home):
    check_follows_default(*secure_pair(binary, home), sends_token=False)


@test("a stored default token gives way to its successor once it is denied")
def stored_default_token(binary, home):
    check_follows_default(*secure_pair(binary, home), sends_token=True)


def check_follows_default(server, client, sends_token):
    old, new = service_token(server, "web"), service_token(server, "web")
    path = "/v1/agent/token/default"
    client.put(path, {"Token": old["SecretID"]}, headers=ROOT)
    client.put(
        REGISTER,
        {"Name": "web", "Check": {"TTL": "1h"}},
        headers={"X-Consul-Token": old["SecretID"]} if sends_token else {},
    )
    expected = {"service:web": ("web", "critical")}
    until_checks(server, expected)
    server.http(
        "DELETE", f"/v1/acl/token/{old['AccessorID']}", headers=ROOT
    ).ok()
    server.put(
        "/v1/catalog/deregister",
        {"Node": "c", "ServiceID": "web"},
        headers=ROOT,
    )
    client.put(path, {"Token": new["SecretID"]}, headers=ROOT)
    until_checks(server, expected)


@test("a check's new status restores a service that the catalog has lost")
def lost_service(binary):
    node = Node(binary, "-node=host").start()
    node.put(REGISTER, {"Name": "web", "Check": {"TTL": "1h"}})
    # Periodic comparisons cannot explain three such prompt repairs.
    for verb in "pass", "warn", "pass":
        node.put("/v1/catalog/deregister", {"Node": "host", "ServiceID": "web"})
        node.put(f"/v1/agent/check/{verb}/service:web")
        node.until_check("service:web", f"{verb}ing", seconds=5)


if __name__ == "__main__":
    main()
