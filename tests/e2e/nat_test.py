#!/usr/bin/env python3
"""Agents that share one address behind the kernel's NAT, which also rewrites
source ports. The rules exist only in the test's own network namespace."""

import base64
import itertools
import json

from advisories import ROOT, Client, acl_settings
from builds import need
from cluster import certificates
from isolation import isolate_network
from node import Node, equal, main, run, test, until

PUBLIC = "127.9.9.9"
BOUND = {"server": 8300, "serf_lan": 8301, "serf_wan": 8302, "grpc_tls": 8503}
free_ports = itertools.count(18000)


def agent(binary, home, name, *flags, **config):
    need("iptables-restore")
    isolate_network()
    return Node(binary, f"-node={name}", *flags, config=config,
                data_dir=home / name)


def add_rules(table, *rules):
    lines = [f"-A {chain} -p {protocol} {rule}\n"
             for chain, rule in rules for protocol in ("tcp", "udp")]
    run("iptables-restore", "--noflush",
        stdin=f"*{table}\n{''.join(lines)}COMMIT\n").ok()


def forward(node, names, suffix=""):
    """Maps new public ports to the node, which advertises them."""
    ports = {name: next(free_ports) for name in names}
    add_rules("nat", *(
        ("OUTPUT", f"-d {PUBLIC} --dport {port} "
                   f"-j DNAT --to {node.address}:{BOUND[name]}")
        for name, port in ports.items()),
        ("POSTROUTING", f"-d {node.address} -m conntrack --ctstate DNAT "
                        f"-j SNAT --to {PUBLIC}:30000-60000"))
    node.define("nat", {f"advertise_addr{suffix}": PUBLIC,
                        f"advertise_ports{suffix}": ports})
    node.public = {name: f"{PUBLIC}:{port}" for name, port in ports.items()}


def block_bound_ports(node, source="127.0.0.0/8"):
    ports = ",".join(map(str, BOUND.values()))
    add_rules("filter", (
        "OUTPUT", f"-s {source} -d {node.address} -m multiport --dports "
                  f"{ports} -m conntrack ! --ctstate DNAT -j REJECT"))


def start_joined(nodes, address):
    for node in nodes:
        node.flags += [f"-retry-join={address}", "-retry-interval=1s"]
        node.launch()
    for node in nodes:
        until("a leader", node.is_ready)


def until_written(node, query=""):
    until("a write", lambda: Client(node, ROOT).http(
        "PUT", f"/v1/kv/key{query}", "value").status == 200)


def alive(node, query=""):
    return {f"{member['Addr']}:{member['Port']}" for member in
            Client(node, ROOT).get(f"/v1/agent/members{query}")
            if member["Status"] == 1}


def public(nodes, name):
    return {node.public[name] for node in nodes}


def establish_peering(servers, dialer):
    def complete_token():
        response = Client(servers[0], ROOT).http(
            "POST", "/v1/peering/token", {"PeerName": "dialer"})
        if response.status != 200:
            return None
        token = response.json()["PeeringToken"]
        addresses = json.loads(base64.b64decode(token))["ServerAddresses"]
        return set(addresses) == public(servers, "grpc_tls") and token

    token = until("a token with the public addresses", complete_token)
    dialer.http("POST", "/v1/peering/establish",
                {"PeerName": "nat", "PeeringToken": token}).ok()
    until("an active peering",
          lambda: dialer.get("/v1/peering/nat")["State"] == "ACTIVE")


@test("a cluster with TLS and ACLs runs on mapped ports, which may change")
def mapped(binary, home):
    tls = certificates(binary, home / "tls")
    servers = [agent(binary, home, f"s{number}", "-server",
                     "-bootstrap-expect=3", acl=acl_settings(),
                     connect={"enabled": True},
                     auto_encrypt={"allow_tls": True}, **tls["server"])
               for number in range(3)]
    client = agent(binary, home, "client", acl=acl_settings(),
                   auto_encrypt={"tls": True}, ca_file=tls["client"]["ca_file"])
    nodes = [*servers, client]
    for node in nodes:
        forward(node, ["serf_lan"] if node is client else BOUND)
        block_bound_ports(node)
    start_joined(nodes, servers[0].public["serf_lan"])
    for node in nodes:
        until_written(node)
    until("the LAN pool", lambda: alive(client) == public(nodes, "serf_lan"))
    until("the WAN pool",
          lambda: alive(servers[0], "?wan=1") == public(servers, "serf_wan"))
    establish_peering(servers, Node(binary).start())

    leader = client.get("/v1/status/leader")
    moved = next(node for node in servers if node.public["server"] == leader)
    moved.kill()
    add_rules("raw", *(
        ("OUTPUT", f"-d {PUBLIC} --dport {address.split(':')[1]} -j NOTRACK")
        for address in moved.public.values()))
    until_written(client)
    forward(moved, BOUND)
    moved.start()
    until("the new Raft address", lambda: set(
        moved.get("/v1/status/peers")) == public(servers, "server"))
    until_written(moved)
    until("three healthy servers", lambda: Client(moved, ROOT).http(
        "GET", "/v1/operator/autopilot/health").status == 200)


@test("an earlier release dials the advertised ports")
def mixed(binary, home, released):
    old, new = (agent(program, home, name, "-server", "-bootstrap-expect=2")
                for program, name in ((released, "old"), (binary, "new")))
    forward(new, BOUND)
    block_bound_ports(new)
    start_joined([new, old], new.public["serf_lan"])
    until_written(old)
    until_written(new)
    equal(set(old.get("/v1/status/peers")),
          {f"{old.address}:8300", new.public["server"]})
    until("the WAN pool",
          lambda: new.public["serf_wan"] in alive(old, "?wan=1"))


@test("datacenters and peers use the WAN ports, also without an agent token")
def wan(binary, home):
    servers = [agent(binary, home, f"s{number}", "-server",
                     "-bootstrap-expect=2", acl=acl_settings(agent=""),
                     connect={"enabled": True}) for number in range(2)]
    remote = agent(binary, home, "remote", "-server", "-bootstrap-expect=1",
                   "-datacenter=dc2")
    for node in servers:
        forward(node, ["server", "serf_wan", "grpc_tls"], "_wan")
        block_bound_ports(node, remote.address)
    start_joined(servers, servers[0].address)
    remote.start().cli("join", "-wan", servers[0].public["serf_wan"]).ok()
    until_written(remote, "?dc=dc1")
    until("the WAN pool",
          lambda: alive(remote, "?wan=1") > public(servers, "serf_wan"))
    equal(set(servers[0].get("/v1/status/peers")),
          {f"{node.address}:8300" for node in servers})
    dialer = Node(binary).start()
    establish_peering(servers, dialer)
    until("the LAN addresses as a fallback",
          lambda: dialer.get("/v1/peering/nat")["PeerServerAddresses"]
          == [node.public["grpc_tls"] for node in servers]
          + [f"{node.address}:8503" for node in servers])


if __name__ == "__main__":
    main()
