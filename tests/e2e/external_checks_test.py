#!/usr/bin/env python3
"""Agents share the checks of hosts without an agent."""

import contextlib
import http.server
import os
import pathlib
import shutil
import signal
import subprocess
import threading
import time

from enrolled import Host
from node import (Node, Skipped, check, contains, equal, main, random_address,
                  test, until)
from ui_pages import look_at, see

LIST = "/v1/operator/external-checks"
CHECKER = {"external_checks": {"enabled": True}}
SECONDS = 90


def registration(node, service, definitions):
    return {"Node": node, "Address": "127.0.0.1",
            "NodeMeta": {"external-node": "true", "external-probe": "true"},
            "Service": {"Service": service},
            "Checks": [{"CheckID": name, "ServiceID": service,
                        "Definition": {"Interval": "1s"} | definition}
                       for name, definition in definitions.items()]}


def register(agent, node, **definitions):
    agent.put("/v1/catalog/register", registration(node, "db", definitions))


def wait(what, condition):
    return until(what, condition, SECONDS, every=0.3)


def owns_port(agent, port):
    """All agents connect from 127.0.0.1, so only the socket identifies one."""
    lines = pathlib.Path("/proc/net/tcp").read_text().splitlines()
    sockets = {f"socket:[{row[9]}]" for row in map(str.split, lines)
               if row[1].endswith(f":{port:04X}")}
    for descriptor in pathlib.Path(f"/proc/{agent.process.pid}/fd").iterdir():
        with contextlib.suppress(OSError):
            if os.readlink(descriptor) in sockets:
                return True
    return False


@contextlib.contextmanager
def appliance():
    """Echoes a PUT, and does not respond to the agents in `ignored`."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_PUT(self):
            body = self.rfile.read(int(self.headers["Content-Length"] or 0))
            if any(owns_port(agent, self.client_address[1])
                   for agent in server.ignored):
                self.rfile.read()
                return
            self.send_response_only(int(self.headers["Status"] or 200))
            with contextlib.suppress(ConnectionError):  # the probe timed out
                self.end_headers()
                self.wfile.write(body)

    with http.server.ThreadingHTTPServer((random_address(), 0),
                                         Handler) as server:
        server.ignored = []
        server.definition = {
            "HTTP": "http://{}:{}/".format(*server.server_address),
            "Method": "PUT", "Timeout": "3s"}
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@test("each field of an external check takes effect or is reported")
def definitions(binary, home):
    closed, forbidden = f"{random_address()}:1", f"{random_address()}:1"
    with appliance() as target:
        agent = Node(binary, "-dev", "-enable-script-checks", config=CHECKER | {
            "check_allowed_cidrs": [f"{target.server_address[0]}/32",
                                    f"{closed[:-2]}/32"]}).start()
        register(agent, "NAS", grpc={"GRPC": closed}, tcp={"TCP": forbidden},
                 http={"HTTP": f"http://{forbidden}"}, rpc={"GRPC": forbidden},
                 script={"ScriptArgs": ["touch", str(home / "ran")]},
                 typo={"HTPP": "x"}, echo=target.definition | {
                     "Header": {"Status": ["429"]}, "Body": "hello",
                     "OutputMaxSize": 3})
        contains(agent.until_check("echo", "warning")["Output"], "Output: llo")
        wait("the gRPC result", lambda: "connection refused" in
             agent.until_check("grpc", "critical")["Output"])
        for part in ("check_allowed_cidrs (3 checks)", "Definition.ScriptArgs",
                     "exactly one of", "external-probe"):
            wait(part, lambda part=part: part in
                 agent.cli("doctor", "-format=json").out)
        contains(agent.cli("operator", "external-checks").ok().out, "typo")
        check(not (home / "ran").exists(), "the script has run")
        register(agent, "NAS", echo=target.definition)
        agent.until_check("echo", "passing")
        node = {"Node": "NAS", "Address": "::1"}
        agent.put("/v1/catalog/register", node)
        equal(agent.get(LIST)["Total"], 7, "checks after omitting the mark")
        agent.put("/v1/catalog/register",
                  node | {"NodeMeta": {"external-node": "false"}})
        equal(agent.get(LIST)["Total"], 0)
        wait("no finding", lambda: "xternal" not in agent.cli("doctor").out)
        equal(agent.stop(), 1, "the exit code of a server that does not leave")


@test("a checker that is cut off changes no status", extended=True)
def cut_off(binary):
    first = Node(binary, "-dev", "-node=first", config=CHECKER).start()
    second = Node(binary, "-dev", "-server=false", "-node=second",
                  f"-join={first.address}", config=CHECKER).start()
    with appliance() as target:
        for number in range(6):
            register(second, f"nas{number}", http=target.definition)
        wait("all pass", lambda: not first.get("/v1/health/state/critical"))
        stored = first.get("/v1/health/checks/db")
        target.ignored = [first]
        wait("a dispute", lambda: "first fails where" in str(first.get(LIST)))
        second.send(signal.SIGSTOP)
        wait("a finding", lambda: "failure (6 checks)" in
             first.cli("doctor", "-format=json").out)
        target.ignored = []
        wait("no problem", lambda: not first.get(LIST)["Checks"])
        equal(first.get("/v1/health/checks/db"), stored)
        second.send(signal.SIGCONT)
        target.ignored = [first, second]
        wait("all fail", lambda: not first.get("/v1/health/service/db?passing"))
        equal(second.stop(), 0)


@test("a critical external service is deregistered", extended=True)
def deregistration(binary):
    agent = Node(binary, "-dev", config=CHECKER).start()
    register(agent, "nas", tcp={"TCP": f"{agent.address}:1",
                                "DeregisterCriticalServiceAfter": "30s"})
    agent.until_log("deregistered an external service", 2 * SECONDS)
    equal(agent.get("/v1/catalog/node/nas")["Services"], {})
    contains(agent.cli("doctor").out, "db (0 of 1 remain, was on nas)")


@test("the page of an external node shows who checks it", extended=True)
def web_ui(binary):
    agent = Node(binary, "-dev", "-node=checker", config=CHECKER).start()
    register(agent, "nas", tcp={"TCP": f"{agent.address}:8500"},
             script={"ScriptArgs": ["true"]})
    tab = see(agent, "nodes/nas", "Definition.ScriptArgs is not supported")
    tab.until_text("checker", "table")
    look_at(tab, "external-node")


class Fleet:
    """Three servers and three checkers from `cluster init` and `join`."""

    def __init__(self, binary):
        self.founder = Host(binary, "s0", gossip_lan={}).start()
        self.servers = [self.founder] + [
            self.founder.add(name, "server", gossip_lan={})
            for name in ("s1", "s2")]
        self.founder.until_voters(3)
        self.checkers = {name: self.founder.add(name, gossip_lan={}, **CHECKER)
                         for name in "abc"}

    def call(self, method, path, body=None):
        return self.founder.admin(method, path, body, self.checkers["a"])

    def grant_tokens(self):
        for name, agent in self.checkers.items():
            token = self.call("PUT", "/v1/acl/token", {
                "NodeIdentities": [{"NodeName": name, "Datacenter": "dc1"}],
                "ServiceIdentities": [{"ServiceName": "cache"},
                                      {"ServiceName": "db"}]}).ok().json()
            agent.define("token",
                         {"external_checks": {"token": token["SecretID"]}})
            agent.as_owner("reload").ok()

    def until_shared(self, names):
        def is_shared():
            response = self.call("GET", LIST)
            shares = {} if response.status != 200 else {
                item["Node"]: item["Checks"]
                for item in response.json()["Checkers"]}
            return ("".join(shares) == names and min(shares.values()) > 1500
                    and sum(shares.values()) == 5001)
        wait(f"{names} share the checks", is_shared)

    def until_resolves(self, service, count):
        wait(f"{count} instances of {service}", lambda: count == len(
            self.checkers["a"].dns(f"{service}.service.consul", "SRV",
                                   over_tcp=True).records))

    def last_change(self):
        return self.call("GET", "/v1/health/service/cache").ok().index


def start_redis(stack, home, address):
    process = stack.enter_context(subprocess.Popen(
        ["redis-server", "--bind", address, "--tcp-backlog", "4096"],
        cwd=home, stdout=subprocess.DEVNULL))
    stack.callback(process.kill)
    return process


@test("three agents share 5,000 checks of Redis, and one is killed",
      extended=True)
def takeover(binary, home):
    if not shutil.which("redis-server"):
        raise Skipped("redis-server is not installed")
    fleet = Fleet(binary)
    cache, db = random_address(), random_address()
    with contextlib.ExitStack() as stack:
        caches = start_redis(stack, home, cache)
        database = start_redis(stack, home, db)
        for number in range(100):
            fleet.call("PUT", "/v1/catalog/register", registration(
                f"cache{number}", "cache", {
                    f"tcp{i}": {"TCP": f"{cache}:6379", "Interval": "20s"}
                    for i in range(50)})).ok()
        fleet.call("PUT", "/v1/catalog/register", registration(
            "db", "db", {"tcp": {"TCP": f"{db}:6379"}})).ok()
        wait("a finding", lambda: "node:read (5001 checks)" in
             fleet.founder.as_owner("doctor", "-format=json").out)
        fleet.grant_tokens()
        fleet.until_shared("abc")
        fleet.until_resolves("cache", 100)
        fleet.until_resolves("db", 1)
        snapshot = fleet.call("GET", "/v1/snapshot").ok().body
        index = fleet.last_change()

        fleet.checkers["c"].kill()
        killed = time.monotonic()
        fleet.until_shared("ab")
        print(f"takeover after {time.monotonic() - killed:.1f} s", flush=True)
        database.kill()
        fleet.until_resolves("db", 0)
        fleet.checkers["c"].start()
        fleet.founder.restart()
        database = start_redis(stack, home, db)
        fleet.until_resolves("db", 1)
        fleet.until_shared("abc")
        equal(fleet.last_change(), index, "the index of the healthy service")

        database.kill()
        fleet.call("PUT", "/v1/catalog/deregister", {"Node": "db"}).ok()
        fleet.call("PUT", "/v1/snapshot", snapshot).ok()
        wait("the restored check fails", lambda: "connection refused" in
             fleet.call("GET", "/v1/health/node/db").text)
        caches.kill()
        wait("all checks fail", lambda: "cache" not in
             fleet.call("GET", "/v1/health/state/passing").text)


if __name__ == "__main__":
    main()
