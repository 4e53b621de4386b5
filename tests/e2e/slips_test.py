#!/usr/bin/env python3
"""Commands and requests change only what they name, and report it truly."""

import http.server
import json
import uuid

from acl_setup import ACL, create
from enrolled import Host
from guarded_mesh import serving
from jwt_issuer import AS_ROOT, ROOT, Issuer
from node import (
    Node,
    check,
    contains,
    equal,
    main,
    random_address,
    run,
    test,
    until,
)


def refused(node, command, part):
    words = command.split() if isinstance(command, str) else command
    output = node.cli(*words)
    equal((output.code, output.out), (1, ""), command)
    contains(output.err, part, command)


def fill(node, *names):
    for name in names:
        node.put(f"/v1/kv/{name}", "old")


def keys(node):
    response = node.http("GET", "/v1/kv/?keys")
    return response.json() if response.status == 200 else []


@test("a write that cannot be done as typed keeps the value")
def writes(binary, home):
    node = Node(binary).start()
    fill(node, "k")
    (home / "allow.json").write_text(
        '{"SourceName": "a", "DestinationName": "b", "Action": "allow"}'
    )
    entry = 'Kind = "service-defaults"\nName = "a"\n'
    large = {"key": "large", "value": "AAAA" * 200_000}
    for name, text in {
        "typo.json": '{"SourceName": "a", "Action": "alow"}',
        "two.hcl": entry * 2,
        "ca.json": '{"Provider": "consul", "Confg": {}}',
        "large.json": json.dumps([{"key": "k", "value": "AAAA"}, large]),
        "good.hcl": 'service { name = "a" }',
        "bad.hcl": 'service { name = "b" check { tcp = "127.0.0.1:1" } }',
        "apart.hcl": 'service { name = "c" } check { name = "c" ttl = "1s" }',
    }.items():
        (home / name).write_text(text)
    session = f"-session={uuid.uuid4()}"
    for command, part in (
        ("kv put -base64 k not_base64!", "Cannot base 64 decode"),
        ("kv put -modify-index=1 k new", "requires -cas"),
        ("kv put k -cas", "must precede the first argument"),
        (f"kv put {session} k new", "requires -acquire or -release"),
        (f"kv put -acquire -release {session} k", "cannot be combined"),
        ("kv put -ttl= k new", "-ttl is empty"),
        ("maint -enable web", "Did you mean -service=web?"),
        ("maint -enable false", "Did you mean -enable=false?"),
        ("maint -enable -reason -service=web", "-reason has no value"),
        (f"intention create -deny -file {home}/allow.json", "-deny"),
        (f"intention create -file {home}/allow.json {home}/typo.json", "deny"),
        ("intention create -allow=false a b", "pass -deny"),
        ('kv import [{"key":"k","vaule":"YQ=="}]', "vaule"),
        (f"kv import @{home}/large.json", "exceeds the limit"),
        (f"config write {home}/two.hcl", "more than once"),
        (f"connect ca set-config -config-file={home}/ca.json", "Confg"),
        (f"services register {home}/good.hcl {home}/bad.hcl", "Interval"),
        (f"services register {home}/apart.hcl", "inside a service"),
        ("services register -name=a -port=70000", "65535"),
        ("maint -enable=false", "-disable"),
        ("tls ca create -additional-name-constraint=a", "-name-constraint"),
    ):
        refused(node, command, part)
    equal(node.cli("kv", "get", "k").out, "old\n")
    equal(node.get("/v1/agent/checks"), {})
    equal(node.get("/v1/agent/services"), {})
    equal(node.get("/v1/connect/intentions"), [])
    for words, value in (
        (["k", "-5"], "-5"),
        (["k", "-Xmx1g"], "-Xmx1g"),
        (["--", "k", "-cas"], "-cas"),
        (["k", "--", "-flags"], "-flags"),
        (["k", "--"], "--"),
        (["k", ""], ""),
    ):
        equal(node.cli("kv", "put", *words).ok().err, "")
        equal(node.cli("kv", "get", "k").out, value + "\n")
    child = node.cli("lock", "-shell=false", "l", "echo", "-verbose", "-h", "")
    equal(child.ok().out, "-verbose -h \n")
    equal(node.cli("lock", "l", "--", "echo", "hi").ok().out, "hi\n")
    contains(node.cli("lock", "l", "-h").ok().out, "Usage:")


@test("a prefix that matches a folder and its neighbours is refused")
def prefixes(binary, home):
    node = Node(binary).start()
    everything = ["shop", "shop/a", "shop2/a", "tmp-1", "tmp-2"]
    fill(node, *everything)
    index = node.http("GET", "/v1/kv/?keys").index
    node.cli("snapshot", "save", f"{home}/saved").ok()
    for command, part in (
        ("kv delete -recurse shop", "write shop/\nFor all keys"),
        (["kv", "delete", "-recurse", ""], "is empty"),
        ("kv delete -recurse /", "omit the prefix"),
        ("kv delete shop/", "use -recurse"),
        (f"snapshot restore -only=kv/shop {home}/saved", "-only=kv/shop/"),
    ):
        refused(node, command, part)
    equal(keys(node), everything)
    node.cli("kv", "delete", "-recurse", "tmp-").ok()
    node.cli("kv", "delete", "-recurse", "-all-matches", "shop").ok()
    equal(keys(node), [])
    refused(node, f"kv restore -recurse -at={index} shop", "-all-matches")
    node.cli("kv", "restore", "-recurse", f"-at={index}", "shop/").ok()
    node.cli("kv", "delete", "-recurse", "shop").ok()
    node.cli("kv", "delete", "missing").ok()
    fill(node, "a")
    node.cli("kv", "delete", "-recurse").ok()
    equal(keys(node), [])


@test("the API honours the value of a flag, also through a client agent")
def flags(binary, home):
    server = Node(binary, "-node=server").start()
    client = Node(binary, f"-retry-join={server.address}", data_dir=home)
    fill(client.start(), "apple")
    for node in (server, client):
        for value in ("false", "False", "0"):
            node.http("DELETE", f"/v1/kv/app?recurse={value}").ok()
            equal(node.http("GET", f"/v1/kv/app?keys={value}").status, 404)
        equal(node.http("DELETE", "/v1/kv/app?recurse=flase").status, 400)
        entry = node.get("/v1/kv/apple?raw=false&stale=false&consistent=1")
        equal(entry[0]["Key"], "apple")
    client.http("DELETE", "/v1/kv/app?recurse=True").ok()
    equal(keys(server), [])


def with_acls(binary):
    node = Node(binary, config={"acl": ACL}).start()
    create(node, "policy", Name="a", Rules='key_prefix "a/" { policy="read" }')
    create(node, "policy", Name="b")
    return node


def as_root(node, command, *flags):
    return node.cli(*command.split(), f"-token={ROOT}", *flags)


@test("an update keeps what its flags do not name")
def updates(binary, home):
    node = with_acls(binary)
    role = create(node, "role", Name="r", Policies=[{"Name": "a"}])
    token = create(
        node,
        "token",
        Policies=[{"Name": "a"}],
        Roles=[{"Name": "r"}],
        ServiceIdentities=[{"ServiceName": "web"}],
        NodeIdentities=[{"NodeName": "n", "Datacenter": "dc1"}],
        TemplatedPolicies=[{"TemplateName": "builtin/dns"}],
    )
    config = {"JWTValidationPubKeys": [Issuer(home, "key").public_pem()]}
    method = create(
        node,
        "auth-method",
        Name="m",
        Type="jwt",
        Config=config,
        DisplayName="d",
    )
    rule = create(
        node, "binding-rule", AuthMethod="m", BindType="role", BindName="r"
    )
    accessor = token["AccessorID"]

    def update(kind, *flags):
        output = as_root(node, f"acl {kind} update", "-format=json", *flags)
        record = json.loads(output.ok().out)
        key = record.get("AccessorID") or record.get("ID") or record["Name"]
        return node.get(f"/v1/acl/{kind}/{key}", headers=AS_ROOT)

    def changed(old, new):
        fields = old.keys() - {"Hash", "ModifyIndex"}
        return {name for name in fields if old[name] != new.get(name)}

    for kind, old, choice in (
        ("token", token, f"-accessor-id={accessor}"),
        ("role", role, f"-id={role['ID']}"),
        ("auth-method", method, "-name=m"),
        ("binding-rule", rule, f"-id={rule['ID']}"),
    ):
        new = update(kind, choice, "-description=new")
        equal(new["Description"], "new")
        equal(changed(old, new) - {"Description"}, set(), kind)
    for flag in ("-description=lost", "-policy-name=b"):
        output = as_root(node, "acl token update", f"-id={accessor}", flag)
        equal(output.code, 1)
        contains(output.err, "-no-merge")
    new = update("token", f"-accessor-id={accessor}", "-policy-name=b")
    equal(changed(token, new), {"Description", "Policies"})
    new = update("token", f"-id={accessor}", "-no-merge", "-policy-name=a")
    links = {
        "Roles",
        "ServiceIdentities",
        "NodeIdentities",
        "TemplatedPolicies",
    }
    equal(changed(token, new), {"Description"} | links)
    new = update("token", f"-id={accessor}", "-policy-name=b")
    equal([link["Name"] for link in new["Policies"]], ["b"])


@test("exports and listings say what ACLs hide")
def hidden(binary):
    node = with_acls(binary)
    for key in ("a/1", "b/1"):
        node.put(f"/v1/kv/{key}", "x", headers=AS_ROOT)
    secret = create(node, "token", Policies=[{"Name": "a"}])["SecretID"]
    refused(node, "kv export", "ACLs hide")
    refused(node, f"kv export -token={secret} b/", "ACLs hide")
    for command in ("kv export", "kv get -recurse", "kv get -keys"):
        output = node.cli(*command.split(), f"-token={secret}").ok()
        equal(output.err.count("ACLs"), 1, command)
        equal(as_root(node, command).ok().err, "")
    equal(as_root(node, "kv export", "none/").ok().out, "[]\n")
    node.put("/v1/agent/token/default", {"Token": secret}, headers=AS_ROOT)
    equal(node.cli("kv", "export", "a/none/").ok().out, "[]\n")


@test("a write in doubt says that it may have been applied")
def doubt(binary):
    errors = []

    class Agent(http.server.BaseHTTPRequestHandler):
        def fail(self):
            if errors[-1]:
                self.send_response(500)
                self.end_headers()
                self.wfile.write(errors[-1].encode())

        do_PUT = do_DELETE = do_GET = fail  # noqa: N815

        def log_message(self, *_):
            pass

    address = random_address()
    with serving(http.server.ThreadingHTTPServer((address, 8500), Agent)):
        for error, is_in_doubt in (
            ("leadership lost while committing log", True),
            ("", True),
            ("No cluster leader", False),
        ):
            errors.append(error)
            for command in (
                "kv put -cas -modify-index=1 k v",
                "kv delete -recurse k/",
                "config delete -kind=mesh -name=mesh",
            ):
                output = run(
                    binary,
                    *command.split(),
                    PRAETOR_HTTP_ADDR=f"{address}:8500",
                )
                equal("may have been applied" in output.err, is_in_doubt, error)
                check(
                    not is_in_doubt or "Did not" not in output.err, output.err
                )


@test("an agent that lacks a service ID names the node, if ACLs allow it")
def owner(binary, home):
    config = {"acl": ACL}
    server = Node(binary, "-node=alpha", config=config).start()
    join = f"-retry-join={server.address}"
    client = Node(binary, "-node=beta", join, config=config, data_dir=home)
    client.start()
    for here, there, name in (
        (client, server, "alpha"),
        (server, client, "beta"),
    ):
        service = {"Name": "shop", "ID": f"shop {name}"}
        there.put("/v1/agent/service/register", service, headers=AS_ROOT)
        for path in (
            f"/v1/agent/service/deregister/shop%20{name}",
            f"/v1/agent/service/maintenance/shop%20{name}?enable=true",
        ):

            def error(headers, node=here, target=path):
                response = node.http("PUT", target, headers=headers)
                equal(response.status, 404)
                return response.text

            until(
                "the name",
                lambda wanted=name: f'node "{wanted}"' in error(AS_ROOT),
            )
            check(
                "node" not in error({}), "an anonymous client learns the node"
            )
    server.kill()
    path = "/v1/agent/service/deregister/typo"
    equal(client.http("PUT", path, headers=AS_ROOT, seconds=5).status, 404)


@test("revoking a host spares a join token that others share")
def shared_token(binary):
    server = Host(binary, "server").start()
    token = server.new_token()
    for name in ("web1", "web2", "web3"):
        server.until_writable(Host(binary, name, token=token["Token"]).start())
    output = server.as_owner("cluster", "revoke", "web1")
    equal(output.code, 1)
    contains(output.err, "cluster revoke -keep-join-token web1")
    contains(output.err, f"cluster token revoke {token['ID']}")
    check("revoked" not in server.as_owner("cluster", "status").out, "a host")
    server.as_owner("cluster", "revoke", "web1", "-keep-join-token").ok()
    contains(server.as_owner("cluster", "token", "list").out, "active")
    server.as_owner("cluster", "token", "revoke", token["ID"]).ok()
    server.as_owner("cluster", "revoke", "web2").ok()


if __name__ == "__main__":
    main()
