#!/usr/bin/env python3
"""A host returns to a real Consul after the cut-over, and operators make other
mistakes."""

import shutil
import subprocess

from migrating import CONSUL_TOKEN, SLOW, Migration
from migration_steps import (Relay, cli, read, refusal, saved_file, value_of,
                             warnings_of, write)
from node import HTTP_PORT, check, contains, equal, main, test, until

APP_RULES = """
key_prefix "app/" { policy = "write" }
key "app/lock" { policy = "write" }
session "host0" { policy = "write" }
"""


def acquires(agent, key, **fields):
    session = write(agent, "/v1/session/create", fields)["ID"]
    acquired = write(agent, f"/v1/kv/{key}?acquire={session}")
    if not acquired:
        write(agent, f"/v1/session/destroy/{session}")
    return acquired


def write_statuses(agent, secret):
    return {agent.http("PUT", path, headers={"X-Consul-Token": secret}).status
            for path in ("/v1/kv/app/lock", "/v1/kv/app/x",
                         "/v1/session/create")}


def new_token(consul, **links):
    return write(consul, "/v1/acl/token", links)["SecretID"]


@test("with ACLs, a returned host gets no key or session until the rollback")
def with_acls(binary, home):
    sides = Migration(binary, home, hosts=1)
    consul, server, host = sides.consul, sides.leader(), sides.hosts[0]
    app = [{"Name": "app"}]
    secrets = [sides.create_token("app", APP_RULES)]
    write(consul, "/v1/acl/role", {"Name": "app", "Policies": app})
    secrets += [new_token(consul, Roles=app),
                new_token(consul, Policies=app, ExpirationTTL="1h"),
                new_token(consul, Policies=[{"Name": "global-management"}])]
    revoked = write(consul, "/v1/acl/token", {"Policies": app})["AccessorID"]
    reader = sides.create_token("reader", 'key_prefix "" { policy = "read" }')
    write(consul, "/v1/kv/app/x")
    sides.start().move(host, binary)
    sides.migrate("cutover").ok()
    for secret in secrets:
        equal(write_statuses(consul, secret), {403})
        equal(write_statuses(host, secret), {200})
    consul.get("/v1/kv/app/x", headers={"X-Consul-Token": reader})
    write(server, f"/v1/acl/token/{revoked}", method="DELETE")
    sides.move(host, sides.consul_binary)
    for secret in secrets:
        equal(write_statuses(host, secret), {403})
    contains(refusal(sides, "finish"), "praetor migrate host")
    sides.migrate("rollback").ok()
    for secret in secrets:
        equal(write_statuses(host, secret), {200})

    sides.move(host, binary)
    sides.migrate("cutover").ok()
    secrets.append(new_token(consul, Policies=app))
    contains(refusal(sides, "finish"), "token")
    contains(sides.migrate("finish", "-force").ok().out, ".snap")
    for secret in secrets:
        equal(write_statuses(consul, secret), {403})


@test("with the default policy allow, the fence covers anonymous requests")
def default_allow(binary, home):
    sides = Migration(binary, home, config={"acl": {
        "enabled": True, "default_policy": "allow",
        "tokens": {"master": CONSUL_TOKEN}}})
    server, address = sides.leader(), f"{sides.consul.address}:{HTTP_PORT}"
    until("the migration starts", lambda: cli(
        server, "migrate", "start", address).code == 0, SLOW, 0.2)
    for step, status in ("cutover", 403), ("rollback", 200):
        cli(server, "migrate", step).ok()
        equal(write_statuses(sides.consul, ""), {status}, step)


@test("a record that praetor cannot store is saved before each step drops it")
def uncopied_record(binary, home):
    sides = Migration(binary, home, acls=False).start()
    query = write(sides.consul, "/v1/query", {
        "Name": "odd", "Template": {"Type": "name_prefix_match"},
        "Service": {"Service": "${" + "(" * 500 + "1" + ")" * 500 + "}"}},
        "POST")["ID"]
    for step in "cutover", "rollback":
        contains(refusal(sides, step), query)
        output = sides.migrate(step, "-force").ok()
        contains(saved_file(output, "snap"), f"/{step}-")
    cli(sides.consul, "snapshot", "restore", saved_file(output, "snap")).ok()
    check(read(sides.consul, f"/v1/query/{query}"), "the query was not saved")


def check_missing_host(sides, host):
    """After the restart, only the migration record has the host's name."""
    rows = read(sides.leader(), "/v1/internal/ui/nodes?paged")["Items"]
    equal({row["Name"]: row["Side"] for row in rows},
          {"consul0": "consul", "host0": "consul", "s0": "praetor"})
    host.stop()
    write(sides.consul, "/v1/agent/force-leave/host0?prune")
    write(sides.leader(), "/v1/internal/migration/sync-replica")
    sides.leader().restart()
    until("the status names the host",
          lambda: sides.status()["MissingHosts"] == ["host0"], SLOW)


def check_forced_rollback(sides, host):
    server = sides.leader()
    write(host, "/v1/kv/stray%FF?flags=7", "direct")
    directory = server.data_dir / "migration"
    shutil.rmtree(directory)
    directory.touch()
    for step in "rollback", "finish":
        contains(refusal(sides, step, "-force"), "failed to save")
    directory.unlink()
    output = sides.migrate("rollback", "-force").ok()
    contains(output.out, 'key "stray')
    cli(server, "snapshot", "inspect", saved_file(output, "snap")).ok()
    cli(server, "kv", "import", "@" + saved_file(output, "json")).ok()
    equal(value_of(host, "stray%FF"), "direct")
    equal(read(host, "/v1/kv/stray%FF")[0]["Flags"], 7)


@test("without ACLs, locks stay fenced across a restart and after finish")
def without_acls(binary, home):
    sides = Migration(binary, home, hosts=1, acls=False).start()
    consul, server, host = sides.consul, sides.leader(), sides.hosts[0]
    check_missing_host(sides, host)
    check(acquires(server, "early", LockDelay="0s"), "the lock is free")
    session = read(server, "/v1/kv/early")[0]["Session"]
    contains(sides.migrate("cutover").ok().out, "host0")
    write(consul, f"/v1/session/destroy/{session}")  # as if it had expired
    check(acquires(server, "late"), "the lock is free")
    write(server, f"/v1/kv/pool/.lock?flags={0xe0f69a2baa414de0}",
          {"Limit": 2, "Holders": {}})
    write(server, "/v1/internal/migration/sync-replica")
    equal(warnings_of(sides), "")
    sides.await_host(host.launch())
    until("the host can create sessions", lambda: "serfHealth"
          in consul.http("GET", "/v1/health/node/host0").text, SLOW)
    equal([acquires(host, key) for key in ("early", "late")], [False, False])
    semaphore = ("lock", "-n=2", "pool", "true")
    contains(cli(host, *semaphore).err, "limit conflict")
    check_forced_rollback(sides, host)
    equal(read(host, "/v1/kv/early")[0]["Session"], session)
    cli(host, *semaphore).ok()

    sides.move(host, binary)
    sides.migrate("cutover").ok()
    sides.migrate("finish").ok()
    equal(read(server, "/v1/catalog/node/praetor-fence"), None)
    consul.kill()
    sides.await_consul(consul.launch())
    equal([acquires(consul, key) for key in ("early", "late")], [False, False])
    sides.migrate("start", "-force", f"{consul.address}:{HTTP_PORT}").ok()
    cli(consul, *semaphore).ok()


@test("settings must match, and keys can be imported after Consul is lost")
def lost_consul(binary, home):
    sides = Migration(binary, home, acls=False)
    server = sides.leader()
    sides.consul_servers = []
    other = sides.launch_consul("other", {
        **sides.settings(), "server": True, "bootstrap": True,
        "session_ttl_min": "2s", "performance": {"raft_multiplier": 1}})
    sides.await_consul(other)
    write(other, "/v1/kv/setting", "value")
    first, second = (f"{agent.address}:{HTTP_PORT}"
                     for agent in (other, sides.consul))
    until("the setting is named", lambda: "session_ttl_min"
          in refusal(sides, "start", first), SLOW, 0.2)
    contains(refusal(sides, "start", first, second), "not in the same cluster")
    contains(sides.migrate("start", "-force", first).ok().out,
             "session_ttl_min")
    contains(refusal(sides, "start", "-force", second), "is being migrated")
    contains(refusal(sides, "cutover"), "session_ttl_min")
    other.kill()
    contains(refusal(sides, "cutover"), "failed to read the settings")
    for step in "cutover", "finish":
        contains(refusal(sides, step), "restore it from a backup")
    output = sides.migrate("finish", "-force").ok()
    contains(output.out, "without a cut-over")
    cli(server, "kv", "import", "@" + saved_file(output, "json")).ok()
    equal(value_of(server, "setting"), "value")
    write(server, "/v1/kv/setting", method="DELETE")
    cli(server, "snapshot", "restore", "-only=kv/",
        saved_file(output, "snap")).ok()
    equal(value_of(server, "setting"), "value")


@test("a rollback names every kind of record that the cut-over named")
def unsupported_record(binary, home):
    sides = Migration(binary, home, acls=False).start()
    config = {"leaf": 1}
    for _ in range(70):
        config = {"nested": config}
    write(sides.consul, "/v1/config", {
        "Kind": "proxy-defaults", "Name": "global", "Config": config})
    for step in "cutover", "rollback":
        contains(refusal(sides, step), "proxy-defaults")
        contains(sides.migrate(step, "-force").ok().out, ".snap")


@test("an invalid namespace block overrides the token's other policies")
def invalid_namespace(binary, home):
    sides = Migration(binary, home)
    sides.create_token("odd", 'namespace "default" { key "" { policy = 1 } }')
    plain = sides.create_token("app", APP_RULES)
    both = new_token(sides.consul, Policies=[{"Name": "app"}, {"Name": "odd"}])
    sides.start().migrate("cutover", "-force").ok()
    equal(write_statuses(sides.leader(), plain), {200, 403})
    equal(write_statuses(sides.leader(), both), {403})


@test("the fence holds locks whose keys are not valid in a path")
def unclean_keys(binary, home):
    sides = Migration(binary, home, acls=False).start()
    server = sides.leader()
    session = write(server, "/v1/session/create")["ID"]
    for key, step in ("a//old", "cutover"), ("a/../new", "finish"):
        write(server, "/v1/txn",
              [{"KV": {"Verb": "lock", "Key": key, "Session": session}}])
        sides.migrate(step).ok()
        fence = read(sides.consul, "/v1/session/node/praetor-fence")[0]["ID"]
        write(sides.consul, "/v1/txn", [
            {"KV": {"Verb": "check-session", "Key": key, "Session": fence}}])


@test("a damaged snapshot does not replace the saved copy of Consul")
def damaged_snapshot(binary, home):
    sides = Migration(binary, home, acls=False)
    relay = Relay(sides.consul)
    write(sides.consul, "/v1/kv/saved")
    until("the migration starts", lambda: sides.migrate(
        "start", f"127.0.0.1:{relay.server_port}").code == 0, SLOW, 0.2)
    relay.truncates_snapshots = True
    write(sides.consul, "/v1/kv/later")
    contains(sides.migrate("finish", "-force").ok().out, 'key "saved"')


@test("a start names and saves the auth methods that it replaces")
def own_auth_method(binary, home):
    sides = Migration(binary, home).start()
    sides.migrate("finish").ok()
    key = subprocess.check_output(
        ["openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout"])
    key = subprocess.check_output(["openssl", "pkey", "-pubout"], input=key)
    write(sides.leader(), "/v1/acl/auth-method", {
        "Name": "jobs", "Type": "jwt",
        "Config": {"JWTValidationPubKeys": [key.decode()]}})
    rule = write(sides.leader(), "/v1/acl/binding-rule", {
        "AuthMethod": "jobs", "BindType": "service", "BindName": "job"})["ID"]
    start = sides.leader(), "migrate", "start"
    address = f"{sides.consul.address}:{HTTP_PORT}"
    contains(cli(*start, address).err, "auth methods")
    output = cli(*start, "-force", address).ok().out
    for text in '"jobs"', rule, ".snap":
        contains(output, text)


if __name__ == "__main__":
    main()
