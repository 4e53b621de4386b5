#!/usr/bin/env python3
"""Commands, reloads and replication do not claim a success that they lack."""

import http.server
import json
import uuid

from guarded_mesh import serving
from node import check, contains, equal, main, random_address, run, test, until
from proxies import intend
from secure_site import Site

REPLICATION = """acl = "write" operator = "write"
  service_prefix "" { policy = "read" intentions = "read" }"""
ABSENT = "does not exist"


def expect_warnings(host, table):
    """An empty warning means that the command must not print any."""
    for command, warning in table:
        output = host.cli(*command.split()).ok()
        check("Warning" not in output.out, f"{command}: {output.out}")
        (contains if warning else equal)(output.err, warning, command)


@test("a command warns if and only if it has not done what it says")
def commands(binary, home):
    site = Site(binary, home, size=1)
    expect_warnings(site.first, [(f"join {site.first.address}", "only itself")])
    host = site.client("worker").start()
    secret, unknown = site.token(), uuid.uuid4()
    accessor = site.describe(secret)["AccessorID"]
    (home / "token").write_text(secret)
    (home / "empty.json").write_text("{}")
    (home / "web.hcl").write_text('service { name = "web" }')
    (home / "entry.hcl").write_text('Kind = "service-defaults" Name = "web"')
    for command, error in (
            (f"acl set-agent-token dns {home}/token", f"pass @{home}/token"),
            (f"acl set-agent-token dns {accessor}", "is an accessor ID"),
            (f"acl token delete -accessor-id={secret}", accessor),
            (f"config write -modify-index=1 {home}/entry.hcl", "requires -cas"),
            ("intention create -file", "at least one file"),
            (f"services register {home}/empty.json", "no service"),
            (f"services deregister {home}/empty.json", "no service"),
            (f"services register -port=80 {home}/web.hcl", "with a file"),
            ("operator autopilot set-config", "at least one setting")):
        output = host.cli(*command.split())
        equal((output.code, output.out), (1, ""), command)
        contains(output.err, error)
    expect_warnings(host, [
        (f"join {site.first.address}", ""),
        (f"acl set-agent-token dns {unknown}", ABSENT),
        (f"acl set-agent-token dns @{home}/token", ""),
        ("acl set-agent-token recovery anything", ""),
        (f"acl token delete -accessor-id={accessor}", ""),
        (f"acl token delete -accessor-id={accessor}", ABSENT),
        (f"acl policy delete -id={unknown}", ABSENT),
        (f"acl role delete -id={unknown}", ABSENT),
        (f"acl binding-rule delete -id={unknown}", ABSENT),
        ("acl auth-method delete -name=typo", ABSENT),
        ("peering generate-token -name=west", ""),
        ("services export -name=web -consumer-peers=west", ""),
        ("services export -name=web -consumer-peers=wset", ABSENT),
        ("peering delete -name=wset", ABSENT),
        ("peering delete -name=west", ""),
        (f"config write {home}/entry.hcl", ""),
        ("config delete -kind=service-defaults -name=web", ""),
        ("config delete -kind=service-defaults -name=web", ABSENT),
        ("config delete -kind=service-intentions -name=web", ABSENT),
        ("kv put a/b", ""),
        ("kv put a/c", ""),
        ("kv export a/", ""),
        ("members surplus", "ignored the last argument"),
        ("kv delete a/b", ""),
        ("kv delete -recurse a/", ""),
        ("kv delete -recurse a/", ABSENT),
        ("kv export a/", "empty"),
        (f"snapshot save {home}/saved", ""),
        ("exec -wait=100ms true", "no node has acknowledged"),
        ("force-leave -prune worker", "has not failed")])
    for command in (f"intention delete {unknown}", "force-leave typo",
                    "services deregister -id=typo",
                    f"snapshot restore -only=kv/typo {home}/saved",
                    "maint -disable -service=typo",
                    f"operator raft remove-peer -id={unknown}",
                    "peering establish -name=east -peering-token=typo"):
        equal(host.cli(*command.split()).code, 1, command)
    contains(site.old_ca.create("cert", "-client").err, "its CA expires")
    key = run(binary, "keygen").out.strip()
    expect_warnings(host, [(f"keyring -remove={key}", "not installed"),
                           (f"keyring -install={key}", "")])
    host.kill()
    site.first.until_check("serfHealth", "critical")
    expect_warnings(site.first, [
        (f"keyring -use={key}", "worker"),
        (f"keyring -remove={site.common['encrypt']}", "worker"),
        ("force-leave worker", "")])


@test("transfer-leader fails unless the intended server was elected")
def transfer(binary):
    leaders = []

    class Agent(http.server.BaseHTTPRequestHandler):
        def respond(self, body):
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

        def do_GET(self):
            self.respond({"Servers": [{"ID": leaders.pop(0), "Leader": True}]})

        def do_POST(self):
            self.respond({"Success": True})

        def log_message(self, *_):
            pass

    address = random_address()
    with serving(http.server.ThreadingHTTPServer((address, 8500), Agent)):
        for winner, error in (("a", "has not moved"), ("b", ""),
                              ("c", "instead of b")):
            leaders[:] = ["a", "", winner]
            output = run(binary, "operator", "raft", "transfer-leader", "-id=b",
                         f"-http-addr={address}:8500")
            equal((output.code, output.out),
                  (1, "") if error else (0, "Success\n"))
            (contains if error else equal)(output.err, error)


@test("validate and reload reject an unusable certificate, and an agent still "
      "starts with it")
def certificates(binary, home):
    site = Site(binary, home, size=1)
    server = site.first
    validate = ["validate", server.config_dir, *server.flags,
                f"-bind={server.address}"]
    server.cli(*validate).ok()
    for files, cause in ((site.client_files, "lacks the DNS name"),
                         (site.foreign_ca.issue("-server"), "does not chain")):
        server.override(**files)
        for command in validate, ["reload"]:
            output = server.cli(*command)
            equal(output.code, 1, command[0])
            contains(output.err, cause)
    site.client("worker").start().put("/v1/kv/the-old-certificate-works")
    server.restart().until_log("TLS connections will fail")
    server.cli("reload").ok()


def check_partial_list(site, secondary, token, weak_rules):
    def denied():
        response = secondary.http("GET", "/v1/connect/intentions")
        return response.status == 200 and {
            item["DestinationName"] for item in response.json()}

    intend(site.first, "db1", "db2", "deny")
    until("the first intention", lambda: denied() == {"db2"})
    site.set_rules(token, weak_rules)
    intend(site.first, "db1", "db3", "deny")
    secondary.until_log("replication token")
    equal(denied(), {"db2"}, "the intentions after a filtered list")
    site.set_rules(token, REPLICATION)
    until("both intentions", lambda: denied() == {"db2", "db3"})


@test("replication reports hidden intentions and uses a new token at once")
def replication(binary, home):
    site = Site(binary, home, size=1)
    token = site.token(REPLICATION)
    secondary = site.secondary("far", token)
    check_partial_list(site, secondary, token, REPLICATION
                       + ' service_prefix "db" { policy = "deny" }')
    secondary.put("/v1/agent/token/replication", {"Token": "typo"})
    secondary.until_log('job=replication-config-entries error="ACL not found')


@test("replication detects a filtered list of an earlier release")
def older_primary(binary, home, released):
    site = Site(released, home, size=1)
    site.binary = binary
    token = site.token(REPLICATION)
    check_partial_list(site, site.secondary("far", token), token,
                       'acl = "write" operator = "write"')


if __name__ == "__main__":
    main()
