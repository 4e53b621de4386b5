#!/usr/bin/env python3
"""The bridge with odd records, rate limits and frozen Consul servers."""

import contextlib
import functools
import http.server
import signal
import threading
import time

from enrolled import Host
from migrating import AS_ADMIN, CONSUL_TOKEN, SLOW, Migration
from node import HTTP_PORT, check, contains, equal, main, test, until

READ_NODES = 'node_prefix "" { policy = "read" }'


class ProxyHandler(http.server.BaseHTTPRequestHandler):
    """Records requests, and passes them to Consul unless a fault matches."""

    def do_GET(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.requests.append((time.monotonic(), self.path))
        faults = [status for prefix, status in self.server.faults.items()
                  if self.path.startswith(prefix)]
        with contextlib.suppress(OSError):
            if faults:
                self.respond(faults[0], b"injected", "Retry-After", 2)
                return
            token = {"X-Consul-Token": self.headers["X-Consul-Token"]}
            reply = self.server.consul.http(self.command, self.path, body,
                                            token)
            self.respond(reply.status, reply.body, "X-Consul-Index",
                         reply.headers.get("X-Consul-Index", 0))

    def do_PUT(self):
        self.do_GET()

    def respond(self, status, body, *header):
        self.send_response_only(status)
        self.send_header(*header)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)


class Proxy(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, migration):
        super().__init__(("127.0.0.1", 0), ProxyHandler)
        self.consul, self.requests, self.faults = migration.consul, [], {}
        threading.Thread(target=self.serve_forever, daemon=True).start()
        migration.migrate("start", f"-consul-token={CONSUL_TOKEN}",
                          f"http://127.0.0.1:{self.server_port}").ok()


def write(agent, path, body=None):
    return agent.put(path, body, headers=AS_ADMIN)


def register(agent, node, service, port=1, **fields):
    write(agent, "/v1/catalog/register",
          {"Node": node, "Address": "127.0.0.9",
           "Service": {"Service": service, "Port": port, **fields}})


def await_port(agent, service, port):
    path = f"/v1/catalog/service/{service}"
    until(f"{service} has port {port}", lambda: port in [
        entry["ServicePort"] for entry in agent.get(path, headers=AS_ADMIN)],
          SLOW)


def nested(depth):
    return functools.reduce(lambda inner, _: {"a": inner}, range(depth), 1)


def await_access(migration, secret, is_allowed):
    def sees_nodes():
        reply = migration.leader().http("GET", "/v1/catalog/nodes",
                                        headers={"X-Consul-Token": secret})
        return reply.status == 200 and bool(reply.json())

    until(f"access is {is_allowed}", lambda: sees_nodes() == is_allowed, SLOW)


def check_revocation(migration):
    token = write(migration.consul, "/v1/acl/token",
                  {"Policies": [{"Name": "host"}]}).json()
    await_access(migration, token["SecretID"], True)
    migration.consul.http("DELETE", f"/v1/acl/token/{token['AccessorID']}",
                          headers=AS_ADMIN).ok()
    await_access(migration, token["SecretID"], False)


def await_skipped(migration, copy, *names):
    def matches():
        lines = migration.status()[copy]["Skipped"]
        return bool(lines) == bool(names) and all(
            name in str(lines) for name in names)

    until(f"{copy} skips {names}", matches, SLOW)


def check_cutover_names(migration, name):
    output = migration.migrate("cutover")
    check(output.code != 0, "the cut-over was not blocked")
    contains(output.err, name)


@test("odd records are named and block the cut-over, and the rest is copied")
def odd_records(binary, home):
    migration = Migration(binary, home)
    consul, praetor = migration.consul, migration.leader()
    for depth in (70, 300):
        register(consul, "db", f"deep{depth}", Kind="connect-proxy",
                 Proxy={"DestinationServiceName": "x", "Config": nested(depth)})
    register(consul, "db", "wide", 1 << 40)
    register(consul, "a//b", "hidden")
    write(consul, "/v1/config",
          {"Kind": "proxy-defaults", "Name": "global", "Config": nested(300)})
    query = consul.http("POST", "/v1/query", {
        "Name": "sum", "Template": {"Type": "name_prefix_match"},
        "Service": {"Service": "${" + "(" * 500 + "1" + ")" * 500 + "}"}},
        AS_ADMIN).ok().json()["ID"]
    for space in ("default", "*"):  # not duplicates
        consul.http("POST", "/v1/connect/intentions", {
            "SourceNS": space, "SourceName": "*", "DestinationName": "db",
            "Action": "deny"}, AS_ADMIN).ok()
    migration.start()
    register(praetor, "c//d", "ours")
    await_skipped(migration, "ToConsul", "c//d")
    await_skipped(migration, "FromConsul", "deep70", "deep300", "wide", "a//b")
    await_skipped(migration, "Replica", "proxy-defaults/global", query)
    check_revocation(migration)
    register(consul, "db", "sql", 2)
    await_port(praetor, "sql", 2)
    contains(migration.migrate("status").out, "deep70")

    def doctor():
        return praetor.cli("doctor", f"-token={CONSUL_TOKEN}").out

    until("doctor names a record", lambda: "proxy-defaults/global" in doctor())
    check("Check Consul's servers" not in doctor(), "doctor blames the servers")
    check_cutover_names(migration, "deep70")
    for node in ("db", "a//b"):
        write(consul, "/v1/catalog/deregister", {"Node": node})
    check_cutover_names(migration, "proxy-defaults/global")
    contains(migration.migrate("status").out, "change or delete the records")
    for path in ("/v1/config/proxy-defaults/global", f"/v1/query/{query}"):
        consul.http("DELETE", path, headers=AS_ADMIN).ok()
    await_skipped(migration, "Replica")
    migration.migrate("cutover").ok()


@test("ACLs fail closed, and are replicated even if snapshots fail")
def acls_fail_closed(binary, home):
    migration = Migration(binary, home).start()
    consul, proxy = migration.consul, Proxy(migration)
    policy = write(consul, "/v1/acl/policy", {"Name": "odd"}).json()
    path = f"/v1/acl/policy/{policy['ID']}"
    secret = write(consul, "/v1/acl/token", {
        "Policies": [{"Name": "host"}, {"Name": "odd"}]}).json()["SecretID"]
    for rules, faults in (("#" * 600_000, {}), (READ_NODES, {path: 500})):
        await_access(migration, secret, True)
        proxy.faults = faults
        write(consul, path, {"Name": "odd", "Rules": rules})
        await_skipped(migration, "Replica", "ACL policy odd")
        await_access(migration, secret, False)
        proxy.faults = {}
        write(consul, path, {"Name": "odd"})
        await_skipped(migration, "Replica")
    await_access(migration, secret, True)
    proxy.faults = {"/v1/snapshot": 500}
    migration.leader().restart()
    check_revocation(migration)


@test("the bridge reads only changed nodes, and honors Retry-After")
def gentle_reads(binary, home):
    migration = Migration(binary, home)
    consul, praetor = migration.consul, migration.leader()
    for number in range(10):
        register(consul, f"idle{number}", "other")
    proxy = Proxy(migration.start())
    write(praetor, "/v1/internal/migration/sync-catalog")
    proxy.requests = []
    for port in (1, 2):
        register(consul, "busy", "web", port)
        await_port(praetor, "web", port)
    write(praetor, "/v1/internal/migration/sync-catalog")
    equal([path for _, path in proxy.requests if "/idle" in path], [])

    def attempts():
        return [at for at, path in proxy.requests if "/node/busy" in path]

    write(praetor, "/v1/internal/migration/sync-catalog")
    proxy.faults, proxy.requests = {"/v1/catalog/node/busy": 429}, []
    register(consul, "busy", "web", 3)
    until("the request is repeated", lambda: len(attempts()) >= 2)
    check(attempts()[1] - attempts()[0] > 1.5, "Retry-After was ignored")
    proxy.faults = {"/v1/internal/": 403}
    await_port(praetor, "web", 3)
    register(consul, "idle0", "web", 4)
    await_port(praetor, "web", 4)


@test("requests leave a frozen Consul leader instead of timing out")
def frozen_server(binary, home):
    migration = Migration(binary, home, consul_servers=3, acls=False).start()
    praetor = migration.leader()
    leader = migration.consul.get("/v1/status/leader").split(":")[0]
    servers = sorted(migration.consul_servers,
                     key=lambda server: server.address != leader)
    migration.migrate(
        "start", *(f"{server.address}:{HTTP_PORT}" for server in servers)).ok()
    praetor.put("/v1/kv/key", "1")
    servers[0].send(signal.SIGSTOP)
    praetor.until_log(f"Consul does not respond at http://{leader}")
    until("the key is readable", lambda: praetor.http(
        "GET", "/v1/kv/key?raw", seconds=SLOW).text == "1", SLOW)
    register(servers[1], "db", "sql")
    await_port(praetor, "sql", 1)


@test("a host that enrolls during a migration keeps its tokens")
def enrolled_host(binary, home):
    consul = Migration(binary, home).consul
    server = Host(binary, "enrolled").start()
    token = server.new_token()["Token"]
    local = f"-data-dir={server.data_dir}"
    started = server.cli("migrate", "start", local,
                         f"-consul-token={CONSUL_TOKEN}",
                         f"{consul.address}:{HTTP_PORT}", seconds=SLOW).ok()
    contains(started.out, "cannot join enrolled servers")
    Host(binary, "web", token=token).start()
    until("the cut-over", lambda: server.cli(
        "migrate", "cutover", local, seconds=SLOW).code == 0, SLOW, every=1)
    contains(server.admin("GET", "/v1/acl/tokens").text,
             "Agent token of host web")


if __name__ == "__main__":
    main()
