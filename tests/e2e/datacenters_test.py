#!/usr/bin/env python3
"""Two datacenters joined over the WAN, and gossip with keys."""

import base64
import threading

from advisories import ROOT, acl_settings, start_with_acls
from node import Node, check, contains, equal, main, run, test, until

KEYS = [base64.b64encode(bytes(range(n, n + 32))).decode() for n in (0, 32)]


def server(binary, home, name, *flags, config=None):
    return Node(binary, "-server", "-bootstrap-expect=1", f"-node={name}",
                *flags, config=config, data_dir=home / name)


def pair(binary, home, transport="link", config=None):
    settings = {"node_transport": transport, **(config or {})}
    east = server(binary, home, "east", config=settings).start()
    west = server(binary, home, "west", "-datacenter=dc2",
                  f"-retry-join-wan={east.address}", config=settings).start()
    for one, first in (east, "dc1"), (west, "dc2"):
        until("both datacenters", lambda: sorted(names(one)) == ["dc1", "dc2"])
        equal(names(one)[0], first, "the own datacenter comes first")
    return east, west


def names(node):
    return node.http("GET", "/v1/catalog/datacenters").json()


def answers(node):
    try:
        return node.http("GET", "/v1/agent/self").status == 200
    except OSError:
        return False


def ask_across(binary, home, transport):
    east, west = pair(binary, home, transport)
    client = Node(binary, "-node=c", f"-retry-join={east.address}",
                  config={"node_transport": transport},
                  data_dir=home / "client")
    client.start()
    for number, asking in enumerate((east, client)):
        asking.put(f"/v1/kv/k{number}?dc=dc2", b"v")
        equal(west.http("GET", f"/v1/kv/k{number}?raw").body, b"v")
        equal(asking.http("GET", f"/v1/kv/k{number}").status, 404, "not here")
        equal(asking.http("GET", f"/v1/kv/k{number}?raw&dc=dc2").body, b"v")
        refused = asking.http("GET", "/v1/kv/x?dc=dc9")
        told = b"rpc error making call: " if asking is client else b""
        equal((refused.status, refused.body),
              (500, told + b"No path to datacenter"))
    seen = client.http("GET", "/v1/kv/k0?dc=dc2")
    woken = []
    index = seen.headers["X-Consul-Index"]
    waiting = threading.Thread(target=lambda: woken.append(client.http(
        "GET", f"/v1/kv/k0?raw&dc=dc2&wait=30s&index={index}")))
    waiting.start()
    west.put("/v1/kv/k0", b"new")
    waiting.join()
    equal(woken[0].body, b"new", "a blocking query wakes over there")


@test("any agent has another datacenter carry out what names it")
def _(binary, home):
    ask_across(binary, home, "link")


@test("so it does over CAF's own transport")
def _(binary, home):
    ask_across(binary, home, "basp")


@test("a prepared query and a DNS name go on in another datacenter")
def _(binary, home):
    east, west = pair(binary, home, config={"translate_wan_addrs": True})
    west.put("/v1/catalog/register",
             b'{"Node":"n","Address":"10.0.0.1","TaggedAddresses":'
             b'{"wan":"198.51.100.1"},"Service":{"Service":"db","Port":5}}')
    east.http("POST", "/v1/query",
              b'{"Name":"q","Service":{"Service":"db",'
              b'"Failover":{"NearestN":2}}}').ok()
    found = east.http("GET", "/v1/query/q/execute").json()
    equal((found["Datacenter"], found["Failovers"], len(found["Nodes"])),
          ("dc2", 1, 1))
    for node, name, address in ((east, "db.service.dc2", "198.51.100.1"),
                                (east, "q.query", "198.51.100.1"),
                                (west, "db.service", "10.0.0.1")):
        equal(node.dns(name + ".consul").data("A"), [address], name)


@test("the queried agent decides whether a failover returns WAN addresses")
def failover_addresses(binary, home):
    translating = {"translate_wan_addrs": True}
    east, west = pair(binary, home, config=translating)
    plain, client = (
        Node(binary, f"-node={name}", f"-retry-join={east.address}",
             config=config, data_dir=home / name).start()
        for name, config in (("plain", None), ("client", translating)))
    west.put("/v1/catalog/register", {
        "Node": "n", "Address": "10.0.0.1",
        "TaggedAddresses": {"wan": "198.51.100.1"},
        "Service": {"Service": "db", "Port": 5,
                    "TaggedAddresses": {"wan": {"Port": 6}}}})
    for node in east, west:
        node.http("POST", "/v1/query", {"Name": "q", "Service": {
            "Service": "db", "Failover": {"NearestN": 1}}}).ok()
    lan, wan = ("10.0.0.1", 5), ("198.51.100.1", 6)
    for node, expected in (east, wan), (client, wan), (plain, lan), (west, lan):
        for query in "", "?cached", "?dc=dc1", "?dc=dc2":
            entry, = node.get(f"/v1/query/q/execute{query}")["Nodes"]
            equal((entry["Node"]["Address"], entry["Service"]["Port"]),
                  expected, f"{node.flags} {query}")
        equal(node.dns("q.query.consul", "SRV").data("SRV")[0][0], expected[1])


@test("keys of gossip are changed on all agents, and outlive a restart")
def _(binary, home):
    first, second = KEYS
    east = server(binary, home, "s", f"-encrypt={first}").start()
    client = Node(binary, "-node=c", f"-retry-join={east.address}",
                  f"-encrypt={first}", data_dir=home / "client").start()

    def alive(node):
        return sorted(one["Name"] for one in node.http(
            "GET", "/v1/agent/members").json() if one["Status"] == 1)
    until("both members", lambda: alive(east) == ["c", "s"])
    stranger = Node(binary, "-node=x", data_dir=home / "stranger")
    stranger.launch()
    until("an agent", lambda: answers(stranger))
    equal(stranger.http("PUT", f"/v1/agent/join/{east.address}").status, 500,
          "no key, no join")
    keyring = "/v1/operator/keyring"
    for verb, key in ("POST", second), ("PUT", second), ("DELETE", first):
        east.http(verb, keyring, b'{"Key":"%s"}' % key.encode()).ok()
    equal(east.http("GET", keyring).json()[1]["Keys"], {second: 2})
    client.kill()
    client.start()
    until("the client is back", lambda: alive(client) == ["c", "s"])
    equal(alive(east), ["c", "s"])


@test("keys of gossip are changed in all datacenters at once")
def _(binary, home):
    first, second = KEYS
    config = {"encrypt": first}
    east, west = pair(binary, home, config=config)
    client = Node(binary, "-node=c", "-datacenter=dc2",
                  f"-retry-join={west.address}",
                  config=config, data_dir=home / "client").start()
    until("the client is there",
          lambda: len(west.get("/v1/agent/members")) == 2)
    keyring = "/v1/operator/keyring"

    def pools(node, options=""):
        return [(each["WAN"], each["Datacenter"], each["NumNodes"])
                for each in node.get(keyring + options)]

    equal(pools(east), [(True, "dc1", 2), (False, "dc1", 1),
                        (False, "dc2", 2)])
    equal(pools(west), [(True, "dc2", 2), (False, "dc2", 2),
                        (False, "dc1", 1)])
    equal(pools(east, "?local-only=true"), [(False, "dc1", 1)])
    pretty = east.http("GET", keyring + "?pretty")
    equal([line for line in pretty.text.splitlines()
           if not line.startswith("     ")],
          ["[", "    {", "    },", "    {", "    },", "    {", "    }", "]"])
    equal(client.http("GET", keyring).status, 200, "through a client agent")
    body = b'{"Key":"%s"}' % second.encode()
    failed = east.http("PUT", keyring, body)
    equal(failed.status, 500, "a key that nobody has")
    for line in ("WAN error: 2/2 nodes reported failure",
                 "dc1 (LAN) error: 1/1 nodes reported failure",
                 "dc2 (LAN) error: 2/2 nodes reported failure",
                 "c: Requested key is not in the keyring"):
        contains(failed.text, "\n\t* " + line)
    for verb in "POST", "PUT":
        east.http(verb, keyring, body).ok()
    for one, members in zip(east.get(keyring), (2, 1, 2)):
        equal(one["Keys"], {first: members, second: members})
        equal(one["PrimaryKeys"], {second: members})
    east.http("DELETE", keyring, b'{"Key":"%s"}' % first.encode()).ok()
    equal([one["Keys"] for one in west.get(keyring)],
          [{second: 2}, {second: 2}, {second: 1}])


@test("a server that was restarted finds the other datacenter by itself")
def _(binary, home):
    east, west = pair(binary, home)
    kept = home / "east" / "serf" / "wan_members"
    until("the WAN is remembered", kept.exists)
    # West comes back without an address to join.
    west.kill()
    east.kill()
    west.flags = [flag for flag in west.flags
                  if not flag.startswith("-retry-join-wan")]
    (home / "west" / "serf" / "wan_members").unlink(missing_ok=True)
    west.start()
    equal(names(west), ["dc2"], "alone")
    east.start()
    for one, first in (east, "dc1"), (west, "dc2"):
        until("both datacenters", lambda: sorted(names(one)) == ["dc1", "dc2"])
        equal(names(one)[0], first, "the own datacenter comes first")
    west.put("/v1/kv/back?dc=dc1", b"v")
    equal(east.http("GET", "/v1/kv/back?raw").body, b"v")


@test("services of a secondary datacenter get certificates for which the "
      "primary's root vouches")
def _(binary, home):
    east, west = pair(binary, home, config={
        "primary_datacenter": "dc1", "connect": {"enabled": True}})
    root, chain = home / "root.pem", home / "chain.pem"

    def is_trusted():
        """Asks openssl, which knows nothing but the primary's active root."""
        leaf = west.http("GET", "/v1/agent/connect/ca/leaf/web")
        if leaf.status != 200:
            return False
        contains(leaf.json()["ServiceURI"], "/dc/dc2/svc/web")
        chain.write_text(leaf.json()["CertPEM"])
        root.write_text("".join(
            one["RootCert"] for one in east.get("/v1/connect/ca/roots")["Roots"]
            if one["Active"]))
        return run("openssl", "verify", "-CAfile", str(root), "-untrusted",
                   str(chain), str(chain)).code == 0

    until("a certificate", is_trusted)
    first = root.read_text()
    key = run("openssl", "ecparam", "-name", "prime256v1", "-genkey",
              "-noout").ok().out
    east.put("/v1/connect/ca/configuration",
             {"Provider": "consul", "Config": {"PrivateKey": key}})
    until("a certificate for the new root", is_trusted)
    check(root.read_text() != first, "the primary has another root")


@test("a datacenter that copies tokens knows them without the primary, one "
      "that does not asks there")
def _(binary, home):
    root = "11111111-2222-4333-8444-555555555555"
    headers = {"X-Consul-Token": root}
    acl = {"enabled": True, "default_policy": "deny", "down_policy": "deny",
           "tokens": {"master": root, "agent": root, "replication": root}}
    east = server(binary, home, "east", config={"acl": acl}).start()
    others = []
    for name, copies in (("dc2", True), ("dc3", False)):
        others.append(server(
            binary, home, name, f"-datacenter={name}",
            f"-retry-join-wan={east.address}",
            config={"primary_datacenter": "dc1",
                    "acl": {**acl, "enable_token_replication": copies}}
        ).start())
    west, asks = others
    east.put("/v1/acl/policy", {
        "Name": "reader", "Rules": 'key_prefix "" { policy = "read" }'},
        headers=headers)
    made = {}
    for local in (False, True):
        made[local] = east.put("/v1/acl/token", {
            "Policies": [{"Name": "reader"}], "Local": local},
            headers=headers).json()["SecretID"]
    index = int(east.http("GET", "/v1/acl/tokens", headers=headers).index)

    def copied():
        told = west.get("/v1/acl/replication")
        return told["ReplicatedTokenIndex"] >= index and told

    told = until("a copy of the tokens", copied)
    equal((told["Enabled"], told["Running"], told["SourceDatacenter"],
           told["ReplicationType"]), (True, True, "dc1", "tokens"))
    equal(asks.get("/v1/acl/replication")["Enabled"], False)
    client = Node(binary, "-node=c", "-datacenter=dc2",
                  f"-retry-join={west.address}",
                  config={"primary_datacenter": "dc1", "acl": acl},
                  data_dir=home / "client").start()
    east.kill()

    def status(node, secret):
        return node.http("GET", "/v1/kv/a",
                         headers={"X-Consul-Token": secret}).status

    equal(status(west, made[False]), 404, "a token that was copied")
    equal(status(client, made[False]), 404, "the same at a client agent")
    equal(status(west, made[True]), 403, "a local token")
    equal(status(asks, made[False]), 403, "a datacenter without a copy")


@test("a secondary reports that its replication token is deleted")
def _(binary, home):
    root = start_with_acls(binary, "-server", "-bootstrap", "-node=east",
                           data_dir=home / "east", primary_datacenter="dc1")
    token = root.put("/v1/acl/token", {}).json()
    root.http("DELETE", f"/v1/acl/token/{token['AccessorID']}").ok()
    acl = acl_settings() | {
        "tokens": {"agent": ROOT, "replication": token["SecretID"]}}
    west = server(binary, home, "west", "-datacenter=dc2",
                  f"-retry-join-wan={root.node.address}",
                  config={"primary_datacenter": "dc1", "acl": acl}).start()
    west.until_log('job=replication-intentions error="ACL not found')
    until("the job's gauge", lambda: any(
        gauge["Labels"] == {"name": "replication-intentions"} and gauge["Value"]
        for gauge in root.at(west).get("/v1/agent/metrics")["Gauges"]))


if __name__ == "__main__":
    main()
