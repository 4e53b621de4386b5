#!/usr/bin/env python3
"""Health checks of every kind against real servers, which the tests start
themselves, and the effects of their results."""

import os
import pathlib
import signal
import time

from node import (check, contains, equal, main, Node,
                  random_address, run, Skipped, test, until)
from peers import Certificates, Engine, Http2, Listener, Udp, Web

EVERY = "1s"  # the shortest interval
SCRIPTS = ["-enable-script-checks"]
# Output and errors of a program, in the frames of the Docker engine.
FRAMED = b"\1\0\0\0\0\0\0\4out\n\2\0\0\0\0\0\0\4err\n"


def agent(binary, *checks, flags=(), environment=None, **settings):
    """Makes a development agent with these checks, each (id, fields)."""
    settings["checks"] = [{"id": name, "name": name, "interval": EVERY,
                           **fields} for name, fields in checks]
    node = Node(binary, *flags, config=settings)
    node.environment.update(environment or {})
    return node.start()


def states(node):
    return {name: one["Status"]
            for name, one in node.get("/v1/agent/checks").items()}


def output(node, name):
    return node.get("/v1/agent/checks")[name]["Output"]


def until_states(node, **wanted):
    """Waits until the checks have these states; "_" in a name is "-"."""
    wanted = {name.replace("_", "-"): value for name, value in wanted.items()}

    def stand():
        found = states(node)
        return all(found[name] == value for name, value in wanted.items())

    try:
        until("states", stand)
    except AssertionError:
        found = {name: (one["Status"], one["Output"]) for name, one
                 in node.get("/v1/agent/checks").items()}
        raise AssertionError(f"wanted {wanted}, found {found}") from None


def until_output(node, name, part):
    until(f"the output of {name} has {part!r}",
          lambda: part in output(node, name))


def until_probed(node, name):
    """Waits for the first result, whatever its status."""
    until(f"{name} was probed", lambda: output(node, name))
    return output(node, name)


# -- HTTP


@test("HTTP checks: 2xx passes, 429 warns, all else is critical")
def http_statuses(binary):
    with Web() as web:
        web.answers = {f"/{code}": (code, {})
                       for code in (200, 204, 299, 400, 404, 429, 500)}
        node = agent(binary, *((f"c{code[1:]}", {"http": web.url + code})
                               for code in web.answers))
        until_states(node, c200="passing", c204="passing", c299="passing",
                     c429="warning")
        for code in (400, 404, 500):
            until_output(node, f"c{code}", f"HTTP GET {web.url}/{code}: {code}")
            equal(states(node)[f"c{code}"], "critical", f"state of {code}")
        contains(output(node, "c404"), "Output: fine")


@test("HTTP checks send the method, the headers and the body that they are "
      "given")
def http_requests(binary):
    with Web() as web:
        node = agent(binary, ("c", {
            "http": web.url + "/ask", "method": "PUT", "body": "question",
            "header": {"X-One": ["a", "b"], "Host": ["named.test"]}}))
        until_states(node, c="passing")
        method, path, headers, body = web.requests[0]
        equal((method, path, body), ("PUT", "/ask", b"question"), "a request")
        equal(headers.get_all("X-One"), ["a", "b"], "a header")
        equal(headers.get_all("Host"), ["named.test"], "the host")
        equal(headers["User-Agent"], "Consul Health Check", "the agent")


@test("redirects are followed where they stay, and not where they are unwanted")
def http_redirects(binary):
    with Web() as web, Web() as other:
        web.answers = {"/near": (302, {"Location": "/there"}),
                       "/far": (302, {"Location": other.url + "/there"}),
                       "/odd": (302, {"Location": "file:///etc/passwd"})}
        checks = [("near", {"http": web.url + "/near"}),
                  ("far", {"http": web.url + "/far",
                           "header": {"Authorization": ["secret"],
                                      "X-Open": ["yes"]}}),
                  ("odd", {"http": web.url + "/odd"}),
                  ("none", {"http": web.url + "/near",
                            "disable_redirects": True})]
        node = agent(binary, *checks)
        until_states(node, near="passing")
        for name in ("far", "odd", "none"):
            until_output(node, name, "302 Found")
        equal(other.requests, [], "requests to another host")
        node.kill()
        node = agent(binary, *checks, check_redirect_other_hosts=True)
        until_states(node, near="passing", far="passing", odd="critical",
                     none="critical")
        _, path, headers, _ = other.requests[0]
        equal((path, headers["Authorization"], headers["X-Open"]),
              ("/there", None, "yes"), "a request to another host")


@test("checks call only the networks that they may")
def allowed_networks(binary):
    with Web() as good, Web() as bad, Http2() as h2, Listener() as tcp, \
            Udp() as udp:
        good.answers = {"/out": (302, {"Location": bad.url})}
        networks = [f"{one.server.server_address[0]}/32" for one in (good,)]
        node = agent(
            binary, ("good", {"http": good.url}), ("bad", {"http": bad.url}),
            ("out", {"http": good.url + "/out"}), ("tcp", {"tcp": tcp.target}),
            ("udp", {"udp": udp.target}),
            ("grpc", {"grpc": h2.target}),
            ("ping", {"h2ping": h2.target, "h2ping_use_tls": False}),
            check_allowed_cidrs=networks, check_redirect_other_hosts=True)
        until_states(node, good="passing")
        for name in ("bad", "out", "tcp", "udp", "grpc", "ping"):
            until_output(node, name, "not allowed by check_allowed_cidrs")
            equal(states(node)[name], "critical", f"state of {name}")
        equal((bad.requests, h2.services), ([], []), "requests")
    refused = run(binary, "agent", "-dev", f"-bind={random_address()}",
                  "-hcl=check_allowed_cidrs = [\"10.0.0.0\"]")
    check(refused.code != 0, "a network that is none was taken")


@test("a check that is silent, or talks without end, times out alone")
def hanging_peers(binary):
    class Endless(Listener):
        def serve(self, client):
            client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            while True:
                client.sendall(b"x" * 65536)

    with Listener() as silent, Endless() as endless, Web() as web:
        node = agent(
            binary, ("silent", {"http": f"http://{silent.target}",
                                "timeout": "500ms"}),
            ("endless", {"http": f"http://{endless.target}",
                         "timeout": "500ms"}),
            ("ping", {"h2ping": silent.target, "h2ping_use_tls": False,
                      "timeout": "500ms"}),
            ("tls", {"tcp": silent.target, "tcp_use_tls": True,
                     "timeout": "500ms"}),
            ("web", {"http": web.url}))
        until_states(node, web="passing", endless="passing")
        until_output(node, "silent", "context deadline exceeded")
        until_output(node, "ping", "HTTP2 ping failed: context deadline")
        until_output(node, "tls", "timed out")
        check(len(output(node, "endless")) < 5000, "an output is long")
        node.check_alive()


# -- TLS


@test("HTTPS checks verify the target by its own or by another name")
def https(binary, home):
    own = Certificates(home)
    named = {"tls_server_name": "check.test"}
    with Web(own) as web, Web() as plain:
        trusting = {"ca_file": str(own.authority),
                    "enable_agent_tls_for_checks": True}
        node = agent(
            binary, ("named", {"http": web.url + "/x", **named}),
            ("address", {"http": web.url}),
            ("skipping", {"http": web.url, "tls_skip_verify": True}),
            ("plain", {"http": f"https://{plain.target}"}), **trusting)
        until_states(node, named="passing", skipping="passing")
        until_output(node, "address", "x509: certificate is not valid for")
        until_output(node, "plain", "tls: first record does not look like")
        hosts = {headers["Host"] for _, path, headers, _ in web.requests
                 if path == "/x"}
        equal(hosts, {web.target}, "the host of a request by another name")
        node.kill()
        node = agent(binary, ("strange", {"http": web.url, **named}))
        until_output(node, "strange", "x509: certificate signed by unknown")
        node.kill()
        node = agent(binary, ("known", {"http": web.url, **named}),
                     environment={"SSL_CERT_FILE": str(own.authority)})
        until_states(node, known="passing")


@test("TCP checks connect, by TLS if wanted")
def tcp(binary, home):
    own = Certificates(home)
    with Listener() as plain, Listener(own) as secret:
        node = agent(
            binary, ("open", {"tcp": plain.target}),
            ("closed", {"tcp": f"{random_address()}:1"}),
            ("tls", {"tcp": secret.target, "tcp_use_tls": True,
                     "tls_server_name": "check.test"}),
            ("skip", {"tcp": secret.target, "tcp_use_tls": True,
                      "tls_skip_verify": True}),
            ("other", {"tcp": secret.target, "tcp_use_tls": True}),
            ca_file=str(own.authority), enable_agent_tls_for_checks=True)
        until_states(node, open="passing", tls="passing", skip="passing")
        equal(output(node, "open"), f"TCP connect {plain.target}: Success")
        equal(output(node, "tls"), f"TCP+TLS connect {secret.target}: Success")
        until_output(node, "closed", "connection refused")
        until_output(node, "other", "x509: certificate is not valid for")


@test("UDP checks fail where nobody is")
def udp(binary):
    with Udp() as target:
        node = agent(binary, ("open", {"udp": target.target,
                                       "timeout": "300ms"}),
                     ("closed", {"udp": f"{random_address()}:1"}))
        until_states(node, open="passing")
        until_output(node, "closed", "connection refused")


@test("gRPC checks ask for a service, by TLS if wanted")
def grpc(binary, home):
    own = Certificates(home)
    with Http2() as plain, Http2(own) as secret:
        node = agent(
            binary, ("all", {"grpc": plain.target}),
            ("one", {"grpc": plain.target + "/shop"}),
            ("tls", {"grpc": secret.target + "/safe", "grpc_use_tls": True,
                     "tls_server_name": "check.test"}),
            ("skip", {"grpc": secret.target, "grpc_use_tls": True,
                      "tls_skip_verify": True}),
            ("other", {"grpc": secret.target, "grpc_use_tls": True}),
            ca_file=str(own.authority), enable_agent_tls_for_checks=True)
        until_states(node, all="passing", one="passing", tls="passing",
                     skip="passing")
        until_output(node, "other", "x509: certificate is not valid for")
        equal(set(plain.services), {"", "shop"}, "services asked for")
        contains(secret.services, "safe", "services asked for by TLS")
        plain.serving = 2
        until_states(node, all="critical", one="critical", tls="passing")


@test("HTTP/2 pings are answered, by TLS unless told otherwise")
def h2ping(binary, home):
    own = Certificates(home)
    with Http2() as plain, Http2(own) as secret, Web() as web:
        def bare(target):
            return {"h2ping": target, "h2ping_use_tls": False}

        node = agent(
            binary, ("plain", bare(plain.target)), ("http1", bare(web.target)),
            ("closed", bare(f"{random_address()}:1")),
            ("tls", {"h2ping": secret.target, "tls_server_name": "check.test"}),
            ("other", {"h2ping": secret.target}),
            ca_file=str(own.authority), enable_agent_tls_for_checks=True)
        until_states(node, plain="passing", tls="passing")
        equal(output(node, "tls"), "HTTP2 ping was successful")
        until_output(node, "http1", "HTTP2 ping failed: http2: ")
        until_output(node, "closed", "Failed to dial to ")
        until_output(node, "other", "x509: certificate is not valid for")
        node.put("/v1/agent/check/register", {
            "Name": "api", "H2PING": plain.target, "H2PingUseTLS": False,
            "Interval": EVERY})
        until_states(node, api="passing")
        equal(node.get("/v1/agent/checks")["api"]["Type"], "h2ping", "a type")


# -- programs


def is_running(pid):
    try:
        state = pathlib.Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return False
    return state.rsplit(")", 1)[1].split()[0] != "Z"


@test("a script that hangs and forks is killed with all that it started")
def hanging_script(binary, home):
    text = (f"trap '' TERM; echo begun; sleep 1000 & echo $! >> {home}/pids; "
            f"echo $$ >> {home}/pids; wait")
    node = agent(binary, ("slow", {"args": ["sh", "-c", text],
                                   "timeout": "500ms"}), flags=SCRIPTS)
    until_output(node, "slow", "Timed out (500ms) running check\n\nbegun")
    equal(states(node)["slow"], "critical")
    pids = (home / "pids").read_text().split()[:2]
    until("the first run is dead",
          lambda: not any(is_running(pid) for pid in pids))
    node.stop()
    pids = (home / "pids").read_text().split()
    until("all runs are dead",
          lambda: not any(is_running(pid) for pid in pids))


@test("a script that prints without end costs no memory")
def spamming_script(binary):
    node = agent(binary,
                 ("spam", {"args": ["sh", "-c", "yes praetor"],
                           "timeout": "700ms"}),
                 ("left", {"args": ["sh", "-c", "sleep 30 & echo done"]}),
                 ("codes", {"args": ["sh", "-c", "echo odd; exit 7"]}),
                 ("warn", {"args": ["sh", "-c", "exit 1"]}),
                 ("killed", {"args": ["sh", "-c", "kill -9 $$"]}),
                 flags=SCRIPTS)
    before = node.rss()
    until_states(node, left="passing", warn="warning")
    until_output(node, "spam", "Captured 4096 of ")
    until_output(node, "codes", "odd")
    equal((states(node)["codes"], states(node)["killed"]),
          ("critical", "critical"), "states")
    contains(output(node, "spam"), "Timed out (700ms) running check")
    check(node.rss() - before < 24 << 20, "the output is kept in memory")
    node.check_alive()


@test("scripts of files need not be allowed to the API")
def local_scripts(binary):
    script = {"args": ["true"]}
    node = agent(binary, ("file", script),
                 flags=["-enable-local-script-checks"])
    until_states(node, file="passing")
    refused = node.http("PUT", "/v1/agent/check/register",
                        {"Name": "api", "Args": ["true"], "Interval": "10s"})
    equal(refused.status, 500, "status of a registration")
    contains(refused.text, "Scripts are disabled on this agent from remote")
    config = node.home / "refused"
    config.mkdir()
    (config / "c.json").write_text(
        '{"check": {"name": "x", "args": ["true"], "interval": "10s"}}')
    ended = run(binary, "agent", "-dev", f"-bind={random_address()}",
                f"-config-dir={config}")
    check(ended.code != 0, "a script runs although none is allowed")
    contains(ended.out + ended.err, "Scripts are disabled on this agent; to "
             "enable, configure")


# -- other machinery


@test("Docker checks run a program in a container by the engine's socket")
def docker_stand_in(binary, home):
    with Engine(home / "docker.sock") as engine:
        engine.containers = {"good": (b"fine\n", 0), "warn": (b"hm\n", 1),
                             "bad": (b"x" * 9000, 2),
                             "both": (FRAMED, 0)}
        names = ("good", "warn", "bad", "both", "gone")
        node = agent(
            binary,
            *((name, {"docker_container_id": name, "shell": "/bin/sh",
                      "args": ["check.sh", name]}) for name in names),
            flags=SCRIPTS,
            environment={"DOCKER_HOST": f"unix://{home}/docker.sock"})
        until_states(node, good="passing", warn="warning", both="passing")
        equal(output(node, "good"), "fine\n", "the output")
        equal(output(node, "both"), "out\nerr\n", "an output in frames")
        until_output(node, "bad", "Captured 4096 of 9000 bytes\n...\nxx")
        until_output(node, "gone",
                     "create exec failed for unknown container gone")
        created = [body for path, body in engine.asked
                   if path == "/containers/good/exec"][0]
        equal(created["Cmd"], ["check.sh", "good"], "the command")
        engine.containers["good"] = (b"over\n", 3)
        until_states(node, good="critical")
        engine.containers["good"] = (b"slow\n", None)  # None: still running
        engine.containers["good"] = (b"back\n", 0)
        until_states(node, good="passing")
        for version in "1.41", "1.45":
            engine.version = version
            engine.containers["good"] = (version.encode(), 0)
            until_output(node, "good", version)


@test("without a Docker engine the check says so")
def docker_missing(binary, home):
    node = agent(binary, ("c", {"docker_container_id": "x", "args": ["true"]}),
                 flags=SCRIPTS,
                 environment={"DOCKER_HOST": f"unix://{home}/none.sock"})
    contains(until_probed(node, "c"), "create exec failed for container x: "
             f"dial unix {home}/none.sock: connect: no such file")


@test("a unit of systemd is looked at, and its absence is told", extended=True)
def os_service(binary):
    checks = [("unit", {"os_service": "systemd-journald"}),
              ("none", {"os_service": "no-such-unit"}),
              ("odd", {"os_service": "*"})]
    node = agent(binary, *checks)
    contains(until_probed(node, "odd"), '"*" is not a valid systemd unit')
    if not pathlib.Path("/run/systemd/system").is_dir():
        contains(until_probed(node, "unit"), "failed to query systemd: ")
        equal(states(node)["unit"], "critical", "the state without systemd")
        raise Skipped("systemd does not run here; that is told rightly")
    until_states(node, unit="passing")
    equal(output(node, "unit"), 'Service "systemd-journald" is healthy')
    until_output(node, "none", 'Service "no-such-unit" is unknown to systemd')


@test("units are read from what systemctl says")
def os_service_states(binary, home):
    program = home / "systemctl"
    program.write_text(f'#!/bin/sh\nfor last; do :; done\ncat {home}/"$last"\n')
    program.chmod(0o755)

    def tell(unit, active, sub):
        (home / unit).write_text(f"LoadState=loaded\nActiveState={active}\n"
                                 f"SubState={sub}\n")

    tell("up", "active", "running")
    tell("down", "inactive", "dead")
    tell("soon", "activating", "start")
    node = agent(binary, *((name, {"os_service": name})
                           for name in ("up", "down", "soon")),
                 environment={"PATH": f"{home}:{os.environ['PATH']}"})
    until_states(node, up="passing", soon="warning")
    until_output(node, "down", 'Service "down" is inactive (dead)')
    tell("up", "failed", "failed")
    until_states(node, up="critical")


# -- effects of results


@test("states change after as many results in a row as are asked for")
def thresholds(binary):
    with Web() as web:
        node = agent(binary, ("c", {
            "http": web.url, "success_before_passing": 2,
            "failures_before_warning": 2, "failures_before_critical": 4}))
        until_states(node, c="passing")
        web.status = 500
        seen = len(web.requests)
        until_states(node, c="warning")
        check(len(web.requests) - seen >= 2, "one failure was enough")
        until_states(node, c="critical")
        check(len(web.requests) - seen >= 4, "fewer failures were enough")
        web.status = 200
        seen = len(web.requests)
        until_states(node, c="passing")
        check(len(web.requests) - seen >= 2, "one success was enough")


@test("a check that flaps is held in its worse state until it settles")
def flapping(binary):
    node = agent(binary, check_flap_limit=3, check_flap_window="3s",
                 checks=[])
    node.put("/v1/agent/check/register", {"Name": "c", "TTL": "60s"})

    def say(word, note):
        node.put(f"/v1/agent/check/{word}/c?note={note}")
        one = node.get("/v1/agent/checks")["c"]
        return one["Status"], one["Output"]

    equal(say("pass", "1"), ("passing", "1"), "the first change")
    equal(say("fail", "2"), ("critical", "2"), "the second change")
    equal(say("pass", "3"), ("passing", "3"), "the third change")
    status, text = say("fail", "4")
    equal(status, "critical", "the state that is held")
    contains(text, "Flapping: more than 3 status changes within 3s")
    status, text = say("pass", "5")
    equal(status, "critical", "the state that is held")
    contains(text, "Last result, passing: 5")
    node.until_check("c", "critical")
    node.until_check("c", "passing")
    equal(output(node, "c"), "5", "the output once it has settled")


@test("outputs are cut, or not kept at all")
def outputs(binary):
    with Web() as web:
        web.body = b"0123456789" * 1000
        node = agent(binary, ("whole", {"http": web.url}),
                     ("small", {"http": web.url, "output_max_size": 20}))
        until_states(node, whole="passing", small="passing")
        check(4096 <= len(output(node, "whole")) < 4300, "a long output")
        check(output(node, "small").endswith("Output: " + "0123456789" * 2),
              "a small output")
        node.define("more", {"discard_check_output": True})
        node.put("/v1/agent/reload")
        until("the output is gone", lambda: not output(node, "whole"))
        web.status = 500
        until_states(node, whole="critical", small="critical")
        equal(output(node, "small"), "", "an output that is not wanted")


@test("a TTL check keeps its state over a restart and expires")
def ttl(binary, home):
    node = Node(binary, "-server", "-bootstrap-expect=1",
                data_dir=home / "data").start()
    for name, time_to_live in (("long", "600s"), ("short", "1s")):
        node.put("/v1/agent/check/register",
                 {"Name": name, "TTL": time_to_live})
        node.put(f"/v1/agent/check/warn/{name}?note=said")
    until_states(node, long="warning", short="critical")
    equal(output(node, "short"), "TTL expired (last output before timeout "
          "follows): said", "the output of a check that expired")
    node.send(signal.SIGKILL)
    node.wait()
    node.start()
    until_states(node, long="warning", short="critical")
    equal(output(node, "long"), "said", "the output after a restart")


@test("aliases follow services and nodes, from a client agent, too")
def aliases(binary, home):
    server = Node(binary, "-server", "-bootstrap", "-node=s1",
                  data_dir=home / "s1").start()
    client = Node(binary, "-node=c1", f"-retry-join={server.address}",
                  data_dir=home / "c1").start()

    def says(node, name, status, part=""):
        def holds():
            found = node.get("/v1/agent/checks")[name]
            return found["Status"] == status and part in found["Output"]
        until(f"{name} is {status}", holds)

    until("the client is in the catalogue",
          lambda: client.get("/v1/health/node/c1"))
    for node in server, client:
        other = "c1" if node is server else "s1"
        node.put("/v1/agent/service/register",
                 {"Name": "web", "Check": {"CheckID": "up", "TTL": "60s"}})
        node.put("/v1/agent/check/register",
                 {"Name": "own", "AliasService": "web"})
        node.put("/v1/agent/check/register",
                 {"Name": "other node", "AliasNode": other})
        node.put("/v1/agent/check/register",
                 {"Name": "other web", "AliasNode": other,
                  "AliasService": "web"})
        node.put("/v1/agent/check/register",
                 {"Name": "ghost", "AliasNode": other,
                  "AliasService": "ghost"})
        node.put("/v1/agent/check/register",
                 {"Name": "nowhere", "AliasNode": "nowhere"})
    for node in server, client:
        says(node, "own", "critical", "Aliased check")
        says(node, "other node", "passing", "All checks passing.")
        says(node, "other web", "critical", "Aliased check")
        says(node, "ghost", "critical", "Service ghost could not be found")
        says(node, "nowhere", "critical", "Node nowhere could not be found")
    for node in server, client:
        node.put("/v1/agent/check/warn/up?note=hm")
    for node in server, client:
        says(node, "own", "warning", "hm")
        says(node, "other web", "warning", "hm")
    # Done for both nodes before, because each alias repeats the other one.
    for node in server, client:
        node.put("/v1/agent/check/pass/up")
        node.put("/v1/agent/maintenance?enable=true&reason=work")
    for node in server, client:
        says(node, "other node", "critical", "Node Maintenance Mode")


@test("old spellings of a check's fields are read")
def old_spellings(binary):
    with Web() as web:
        node = Node(binary, *SCRIPTS, config={
            "service": {"name": "web", "id": "w"},
            "checks": [
                {"id": "old", "name": "old", "scriptArgs": ["true"],
                 "interval": EVERY, "serviceID": "w",
                 "deregisterCriticalServiceAfter": "90m"},
                {"id": "tls", "name": "tls", "http": web.url,
                 "tlsSkipVerify": True, "interval": EVERY},
                {"id": "box", "name": "box", "dockerContainerID": "x",
                 "args": ["true"], "interval": "10m"}]}).start()
        until_states(node, old="passing", tls="passing")
        equal(node.get("/v1/agent/checks")["old"]["ServiceID"], "w", "owner")
        node.put("/v1/agent/check/register", {
            "Name": "api", "script_args": ["true"], "Interval": EVERY,
            "service_id": "w"})
        until_states(node, api="passing")


@test("many checks begin spread over their interval")
def spread(binary):
    count = 40
    with Web() as web:
        Node(binary, config={"checks": [
            {"id": str(one), "name": str(one), "http": f"{web.url}/{one}",
             "interval": "4s"} for one in range(count)]}).start()
        until("the first check", lambda: web.requests)
        began = time.monotonic()
        until("all checks", lambda: len(set(web.paths())) == count)
        check(time.monotonic() - began > 1.5, "all checks begin at once")


if __name__ == "__main__":
    main()
