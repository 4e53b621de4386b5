#!/usr/bin/env python3
"""The life of a cluster that `praetor cluster` has set up. Each host has its
own network namespace, and gets nothing but a join token."""

import concurrent.futures
import contextlib
import itertools
import json
import pathlib
import signal
import threading
import time
import uuid

from builds import need
from networks import NetworkNode
from node import DEADLINE, Node, check, contains, equal, main, run, test, until
from pods import Pod

CERTIFICATE_SECONDS = 5
PATIENCE = 4 * DEADLINE
CLUSTER = "/v1/operator/cluster"
pod_numbers = itertools.count(2)


class Host(NetworkNode):
    """Runs `praetor cluster VERB`, also for every restart."""

    def __init__(self, binary, home, name, verb, argument):
        pod = Pod(next(pod_numbers))
        super().__init__(pod, binary, f"-node={name}", data_dir=home / name)
        self.address = pod.address
        self.name, self.verb, self.argument = name, verb, argument
        self.headers = {}
        self.launch()

    def command(self):
        return [self.binary, "cluster", self.verb, "-foreground",
                f"-bind={self.address}", f"-client={self.address}",
                *self.flags, self.argument]

    def http(self, method, path, body=None, headers=None, seconds=DEADLINE):
        return super().http(method, path, body, headers or self.headers,
                            seconds)

    def admin(self, *args):
        with self.network.entered():
            return run(self.binary, *args, seconds=PATIENCE,
                       PRAETOR_DATA_DIR=str(self.data_dir))

    def can_write(self):
        with contextlib.suppress(OSError):
            return self.http("PUT", "/v1/kv/probe", "x",
                             seconds=2).status == 200
        return False

    def members(self):
        return {member["Name"] for member in self.get("/v1/agent/members")
                if member["Status"] == 1}

    def voters(self):
        raft = self.get("/v1/operator/raft/configuration")
        return {server["Node"] for server in raft["Servers"] if server["Voter"]}

    def connections(self):
        """The local addresses of its open RPC connections."""
        table = pathlib.Path(f"/proc/{self.process.pid}/net/tcp").read_text()
        return {row[1] for row in map(str.split, table.splitlines())
                if row[2].endswith(f":{8300:X}") and row[3] == "01"}

    def keys(self):
        ring = self.get("/v1/operator/keyring?local-only=true")[0]["Keys"]
        pins = [ca["Pin"] for ca in self.get(CLUSTER)["CAs"]]
        return {*ring, *pins}


class Workload:
    """Writes continuously through one agent, and holds a lock there."""

    def __init__(self, host):
        self.host = host
        self.session = host.put("/v1/session/create",
                                {"TTL": "15s"}).json()["ID"]
        check(host.put(f"/v1/kv/lock?acquire={self.session}").json(), "a lock")
        self.acknowledged, self.failures = [], []
        self.stopped = threading.Event()
        self.thread = threading.Thread(target=self.work, daemon=True)
        self.thread.start()

    def work(self):
        for number in itertools.count():
            if self.stopped.wait(0.03):
                return
            try:
                self.host.put(f"/v1/kv/load/{number}", "x")
                self.acknowledged.append(f"load/{number}")
                self.host.put(f"/v1/session/renew/{self.session}")
            except (AssertionError, OSError) as failure:
                self.failures.append(str(failure))

    def await_writes(self):
        wanted = len(self.acknowledged) + 5
        until("more writes", lambda: len(self.acknowledged) >= wanted)

    def verify(self):
        self.await_writes()
        equal(self.failures, [], "failed requests")
        acknowledged = set(self.acknowledged)
        stored = self.host.get("/v1/kv/load/?keys&consistent")
        equal(acknowledged - set(stored), set(), "lost writes")
        lock = self.host.get("/v1/kv/lock?consistent")[0]
        equal(lock.get("Session"), self.session, "the lock's holder")


def eventually(what, condition):
    return until(what, condition, PATIENCE, every=0.25)


def join_token(server, role):
    return eventually("a join token", lambda: server.admin(
        "cluster", "token", "create", f"-role={role}").out.strip())


def names(hosts):
    return {host.name for host in hosts}


def await_cluster(servers, clients):
    hosts = servers + clients
    for host in hosts:
        eventually(f"a write through {host.name}", host.can_write)
    eventually("all members", lambda: all(
        host.members() == names(hosts) for host in hosts))
    eventually("all voters", lambda: servers[0].voters() == names(servers))


def leader_first(servers):
    address = servers[0].get("/v1/status/leader").split(":")[0]
    return sorted(servers, key=lambda server: server.address != address)


def share_token(hosts):
    """Creates the token for the test's own HTTP requests."""
    created = hosts[0].admin("acl", "token", "create", "-format=json",
                             "-policy-name=global-management").ok()
    for host in hosts:
        host.headers = {"X-Consul-Token": json.loads(created.out)["SecretID"]}


def build_cluster(binary, home):
    first = Host(binary, home, "server1", "init",
                 f"-certificate-ttl={CERTIFICATE_SECONDS}s")
    for_servers = join_token(first, "server")
    for_clients = join_token(first, "client")
    servers = [first, *(Host(binary, home, name, "join", for_servers)
                        for name in ("server2", "server3"))]
    clients = [Host(binary, home, name, "join", for_clients)
               for name in ("web1", "web2")]
    first.admin("operator", "autopilot", "set-config",
                "-server-stabilization-time=1s").ok()
    share_token(servers + clients)
    await_cluster(servers, clients)
    return servers, clients


def rotate_during_failures(servers, absent, load):
    """Leaves the leader and `absent` down."""
    leader, follower, _ = leader_first(servers)
    before = follower.keys()
    # It counts as alive for some seconds, which holds up the first phase.
    absent.send(signal.SIGSTOP)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        commands = [pool.submit(follower.admin, "cluster", verb)
                    for verb in ("rotate-ca", "rotate-gossip-key")]
        until("a rotation", lambda:
              follower.get(f"{CLUSTER}/rotation")["Phase"] != "idle")
        equal(load.failures, [], "failed requests")
        leader.kill()
        absent.kill()
        load.await_writes()
        check(len(load.failures) <= 1,
              f"the crash fails only the request in flight: {load.failures}")
        load.failures.clear()
        for command in commands:
            output = command.result().ok().out
            contains(output, "[1/3]")
            contains(output, f"when they return: {leader.name}, {absent.name}")
    equal(follower.keys() & before, set(), "old keys")
    follower.admin("cluster", "rotate-ca").ok()
    return leader


def revoke(server, host):
    """Revokes a running host, and returns the keys that were not replaced."""
    before = server.keys()
    tokens = len(server.get("/v1/acl/tokens"))
    if host.argument.startswith("praetor1_"):  # others share it
        server.admin("cluster", "token", "revoke", host.argument).ok()
    contains(server.admin("cluster", "revoke", host.name).ok().out,
             f"Revoked {host.name}.")
    check(len(server.get("/v1/acl/tokens")) < tokens, "its tokens are deleted")
    check(host.name not in server.members() | server.voters(), "it has left")
    equal(server.get(f"/v1/catalog/node/{host.name}"), None, "its node")
    until("doctor does not advise restarting it", lambda:
          "Restart or replace" not in server.admin("doctor").out)
    check(not host.can_write(), "its connections are closed")
    host.kill()
    host.log_path.write_text("")
    host.launch().until_log("revoked")
    check(not host.can_write(), "it stays locked out after a restart")
    return server.keys() & before


@test("five hosts renew certificates, rotate keys and revoke hosts under load")
def lifecycle(binary, home):
    servers, clients = build_cluster(binary, home)
    web1, web2 = clients
    early_token = join_token(servers[0], "client")
    load = Workload(web1)
    try:
        lifetimes_end = time.monotonic() + 3 * CERTIFICATE_SECONDS
        eventually("no warning", lambda: servers[0].admin("doctor").code == 0)
        eventually("three lifetimes", lambda: time.monotonic() > lifetimes_end)
        load.verify()

        rotate_during_failures(servers, web2, load).launch()
        web2.launch()
        await_cluster(servers, clients)
        load.verify()

        equal(len(revoke(servers[0], web2)), 1, "the CA remains")
        renamed = Host(binary, home, "renamed", "join", web2.argument)
        check(renamed.wait() != 0, "its join token is revoked")
        contains(renamed.log(), "revoked")
        load.verify()

        leader, *servers = leader_first(servers)
        equal(revoke(servers[0], leader), set(), "keys that a server knew")
        web3 = Host(binary, home, "web3", "join", early_token)
        web3.headers = web1.headers
        await_cluster(servers, [web1, web3])
        load.verify()

        web3.stop(signal.SIGINT)
        eventually("an absent host", lambda: "web3" in servers[0].admin(
            "cluster", "revoke", "-absent").ok().out)
        servers[0].admin("cluster", "revoke", "-absent", "-yes").ok()
        equal({host["Node"] for host in web1.get(CLUSTER)["Hosts"]
               if not host["Revoked"]}, names([*servers, web1]))
        load.verify()
    finally:
        load.stopped.set()


@test("unsafe and malformed requests are rejected, and change nothing")
def rejections(binary, home):
    server = Host(binary, home, "only", "init", "-certificate-ttl=1h")
    join_token(server, "client")
    share_token([server])
    before = server.get(CLUSTER)["Generation"]
    contains(server.admin("cluster", "revoke", "only").err, "no quorum")
    contains(server.admin("cluster", "revoke", "typo").err, "no enrolled host")
    key = run(binary, "keygen").out.strip()
    contains(server.admin("keyring", f"-install={key}").err,
             "rotate-gossip-key")
    for body in ("", "[]", '{"CA": true, "Gossip": true}'):
        equal(server.http("POST", f"{CLUSTER}/rotation", body).status, 400)
    equal(server.get(CLUSTER)["Generation"], before)


@test("a blocking query outlasts the connection that a CA rotation replaces")
def blocking_query(binary, home):
    server = Host(binary, home, "only", "init", "-certificate-ttl=1h")
    client = Host(binary, home, "web", "join", join_token(server, "client"))
    share_token([server, client])
    await_cluster([server], [client])
    index = client.http("GET", "/v1/kv/probe").index
    with concurrent.futures.ThreadPoolExecutor() as pool:
        query = pool.submit(client.http, "GET",
                            f"/v1/kv/probe?raw&index={index}", seconds=PATIENCE)
        before = client.connections()
        server.admin("cluster", "rotate-ca").ok()
        eventually("new connections", lambda: not before & client.connections())
        concurrent.futures.wait([query], timeout=0.5)  # lets the retry arrive
        server.put("/v1/kv/probe", "changed")
        equal(query.result().ok().text, "changed")


def create_aged_ca(home):
    """Writes ca.pem and ca.key for a CA with one day left of many years."""
    (home / "index").touch()
    (home / "ca.cnf").write_text(
        f"[aged]\ndatabase={home}/index\nserial={home}/serial\n"
        "policy=names\nx509_extensions=usage\n"
        "[names]\ncommonName=supplied\n"
        "[usage]\nbasicConstraints=critical,CA:TRUE\n")
    request = run("openssl", "req", "-new", "-nodes", "-subj", "/CN=aged",
                  "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                  "-keyout", home / "ca.key").ok().out
    run("openssl", "ca", "-batch", "-selfsign", "-notext", "-rand_serial",
        "-config", home / "ca.cnf", "-name", "aged", "-md", "sha256",
        "-startdate", "200101000000Z", "-days", "1", "-outdir", home,
        "-keyfile", home / "ca.key", "-in", "-", "-out", home / "ca.pem",
        stdin=request).ok()


@test("an adopted CA that is about to expire is replaced once all are enrolled")
def expiring_ca(binary, home):
    need("openssl")
    create_aged_ca(home)
    ca = (f"-ca={home}/ca.pem", f"-key={home}/ca.key")
    with contextlib.chdir(home):
        run(binary, "tls", "cert", "create", "-server", *ca).ok()
    secret = str(uuid.uuid4())
    server = Node(binary, "-node=old", data_dir=home / "old", config={
        "server": True, "bootstrap_expect": 1, "ca_file": f"{home}/ca.pem",
        "cert_file": f"{home}/dc1-server-consul-0.pem",
        "key_file": f"{home}/dc1-server-consul-0-key.pem",
        "verify_incoming": True, "verify_server_hostname": True,
        "acl": {"enabled": True, "tokens": {
            "initial_management": secret, "default": secret}}}).start()
    eventually("its node", lambda: "old" in server.cli("catalog", "nodes").out)
    server.cli("cluster", "adopt", *ca).ok()
    contains(server.cli("cluster", "rotate-ca").err, "not enrolled (old)")
    aged = server.get(CLUSTER)["CAs"][0]["Pin"]
    token = server.cli("cluster", "token", "create", "-role=server").ok().out
    successor = Node(binary, data_dir=home / "new")
    flags = successor.command()[2:]
    successor.command = lambda: [binary, "cluster", "join", "-foreground",
                                 "-node=new", *flags, token.strip()]
    server.cli("operator", "autopilot", "set-config",
               "-server-stabilization-time=1s").ok()
    successor.start()
    eventually("two voters", lambda: server.cli(
        "operator", "raft", "list-peers").out.count("true") == 2)
    equal(len(server.get(CLUSTER)["CAs"]), 1, "CAs while it is unsafe")
    server.cli("leave").ok()
    eventually("a new CA", lambda: aged not in successor.http(
        "GET", CLUSTER, headers={"X-Consul-Token": secret}).ok().text)


main()
