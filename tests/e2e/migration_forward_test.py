#!/usr/bin/env python3
"""During a live migration, praetor forwards requests to a real Consul."""

import concurrent.futures
import http.server
import json
import threading

from cluster import certificates
from jwt_issuer import Issuer, login
from migrating import AS_ADMIN, CONSUL_TOKEN, PRAETOR_TOKEN, SLOW, Migration
from node import (
    HTTP_PORT,
    Node,
    check,
    contains,
    equal,
    main,
    random_address,
    read_answer,
    run,
    test,
    text64,
    until,
)


def admin(agent, method, path, body=None):
    return agent.http(method, path, body, AS_ADMIN, SLOW)


def command(binary, agent, *arguments):
    return run(binary, *arguments, seconds=SLOW, CONSUL_HTTP_TOKEN=CONSUL_TOKEN,
               CONSUL_HTTP_ADDR=f"{agent.address}:{HTTP_PORT}")


def check_refused(output, reason):
    equal(output.code, 1, f"the exit code ({output.out!r})")
    contains(output.err, reason)


def begin_watch(agent, key, index):
    """Sends a blocking query, and returns its socket."""
    client = agent.connect(source=random_address(), seconds=SLOW)
    client.sendall(f"GET /v1/kv/{key}?raw&index={index} HTTP/1.1\r\n"
                   f"Host: {agent.address}\r\n"
                   f"X-Consul-Token: {CONSUL_TOKEN}\r\n\r\n".encode())
    return client


def check_start_refusals(sides):
    consul = f"{sides.consul.address}:{HTTP_PORT}"
    token = f"-consul-token={CONSUL_TOKEN}"
    contains(sides.migrate("status").ok().out, "No migration")
    check_refused(sides.migrate("cutover"), "no migration is in progress")
    weak = sides.create_token("weak", 'agent_prefix "" { policy = "read" }')
    for arguments, reason in (
            ((token, "ftp://localhost:1"), "HOST:PORT"),
            ((token, "-consul-ca-file=/dev/null", consul), "is empty"),
            ((token, consul, f"{sides.consul.address}:1"), "refused"),
            ((f"{sides.leader().address}:{HTTP_PORT}",), "it runs praetor"),
            ((token, f"{sides.hosts[0].address}:{HTTP_PORT}"), "client agent"),
            ((f"-consul-token={weak}", consul), "global-management")):
        check_refused(sides.migrate("start", *arguments), reason)
    own_key = f"/v1/kv/own?token={PRAETOR_TOKEN}"
    sides.leader().put(own_key, b"1")
    check_refused(sides.migrate("start", token, consul), "has keys")
    sides.leader().http("DELETE", own_key).ok()


def check_keys(consul, agent):
    key = "/v1/kv/app/a%20b%3F"
    equal(admin(agent, "PUT", f"{key}?flags=7&cas=0", b"<b>").json(), True)
    equal(admin(agent, "PUT", f"{key}?cas=0", b"x").json(), False)
    operations = [
        {"KV": {"Verb": "set", "Key": "app/c/d", "Value": text64("2")}},
        {"KV": {"Verb": "get-tree", "Key": "app/"}}]
    admin(agent, "PUT", "/v1/txn", operations).ok()
    tree = admin(agent, "PUT", "/v1/txn", operations[1:]).json()["Results"]
    equal([result["KV"]["Flags"] for result in tree], [7, 0])
    for path in (key, f"{key}?raw&stale", "/v1/kv/app/?recurse&consistent",
                 "/v1/kv/app/?keys&separator=/", "/v1/kv/missing"):
        ours, theirs = admin(agent, "GET", path), admin(consul, "GET", path)
        equal((ours.status, ours.body), (theirs.status, theirs.body), path)
        equal(ours.index, theirs.index, path)
    raw = admin(agent, "GET", f"{key}?raw")
    equal(raw.headers["Content-Type"], "text/plain")
    admin(agent, "GET", f"{key}?index={raw.index}&wait=50ms").ok()
    for method in ("GET", "PUT"):
        equal(agent.http(method, key).status, 403, f"{method} without a token")
    admin(agent, "DELETE", "/v1/kv/app/?recurse").ok()
    equal(admin(consul, "GET", key).status, 404)


def check_locks(binary, consul, host):
    ours = admin(host, "PUT", "/v1/session/create",
                 {"TTL": "60s", "LockDelay": "0s"}).ok().json()["ID"]
    theirs = admin(consul, "PUT", "/v1/session/create").ok().json()["ID"]
    for agent, check_id in ((host, "serfHealth"), (consul, "praetorHealth")):
        session = admin(agent, "PUT", f"/v1/session/renew/{ours}").json()[0]
        equal((session["Node"], session["NodeChecks"]), (host.name, [check_id]))
    equal(len(admin(host, "GET", "/v1/session/list").json()), 2)
    equal(admin(host, "PUT", f"/v1/kv/lock?acquire={ours}").json(), True)
    equal(admin(consul, "PUT", f"/v1/kv/lock?acquire={theirs}").json(), False)
    admin(host, "PUT", f"/v1/session/destroy/{ours}").ok()
    equal(admin(consul, "PUT", f"/v1/kv/lock?acquire={theirs}").json(), True)
    admin(host, "PUT", f"/v1/session/destroy/{theirs}").ok()
    contains(command(binary, host, "lock", "job", "echo held").ok().out, "held")


def check_replicated_writes(consul, agent):
    token = admin(agent, "PUT", "/v1/acl/token", {}).ok().json()["AccessorID"]
    admin(agent, "GET", f"/v1/acl/token/{token}").ok()
    admin(agent, "PUT", "/v1/config",
          {"Kind": "service-defaults", "Name": "db"}).ok()
    definition = {"Name": "web", "Service": {"Service": "web"}}
    query = admin(agent, "POST", "/v1/query", definition).ok().json()["ID"]
    rule = {"SourceName": "web", "DestinationName": "db", "Action": "allow"}
    intention = "/v1/connect/intentions/" + admin(
        agent, "POST", "/v1/connect/intentions", rule).ok().json()["ID"]
    admin(agent, "PUT", intention, {**rule, "Action": "deny"}).ok()
    equal(admin(agent, "GET", intention).json()["Action"], "deny")
    equal(agent.http("DELETE", intention).status, 403, "without a token")
    for path in (f"/v1/query/{query}", "/v1/config/service-defaults/db",
                 f"/v1/acl/token/{token}", intention):
        for side in (agent, consul):
            admin(side, "GET", path).ok()
        admin(agent, "DELETE", path).ok()
        check(admin(agent, "GET", path).status != 200, f"{path} is deleted")


def check_login(consul, agent, home):
    issuer = Issuer(home, "jobs", "PS256")
    admin(agent, "PUT", "/v1/acl/auth-method", {
        "Name": "jobs", "Type": "jwt",
        "Config": {"JWTValidationPubKeys": [issuer.public_pem()],
                   "JWTSupportedAlgs": ["PS256"], "BoundAudiences": ["shop"]}
    }).ok()
    admin(agent, "PUT", "/v1/acl/binding-rule", {
        "AuthMethod": "jobs", "BindType": "service", "BindName": "job"}).ok()
    check(login(agent, "jobs", issuer.token(aud="other")).status != 200,
          "a login for another audience fails")
    token = login(agent, "jobs", issuer.token()).ok().json()
    as_job = {"X-Consul-Token": token["SecretID"]}

    def statuses():
        return [side.http("GET", "/v1/acl/token/self", headers=as_job).status
                for side in (agent, consul)]

    equal(statuses(), [200, 200], "after the login")
    agent.http("POST", "/v1/acl/logout", headers=as_job).ok()
    equal(statuses(), [403, 403], "after the logout")


def check_rejected_features(agent):
    mixed = [{"KV": {"Verb": "delete", "Key": "a"}},
             {"Node": {"Verb": "get", "Node": {"Node": "s0"}}}]
    for feature, *request in (
            ("?ttl", "PUT", "/v1/kv/a?ttl=10s"),
            ("?history", "GET", "/v1/kv/a?history"),
            ("restoring keys", "PUT", "/v1/kv-restore/a?at=1"),
            ("snapshot", "GET", "/v1/snapshot"),
            ("keys and the catalog", "PUT", "/v1/txn", mixed),
            ("ExactTTL", "PUT", "/v1/session/create",
             {"TTL": "10s", "ExactTTL": True})):
        response = admin(agent, *request)
        equal(response.status, 501, feature)
        contains(response.text, feature)


def check_more_watches_than_connections(consul, server):
    keys = [f"many/{number}" for number in range(250)]

    def write_all(value):
        for first in range(0, len(keys), 50):
            admin(server, "PUT", "/v1/txn", [
                {"KV": {"Verb": "set", "Key": key, "Value": text64(value)}}
                for key in keys[first:first + 50]]).ok()

    write_all("old")
    index = admin(consul, "GET", "/v1/kv/many/?keys").index
    watches = [begin_watch(server, key, index) for key in keys + keys[:5]]
    admin(server, "GET", f"/v1/kv/many/0?index={index}&wait=600ms").ok()
    admin(consul, "PUT", "/v1/kv/direct").ok()
    write_all("new")
    for watch in watches:
        with watch:
            equal(read_answer(watch), (200, b"new"))


def check_progress(sides, host):
    report = command(sides.binary, host, "migrate", "status", "-format=json")
    equal(json.loads(report.ok().out)["PraetorHosts"], [host.name])
    check(CONSUL_TOKEN not in report.out, "the status hides the token")
    contains(command(sides.binary, host, "doctor").out, "on praetor: 1 (host0)")
    until("the gauge counts the host", lambda: any(
        gauge["Name"].endswith("migration.hosts.praetor") and gauge["Value"]
        for gauge in admin(sides.leader(), "GET",
                           "/v1/agent/metrics").json()["Gauges"]))
    check_refused(sides.migrate("finish"), host.name)


def move_home_under_writes(sides, step, agents):
    """No write is rejected, and none that was acknowledged is lost."""
    def write_until_moved(agent):
        prefix = f"{step}/{agent.address}/"
        written = set()
        while not written or not moved.done():
            key = f"{prefix}{len(written)}"
            response = admin(agent, "PUT", f"/v1/kv/{key}")
            if "may have been applied" not in response.text:
                response.ok()
                written.add(key)
        stored = admin(agent, "GET", f"/v1/kv/{prefix}?keys").json()
        equal(written - set(stored), set(), "lost writes")

    with concurrent.futures.ThreadPoolExecutor() as pool:
        moved = pool.submit(sides.migrate, step, "-format=json")
        list(pool.map(write_until_moved, agents))
    equal(json.loads(moved.result().ok().out)["Failure"], "")


def check_watches_follow_the_home(sides, agents):
    admin(agents[0], "PUT", "/v1/kv/watched", b"first").ok()
    for step in ("cutover", "rollback"):
        old = admin(agents[0], "GET", "/v1/kv/watched?raw")
        watches = [begin_watch(agent, "watched", old.index) for agent in agents]
        move_home_under_writes(sides, step, agents)
        admin(agents[0], "PUT", "/v1/kv/watched", step.encode()).ok()
        for agent, watch in zip(agents, watches, strict=True):
            response = read_answer(watch)
            if response == (200, old.body):  # a wait may end early
                response = read_answer(begin_watch(agent, "watched", old.index))
            equal(response, (200, step.encode()))


@test("both sides share keys, locks and ACLs through every kind of agent")
def shared_state(binary, home):
    sides = Migration(binary, home, praetor_servers=3, hosts=1)
    consul, host = sides.consul, sides.hosts[0]
    check_start_refusals(sides)
    sides.start()
    check_refused(sides.migrate("cutover"), "still run Consul: host0")
    sides.move(host, binary)
    # Callers without a token must not inherit this one.
    admin(consul, "PUT", "/v1/agent/token/default",
          {"Token": CONSUL_TOKEN}).ok()
    follower = sides.praetor.others(sides.leader())[0]
    for agent in (host, follower):
        check_keys(consul, agent)
    check_replicated_writes(consul, follower)
    check_login(consul, host, home)
    check_locks(binary, consul, host)
    check_rejected_features(host)
    check_more_watches_than_connections(consul, follower)
    check_progress(sides, host)
    admin(follower.restart(), "GET", "/v1/kv/direct").ok()
    check_watches_follow_the_home(sides, [host, follower])


class FaultyProxy(http.server.ThreadingHTTPServer):
    """Relays to Consul. It drops the response to a write of the key "dropped",
    and holds a write of the key "late" until `release` is set."""

    def __init__(self, consul):
        super().__init__((random_address(), HTTP_PORT), ProxyHandler)
        self.consul = consul
        self.paths = []
        self.release = threading.Event()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request, client_address):
        """Both ends close connections while blocking queries wait."""


class ProxyHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def relay(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.server.paths.append(self.path)
        if self.path == "/v1/kv/late":
            self.server.release.wait()
        response = admin(self.server.consul, self.command, self.path, body)
        if self.path == "/v1/kv/dropped":
            self.close_connection = True
            return
        self.send_response_only(response.status)
        for name, value in response.headers.items():
            if name.startswith("X-"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(response.body)))
        self.end_headers()
        self.wfile.write(response.body)

    do_GET = do_PUT = relay  # noqa: N815


def check_uncertain_writes(sides):
    server = sides.leader()
    proxy = FaultyProxy(sides.consul)
    sides.migrate("start", f"{proxy.server_address[0]}:{HTTP_PORT}").ok()
    server.put("/v1/kv/opens-the-connection")
    contains(admin(server, "PUT", "/v1/kv/dropped").text, "may have been")
    equal(proxy.paths.count("/v1/kv/dropped"), 1, "attempts of a sent write")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        late = pool.submit(admin, server, "PUT", "/v1/kv/late")
        until("the write is in flight", lambda: "/v1/kv/late" in proxy.paths)
        sides.migrate("cutover").ok()
        proxy.release.set()
        equal(late.result().status, 500, "a write that missed the cut-over")


def check_tls_and_failover(sides, files):
    addresses = [f"{server.address}:8501" for server in sides.consul_servers]
    trust = [f"-consul-ca-file={files['ca_file']}"]
    name = ["-consul-tls-server-name=server.dc1.consul"]
    identity = [f"-consul-client-cert={files['cert_file']}",
                f"-consul-client-key={files['key_file']}"]
    for flags in (trust + identity, name + identity, trust + name):
        check_refused(sides.migrate("start", *flags, *addresses),
                      "failed to reach Consul")
    sides.migrate("start", *trust, *name, *identity, *addresses).ok()
    value = bytes(range(256)) * 2000
    sides.leader().put("/v1/kv/large", value)
    for server in sides.consul_servers:
        # A restarted server reports a leader before it has replayed its log.
        until("both servers have the value", lambda: all(
            admin(replica, "GET", "/v1/kv/large?stale").status == 200
            for replica in sides.consul_servers))
        server.kill()
        response = admin(sides.leader(), "GET", "/v1/kv/large?raw&stale")
        check(response.ok().body == value, "the other address has the value")
        sides.await_consul(server.launch())


@test("forwarding uses TLS, fails over, and acknowledges no uncertain write")
def faults(binary, home):
    settings = certificates(binary, home / "tls")["server"]
    files = {name: settings[name]
             for name in ("ca_file", "cert_file", "key_file")}
    sides = Migration(binary, home, consul_servers=2, acls=False, config={
        **files, "ports": {"https": 8501}, "verify_incoming_https": True,
        "disable_remote_exec": False})
    server = sides.leader()
    check_tls_and_failover(sides, files)
    contains(command(binary, server, "exec", "echo $((6*7))").ok().out, "42")
    check_uncertain_writes(sides)
    for consul in sides.consul_servers:
        consul.kill()
    until("doctor reports the outage", lambda: "failed to reach Consul"
          in command(binary, server, "doctor").out, every=0.3)
    check_refused(sides.migrate("finish"), "failed to reach Consul")
    finished = sides.migrate("finish", "-force", "-format=json").ok()
    equal(json.loads(finished.out)["Phase"], "none")
    server.check_alive()
    check(server.stop() >= 0, "the server stops without a crash")


@test("no token obtains the default token of a server on either side")
def blank_tokens(binary, home):
    sides = Migration(binary, home).start()
    for server in sides.consul, sides.leader():
        until("the default token is set", lambda server=server: admin(
            server, "PUT", "/v1/agent/token/default",
            {"Token": CONSUL_TOKEN}).status == 200)
    admin(sides.consul, "PUT", "/v1/kv/secret", b"x").ok()
    agent = Node(binary, "-node=app", f"-retry-join={sides.leader().address}",
                 config=sides.settings(), data_dir=home / "app").start()
    for token in "", "%20", "+", "%09", "%0d%0a", "%00", "%c2%a0", "%e2%80%83":
        for method, path in (("GET", "kv/secret"), ("PUT", "kv/secret"),
                             ("PUT", "acl/token"), ("GET", "acl/tokens")):
            response = agent.http(method, f"/v1/{path}?token={token}", {})
            equal(response.status, 403, f"{method} {path} with {token!r}")


if __name__ == "__main__":
    main()
