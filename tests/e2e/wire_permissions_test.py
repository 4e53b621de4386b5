#!/usr/bin/env python3
"""Sends every message that may cross the wire to servers that deny by default,
as a member with a valid client certificate, and with each kind of token.

The messages are read from the actors' interfaces in actors/messages, so a new
one fails this test until it has an expectation below."""

import contextlib
import itertools
import pathlib
import re
import struct
import subprocess

from advisories import ROOT, Client, acl_settings, grant, start_with_acls
from cluster import certificates
from jwt_issuer import Issuer
from link import Link, atom, record, string, text
from node import Node, check, dns_question, equal, main, run, test, until

SOURCES = pathlib.Path(__file__).resolve().parents[2] / "actors"
NUMBERS = itertools.count(1)

# The actors that a server offers: the constant of the name, and the interface.
OFFERED = {
    "portal": ("rpc_server_name", "rpc_server_actor"),
    "gateway": ("cluster_client_name", "cluster_client_actor"),
    "signer": ("certificate_signer_name", "certificate_signer_actor"),
    "autoconfig": ("auto_config_server_name", "auto_config_server_actor"),
    "enrollment": ("enrollment_server_name", "enrollment_actor"),
    "raft": ("raft_name", "raft_peer_actor"),
    "sessions": ("sessions_name", "session_expirer_actor"),
    "joiner": ("bootstrapper_name", "bootstrapper_actor"),
    "aclcopier": ("acl_copier_name", "acl_copier_actor"),
    "quota": ("quota_source_name", "quota_source_actor"),
    "linktest": ("link_tester_name", "link_tester_actor"),
    "generation": ("generation_source_name", "generation_source_actor"),
    "backups": ("backup_source_name", "backup_source_actor"),
    "wanfed": ("gateway_locator_name", "gateway_locator_actor"),
    "wangossip": ("gossip_tunnel_name", "gossip_tunnel_actor")}
# The carrier lets only servers reach these, whatever the message is.
FOR_SERVERS = {
    "raft": [atom("members"), ("bool", b"\1")],
    "sessions": [atom("renew"), string("session")],
    "joiner": [atom("join"), record("roster", b"\0")],
    "quota": [atom("read")],
    "linktest": [atom("report")],
    "generation": [atom("read")],
    "backups": [atom("read"), string("secret"), *[("@u64", bytes(8))] * 2],
    "aclcopier": [atom("report"), ("bool", b"\0")]}
# Only servers reach these too. They exist with federation through gateways.
FOR_FEDERATION = {
    "wanfed": [atom("sync"), string(b"\0"), ("@u64", bytes(8))],
    "wangossip": [atom("call"), string("dc2/node"), string("")]}


def messages_of(interface):
    """The messages of a typed actor, each as a list of types in one string."""
    headers = "".join(path.read_text()
                      for path in (SOURCES / "messages").glob("*.hpp"))
    code = re.sub(r"//.*", "", headers)
    body = re.search(rf"using {interface} =(.*?);", code, re.DOTALL)[1]
    found = re.findall(r"caf::(?:replies|reacts)_to<(.*?)>(?:::with|,|>)",
                       " ".join(body.split()))
    return {types.replace("std::", "").replace("at::", "") for types in found}


class Site:
    """A server, and the records that the messages name."""

    def __init__(self, root, datacenter):
        self.root = root
        self.datacenter = datacenter
        root.put("/v1/catalog/register", {
            "Node": "guarded", "Address": "127.0.0.9",
            "Service": {"Service": "guarded", "Address": "127.1.2.3"}})
        root.put("/v1/kv/guarded", "guarded-value")
        self.session = root.put("/v1/session/create").json()["ID"]
        self.csr = subprocess.run(
            ["openssl", "req", "-new", "-newkey", "ec", "-pkeyopt",
             "ec_paramgen_curve:P-256", "-nodes", "-keyout", "/dev/null",
             "-subj", "/CN=guarded"], check=True, capture_output=True).stdout

    def has(self, path):
        response = self.root.http("GET", path)
        return response.status == 200 and response.json() is not None


# -- Each sample returns a message, and a function that tells from the response
# -- whether the server did what the message asks for.


def proposal(command):
    return record("proposal", text(command))


def register(site):
    node = f"guarded-{next(NUMBERS)}"
    command = b"\3\0" + text(node) + text("127.0.0.9") + bytes(8)
    return command, lambda _: site.has(f"/v1/catalog/node/{node}")


def deregister(site):
    node = f"guarded-{next(NUMBERS)}"
    site.root.put("/v1/catalog/register", {"Node": node, "Address": "::1"})
    command = b"\4" + text(node) + bytes(2)
    return command, lambda _: not site.has(f"/v1/catalog/node/{node}")


def save_output(site):
    key = f"guarded/{site.session}/{next(NUMBERS)}"
    command = b"\1\2" + text(key) + bytes(3) + text(site.session)
    return command, lambda _: site.has(f"/v1/kv/{key}")


def set_key(site):
    key = f"guarded/{next(NUMBERS)}"
    return b"\1\0" + text(key) + bytes(4), lambda _: site.has(f"/v1/kv/{key}")


def create_peering(site):
    name = f"peer{next(NUMBERS)}"
    command = b"\x2b" + text(bytes(2) + text(name) + text(name) + bytes(13))
    return command, lambda _: site.has(f"/v1/peering/{name}")


def propose(make_command):
    def sample(site, token):
        command, has_effect = make_command(site)
        credentials = record("agent_credentials", text(token), text(token))
        return [atom("propose"), proposal(command), credentials], has_effect
    return sample


def propose_without_token(verb, make_command):
    def sample(site, _token):
        command, has_effect = make_command(site)
        return [atom(verb), proposal(command)], has_effect
    return sample


def shows(marker):
    return lambda response: marker in (response or b"")


def read_key(_site, token):
    request = record(
        "remote_request", bytes(8), text("guest"), text("GET"),
        text("/v1/kv/guarded?raw"), b"\1", text("X-Consul-Token"), text(token),
        bytes(2))
    return [atom("call"), request], shows(b"guarded-value")


def resolve(site, token):
    settings = (text("consul") + text("") + text(site.datacenter)
                + text("guest") + bytes(10) + struct.pack(">I", 3) + bytes(25))
    question = record("remote_question",
                      text(dns_question("guarded.service.consul")), b"\0",
                      settings, text(token))
    return [atom("resolve"), question], shows(bytes([127, 1, 2, 3]))


def execute(_site, token):
    query = b"\12" + bytes(3) + text(token) + bytes(3) + text("guarded")
    return ([atom("execute"),
             record("remote_query", text(query + bytes(13)), bytes(5))],
            shows(b"127.1.2.3"))


def sync(_site, token):
    return [atom("sync"), string("guarded"), string(token)], shows(b"127.1.2.3")


def sync_without_token(_site, _token):
    return [atom("sync"), string("guarded")], shows(b"127.1.2.3")


def sign(site, token):
    request = record("certificate_request", text("guarded"),
                     text(site.datacenter), text(token), text(site.csr),
                     bytes(2))
    return [request], shows(b"BEGIN CERTIFICATE")


def enroll(site, token):
    return [atom("join"), *sign(site, token)[0]], shows(b"acl.tokens.agent")


def refresh_identity(_site, token):
    body = b"\1" + bytes(3) + text(token.ljust(36)) + bytes(8)
    request = record("remote_request", bytes(8), text("guest"), bytes(3),
                     text(body), bytes(1))
    return ([atom("call"), request],
            lambda response: b"no record of this host" not in response)


def denied(*values):
    """A message whose response must say that it is denied."""
    is_served = shows(b"Permission denied")
    return lambda *_: (values, lambda response: not is_served(response))


def ignored(*values):
    """A message that a server accepts, and that returns no data."""
    return lambda *_: (values, lambda response: len(response) > 32)


# Which tokens a sample is served for.
WRITERS, READERS, NONE = {"permitted"}, {"permitted", "read-only"}, set()
# The wire has no form for one of the message's types.
LOCAL = []
TICKET = "@u64", bytes(8)

EXPECTATIONS = {
    "portal": {
        "call, remote_request": [(read_key, READERS)],
        "resolve, remote_question": [(resolve, READERS)],
        "execute, remote_query": [(execute, READERS)],
        "sync, string, string": [(sync, READERS)],
        "propose, proposal, agent_credentials": [
            (propose(register), WRITERS), (propose(deregister), WRITERS),
            (propose(save_output), WRITERS), (propose(set_key), NONE),
            (propose(create_peering), NONE)],
        "unwatch, uint64_t": [(ignored(atom("unwatch"), TICKET), NONE)],
        "expire": [(ignored(atom("expire")), NONE)],
        "tick": [(ignored(atom("tick")), NONE)],
        "watch, watch_answer": LOCAL},
    "gateway": {
        "propose, proposal": [
            (propose_without_token("propose", command), NONE)
            for command in (register, deregister, set_key, create_peering)],
        "lock, proposal": [(propose_without_token("lock", save_output), NONE)],
        "renew, session_id": [(denied(atom("renew"), string("x")), NONE)],
        "members, bool": [(denied(atom("members"), ("bool", b"\1")), NONE)],
        "remove, node_id": [(denied(atom("remove"), string("x")), NONE)],
        "transfer, node_id": [(denied(atom("transfer"), string("")), NONE)],
        # The read index is as public as X-Consul-Index.
        "read, read_mode": [
            (lambda *_: ([atom("read"), record("read_proof", b"\0")],
                         lambda response: len(response) > 48), NONE)],
        "probe": [(lambda *_: ([atom("probe")],
                               lambda response: len(response) > 48), NONE)],
        "call, remote_request": [(read_key, NONE)],
        "resolve, remote_question": [(resolve, NONE)],
        "execute, remote_query": [(execute, NONE)],
        "sync, string": [(sync_without_token, NONE)],
        "unwatch, uint64_t": [(ignored(atom("unwatch"), TICKET), NONE)],
        "update, server_list": [
            (ignored(atom("update"), record("roster", b"\0")), NONE)],
        "lead, bool": [(ignored(atom("lead"), ("bool", b"\0")), NONE)],
        "tick": [(ignored(atom("tick")), NONE)],
        "subscribe, leadership_listener_actor": LOCAL,
        "publish, state_update": LOCAL},
    # No ACL token can replace the intro token.
    "autoconfig": {
        "certificate_request": [(sign, NONE)],
        "join, certificate_request": [(enroll, NONE)]},
    # Nor can one replace a host's credential.
    "enrollment": {"call, remote_request": [(refresh_identity, NONE)]},
    "signer": {
        "certificate_request": [(sign, WRITERS)],
        "publish, state_update": LOCAL}}


@test("every offered actor and every message has an expectation")
def _():
    offers = {name for path in SOURCES.rglob("*.cpp")
              if not path.is_relative_to(SOURCES / "sim")
              for name in re.findall(r"\boffer(?:_each)?\(\s*(\w+),",
                                     path.read_text())}
    offers.discard("name")  # the parameter of a function that offers others
    equal(offers, {constant for constant, _ in OFFERED.values()}, "the offers")
    equal(set(OFFERED), {*EXPECTATIONS, *FOR_SERVERS, *FOR_FEDERATION},
          "the actors")
    wire_types = (SOURCES / "messages/type_table.hpp").read_text()
    for actor, messages in EXPECTATIONS.items():
        equal(set(messages), messages_of(OFFERED[actor][1]), actor)
        for message, samples in messages.items():
            if samples is LOCAL:
                check(f"<{message.split()[-1]}>" not in wire_types,
                      f"{message} cannot cross the wire")


def start_sites(binary, home, tls):
    with contextlib.chdir(home / "tls"):
        run(binary, "tls", "cert", "create", "-server", "-dc=dc2").ok()
    settings = {**tls["server"], "primary_datacenter": "dc1",
                "connect": {"enabled": True},
                "auto_config": {"authorization": {"enabled": True, "static": {
                    "jwt_validation_pub_keys": [
                        Issuer(home, "intro").public_pem()]}}},
                "auto_encrypt": {"allow_tls": True}}
    alone = "-server", "-bootstrap-expect=1"
    primary = start_with_acls(binary, *alone, "-node=east",
                              data_dir=home / "east", **settings)
    stem = home / "tls/dc2-server-consul-0"
    settings.update(
        cert_file=f"{stem}.pem", key_file=f"{stem}-key.pem",
        acl={**acl_settings(replication=ROOT), "token_ttl": "1s",
             "enable_token_replication": True})
    secondary = Client(
        Node(binary, *alone, "-node=west", "-datacenter=dc2",
             f"-retry-join-wan={primary.node.address}", config=settings,
             data_dir=home / "west").start(), ROOT)
    for root in primary, secondary:
        until("a CA that signs", lambda root=root: root.http(
            "GET", "/v1/agent/connect/ca/leaf/web").status == 200)
    return Site(primary, "dc1"), Site(secondary, "dc2")


def walk(site, tls, kind, token):
    with contextlib.closing(Link(site.root.node, tls)) as link:
        for actor, messages in EXPECTATIONS.items():
            for message, samples in messages.items():
                for sample, served_for in samples:
                    values, is_served = sample(site, token)
                    response = link.request(actor, values)
                    subject = f"{site.datacenter} {actor} <{message}> {kind}"
                    check(response is not None,
                          f"{subject}: {link.last_frame!r}")
                    equal(is_served(response), kind in served_for,
                          f"{subject}: {response!r}")


def until_unknown(sites, client):
    for site in sites:
        until("the token is gone", lambda site=site: "ACL not found" in
              client.at(site.root.node).http("GET", "/v1/kv/x").text, 90, 0.5)


@test("a server authorizes every message of a member by its token")
def _(binary, home):
    tls = certificates(binary, home / "tls")
    sites = start_sites(binary, home, tls)
    root = sites[0].root

    def rules(prefix, policy):
        return "".join(grant(f"{resource}_prefix", prefix, policy)
                       for resource in ("node", "service", "key"))
    permitted = rules("guarded", "write")
    expired = root.with_rules(permitted, ExpirationTTL="1m")
    deleted = root.with_rules(permitted)
    tokens = {"permitted": root.with_rules(permitted).token, "no token": "",
              "read-only": root.with_rules(rules("", "read")).token,
              "narrow": root.with_rules(rules("other", "write")).token}
    for site in sites:
        for kind, token in tokens.items():
            walk(site, tls["client"], kind, token)
        for client in expired, deleted:
            walk(site, tls["client"], "permitted", client.token)
        local = site.root.with_rules(permitted, Local=True).token
        for other in sites:
            walk(other, tls["client"],
                 "permitted" if other is site else "foreign", local)
    accessor = deleted.get("/v1/acl/token/self")["AccessorID"]
    root.http("DELETE", f"/v1/acl/token/{accessor}").ok()
    for kind, client in ("deleted", deleted), ("expired", expired):
        until_unknown(sites, client)
        for site in sites:
            walk(site, tls["client"], kind, client.token)


@test("only a server's certificate reaches the actors of Raft")
def _(binary, home):
    tls = certificates(binary, home / "tls")
    secondary = start_sites(binary, home, tls)[1].root.node
    for kind in "server", "client":
        with contextlib.closing(Link(secondary, tls[kind])) as link:
            for actor, values in FOR_SERVERS.items():
                response = link.request(actor, values)
                equal(response is not None, kind == "server",
                      f"{actor} responds to a {kind}")


@test("only servers reach the actors of federation through mesh gateways")
def _(binary, home):
    tls = certificates(binary, home / "tls")
    server = Node(binary, config=tls["server"] | {
        "verify_server_hostname": False,
        "connect": {"enable_mesh_gateway_wan_federation": True}}).start()
    for kind in "server", "client":
        with contextlib.closing(Link(server, tls[kind])) as link:
            for actor, values in FOR_FEDERATION.items():
                equal(link.request(actor, values) is not None, kind == "server",
                      f"{actor} responds to a {kind}")


@test("a message that no actor knows is rejected and not logged")
def _(binary, home):
    tls = certificates(binary, home / "tls")
    server = start_sites(binary, home, tls)[0].root.node
    with contextlib.closing(Link(server, tls["client"])) as link:
        for actor in EXPECTATIONS:
            equal(link.request(actor, [atom("odd"), string("a-secret")]), None)
    check("a-secret" not in server.log(), "the log lacks the message")


if __name__ == "__main__":
    main()
