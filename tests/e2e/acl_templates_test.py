#!/usr/bin/env python3
"""Templated policies on tokens, roles and binding rules."""

import json

from acl_setup import ACL, create, create_method, server
from cluster import Cluster
from jwt_issuer import AS_ROOT, ROOT, Issuer, login, start_with_acls
from node import Node, check, contains, equal, main, test, until

READ_CATALOG = {"node:db:read", "service:db:read"}
NOMAD = READ_CATALOG | {"agent:db:read", "service:web:write",
                        "service:web-sidecar-proxy:write", "service:db:write"}
GRANTED = {
    "api-gateway:web": READ_CATALOG | {"mesh::read", "service:web:write"},
    "application:web": READ_CATALOG | {
        "service:web:write", "service:web-sidecar-proxy:write",
        "key:web/lock:write", "session:db:write"},
    "discovery": READ_CATALOG | {"agent:db:read", "query:db:read"},
    "dns": READ_CATALOG | {"query:db:read"},
    "node:web": {"node:web:write", "service:db:read"},
    "nomad-client": NOMAD | {"key:db:read"},
    "nomad-server": NOMAD | {"acl::write"},
    "registrar": NOMAD,
    "service:web": READ_CATALOG | {"service:web:write",
                                   "service:web-sidecar-proxy:write"},
}
PERMISSIONS = sorted(set().union(*GRANTED.values()))


def link(template, **fields):
    name, _, variable = template.partition(":")
    if variable:
        fields["TemplateVariables"] = {"Name": variable}
    return {"TemplateName": f"builtin/{name}", **fields}


def permissions(node, token):
    keys = ("Resource", "Segment", "Access")
    answers = node.http(
        "POST", "/v1/internal/acl/authorize",
        [dict(zip(keys, name.split(":"), strict=True)) for name in PERMISSIONS],
        {"X-Consul-Token": token["SecretID"]}).ok().json()
    return {name for name, answer in zip(PERMISSIONS, answers, strict=True)
            if answer["Allow"]}


@test("each template grants its rules on a follower and a client agent")
def grants(binary, home):
    cluster = Cluster(binary, home, config={"acl": ACL})
    follower = cluster.others(cluster.leader())[0]
    client = start_with_acls(binary, f"-retry-join={follower.address}",
                             settings={"acl": ACL}, data_dir=home / "client")
    for template, expected in GRANTED.items():
        token = create(client, "token", TemplatedPolicies=[link(template)] * 2)
        equal(len(token["TemplatedPolicies"]), 1)
        for node in (follower, client):
            equal(permissions(node, token), expected, template)
    equal(token["TemplatedPolicies"], [{
        "TemplateID": "00000000-0000-0000-0000-000000000003",
        "TemplateName": "builtin/service",
        "TemplateVariables": {"name": "web"}}])
    equal(client.get("/v1/acl/tokens?servicename=WEB", headers=AS_ROOT),
          [token])
    for name, status in (("web", 200), ("db", 403)):
        equal(client.http("PUT", "/v1/agent/service/register", {"Name": name},
                          {"X-Consul-Token": token["SecretID"]}).status, status)


@test("invalid links, binding rules and claims are rejected")
def invalid(binary, home):
    node, issuer = start_with_acls(binary), Issuer(home, "key")
    for links, reason in (
            ([link("nope")], "unknown templated policy"),
            ([link("node")], "requires the variable"),
            ([link("service:Web")], "lowercase"),
            ([link('api-gateway:a" {} acl = "write')], "invalid name"),
            ([link(f"node:n{i}") for i in range(5000)], "limit")):
        for kind in ("token", "role"):
            contains(node.http("PUT", f"/v1/acl/{kind}", {
                "Name": "r", "TemplatedPolicies": links}, AS_ROOT).text, reason)
    rule = create_method(node, issuer)
    for change, reason in (
            ({"BindName": "builtin/nope"}, "unknown templated policy"),
            ({"BindVars": None}, "requires the variable"),
            ({"BindVars": {"Name": "${value.nope}"}}, "Invalid Binding Rule"),
            ({"Selector": "nope == 1"}, "Selector is invalid"),
            ({"BindType": "role", "BindName": "r"}, "BindVars cannot be set")):
        contains(node.http("PUT", "/v1/acl/binding-rule", rule | change,
                           AS_ROOT).text, reason)
    create(node, "binding-rule", **rule)
    contains(login(node, "jobs", issuer.token(sub='a"b')).text, "invalid name")


@test("links and long lifetimes survive a restart and every kind of restore")
def durable(binary, home):
    node, issuer = server(binary, home, "dc1"), Issuer(home, "key")
    create(node, "binding-rule", **create_method(node, issuer))
    create(node, "role", Name="dns", TemplatedPolicies=[link("dns")])
    by_role = create(node, "token", Roles=[{"Name": "dns"}])
    by_login = login(node, "jobs", issuer.token(sub="web")).ok().json()

    def verify(agent):
        equal(permissions(agent, by_role), GRANTED["dns"])
        equal(permissions(agent, by_login), GRANTED["service:web"])
        token = login(agent, "jobs", issuer.token(sub="web")).ok().json()
        equal(token["TemplatedPolicies"], by_login["TemplatedPolicies"])

    def snapshot(*args):
        node.cli("snapshot", args[0], f"-token={ROOT}", *args[1:]).ok()

    node.restart()
    verify(node)
    native, consul = str(home / "native.snap"), str(home / "consul.snap")
    snapshot("save", native)
    snapshot("save", "-format=consul", consul)
    for args in (["-only=acl", native], [native], [consul]):
        node.http("DELETE", "/v1/acl/auth-method/jobs", headers=AS_ROOT).ok()
        snapshot("restore", *args)
        verify(node)


@test("links are replicated, and apply only in their datacenters")
def replicated(binary, home):
    primary = server(binary, home, "dc1")
    create(primary, "role", Name="dns",
           TemplatedPolicies=[link("dns", Datacenters=["dc2"])])
    token = create(primary, "token", Roles=[{"Name": "dns"}],
                   ExpirationTTL="720h", TemplatedPolicies=[link("node:web")])
    equal(permissions(primary, token), GRANTED["node:web"])
    secondary = server(
        binary, home, "dc2", f"-retry-join-wan={primary.address}",
        enable_token_replication=True, tokens={"replication": "wrong"})
    follower = Node(
        binary, "-server", "-node=follower", "-datacenter=dc2",
        f"-retry-join={secondary.address}", data_dir=home / "follower",
        config={"primary_datacenter": "dc1",
                "acl": ACL | {"enable_token_replication": True}}).start()
    until("the leader's replication error", lambda: follower.get(
        "/v1/acl/replication")["LastErrorMessage"])
    equal(follower.get("/v1/acl/replication")["SourceDatacenter"], "dc1")
    for node in (secondary, follower):
        node.put("/v1/agent/token/replication", {"Token": ROOT},
                 headers=AS_ROOT)
    until("the replica", lambda: token["AccessorID"] in secondary.http(
        "GET", "/v1/changes?last=100", headers=AS_ROOT).text)
    primary.kill()
    equal(permissions(secondary, token), GRANTED["node:web"] | GRANTED["dns"])


@test("the commands link, list, read and preview templates")
def commands(binary, home):
    node = start_with_acls(binary)

    def acl(words, *flags):
        return node.cli("acl", *words.split(), *flags, f"-token={ROOT}")

    def record(words, *flags):
        return json.loads(acl(words, *flags, "-format=json").ok().out)

    equal(acl("templated-policy list").ok().out.split(),
          [link(template)["TemplateName"] for template in GRANTED])
    contains(acl("templated-policy read -name=builtin/node -meta").ok().out,
             'node "{{.Name}}"')
    contains(acl("templated-policy preview -name=builtin/dns").ok().out,
             "query_prefix")
    file = home / "links"
    file.write_text('{"TemplatedPolicy": {"builtin/node": [{"Name": "a"}]}}')
    contains(acl("templated-policy preview", f"-file={file}").ok().out,
             'node "a"')
    file.write_text('TemplatedPolicy "builtin/node" { Name = "a" }\n'
                    'TemplatedPolicy "builtin/dns" {}')
    for kind, name, key in (("role", "-name=r", "ID"),
                            ("token", "-role-name=r", "AccessorID")):
        created = record(f"{kind} create {name}",
                         f"-templated-policy-file={file}")
        flag = "-id" if kind == "role" else "-accessor-id"
        update = f"{kind} update {flag}={created[key]}"
        equal(record(update, "-append-templated-policy=builtin/service",
                     "-var=name:web")["TemplatedPolicies"],
              [link("node:a"), link("dns"), link("service:web")])
        contains(acl(update, "-replace-templated-policy=builtin/dns").ok().out,
                 "Templated Policies:\n   builtin/dns\n      Datacenters: all")
        contains(acl(update, "-var=name:web").err, "Cannot use -var")
        contains(acl(update, "-var=nome:web").err, "expected name:VALUE")
    repeated = acl("templated-policy preview -name=builtin/node",
                   "-var=name:first", "-var=NAME:last").ok()
    contains(repeated.err, '-var sets "NAME" more than once')
    contains(repeated.out, 'node "last"')
    read = f"token read -expanded -accessor-id={created[key]}"
    equal(acl(read).ok().out.count("query_prefix"), 2, "token and role")
    equal(record(read)["ExpandedRoles"][0]["TemplatedPolicies"], [link("dns")])
    create_method(node, Issuer(home, "key"))
    rule = record("binding-rule create -method=jobs -bind-name=builtin/node",
                  "-bind-type=templated-policy", "-bind-vars=name=${value.job}")
    update = f"binding-rule update -id={rule['ID']}"
    contains(acl(update, "-description=d").ok().out, "- Name: ${value.job}")
    check("BindVars" not in record(update, "-bind-type=role", "-bind-name=r"),
          "another type has no variables")


if __name__ == "__main__":
    main()
