#!/usr/bin/env python3
"""A restore must not bring records that some servers cannot read."""

from jwt_issuer import AS_ROOT, start_with_acls
from node import contains, equal, main, test, until
from oidc_mock import ACL, Provider


def save(node):
    return node.http("GET", "/v1/snapshot", headers=AS_ROOT).ok().body


def gated_archives(binary, home):
    """Yields a gate, and a snapshot that needs it."""
    source = start_with_acls(binary, settings={"acl": ACL})
    with Provider(home) as provider:
        provider.install(source)
        yield "single-sign-on", save(source)
        method = provider.sign_in(source)["AuthMethod"]
    source.http("DELETE", f"/v1/acl/auth-method/{method}", headers=AS_ROOT).ok()
    yield "single-sign-on", save(source)
    source.put("/v1/acl/templated-policy/name/app", {
        "Template": 'key "{{.Name}}" { policy = "deny" }'}, headers=AS_ROOT)
    yield "policy-templates", save(source)


@test("after an upgrade, templates and OIDC records wait for their gates",
      before=(0, 4))
def acl_records(binary, home, old_release):
    leader = start_with_acls(old_release, "-server", "-bootstrap",
                             "-node=leader", data_dir=home / "leader")
    leader.stop()
    leader.binary = binary
    leader.start()
    until("ACLs are ready", lambda: leader.http(
        "GET", "/v1/acl/tokens", headers=AS_ROOT).status == 200)
    for gate, archive in gated_archives(binary, home):
        response = leader.http("PUT", "/v1/snapshot", archive, AS_ROOT)
        equal(response.status, 503)
        contains(response.text, gate)
    leader.put("/v1/snapshot", save(leader), headers=AS_ROOT)


if __name__ == "__main__":
    main()
