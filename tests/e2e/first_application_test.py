#!/usr/bin/env python3
"""Tokens for a first application, and what doctor says if it does not work."""

import concurrent.futures
import json
import socket

from builds import need, succeed
from enrolled import Host
from faults import enter_own_network
from isolation import CLONE_NEWNS
from jwt_issuer import AS_ROOT, ROOT, start_with_acls
from node import LIBC, check, contains, equal, main, test, until

APPLICATION = "-templated-policy=builtin/application"
SPRING = "Apache-HttpClient/4.5.14"


def new_token(host, *flags):
    output = host.as_owner("acl", "token", "create", "-format=json", *flags)
    return json.loads(output.ok().out)


def token_with(host, name, rules):
    host.admin("PUT", "/v1/acl/policy", {"Name": name, "Rules": rules}).ok()
    return new_token(host, f"-policy-name={name}")


def register(host, name, address, port):
    service = {"Service": name, "Port": port}
    record = {"Node": name, "Address": address, "Service": service}
    host.admin("PUT", "/v1/catalog/register", record).ok()


def findings(host, name, *flags):
    found = json.loads(host.as_owner("doctor", "-format=json", *flags).out)
    return "\n".join(item["What"] for item in found if item["Check"] == name)


@test("repeated and concurrent commands create one record, and change none")
def repetition(binary):
    node = start_with_acls(binary)

    def create(kind, *flags):
        common = "-if-not-exists", "-format=json", f"-token={ROOT}"
        return node.cli("acl", kind, "create", *common, *flags)

    token = "token", "-description=a", APPLICATION, "-var=name:userService"
    for command, change in (
        (("policy", "-name=p"), '-rules=acl = "read"'),
        (("role", "-name=r", "-policy-name=p"), "-service-identity=web"),
        (token, "-var=name:other"),
        (token, "-expires-ttl=1h"),
        (
            ("token", "-description=b", "-role-name=r", "-expires-ttl=1h"),
            "-local",
        ),
    ):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            runs = [pool.submit(create, *command) for _ in range(3)]
        contains(create(*command, change).err, "but differs in")
        equal({job.result().ok().out for job in runs}, {create(*command).out})
    contains(create("token", "-policy-name=p").err, "needs -description")
    deleted = json.loads(create(*token).out)["AccessorID"]
    node.http("DELETE", f"/v1/acl/token/{deleted}", None, AS_ROOT).ok()
    check(deleted not in create(*token).ok().out, "an ID was used again")


@test("open discovery covers lookups and service files, and nothing else")
def open_discovery(binary):
    def definition(name):
        return {"name": name, "check": {"ttl": "1h", "status": "passing"}}

    first = Host(binary, "s1", "-open-discovery", service=definition("db"))
    client = first.start().add("web1", service=definition("web"))
    for name in "db", "web":
        path = f"/v1/health/checks/{name}"
        until(name, lambda path=path: client.get(path))
    for method, path, body in (
        ("GET", "kv/a", None),
        ("PUT", "agent/service/register", {"Name": "other"}),
        ("PUT", "agent/service/deregister/web", None),
        ("PUT", "agent/check/fail/service:web", None),
        ("GET", "agent/connect/ca/leaf/web", None),
    ):
        equal(client.http(method, f"/v1/{path}", body).status, 403, path)
    first.flags.remove("-open-discovery")
    first.restart()
    client.define("later", {"service": definition("later")})
    client.restart()
    until("a new file", lambda: "later" in client.get("/v1/catalog/services"))


@test("with open discovery, service files follow a new agent token")
def rotated_agent_token(binary):
    server = Host(binary, "s1", "-open-discovery").start()
    client = server.add("web1")

    def use_token_for(node):
        identity = {"NodeName": node, "Datacenter": "dc1"}
        token = server.admin(
            "PUT", "/v1/acl/token", {"NodeIdentities": [identity]}
        )
        secret = token.ok().json()["SecretID"]
        admin = (server.data_dir / "cluster/admin-token").read_text().strip()
        client.put(f"/v1/agent/token/agent?token={admin}", {"Token": secret})

    use_token_for("another")
    client.define("web", {"service": {"name": "web"}})
    until("a denial", lambda: "service=web" in client.as_owner("reload").err)
    use_token_for("web1")
    until("the service", lambda: "web" in client.get("/v1/catalog/services"))


@test("doctor names the clients that ACLs leave with nothing", extended=True)
def hidden_results(binary):
    first = Host(binary, "s1").start()
    client = first.add("web1")
    register(first, "web", "127.0.0.1", 80)
    first.admin("PUT", "/v1/kv/payroll/a").ok()
    narrow = token_with(first, "web", 'service "web" { policy = "read" }')
    fine = new_token(first, APPLICATION, "-var=name:grpc.health.v1.Add")
    path = f"/v1/health/service/web?stale&token={narrow['SecretID']}"

    def report():
        client.get("/v1/catalog/services")
        client.get("/v1/catalog/services", headers={"User-Agent": SPRING})
        client.http("GET", f"/v1/kv/payroll/?keys&token={narrow['SecretID']}")
        registration = f"/v1/agent/service/register?token={narrow['SecretID']}"
        client.http("PUT", registration, {"Name": "db"})
        for harmless in "kv/?keys", "kv/absent/?keys", "health/service/absent?":
            client.http("GET", f"/v1/{harmless}&token={fine['SecretID']}")
        return findings(first, "permissions")

    index = client.http("GET", path).index
    with client.connect() as watch:
        request = f"GET {path}&index={index} HTTP/1.1\r\nHost: localhost"
        watch.sendall(f"{request}\r\n\r\n".encode())
        for text in (
            "without a token on web1",
            'lacks service "db" { policy = "write" }',
            'lacks key_prefix "payroll/"',
            'lacks node_prefix "" { policy = "read" }. On web1',
        ):
            until(text, lambda text=text: text in report(), 120, 2)
    found = report()
    contains(found, narrow["AccessorID"])
    for hidden in fine["AccessorID"], narrow["SecretID"], SPRING:
        check(hidden not in found, found)
    monitor = new_token(first, "-templated-policy=builtin/discovery")
    jobs = str(client.get(f"/v1/agent/jobs?token={monitor['SecretID']}"))
    contains(jobs, "ACLs hide the keys")
    check("payroll" not in jobs and narrow["AccessorID"] not in jobs, jobs)


@test("a finding has neither a proxy's tags nor an error page")
def short_finding(binary):
    node = start_with_acls(binary)
    tags = [f"traefik.http.routers.r{number}.tls=true" for number in range(9)]
    page = "HTTP GET /: 502 Bad Gateway Output: <html>" + "<p>Sorry</p>" * 200
    for number, status in enumerate(["passing", "critical"] * 2):
        record = {
            "Node": f"host{number}",
            "Address": "127.0.0.1",
            "Service": {
                "Service": "shop",
                "Tags": [*tags, "v2"] if status == "critical" else [],
            },
            "Check": {
                "Name": "http",
                "ServiceID": "shop",
                "Status": status,
                "Output": page,
            },
        }
        node.put("/v1/catalog/register", record, headers=AS_ROOT)
    text = node.cli("doctor", f"-token={ROOT}").out
    contains(text, "2 instances with tag v2 are failing.")
    contains(text, "502 Bad Gateway Output: (an HTML page)")
    check("traefik" not in text, text)


@test("root on a client host tries its resolver and network", extended=True)
def connections(binary, home):
    need("mount")
    enter_own_network()
    equal(LIBC.unshare(CLONE_NEWNS), 0, "unshare")
    succeed("mount", "--make-rprivate", "/")
    for name, text in ("nsswitch.conf", "hosts: files\n"), ("hosts", ""):
        (home / name).write_text(text)
        succeed("mount", "--bind", home / name, f"/etc/{name}")
    first = Host(binary, "s1").start()
    client = first.add("web1")
    with socket.create_server(("127.0.0.2", 9000)):
        register(first, "web", "127.0.0.2", 9000)
        register(first, "shop", "127.0.0.3", 9000)
        equal(findings(first, "connections"), "")
        equal(
            findings(client, "connections", "-connect"),
            "shop is unreachable from this host at 1 of 1 healthy instance.",
        )
    contains(findings(client, "resolver", "-connect"), "no name in .consul")
    (home / "hosts").write_text("127.0.0.9 web.service.consul\n")
    contains(findings(first, "resolver", "-connect"), "consul (127.0.0.9)")


main()
