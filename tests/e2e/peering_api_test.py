#!/usr/bin/env python3
"""The peering API and commands, and the discovery of imported services with
DNS and prepared queries."""

import concurrent.futures
import json

from node import (
    Node,
    check,
    contains,
    equal,
    main,
    test,
    until,
)
from peered import Side, peer, peered

NXDOMAIN = 3
READ_ALL = ('service_prefix "" { policy = "read" }'
            'node_prefix "" { policy = "read" }')


def check_rejected(response, status, text):
    equal(response.status, status, response.text)
    contains(response.text, text)


def findings(side):
    report = json.loads(side.cli("doctor", "-format=json").out)
    return [finding["Level"] for finding in report
            if finding["Check"] == "peering"]


def until_export_notes(side, *texts):
    def has_notes():
        report = json.loads(side.cli("doctor", "-format=json").out)
        notes = [finding["What"] for finding in report
                 if (finding["Check"], finding["Level"]) == ("exports", "note")]
        return len(notes) == len(texts) and all(
            text in note for text, note in zip(texts, notes, strict=True))

    until(f"doctor notes {texts}", has_notes)


def create_query(side, name, **service):
    side.http("POST", "/v1/query",
              {"Name": name, "Service": {"Service": "db", **service}}).ok()


def execute_query(side, name):
    result = side.get(f"/v1/query/{name}/execute")
    return (result["Datacenter"], result.get("PeerName"), result["Failovers"],
            [entry["Node"]["Address"] for entry in result["Nodes"]])


@test("invalid peering requests are rejected with the reason")
def invalid_requests(binary):
    node = Node(binary).start()
    for route, fields, reason in (
            ("token", {"PeerName": ""}, "PeerName is required"),
            ("token", {"PeerName": "Not.Valid"}, "name"),
            ("token", {"PeerName": "token"}, "reserved"),
            ("token", {"PeerName": 1}, "Body decoding failed"),
            ("token", {"Partition": "team"}, "Partition"),
            ("token", {"Meta": {"a b": "c"}}, "meta tags"),
            ("token", {"ServerExternalAddresses": ["127.0.0.1"]}, "127.0.0.1"),
            ("establish", {}, "PeeringToken is required"),
            ("establish", {"PeeringToken": "garbage"}, "token")):
        check_rejected(node.http("POST", f"/v1/peering/{route}",
                                 {"PeerName": "west", **fields}), 400, reason)
    equal(node.get("/v1/peerings"), [])
    check_rejected(node.http("GET", "/v1/peering/"), 400, "Must specify a name")
    contains(node.cli("peering", "read", "-name=west").err, "No peering")
    contains(node.cli("peering", "delete").err, "required -name")
    check_rejected(node.http("POST", "/v1/query", {
        "Name": "db", "Service": {"Service": "db", "Peer": "${name.full}"}}),
        500, "Bad Peer")
    for section in "peering", "connect":
        disabled = Node(binary, config={section: {"enabled": False}}).start()
        check_rejected(disabled.http("POST", "/v1/peering/token",
                                     {"PeerName": "west"}), 400, section)


def check_blocking_reads(side, agents):
    index = side.http("GET", "/v1/peerings").index
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waits = [pool.submit(side.get, f"/v1/peerings?index={index}", via=agent)
                 for agent in agents]
        for agent in agents:
            unchanged = side.get(f"/v1/peering/west?index={index}&wait=50ms",
                                 via=agent)
            check(unchanged["StreamStatus"]["LastReceive"], "a stream status")
        side.cli("peering", "generate-token", "-name=zone").ok()
        for wait in waits:
            check(any(peering["ModifyIndex"] > index
                      for peering in wait.result()), "a changed peering")
    side.cli("peering", "delete", "-name=zone").ok()


@test("the commands manage a peering through followers and client agents")
def commands(binary, home):
    east = Side(binary, home, "east", size=3, acl=True)
    west = Side(binary, home, "west", acl=True)
    follower = east.others(east.leader())[0]
    token = east.cli("peering", "generate-token", "-name=west",
                     "-meta=env=test", via=follower).ok().out.strip()
    equal(findings(east), ["note"])
    west.cli("peering", "establish", "-name=east", f"-peering-token={token}",
             via=west.add_client()).ok()
    east.until_state(west, "ACTIVE")
    equal(findings(east), [])
    for service, peers in ("db", "west"), ("web", "far"), ("db", "far,west"):
        east.register(service)
        east.cli("services", "export", f"-name={service}",
                 f"-consumer-peers={peers}").ok()
    equal(east.get("/v1/config/exported-services/default")["Services"][0],
          {"Name": "db", "Consumers": [{"Peer": "west"}, {"Peer": "far"}]})
    until("db is listed", lambda: west.get("/v1/imported-services")
          == [{"Service": "db", "SourcePeer": "east"}])
    west.until_imported(east, "db")
    equal(east.cli("peering", "exported-services", "-name=west").out, "db\n")
    equal(east.cli("peering", "list").out.splitlines()[1].split(),
          ["west", "ACTIVE", "0", "1", "env=test"])
    contains(west.cli("peering", "read", "-name=east").out,
             "Imported Services: 1")
    equal(west.cli("catalog", "services", "-peer=east").out, "db\n")
    contains(west.cli("catalog", "nodes", "-peer=east").out, "host")
    check_blocking_reads(east, [*east.nodes, east.add_client()])
    west.nodes[0].kill()
    east.until_state(west, "FAILING")
    equal(findings(east), ["error"])
    west.nodes[0].start()
    east.until_state(west, "ACTIVE")
    east.cli("peering", "delete", "-name=west", via=follower).ok()
    west.until_state(east, "TERMINATED")
    equal(findings(west), ["warning"])


@test("CVE-2026-87107, CVE-2026-135251: local writes cannot change imports")
def read_only_imports(binary, home):
    east, west = peered(binary, home)
    east.register("db")
    east.export(west, "db")
    west.until_imported(east, "db")
    before = west.imported(east, "db")
    host = {"Node": "host", "Address": "127.0.0.8", "PeerName": "east"}
    for path, body in (
            ("/v1/catalog/register", host), ("/v1/catalog/deregister", host),
            ("/v1/catalog/deregister?peer=east", {"Node": "host"}),
            ("/v1/txn", [{"Node": {"Verb": "delete", "Node": host}}])):
        equal(west.http("PUT", path, body).status, 400, path)
    equal(west.imported(east, "db"), before)


@test("a consumer must be a peering's exact name, and doctor explains exports "
      "without effect")
def ineffective_exports(binary, home):
    east, west = peered(binary, home)
    for service, consumer in ("web", "West"), ("db", "west"):
        east.register(service)
        east.cli("services", "export", f"-name={service}",
                 f"-consumer-peers={consumer}").ok()
    west.until_imported(east, "db")
    equal(west.imported(east, "web"), [], "an export that is not listed")
    until_export_notes(east, "West, but no peering")
    east.export(west, "*")
    east.put("/v1/agent/service/register", {
        "Name": "db-proxy", "Kind": "connect-proxy", "Port": 21000,
        "Proxy": {"DestinationServiceName": "db"}})
    until_export_notes(east, "west: no mesh gateway")
    east.put("/v1/agent/service/register",
             {"Name": "gateway", "Kind": "mesh-gateway", "Port": 8443})
    until_export_notes(east)
    east.put("/v1/config", {"Kind": "service-resolver", "Name": "db",
                            "Redirect": {"Datacenter": "south"}})
    until_export_notes(east, "db: its discovery chain leaves")


@test("a cluster with an older server accepts a peering")
def older_server(binary, home, released):
    east, west = Side(binary, home, "east"), Side(released, home, "west")
    token = east.generate_token(west)
    old = Node(released, "-server", "-node=old",
               f"-join={west.nodes[0].address}", config=west.settings,
               data_dir=home / "old").start()
    west.nodes[0].binary = binary
    west.nodes[0].restart()
    west.establish(east, token).ok()
    until("the older server has the peering",
          lambda: old.get("/v1/peerings?stale"))


def check_peer_names(agent):
    for name in ("db.service.east.peer", "v1.db.service.EAST.peer",
                 "host.node.east.peer", "remote.query"):
        equal(agent.dns(f"{name}.consul").data("A"), ["127.0.0.7"], name)
    equal(agent.dns("db.service.consul").data("A"), ["127.0.0.8"])
    for name in "_db._tcp.service.east.peer", "remote.query":
        equal(agent.dns(f"{name}.consul", "SRV").data("SRV"),
              [(80, "host.node.east.peer.consul.")])
    equal(agent.dns("web.service.east.peer.consul", "SRV").data("SRV"),
          [(80, "7f000006.addr.consul.")])
    for name in ("db.service.far.peer", "db.service.east", "web.service",
                 "db.service.east.peer.west.dc", "db.connect.east.peer",
                 "remote.query.east.peer", "s0.node.east.peer"):
        equal(agent.dns(f"{name}.consul").code, NXDOMAIN, name)


def check_virtual_ip(east, west):
    east.register("gateway", node="edge", Kind="mesh-gateway")
    east.register("db-proxy", node="edge", Kind="connect-proxy",
                  Proxy={"DestinationServiceName": "db"})
    server = west.nodes[0]
    addresses = until("a virtual IP", lambda: server.dns(
        "db.virtual.east.peer.consul").data("A"))
    equal(server.dns("db.virtual.east.consul").data("A"), addresses)
    equal(server.dns("db.virtual.east.dc.consul").code, NXDOMAIN)
    equal(west.get("/v1/peering/east")["StreamStatus"]["ImportedServices"],
          ["db", "web"])


@test("DNS resolves imported services and nodes for tokens that may read them")
def dns(binary, home):
    east, west = peered(binary, home, acl=True)
    east.register("db", address="127.0.0.7", Tags=["v1"])
    east.register("web", node="other", Address="127.0.0.6")
    west.register("db", address="127.0.0.8")
    east.export(west, "db", "web")
    for service in "db", "web":
        west.until_imported(east, service)
    create_query(west, "remote", Peer="east")
    reader = west.create_token("reader", READ_ALL)
    server = west.nodes[0]
    for agent in server, west.add_client(), west.add_client(
            "caching", {"dns_config": {"use_cache": True}}):
        west.put("/v1/agent/token/dns", {"Token": reader}, via=agent)
        check_peer_names(agent)
    check_virtual_ip(east, west)
    east.register("web", node="other", status="critical")
    until("the failed instance is left out",
          lambda: not server.dns("web.service.east.peer.consul").records)
    west.put("/v1/agent/token/dns", {"Token": west.create_token(
        "local", 'service "db" { policy = "read" }'
        'node "host" { policy = "read" }')})
    equal(server.dns("db.service.consul").data("A"), ["127.0.0.8"])
    for name in ("db.service.east.peer", "host.node.east.peer",
                 "db.virtual.east.peer", "remote.query"):
        equal(server.dns(f"{name}.consul").code, NXDOMAIN, name)
    explanation = west.get("/v1/agent/dns?name=db.service.east.peer")
    contains(explanation["MissingPermission"], "all services")


@test("prepared queries try peers and datacenters in the order of the targets")
def prepared_queries(binary, home):
    east = Side(binary, home, "east")
    south = Side(binary, home, "south")
    west = Side(binary, home, "west",
                config={"retry_join_wan": [south.nodes[0].address]})
    peer(east, west)
    east.register("db", address="127.0.0.7")
    south.register("db", address="127.0.0.6")
    east.export(west, "db")
    west.until_imported(east, "db")
    targets = [{"Peer": "east"}, {"Datacenter": "south"}, {"Peer": "far"}]
    create_query(west, "peer-first", Failover={"Targets": targets})
    create_query(west, "peer-last", Failover={"Targets": targets[::-1]})
    create_query(west, "remote", Peer="east")
    create_query(west, "unknown", Peer="far", Failover={"NearestN": 1})
    west.nodes[0].restart()
    until("a route to south", lambda: execute_query(west, "peer-last")
          == ("south", None, 2, ["127.0.0.6"]))
    equal(execute_query(west, "unknown"), ("south", None, 1, ["127.0.0.6"]))
    equal(execute_query(west, "peer-first"), ("", "east", 1, ["127.0.0.7"]))
    south.register("db", status="critical")
    equal(execute_query(west, "peer-last"), ("", "east", 3, ["127.0.0.7"]))
    west.register("db", address="127.0.0.8")
    equal(execute_query(west, "peer-first"), ("west", None, 0, ["127.0.0.8"]))
    equal(execute_query(west, "remote"), ("", "east", 0, ["127.0.0.7"]))


if __name__ == "__main__":
    main()
