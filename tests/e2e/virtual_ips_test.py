#!/usr/bin/env python3
"""Virtual IPs, the upstreams that intentions allow, and the permission for
permissive mutual TLS. transparent_proxy_test.py sends traffic."""

import concurrent.futures
import functools

from cluster import Cluster
from node import Node, contains, equal, main, run, test, until
from proxies import MESH, define, intend

MANUAL = "/v1/internal/service-virtual-ip"
UPSTREAMS = "/v1/internal/intention-upstreams/web"


def register_proxy(node, service):
    node.put("/v1/catalog/register", {
        "Node": service, "Address": "127.0.0.2", "Service": {
            "Kind": "connect-proxy", "Service": f"{service}-proxy", "Port": 1,
            "Proxy": {"DestinationServiceName": service}}})


def expect(nodes, **last_octets):
    for node in nodes:
        for service, octet in last_octets.items():
            wanted = [f"240.0.0.{octet}"] if octet else []
            until(f"{service} has {wanted}",
                  lambda node=node, service=service, wanted=wanted:
                  node.dns(f"{service}.virtual.consul").data("A") == wanted)


def set_manual(node, service, *addresses):
    return node.http("PUT", MANUAL,
                     {"Service": service, "ManualVIPs": addresses})


@test("virtual IPs survive a failover, a restart and a restore")
def stable(binary, home):
    cluster = Cluster(binary, home, config=MESH)
    leader = cluster.leader()
    followers = cluster.others(leader)
    node = followers[0]
    for service in "a", "b", "c":
        register_proxy(node, service)
    expect(cluster.nodes, a=1, b=2, c=3)
    set_manual(node, "b", "127.0.0.9").ok()
    equal(set_manual(node, "c", "127.0.0.9").json(), {
        "Found": True,
        "UnassignedFrom": [{"ServiceName": {"Name": "b"}, "Peer": ""}]})
    node.put("/v1/catalog/deregister", {"Node": "a"})
    snapshot = node.http("GET", "/v1/snapshot").ok().body
    leader.kill()
    register_proxy(cluster.leader(followers), "d")
    leader.start()
    expect(cluster.nodes, a=None, b=2, c=3, d=4)

    restored = Node(binary).start()
    restored.put("/v1/snapshot", snapshot)
    register_proxy(restored, "e")
    expect([restored], b=2, c=3, d=None, e=4)
    chain = restored.get("/v1/discovery-chain/c")["Chain"]
    equal((chain["AutoVirtualIPs"], chain["ManualVirtualIPs"]),
          (["240.0.0.3"], ["127.0.0.9"]))


@test("a service has a virtual IP while the mesh refers to it")
def lifetime(binary):
    node = Node(binary).start()
    register_proxy(node, "db")
    expect([node], db=1)
    equal(node.get("/v1/health/connect/db")[0]["Service"]["TaggedAddresses"],
          {"consul-virtual": {"Address": "240.0.0.1", "Port": 1}})
    equal(node.dns("db.virtual.dc2.consul").code, 3)
    equal(node.dns("db.virtual.consul", "AAAA").code, 0)
    equal(set_manual(node, "unknown", "127.0.0.9").json()["Found"], False)
    for addresses in ["x"], ["240.0.0.1"], [f"127.0.0.{i}" for i in range(9)]:
        contains(set_manual(node, "db", *addresses).text, "ManualVIPs: ")

    node.put("/v1/catalog/register", {
        "Node": "exit", "Address": "127.0.0.2", "Service": {
            "Kind": "terminating-gateway", "Service": "exit", "Port": 1}})
    index = node.http("GET", "/v1/catalog/service/exit").index
    define(node, "terminating-gateway", "exit", Services=[{"Name": "db"}])
    gateway, = node.get(f"/v1/catalog/service/exit?index={index}")
    equal(gateway["ServiceTaggedAddresses"]["consul-virtual:db"]["Address"],
          "240.0.0.1")
    node.put("/v1/catalog/deregister", {"Node": "db"})
    define(node, "service-resolver", "db")
    node.http("DELETE", "/v1/config/terminating-gateway/exit").ok()
    intend(node, "web", "db", "deny")
    node.http("DELETE", "/v1/config/service-resolver/db").ok()
    expect([node], db=1, web=None)
    node.http("DELETE", "/v1/config/service-intentions/db").ok()
    expect([node], db=None)


@test("upstreams follow intentions, as far as the token may read them")
def upstreams(binary):
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": "root"}}}).start()
    node.http = functools.partial(node.http, headers={"X-Consul-Token": "root"})
    until("ACLs", lambda: node.http("GET", "/v1/acl/tokens").status == 200)

    def names(query="", **options):
        return [item["Name"] for item in node.get(UPSTREAMS + query, **options)]

    for service in "web", "db", "secret", "denied":
        register_proxy(node, service)
    until("a virtual IP", lambda: set_manual(node, "db").json()["Found"])
    expect([node], db=None)  # DNS has no token
    intend(node, "*", "denied", "deny")
    equal(names(), [])
    with concurrent.futures.ThreadPoolExecutor() as pool:
        query = pool.submit(names,
                            f"?index={node.http('GET', UPSTREAMS).index}")
        intend(node, "web", "*", "allow")
        equal(query.result(), ["db", "secret"])
    node.put("/v1/acl/policy", {
        "Name": "blind", "Rules": 'service "secret" { policy = "deny" }'})
    token = node.put("/v1/acl/token", {
        "ServiceIdentities": [{"ServiceName": "web"}],
        "Policies": [{"Name": "blind"}]}).json()["SecretID"]
    equal(names(headers={"X-Consul-Token": token}), ["db"])


@test("only the mesh entry allows switching to permissive mutual TLS")
def permissive(binary):
    node = Node(binary).start()
    for kind, name in ("service-defaults", "db"), ("proxy-defaults", "global"):
        entry = {"Kind": kind, "Name": name, "MutualTLSMode": "permissive"}
        contains(node.http("PUT", "/v1/config", entry).text,
                 "AllowEnablingPermissiveMutualTLS=false")
        for is_allowed in True, False:  # an entry may remain permissive
            define(node, "mesh", "mesh",
                   AllowEnablingPermissiveMutualTLS=is_allowed)
            node.put("/v1/config", entry)


@test("a bootstrap entry needs the same permission to be permissive")
def permissive_bootstrap(binary):
    entry = {"Kind": "service-defaults", "MutualTLSMode": "permissive"}
    mesh = {"Kind": "mesh", "AllowEnablingPermissiveMutualTLS": True}
    denied = Node(binary, config={"config_entries": {"bootstrap": [
        {**entry, "Name": "db"}]}}).start()
    denied.until_log("AllowEnablingPermissiveMutualTLS=false")
    equal(denied.get("/v1/config/service-defaults"), [])
    allowed = Node(binary, config={"config_entries": {"bootstrap": [
        mesh, {**entry, "Name": "db"}]}}).start()
    until("the entry", lambda: allowed.get("/v1/config/service-defaults"))


@test("merge-central-config includes the settings of transparent mode")
def merged(binary):
    node = Node(binary).start()
    register_proxy(node, "db")
    define(node, "proxy-defaults", "global", Mode="transparent",
           TransparentProxy={"OutboundListenerPort": 1, "DialedDirectly": True})
    define(node, "service-defaults", "db",
           TransparentProxy={"OutboundListenerPort": 2})
    instance, = node.get("/v1/catalog/connect/db?merge-central-config")
    equal(instance["ServiceProxy"]["Mode"], "transparent")
    equal(instance["ServiceProxy"]["TransparentProxy"],
          {"OutboundListenerPort": 2, "DialedDirectly": True})


@test("existing services have virtual IPs after an upgrade", extended=True)
def upgrade(binary, home, old_release):
    node = Node(old_release, "-server", "-bootstrap", config=MESH,
                data_dir=home).start()
    had_virtual_ips = "peering" in run(old_release, "-h").out
    for service in "cba":
        register_proxy(node, service)
        if had_virtual_ips:
            expect([node], **{service: "cba".index(service) + 1})
    node.stop()
    node.binary = binary
    node.start()
    if had_virtual_ips:
        expect([node], c=1, b=2, a=3)
    else:  # assigned together, in the order of the names
        expect([node], a=1, b=2, c=3)


if __name__ == "__main__":
    main()
