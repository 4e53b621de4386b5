#!/usr/bin/env python3
"""Servers authorize what client agents do on their own behalf, and an upgraded
cluster starts to once all members can."""

import json

from advisories import ROOT, Client, acl_settings, grant, start_with_acls
from node import (
    Node,
    check,
    contains,
    equal,
    main,
    run,
    test,
    until,
)

ALONE = "-server", "-bootstrap-expect=1"
LEDGER = {"service": {"name": "ledger", "port": 83}}


def join(binary, home, root, name, config=None, *flags):
    node = Node(binary, f"-node={name}", f"-retry-join={root.node.address}",
                *flags, config=config, data_dir=home / name).start()
    until(f"{name} in the catalog",
          lambda: root.get(f"/v1/catalog/node/{name}"))
    return node


def instances(root, service):
    return [entry["Node"]
            for entry in root.get(f"/v1/catalog/service/{service}")]


def events(root):
    return [event["Name"] for event in root.get("/v1/event/list")]


def mode_of(root):
    return root.get("/v1/agent/self")["Member"]["Tags"].get("agent_tokens")


def until_mode(root, mode):
    until(f"agent tokens are {mode}", lambda: mode_of(root) == mode)


def until_ledger_is_rejected(agent):
    agent.until_log("Sync blocked by ACLs: service: service=ledger")


def acl_warnings(binary, root):
    report = run(binary, "doctor", "-format=json", f"-token={ROOT}",
                 f"-http-addr={root.node.address}:8500")
    return " ".join(finding["What"] + " " + finding["Advice"]
                    for finding in json.loads(report.out)
                    if (finding["Check"], finding["Level"])
                    == ("acl", "warning"))


@test("an agent without an acl block gets only what its tokens permit")
def _(binary, home):
    root = start_with_acls(binary, *ALONE, data_dir=home / "server")
    guest = join(binary, home, root, "guest", LEDGER)
    guest.until_log("Sync blocked by ACLs: service: service=ledger")
    equal(instances(root, "ledger"), [], "the instances of ledger")
    anonymous = Client(guest)
    anonymous.check_denied("PUT", "/v1/event/fire/deploy")
    anonymous.check_denied("PUT", "/v1/agent/force-leave/guest")

    shop = root.with_rules(grant("service", "shop") + grant("event", "shop"))
    shop = shop.at(guest)
    shop.put("/v1/agent/service/register", {"Name": "shop"})
    equal(instances(root, "shop"), ["guest"], "the instances of shop")
    shop.put("/v1/agent/service/deregister/shop")
    equal(instances(root, "shop"), [], "the instances of shop")
    shop.put("/v1/event/fire/shop")
    for agent in root, anonymous:
        until("the event", lambda agent=agent: events(agent) == ["shop"])

    def doctor():
        return root.node.cli("doctor", f"-token={ROOT}").out

    contains(doctor(), "ACLs are disabled on guest")
    guest.stop()
    until("doctor ignores a member that has left",
          lambda: "guest" not in doctor())


@test("an agent cannot remove what its token may not write")
def _(binary, home):
    root = start_with_acls(binary, *ALONE, data_dir=home / "server")
    root.put("/v1/catalog/register", {
        "Node": "guest", "Address": "127.0.0.9",
        "Service": {"Service": "ledger"}})
    reader = root.with_rules(grant("node_prefix", "", "read")
                             + grant("service_prefix", "", "read"))
    guest = join(binary, home, root, "guest",
                 {"acl": {"tokens": {"default": reader.token}}})
    guest.until_log("Sync blocked by ACLs: service deregistration")
    equal(instances(root, "ledger"), ["guest"], "the instances of ledger")


@test("the agent token removes a service whose own token is gone")
def _(binary, home):
    root = start_with_acls(binary, *ALONE, data_dir=home / "server")
    agent_token = root.with_rules(grant("node", "guest")
                                  + grant("service_prefix", "", "read")).token
    guest = join(binary, home, root, "guest",
                 {"acl": acl_settings(agent=agent_token)})
    for agent in root.node, guest:
        shop = root.with_rules(grant("service", "shop")).at(agent)
        shop.put("/v1/agent/service/register", {"Name": "shop"})
        equal(len(instances(root, "shop")), 1, "the instances of shop")
        accessor = shop.get("/v1/acl/token/self")["AccessorID"]
        root.http("DELETE", f"/v1/acl/token/{accessor}").ok()
        root.at(agent).put("/v1/agent/service/deregister/shop")
        equal(instances(root, "shop"), [], "the instances of shop")


@test("a member does not replace an external node by taking its ID")
def _(binary, home):
    root = start_with_acls(binary, *ALONE, data_dir=home / "server")
    node_id = "30000000-0000-4000-8000-000000000003"
    root.put("/v1/catalog/register", {
        "ID": node_id, "Node": "database", "Address": "127.0.0.9",
        "Service": {"Service": "ledger"}})
    join(binary, home, root, "guest", None, f"-node-id={node_id}")
    equal(instances(root, "ledger"), ["database"], "the instances of ledger")


@test("the receiving agent limits values, and the server other bodies")
def _(binary, home):
    root = start_with_acls(binary, *ALONE, data_dir=home / "server")
    limits = {"kv_max_value_size": 4 << 20}
    guest = root.at(join(binary, home, root, "guest", {"limits": limits}))
    large = "x" * (1 << 20)
    txn = [{"KV": {"Verb": "set", "Key": "large", "Value": large}}]
    for path, body in (("/v1/kv/large", large), ("/v1/txn", txn)):
        equal(guest.http("PUT", path, body).status, 200, path)
        equal(root.http("PUT", path, body).status, 413, path)
    equal(guest.node.http("PUT", "/v1/txn", txn).status, 413, "without a token")
    equal(guest.node.http("PUT", "/v1/txn?dc=dc2&token=unknown", txn).status,
          413, "with an unknown token")
    equal(guest.http("PUT", "/v1/catalog/register", {
        "Node": "a", "Address": "::1",
        "Check": {"Name": "a", "Output": large}}).status, 413, "a registration")


@test("a new cluster never trusts an agent of an earlier release",
      extended=True)
def _(binary, home, released):
    root = start_with_acls(binary, *ALONE, data_dir=home / "server")
    until_mode(root, "required")
    guest = join(released, home, root, "guest", LEDGER)
    until_ledger_is_rejected(guest)
    Client(guest).check_denied("PUT", "/v1/event/fire/deploy")
    equal((instances(root, "ledger"), events(root)), ([], []), "the effects")
    root.node.restart()
    equal(mode_of(root), "required", "the mode after a restart")


@test("an upgraded cluster requires tokens at every step",
      extended=True)
def _(binary, home, released):
    root = start_with_acls(released, *ALONE, "-node=server",
                           data_dir=home / "server")
    snapshot = root.http("GET", "/v1/snapshot").ok().body
    settings = {"acl": acl_settings()}
    first, last = (join(released, home, root, name, settings)
                   for name in ("first", "last"))

    def upgrade(node):
        node.binary = binary
        node.restart()

    def register(node, service):
        root.at(node).put("/v1/agent/service/register", {"Name": service})
        until(f"an instance of {service}", lambda: instances(root, service))

    upgrade(first)
    register(first, "new-agent-old-server")
    upgrade(root.node)
    # The server may have been killed before it had saved its member list.
    root.put(f"/v1/agent/join/{first.address}")
    until("three members", lambda: len(root.get("/v1/agent/members")) == 3)
    register(last, "old-agent-new-server")
    equal(mode_of(root), "required", "the mode beside a released agent")

    added = root.at(join(binary, home, root, "added", settings, "-server"))
    until_mode(added, "required")
    upgrade(last)
    for server in root, added:
        until_mode(server, "required")
    until("no warning", lambda: not acl_warnings(binary, root))

    root.put("/v1/snapshot", snapshot)
    guest = join(released, home, root, "guest", LEDGER)
    until_ledger_is_rejected(guest)
    root.node.restart()
    equal(mode_of(root), "required", "the mode after a restart")
    check(not instances(root, "ledger"), "the guest has registered nothing")


if __name__ == "__main__":
    main()
