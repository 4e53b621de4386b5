#!/usr/bin/env python3
"""A restore of Consul's snapshot reports what `migrate check` would."""

from cluster import Cluster
from consul_archives import msgpack, write_consul_archive
from node import contains, equal, main, test

RULES = """key_prefix "" { policy = "read" }
namespace "default" { key "secret" { policy = "deny" } }"""


def entry(kind, name, **fields):
    return 22, msgpack(kind) + msgpack({"Entry": {"Name": name, **fields}})


# By the text that must name each record.
RECORDS = {
    "Consul Dataplane": (0, {"Node": "n", "Address": "127.0.0.9",
                             "NodeMeta": {"synthetic-node": "true"}}),
    "Proxy.Upstreams.DestinationPort": (0, {"Node": "n", "Service": {
        "ID": "p", "Service": "p",
        "Proxy": {"Upstreams": [{"DestinationPort": "admin"}]}}}),
    "check follower": (0, {"Node": "n", "Check": {
        "Node": "n", "CheckID": "follower", "Type": "session"}}),
    "key kkk": (2, {"Key": "k" * 9000}),
    "namespace team": (2, {"Key": "k", "Namespace": "team"}),
    "prepared query q": (7, {"ID": "q", "Service": {"SamenessGroup": "g"}}),
    "ACL token legacy": (17, {"AccessorID": "legacy", "SecretID": "old",
                              "Rules": "{", "Policies": [{"ID": "p"}]}),
    "ACL policy tenant": (19, {"ID": "p", "Name": "tenant", "Rules": RULES}),
    "auth method cloud": (27, {"Name": "cloud", "Type": "aws-iam"}),
    "peering east": (35, {"Name": "east"}),
    "sameness-group/g": entry("sameness-group", "g"),
    "service-defaults/web": entry("service-defaults", "web", EnvoyExtensions=[
        {"Name": "builtin/wasm", "Required": True}]),
}


@test("a restore through a follower names unsupported records and fails closed")
def restore_findings(binary, home):
    archive = str(home / "later.snap")
    write_consul_archive(archive, [*RECORDS.values(), (17, {
        "AccessorID": "a", "SecretID": "app", "ModifyIndex": 5,
        "Policies": [{"ID": "p"}]})])
    cluster = Cluster(binary, home, 2, config={"acl": {
        "enabled": True, "tokens": {"initial_management": "root"}}})
    follower = cluster.others(cluster.leader())[0]
    follower.put("/v1/kv/ready?token=root", "")
    for flags in (["-only=kv/ready", "-dry-run"], []):
        output = follower.cli("snapshot", "restore", "-token=root", *flags,
                              archive).ok()
        for name in RECORDS:
            contains(output.err, name)
    for query, status in (("public?token=app", 404), ("secret?token=app", 403),
                          ("public?token=old", 403)):
        response = cluster.leader().http("GET", f"/v1/kv/{query}")
        equal(response.status, status, response.text)


if __name__ == "__main__":
    main()
