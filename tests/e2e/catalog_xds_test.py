#!/usr/bin/env python3
"""Servers configure proxies and gateways that exist only in the catalog."""

import contextlib
import resource
import signal

from cluster import Cluster
from node import Node, check, equal, is_closed, main, test, until
from pod_streams import (
    CLUSTER,
    ENDPOINTS,
    INVALID_ARGUMENT,
    NODE,
    NOT_FOUND,
    RESOURCE_EXHAUSTED,
    ROOT,
    SERVER,
    Fleet,
    Pod,
    gauge,
    register,
    sidecar,
    token_for,
)
from xds_stream import LISTENER, PERMISSION_DENIED, SECRET, UNAUTHENTICATED


def start(binary, **config):
    server = Node(binary, config={**SERVER, **config}).start()
    register(server, sidecar("db-0", "db", "127.1.0.1"))
    return server, Fleet()


def define(server, kind, name, **fields):
    server.put("/v1/config", {"Kind": kind, "Name": name, **fields},
               headers=ROOT)


def web_pod(server, number, token=None, **proxy):
    name = f"web-{number}"
    register(server, sidecar(name, "web", f"127.2.0.{number}", ["db"], **proxy))
    return Pod(name, (token or token_for(server, "web"))["SecretID"])


@test("a stream waits for its record, follows it, and ends with it")
def lifecycle(binary):
    server, fleet = start(binary)
    pod = Pod("web-1", token_for(server, "web")["SecretID"])
    fleet.connect(pod, server)
    until("a waiting stream", lambda: gauge(server, "streams_waiting") == 1)
    web_pod(server, 1)
    fleet.expect(LISTENER, "public_listener:127.2.0.1:20000", pod)
    fleet.expect(SECRET, "PRIVATE KEY", pod)
    fleet.expect(ENDPOINTS, "127.1.0.1", pod)
    define(server, "proxy-defaults", "global", Config={"protocol": "http"})
    fleet.expect(LISTENER, "http_connection_manager", pod)
    define(server, "service-intentions", "db",
           Sources=[{"Name": "web", "Action": "allow"}])
    register(server, sidecar("web-1", "web", "127.2.0.7", Mode="transparent"))
    fleet.expect(LISTENER, "public_listener:127.2.0.7:20000", pod)
    fleet.expect(LISTENER, "240.0.0.1", pod)
    server.put("/v1/catalog/deregister", {"Node": NODE, "ServiceID": "web-1"},
               headers=ROOT)
    fleet.expect_status(NOT_FOUND, pod)
    until("no plans", lambda: gauge(server, "xds.server.plans") == 0)


@test("every kind of gateway is configured from the catalog")
def gateways(binary):
    server, fleet = start(binary)
    register(server, {"ID": "db", "Service": "db"})
    services = [{"Name": "db"}]
    define(server, "ingress-gateway", "ingress",
           Listeners=[{"Port": 8443, "Services": services}])
    define(server, "terminating-gateway", "terminating",
           Services=[{"Name": "legacy"}])
    register(server, {"ID": "legacy", "Service": "legacy", "Port": 80,
                      "Address": "127.1.0.1"})
    define(server, "api-gateway", "api",
           Listeners=[{"Name": "tcp", "Port": 8443, "Protocol": "tcp"}])
    define(server, "tcp-route", "db", Services=services,
           Parents=[{"Kind": "api-gateway", "Name": "api"}])
    for name in "ingress", "terminating", "api", "mesh":
        register(server, {"Kind": f"{name}-gateway", "ID": name, "Port": 8443,
                          "Service": name, "Address": "127.3.0.1"})
        server.put("/v1/acl/policy", {"Name": name, "Rules": """mesh = "read"
          service "legacy" { policy = "write" }"""}, headers=ROOT)
        token = server.put("/v1/acl/token", {
            "ServiceIdentities": [{"ServiceName": name}],
            "Policies": [{"Name": name}]}, headers=ROOT).json()["SecretID"]
        pod = fleet.connect(Pod(name, token), server)
        fleet.expect(LISTENER, "127.3.0.1:8443", pod)
        fleet.expect(ENDPOINTS, "127.1.0.1", pod)


@test("a stream needs service:write, also after its record has changed")
def permissions(binary, home):
    log = home / "audit.json"
    server, fleet = start(binary, audit={
        "enabled": True, "sink": {"main": {"path": str(log)}}})
    server.put("/v1/agent/token/default", {"Token": "root"}, headers=ROOT)
    web = fleet.connect(web_pod(server, 1), server)
    fleet.expect(SECRET, "PRIVATE KEY", web)
    register(server, {"ID": "plain", "Service": "plain"})
    for name, token, status in (
            ("web-1", "unknown", UNAUTHENTICATED),
            ("web-1", "", PERMISSION_DENIED),
            ("missing", "", PERMISSION_DENIED),
            ("web-1", token_for(server, "db")["SecretID"], PERMISSION_DENIED),
            ("plain", "root", INVALID_ARGUMENT)):
        pod = fleet.connect(Pod(name, token), server)
        fleet.expect_status(status, pod)
        check(not any(pod.resources.values()), "it got no resources")
    until("an audit record", lambda: "/ca/leaf/web" in log.read_text())
    register(server, sidecar("web-1", "db", "127.2.0.1"))
    fleet.expect_status(PERMISSION_DENIED, web)


@test("with ACLs, a registration cannot hand raw configuration to Envoy")
def escape_hatches(binary):
    server, fleet = start(binary)
    pod = fleet.connect(web_pod(server, 1), server)
    fleet.expect(SECRET, "PRIVATE KEY", pod)
    hatch = {"envoy_local_cluster_json": '{"name": "raw"}'}
    later = fleet.connect(web_pod(server, 1, Config=hatch), server)
    fleet.expect_status(INVALID_ARGUMENT, pod, later)
    check(not any(later.resources.values()), "it got no resources")
    path = f"/v1/internal/grpc/bootstrap-params?node={NODE}&proxy-id=web-1"
    equal(server.http("GET", path, headers=ROOT).status, 400)
    until("the finding",
          lambda: f"{NODE}/web-1" in server.cli("doctor", "-token=root").out)
    define(server, "proxy-defaults", "global", Config=hatch)
    fleet.expect(CLUSTER, "raw", fleet.connect(web_pod(server, 1), server))
    server.http("GET", path, headers=ROOT).ok()


@test("replicas share a plan, which outlives the token that started it")
def sharing(binary):
    server, fleet = start(binary)
    tokens = [token_for(server, "web") for _ in range(3)]
    first, *others = [fleet.connect(web_pod(server, i, token), server)
                      for i, token in enumerate(tokens)]
    for i, pod in enumerate([first, *others]):
        fleet.expect(LISTENER, f"public_listener:127.2.0.{i}:", pod)
    until("all streams", lambda: gauge(server, "streams_catalog") == 3)
    equal(gauge(server, "xds.server.plans"), 1)
    server.http("DELETE", f"/v1/acl/token/{tokens[0]['AccessorID']}",
                headers=ROOT).ok()
    define(server, "service-intentions", "web",
           Sources=[{"Name": "caller", "Action": "allow"}])
    register(server, sidecar("db-1", "db", "127.1.0.2"))
    fleet.expect(LISTENER, "caller", *others)
    fleet.expect(ENDPOINTS, "127.1.0.2", *others)
    fleet.expect_status(UNAUTHENTICATED, first)
    check(not first.has(LISTENER, "caller"), "no update after the logout")
    # The name of this socket depends on the proxy's ID.
    define(server, "proxy-defaults", "global",
           Config={"envoy_telemetry_collector_bind_socket_dir": "/sockets"})
    fleet.expect(LISTENER, "/sockets/", *others)
    # As Consul Dataplane computes it.
    fleet.expect(LISTENER, "/sockets/qnUJkiUxaVOzsJokfDqmLppvau0.sock",
                 others[0])
    equal(len({name for pod in others for name in pod.resources[LISTENER]
               if b"/sockets/" in name}), 2)


@test("a proxy never gets what only the token of a replica may read")
def isolation(binary):
    server, fleet = start(binary)
    rules = """service "web" { policy = "write" }
      service_prefix "" { policy = "read" }
      node "n1-virtual" { policy = "read" }"""
    policy = server.put("/v1/acl/policy", {"Name": "web", "Rules": rules},
                        headers=ROOT).json()
    tokens = [server.put("/v1/acl/token", {"Policies": [{"Name": "web"}]},
                         headers=ROOT).json() for _ in range(2)]
    promoted, limited = (fleet.connect(web_pod(server, i, token), server)
                         for i, token in enumerate(tokens))
    fleet.expect(ENDPOINTS, "127.1.0.1", promoted, limited)
    server.put(f"/v1/acl/token/{tokens[0]['AccessorID']}",
               {"Policies": [{"Name": "global-management"}]}, headers=ROOT)
    register(server, sidecar("db-1", "db", "127.1.0.2"), "hidden")
    register(server, sidecar("db-2", "db", "127.1.0.3"))
    fleet.expect(ENDPOINTS, "127.1.0.2", promoted)
    fleet.expect(ENDPOINTS, "127.1.0.3", limited)
    check(not limited.has(ENDPOINTS, "127.1.0.2"), "the node stays hidden")
    path = f"/v1/acl/policy/{policy['ID']}"
    rules += ' node "hidden" { policy = "read" }'
    server.put(path, {"Name": "web", "Rules": rules}, headers=ROOT)
    fleet.expect(ENDPOINTS, "127.1.0.2", limited)
    server.http("DELETE", path, headers=ROOT).ok()
    fleet.expect_status(PERMISSION_DENIED, limited)


@test("a secondary datacenter serves a token that only the primary has")
def secondary(binary):
    config = {**SERVER, "primary_datacenter": "dc1"}
    primary = Node(binary, config=config).start()
    token = primary.put("/v1/acl/token", {"ServiceIdentities": [
        {"ServiceName": "web"}]}, headers=ROOT).json()
    acl = {**SERVER["acl"], "token_ttl": "1s", "tokens": {"agent": "root"}}
    server = Node(binary, "-datacenter=dc2",
                  f"-retry-join-wan={primary.address}",
                  config={**config, "acl": acl}).start()
    until("the CA", lambda: server.http(
        "GET", "/v1/agent/connect/ca/leaf/web", headers=ROOT).status == 200)
    fleet = Fleet()
    pod = fleet.connect(web_pod(server, 1, token), server)
    fleet.expect(CLUSTER, "db.default.dc2", pod)
    primary.http("DELETE", f"/v1/acl/token/{token['AccessorID']}",
                 headers=ROOT).ok()
    fleet.expect_status(UNAUTHENTICATED, pod)


def crowd(binary, home, share, **config):
    """Three servers, and 15 pods that are not connected yet."""
    cluster = Cluster(binary, home, config={**SERVER, **config})
    leader = cluster.leader()
    pods = [web_pod(leader, i) for i in range(15)]
    until("three healthy servers", lambda: len(leader.get(
        "/v1/health/service/consul?passing", headers=ROOT)) == 3)
    follower = cluster.others(leader)[0]
    until("the share", lambda: gauge(follower, "idealStreamsMax") == share)
    return cluster, follower, pods


@test("streams spread over the servers, and move when one leaves or returns")
def spreading(binary, home):
    cluster, follower, pods = crowd(binary, home, 6)
    fleet = Fleet(servers=cluster.nodes)

    def settle(servers, share):
        def is_spread(_):
            counts = [sum(pod.server is server and pod.is_configured()
                          for pod in pods) for server in servers]
            return sum(counts) == len(pods) and max(counts) <= share

        fleet.until(f"{share} streams per server", pods, is_spread, 60)

    for pod in pods:
        fleet.connect(pod, follower)
    settle(cluster.nodes, 6)
    follower.put("/v1/agent/leave", headers=ROOT)
    settle(cluster.others(follower), 9)
    follower.wait()
    follower.start()
    settle(cluster.nodes, 6)


@test("proxies that reach only one server get it, until it loses the leader")
def one_server(binary, home):
    cluster, follower, pods = crowd(binary, home, 6)
    fleet = Fleet()
    copies = [fleet.connect(Pod(pods[0].name, pods[0].token), follower)
              for _ in range(6)]
    fleet.until("a full share", copies, Pod.is_configured)
    fleet.expect(LISTENER, "public", fleet.connect(pods[1], follower))
    fleet.until("a duplicate is drained", copies,
                lambda _: any(pod.status for pod in copies))
    for pod in copies:
        fleet.disconnect(pod)
    fleet.servers = [follower]
    for pod in pods:
        fleet.connect(pod, follower)
    fleet.until("a configuration", pods, Pod.is_configured)
    fleet.servers = []
    for server in cluster.others(follower):
        server.send(signal.SIGSTOP)
    fleet.expect_status(RESOURCE_EXHAUSTED, *pods)


@test("only the surplus streams of a proxy are drained first")
def duplicates(binary, home):
    cluster, follower, pods = crowd(binary, home, 6)
    fleet = Fleet(servers=[follower])
    copies = [Pod(pods[0].name, pods[0].token) for _ in range(6)]

    def connect(batch):
        for pod in batch:
            fleet.connect(pod, follower)
        fleet.until("a configuration", batch, Pod.is_configured, 60)

    connect(pods[:6])
    connect(copies)  # above the share
    fleet.servers = []
    leaver = (set(cluster.nodes) - {follower, cluster.leader()}).pop()
    leaver.put("/v1/agent/leave", headers=ROOT)
    fleet.until("a share of 9", copies, lambda _: len(fleet.pods) == 9, 60)
    equal([pod.name for pod in pods if pod.status], [], "displaced proxies")
    # The last copy becomes the proxy's only stream.
    for pod in [pods[0], *[copy for copy in copies if not copy.status][1:]]:
        fleet.disconnect(pod)
    until("six streams", lambda: gauge(follower, "streams_catalog") == 6)
    connect(pods[6:9])
    fleet.expect_status(RESOURCE_EXHAUSTED, fleet.connect(pods[9], follower))


@test("enable_xds_load_balancing = false removes the share")
def unbalanced(binary, home):
    _, follower, pods = crowd(
        binary, home, 17, performance={"enable_xds_load_balancing": False})
    fleet = Fleet()
    for pod in pods:
        fleet.connect(pod, follower)
    fleet.until("a configuration", pods, Pod.is_configured)


@test("doctor names a missing registration and a rejected token")
def findings(binary):
    server, fleet = start(binary)
    fleet.connect(Pod("typo", "root"), server)

    def names_both():
        pod = fleet.connect(Pod("db-0", "unknown"), server)
        fleet.expect_status(UNAUTHENTICATED, pod)
        report = server.cli("doctor", "-token=root").out
        return f"{NODE}/typo" in report and f"{NODE}/db-0" in report

    until("both findings", names_both, 90, every=3)


@test("gRPC connections leave file descriptors for everything else")
def descriptors(binary):
    server = Node(binary, limits=[(resource.RLIMIT_NOFILE, 200)]).start()
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(server.connect(8502))
                   for _ in range(200)]
        check(is_closed(clients[-1]), "the last connection is rejected")
        server.check_alive()
    check("Too many open files" not in server.log(), "no shortage")


if __name__ == "__main__":
    main()
