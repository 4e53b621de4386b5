#!/usr/bin/env python3
"""The oidc auth method against a mock provider."""

import concurrent.futures
import gzip
import json

from cluster import Cluster
from jwt_issuer import AS_ROOT, ROOT, Issuer, add_method, login, start_with_acls
from node import Node, check, contains, equal, main, test, until
from oidc_mock import (ACL, CODE_PREFIX, REDIRECT, SECRET, USER, Provider,
                       auth_url, callback, parameters)


def rejects(response, reason):
    check(response.status >= 400, f"accepted in spite of {reason}")
    contains(response.text, reason)


def holder(token):
    return {"X-Consul-Token": token["SecretID"]}


def users(node, query, headers=AS_ROOT):
    return [change["By"].get("User") for change in
            node.get(f"/v1/changes?{query}", headers=headers)]


def audited(path):
    return {"acl": ACL, "log_level": "trace", "ui": True, "audit": {
        "enabled": True, "sink": {"main": {"path": str(path)}}}}


@test("each setting takes effect or is rejected by name")
def settings(binary, home):
    node = start_with_acls(binary)
    with Provider(home) as provider:
        for name, value in {
                "JWKSURL": provider.url, "BoundIssuer": "x", "Unknown": 1,
                "ClockSkewLeeway": "x", "OIDCClientID": "", "OIDCScopes": [1],
                "OIDCClientSecret": "", "OIDCClientUsePKCE": "maybe",
                "AllowedRedirectURIs": [REDIRECT + "*"], "BoundAudiences": {},
                "OIDCClientAssertion": {"KeyID": "1"},
                "OIDCDiscoveryURL": provider.url + "/other"}.items():
            rejects(add_method(node, provider.method(**{name: value})), name)
        rejects(add_method(node, provider.method(OIDCDiscoveryCACert="")),
                "certificate")
        path = "/.well-known/openid-configuration"
        provider.overrides[path] = 200, provider.serve(path, {})[1] | {
            "authorization_endpoint": "javascript:0"}
        rejects(add_method(node, provider.method()), "authorization_endpoint")
        provider.overrides.clear()
        add_method(node, provider.method(BoundAudiences=["other"])).ok()
        rejects(callback(node, provider.authorize(node)), "bound audience")
        add_method(node, provider.method(
            OIDCScopes=["email", "openid"], OIDCACRValues=["a", "b"],
            OIDCClientUsePKCE=False)).ok()
        query = parameters(auth_url(node).json()["AuthURL"])
        equal([query["scope"], query["acr_values"], "code_challenge" in query],
              ["openid email", "a b", False])
    equal(node.get("/v1/internal/ui/oidc-auth-methods"),
          [{"Name": "corp", "DisplayName": "", "Kind": "oidc"}])


@test("invalid logins are rejected, and no secret is logged")
def invalid(binary, home):
    node = start_with_acls(binary, settings=audited(home / "audit"))
    with Provider(home) as provider:
        provider.install(node)
        for uri in REDIRECT + "/", REDIRECT + "?a", REDIRECT.replace("0", "1"):
            rejects(auth_url(node, RedirectURI=uri), "redirect_uri")
        rejects(auth_url(node, Meta={"a": "b" * 600}), "Meta")
        for claim, value, reason in (
                ("iss", "x", "different provider"), ("aud", "x", "aud"),
                ("aud", ["shop", "x"], "azp"), ("azp", "x", "azp"),
                ("nonce", None, "nonce"), ("sub", "", "sub"),
                ("sub", "u2", "another sub"), ("exp", 5, "expired"),
                ("exp", None, "exp claim")):
            rejects(callback(node, provider.authorize(node, **{claim: value})),
                    reason)
        body = provider.authorize(node, aud=["shop", "x"], azp="shop")
        provider.issuer = Issuer(home, "unknown")
        other = provider.authorize(node)
        rejects(callback(node, other), "signature")
        for field, value, reason in (
                ("ClientNonce", "", "ClientNonce"), ("State", "x", "state"),
                ("Issuer", "x", "Issuer"), ("Code", other["Code"], "grant")):
            rejects(callback(node, body | {field: value}), reason)
        rejects(login(node, "corp", provider.codes[body["Code"]][1]), "oidc")
        provider.overrides["/userinfo"] = 200, {"sub": "u1"}
        rejects(callback(node, body), "no binding rule")
        provider.overrides["/userinfo"][1].update(groups=["operators"], acr="2")
        callback(node, body).ok()
    check('"acr"' not in node.log(), "userinfo has set the acr claim")
    for verb in "GET", "POST":
        node.http(verb, f"/ui/oidc/callback?state=s&code={CODE_PREFIX}9")
    contains(node.log(), '"groups":["operators"]')
    for text in (node.log(), (home / "audit").read_text(), *(
            node.http("GET", f"/v1/{path}", headers=AS_ROOT).ok().text
            for path in ("changes", "agent/self", "agent/jobs"))):
        check(SECRET not in text and CODE_PREFIX not in text, text)


@test("a null in the Config of a jwt method does not hide its claim mappings")
def nulls(binary, home):
    node, issuer = start_with_acls(binary), Issuer(home, "key")
    for name, unset in (("setting", {"BoundIssuer": None}),
                        ("item", {"BoundAudiences": ["shop", None]}),
                        ("mapping", {"ListClaimMappings": {"groups": None}})):
        add_method(node, {"Name": name, "Type": "jwt", "Config": {
            "JWTValidationPubKeys": [issuer.public_pem()],
            "JWTSupportedAlgs": ["EdDSA"], "BoundAudiences": ["shop"],
            "ClaimMappings": {"sub": "job"}, **unset}}).ok()
        node.put("/v1/acl/binding-rule", {
            "AuthMethod": name, "BindType": "service",
            "BindName": "${value.job}"}, headers=AS_ROOT)
        contains(login(node, name, issuer.token(sub="web")).ok().text, '"web"')


@test("a null from the userinfo endpoint does not erase a signed claim")
def null_claims(binary, home):
    node = start_with_acls(binary)
    with Provider(home) as provider:
        provider.install(node)
        provider.overrides["/userinfo"] = 200, {"sub": "u1", "groups": None}
        callback(node, provider.authorize(node, groups=["operators"])).ok()


@test("another address from the userinfo endpoint needs its own verification")
def verified_email(binary, home):
    node = start_with_acls(binary)
    with Provider(home) as provider:
        provider.install(node)
        for claims, user in (
                ({"email": "alice@example.com"}, USER),
                ({"email": "b@c"}, "corp/u1"),
                ({"email": "b@c", "email_verified": True}, "b@c (corp/u1)")):
            provider.overrides["/userinfo"] = 200, {
                "sub": "u1", "groups": ["operators"], **claims}
            body = provider.authorize(node, email_verified=True)
            equal(callback(node, body).ok().json()["User"], user)


@test("a slow provider and a flood block no login; doctor reports failures")
def failures(binary, home):
    node = start_with_acls(binary)

    def doctor():
        return node.cli("doctor", f"-token={ROOT}").out

    with Provider(home) as provider, \
            concurrent.futures.ThreadPoolExecutor(33) as pool:
        provider.install(node)
        first, second = provider.authorize(node), provider.authorize(node)
        provider.awake.clear()
        racing = [pool.submit(callback, node, first) for _ in range(33)]
        rejects(next(concurrent.futures.as_completed(racing)).result(),
                "limit of 32")
        node.check_alive()
        auth_url(node).ok()
        provider.awake.set()
        equal([call.result().status for call in racing].count(200), 1)
        provider.sign_in(node)
        until("no finding", lambda: "OIDC" not in doctor())
        provider.paths.clear()
        for _ in range(300):
            auth_url(node).ok()
        check(len(provider.paths) < 5, "the flood reached the provider")
        rejects(callback(node, second | {"Code": "x"}), "invalid_grant")
        provider.overrides = {"/token": (413, {})}
        equal(callback(node, second).status, 403)
        check("OIDC" not in doctor(), "a client's error is a finding")
        for path, status, cause in (("/token", 401, "OIDCClientID"),
                                    ("/userinfo", 502, "userinfo")):
            provider.overrides = {path: (status, {})}
            rejects(callback(node, second), cause)
            until("the finding", lambda cause=cause: cause in doctor())
        provider.overrides.clear()
        callback(node, second).ok()
        until("no finding", lambda: "OIDC" not in doctor())


def check_attribution(client, token, audit):
    forged = {"Description": "x\1\2second\2\3bob", "Name": "\2second\2\3bob"}
    rejects(client.http("PUT", "/v1/acl/token", {"User": "bob"}, AS_ROOT),
            "User")
    check("User" not in client.put("/v1/acl/token", forged,
                                   headers=AS_ROOT).json(), "a forged user")
    client.put(f"/v1/acl/token/{token['AccessorID']}",
               token | forged | {"User": "bob"}, headers=AS_ROOT)
    client.put("/v1/kv/a", "1", headers=holder(token))
    client.put("/v1/agent/service/register", {"Name": "web"},
               headers=holder(token))
    until("the registration", lambda: users(client, "service=web") == [USER])
    equal(users(client, "prefix=a", holder(token)), [None], "without acl:read")
    client.http("POST", "/v1/acl/logout", headers=holder(token)).ok()
    events = [json.loads(line)["payload"]
              for line in audit.read_text().splitlines()]
    equal([event["request"]["endpoint"].split("/")[-1] for event in events
           if event["auth"].get("user") == USER],
          ["callback", "a", "register", "logout"])


@test("logins span agents, failovers, restarts and restores, and name the user")
def cluster(binary, home):
    servers = Cluster(binary, home, config={"acl": ACL})
    leader = servers.leader()
    survivors = servers.others(leader)
    with Provider(home) as provider:
        provider.install(survivors[0])
        used, pending = provider.authorize(leader), provider.authorize(leader)
        leader.kill()
        servers.leader(survivors)
        client = Node(binary, f"-retry-join={survivors[0].address}",
                      config=audited(home / "audit"), data_dir=home / "client")
        leader.start()
        client.start()
        check_attribution(client, callback(client, used).ok().json(),
                          home / "audit")
        token = provider.sign_in(client)
        archive = client.http("GET", "/v1/snapshot", headers=AS_ROOT).ok().body
        for server in servers.nodes:
            server.kill()
        for server in servers.nodes:
            server.launch()
        leader = servers.leader()
        contains(leader.cli("kv", "history", f"-token={ROOT}", "a").out, USER)
        for query in "/part?only=acl", "":
            leader.http("DELETE", "/v1/acl/auth-method/corp", None, AS_ROOT)
            leader.put("/v1/snapshot" + query, archive, headers=AS_ROOT)
            rejects(callback(leader, used), "already been used")
            callback(leader, pending).ok()
            equal(leader.get("/v1/acl/token/self",
                             headers=holder(token))["User"], USER)
    export = leader.cli("snapshot", "save", f"-token={ROOT}", "-format=consul",
                        str(home / "export")).ok()
    contains(export.out + export.err, "oidc auth methods")
    check(b"corp" not in gzip.decompress((home / "export").read_bytes()),
          "the export has the auth method")


def start_secondary(binary, primary):
    return start_with_acls(
        binary, "-datacenter=dc2", f"-retry-join-wan={primary.address}",
        settings={"primary_datacenter": "dc1",
                  "acl": ACL | {"enable_token_replication": True}})


def await_replica(secondary, token):
    until("the replica", lambda: secondary.get("/v1/acl/replication")[
        "ReplicatedTokenIndex"] >= token["CreateIndex"])


@test("a secondary datacenter names the user of local and replicated tokens")
def datacenters(binary, home):
    primary = start_with_acls(binary, settings={"acl": ACL})
    secondary = start_secondary(binary, primary)
    with Provider(home) as provider:
        provider.install(secondary)
        primary.put("/v1/acl/auth-method", provider.method() | {
            "TokenLocality": "global"}, headers=AS_ROOT)
        primary.put("/v1/acl/binding-rule", {
            "AuthMethod": "corp", "BindType": "policy", "BindName": "apps"},
            headers=AS_ROOT)
        tokens = {"local": provider.sign_in(secondary),
                  "global": provider.sign_in(primary)}
        await_replica(secondary, tokens["global"])
        for locality, token in tokens.items():
            secondary.put(f"/v1/kv/{locality}", "1", headers=holder(token))
            equal(users(secondary, f"prefix={locality}"), [USER])


@test("an earlier release replicates the tokens")
def earlier(binary, home, released):
    primary = start_with_acls(binary, settings={"acl": ACL})
    with Provider(home) as provider:
        provider.install(primary, TokenLocality="global")
        await_replica(start_secondary(released, primary),
                      provider.sign_in(primary))


if __name__ == "__main__":
    main()
