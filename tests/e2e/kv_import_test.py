#!/usr/bin/env python3
"""kv import batches its writes, and says exactly what it has written."""

import base64
import http.server
import json
import socket
import subprocess

from acl_setup import ACL, create
from guarded_mesh import serving
from jwt_issuer import AS_ROOT, start_with_acls
from node import (DEADLINE, Node, check, clean_environment, contains, equal,
                  main, random_address, run, test, text64)


def entries(keys, size=1):
    return json.dumps([{"key": key, "flags": 2**64 - 1,
                        "value": text64(key[-1] * size)} for key in keys])


def printed(keys):
    return "".join(f"Imported: {key}\n" for key in keys)


def numbered(count, prefix="app/"):
    return [f"{prefix}{number:03}" for number in range(count)]


def import_and_count_writes(node, keys, size=1):
    output = node.cli("kv", "import", "-", stdin=entries(keys, size)).ok()
    equal(output.out, printed(keys))
    stored = node.get("/v1/kv/?recurse")
    equal({one["Key"]: (one["Flags"], base64.b64decode(one["Value"]).decode())
           for one in stored},
          {key: (2**64 - 1, key[-1] * size) for key in keys})
    node.http("DELETE", "/v1/kv/?recurse").ok()
    return len({one["ModifyIndex"] for one in stored})


@test("keys share transactions, as far as their number, size and names allow")
def batches(binary):
    node = Node(binary, config={"disable_kv_key_validation": False}).start()
    equal(import_and_count_writes(node, numbered(300)), 3)
    equal(import_and_count_writes(node, numbered(6), 100_000), 3)
    equal(import_and_count_writes(node, numbered(2), 500_000), 2)
    equal(import_and_count_writes(node, ["a", "b", "c//d", "e", "f"]), 3)
    node.cli("kv", "import", json.dumps([
        {"key": "twice", "value": text64(value)} for value in "12"])).ok()
    twice = node.get("/v1/kv/twice")[0]
    check(twice["CreateIndex"] < twice["ModifyIndex"], "one index for both")
    output = node.cli("kv", "import", entries(["a", "b", "c ", "d"]))
    equal((output.code, output.out), (1, printed(["a", "b"])))
    contains(output.err, "invalid key name")


@test("an agent with a low limit for transactions still gets all keys")
def low_limit(binary):
    node = Node(binary, config={"limits": {
        "txn_max_req_len": 1000, "kv_max_value_size": 1000}}).start()
    equal(import_and_count_writes(node, numbered(20), 100), 20)


@test("a denied key ends the import, after the keys before it")
def denied(binary):
    node = start_with_acls(binary, settings={"acl": ACL})
    create(node, "policy", Name="app",
           Rules='key_prefix "app/" { policy = "write" }')
    token = create(node, "token", Policies=[{"Name": "app"}])["SecretID"]
    allowed = numbered(130)
    output = node.cli("kv", "import", f"-token={token}",
                      entries([*allowed, "other", "app/last"]))
    equal((output.code, output.out), (1, printed(allowed)))
    contains(output.err, "Failed writing data for key other")
    equal(node.get("/v1/kv/?keys", headers=AS_ROOT), allowed)


@test("a transaction with an unknown outcome is named, and not repeated")
def in_doubt(binary):
    paths = []

    class Agent(http.server.BaseHTTPRequestHandler):
        def do_PUT(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            paths.append(self.path)
            if len(paths) == 1:
                self.send_response(200)
                self.end_headers()

        def log_message(self, *_):
            pass

    address = random_address()
    keys = numbered(300)
    with serving(http.server.ThreadingHTTPServer((address, 8500), Agent)):
        output = run(binary, "kv", "import", f"-http-addr={address}:8500",
                     entries(keys))
    equal((output.code, output.out), (1, printed(keys[:128])))
    contains(output.err, "key app/128 and the next 127, up to app/255")
    contains(output.err, "may have been applied")
    check(paths == ["/v1/txn"] * 2, paths)


@test("an interrupted import says that further keys may be written")
def interrupted(binary):
    with socket.create_server((random_address(), 0)) as agent:
        address, port = agent.getsockname()
        agent.settimeout(DEADLINE)
        command = subprocess.Popen(
            [binary, "kv", "import", f"-http-addr={address}:{port}",
             entries("ab")], env=clean_environment(), text=True,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        with agent.accept()[0]:
            command.terminate()
            out, err = command.communicate(timeout=DEADLINE)
    equal(out, "")
    contains(err, "128 keys after the last printed one may have been written")


if __name__ == "__main__":
    main()
