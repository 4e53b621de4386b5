#!/usr/bin/env python3
"""Each kind of `snapshot restore -only` does what the manual says."""

from node import contains, equal, main, test, text64
from stored_state import Server, equal_records

PROVIDER = {"Kind": "jwt-provider", "Name": "idp",
            "JSONWebKeySet": {"Local": {"JWKS": text64(
                '{"keys":[{"kty":"oct","k":"c2VjcmV0"}]}')}}}


def check_rejected(server, archive, part, reason):
    before = server.records()
    for path in ("plan", "part"):
        response = server.send("PUT", f"/v1/snapshot/{path}?only={part}",
                               archive)
        equal(response.status, 409, response.text)
        contains(response.text, reason)
    equal_records(server.records(), before, "after a rejected restore")


def instance(server, name, instance_id, check_id):
    server.register(Service={"ID": instance_id, "Service": name}, Check={
        "CheckID": check_id, "ServiceID": instance_id,
        "Status": "passing"}).ok()


@test("a service takes no instance, check or session from another owner")
def services(binary, home):
    server = Server(binary, home)
    instance(server, "shop", "a", "up")
    instance(server, "shop", "b", "ready")
    archive = server.save()
    for instance_id, check_id in (("a", "other"), ("c", "up")):
        instance(server, "ledger", instance_id, check_id)
        check_rejected(server, archive, "service/shop", 'service "ledger"')
        server.restore(archive, "service/shop", "service/ledger").ok()
    instance(server, "shop", "b", "up")
    server.restore(archive, "service/shop").ok()
    equal(server.records()["check", "db", "up"]["ServiceID"], "a")
    server.put("/v1/catalog/deregister", {"Node": "db"})
    server.register("DB").ok()
    for written in (2, 0):
        report = server.restore(archive, "service/shop").ok().json()
        equal(report[0]["Written"], written)
    instance(server, "shop", "a", "new")
    session = server.put("/v1/session/create",
                         {"Node": "db", "NodeChecks": ["new"]})
    check_rejected(server, archive, "service/shop", session["ID"])


@test("a key with a TTL in the snapshot or in the cluster is skipped")
def keys(binary, home):
    server = Server(binary, home)
    for key in ("a/1", "a/2?ttl=1h"):
        server.put(f"/v1/kv/{key}", "old")
    archive = server.save()
    for key in ("a/1?ttl=1h", "a/2"):
        server.put(f"/v1/kv/{key}", "new")
    before = server.records()
    server.put("/v1/kv/a/3", "new")
    report = server.restore(archive, "kv/", "kv/a/").ok().json()
    equal([part["Removed"] for part in report], [1, 0])
    equal_records(server.records(), before, "keys")


@test("restored intentions and config entries keep their JWT providers")
def providers(binary, home):
    server = Server(binary, home)
    server.put("/v1/config", {"Kind": "service-defaults", "Name": "shop",
                              "Protocol": "http"})
    entry = {"Kind": "service-intentions", "Name": "shop",
             "Sources": [{"Name": name, "Action": "allow"} for name in "ab"]}
    server.put("/v1/config", entry)
    plain = server.save()
    server.put("/v1/config", PROVIDER)
    server.put("/v1/config", entry | {"JWT": {"Providers": [{"Name": "idp"}]}})
    guarded = server.save()
    for archive, part in ((plain, "config"), (guarded, "intentions")):
        check_rejected(server, archive, part, "idp")
        server.restore(archive, "config", "intentions").ok()
        equal("JWT" in server.get("/v1/config/service-intentions/shop"),
              archive is guarded)


@test("permissive mutual TLS is restored only if a mesh entry allows it")
def permissive(binary, home):
    server = Server(binary, home)
    allowing = {"Kind": "mesh", "AllowEnablingPermissiveMutualTLS": True}
    server.put("/v1/config", allowing)
    server.put("/v1/config", {"Kind": "service-defaults", "Name": "shop",
                              "MutualTLSMode": "permissive"})
    server.put("/v1/config", {"Kind": "mesh"})
    archive = server.save()
    server.delete("/v1/config/service-defaults/shop")
    check_rejected(server, archive, "config", "AllowEnablingPermissive")
    server.put("/v1/config", allowing)
    server.restore(archive, "config").ok()


@test("records that have exchanged their names get them back")
def exchanged(binary, home):
    server = Server(binary, home)
    for part, method, path, field, body in (
            ("acl", "PUT", "/v1/acl/policy", "Name", {}),
            ("acl", "PUT", "/v1/acl/role", "Name", {}),
            ("queries", "POST", "/v1/query", "Name",
             {"Service": {"Service": "shop"}}),
            ("intentions", "POST", "/v1/connect/intentions", "SourceName",
             {"DestinationName": "shop", "Action": "deny"})):
        first, second = (server.send(method, path, body | {field: name})
                         .ok().json()["ID"] for name in "ab")
        archive = server.save()
        for record, name in ((first, "c"), (second, "a"), (first, "b")):
            server.send("PUT", f"{path}/{record}", body | {field: name}).ok()
        server.restore(archive, part).ok()
        contains(str(server.get(f"{path}/{first}")), f"'{field}': 'a'")


@test("ACLs of another cluster leave the caller's token and loadable snapshots")
def acls(binary, home):
    source, server = Server(binary, home / "a"), Server(binary, home / "b")
    for _ in range(60):
        source.put("/v1/kv/index")
    orphan = source.token("deleted", "")
    source.delete(f"/v1/acl/policy/{orphan['Policies'][0]['ID']}")
    source.token("admin", "")
    caller = server.token("admin", 'acl = "write"')["SecretID"]
    server.restore(source.save(), "acl", token=caller).ok()
    server.send("PUT", "/v1/acl/token", {}, caller).ok()
    server.get(f"/v1/acl/token/{orphan['AccessorID']}")
    server.restore(server.save()).ok()
    equal(server.node.log().count("repaired"), 0, "repairs")


@test("a full restore preserves the action and Before of each key version")
def versions(binary, home):
    server = Server(binary, home)
    for number, method in enumerate(["PUT"] * 9 + ["DELETE", "PUT", "PUT"]):
        server.send(method, "/v1/kv/a", str(number)).ok()
    history = server.get("/v1/kv/a?history")
    server.restore(server.save()).ok()
    restored = server.get("/v1/kv/a?history")
    equal(restored[1:], history[-9:])
    equal(restored[0]["Action"], "update")


if __name__ == "__main__":
    main()
