#!/usr/bin/env python3
"""Mistakes during a migration from a real Consul lose nothing silently."""

import shutil

from migrating import SLOW, Migration
from migration_steps import call, cli, refusal, saved_file, value_of, write
from node import HTTP_PORT, contains, equal, main, test, until


def wipe_consul(sides):
    sides.consul.kill()
    shutil.rmtree(sides.consul.data_dir / "raft")
    sides.await_consul(sides.consul.launch())


@test("a rollback saves values that were written to Consul with a lock")
def locked_writes(binary, home):
    sides = Migration(binary, home, acls=False).start()
    consul, server = sides.consul, sides.leader()
    keys = ("same", "changed", "fenced", "new")
    for key in keys[:-1]:
        write(consul, f"/v1/kv/{key}", "old")
    sides.migrate("cutover").ok()
    session = write(consul, "/v1/session/create", {"LockDelay": "0s"})["ID"]
    for key in keys:
        write(consul, f"/v1/kv/{key}?acquire={session}", "direct")
    write(consul, f"/v1/session/destroy/{session}")
    write(server, "/v1/kv/changed", "local")
    session = write(server, "/v1/session/create")["ID"]
    write(server, f"/v1/kv/fenced?acquire={session}", "local")
    write(server, "/v1/internal/migration/sync-replica")
    contains(refusal(sides, "rollback"), 'key "same"')
    output = sides.migrate("rollback", "-force").ok()
    cli(server, "kv", "import", "@" + saved_file(output, "json")).ok()
    for key in keys:
        equal(value_of(consul, key), "direct", key)
    equal("Nothing was rolled back" in output.out, False)
    contains(sides.migrate("rollback").ok().out, "Nothing was rolled back")


@test("a fenced token can replace the migration's token")
def new_token(binary, home):
    sides = Migration(binary, home).start()
    consul, server = sides.consul, sides.leader()
    secret = write(consul, "/v1/acl/token",
                   {"Policies": [{"Name": "global-management"}]})["SecretID"]
    sides.migrate("cutover").ok()
    sides.migrate("start", f"-consul-token={secret}",
                  f"{consul.address}:{HTTP_PORT}").ok()
    equal(sides.status()["Fence"], "set")
    equal(call(consul, "PUT", "/v1/kv/a").status, 403)
    write(server, "/v1/kv/a")
    sides.migrate("finish").ok()
    contains(refusal(sides, "start", f"{consul.address}:{HTTP_PORT}"),
             "Consul is fenced")
    archive = str(home / "fenced.snap")
    cli(consul, "snapshot", "save", archive).ok()
    output = cli(server, "snapshot", "restore", archive).ok()
    contains(output.out + output.err, "acl policy delete -name=praetor-fence")
    cli(server, "acl", "policy", "delete", "-name=praetor-fence").ok()
    write(server, "/v1/kv/a")


@test("an empty Consul replaces neither the replica nor the saved snapshot")
def empty_consul(binary, home):
    sides = Migration(binary, home, acls=False)
    consul, server = sides.consul, sides.leader()
    for _ in range(50):  # more than the index of a new cluster
        write(consul, "/v1/kv/a", "value")
    write(consul, "/v1/config", {"Kind": "service-defaults", "Name": "web"})
    sides.start()
    wipe_consul(sides)
    until("the loss is reported", lambda: "lost its configuration"
          in sides.status()["Replica"]["Error"], SLOW)
    for _ in range(100):  # overtakes the index of the saved snapshot
        write(consul, "/v1/kv/b")
    output = sides.migrate("finish", "-force").ok()
    contains(saved_file(output, "snap"), "/consul-")
    cli(server, "kv", "import", "@" + saved_file(output, "json")).ok()
    equal(value_of(server, "a"), "value")
    server.get("/v1/config/service-defaults/web")


@test("a new leader keeps the tokens that an empty Consul has lost")
def empty_consul_with_acls(binary, home):
    sides = Migration(binary, home)
    consul, server = sides.consul, sides.leader()
    for _ in range(50):  # more than the index of a new cluster
        write(consul, "/v1/kv/a")
    write(consul, "/v1/config", {"Kind": "service-defaults", "Name": "web"})
    sides.start()
    server.kill()
    wipe_consul(sides)
    until("the server has restarted", server.launch().is_ready, SLOW)
    until("the loss is reported", lambda: "lost its configuration"
          in call(server, "GET", "/v1/operator/migration").text, SLOW)
    for _ in range(2):
        call(server, "PUT", "/v1/internal/migration/sync-replica")
    sides.migrate("finish", "-force").ok()
    server.get("/v1/acl/token/self",
               headers={"X-Consul-Token": sides.host_token})


@test("the fence covers a policy whose namespace block Consul ignores")
def namespace_blocks(binary, home):
    sides = Migration(binary, home)
    secrets = {level: sides.create_token(level, f"""
        key_prefix "{level}/" {{ policy = "write" }}
        namespace "default" {{
          key_prefix "{level}/" {{ policy = "{level}" }}
        }}""") for level in ("deny", "invalid")}

    def statuses():
        return [sides.consul.http("PUT", f"/v1/kv/{level}/a",
                                  headers={"X-Consul-Token": secret}).status
                for level, secret in secrets.items()]

    equal(statuses(), [200, 200])
    sides.start().migrate("cutover", "-force").ok()
    until("both tokens are fenced", lambda: statuses() == [403, 403], SLOW)


@test("a cut-over from an empty Consul needs -force, and saves the keys")
def cutover_after_loss(binary, home):
    sides = Migration(binary, home, acls=False)
    server = sides.leader()
    for _ in range(100):  # more than the index of a new cluster
        write(sides.consul, "/v1/kv/a", "value")
    sides.start().migrate("cutover").ok()
    sides.migrate("rollback").ok()
    wipe_consul(sides)
    until("the loss is named", lambda: "Consul has lost data"
          in refusal(sides, "cutover"), SLOW, 0.2)
    output = sides.migrate("cutover", "-force").ok()
    cli(server, "kv", "import", "@" + saved_file(output, "json")).ok()
    for step in ("rollback", "cutover"):  # the loss no longer counts
        sides.migrate(step).ok()
    equal(value_of(server, "a"), "value")


@test("the advice fits hosts that cannot simply move")
def host_advice(binary, home):
    sides = Migration(binary, home, acls=False)
    write(sides.consul, "/v1/agent/service/register", {"Name": "web"})
    output = sides.start().migrate("cutover", "-force").ok()
    for text in output.out, refusal(sides, "finish"):
        contains(text, "move the services and sessions")
    sides.launch_host("s0")
    until("the duplicate is named", lambda: "stop one of the two agents"
          in refusal(sides, "finish"), SLOW, 0.2)


if __name__ == "__main__":
    main()
