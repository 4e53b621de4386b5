#!/usr/bin/env python3
"""The policy builtin/viewer of enrolled clusters."""

import json

from enrolled import Host
from node import check, contains, equal, main, test, until


@test("a viewer can diagnose the cluster, but gets none of its keys")
def viewer(binary):
    server = Host(binary, "s1").start()
    server.until_writable(server)
    secret = json.loads(until("the policy", lambda: server.as_owner(
        "acl", "token", "create", "-policy-name=builtin/viewer",
        "-format=json").out))["SecretID"]
    headers = {"X-Consul-Token": secret}
    for path in ("kv/probe", "catalog/nodes", "agent/self", "snapshot/list"):
        check(server.get(f"/v1/{path}", headers=headers), path)
    findings = server.cli("doctor", f"-token={secret}").out
    check("may not read" not in findings and "403" not in findings, findings)
    for path in ("operator/keyring", "acl/auth-methods", "snapshot",
                 "snapshot/backup/consul-1.snap?part=0",
                 "connect/ca/configuration"):
        contains(server.http("GET", f"/v1/{path}", None, headers).text,
                 "denied", path)
    equal(server.http("PUT", "/v1/kv/probe", "y", headers).status, 403)
    contains(server.as_owner("acl", "policy", "delete",
                             "-name=builtin/viewer").err, "not permitted")


if __name__ == "__main__":
    main()
