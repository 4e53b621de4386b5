#!/usr/bin/env python3
"""What default settings keep from other applications, later readers, web pages
and child processes."""

import gzip
import socket

from enrolled import Host
from jwt_issuer import start_with_acls
from node import Node, check, contains, equal, main, test, until
from oidc_mock import Provider


def holder(server, **grants):
    token = server.admin("PUT", "/v1/acl/token", grants).ok().json()
    return {"X-Consul-Token": token["SecretID"]}


def application(server, name):
    return holder(server, TemplatedPolicies=[{
        "TemplateName": "builtin/application",
        "TemplateVariables": {"Name": name}}])


def started(binary):
    server = Host(binary, "s1").start()
    server.until_writable(server)
    return server, server.add("c1")


def values(host, token, path):
    """The values that the changes wrote, with "-" for a hidden one."""
    return ["-" if one["After"].get("Hidden") else one["After"]["Value"]
            for one in host.get(path, headers=token)]


@test("a reader gets the values since its token was created, and a writer all")
def earlier_values(binary):
    server, client = started(binary)
    for value in "ab":
        server.admin("PUT", "/v1/kv/web/key", value).ok()
    reader = holder(server, Policies=[{"Name": "builtin/viewer"}])
    server.admin("PUT", "/v1/kv/web/key", "c").ok()
    writer = application(server, "web")
    for path in "/v1/kv/web/key?history", "/v1/changes?prefix=web/&since=0":
        equal(values(client, writer, path), ["YQ==", "Yg==", "Yw=="])
        equal(values(client, reader, path), ["-", "Yg==", "Yw=="])
    first, second, _ = (one["Index"] for one in client.get(
        "/v1/kv/web/key?history", headers=reader))
    refused = client.http("GET", f"/v1/kv/web/key?at={first}", None, reader)
    equal(refused.status, 410)
    contains(refused.text, "hidden")
    for query in "history&recurse", f"at={first}&keys":
        equal(client.http("GET", f"/v1/kv/web/?{query}", None, writer).status,
              400)
    equal(client.http("GET", f"/v1/kv/web/key?at={second}&raw", None,
                      reader).text, "b")
    contains(client.cli("changes", f"-token={reader['X-Consul-Token']}",
                        "web/").ok().out, '(hidden) -> "b"')


@test("erased values are gone from all servers, later backups and restarts")
def erase(binary):
    server, client = started(binary)
    other = server.add("s2", "server")
    for value in "hunter2", "rotated":
        server.admin("PUT", "/v1/kv/web/key", value).ok()
    writer = application(server, "web")
    token = f"-token={writer['X-Consul-Token']}"
    path = "/v1/kv/web/key?history&stale"
    first = client.get(path, headers=writer)[0]["Index"]
    equal(client.http("DELETE", "/v1/kv-history/web/key", None,
                      application(server, "db")).status, 403)
    equal(client.http("DELETE", "/v1/kv/web/key?history", None, writer).status,
          400)
    contains(client.cli("kv", "erase-history", token, "web/kye").err,
             "No history")
    for _ in range(2):
        client.cli("kv", "erase-history", token, "web/key").ok()
    contains(client.cli("kv", "restore", token, f"-at={first}", "web/key").err,
             "was erased")
    backup = gzip.decompress(server.admin("GET", "/v1/snapshot").ok().body)
    check(b"rotated" in backup and b"hunter2" not in backup, "the backup")
    other.restart()
    for host in server, other, client:
        until("the erasure", lambda at=host: at.http(
            "GET", path, None, writer).status == 200
            and values(at, writer, path) == ["-", "cm90YXRlZA=="])


@test("an application ends and renews only the sessions of its own name")
def sessions(binary):
    server, client = started(binary)
    web, other = application(server, "web"), application(server, "other")
    manager = holder(server, Policies=[{"Name": "global-management"}])

    def create(token):
        return client.put("/v1/session/create", {"TTL": "1h", "Checks": []},
                          headers=token).json()["ID"]

    def status(verb, session, token):
        return client.http("PUT", f"/v1/session/{verb}/{session}", None,
                           token).status

    for session in create(web), create(manager):
        for verb in "renew", "destroy":
            equal(status(verb, session, other), 403, verb)
            equal(status(verb, session.upper(), other), 403, verb)
    for token in application(server, "web"), manager:
        session = create(web)
        for verb in "renew", "destroy":
            equal(status(verb, session, token), 200, verb)
        equal(client.get(f"/v1/session/info/{session}", headers=web), [])


@test("a token from single sign-on expires by default")
def single_sign_on(binary, home):
    node = start_with_acls(binary)
    with Provider(home) as provider:
        provider.install(node)
        check(provider.sign_in(node).get("ExpirationTime"), "no expiration")


@test("ext-authz is required unless the entry says otherwise")
def authorization(binary):
    node = Node(binary).start()
    target = {"GrpcService": {"Target": {"URI": "127.0.0.1:9191"}}}
    for given, wanted in ({}, True), ({"Required": False}, False):
        node.put("/v1/config", {
            "Kind": "service-defaults", "Name": "web", "EnvoyExtensions": [{
                "Name": "builtin/ext-authz", "Arguments": {"Config": target},
                **given}]})
        entry = node.get("/v1/config/service-defaults/web")
        equal(entry["EnvoyExtensions"][0]["Required"], wanted)


@test("a loopback listener without ACLs refuses foreign names with its port")
def rebinding(binary):
    node = Node(binary, "-node=one.example.com").start()

    def status(host):
        return node.http("GET", "/v1/agent/self", None, {"Host": host}).status

    for host in "site.example.com:8500", "SITE.example.com.:8500":
        equal(status(host), 403, host)
    for host in ("one.example.com:8500", "consul:8500", "localhost:8500",
                 "consul.service.consul:8500", "host.docker.internal:8500",
                 "[::1]:8500", "proxy.example.com", "proxy.example.com:8443",
                 f"{socket.gethostname()}:8500"):
        equal(status(host), 200, host)


@test("checks do not inherit what is meant for the agent")
def environment(binary, home):
    node = Node(binary, config={"enable_local_script_checks": True, "check": {
        "name": "env", "args": ["env"], "interval": "1s"}})
    private = {"NOTIFY_SOCKET": f"{home}/none", "PRAETOR_JOIN_TOKEN": "x",
               "CONSUL_LOCAL_CONFIG": "{}"}
    node.environment = {**private, "OTHER": "kept", "PATH": "/usr/bin:/bin"}
    output = node.start().until_check("env", "passing")["Output"]
    contains(output, "OTHER=kept")
    equal([name for name in private if name in output], [])


if __name__ == "__main__":
    main()
