#!/usr/bin/env python3
"""Consul's public gRPC services. permissions_test.py has their permissions."""

import base64
import contextlib
import json
import socket
import subprocess

import grpc_calls as grpc
from cluster import Cluster, certificates
from grpc_calls import Call, call, decode, make_csr, status_of
from node import (
    DEADLINE,
    Node,
    check,
    contains,
    dns_decode,
    dns_question,
    equal,
    main,
    run,
    test,
    until,
)
from permission_fixtures import JWT, JWT_METHOD, ROOT, as_root, wait_for, write
from proxies import Service, answers, envoy, rotate_root
from vault_server import Vault

ACL = {"enabled": True, "default_policy": "deny",
       "tokens": {"initial_management": ROOT, "agent": ROOT}}
SETTINGS = {"acl": ACL, "ports": {"grpc": 8502}}
NODE_ID = "11111111-2222-4333-8444-555555555555"
POD = "127.0.0.77"


def start(binary, **settings):
    node = Node(binary, config=SETTINGS | settings).start()
    wait_for(node, "/v1/connect/ca/roots", "CERTIFICATE")
    return node


def add_method(node, service):
    write(node, "/v1/acl/auth-method", {"Name": service, **JWT_METHOD})
    write(node, "/v1/acl/binding-rule", {
        "AuthMethod": service, "BindType": "service", "BindName": service})


def log_in(node, **options):
    response = call(node, grpc.LOGIN,
                    {1: "web", 2: JWT, 3: {1: "pod", 2: 'a/"b'}}, **options)
    return decode(response[1][0])[2][0].decode()


def register(node, **service):
    write(node, "/v1/catalog/register", {
        "Node": "virtual", "ID": NODE_ID, "Address": POD, "Service": service})


def register_proxy(node, service, port, address=POD, **proxy):
    register(node, Kind="connect-proxy", ID=f"{service}-1", Address=address,
             Service=f"{service}-sidecar-proxy", Port=port,
             Proxy={"DestinationServiceName": service, **proxy})


def resolve(node, token, protocol=grpc.TCP):
    query = {1: dns_question("db.service.consul"), 2: protocol}
    return dns_decode(call(node, grpc.DNS_QUERY, query, token)[1][0]).data("A")


def spiffe_id(node, path="ns/default/dc/dc1/svc/web"):
    domain = node.get("/v1/connect/ca/roots")["TrustDomain"]
    return f"URI:spiffe://{domain}/{path}"


@test("a login's failures have Consul's codes, and a logout ends the watches")
def _(binary):
    node = start(binary)
    add_method(node, "web")
    write(node, "/v1/acl/auth-method", {"Name": "unbound", **JWT_METHOD})
    for change, status in (({1: "absent"}, grpc.INVALID_ARGUMENT),
                           ({2: JWT[:-4] + "AAAA"}, grpc.UNAUTHENTICATED),
                           ({2: ""}, grpc.UNAUTHENTICATED),
                           ({1: "unbound"}, grpc.PERMISSION_DENIED),
                           ({4: "team"}, grpc.INVALID_ARGUMENT),
                           ({6: "nowhere"}, grpc.UNAVAILABLE),
                           ({2: "\1" * 20000}, grpc.INVALID_ARGUMENT),
                           ({4: "default", 5: "default", 6: "dc1"}, grpc.OK)):
        equal(status_of(node, grpc.LOGIN, {1: "web", 2: JWT} | change), status,
              str(change)[:40])
    token = log_in(node)
    own = node.get("/v1/acl/token/self", headers={"X-Consul-Token": token})
    equal(own["Description"], r'token created via login: {"pod":"a/\"b"}')
    with (Call(node, grpc.WATCH_SERVERS, {}, token) as servers,
          Call(node, grpc.WATCH_ROOTS, {}, token) as roots):
        check(servers.next()[1] and roots.next()[3], "an empty first message")
        call(node, grpc.LOGOUT, {1: token})
        call(node, grpc.LOGOUT, {1: token})
        equal([servers.next(), roots.next()], [grpc.UNAUTHENTICATED] * 2)
    bare = Node(binary, config={"connect": {"enabled": False}}).start()
    for method in grpc.LOGIN, grpc.LOGOUT, grpc.SIGN, grpc.WATCH_ROOTS:
        equal(status_of(bare, method, {1: "x"}), grpc.FAILED_PRECONDITION)


@test("calls pass the audit log, the address filter and the rate limits, and "
      "do not get the default token")
def _(binary, home):
    log = home / "audit.json"
    node = start(
        binary, acl=ACL | {"tokens": ACL["tokens"] | {"default": ROOT}},
        http_config={"allow_write_http_from": ["127.0.0.1/32", f"{POD}/32"]},
        audit={"enabled": True, "sink": {"file": {
            "type": "file", "format": "json", "path": str(log)}}})
    add_method(node, "web")
    equal(status_of(node, grpc.LOGIN, {1: "web", 2: JWT}, source="127.0.0.78"),
          grpc.PERMISSION_DENIED)
    token = log_in(node, source=POD)
    csr = {1: make_csr(spiffe_id(node))}
    call(node, grpc.SIGN, csr, token, POD)
    equal(status_of(node, grpc.SIGN, csr, "", POD), grpc.PERMISSION_DENIED)
    equal(status_of(node, grpc.FEATURES, {}, "", POD), grpc.UNAUTHENTICATED)
    call(node, grpc.LOGOUT, {1: token}, source=POD)
    text = log.read_text()
    events = [json.loads(line)["payload"] for line in text.splitlines()]
    equal([(event["request"]["endpoint"].rsplit("/", 1)[1],
            event["response"]["status"]) for event in events
           if event["request"]["remote_addr"] == POD and "response" in event],
          [("login", "200"), ("sign", "200"), ("sign", "403"),
           ("features", "403"), ("logout", "200")])
    check(token not in text and JWT not in text, "the audit log has a secret")
    node.define("limits", {"limits": {"request_limits": {
        "mode": "enforcing", "read_rate": 0, "write_rate": 0}}})
    write(node, "/v1/agent/reload")
    for method in grpc.SERVER_METHODS:
        equal(status_of(node, method, {2: "node"}, ROOT),
              grpc.RESOURCE_EXHAUSTED, method)
    equal(status_of(node, grpc.DNS_QUERY, {2: grpc.UDP}, ROOT),
          grpc.RESOURCE_EXHAUSTED)
    for method in grpc.LOGIN, grpc.LOGOUT, grpc.SIGN:
        request = csr if method == grpc.SIGN else {1: "web"}
        equal(status_of(node, method, request, ROOT), grpc.UNAVAILABLE, method)


@test("bootstrap parameters merge the config entries")
def _(binary):
    node = start(binary)
    write(node, "/v1/config", {
        "Kind": "proxy-defaults", "Name": "global",
        "Config": {"a": "central", "b": "central"},
        "AccessLogs": {"Enabled": True, "Type": "stderr", "TextFormat": "x"}})
    write(node, "/v1/config",
          {"Kind": "service-defaults", "Name": "web", "Protocol": "http"})
    register_proxy(node, "web", 1, Config={"b": "own"}, AccessLogs={
        "Enabled": True, "Type": "file", "Path": "/chosen/by/the/service"})
    params = call(node, grpc.BOOTSTRAP, {2: "virtual", 6: "web-1"}, ROOT)
    equal(call(node, grpc.BOOTSTRAP, {1: NODE_ID, 3: "web-1"}, ROOT), params)
    equal([params[number][0] for number in (2, 10, 3, 4, 5, 8)],
          [b"web", b"web", b"default", b"default", b"dc1", b"virtual"])
    equal({entry[1][0]: decode(entry[2][0])[3][0]
           for entry in map(decode, decode(params[6][0])[1])},
          {b"a": b"central", b"b": b"own", b"protocol": b"http"})
    contains(json.loads(params[9][0])["typedConfig"]["@type"], "Stderr")
    for name, kind in (b"edge", "mesh-gateway"), (b"plain", ""):
        register(node, Kind=kind, Service=name.decode(), Port=1)
        equal(call(node, grpc.BOOTSTRAP, {2: "virtual", 6: name}, ROOT)[10],
              [name])
    for request, status in (({2: "absent", 6: "web-1"}, grpc.NOT_FOUND),
                            ({1: "absent", 6: "web-1"}, grpc.NOT_FOUND),
                            ({2: "virtual", 6: "web-1&a"}, grpc.NOT_FOUND),
                            ({6: "web-1"}, grpc.INVALID_ARGUMENT)):
        equal(status_of(node, grpc.BOOTSTRAP, request, ROOT), status, request)


def check_signing(node, home):
    root = node.get("/v1/connect/ca/roots")["Roots"][0]["RootCert"]
    (home / "root.pem").write_text(root)
    name = spiffe_id(node)
    for csr in make_csr(name), make_csr(name, ["rsa:2048"]):
        chain = home / "chain.pem"
        chain.write_bytes(call(node, grpc.SIGN, {1: csr})[2][0])
        run("openssl", "verify", "-CAfile", home / "root.pem", "-untrusted",
            chain, chain).ok()
        text = run("openssl", "x509", "-text", "-pubkey", "-in", chain).out
        contains(text, f" {name}\n")
        contains(text,
                 run("openssl", "req", "-noout", "-pubkey", stdin=csr).ok().out)
        check("server.dc1" not in text, "the CSR's subject was copied")
    begin, *lines, end = csr.splitlines()
    der = base64.b64decode("".join(lines))
    forged = base64.encodebytes(der[:-8] + bytes(8))
    for invalid in (
            "", "text", f"{begin}\n{forged.decode()}{end}\n",
            make_csr(name, ["rsa:1024"]), *map(make_csr, (
                f"{name},DNS:server.dc1.consul", f"{name},{name}2",
                f"{name}%2Fsvc%2Fdb", name.replace("dc1", "dc2"),
                name.replace("//", "//a"), name.replace("default", "team"),
                spiffe_id(node, "agent/server/dc/dc1"),
                spiffe_id(node, "agent/client/dc/dc1/id/a")))):
        equal(status_of(node, grpc.SIGN, {1: invalid}), grpc.INVALID_ARGUMENT,
              invalid)


@test("the CA signs only a workload's own name, and streams a new root")
def _(binary, home):
    node = start(binary, acl={})
    check_signing(node, home)
    with Call(node, grpc.WATCH_ROOTS, {}) as watch:
        equal(len(watch.next()[3]), 1)
        rotate_root(node)
        update = watch.next()
    listed = node.get("/v1/connect/ca/roots")
    equal(update[1] + update[2],
          [listed["ActiveRootID"].encode(), listed["TrustDomain"].encode()])
    equal([(root[5][0].decode(), bool(root[6]), bool(root[7]))
           for root in map(decode, update[3])],
          [(root["RootCert"], root["Active"], root["Active"])
           for root in listed["Roots"]])
    node.put("/v1/connect/ca/configuration",
             {"Provider": "consul", "Config": {"CSRMaxPerSecond": 0.001}})
    csr = {1: make_csr(spiffe_id(node))}
    equal([status_of(node, grpc.SIGN, csr) for _ in range(2)],
          [grpc.OK, grpc.RESOURCE_EXHAUSTED])


@test("followers and client agents serve calls, and the watch lists only Raft "
      "peers")
def _(binary, home):
    cluster = Cluster(binary, home, config=SETTINGS | {
        "performance": {"leave_drain_time": "100ms"}})
    leader = cluster.leader()
    follower, leaver = cluster.others(leader)
    client = Node(binary, "-node=c", f"-retry-join={leader.address}",
                  config=SETTINGS, data_dir=home / "c").start()
    add_method(leader, "web")
    for number in range(5):
        register(leader, Service="db", ID=f"db{number}",
                 Address=f"127.0.1.{number}")
    for node in follower, client:
        token = log_in(node)
        equal(status_of(node, grpc.LOGIN, {1: "web", 2: "a.b.c"}),
              grpc.UNAUTHENTICATED)
        equal([len(resolve(node, token)), len(resolve(node, token, grpc.UDP)),
               len(resolve(node, ""))], [5, 3, 0])
        equal(status_of(node, grpc.DNS_QUERY, {1: "x", 2: grpc.UDP}, token),
              grpc.INVALID_ARGUMENT)
        query = {1: dns_question("db.service.consul"), 2: grpc.UDP}
        equal(status_of(node, grpc.DNS_QUERY, query,
                        **{"x-consul-partition": "a"}), grpc.INVALID_ARGUMENT)
        call(node, grpc.LOGOUT, {1: token})
        equal(status_of(follower, grpc.FEATURES, {}, token),
              grpc.UNAUTHENTICATED)
    write(leader, "/v1/catalog/register", {
        "Node": "impostor", "Address": POD,
        "Service": {"Service": "consul", "Port": 8300},
        "Check": {"CheckID": "serfHealth", "Name": "a", "Status": "passing"}})
    with Call(follower, grpc.WATCH_SERVERS, {}, ROOT) as watch:
        def lists(*nodes):
            listed = {decode(entry)[2][0].decode() for entry in watch.next()[1]}
            check(POD not in listed, "a catalog entry counts as a server")
            return listed == {node.address for node in nodes}

        until("three servers", lambda: lists(*cluster.nodes))
        write(leaver, "/v1/agent/leave")
        until("two servers", lambda: lists(leader, follower))
    leader.kill()
    until("no leader", lambda: not follower.is_ready())
    call(follower, grpc.FEATURES, {}, ROOT)
    equal(len(resolve(follower, ROOT)), 5)


@contextlib.contextmanager
def sidecar(program, home, server, service, admin_port):
    """Yields the path of its log. It is given only one server's address."""
    log = home / f"{service}.log"
    with open(log, "wb") as output:
        process = subprocess.Popen([
            program, f"-servers={server.address}", "-grpc-port=8503",
            f"-ca-file={home}/tls/consul-agent-ca.pem",
            "-tls-server-name=server.dc1.consul", f"-auth-method={service}",
            f"-bearer-token-file={home}/jwt", "-node=virtual",
            f"-proxy-id={service}-1", f"-bootstrap={home}/{service}.json",
            f"-admin-bind={server.address}:{admin_port}", "--", envoy(),
            "--disable-hot-restart", "--concurrency", "1", "-l", "warning"],
            stdout=output, stderr=output)
    try:
        yield log
    except AssertionError:
        print(log.read_text()[-3000:])
        raise
    finally:
        process.terminate()
        process.wait(DEADLINE)


@test("two proxies without agents exchange traffic, obey intentions and "
      "survive the loss of their server")
def _(binary, home):
    program = grpc.build_dataplane(home)
    cluster = Cluster(binary, home, config={
        **certificates(binary, home / "tls")["server"], "acl": ACL,
        "ports": {"grpc_tls": 8503}})
    first = cluster.leader()
    second = cluster.others(first)[0]
    (home / "jwt").write_text(JWT)
    wait_for(first, "/v1/connect/ca/roots", "CERTIFICATE")
    for node in cluster.nodes:
        wait_for(first, "/v1/health/service/consul?passing", node.address)
    for service in "web", "db":
        add_method(first, service)
    write(first, "/v1/config", {"Kind": "proxy-defaults", "Name": "global",
                                "AccessLogs": {"Enabled": True}})
    register_proxy(first, "db", 21001, first.address, LocalServicePort=9001,
                   LocalServiceAddress=first.address)
    register_proxy(first, "web", 21000, first.address, Upstreams=[{
        "DestinationName": "db", "LocalBindAddress": first.address,
        "LocalBindPort": 9000}])

    def enforce(action):
        write(second, "/v1/connect/intentions/exact?source=web&destination=db",
              {"Action": action})
        until(f"the intention to {action} applies", lambda: answers(
            first, 9000) == ("db /" if action == "allow" else ""), 60, 0.1)

    with (Service(first, "db", 9001),
          sidecar(program, home, first, "web", 19000) as web_log,
          sidecar(program, home, first, "db", 19001) as db_log):
        for action in "allow", "deny", "allow":
            enforce(action)
        first.kill()

        def have_moved():
            equal(answers(first, 9000), "db /", "traffic during the failover")
            return all(log.read_text().count("connected to") > 1
                       and " 2 servers" in log.read_text()
                       for log in (web_log, db_log))

        until("both proxies use another server", have_moved, 60, 0.2)
        cluster.leader(cluster.others(first))
        for action in "deny", "allow":
            enforce(action)
    check("via login" not in as_root(second, "GET", "/v1/acl/tokens").ok().text,
          "a proxy has not logged out")


# Vault moves this process into a network namespace, where Go cannot download
# modules, so this test comes last.
@test("Vault signs a CSR")
def _(binary, home):
    with Vault(home) as vault:
        check_signing(start(binary, acl={}, **vault.connect()), home)


@test("lookups that wait for a recursor do not block their connection")
def slow_lookups(binary):
    def query(name):
        return grpc.DNS_QUERY, {1: dns_question(name), 2: grpc.UDP}, ROOT

    with socket.socket(type=socket.SOCK_DGRAM) as recursor:
        recursor.bind(("127.0.0.1", 0))
        node = start(binary, dns_config={"recursor_timeout": "5m"},
                     recursors=[f"127.0.0.1:{recursor.getsockname()[1]}"])
        wait_for(node, "/v1/catalog/service/consul", "consul")
        with Call(node, *query("first.test")) as calls:
            for stream in range(3, 801, 2):
                calls.open(stream, *query(f"host{stream}.test"))
            calls.open(801, *query("consul.service.consul"))
            contains(calls.next()[1][0], b"\6consul\7service")


if __name__ == "__main__":
    main()
