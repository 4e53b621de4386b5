#!/usr/bin/env python3
"""Every command that prints a table or a record supports -format=json."""

import base64
import json
import shlex

from cli_support import all_help, json_server
from node import Node, check, contains, equal, main, run, test, until

POLICY = "00000000-0000-0000-0000-000000000001"
TOKEN = "00000000-0000-0000-0000-000000000002"
KEY = base64.b64encode(bytes(32)).decode()

# The command line, and a part of its JSON. {id} is the ID in the latest record
# that has one. A command that is missing here fails the test.
CASES = [
    ("acl bootstrap", '"SecretID"'),
    ("acl policy create -name=p", '"Name": "p"'),
    ("acl policy update -id={id} -description=d", '"Description": "d"'),
    ("acl policy read -name=p", '"Name": "p"'),
    ("acl policy list", POLICY),
    ("acl role create -name=r -policy-name=p", '"Name": "r"'),
    ("acl role update -id={id} -description=d", '"Description": "d"'),
    ("acl role read -name=r", '"Name": "r"'),
    ("acl role list", '"Name": "r"'),
    ("acl policy restore -name=p -at={index} -dry-run", '"Action": "delete"'),
    ("acl role restore -name=r -at={index} -dry-run", '"Action": "delete"'),
    ("acl token create -policy-name=p", '"SecretID"'),
    (f"acl token update -id={TOKEN} -description=d", '"Description": "d"'),
    (f"acl token clone -id={TOKEN}", '"Description": "d"'),
    (f"acl token read -id={TOKEN}", TOKEN),
    ("acl token list", TOKEN),
    ("acl auth-method create -name=m -type=jwt -config=@{home}/jwt", '"jwt"'),
    ("acl auth-method update -name=m -description=d", '"Description": "d"'),
    ("acl auth-method read -name=m", '"Name": "m"'),
    ("acl auth-method list", '"Name": "m"'),
    ("acl binding-rule create -method=m -bind-name=b", '"BindName": "b"'),
    ("acl binding-rule update -id={id} -bind-name=c", '"BindName": "c"'),
    ("acl binding-rule read -id={id}", '"BindName": "c"'),
    ("acl binding-rule list", '"BindName": "c"'),
    ("acl explain acl:read", '"DecidedBy": "rule"'),
    ("acl templated-policy create -name=t -rules=", '"TemplateName": "t"'),
    ("acl templated-policy update -name=t -description=d", '"d"'),
    ("acl templated-policy list", "builtin/dns"),
    ("acl templated-policy read -name=builtin/dns", "builtin/dns"),
    ("acl templated-policy preview -name=builtin/dns", '"Rules"'),
    ("catalog datacenters", '["dc1"]'),
    ("catalog instances web", '"Health": '),
    ("catalog nodes", '"Node": "n"'),
    ("catalog nodes -service=web", '"Meta": {'),
    ("catalog nodes -service=none", "[]"),
    ("catalog services", '"web": ["a", "b"]'),
    ("catalog services -node=n", '"web": ["a", "b"]'),
    ("changes key/a", '"key/a"'),
    ("config list -kind=service-defaults", '"Name": "web"'),
    ("config read -kind=service-defaults -name=web", '"Name": "web"'),
    ("config restore -kind=service-defaults -name=web -at={index} -dry-run",
     '"DryRun": true'),
    ("connect ca get-config", '"Provider": "consul"'),
    ("connect explain web db", '"Allowed": false'),
    ("doctor", "quorum"),
    ("event -name=deploy", '"Name": "deploy"'),
    ("info", '"raft": {'),
    ("intention check web db", '{"Allowed": false}'),
    ("intention get web db", '"Action": "deny"'),
    ("intention list", '"Action": "deny"'),
    ("intention match db", '"Action": "deny"'),
    ("keyring -list", KEY),
    ("kv diff key/a key/b", '"After": {"Key": "key/b", "Value": "/w=="}'),
    ("kv export key", '"value": "/w=="'),
    ("kv get key/b", '"Value": "/w=="'),
    ("kv get -keys key/", '["key/a", "key/b"]'),
    ("kv get -recurse key/", '"Value": "/w=="'),
    ("kv history key/a", '"After"'),
    ("kv restore -dry-run -at={index} key/b", '"Action": "delete"'),
    ("maint -enable -reason=why", '"Maintenance": true'),
    ("maint", '"Notes": "why"'),
    ("members", '"Status": "alive"'),
    ("members -status=failed", "[]"),
    ("migrate status", '"Phase": "none"'),
    ("operator autopilot get-config", '"CleanupDeadServers": true'),
    ("operator autopilot state", '"Servers"'),
    ("operator clients", '"Name": "key/"'),
    ("operator external-checks", '"Total": 0'),
    ("operator features", '"Used": true'),
    ("operator raft list-peers", '"Leader": true'),
    ("operator usage instances", '"dc1": {'),
    ("peering generate-token -name=west", '"PeeringToken"'),
    ("peering exported-services -name=west", "[]"),
    ("peering list", '"Name": "west"'),
    ("peering read -name=west", '"State": "PENDING"'),
    ("rtt n", '"Milliseconds"'),
    ("services exported-services", "[]"),
    ("services imported-services", "[]"),
    ("snapshot decode {home}/snap", "SnapshotHeader"),
    ("snapshot inspect {home}/snap", '"TotalSize"'),
    ("snapshot delete -writer=unknown -yes {home}", '["consul-1.snap"]'),
    ("snapshot list", '"Backups": []'),
    ("snapshot restore -dry-run -only=kv/key {home}/snap", '"Unchanged": 2'),
    ("troubleshoot ports -ports=8500", '"Port": 8500, "Open": true'),
    ("troubleshoot proxy {envoy} -upstream-envoy-id=db", '"Passed": false'),
    ("troubleshoot upstreams {envoy}", "[]"),
    ("validate -explain -- -dev", '"Key": "datacenter", "Value": "dc1"'),
    ("version", '"Version"'),
    ("watch -type=key -key=key/a", '"Key": "key/a"'),
]
# The migration tests run these against Consul.
NEED_CONSUL = {("migrate", step)
               for step in ("check", "start", "host", "cutover", "rollback",
                            "finish")}
EXIT_CODES = {"connect explain web db": 1, "intention check web db": 1,
              "doctor": 1, "kv diff key/a key/b": 1,
              "members -status=failed": 2}


def populate(node, home):
    node.put("/v1/agent/service/register", {"Name": "web", "Tags": ["b", "a"]})
    node.put("/v1/kv/key/a", "text")
    node.put("/v1/kv/key/b", b"\xff")
    node.put("/v1/config", {"Kind": "service-defaults", "Name": "web"})
    node.cli("intention", "create", "-deny", "web", "db").ok()
    node.put("/v1/coordinate/update", {
        "Node": "n", "Coord": {"Vec": [0] * 8, "Height": 0.001}})
    until("the node's metadata",
          lambda: node.get("/v1/catalog/nodes")[0]["Meta"])
    until("a coordinate", lambda: node.get("/v1/coordinate/nodes"))
    (home / "consul-1.snap").touch()
    (home / "jwt").write_text(json.dumps({"JWTValidationPubKeys": [
        public_key(node)]}))


def public_key(node):
    """Any public key will do, and the mesh's root certificate has one."""
    roots = until("a CA", lambda: node.get("/v1/connect/ca/roots")["Roots"])
    return run("openssl", "x509", "-pubkey", "-noout",
               stdin=roots[0]["RootCert"]).ok().out


@test("every command with -format prints JSON, and keeps its exit code")
def every_command(binary, home):
    commands = {path for path, text in all_help(binary).items()
                if "pretty or json" in text}
    node = Node(binary, "-node=n", f"-encrypt={KEY}", config={
        "acl": {"enabled": True, "default_policy": "allow"}}).start()
    populate(node, home)
    values = {"home": home, "index": node.http("GET", "/v1/kv/key/a").index}
    environment = {"CONSUL_HTTP_ADDR": f"{node.address}:8500"}
    # host_setup_test.py has the cluster that the `cluster` commands need.
    untested = {path for path in commands - NEED_CONSUL if path[0] != "cluster"}
    with json_server(node.address, {}) as port:
        values["envoy"] = f"-envoy-admin-endpoint={node.address}:{port}"
        for line, expected in CASES:
            words = shlex.split(line.format(**values))
            path, = (p for p in commands if tuple(words[:len(p)]) == p)
            untested.discard(path)
            result = run(binary, *path, "-format=json", *words[len(path):],
                         **environment)
            equal(result.code, EXIT_CODES.get(line, 0), f"{line}: {result.err}")
            is_stream = path == ("snapshot", "decode")
            record = json.loads(
                result.out.splitlines()[0] if is_stream else result.out)
            contains(json.dumps(record), expected, line)
            if isinstance(record, dict) and "ID" in record:
                values["id"] = record["ID"]
            if path == ("acl", "bootstrap"):
                environment["CONSUL_HTTP_TOKEN"] = record["SecretID"]
                run(binary, "snapshot", "save", str(home / "snap"),
                    **environment).ok()
    equal(untested, set(), "commands without a case")
    result = run(binary, "acl", "policy", "create", "-name=typo", "-format=x",
                 **environment)
    equal(result.err, "Unknown format: x\n")
    check("typo" not in run(binary, "acl", "policy", "list",
                            **environment).ok().out, "nothing was written")


if __name__ == "__main__":
    main()
