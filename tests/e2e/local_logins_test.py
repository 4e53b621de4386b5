#!/usr/bin/env python3
"""Auth methods, binding rules and local tokens in federated datacenters."""

import signal

from acl_setup import ACL, create, server
from cluster import Cluster
from jwt_issuer import AS_ROOT, ROOT, Issuer, add_method, login
from node import (
    Node,
    Skipped,
    contains,
    equal,
    has_enrollment,
    main,
    read_answer,
    test,
    until,
)

REPLICA = {"enable_token_replication": True,
           "tokens": {"agent": ROOT, "replication": ROOT}}
ANONYMOUS = "/v1/acl/token/00000000-0000-0000-0000-000000000002"


def method(issuer, name="pods", **fields):
    return {"Name": name, "Type": "jwt", **fields, "Config": {
        "JWTValidationPubKeys": [issuer.public_pem()],
        "BoundAudiences": ["shop"]}}


def holder(token):
    return {"X-Consul-Token": token["SecretID"]}


def new_login(node, issuer, name="pods"):
    return login(node, name, issuer.token()).ok().json()


def status_of(node, token):
    return node.http("GET", "/v1/catalog/nodes", None, holder(token)).status


def listed(node, kind, field="Name"):
    return [record[field]
            for record in node.get(f"/v1/acl/{kind}", headers=AS_ROOT)]


def secondary_of(primary, home, name="dc2", **acl):
    node = server(primary.binary, home, name,
                  f"-retry-join-wan={primary.address}", **acl)
    await_route(primary, name)
    return node


def await_route(node, datacenter):
    until(f"a route to {datacenter}", lambda: node.http(
        "GET", f"/v1/catalog/nodes?dc={datacenter}", None,
        AS_ROOT).status == 200)


def await_replication(node):
    until("the replica", lambda: node.get(
        "/v1/acl/replication")["ReplicatedTokenIndex"] > 0)


def await_inheritance(node):
    until("the copy of the auth methods", lambda: '"auth-method"' in node.http(
        "GET", "/v1/changes", None, AS_ROOT).text)


def client_of(node, home, datacenter):
    return Node(node.binary, f"-retry-join={node.address}", "-node=client",
                f"-datacenter={datacenter}", data_dir=home / "client", config={
                    "primary_datacenter": "dc1", "acl": ACL}).start()


@test("each datacenter has its own auth methods, rules and local tokens")
def separate(binary, home):
    east, west = Issuer(home, "east"), Issuer(home, "west")
    primary = server(binary, home, "dc1")
    add_method(primary, method(east)).ok()
    secondary = secondary_of(primary, home, **REPLICA)
    client = client_of(primary, home, "dc1")
    equal(listed(secondary, "auth-methods"), [])
    equal(login(secondary, "pods", east.token()).status, 403)
    add_method(secondary, method(west)).ok()
    contains(add_method(secondary, method(west, TokenLocality="global")).text,
             "requires the primary")
    for node, foreign in (primary, west), (secondary, east):
        contains(login(node, "pods", foreign.token()).text, "signature")
    body = {"AuthMethod": "pods", "BearerToken": west.token()}
    for node in primary, secondary, client:
        contains(node.http("POST", "/v1/acl/login?dc=dc9", body).text,
                 "No path to datacenter")
        token = node.http("POST", "/v1/acl/login?dc=dc2", body).ok().json()
        equal([status_of(at, token) for at in (primary, secondary)], [403, 200])
    equal(listed(primary, "tokens?authmethod=pods"), [])
    contains(listed(client, "policies?dc=dc2"), "global-management")
    create(secondary, "policy", Name="admin", Rules='acl = "write"')
    admin = create(secondary, "token", Local=True, Policies=[{"Name": "admin"}])
    secondary.get("/v1/acl/policies", headers=holder(admin))
    equal(secondary.http("PUT", "/v1/acl/token", {}, holder(admin)).status, 403)
    secondary.http("DELETE", "/v1/acl/auth-method/pods", None,
                   holder(admin)).ok()
    equal(status_of(secondary, token), 403)
    new_login(client, east)


@test("without the primary, logins survive a failover and logouts take effect")
def outage(binary, home):
    issuer, primary = Issuer(home, "key"), server(binary, home, "dc1")
    servers = Cluster(binary, home, config={
        "datacenter": "dc2", "primary_datacenter": "dc1",
        "retry_join_wan": [primary.address],
        "acl": ACL | REPLICA | {"down_policy": "extend-cache"}})
    leader = servers.leader()
    survivors = servers.others(leader)
    await_replication(leader)
    client = client_of(survivors[0], home, "dc2")
    primary.kill()
    add_method(client, method(issuer)).ok()
    first = new_login(leader, issuer)
    leader.kill()
    servers.leader(survivors)
    until("a new server", lambda: status_of(client, first) == 200)
    nodes = [client, *survivors]
    for node in nodes:
        token = new_login(node, issuer)
        equal([status_of(at, token) for at in nodes], [200] * 3)
        node.http("POST", "/v1/acl/logout", None, holder(token)).ok()
        equal([status_of(at, token) for at in nodes], [403] * 3)
    contains(leader.start().http("GET", "/v1/acl/token/self", None,
                                 holder(token)).text, "ACL not found")
    equal(status_of(leader, first), 200)


@test("a follower denies a token whose logout it applies during the read")
def late_logout(binary, home):
    issuer, primary = Issuer(home, "key"), server(binary, home, "dc1")
    servers = Cluster(binary, home, config={
        "datacenter": "dc2", "primary_datacenter": "dc1",
        "retry_join_wan": [primary.address], "acl": ACL | REPLICA})
    leader = servers.leader()
    follower = servers.others(leader)[0]
    await_replication(leader)
    add_method(leader, method(issuer)).ok()
    # The request and the logout race when the follower resumes.
    for _ in range(30):
        token = new_login(leader, issuer)
        with follower.connect() as connection:
            follower.get("/v1/catalog/nodes", headers=AS_ROOT)
            follower.send(signal.SIGSTOP)
            leader.http("POST", "/v1/acl/logout", None, holder(token)).ok()
            connection.sendall(
                f"GET /v1/catalog/nodes?token={token['SecretID']} HTTP/1.1\r\n"
                "Host: follower\r\n\r\n".encode())
            follower.send(signal.SIGCONT)
            equal(read_answer(connection)[0], 403)


def check_failover(node, token, datacenter, remote):
    remote.put("/v1/catalog/register", {
        "Node": "far", "Address": "127.0.0.9",
        "Service": {"Service": datacenter}}, headers=AS_ROOT)
    query = node.http("POST", "/v1/query", {
        "Name": f"{node.address}-{datacenter}", "Service": {
            "Service": datacenter, "Failover": {"Datacenters": [datacenter]}}},
        AS_ROOT).ok().json()["ID"]
    found = node.get(f"/v1/query/{query}/execute", headers=holder(token))
    equal(len(found["Nodes"]), 1)


@test("a local token is anonymous in requests to other datacenters")
def anonymous(binary, home):
    primary = server(binary, home, "dc1")
    create(primary, "policy", Name="nodes", Rules="""
        node_prefix "" { policy = "read" }
        service_prefix "" { policy = "read" }""")
    primary.put(ANONYMOUS, {"Policies": [{"Name": "nodes"}]}, headers=AS_ROOT)
    sites = {"dc1": primary, "dc2": secondary_of(primary, home, **REPLICA),
             "dc3": secondary_of(primary, home, "dc3")}
    client = client_of(sites["dc2"], home, "dc2")
    for own, node in *sites.items(), ("dc2", client):
        token = create(node, "token", Local=True,
                       Policies=[{"Name": "global-management"}])
        node.put("/v1/agent/token/dns", {"Token": token["SecretID"]},
                 headers=AS_ROOT)
        for other in sites.keys() - {own}:
            await_route(node, other)
            path = f"/v1/health/service/consul?dc={other}"
            equal(len(node.get(f"{path}&token={token['SecretID']}")), 1)
            equal(len(node.get(f"{path}&cached", headers=holder(token))), 1)
            contains(node.http("PUT", f"/v1/kv/a?dc={other}", "1",
                               holder(token)).text, "anonymous token lacks")
            contains(node.http("GET", f"{path}&token=x").text, "ACL not found")
            check_failover(node, token, other, sites[other])
            equal(node.dns(f"consul.service.{other}.consul").data("A"),
                  [sites[other].address])


@test("a secondary shares the primary's auth methods until it replicates")
def shared(binary, home):
    east, west = Issuer(home, "east"), Issuer(home, "west")
    primary = server(binary, home, "dc1")
    secondary = secondary_of(primary, home)
    for issuer in west, east:
        add_method(secondary, method(issuer)).ok()
        new_login(secondary, issuer)
    new_login(primary, east)
    add_method(secondary, method(east)).ok()
    equal(add_method(secondary, method(west)).status, 409)
    earlier = new_login(secondary, east)
    secondary.define("zz.json", {"acl": REPLICA})
    secondary.restart()
    await_inheritance(secondary)
    later = new_login(secondary, east)
    secondary.http("DELETE", "/v1/acl/auth-method/pods", None, AS_ROOT).ok()
    equal([status_of(secondary, token) for token in (earlier, later)],
          [403, 403])
    new_login(primary, east)


@test("an upgraded secondary inherits the auth methods and its local tokens",
      extended=True, before=(0, 5))
def upgrade(binary, home, old_release):
    if not has_enrollment(old_release):
        raise Skipped("the release is older than 0.4.0")
    east, west = Issuer(home, "east"), Issuer(home, "west")
    primary = server(old_release, home, "dc1")
    secondary = secondary_of(primary, home, **REPLICA)
    add_method(secondary, method(east)).ok()
    add_method(primary, method(east, "people", TokenLocality="global")).ok()
    tokens = [new_login(secondary, east)]
    foreign = new_login(primary, east)
    for node in primary, secondary:
        node.binary = binary
        node.stop()
    primary.start()
    secondary.start()
    await_route(primary, "dc2")
    await_route(secondary, "dc1")
    await_inheritance(secondary)
    equal(listed(primary, "auth-methods?dc=dc2"), ["people", "pods"])
    tokens.append(new_login(secondary, east))
    equal(status_of(primary, new_login(secondary, east, "people")), 200)
    archive = secondary.http("GET", "/v1/snapshot", None, AS_ROOT).ok().body
    secondary.put("/v1/snapshot", archive, headers=AS_ROOT)
    ended = tokens.pop()
    secondary.http("POST", "/v1/acl/logout", None, holder(ended)).ok()
    until("the logout", lambda: status_of(secondary, ended) == 403)
    equal(status_of(secondary, foreign), 403)
    add_method(primary, method(west)).ok()
    marker = create(primary, "token")["AccessorID"]
    until("replication",
          lambda: marker in listed(secondary, "tokens", "AccessorID"), 90)
    primary.kill()
    secondary.restart()
    for token in *tokens, new_login(secondary, east):
        equal(status_of(secondary, token), 200)


if __name__ == "__main__":
    main()
