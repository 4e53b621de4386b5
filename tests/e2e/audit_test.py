#!/usr/bin/env python3
"""The audit log: who wrote, who was refused and who logged in, in files of the
agent that was asked, and what happens when these cannot be written."""

import base64
import json
import os
import shutil
import subprocess
import time

from disks import small_disk, use_up
from node import check, contains, equal, main, Node, Skipped, test, until

ACL = {"acl": {"enabled": True, "default_policy": "deny",
               "tokens": {"master": "root"}}}
ROOT = {"X-Consul-Token": "root"}


def audit(path, **more):
    return {"audit": {"enabled": True, "sink": {"My sink": {
        "type": "file", "format": "json", "path": str(path), **more}}}}


def lines(path):
    return [json.loads(line)["payload"]
            for line in path.read_text().splitlines()]


def last(path):
    """What the newest line says: request, status, accessor."""
    line = lines(path)[-1]
    return (line["request"]["operation"], line["request"]["endpoint"],
            line["response"]["status"], line["auth"]["accessor_id"])


def accessor(node, token):
    return node.get("/v1/acl/token/self",
                    headers={"X-Consul-Token": token})["AccessorID"]


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def signed_token(home, **claims):
    """Returns a JSON Web Token and the public key for it."""
    if not shutil.which("openssl"):
        raise Skipped("openssl is not installed")

    def openssl(*args, data=None):
        return subprocess.run(["openssl", *args], input=data, check=True,
                              capture_output=True, cwd=home).stdout

    openssl("genrsa", "-out", "key", "2048")
    public = openssl("rsa", "-in", "key", "-pubout").decode()
    text = ".".join(encoded(json.dumps(part).encode())
                    for part in ({"alg": "RS256", "typ": "JWT"}, claims))
    signature = openssl("dgst", "-sha256", "-sign", "key", data=text.encode())
    return f"{text}.{encoded(signature)}", public


@test("a write, a refusal and a login have a line each, before their answers")
def each(binary, home):
    path = home / "made" / "audit.json"
    node = Node(binary, "-node=n1", config=ACL | audit(path)).start()
    until("the master token", lambda: node.http(
        "GET", "/v1/acl/token/self", headers=ROOT).status == 200)
    root = accessor(node, "root")
    node.put("/v1/kv/app/a?flags=7", b"private", headers=ROOT)
    equal(last(path), ("PUT", "/v1/kv/app/a", "200", root))
    line = lines(path)[-1]
    equal((line["node"], line["datacenter"], line["request"]["query"],
           line["stage"]), ("n1", "dc1", "flags=7", "OperationComplete"))
    contains(line["request"]["remote_addr"], "127.")
    equal(path.stat().st_mode & 0o777, 0o600, "mode")
    equal(path.parent.stat().st_mode & 0o777, 0o700, "mode of the folder")

    anonymous = "00000000-0000-0000-0000-000000000002"
    equal(node.http("PUT", "/v1/kv/app/a", b"other").status, 403)
    equal(last(path), ("PUT", "/v1/kv/app/a", "403", anonymous))
    contains(lines(path)[-1]["response"]["error"], "Permission denied")
    equal(node.http("GET", "/v1/kv/app/a?token=wrong").status, 403)
    equal(last(path), ("GET", "/v1/kv/app/a", "403", ""))

    before = len(lines(path))
    node.http("GET", "/v1/kv/app/a", headers=ROOT).ok()
    equal(node.http("GET", "/v1/kv/none", headers=ROOT).status, 404)
    equal(len(lines(path)), before, "lines after reads")

    now = int(time.time())
    bearer, key = signed_token(home, iss="me", name="web", iat=now - 60,
                               exp=now + 600)
    node.put("/v1/acl/auth-method", {
        "Name": "jwt", "Type": "jwt", "Config": {
            "JWTValidationPubKeys": [key], "BoundIssuer": "me",
            "ClaimMappings": {"name": "name"}}}, headers=ROOT)
    node.put("/v1/acl/binding-rule", {
        "AuthMethod": "jwt", "BindType": "service", "BindName": "web"},
        headers=ROOT)
    made = node.http("POST", "/v1/acl/login", {
        "AuthMethod": "jwt", "BearerToken": bearer}).ok().json()
    login = ("POST", "/v1/acl/login", "200", made["AccessorID"])
    equal(last(path), login)
    node.http("POST", "/v1/acl/logout", headers={
        "X-Consul-Token": made["SecretID"]}).ok()
    equal(last(path), ("POST", "/v1/acl/logout", "200", made["AccessorID"]))

    text = path.read_text()
    for secret in ("wrong", made["SecretID"], bearer, "private"):
        check(secret not in text, f"{secret} is in the log")


@test("a request by way of a client agent has its line there, and only there")
def by_client(binary, home):
    paths = home / "server.json", home / "client.json"
    server = Node(binary, "-server", "-bootstrap", "-node=s1",
                  config=ACL | audit(paths[0]), data_dir=home / "s1").start()
    client = Node(binary, "-node=c1", f"-retry-join={server.address}",
                  config=ACL | audit(paths[1]), data_dir=home / "c1").start()
    until("the master token", lambda: client.http(
        "GET", "/v1/acl/token/self", headers=ROOT).status == 200)
    root = accessor(client, "root")
    before = len(lines(paths[0]))
    client.put("/v1/kv/a", b"v", headers=ROOT)
    equal(last(paths[1]), ("PUT", "/v1/kv/a", "200", root))
    equal(lines(paths[1])[-1]["node"], "c1")
    client.put("/v1/agent/service/register", {"Name": "web"}, headers=ROOT)
    equal(last(paths[1]), ("PUT", "/v1/agent/service/register", "200", root))
    equal(client.http("PUT", "/v1/kv/a", b"v").status, 403)
    equal(last(paths[1])[2], "403")
    equal(len(lines(paths[0])), before, "lines of the server")


@test("a full file is put aside, and the oldest ones go")
def rotation(binary, home):
    config = audit(home / "audit.json", rotate_bytes=2000, rotate_max_files=2)
    node = Node(binary, config=config).start()
    for number in range(40):
        node.put(f"/v1/kv/key{number}", b"value")
    names = sorted(os.listdir(home))
    equal(len(names), 3, "files")
    equal(names[-1], "audit.json")
    kept = [line["request"]["endpoint"] for name in names
            for line in lines(home / name)]
    equal(kept, [f"/v1/kv/key{number}"
                 for number in range(40 - len(kept), 40)], "newest requests")
    for name in names:
        equal((home / name).stat().st_mode & 0o777, 0o600, name)


def with_small_disk(home, use):
    with small_disk(home / "disk", "64k") as disk:
        use(disk)


def lost_lines(node):
    return sum(one["Count"] for one in node.get("/v1/agent/metrics")["Counters"]
               if one["Name"].endswith("audit.lost"))


@test("by best effort, requests go on while the disk is full", extended=True)
def best_effort(binary, home):
    def use(disk):
        path = disk / "audit.json"
        node = Node(binary, config=audit(path)).start()
        node.put("/v1/kv/a", b"v")
        use_up(disk)
        for number in range(20):
            node.put(f"/v1/kv/{number}", b"v" * 10)
        kept = len(lines(path))  # whole lines alone
        check(kept < 21, f"{kept} lines")
        equal(node.log().count("failed to write the audit log"), 1,
              "lines of the log")
        until("the metric", lambda: lost_lines(node) > 0)
        (disk / "other").unlink()
        node.put("/v1/kv/last", b"v")
        equal(lines(path)[-1]["request"]["endpoint"], "/v1/kv/last")

    with_small_disk(home, use)


@test("an enforced log refuses what it cannot write down", extended=True)
def enforced(binary, home):
    def use(disk):
        path = disk / "audit.json"
        node = Node(binary, config=audit(
            path, delivery_guarantee="enforced")).start()
        node.put("/v1/kv/a", b"v")
        equal([line["stage"] for line in lines(path)],
              ["OperationStart", "OperationComplete"])
        equal(len({line["id"] for line in lines(path)}), 1, "ids")
        use_up(disk)
        for number in range(20):
            answer = node.http("PUT", "/v1/kv/b", str(number).encode())
            if answer.text.startswith("refused"):
                break
        equal(answer.status, 503)
        equal(answer.text, "request rejected: failed to write the audit log: "
              f"write {path}: No space left on device")
        found = node.http("GET", "/v1/kv/b?raw")
        check(found.body != str(number).encode(), "the write was carried out")
        (disk / "other").unlink()
        node.put("/v1/kv/b", b"last")

    with_small_disk(home, use)


@test("settings that cannot be followed are refused")
def refused(binary, home):
    for settings, why in (
            (audit("", mode="0600"), "audit.sink[My sink].path: must be"),
            (audit("/a", delivery_guarantee="sure"), '"sure" is invalid: it '
             'must be "best-effort" or "enforced"'),
            (audit("/a", mode="0444"), '.mode: "0444" is invalid'),
            (audit("/a", type="syslog"), 'is invalid: it must be "file"'),
            ({"audit": {"enabled": True}}, "audit.sink: at least one sink"),
            (audit("/proc/none/a"), "audit.sink[My sink]: open /proc/none/a")):
        node = Node(binary, config=settings).launch()
        equal(node.wait(), 1, "exit status")
        contains(node.log(), why)


if __name__ == "__main__":
    main()
