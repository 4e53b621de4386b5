#!/usr/bin/env python3
"""The replica, the cut-over and the rollback, against a real Consul."""

import contextlib
import socket
import subprocess
import threading
import time

from migrating import CONSUL_TOKEN, PRAETOR_TOKEN, SLOW, Migration
from migration_steps import (Relay, call, read, refusal, value_of, warnings_of,
                             write)
from node import HTTP_PORT, check, contains, equal, main, test, until
from oidc_mock import Provider

APP_RULES = 'node_prefix "" { policy = "read" }'
WITH_MESH = {"connect": {"enabled": True}}
HTTP_DEFAULTS = {"Kind": "service-defaults", "Name": "api", "Protocol": "http"}


def sees_nodes(agent, secret):
    response = agent.http("GET", "/v1/catalog/nodes",
                          headers={"X-Consul-Token": secret})
    return response.status == 200 and bool(response.json())


def await_replica(migration, path, *fields):
    def selected(agent):
        found = read(agent, path)
        record = found[0] if isinstance(found, list) else found
        return record and [record.get(field) for field in fields]

    until(f"both sides have the same {path}",
          lambda: selected(migration.leader()) == selected(migration.consul))


def create_auth_methods(consul):
    """Consul 1.8.7 has only one of them in its snapshots."""
    private_key = subprocess.check_output(
        ["openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout"])
    public_key = subprocess.check_output(["openssl", "pkey", "-pubout"],
                                         input=private_key).decode()
    for name in ("first", "second"):
        write(consul, "/v1/acl/auth-method",
              {"Name": name, "Type": "jwt", "MaxTokenTTL": "5m",
               "Config": {"JWTValidationPubKeys": [public_key]}})
        write(consul, "/v1/acl/binding-rule",
              {"AuthMethod": name, "BindType": "service", "BindName": name})


def check_acl_replica(migration):
    consul, server = migration.consul, migration.leader()
    write(consul, "/v1/acl/role",
          {"Name": "readers", "Policies": [{"Name": "app"}]})
    token = write(consul, "/v1/acl/token",
                  {"Roles": [{"Name": "readers"}], "ExpirationTTL": "1h"})
    path = f"/v1/acl/token/{token['AccessorID']}"
    await_replica(migration, path, "SecretID", "Hash", "ModifyIndex")
    check(read(server, path)["ExpirationTime"], "the token does not expire")
    check(sees_nodes(server, token["SecretID"]), "the role grants nothing")
    write(consul, path, method="DELETE")
    until("the token is revoked",
          lambda: not sees_nodes(server, token["SecretID"]))
    create_auth_methods(consul)
    await_replica(migration, "/v1/acl/auth-method/second", "MaxTokenTTL")


def check_configuration_replica(migration):
    consul = migration.consul
    write(consul, "/v1/config", HTTP_DEFAULTS)
    await_replica(migration, "/v1/config/service-defaults/api", "ModifyIndex")
    query = write(consul, "/v1/query",
                  {"Name": "near", "Service": {"Service": "api"}}, "POST")
    await_replica(migration, f"/v1/query/{query['ID']}", "Name", "RaftIndex")
    intention = write(consul, "/v1/connect/intentions",
                      {"SourceName": "web", "DestinationName": "db",
                       "Action": "allow"}, "POST")
    await_replica(migration, f"/v1/connect/intentions/{intention['ID']}",
                  "Action", "ModifyIndex")


@contextlib.contextmanager
def mesh_proxy(agent, *flags):
    with subprocess.Popen(
            [agent.binary, "connect", "proxy", f"-token={CONSUL_TOKEN}",
             f"-http-addr={agent.address}:{HTTP_PORT}", *flags],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


def check_mesh_traffic(source, target, port):
    """Calls the target's HTTP API as "db", through a proxy on each side."""
    def responds():
        with contextlib.suppress(OSError), socket.create_connection(
                ("127.0.0.1", port), timeout=5) as client:
            client.sendall(b"GET /v1/status/leader HTTP/1.0\r\n\r\n")
            return b" 200 " in client.recv(100)

    write(target, "/v1/agent/service/register",
          {"Name": "db-proxy", "Kind": "connect-proxy", "Port": port,
           "Proxy": {"DestinationServiceName": "db"}})
    with mesh_proxy(source, "-service=web", f"-upstream=db:{port}"), \
            mesh_proxy(target, "-service=db",
                       f"-listen={target.address}:{port}",
                       f"-service-addr={target.address}:{HTTP_PORT}"):
        until("mesh traffic reaches the other side", responds, SLOW, 0.1)
    write(target, "/v1/agent/service/deregister/db-proxy")


def check_cutover(migration, session):
    consul, server = migration.consul, migration.leader()
    for key in ("changed", "deleted", "gone"):
        write(consul, f"/v1/kv/app/{key}?flags={2 ** 64 - 1}", "old")
    write(consul, "/v1/kv/app/gone", method="DELETE")
    on_server = write(consul, "/v1/session/create")["ID"]
    contains(refusal(migration, "cutover"), consul.name)
    write(consul, f"/v1/session/destroy/{on_server}")
    before = call(consul, "GET", "/v1/kv/app?recurse")
    migration.migrate("cutover").ok()
    for _ in range(2):
        after = call(server, "GET", "/v1/kv/app?recurse")
        equal((after.json(), after.index), (before.json(), before.index))
        equal(len(read(server, "/v1/acl/binding-rules")), 2)
        server.restart()
    equal(read(server, f"/v1/session/info/{session}")[0]["NodeChecks"],
          ["serfHealth"])
    rival = write(server, "/v1/session/create")["ID"]
    equal(write(server, f"/v1/kv/app/lock?acquire={rival}"), False)
    index = before.json()[0]["ModifyIndex"]
    equal(write(server, f"/v1/kv/app/changed?cas={index}", "new"), True)
    check(call(server, "GET", "/v1/kv/app/changed").index > before.index,
          "the index went back")
    equal(value_of(consul, "app/changed"), "old")


def check_rollback(migration, session):
    consul, server = migration.consul, migration.leader()
    write(server, "/v1/kv/app/deleted", method="DELETE")
    write(server, "/v1/kv/lease?ttl=1h", "held")
    secret = write(server, "/v1/acl/token",
                   {"Policies": [{"Name": "app"}]})["SecretID"]
    write(server, "/v1/acl/templated-policy/name/own", {
        "Template": APP_RULES + ' key "{{.Name}}" { policy = "read" }'})
    templated = write(server, "/v1/acl/token", {"TemplatedPolicies": [
        {"TemplateName": "own", "TemplateVariables": {"Name": "a"}}]})
    # Consul rejects the gateway until it has the protocol of the service.
    for entry in ({**HTTP_DEFAULTS, "Name": "new"},
                  {"Kind": "service-splitter", "Name": "new",
                   "Splits": [{"Weight": 100}]},
                  {"Kind": "ingress-gateway", "Name": "edge", "Listeners": [
                      {"Port": 80, "Protocol": "http",
                       "Services": [{"Name": "new"}]}]},
                  {"Kind": "service-intentions", "Name": "new",
                   "Sources": [{"Name": "web", "Action": "allow"}]},
                  {"Kind": "mesh"}):
        write(server, "/v1/config", entry)
    write(server, "/v1/config/service-defaults/api", method="DELETE")
    # Consul releases this lock by itself, which is no direct write.
    write(consul, f"/v1/session/destroy/{session}")
    contains(refusal(migration, "rollback"), "store config entry mesh/mesh")
    with Provider(server.home) as provider:
        write(server, "/v1/acl/auth-method", provider.method())
        write(server, "/v1/acl/binding-rule", {
            "AuthMethod": "corp", "BindType": "templated-policy",
            "BindName": "own", "BindVars": {"Name": "b"}})
        provider.sign_in(server)
    contains(refusal(migration, "rollback"), "oidc auth method corp")
    contains(refusal(migration, "rollback"), "policy template own")
    write(consul, "/v1/kv/stray", "direct")
    until("the status names only the direct write",
          lambda: warnings_of(migration).endswith('to key "stray"'), SLOW)
    for step in "rollback", "finish":
        contains(refusal(migration, step), 'key "stray"')

    before = call(server, "GET", "/v1/kv/app?recurse")
    contains(migration.migrate("rollback", "-force").ok().out, "TTL")
    after = call(consul, "GET", "/v1/kv/app?recurse")
    equal((after.json(), after.index), (before.json(), before.index))
    equal([value_of(consul, "lease"), value_of(consul, "stray")], ["held", ""])
    check(sees_nodes(consul, secret), "the new token did not go back")
    check(sees_nodes(consul, templated["SecretID"]), "the link has no policy")
    equal(len(read(consul, "/v1/acl/auth-methods")), 2)
    equal(len(read(consul, "/v1/connect/intentions")), 2)
    check(read(consul, "/v1/config/ingress-gateway/edge"), "no gateway")
    equal(read(consul, "/v1/config/service-defaults/api"), None)
    check(read(consul, "/v1/agent/connect/ca/leaf/new"), "Consul cannot sign")
    equal(write(server, f"/v1/kv/app/lock?release={session}"), True)
    check(call(consul, "GET", "/v1/kv/app/lock").index > before.index,
          "the index went back")


@test("ACLs, configuration, keys and locks move to praetor, back, and again")
def round_trip(binary, home):
    migration = Migration(binary, home, config=WITH_MESH)
    consul, server = migration.consul, migration.leader()
    as_operator = {"X-Consul-Token": PRAETOR_TOKEN}
    until("ACLs are ready", lambda: sees_nodes(server, PRAETOR_TOKEN))
    server.put("/v1/acl/policy", {"Name": "app", "Rules": APP_RULES},
               headers=as_operator)
    secrets = [server.put("/v1/acl/token", {"Policies": [{"Name": "app"}]},
                          headers=as_operator).json()["SecretID"],
               migration.create_token("app", APP_RULES)]
    migration.start()
    check(all(sees_nodes(server, secret) for secret in secrets),
          "a token lost its policy")
    check_acl_replica(migration)
    check_configuration_replica(migration)
    check_mesh_traffic(server, consul, 21001)
    check_mesh_traffic(consul, server, 21002)
    session = write(server, "/v1/session/create", {"TTL": "1h"})["ID"]
    equal(write(server, f"/v1/kv/app/lock?acquire={session}"), True)
    check_cutover(migration, session)
    check_rollback(migration, session)

    write(server, f"/v1/session/destroy/{session}")
    write(server, "/v1/kv/lease", method="DELETE")
    check("using a snapshot" not in server.log(), "the keys were not listed")
    # A policy that hides keys from the migration's token must not lose them.
    migration.create_token("hide", 'key "hidden" { policy = "deny" }')
    write(consul, "/v1/kv/hidden", "value")
    accessor = read(consul, "/v1/acl/token/self")["AccessorID"]
    write(consul, f"/v1/acl/token/{accessor}",
          {"Policies": [{"Name": "global-management"}, {"Name": "hide"}]})
    keys = read(consul, "/v1/kv/?recurse")  # before the fence locks them
    migration.migrate("cutover").ok()
    server.get("/v1/kv/hidden", headers=as_operator)
    equal(read(server, "/v1/kv/?recurse"), keys)
    check(not read(server, f"/v1/session/info/{session}"), "a session returned")
    check(all(sees_nodes(server, secret) for secret in secrets),
          "a token was lost")


def depose_leader_during(migration, relay, command, is_held):
    """Runs the command, holds a transfer request and moves the leadership.
    Returns the event that lets the request continue to Consul."""
    arrived, released = threading.Event(), threading.Event()

    def hold(method):
        if not arrived.is_set() and is_held(method):
            arrived.set()
            released.wait()

    relay.on_transfer = hold
    write(migration.leader(), f"/v1/operator/migration/{command}")
    check(arrived.wait(SLOW), "the transfer request did not arrive")
    until("the leadership moves",
          lambda: call(migration.leader(), "POST",
                       "/v1/operator/raft/transfer-leader").status == 200, SLOW)
    until("praetor is the home",
          lambda: migration.status()["Phase"] == "cut-over", SLOW)
    return released


def check_last_moment_writes(migration, relay):
    consul, server = migration.consul, migration.leader()
    watched = []

    def write_after_first_copy(_method):
        if migration.status()["Phase"] == "sealed":
            write(consul, "/v1/kv/key", "last")
            write(consul, "/v1/kv/dir/brief")
            watched.append(call(consul, "GET", "/v1/kv/dir/?keys").index)
            write(consul, "/v1/kv/dir/brief", method="DELETE")

    write(consul, "/v1/kv/dir/lasting")
    relay.on_transfer = write_after_first_copy
    migration.migrate("cutover").ok()
    equal(value_of(server, "key"), "last")
    equal(read(server, f"/v1/kv/dir/?keys&index={watched[0]}"), ["dir/lasting"])


def check_finish_after_slow_scan(migration, relay):
    """A slow search for direct writes postpones the next periodic search."""
    consul = migration.consul
    write(consul, "/v1/kv/first")
    until("the write is found", lambda: warnings_of(migration), SLOW)
    relay.on_transfer = lambda _method: time.sleep(0.3)  # simulated latency
    write(consul, "/v1/kv/first", method="DELETE")
    until("the sides are equal", lambda: not warnings_of(migration), SLOW)
    write(consul, "/v1/kv/second")
    contains(refusal(migration, "finish"), 'key "second"')


@test("interruptions end the pause, and a late restore erases no write")
def interruptions(binary, home):
    migration = Migration(binary, home, praetor_servers=3, acls=False)
    consul, server = migration.consul, migration.leader()
    relay = Relay(consul)
    address = f"http://127.0.0.1:{relay.server_port}"
    until("the migration starts",
          lambda: migration.migrate("start", address).code == 0, SLOW, 0.2)

    def is_sealed(_method):
        return migration.status()["Phase"] == "sealed"

    relay.on_transfer = is_sealed
    contains(refusal(migration, "cutover"), "failed to read a snapshot")
    write(server, "/v1/kv/key", "in Consul")
    equal(value_of(consul, "key"), "in Consul")
    write(consul, "/v1/kv/%FF", "not UTF-8")
    depose_leader_during(migration, relay, "cutover", is_sealed).set()
    equal(value_of(server, "%FF"), "not UTF-8")
    write(server, "/v1/kv/%FF", method="DELETE")
    equal(value_of(server, "key"), "in Consul")

    write(server, "/v1/kv/key", "in the late archive")
    restore = depose_leader_during(migration, relay, "rollback",
                                   lambda method: method == "PUT")
    write(server, "/v1/kv/key", "acknowledged")
    contains(refusal(migration, "rollback"), "may still reach Consul")
    restore.set()
    until("the late restore takes effect",
          lambda: value_of(consul, "key") == "in the late archive")
    equal(value_of(server, "key"), "acknowledged")
    migration.migrate("rollback").ok()
    equal(value_of(consul, "key"), "acknowledged")
    check_last_moment_writes(migration, relay)
    check_finish_after_slow_scan(migration, relay)
    migration.leader().stop()  # the worker thread must not block the shutdown


if __name__ == "__main__":
    main()
