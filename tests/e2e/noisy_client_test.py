#!/usr/bin/env python3
"""For every route, gRPC method, kind of DNS name and kind of check, one client
repeats its costliest form on many connections, with and without reading. The
agents have a memory cap, and must serve a neighbour within an extra second."""

import functools
import itertools
import json
import random
import resource
import socket
import time

from costly_requests import (
    FLOOD,
    REGISTER,
    SCENARIOS,
    SETTINGS,
    names,
    prepare,
    send,
)
from floods import (
    EMPTY_METADATA,
    GRPC_PORT,
    DatagramFlood,
    Flood,
    Neighbour,
    grpc_calls,
    http_request,
)
from node import DNS_PORT, Node, dns_question, main, random_address, test
from permission_fixtures import ROOT, Federation, Records, write
from pod_streams import CLUSTER, ENDPOINTS, NODE, register, sidecar, token_for
from route_permissions import ROWS
from stalled_target import stalled_target
from xds_stream import LISTENER, METHOD

CAP = [(resource.RLIMIT_DATA, 768 << 20)]
# An operator can stop the cluster anyway, so its writes are sent but denied.
TEAM = "\n".join([
    'service_prefix "" { policy = "write" intentions = "write" }',
    'agent_prefix "" { policy = "read" }',
    *(f'{kind}_prefix "" {{ policy = "write" }}'
      for kind in ("event", "key", "node", "query", "session")),
    *(f'{kind} = "read"' for kind in ("acl", "keyring", "operator"))])


def large_site(binary, home):
    """Returns the federation, and the noisy client's token."""
    site = Federation(binary, home, CAP)
    site.add_records()
    for batch in range(20):
        write(site.server, "/v1/txn", [
            {"Service": {"Verb": "set", "Node": "guarded-host", "Service": {
                "ID": name, "Service": "guarded", "Tags": names(20),
                "Address": random_address(), "Port": 80}}}
            for name in names(100, f"i{batch}-")])
        write(site.server, f"/v1/kv/guarded/{batch}", "v" * 400_000)
    for agent in site.server, site.client:
        write(agent, REGISTER, {"Name": "guarded-checked",
                                "Checks": [{"TTL": "1h"}] * 300})
        write(agent, "/v1/agent/token/dns", {"Token": ROOT})
    return site, site.token(TEAM)["SecretID"]


def neighbour_at(site, node):
    token = site.token('key "neighbour" { policy = "write" }')["SecretID"]
    return Neighbour(node, token, [site.server])


def costly_forms(method, path, body, token):
    """Reads differ, so that they share no response. On every other
    connection, a request is as large as it may be, and blocks if it can."""
    path += "&" if "?" in path else "?"
    padding = json.dumps({"Checks": FLOOD}, separators=(",", ":"))

    def payload(number):
        target = f"{path}pretty&_={number}"
        if number % 2 == 0:
            return http_request(method, target, body, token)
        if method != "GET":
            return http_request(method, target, padding, token)
        return http_request(
            method, f"{target}&index={1 << 40}&name={'x' * 900_000}", "", token)
    return payload


def flood_routes(way_number, binary, home):
    site, token = large_site(binary, home)
    way = site.ways[way_number]
    neighbour = neighbour_at(site, way.entry)
    rows = {row.request: row for row in reversed(ROWS)}
    for row in reversed(rows.values()):
        records = Records(site, way)
        method, path = records.fill(row.request).split()
        payload = costly_forms(method, path, records.fill(row.body), token)
        with Flood(way.entry, payload, [True, True, False, False]):
            neighbour.endure(row.request, 0.2)
    for path in "/v1/kv/?recurse&", "/v1/health/service/guarded?":
        neighbour.endure_floods(
            f"views of {path}", lambda number, path=path: http_request(
                "GET", f"{path}index=1&client={number}&filter=Service.Port!="
                f"{number}{'&pretty' * (number % 2)}", "", token), 1)
    for path in "/v1/kv/guarded/0", "/v1/kv/?recurse", "/v1/agent/checks":
        neighbour.endure_floods(path, costly_forms("GET", path, "", token), 1)
    neighbour.conclude()


test("every route of a server")(functools.partial(flood_routes, 0))
test("every route of a client agent")(functools.partial(flood_routes, 1))


def capped_agent(binary, **settings):
    node = prepare(Node(binary, "-log-level=error", limits=CAP,
                        config=SETTINGS | settings).start())
    return node, Neighbour(node, token_for(node, "neighbour")["SecretID"])


def flood_scenario(requests, binary):
    node, neighbour = capped_agent(binary)

    def duration(request):
        began = time.monotonic()
        send(node, *request)
        return time.monotonic() - began

    method, path, body, *_ = max(requests(), key=duration)
    request = http_request(method, path, body, "root")
    neighbour.endure_floods(f"{method} {path}", lambda _: request, 1)
    neighbour.conclude()


for scenario in SCENARIOS:
    test(f"the costliest request with {scenario.__name__.replace('_', ' ')}")(
        functools.partial(flood_scenario, scenario))


@test("large reads and writes together on a full server")
def full_server(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home, limits=CAP,
                config=SETTINGS).start()
    neighbour = Neighbour(node, token_for(node, "neighbour")["SecretID"])

    def payload(number):
        key = random.randrange(300)
        if number % 2:
            return http_request("GET", f"/v1/kv/{key % 10}/?recurse")
        return http_request("PUT", f"/v1/kv/{key % 10}/{key}",
                            random.randbytes(500_000))

    neighbour.endure_floods("keys", payload, 10)
    neighbour.conclude()


@test("every gRPC method, with and without a token")
def grpc_methods(binary, home):
    site, token = large_site(binary, home)
    neighbour = neighbour_at(site, site.server)
    for row in (row for row in ROWS if row.call):
        method, fields = row.call
        records = Records(site, site.ways[0])
        records.values["secret"] = records["uuid"]
        message = {
            number: records.fill(value) if isinstance(value, str) else value
            for number, value in fields.items()}
        forms = [grpc_calls(f"/hashicorp.consul.{method}", secret, *form)
                 for secret in (token, "") for form in (
                     ([message],), ([], EMPTY_METADATA),
                     ([{**message, 99: "x" * 60_000}],))]
        neighbour.endure_floods(
            method, lambda number, forms=forms: forms[number % len(forms)], 0.5,
            GRPC_PORT)
    neighbour.conclude()


@test("xDS streams of proxies with 4,000 upstreams, and of gRPC clients")
def xds_streams(binary):
    node, neighbour = capped_agent(binary)
    token = token_for(node, "shop")["SecretID"]
    for name in names(4):
        proxy = sidecar(name, "shop", "127.0.0.10", names(4000, f"{name}-"))
        register(node, proxy)
        proxy["Name"] = proxy.pop("Service")
        node.put(REGISTER, proxy)

    def proxies(host, count, number):
        identity = {1: f"n{number % count}", 3: {1: {1: "node_name",
                                                     2: {3: host}}}}
        return grpc_calls(METHOD, token, [
            {1: identity, 2: CLUSTER}, {2: ENDPOINTS, 3: "*"}])

    for host, count in itertools.product((NODE, ""), (1, 4)):
        neighbour.endure_floods(
            f"{count} proxies on {host!r}",
            functools.partial(proxies, host, count), 2, GRPC_PORT)
    neighbour.endure_floods("gRPC clients", lambda number: grpc_calls(
        METHOD, token, [{2: LISTENER, 3: names(1000, f"s{number}-")}]), 2,
        GRPC_PORT)
    neighbour.conclude()


@test("every kind of DNS name")
def dns_names(binary, home):
    site, _ = large_site(binary, home)
    query = Records(site, site.ways[0])["name"]
    write(site.server, "/v1/query", {
        "Name": query, "Service": {"Service": "guarded"}}, "POST")
    write(site.server, "/v1/query", {"Name": f"{query}-far", "Service": {
        "Service": "absent", "Failover": {"Datacenters": ["dc2"]}}}, "POST")
    for agent in site.server, site.client:
        neighbour = neighbour_at(site, agent)
        for name in [f"{name}.consul" for name in (
                "guarded.service", "n19.guarded.service", "_guarded._tcp",
                "guarded.service.dc2", "guarded.connect", "guarded.ingress",
                "guarded.virtual", "guarded-host.node", f"{query}.query",
                f"{query}-far.query", "7f000001.addr", "service")] + [
                "1.0.0.127.in-addr.arpa", "a.b"]:
            packet = dns_question(name, "PTR" if "arpa" in name else "SRV")
            forms = [(len(padded).to_bytes(2) + padded) * count
                     for padded, count in ((packet, 100),
                                           (packet + bytes(60_000), 1))]
            neighbour.endure_floods(
                name, lambda number, forms=forms: forms[number % 2], 0.3,
                DNS_PORT)
            with DatagramFlood(agent, lambda _, packet=packet: packet, [],
                               DNS_PORT):
                neighbour.endure(f"{name} over UDP", 0.3)
        neighbour.conclude()


@test("every kind of check, with a target that stalls")
def checks(binary):
    with (stalled_target() as target,
          socket.socket(type=socket.SOCK_DGRAM) as silent):
        silent.bind((random_address(), 0))
        for kind in (
                {"HTTP": f"http://{target}/"},
                {"HTTP": f"http://{target}/head"},
                {"HTTP": f"http://{target}/head", "Method": "POST"},
                {"HTTP": f"http://{target}/", "ExpectBody": r"\pL{2}!"},
                {"HTTP": f"https://{target}/"}, {"TCP": target},
                {"TCP": target, "TCPUseTLS": True}, {"GRPC": target},
                {"H2PING": target},
                {"UDP": "{}:{}".format(*silent.getsockname())},
                {"Args": ["sleep", "5"]}, {"OSService": "absent"},
                {"DockerContainerID": "a", "Args": ["true"]},
                {"TTL": "1s"}, {"AliasService": "shop"}):
            node = Node(binary, "-log-level=error", "-enable-script-checks",
                        limits=CAP, config=SETTINGS)
            node.environment = {"DOCKER_HOST": f"tcp://{target}"}
            prepare(node.start())
            neighbour = Neighbour(node, token_for(node, "other")["SecretID"])
            timing = ({} if kind.keys() & {"TTL", "AliasService"}
                      else {"Interval": "1s", "Timeout": "1h"})
            for name in names(32):
                node.put(REGISTER,
                         {"Name": name, "Checks": [kind | timing] * 64})
            neighbour.endure(str(kind), 2)
            neighbour.conclude()
            node.stop()


if __name__ == "__main__":
    main()
