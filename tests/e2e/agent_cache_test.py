#!/usr/bin/env python3
"""Client agents serve cached reads, DNS and blocking queries from views."""

import contextlib
import gzip
import os
import pathlib
import signal
import socket

import proxies
from cluster import Cluster
from node import (
    DEADLINE,
    DNS_PORT,
    Node,
    check,
    contains,
    dns_decode,
    dns_question,
    equal,
    main,
    read_answer,
    reset,
    test,
    until,
)
from views import (
    APP,
    ROOT,
    RULES,
    WEB,
    register,
    settings,
    start_client,
    waiting_at,
)

CACHED = (
    WEB, "/v1/health/connect/web?cached", "/v1/health/ingress/web?cached",
    "/v1/catalog/services?cached", "/v1/catalog/service/web?cached",
    "/v1/catalog/connect/web?cached", "/v1/catalog/datacenters?cached",
    "/v1/discovery-chain/web?cached", "/v1/query/any-web/execute?cached",
    "/v1/connect/intentions/match?by=destination&name=web&cached",
    "/v1/agent/connect/ca/roots", "/v1/agent/connect/ca/leaf/web")
NAMES = (("web.service.consul", "A"), ("v1.web.service.consul", "SRV"),
         ("n1.node.consul", "A"), ("n1.node.consul", "TXT"),
         ("any-web.query.consul", "A"), ("1.0.9.127.in-addr.arpa", "PTR"),
         ("absent.service.consul", "A"))
SERVFAIL, NXDOMAIN = 2, 3


def populate(server):
    """Returns the policy and the token of the application."""
    for number in (1, 2):
        register(server, number)
    server.http("POST", "/v1/query",
                {"Name": "any-web", "Service": {"Service": "web"}}, ROOT).ok()
    policy = server.put("/v1/acl/policy", {"Name": "app", "Rules": RULES},
                        headers=ROOT).json()
    return policy, server.put("/v1/acl/token", {
        "SecretID": APP, "Policies": [{"Name": "app"}]},
        headers=ROOT).json()


def read(node, path=WEB, control=""):
    return node.http("GET", path, headers={
        "X-Consul-Token": APP, "Cache-Control": control})


def cache_status(response):
    return response.ok().headers["X-Cache"], response.headers["Age"]


def age(node):
    return int(read(node).ok().headers["Age"] or 0)


def lookup_with_cookie(node):
    """Like dig, which sends a new EDNS cookie (RFC 7873) each time."""
    query = bytearray(dns_question("any-web.query.consul"))
    query[11] = 1
    query += bytes.fromhex("00 0029 04d0 00000000 000c 000a 0008")
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(DEADLINE)
        client.sendto(query + os.urandom(8), (node.address, DNS_PORT))
        return dns_decode(client.recv(4096)).records


def lookups(node):
    answers = [node.dns(*name) for name in NAMES]
    return [(answer.code, sorted(answer.records)) for answer in answers]


def until_instances(client, count):
    until(f"HTTP has {count} instances",
          lambda: len(read(client).ok().json()) == count)
    until(f"DNS has {count} instances", lambda: count == len(
        client.dns("web.service.consul", over_tcp=True).data("A")))


def check_cache_control(node):
    """The node has lost the servers, or the leader."""
    until("the response ages", lambda: age(node) >= 2)
    equal(read(node, control="max-age=9999").status, 200)
    equal(read(node, control="max-age=1, stale-if-error=1").status, 500)
    stale = read(node, control="max-age=1 stale-if-error=9999")
    check(int(cache_status(stale)[1]) >= 2, "the age of a stale response")


@test("a client answers cached HTTP and DNS queries after all servers stop")
def outage(binary, home):
    cluster = Cluster(binary, home, config=settings())
    leader = cluster.leader()
    populate(leader)
    client = start_client(binary, home / "app", leader,
                          settings(token_ttl="1s"))
    strict = start_client(binary, home / "strict", leader,
                          settings(token_ttl="1s", down_policy="deny"))
    until("the CA is ready", lambda: read(leader, CACHED[-1]).status == 200)
    for path in CACHED:
        equal(cache_status(read(client, path)), ("MISS", None), path)
        equal(cache_status(read(client, path))[0], "HIT", path)
        read(leader, path)
        equal(cache_status(read(leader, path)), ("HIT", "0"), path)
    equal(cache_status(read(client)), ("HIT", "0"))
    for node in (client, leader):
        equal(cache_status(read(node, control="max-age=0")), ("MISS", None))
    until("DNS is as on a server", lambda: lookups(client) == lookups(leader))

    leader.kill()
    leader = cluster.leader(cluster.others(leader))
    register(leader, 3)
    for node in (client, strict):
        until("it has a server", lambda node=node: read(node).status == 200)
        until_instances(node, 3)
        until("DNS is current",
              lambda node=node: lookups(node) == lookups(leader))
    body, answers = read(leader).body, lookups(leader)
    records = until("an answer", lambda: lookup_with_cookie(client))

    for follower in cluster.others(leader):
        follower.kill()
    check_cache_control(leader)
    leader.kill()
    check_cache_control(client)
    for path in CACHED:
        equal(cache_status(read(client, path))[0], "HIT", path)
    equal(read(client).body, body)
    equal(read(client, f"{WEB}&index={read(client).index}&wait=1ms").body, body)
    equal(lookups(client), answers)
    equal(lookup_with_cookie(client), records)
    equal(client.http("GET", WEB).status, 500, "another token")
    equal(read(client, "/v1/health/service/web?index=1").status, 500)
    until("down_policy denies", lambda: read(strict).status == 500)
    for name in ("web.service.consul", "any-web.query.consul"):
        until(name, lambda name=name: strict.dns(name).code == SERVFAIL)
    client.define("z", {"dns_config": {"cache_max_age": "1s"}})
    client.send(signal.SIGHUP)
    until("cache_max_age applies",
          lambda: client.dns("web.service.consul").code == SERVFAIL)

    for server in cluster.nodes:
        server.launch()
    register(cluster.leader(), 4)
    until("the view is current",
          lambda: read(client, WEB, "max-age=1").status == 200)
    until_instances(client, 4)


@test("views follow a restore, a changed policy and a deleted token, without "
      "a journal")
def permissions(binary, home):
    server = Node(binary, "-server", "-bootstrap", data_dir=home / "server",
                  config={**settings(), "journal": {"enabled": False}}).start()
    policy, token = populate(server)
    client = start_client(binary, home / "app", server,
                          settings(token_ttl="1h"))
    snapshot = server.http("GET", "/v1/snapshot", headers=ROOT).ok().body
    register(server, 3)
    until_instances(client, 3)
    equal(client.get(WEB), [], "the anonymous token's view")
    equal(gzip.decompress(client.http("GET", f"{WEB}&token={APP}", headers={
        "Accept-Encoding": "gzip"}).body), read(server).body)
    server.put("/v1/snapshot", snapshot, headers=ROOT)
    until_instances(client, 2)
    server.put(f"/v1/acl/policy/{policy['ID']}", {
        "Name": "app", "Rules": RULES + ' node "n1" { policy = "deny" }'},
        headers=ROOT)
    until_instances(client, 1)
    server.http("DELETE", f"/v1/acl/token/{token['AccessorID']}",
                headers=ROOT).ok()
    until("HTTP is denied", lambda: read(client).status == 403)
    until("DNS is denied",
          lambda: client.dns("web.service.consul").code == NXDOMAIN)


@test("identical blocking queries of a host are one query at the server")
def sharing(binary, home):
    server = Node(binary, config=settings()).start()
    populate(server)
    client = start_client(binary, home / "app", server, settings())
    path = f"/v1/health/service/web?token={APP}"
    with contextlib.ExitStack() as stack:
        watchers = [stack.enter_context(client.connect()) for _ in range(200)]
        for status in ("critical", "warning", None):
            blocking = f"{path}&index={read(server, path).index}"
            for watcher in watchers:
                watcher.sendall(
                    f"GET {blocking} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
            read(client, f"{blocking}&wait=50ms").ok()
            until("one query waits", lambda: waiting_at(server) == 1)
            if status:
                register(server, 1, status)
                equal({read_answer(watcher) for watcher in watchers},
                      {(200, read(server, path).body)})
        for watcher in watchers:
            reset(watcher)
    until("the query is canceled", lambda: waiting_at(server) == 0)


def bytes_read(node):
    counters = pathlib.Path(f"/proc/{node.process.pid}/io").read_text().split()
    return int(counters[counters.index("rchar:") + 1])


def check_difference(binary, home, quiet_seconds):
    server = Node(binary).start()
    client = start_client(binary, home / "app", server, None)
    for key in "bd":
        server.put(f"/v1/kv/{key}", os.urandom(400_000))
    path = "/v1/kv/?recurse"
    index = read(client, f"{path}&index=1").index
    before = bytes_read(client)
    check(before > 800_000, "the first response is counted")
    client.get(f"{path}&index={index}&wait={quiet_seconds}s&token={APP}",
               seconds=2 * quiet_seconds + DEADLINE)
    for key in "ace":
        server.put(f"/v1/kv/{key}", "new")
    check(read(client, f"{path}&index={index}").body == read(server, path).body,
          "the client's response differs from the server's")
    check(bytes_read(client) - before < 200_000, "the whole response was sent")


@test("a server sends a client only the difference")
def difference(binary, home):
    check_difference(binary, home, quiet_seconds=0.01)


@test("a server sends the difference after a long wait, too", extended=True)
def late_difference(binary, home):
    check_difference(binary, home, quiet_seconds=62)


@test("a failover resends no unchanged record, and a local watch is not "
      "compressed")
def failover(binary, home):
    cluster = Cluster(binary, home, config=settings())
    leader = cluster.leader()
    populate(leader)
    for batch in range(4):
        leader.put("/v1/txn", [
            {"Service": {"Verb": "set", "Node": "n1", "Service": {
                "ID": f"web-{batch}-{number}", "Service": "web",
                "Tags": [os.urandom(2000).hex()]}}}
            for number in range(60)], headers=ROOT)
    client = start_client(binary, home / "app", leader, settings())
    until("the view", lambda: read(client).status == 200)
    before = bytes_read(client)
    for number, server in enumerate(cluster.nodes):
        server.kill()
        leader = cluster.leader(cluster.others(server))
        register(leader, 3 + number)
        response = read(leader, "/v1/health/service/web").ok()
        expected = response.body
        # Polling would make the agent use sendfile, which counts as reading.
        watch = f"{WEB}&index={response.index - 1}&wait=5s"
        until("the view is current", lambda expected=expected, watch=watch:
              read(client, watch).body == expected)
        server.start()
    check(bytes_read(client) - before < 400_000, "all records were sent again")
    check(client.http("GET", f"{WEB}&token={APP}", headers={
        "Accept-Encoding": "gzip"}).body == expected, "the body is compressed")


@test("a server and its client cache the reads of another datacenter")
def other_datacenter(binary, home):
    config = {"performance": {"rpc_hold_timeout": "1s"}}
    near = Node(binary, config=config).start()
    far = Node(binary, "-datacenter=dc2",
               f"-retry-join-wan={near.address}").start()
    nodes = (near, start_client(binary, home / "app", near, config))
    path = f"{WEB}&dc=dc2"
    for number in (1, 2, 3):
        register(far, number)
        until("the views are current", lambda: all(
            read(node, path).body == read(far).body for node in nodes))
    far.kill()
    for node in nodes:
        contains(read(node, f"{WEB}&dc=dc9").text, "No path to datacenter")
        until("the view ages",
              lambda node=node: cache_status(read(node, path))[1] != "0")


@test("Envoy restarts with its configuration while the servers are down",
      extended=True)
def proxy(binary, home):
    config = {**settings(token_ttl="1s"), **proxies.MESH,
              "default_intention_policy": "allow"}
    config["acl"]["tokens"]["default"] = APP
    server = Node(binary, config=config).start()
    populate(server)
    client = start_client(binary, home / "app", server, config)
    proxies.register(client, "db", 8080, 21000, [("db", 9191)])
    with proxies.Service(client, "db", 8080):
        for _ in range(2):
            with proxies.Sidecar(client, "db", 0, token=APP):
                until("a response through Envoy",
                      lambda: proxies.answers(client, 9191) == "db /")
                server.kill()


@test("views work with a server of an earlier release", extended=True)
def released_server(binary, home, released):
    server = Node(released, config=settings()).start()
    _, token = populate(server)
    client = start_client(binary, home / "app", server,
                          settings(token_ttl="1s"))
    until_instances(client, 2)
    register(server, 3)
    until_instances(client, 3)
    equal(read(client, "/v1/health/service/web?index=1").body,
          read(server).body)
    server.http("DELETE", f"/v1/acl/token/{token['AccessorID']}",
                headers=ROOT).ok()
    until("HTTP is denied", lambda: read(client).status == 403)


@test("the metrics show the number and the size of the views")
def _(binary, home):
    server = Node(binary, "-server", "-bootstrap", config=settings(),
                  data_dir=home / "server").start()
    populate(server)
    client = start_client(binary, home / "client", server, settings())
    size = len(read(client).ok().text)

    def shows_the_view():
        metrics = client.http("GET", "/v1/agent/metrics", headers=ROOT).json()
        gauges = {each["Name"]: each["Value"] for each in metrics["Gauges"]}
        return (gauges.get("consul.cache.entries_count") == 1
                and gauges.get("consul.cache.bytes", 0) >= size)
    until("the gauges show the view", shows_the_view)


if __name__ == "__main__":
    main()
