#!/usr/bin/env python3
"""A client agent keeps the services that its host uses current, and answers
every form of lookup from them."""

from acl_setup import AS_ROOT
from cluster import Cluster
from node import Node, check, contains, equal, main, test, until
from outage_setup import (
    ACL,
    ADDRESS,
    DB,
    NXDOMAIN,
    new_token,
    populate,
    relaunch,
    start_client,
    start_server,
    status,
)

METRICS = {"prometheus_retention_time": "1h"}


def add_instances(server, service, numbers, network=8):
    numbers = list(numbers)
    for start in range(0, len(numbers), 60):
        server.put("/v1/txn", [{"Service": {
            "Verb": "set", "Node": "db1", "Service": {
                "ID": f"{service}{n}", "Service": service, "Port": 80,
                "Address": f"127.{network}.{n // 200}.{n % 200 + 1}",
                "Tags": ["odd" if n % 2 else "even"]}}}
            for n in numbers[start:start + 60]], headers=AS_ROOT)


def counter(node, name):
    text = node.http("GET", "/v1/agent/metrics?format=prometheus",
                     headers=AS_ROOT).text
    return sum(float(line.split()[-1]) for line in text.splitlines()
               if line.startswith(f"consul_{name} "))


def until_refreshed(client, count):
    until("the agent reads its copies again",
          lambda: counter(client, "cache_refresh") >= count, 40)


def addresses(node, name, lookups=1):
    return {address for _ in range(lookups)
            for address in node.dns(f"{name}.service.consul").data("A")}


@test("an outage gives the last state of a service, in any form")
def any_form(binary, home):
    server = start_server(binary, home)
    client = start_client(binary, home, server, telemetry=METRICS)
    add_instances(server, "web", range(10))
    add_instances(server, "huge", range(600))
    for name in "web", "huge":
        client.dns(f"{name}.service.consul")
    client.get(f"{DB}?passing")
    until_refreshed(client, 4)  # three services, and the huge one's response
    add_instances(server, "web", range(10), network=7)
    until_refreshed(client, 5)
    wanted = {path: server.http("GET", path) for path in (
        "/v1/catalog/service/WEB?stale&tag=odd",
        "/v1/health/service/web?stale&passing&pretty&index=1",
        "/v1/health/service/web?cached&filter=Service.ID==web3")}
    server.kill()
    for _ in range(2):
        for path, response in wanted.items():
            found = client.http("GET", path)
            equal((found.body, found.index), (response.body, response.index))
        equal(addresses(client, "odd.web", 40),
              {f"127.7.0.{n}" for n in range(2, 11, 2)})
        equal(client.dns("other.web.service.consul").code, NXDOMAIN)
        check(len(addresses(client, "huge", 20)) > 20, "the sample is small")
        for name in "_db._tcp.service.dc1.consul", "huge.service.consul":
            check(client.dns(name, "SRV").data("SRV"), f"no SRV for {name}")
        equal(status(client, "/v1/health/service/huge?stale"), 500)
        check(counter(client, "dns_stale_queries") > 60, "they are not counted")
        client.stop()
        relaunch(client)


@test("other forms of a service follow a deploy just before an outage")
def after_deploy(binary, home):
    server = start_server(binary, home)
    client = start_client(binary, home, server, telemetry=METRICS)
    for count in range(1, 4):
        add_instances(server, "web", range(count))
        equal(len(client.get("/v1/health/service/web?passing")), count)
        # An idle copy would be read again only after 18 seconds.
        until("the agent reads its copy again",
              lambda count=count: counter(client, "cache_refresh") >= count, 15)
    client.get("/v1/status/leader")  # follows the last response
    server.kill()
    equal(len(client.get("/v1/catalog/service/web?stale")), 3)


@test("the first DNS query saves a whole service, and needs no second request")
def first_query(binary, home):
    server = start_server(binary, home)
    client = start_client(binary, home, server, telemetry=METRICS)
    add_instances(server, "web", range(10))
    add_instances(server, "huge", range(600))
    server.put("/v1/catalog/register", {
        "Node": "db1", "Address": ADDRESS, "Service": {
            "ID": "boss", "Service": "huge", "Tags": ["rare"]}})
    equal(addresses(client, "rare.huge"), {ADDRESS})
    equal(client.dns("absent.service.consul").code, NXDOMAIN)
    equal(len(addresses(client, "web")), 3)
    server.kill()
    equal(len(addresses(client, "web", 200)), 10)
    equal(len(addresses(client, "odd.web", 100)), 5)
    equal(addresses(client, "rare.huge"), {ADDRESS})
    equal(counter(client, "cache_refresh"), 0)


@test("DNS saves the response for a service whose records are refused")
def refused_records(binary, home):
    server = start_server(binary, home,
                          http_config={"block_endpoints": ["/v1/health"]})
    client = start_client(binary, home, server)
    equal(addresses(client, "db"), {ADDRESS})
    server.kill()
    equal(addresses(client, "db"), {ADDRESS})


@test("the service behind an alias is kept current too")
def alias(binary, home):
    server = start_server(binary, home)
    client = start_client(binary, home, server, telemetry=METRICS)
    add_instances(server, "web", [0])
    server.put("/v1/catalog/register", {
        "Node": "db1", "Address": ADDRESS,
        "Service": {"Service": "www", "Address": "web.service.consul"}})
    equal(addresses(client, "www"), {"127.8.0.1"})
    add_instances(server, "web", [0], network=7)
    until_refreshed(client, 1)
    server.kill()
    for name in "www", "web":
        equal(addresses(client, name), {"127.7.0.1"})


@test("steady reads stay on the host, and see its writes and revocations")
def steady(binary, home):
    acl = {**ACL, "token_ttl": "1h"}
    server = start_server(binary, home, acl=acl)
    client = start_client(binary, home, server, acl=acl, telemetry=METRICS)
    accessor, app = new_token(server)

    def is_local():
        before = counter(client, "cache_hit")
        client.get(f"{DB}?stale", headers=app)
        addresses(client, "db")
        return counter(client, "cache_hit") == before + 2

    for number in range(2, 7):
        until("the agent answers itself", is_local)
        client.put("/v1/agent/service/register", {
            "Name": "db", "Address": f"127.9.0.{number}"}, headers=app)
        equal(addresses(client, "db"), {ADDRESS, f"127.9.0.{number}"})
        contains(client.http("GET", f"{DB}?stale", headers=app).text,
                 f"127.9.0.{number}")
    until("the agent answers itself", is_local)
    server.http("DELETE", f"/v1/acl/token/{accessor}", headers=AS_ROOT).ok()
    until("a denial", lambda: status(client, f"{DB}?stale", app) == 403)


@test("a lookup right after a registration has it, also through a follower")
def own_writes(binary, home):
    cluster = Cluster(binary, home)
    leader = cluster.leader()
    for name in "abcd":
        client = Node(binary, f"-node={name}", f"-retry-join={leader.address}",
                      data_dir=home / name).start()
        for number in range(1, 151):
            address = f"127.9.0.{number}"
            client.put("/v1/agent/service/register",
                       {"Name": name, "Address": address})
            equal(addresses(client, name), {address})


@test("repeated reads equal the server's, and use_cache = false forwards")
def repeated(binary, home):
    server = start_server(binary, home)
    client = start_client(binary, home, server, telemetry=METRICS,
                          dns_config={"use_cache": False})
    for size in 1, 3, 100, 101, 200:
        add_instances(server, "web", range(size))
        for mode in "", "consistent", "":
            for path in "health/service/web?passing&", "catalog/services?":
                found, wanted = (node.http("GET", f"/v1/{path}{mode}")
                                 for node in (client, server))
                equal((found.body, found.index), (wanted.body, wanted.index))
        addresses(client, "db", 100)
    equal(counter(client, "cache_hit"), 0)


def has_committed_log(server):
    """Without that, it refuses reads after a restart without a quorum."""
    raft = server.get("/v1/agent/self")["Stats"]["raft"]
    return (raft["applied_index"] == raft["last_log_index"]
            and len(server.get("/v1/health/state/passing")) == 4)


@test("default lookups use a server that is behind, and then the copy")
def default_reads(binary, home):
    cluster = Cluster(binary, home,
                      config={"performance": {"rpc_hold_timeout": "1s"},
                              "disable_coordinates": True})
    leader = cluster.leader()
    survivor = cluster.others(leader)[0]
    client = start_client(binary, home, leader, disable_coordinates=True,
                          outage={"serve_default_reads": True})
    populate(survivor)
    survivor.get("/v1/kv/mode")
    until("its log is committed", lambda: has_committed_log(survivor))
    survivor.stop()
    leader.put("/v1/kv/mode", "later")
    until("the new value",
          lambda: client.http("GET", "/v1/kv/mode?raw").text == "later")
    for server in cluster.others(survivor):
        server.kill()
    survivor.flags.append(f"-retry-join={client.address}")
    relaunch(survivor)
    until("DNS answers", lambda: addresses(client, "db") == {ADDRESS})
    for is_running in True, False:
        until("a default read", lambda: status(client, DB) == 200)
        headers = client.http("GET", DB).ok().headers
        equal(headers["X-Consul-KnownLeader"], "false")
        equal(headers["X-Consul-Effective-Consistency"], "stale")
        equal(client.http("GET", "/v1/kv/mode?raw&stale").text, "later")
        for path in f"{DB}?consistent", "/v1/kv/mode":
            equal(status(client, path), 500, path)
        if is_running:
            survivor.kill()


@test("a client agent with recursors answers reverse lookups from the catalog")
def reverse(binary, home):
    upstream = Node(binary, "-dev", "-node=outside").start()
    client = start_client(binary, home, start_server(binary, home),
                          recursors=[f"{upstream.address}:8600"])
    for address, node in (ADDRESS, "db1"), (upstream.address, "outside"):
        name = ".".join(reversed(address.split("."))) + ".in-addr.arpa"
        until(f"the name of {node}", lambda name=name, node=node: client.dns(
            name, "PTR").data("PTR") == [f"{node}.node.dc1.consul."])


@test("the saved answers of a release load", extended=True)
def released_file(binary, home, released):
    server = start_server(released, home)
    client = start_client(released, home, server)
    paths = f"{DB}?passing=1&stale", "/v1/catalog/service/db?cached"
    wanted = [client.get(path) for path in paths]
    addresses(client, "db")
    server.kill()
    client.stop()
    client.binary = binary
    relaunch(client)
    equal([client.get(path) for path in paths], wanted)
    equal(addresses(client, "db"), {ADDRESS})


if __name__ == "__main__":
    main()
