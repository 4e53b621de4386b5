#!/usr/bin/env python3
"""Bootstrap secrets, the validation of rules, and the management of tokens."""

import json

from jwt_issuer import AS_ROOT, ROOT, login, start_with_acls
from node import Node, contains, equal, main, test, until


def put(node, kind, **fields):
    return node.http("PUT", f"/v1/acl/{kind}", fields, AS_ROOT)


def token_with(node, rules):
    put(node, "policy", Name="own", Rules=rules).ok()
    token = put(node, "token", Policies=[{"Name": "own"}]).ok().json()
    return {"X-Consul-Token": token["SecretID"]}


@test("a bootstrap uses the chosen secret, and a bad one does not spend it")
def bootstrap(binary, home):
    config = {"acl": {"enabled": True, "default_policy": "deny"}}
    server = Node(binary, "-server", "-bootstrap-expect=1", config=config,
                  data_dir=home / "server").start()
    client = Node(binary, "-node=client", f"-retry-join={server.address}",
                  config=config, data_dir=home / "client").start()
    for secret, reason in (
            ("", "empty"), ("root", "must be a UUID"),
            ("00000000-0000-0000-0000-000000000002", "reserved")):
        contains(client.cli("acl", "bootstrap", "-", stdin=secret).err, reason)
    equal(put(client, "bootstrap", Secret=ROOT).status, 400)
    (home / "secret").write_text(ROOT + "\n")
    command = ("acl", "bootstrap", str(home / "secret"))
    contains(client.cli(*command).ok().out, ROOT)
    token = client.get("/v1/acl/token/self", headers=AS_ROOT)
    contains(client.cli(*command).err, "no longer allowed")
    (home / "server/acl-bootstrap-reset").write_text(str(token["CreateIndex"]))
    contains(client.cli(*command).err, "already exists")


@test("a rule takes effect or is rejected")
def rules(binary, home):
    node = start_with_acls(binary)
    for text, reason in (
            ('keys "" { policy = "deny" }', 'At 1:1: unknown rule "keys"'),
            ('{"operators": "deny"}', 'unknown rule "operators"'),
            ('namespace_prefix "" { acl = "read" }', "Enterprise"),
            ('service "" { policy = "read" intention = "deny" }', "unknown f"),
            ('node "" { policy = "read" intentions = "deny" }', "unknown f"),
            ('key "" { policy = "deny" policy = "write" }', "already set"),
            ('acl = "deny" ACL = "write"', "already set"),
            ('key_prefix { policy = "deny" }', 'expected key_prefix "NAME"'),
            ('{"key": [{"a": [{"policy": "no"}]}]}', "Invalid key policy")):
        response = put(node, "policy", Name="p", Rules=text)
        equal(response.status, 500, text)
        contains(response.text, reason)
    headers = token_with(node, '{"key": [{"a": [{"policy": "read"}]}]}')
    equal([node.http(method, "/v1/kv/a", headers=headers).status
           for method in ("GET", "PUT")], [404, 403])


@test("a list of tokens has secrets only for acl:write")
def secrets(binary, home):
    node = start_with_acls(binary)
    reader = token_with(node, 'acl = "read"')
    index = node.http("GET", "/v1/acl/tokens", headers=reader).index
    for query in ("", "?stale", f"?index={index}&wait=1ms"):
        path = "/v1/acl/tokens" + query
        contains(node.http("GET", path, headers=AS_ROOT).text, ROOT)
        equal({token["SecretID"] for token in node.get(path, headers=reader)},
              {"<hidden>"})


@test("missing records and unsupported features are reported by name")
def errors(binary, home):
    node = start_with_acls(binary)
    for kind in ("token", "policy", "role", "binding-rule", "auth-method"):
        path = f"/v1/acl/{kind}/{ROOT}"
        node.http("DELETE", path, headers=AS_ROOT).ok()  # Vault relies on it
        equal(node.http("DELETE", path).status, 403)
    path = "/v1/acl/policy/name/builtin%252Fglobal-read-only"
    until("the policy under the name that the Go client sends",
          lambda: node.http("GET", path, headers=AS_ROOT).status == 200)
    equal(node.http("GET", path + "x", headers=AS_ROOT).status, 404)
    equal(node.http("POST", "/v1/acl/logout").status, 401)
    contains(login(node, "nope", "x").text, 'auth method "nope" not found')
    contains(put(node, "token", Partition="a").text, "Enterprise")
    contains(put(node, "token", ExpirationTTL=2**63 - 1).text, "cannot be")
    contains(put(node, "auth-method", Name="m", Type="aws-iam").text,
             "aws-iam is not supported")
    contains(node.cli("login", "-aws-auto-bearer-token").err, "aws-iam")


@test("token update appends, replaces and preserves links")
def update(binary, home):
    node = start_with_acls(binary)
    for name in "ab":
        put(node, "policy", Name=name).ok()
        put(node, "role", Name=name).ok()
    accessor = put(node, "token", Name="n").ok().json()["AccessorID"]

    def run(flags, id_flag="-accessor-id"):
        return node.cli("acl", "token", "update", f"-token={ROOT}", id_flag,
                        accessor, "-format=json", *flags.split())

    def counts(*args):
        token = json.loads(run(*args).ok().out)
        equal(token["Name"], "n")
        return [len(token.get(kind, [])) for kind in (
            "Policies", "Roles", "ServiceIdentities", "NodeIdentities")]

    for count, name in enumerate("ab", 1):
        equal(counts(f"-append-policy-name={name} -append-role-name={name} "
                     f"-append-service-identity={name} "
                     f"-append-node-identity={name}:dc1"), [count] * 4)
    equal(counts("-description=d"), [2, 2, 2, 2])
    contains(run("-role-name=a -append-role-name=b").err, "Cannot combine")
    equal(counts("-policy-name=a"), [1, 2, 2, 2])
    contains(run("-policy-name=a", "-id").err, "that no flag names")
    equal(counts("-policy-name=a -no-merge", "-id"), [1, 0, 0, 0])


if __name__ == "__main__":
    main()
