#!/usr/bin/env python3
"""Custom policy templates, and acl explain."""

import concurrent.futures
import json

from acl_setup import ACL, create, create_method, server
from cluster import Cluster
from jwt_issuer import AS_ROOT, ROOT, Issuer, login, start_with_acls
from node import Skipped, check, contains, equal, main, test, until

PATH = "/v1/acl/templated-policy/name/app"
RULES = """
key_prefix "{{.Env}}/{{.Name}}/" { policy = "write" }
key "{{.Env}}/{{.Name}}/secret" { policy = "deny" }
service "{{.Name}}" { policy = "write" }
"""
REVOKED = RULES.replace("write", "deny")
OVERLAPPING = RULES + 'key_prefix "{{.Name}}/" { policy = "write" }'
LINK = {"TemplateName": "app",
        "TemplateVariables": {"Name": "web", "Env": "prod"}}
GRANTED = ["prod/web/a"]


def put_template(node, rules=RULES):
    return node.http("PUT", PATH, {"Template": rules}, AS_ROOT)


def using(token):
    return {"X-Consul-Token": token["SecretID"]}


def writable(node, token):
    return [key for key in ("prod/web/a", "prod/web/secret", "prod/web2/a")
            if node.http("PUT", f"/v1/kv/{key}", "1",
                         using(token)).status == 200]


def registers(node, token):
    return node.http("PUT", "/v1/agent/service/register", {"Name": "web"},
                     using(token)).status == 200


def acl(node, words, *arguments, secret=ROOT):
    return node.cli("acl", *words.split(), f"-token={secret}", *arguments)


def start_client(binary, home, peer):
    return start_with_acls(
        binary, "-node=client", f"-retry-join={peer.address}",
        settings={"acl": ACL | {"token_ttl": "100ms"}},
        data_dir=home / "client")


@test("an unknown template name is a bad request")
def unknown_name(binary):
    response = start_with_acls(binary).http("GET", PATH, headers=AS_ROOT)
    equal((response.status, response.text),
          (400, "Bad request: Invalid templated policy Name: app"))


@test("rules that overlap for different values are rejected")
def overlap(binary):
    node = start_with_acls(binary)
    for _ in "create", "update":
        response = put_template(node, OVERLAPPING)
        equal(response.status, 400)
        contains(response.text, "reach the names of another")
        put_template(node).ok()


@test("doctor reports a stored template whose rules overlap", before=(0, 5))
def stored_overlap(binary, home, old_release):
    node = start_with_acls(old_release, "-server", "-bootstrap", data_dir=home,
                           settings={"acl": ACL})
    if put_template(node, OVERLAPPING).status != 200:
        raise Skipped("the release cannot store this template")
    token = create(node, "token", TemplatedPolicies=[LINK])
    node.binary = binary
    node.restart()

    def is_reported():
        return "does not isolate" in node.cli("doctor", f"-token={ROOT}").out

    until("a finding", is_reported)
    put_template(node, OVERLAPPING).ok()
    equal(writable(node, token), GRANTED)
    put_template(node).ok()
    until("no finding", lambda: not is_reported())


@test("an update reaches followers, client agents and blocking queries")
def updates(binary, home):
    cluster = Cluster(binary, home, config={"acl": ACL})
    follower = cluster.others(cluster.leader())[0]
    client = start_client(binary, home, follower)
    acl(client, "templated-policy create -name=app", f"-rules={RULES}").ok()
    file = home / "links.hcl"
    file.write_text('TemplatedPolicy "app" { Env = "prod" Name = "web" }')
    acl(client, "role create -name=web", f"-templated-policy-file={file}").ok()
    contains(acl(client, "role read -name=web").ok().out, "env: prod")
    token = create(client, "token", Roles=[{"Name": "web"}])
    chosen = f"-accessor-id={token['AccessorID']}"
    for node in follower, client:
        equal(writable(node, token), GRANTED)
        check(registers(node, token), "the service is denied")
    contains(acl(client, "token read -expanded", chosen).ok().out, "prod/web/")
    denial = acl(client, "explain", chosen, "key:read", "prod/web/secret")
    equal(denial.code, 1)
    contains(denial.out, '"deny" }\n      from templated-policy app '
             "(env=prod, name=web), through role web\nOverridden:")
    own = acl(client, "explain", "key:read", "a", secret=token["SecretID"])
    equal((own.code, own.out), (2, ""))
    contains(own.err, "acl:read")
    key = "/v1/kv/prod/web/a"
    index = client.http("GET", key, headers=using(token)).index
    with concurrent.futures.ThreadPoolExecutor() as pool:
        blocked = pool.submit(client.http, "GET", f"{key}?index={index}",
                              headers=using(token))
        acl(client, "templated-policy update -name=app",
            f"-rules={REVOKED}").ok()
        until("the cache expires", lambda: not registers(client, token))
        follower.put(key, "2", headers=AS_ROOT)
        equal(blocked.result().status, 403)
    equal(writable(follower, token), [])


@test("writes that would break a link or widen a rule are rejected")
def rejected(binary, home):
    node, issuer = server(binary, home, "dc1"), Issuer(home, "key")

    def refusal(path, body, verb="PUT"):
        response = node.http(verb, f"/v1/acl/{path}", body, AS_ROOT)
        check(response.status != 200, f"{path} has accepted {body}")
        return f"{response.status} {response.text}"

    equal(refusal("token", {"TemplatedPolicies": [LINK]}), "400 Bad request: "
          'Invalid TemplatedPolicies: unknown templated policy "app"')
    template_id = put_template(node).ok().json()["TemplateID"]
    for name in "APP", "builtin/own", "a b":
        contains(refusal("templated-policy", {"TemplateName": name}), "400")
    check(template_id not in node.http(
        "GET", "/v1/acl/policies", headers=AS_ROOT).text, "it is listed")
    refusal("policy", {"Name": "template:other"})
    refusal(f"policy/{template_id}", {"Name": "plain"})
    for kind in "token", "role":
        refusal(kind, {"Name": "r", "Policies": [{"ID": template_id}]})
    rule = create_method(node, issuer) | {"BindName": "app"}
    contains(refusal("binding-rule", rule), '"env" is required')
    acl(node, "binding-rule create -method=jobs -bind-name=app",
        "-bind-type=templated-policy", "-bind-vars=env=prod",
        "-bind-vars=name=${value.job}").ok()
    for claim in "", "*", "a/b", "..", 'a" {} acl = "write', "a\x03env\x03b":
        equal(login(node, "jobs", issuer.token(sub=claim)).status, 400, claim)
    token = json.loads(acl(node, "token create -templated-policy=app",
                           "-var=name:web", "-var=env:prod",
                           "-format=json").ok().out)
    acl(node, f"token update -accessor-id={token['AccessorID']}").ok()
    equal(writable(node, token), GRANTED)
    for user, path in (("binding rule", "auth-method/jobs"),
                       ("token", f"token/{token['AccessorID']}")):
        contains(put_template(node, RULES.replace("Env", "Team")).text, user)
        contains(acl(node, "templated-policy delete -name=app").err, user)
        contains(refusal(f"policy/{template_id}", None, "DELETE"), user)
        node.http("DELETE", f"/v1/acl/{path}", headers=AS_ROOT).ok()
    acl(node, "templated-policy delete -name=app").ok()
    node.http("DELETE", PATH, headers=AS_ROOT).ok()


@test("templates survive restarts and restores, and go to Consul as policies")
def durable(binary, home):
    node, issuer = server(binary, home, "dc1"), Issuer(home, "key")
    put_template(node).ok()
    create(node, "binding-rule", **create_method(node, issuer) | {
        "BindName": "app", "BindVars": {"Name": "${value.job}", "Env": "prod"}})
    token = login(node, "jobs", issuer.token(sub="web")).ok().json()
    contains(node.http("GET", "/v1/changes?last=100", headers=AS_ROOT).text,
             "template:app")

    def snapshot(verb, *arguments):
        return node.cli("snapshot", verb, f"-token={ROOT}", *arguments).ok()

    node.restart()
    equal(writable(node, token), GRANTED)
    native, consul = str(home / "native.snap"), str(home / "consul.snap")
    snapshot("save", native)
    snapshot("save", "-format=consul", consul)
    for arguments in ["-only=acl", native], [native]:
        for path in "/v1/acl/auth-method/jobs", PATH:
            node.http("DELETE", path, headers=AS_ROOT).ok()
        put_template(node, REVOKED).ok()
        snapshot("restore", *arguments)
        equal(writable(node, token), GRANTED)
        fresh = login(node, "jobs", issuer.token(sub="web")).ok().json()
        equal(writable(node, fresh), GRANTED)
    snapshot("restore", consul)
    equal(writable(node, token), GRANTED)
    equal(node.get("/v1/acl/binding-rules", headers=AS_ROOT), [])
    equal(node.http("GET", PATH, headers=AS_ROOT).status, 400)


@test("a secondary datacenter replicates a template and its updates")
def replicated(binary, home):
    primary = server(binary, home, "dc1")
    secondary = server(
        binary, home, "dc2", f"-retry-join-wan={primary.address}",
        enable_token_replication=True, tokens={"replication": ROOT})
    put_template(secondary, REVOKED).ok()
    token = create(primary, "token",
                   TemplatedPolicies=[LINK | {"Datacenters": ["dc2"]}])
    for name in token["AccessorID"], "template:app":
        until("the replica", lambda name=name: name in secondary.http(
            "GET", "/v1/changes?last=100", headers=AS_ROOT).text)
    equal(writable(secondary, token), [])
    put_template(primary).ok()
    until("the update", lambda: writable(secondary, token))
    for node, flag, code in ((primary, "", 1), (secondary, "", 0),
                             (primary, "-datacenter=dc2", 0)):
        equal(acl(node, f"explain {flag} -accessor-id={token['AccessorID']}",
                  "service:write", "web").code, code)
    primary.kill()
    equal(writable(secondary, token), GRANTED)


@test("an earlier client enforces templates")
def mixed(binary, home, released):
    primary = server(binary, home, "dc1")
    client = start_client(released, home, primary)
    put_template(primary).ok()
    token = create(primary, "token", TemplatedPolicies=[LINK])
    equal(writable(client, token), GRANTED)
    check(registers(client, token), "the service is denied")
    put_template(primary, REVOKED).ok()
    until("the cache expires", lambda: not registers(client, token))


if __name__ == "__main__":
    main()
