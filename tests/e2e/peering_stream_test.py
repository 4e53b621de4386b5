#!/usr/bin/env python3
"""The stream between peers: tokens, TLS, failovers and new addresses."""

import base64
import json
import signal
import socket
import ssl
import struct

from cluster import certificates
from node import Node, check, contains, equal, main, random_address, test, until
from peered import PEERING_PORT, Side, peer, peered
from proxies import rotate_root


def decoded(token):
    return json.loads(base64.b64decode(token))


def peering_address(server):
    return f"{server.address}:{PEERING_PORT}"


def is_listening(server):
    with socket.socket() as client:
        return client.connect_ex((server.address, PEERING_PORT)) == 0


def tls_connection(server, protocol, max_version=ssl.TLSVersion.TLSv1_3):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.maximum_version = max_version
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.set_alpn_protocols([protocol])
    return context.wrap_socket(server.connect(PEERING_PORT))


def accepts_tls12(server, protocol):
    try:
        with tls_connection(server, protocol, ssl.TLSVersion.TLSv1_2):
            return True
    except OSError:
        return False


def exchange_service(east, west, service):
    """Checks that a new service crosses the stream in each direction."""
    for exporter, importer in ((east, west), (west, east)):
        exporter.export(importer, "*")
        exporter.register(service, node=f"{service}-host")
        importer.until_imported(exporter, service)


def peering_gauges(side):
    return {gauge["Name"].split(".peering.")[1]: gauge["Value"]
            for gauge in side.get("/v1/agent/metrics")["Gauges"]
            if "peer_name" in gauge["Labels"]}


def kill_leader(side):
    leader = side.leader(side.running())
    leader.kill()
    side.leader(side.running())
    return leader


@test("a token works once, a newer one revokes it, and a deletion terminates")
def tokens(binary, home):
    east, west = Side(binary, home, "east"), Side(binary, home, "west")
    check(not is_listening(east.nodes[0]), "the port is open without a peering")
    revoked, token = east.generate_token(west), east.generate_token(west)
    contains(west.establish(east, revoked).text, "establishment secret")
    contains(west.establish(east, "e30=").text, "ServerAddresses is empty")
    contains(east.establish(east, token).text, "within the same cluster")
    equal(west.get("/v1/peerings"), [], "peerings after failures")
    west.establish(east, token).ok()
    contains(west.establish(east, token).text, "new peering token")
    exchange_service(east, west, "web")
    peer(east, west)
    exchange_service(east, west, "api")
    check(not is_listening(west.nodes[0]), "the dialer listens")
    equal(peering_gauges(west),
          {"healthy": 1, "exported_services": 2, "imported_instances": 2})
    checks = west.imported(east, "web")[0]["Checks"]
    equal([entry["CheckID"] for entry in checks], ["web:overall-check"])
    equal(west.imported(east, "consul"), [], "servers under the wildcard")

    west.http("DELETE", "/v1/peering/east").ok()
    east.until_state(west, "TERMINATED")
    equal(east.imported(west, "web"), [], "imports of a terminated peering")
    peer(east, west)
    west.nodes[0].kill()
    east.until_state(west, "FAILING")
    equal(peering_gauges(east)["healthy"], 0)
    east.http("DELETE", "/v1/peering/west").ok()
    west.nodes[0].start()
    west.until_state(east, "TERMINATED")


@test("the stream resumes through a follower after a failover on each side")
def failovers(binary, home):
    east = Side(binary, home, "east", size=3)
    west = Side(binary, home, "west", size=3)
    follower = east.others(east.leader())[0]
    peer(east, west, ServerExternalAddresses=[peering_address(follower)])
    exchange_service(east, west, "steady")
    steady = west.imported(east, "steady")
    for side in (east, west):
        exchange_service(east, west, "removed")
        if kill_leader(side) is follower:
            follower.start()
        east.put("/v1/catalog/deregister", {"Node": "removed-host"})
        exchange_service(east, west, f"after-{side.name}")
        west.until_imported(east, "removed", 0)
    equal(west.imported(east, "steady"), steady, "an unchanged import")


@test("the dialer follows new server addresses and new roots")
def replacement(binary, home):
    east, west = peered(binary, home)
    original = east.nodes[0]
    for number in (1, 2):
        east.nodes.append(Node(
            binary, "-server", f"-node=new{number}",
            f"-retry-join={original.address}", data_dir=home / f"new{number}",
            config=east.settings).start())
        rotate_root(original)
    east.put("/v1/operator/autopilot/configuration", {
        **east.get("/v1/operator/autopilot/configuration"),
        "ServerStabilizationTime": "0s"})

    def is_ready():
        record = west.get("/v1/peering/east")
        servers = east.get("/v1/operator/raft/configuration")["Servers"]
        return (len(record["PeerServerAddresses"]) == len(record["PeerCAPems"])
                == sum(server["Voter"] for server in servers) == 3)

    until("three voters, addresses and roots", is_ready)
    check(original.stop() >= 0, "the shutdown with an open stream crashed")
    east.leader(east.running())
    exchange_service(east, west, "web")


@test("peers share grpc_tls with proxies, and verify the server")
def shared_port(binary, home):
    files = certificates(binary, home / "tls")["server"]
    east = Side(binary, home, "east", config={
        "ports": {"grpc_tls": PEERING_PORT},
        "tls": {"grpc": {key: files[key]
                         for key in ("cert_file", "key_file")}}})
    west = Side(binary, home, "west", config={"ports": {"grpc_tls": -1}})
    contains(west.http("POST", "/v1/peering/token", {"PeerName": "any"}).text,
             "ports.grpc_tls is disabled")
    token = east.generate_token(west)
    other_root = west.get("/v1/connect/ca/roots")["Roots"][0]["RootCert"]
    other_name = decoded(token)["ServerName"].replace("east", "north")
    for change in ({"CA": [other_root]}, {"ServerName": other_name}):
        edited = base64.b64encode(json.dumps(decoded(token) | change).encode())
        contains(west.establish(east, edited.decode()).text,
                 "certificate verify failed")
    west.establish(east, token).ok()
    with tls_connection(east.nodes[0], "h2") as proxy:
        equal(proxy.selected_alpn_protocol(), "h2")
    with tls_connection(east.nodes[0], "praetor-peering/1") as stranger:
        stranger.sendall(struct.pack("<I", 1025))
        contains(stranger.recv(1024), b"exceeds the limit of 1024")
    equal([accepts_tls12(east.nodes[0], protocol)
           for protocol in ("h2", "praetor-peering/1")], [True, False])
    exchange_service(east, west, "web")


@test("the stream repairs a restore, and detects a silent or a different peer")
def recovery(binary, home):
    east, west = peered(binary, home)
    archive = west.http("GET", "/v1/snapshot").ok().body
    exchange_service(east, west, "web")
    west.put("/v1/snapshot", archive)
    west.until_imported(east, "web")
    east.until_imported(west, "web", 0)
    east.until_state(west, "ACTIVE")

    west.nodes[0].send(signal.SIGSTOP)
    east.until_state(west, "FAILING")
    west.nodes[0].send(signal.SIGCONT)
    exchange_service(east, west, "api")

    rebuilt = Side(binary, home / "rebuilt", "west")
    contains(west.establish(east, rebuilt.generate_token(west)).text,
             "is active with another cluster")
    rebuilt.establish(east, east.generate_token(rebuilt)).ok()
    rebuilt.nodes[0].until_log("delete the peering and create it again")
    west.nodes[0].until_log("invalid peering stream secret")


@test("a restore of the acceptor rolls back its exports, or ends the peering")
def restored_acceptor(binary, home):
    east, west = Side(binary, home, "east"), Side(binary, home, "west")
    without_peering = east.http("GET", "/v1/snapshot").ok().body
    peer(east, west)
    exchange_service(east, west, "web")
    archive = east.http("GET", "/v1/snapshot").ok().body
    exchange_service(east, west, "api")
    east.put("/v1/snapshot", archive)
    west.until_imported(east, "api", 0)
    east.until_imported(west, "api")

    # A restore raises the index of cached DNS results above that of the data.
    west.put("/v1/snapshot", west.http("GET", "/v1/snapshot").ok().body)
    name = "web.service.east.peer.consul"
    equal(west.nodes[0].dns(name).data("A"), ["127.0.0.9"])
    east.put("/v1/snapshot", without_peering)
    west.until_state(east, "TERMINATED")
    equal(west.nodes[0].dns(name).data("A"), [], "DNS after the peering ended")


@test("services with oversized names do not break a wildcard export")
def oversized_names(binary, home):
    east, west = peered(binary, home)
    for digit in "0123456789":
        east.put("/v1/catalog/register", {
            "Node": "host", "Address": "127.0.0.9",
            "Service": {"ID": digit, "Service": digit * 450_000}})
    exchange_service(east, west, "web")


@test("a server that peers cannot reach issues no token")
def unreachable_port(binary, home):
    east = Side(binary, home, "east", config={
        "ports": {"grpc_tls": PEERING_PORT},
        "addresses": {"grpc_tls": random_address()}})
    contains(east.http("POST", "/v1/peering/token", {"PeerName": "west"}).text,
             f"add {east.nodes[0].address} to addresses.grpc_tls")


@test("PeerThroughMeshGateways dials and advertises the gateways")
def gateways(binary, home):
    east, west = Side(binary, home, "east"), Side(binary, home, "west")
    server = east.nodes[0].address
    for side in (east, west):
        side.put("/v1/config", {"Kind": "mesh",
                                "Peering": {"PeerThroughMeshGateways": True}})
        # Only the LAN address leads anywhere: straight to the accepting server.
        side.register("gateway", address=server, Kind="mesh-gateway",
                      Port=PEERING_PORT,
                      TaggedAddresses={"wan": {"Address": server, "Port": 1}})
    revoked = east.generate_token(west)
    equal(decoded(east.generate_token(west))["ServerAddresses"],
          [f"{server}:1"])
    contains(west.establish(east, revoked).text, "new peering token")
    equal(west.get("/v1/peerings"), [], "peerings after a failure")
    peer(east, west)


if __name__ == "__main__":
    main()
