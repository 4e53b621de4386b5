#!/usr/bin/env python3
"""HTTP checks with ExpectStatus and ExpectBody, and the validation and storage
of the check fields that Consul lacks."""

import contextlib
import gzip
import json
import socketserver
import threading

from advisories import ROOT, acl_settings, grant, start_with_acls
from node import Node, contains, equal, main, run, test, until
from ui_pages import look_at, see_with

CHECK = "/v1/agent/check/register"
SERVICE = "/v1/agent/service/register"
HTTP = {"HTTP": "http://127.0.0.1:1/", "Interval": "1s"}
READY = {"ExpectBody": "ready"}


def response(body=b"ready", status=200, header="Server: test"):
    return f"HTTP/1.1 {status} X\r\n{header}\r\n\r\n".encode() + body


RESPONSES = {
    "ok": response(),
    "401": response(status=401),
    "429": response(status=429),
    "500": response(status=500),
    "moved": response(b"elsewhere", 302, "Location: /ok"),
    "gzip": response(gzip.compress(b"ready " * 99),
                     header="Content-Encoding: gzip"),
    "chunks": response(b"3\r\nrea\r\n2\r\ndy\r\n0\r\n\r\n",
                       header="Transfer-Encoding: chunked"),
    "middle": response(b"\xff" * 99_999 + b"ready" + b"." * 2_000_000),
    "late": response(b"." * 2_000_000 + b"ready"),
    "short": response(header="Content-Length: 9"),
    "stall": response(),
    "endless": response(),
}

CASES = [
    ("401", {"ExpectStatus": [200, 401]}, "passing", "401"),
    ("ok", {"expect_status": [204]}, "critical", "200, expected 204"),
    ("ok", {"ExpectStatus": [200], "Method": "HEAD"}, "passing", "HEAD"),
    ("429", {"ExpectStatus": [429]}, "passing", "429"),
    ("429", {"ExpectStatus": [200]}, "critical", "ExpectStatus failed"),
    ("429", READY, "warning", "429"),
    ("500", READY, "critical", "500"),
    ("moved", {"ExpectStatus": [302]}, "passing", "302"),
    ("moved", {"ExpectStatus": [200], **READY}, "passing", "200"),
    ("moved", {"ExpectBody": "elsewhere"}, "critical", "ExpectBody failed"),
    ("gzip", {"ExpectBody": "^ready ready"}, "passing", ""),
    ("chunks", {"ExpectBody": "^ready$"}, "passing", ""),
    ("middle", {"OutputMaxSize": 8, **READY}, "passing", ""),
    ("late", READY, "critical", "first 1048576 bytes"),
    ("short", READY, "critical", "incomplete: EOF"),
    ("stall", {"Timeout": "1s", **READY}, "critical", "incomplete: timeout"),
    ("stall", {"Timeout": "1s", "ExpectStatus": [200]}, "passing", ""),
    ("endless", {"Timeout": "1s", **READY}, "critical", "incomplete: timeout"),
]


class Target(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError, IndexError):
            path = self.rfile.readline().split()[1].decode()[1:]
            while self.rfile.readline().strip():
                pass
            self.wfile.write(RESPONSES[path])
            if path == "stall":
                self.rfile.read()
            while path == "endless":
                self.wfile.write(b"ready" * 9999)
                threading.Event().wait(0.02)


def until_result(node, name, status, text):
    def is_reported():
        check = node.get("/v1/agent/checks")[name]
        return (check["Status"] == status and check["Output"]
                and text in check["Output"])

    until(f"{name} is {status} with {text!r}", is_reported)


@test("expectations decide the status, also after a restart")
def responses(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home).start()
    with socketserver.ThreadingTCPServer((node.address, 8080), Target) as web:
        web.daemon_threads = True
        threading.Thread(target=web.serve_forever, daemon=True).start()
        for number, (path, fields, _, _) in enumerate(CASES):
            node.put(CHECK, {"Name": f"{path}-{number}", "Interval": "1s",
                             "HTTP": f"http://{node.address}:8080/{path}",
                             **fields})
        node.restart()
        for number, (path, _, status, text) in enumerate(CASES):
            until_result(node, f"{path}-{number}", status, text)
        node.cli("leave").ok()
        equal(node.wait(), 0)
        web.shutdown()


@test("a client's result reaches the catalog and the UI, with ACLs")
def through_client(binary, home):
    root = start_with_acls(binary, "-server", "-bootstrap", "-node=server",
                           data_dir=home / "server")
    team = root.with_rules(grant("service", "web") + grant("node", "client"))
    node = Node(binary, "-node=client", f"-retry-join={root.node.address}",
                config={"ui": True, "acl": acl_settings(agent=team.token)},
                data_dir=home / "client").start()

    def until_output(text):
        until(text, lambda: text in str(root.get("/v1/health/checks/web")))

    # Without a change of status, new output reaches the catalog only later.
    def until_passing():
        until("the agent's check passes", lambda: "passing" in root.at(
            node).http("GET", "/v1/agent/checks").text)
        until_output("passing")

    root.put("/v1/kv/state", b"ready")
    team.at(node).put(SERVICE, {"Name": "web", "Check": {
        "HTTP": f"http://{root.node.address}:8500/v1/kv/state?raw",
        "Header": {"X-Consul-Token": [ROOT]}, "Interval": "1s",
        "ExpectStatus": [200], **READY}})
    until_passing()
    snapshot = root.http("GET", "/v1/snapshot").ok().body
    node.restart()
    until_passing()
    root.http("DELETE", "/v1/kv/state").ok()
    until_output("ExpectStatus failed")
    root.put("/v1/snapshot", snapshot)
    until_passing()
    root.put("/v1/kv/state", b"starting")
    until_output("ExpectBody failed")
    look_at(see_with(ROOT, node, "dc1/services/web", "ExpectBody failed"),
            "expectation")


@test("fields that cannot take effect are rejected by name")
def rejections(binary):
    node = Node(binary).start()

    def rejected(path, body, name):
        answer = node.http("PUT", path, body)
        contains(answer.text, name, f"the response to {body}")
        equal(answer.status >= 400, True, f"the rejection of {body}")

    ttl = {"TTL": "1m"}
    for name, value, rest in [
            ("ExpectStatus", [200], ttl), ("ExpectStatus", [600], HTTP),
            ("ExpectStatus", ["2xx"], HTTP), ("ExpectStatus", 200, HTTP),
            ("ExpectBody", "ok", ttl), ("ExpectBody", "(", HTTP),
            ("ExpectBody", r"\pL{5}", HTTP),
            ("ExpectBody", "ok", {"Method": "HEAD", **HTTP}),
            ("TagsWhenPassing", [""], ttl),
            ("TagsWhenPassing", ["a"],
             {"DeregisterCriticalServiceAfter": "1m", **ttl})]:
        check = {"Name": "c", name: value, **rest}
        rejected(CHECK, check, name)
        rejected(SERVICE, {"Name": "s", "Check": check}, name)
        rejected(SERVICE, {"Name": "s", "Connect": {
            "SidecarService": {"Check": check}}}, name)
        for fields in {name: value}, {"Definition": {name: value}}:
            check = {"Node": "n", "CheckID": "c", **fields}
            rejected("/v1/catalog/register", {
                "Node": "n", "Address": "127.0.0.1", "Check": check}, name)
            rejected("/v1/txn", [{"Check": {"Verb": "set", "Check": check}}],
                     name)
    rejected(CHECK, {"Name": "c", "TagsWhenPassing": ["a"], **ttl}, "ServiceID")
    equal(node.get("/v1/agent/checks"), {})


@test("validate names an invalid field of a file")
def invalid_files(binary, home):
    path = home / "check.json"
    for name, value in [("expect_body", "("), ("expect_status", ["ok"]),
                        ("tags_when_passing", ["a"])]:
        path.write_text(json.dumps({
            "data_dir": str(home), "bind_addr": "127.0.0.1",
            "check": {"name": "c", name: value, **HTTP}}))
        result = run(binary, "validate", str(path))
        contains(result.out + result.err, name)
        equal(result.code, 1)


@test("the fields persist in a data directory that came from Consul")
def consul_directory(binary, home):
    (home / "data/serf").mkdir(parents=True)
    (home / "data/serf/local.snapshot").touch()
    server = Node(binary).start()
    node = Node(binary, "-node=moved", f"-retry-join={server.address}",
                data_dir=home / "data").start()
    check = {"expect_status": [401], "expect_body": "ok",
             "tags_when_passing": ["a"], **HTTP}
    (home / "web.json").write_text(json.dumps({"service": {
        "name": "web", "port": 80, "check": check,
        "connect": {"sidecar_service": {"check": check}}}}))
    node.cli("services", "register", str(home / "web.json")).ok()
    checks = node.restart().get("/v1/agent/checks")
    equal([check["Definition"] for check in checks.values()], 2 * [
        {"ExpectStatus": [401], "ExpectBody": "ok", "TagsWhenPassing": ["a"]}])


if __name__ == "__main__":
    main()
