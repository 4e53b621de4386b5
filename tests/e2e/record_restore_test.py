#!/usr/bin/env python3
"""Policies, roles and config entries return to earlier versions."""

from enrolled import Host
from node import Node, contains, equal, main, test

READ = 'operator = "read"'


def index_of(server):
    return server.admin("GET", "/v1/changes?last=1").ok().index


def put_acl(server, path, **record):
    return server.admin("PUT", f"/v1/acl/{path}", record).ok().json()


def allows(server, token):
    headers = {"X-Consul-Token": token["SecretID"]}
    return (
        server.http(
            "GET", "/v1/operator/raft/configuration", None, headers
        ).status
        == 200
    )


@test("a policy and a role are restored alone, even after their deletion")
def acl_records(binary, home):
    server = Host(binary, "s1").start()
    client = server.add("c1.example")  # such a name needs a policy
    empty = index_of(server)
    policy = put_acl(server, "policy", Name="p", Rules=READ)["ID"]
    role = put_acl(server, "role", Name="r", Policies=[{"ID": policy}])["ID"]
    server.as_owner("snapshot", "save", home / "saved").ok()
    good = index_of(server)
    put_acl(server, f"policy/{policy}", Name="renamed", Rules="")
    token = put_acl(server, "token", Description="later", Roles=[{"ID": role}])
    preview = server.as_owner(
        "snapshot", "restore", "-only=acl", "-dry-run", home / "saved"
    )
    contains(preview.ok().out, f"delete token {token['AccessorID']} (later)")
    secret = (server.data_dir / "cluster/admin-token").read_text()

    def restore(kind, name, *flags, at=good):
        return client.cli(
            "acl",
            kind,
            "restore",
            f"-token={secret}",
            f"-name={name}",
            f"-at={at}",
            *flags,
        )

    contains(restore("policy", "renamed", "-dry-run").ok().out, f"+{READ}")
    contains(
        restore("policy", "p", "-cas", f"-modify-index={good}").err,
        "changed at index",
    )
    contains(
        restore("policy", "p", f"-token={token['SecretID']}").err,
        "Permission denied",
    )
    contains(restore("policy", "global-management").err, "built-in")
    *_, of_host = server.admin(
        "GET", f"/v1/changes?kind=policy&before={empty + 1}"
    ).json()
    before_join = restore("policy", of_host["Name"], at=of_host["Index"] - 1)
    contains(before_join.err, "depends on")
    contains(restore("policy", "typo").err, "did not exist")
    equal(allows(server, token), False)
    restore("policy", "p").ok()
    equal(allows(server, token), True)
    contains(restore("policy", "p").ok().out, "Nothing differs")
    for record in ("policy", "p"), ("role", "r"):
        contains(restore(*record, at=empty).ok().out, "Deleted")
    contains(restore("role", "r").ok().err, "is left out")
    equal(allows(server, token), False)
    restore("policy", "p").ok()
    restore("role", "r").ok()
    equal(allows(server, token), True)
    server.admin("DELETE", f"/v1/acl/policy/{policy}").ok()
    put_acl(server, "policy", Name="p")
    contains(restore("policy", "p").ok().err, "created again")
    server.as_owner("snapshot", "restore", home / "saved").ok()
    contains(restore("policy", "p").err, "does not reach back")


@test("a restored role links to a template that was created again")
def recreated_template(binary):
    server = Host(binary, "s1").start()
    path = "templated-policy/name/ops"
    put_acl(server, path, Template=READ)
    links = [{"TemplateName": "ops"}]
    role = put_acl(server, "role", Name="r", TemplatedPolicies=links)["ID"]
    token = put_acl(server, "token", Roles=[{"ID": role}])
    good = index_of(server)
    for deleted in f"role/{role}", path:
        server.admin("DELETE", f"/v1/acl/{deleted}").ok()
    put_acl(server, path, Template=READ)
    server.as_owner("acl", "role", "restore", "-name=r", f"-at={good}").ok()
    equal(allows(server, token), True)


@test("a config entry is restored unless that breaks another one")
def config_entries(binary):
    node = Node(binary).start()

    def write(kind, **fields):
        node.put("/v1/config", {"Kind": kind, "Name": "web", **fields})

    def restore(kind, *flags):
        return node.cli(
            "config",
            "restore",
            f"-kind={kind}",
            "-name=web",
            f"-at={good}",
            *flags,
        )

    write("service-defaults", Protocol="tcp")
    write("service-intentions", Sources=[{"Name": "a", "Action": "allow"}])
    good = node.http("GET", "/v1/changes?last=1").index
    write("service-defaults", Protocol="http")
    write("service-router")
    write("service-intentions", Sources=[{"Name": "b", "Action": "deny"}])
    contains(restore("service-defaults", "-dry-run").err, "protocol")
    contains(
        restore("service-router", "-dry-run").ok().out,
        "Would delete config entry service-router/web",
    )
    for kind in "service-router", "service-defaults", "service-intentions":
        restore(kind).ok()
        contains(restore(kind).ok().out, "Nothing differs")
    equal(node.get("/v1/config/service-defaults/web")["Protocol"], "tcp")
    equal(
        [rule["SourceName"] for rule in node.get("/v1/connect/intentions")],
        ["a"],
    )
    contains(restore("other").err, "invalid config entry kind")


if __name__ == "__main__":
    main()
