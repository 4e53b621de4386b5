#!/usr/bin/env python3
"""Providers that withhold claims, have wrong clocks or keep connections."""

import time

from acl_setup import ACL
from jwt_issuer import AS_ROOT, add_method, login, start_with_acls
from node import check, contains, equal, main, test
from oidc_mock import Handler, Provider, callback


def jwt_method(provider, **config):
    return {"Name": "jobs", "Type": "jwt", "Config": {
        "OIDCDiscoveryURL": provider.url, "JWTSupportedAlgs": ["EdDSA"],
        "OIDCDiscoveryCACert": provider.ca.read_text(),
        "ListClaimMappings": {"/groups": "groups"}, **config}}


def both_logins(node, provider, **claims):
    token = provider.issuer.token(iss=provider.url, **claims)
    return (login(node, "jobs", token),
            callback(node, provider.authorize(node, **claims)))


def expect(responses, text):
    for response in responses:
        contains(response.text, text)


def install(node, provider, **config):
    add_method(node, jwt_method(provider, **config)).ok()
    add_method(node, provider.method(**config)).ok()


def count_connections(provider):
    connections = []

    class KeepAlive(Handler):
        protocol_version = "HTTP/1.1"
        do_PUT = Handler.respond

        def setup(self):
            connections.append(self.client_address)
            super().setup()

    provider.server.RequestHandlerClass = KeepAlive
    return connections


@test("a withheld claim fails the logins whose rules depend on it")
def withheld(binary, home):
    node = start_with_acls(binary)
    reference = {"_claim_names": {"groups": "source"}}
    with Provider(home) as provider:
        install(node, provider)
        provider.overrides["/userinfo"] = 200, {
            "sub": "u1", "_claim_names": {"other": "source"}}
        expect(both_logins(node, provider, **reference), "SecretID")
        for name in "jobs", "corp":
            node.put("/v1/acl/binding-rule", {
                "AuthMethod": name, "BindType": "service", "BindName": "shop",
                "Selector": "contractors not in list.groups"}, headers=AS_ROOT)
        expect(both_logins(node, provider), '"shop"')
        for claims in (reference, reference | {"groups": []},
                       {"hasgroups": True}, {"groups": [{"id": 1}]}):
            expect(both_logins(node, provider, **claims),
                   "list.groups, which is unknown")
        provider.overrides.clear()
        callback(node, provider.authorize(node, **reference)).ok()


@test("a withheld claim skips the rules that could only add permissions")
def skipped_rules(binary, home):
    node = start_with_acls(binary, settings={"acl": ACL})

    def put(path, **record):
        return node.http("PUT", f"/v1/acl/{path}", record, AS_ROOT).ok().json()

    with Provider(home) as provider:
        put("auth-method", **jwt_method(provider))
        token = provider.issuer.token(iss=provider.url, hasgroups=True)
        put("policy", Name="all", Rules='key_prefix "a" { policy = "write" }')
        team = put("policy", Name="team")["ID"]
        put("role", Name="team", Policies=[{"ID": team}])
        put("binding-rule", AuthMethod="jobs", BindType="role", BindName="team",
            Selector="team in list.groups")
        contains(login(node, "jobs", token).text, "which is unknown")
        put("binding-rule", AuthMethod="jobs", BindType="policy",
            BindName="all")
        for rules, status in (('acl = "write"', 200),
                              ('key_prefix "" { policy = "read" }', 200),
                              ('key_prefix "a" { policy = "deny" }', 403),
                              ('key "ab" { policy = "read" }', 403)):
            put(f"policy/{team}", Name="team", Rules=rules)
            response = login(node, "jobs", token)
            equal(response.status, status, rules)
            check('"team"' not in response.text, "the role was granted")


@test("a provider's clock may be ahead, and rejections name their cause")
def causes(binary, home):
    node, now = start_with_acls(binary), int(time.time())
    with Provider(home) as provider:
        install(node, provider)
        expect(both_logins(node, provider, iat=now + 900, nbf=now + 280),
               "SecretID")
        expect(both_logins(node, provider, nbf=now + 900), "leeway is 300s")
        install(node, provider, ClockSkewLeeway=1000 * 10**9)
        expect(both_logins(node, provider, nbf=now + 900), "SecretID")
        expect(both_logins(node, provider, iat=now + 2000), "(iat)")
        add_method(node, provider.method(NotBeforeLeeway="1h",
                                         ExpirationLeeway="1h")).ok()
        for claims in {"nbf": now + 900}, {"exp": now - 900}:
            callback(node, provider.authorize(node, **claims)).ok()
        provider.issuer.key_id = "next"
        expect(both_logins(node, provider), 'kid "next"')
        install(node, provider, JWTSupportedAlgs=[])
        expect(both_logins(node, provider), "not in JWTSupportedAlgs (RS256)")


@test("a callback needs an announced issuer only beside a second provider")
def issuer(binary, home):
    node, path = start_with_acls(binary), "/.well-known/openid-configuration"
    (home / "other").mkdir()
    with Provider(home) as provider, Provider(home / "other") as other:
        provider.overrides[path] = 200, provider.serve(path, {})[1] | {
            "authorization_response_iss_parameter_supported": True}
        provider.install(node)
        add_method(node, provider.method() | {"Name": "same"}).ok()
        add_method(node, jwt_method(other)).ok()
        provider.sign_in(node)
        add_method(node, other.method() | {"Name": "other"}).ok()
        provider.paths.clear()
        body = provider.authorize(node)
        contains(callback(node, body).text, "RFC 9207")
        check("/token" not in provider.paths, "the code was sent")
        callback(node, body | {"Issuer": provider.url}).ok()
        add_method(node, provider.method(OIDCAllowMissingIssuer=True)).ok()
        provider.sign_in(node)


@test("logins share a connection, but not with a method that has another CA")
def connections(binary, home):
    node = start_with_acls(binary)
    (home / "other").mkdir()
    with Provider(home) as provider, Provider(home / "other") as other:
        opened = count_connections(provider)
        provider.install(node)
        for _ in range(3):
            provider.sign_in(node)
        equal(len(opened), 1)
        for ca in "", other.ca.read_text():
            contains(add_method(node, provider.method(
                OIDCDiscoveryCACert=ca)).text, "certificate")


@test("calls to Vault share a connection, but not with another CA")
def vault(binary, home):
    node = start_with_acls(binary)
    with Provider(home) as mock:
        def configure(**config):
            return node.http("PUT", "/v1/connect/ca/configuration", {
                "Provider": "vault", "Config": {
                    "Address": mock.url, "Token": "t", "RootPKIPath": "root",
                    "IntermediatePKIPath": "leaf", **config}}, AS_ROOT)

        opened = count_connections(mock)
        for _ in range(2):
            configure(TLSSkipVerify=True)
        check(len(mock.paths) > 1, mock.paths)
        equal(len(opened), 1)
        contains(configure().text, "x509")


if __name__ == "__main__":
    main()
