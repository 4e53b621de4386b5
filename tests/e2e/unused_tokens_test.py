#!/usr/bin/env python3
"""The saved answers of tokens that have not been used since a restart, when
the agent does not know their secrets."""

import contextlib
import re
import zlib

from acl_setup import AS_ROOT, create
from node import equal, main, test, until
from outage_setup import (
    ACL,
    ADDRESS,
    DB,
    ROOT,
    relaunch,
    start_client,
    start_server,
    status,
)

ALL_NODES = 'node_prefix "" { policy = "read" } '
ONLY_DB = 'service "db" { policy = "read" } '
NEW_ADDRESS = "127.9.0.2"
PATHS = (f"{DB}?stale", f"{DB}?stale&passing", "/v1/catalog/service/db?stale",
         "/v1/catalog/node/db1?stale")


def token_with(server, name, rules):
    create(server, "policy", Name=name, Rules=rules)
    token = create(server, "token", Policies=[{"Name": name}])
    return token["AccessorID"], {"X-Consul-Token": token["SecretID"]}


def restart(node):
    node.stop()
    relaunch(node)


def start(binary, home, **config):
    server = start_server(binary, home, **config)
    return server, start_client(binary, home, server, **config)


def read_all(node, token, paths=PATHS):
    return [node.get(path, headers=token) for path in paths]


def is_saved(home, text):
    """A request would reveal the token's secret, so this reads the file."""
    content = (home / "worker/last-answers").read_bytes()
    parts = [content]
    for header in re.finditer(b"\x78", content):
        with contextlib.suppress(zlib.error):
            parts.append(
                zlib.decompressobj().decompress(content[header.start():]))
    return any(text.encode() in part for part in parts)


def move_instance(server, address=NEW_ADDRESS):
    server.put("/v1/catalog/register", {"Node": "db1", "Address": address},
               headers=AS_ROOT)


def until_refreshed(home, old=ADDRESS, new=NEW_ADDRESS):
    until(f"the copies have {new} instead of {old}",
          lambda: is_saved(home, new) and not is_saved(home, old), seconds=60)


def see_by_dns(client, address=NEW_ADDRESS):
    """The older copies can then no longer answer, and are refreshed at once."""
    for name in "db.service.consul", "db1.node.consul":
        until(f"DNS has {address}",
              lambda name=name: address in client.dns(name).data("A"))


def restart_with_copies(client, home, *tokens):
    for token in tokens:
        read_all(client, token)
    client.stop()
    equal(is_saved(home, ADDRESS), True)
    equal("no server responds" in client.log().split("Caught: signal")[-1],
          False)
    relaunch(client)


def check_change_outlasts(server, client, home, app):
    """The token gets a change that its host saw before the server died."""
    move_instance(server)
    see_by_dns(client)
    until_refreshed(home)
    wanted = read_all(server, app)
    server.kill()
    equal(read_all(client, app), wanted)


@test("each unused token gets a change, with its own permissions")
def own_permissions(binary, home):
    server, client = start(binary, home, acl=ACL)
    server.put("/v1/catalog/register", {
        "Node": "db2", "Address": "127.9.0.3", "Service": {"Service": "db"}},
        headers=AS_ROOT)
    _, app = token_with(server, "app", ALL_NODES + ONLY_DB)
    _, one_node = token_with(server, "one-node",
                             ONLY_DB + 'node "db1" { policy = "read" }')
    accessor, deleted = token_with(server, "deleted", ALL_NODES + ONLY_DB)
    restart_with_copies(client, home, app, one_node, deleted)
    server.http("DELETE", f"/v1/acl/token/{accessor}", headers=AS_ROOT).ok()
    move_instance(server)
    see_by_dns(client)
    until_refreshed(home)
    wanted = [read_all(server, token) for token in (app, one_node)]
    equal([len(responses[0]) for responses in wanted], [2, 1])
    server.kill()
    for _ in range(2):
        equal([read_all(client, token) for token in (app, one_node)], wanted)
        for token in deleted, {}:
            equal(status(client, PATHS[0], token), 500)
        restart(client)


@test("it follows a restart of the server, a new policy and a restore")
def later_events(binary, home):
    server, client = start(binary, home, acl=ACL)
    accessor, app = token_with(server, "app", ALL_NODES + ONLY_DB)
    restart_with_copies(client, home, app)
    restart(server)
    until("the server leads",
          lambda: status(server, "/v1/catalog/nodes", AS_ROOT) == 200)
    create(server, "policy", Name="only-nodes", Rules=ALL_NODES)
    server.put(f"/v1/acl/token/{accessor}",
               {"Policies": [{"Name": "only-nodes"}]}, headers=AS_ROOT)
    move_instance(server)
    see_by_dns(client)
    until_refreshed(home)
    archive = server.http("GET", "/v1/snapshot", headers=AS_ROOT).ok().body
    move_instance(server, ADDRESS)
    see_by_dns(client, ADDRESS)
    until_refreshed(home, NEW_ADDRESS, ADDRESS)
    server.http("PUT", "/v1/snapshot", archive, headers=AS_ROOT).ok()
    see_by_dns(client)
    until_refreshed(home)
    server.kill()
    node = client.get(PATHS[-1], headers=app)
    equal((node["Node"]["Address"], node["Services"]), (NEW_ADDRESS, {}))


@test("without a DNS token, another reader of the service is the witness")
def other_witness(binary, home):
    acl = {**ACL, "tokens": {"initial_management": ROOT, "agent": ROOT}}
    server, client = start(binary, home, acl=acl)
    _, app = token_with(server, "app", ALL_NODES + ONLY_DB)
    _, witness = token_with(server, "witness", ALL_NODES + ONLY_DB
                            + 'service "web" { policy = "read" }')
    read_all(client, app, PATHS[:3])
    restart(client)
    move_instance(server)
    until("the agent has a server",
          lambda: status(client, PATHS[0], witness) == 200)
    until_refreshed(home)
    wanted = read_all(server, app, PATHS[:3])
    server.kill()
    equal(read_all(client, app, PATHS[:3]), wanted)


@test("a reader without permissions does not end an unused token's copies")
def no_witness(binary, home):
    acl = {**ACL, "tokens": {"initial_management": ROOT, "agent": ROOT}}
    server, client = start(binary, home, acl=acl)
    _, app = token_with(server, "app", ALL_NODES + ONLY_DB)
    paths = (*PATHS[:3], f"{DB}?cached")
    wanted = read_all(client, app, paths)
    restart(client)
    move_instance(server)
    until("the agent has a server", lambda: status(client, PATHS[0]) == 200)
    equal(client.dns("db.service.consul").data("A"), [])
    saved = (home / "worker/last-answers").read_bytes()
    until("the agent saves the empty results",
          lambda: (home / "worker/last-answers").read_bytes() != saved,
          seconds=60)
    server.kill()
    for _ in range(2):
        equal(read_all(client, app, paths), wanted)
        restart(client)


@test("a change that only a token with other rules has seen causes no error")
def other_rules(binary, home):
    acl = {**ACL, "tokens": {"initial_management": ROOT, "agent": ROOT}}
    server, client = start(binary, home, acl=acl)
    _, app = token_with(server, "app", ALL_NODES + ONLY_DB)
    old = read_all(client, app, PATHS[:1])
    move_instance(server)
    new = read_all(client, AS_ROOT, PATHS[:1])
    server.kill()  # usually before the other copy is refreshed
    equal(read_all(client, app, PATHS[:1]) in (old, new), True)


@test("a DNS token that is set after the restart is a witness")
def late_dns_token(binary, home):
    acl = {**ACL, "tokens": {"initial_management": ROOT, "agent": ROOT}}
    server, client = start(binary, home, acl=acl)
    _, app = token_with(server, "app", ALL_NODES + ONLY_DB)
    restart_with_copies(client, home, app)
    move_instance(server)
    until("the agent accepts the token", lambda: client.http(
        "PUT", "/v1/agent/token/dns", {"Token": ROOT},
        headers=AS_ROOT).status == 200)
    until_refreshed(home)
    wanted = read_all(server, app)
    server.kill()
    equal(read_all(client, app), wanted)


@test("without ACLs, the copies of every token stay current")
def no_acls(binary, home):
    server, client = start(binary, home)
    app = {"X-Consul-Token": "ignored"}
    restart_with_copies(client, home, app)
    check_change_outlasts(server, client, home, app)


@test("a token that is unused since an upgrade gets a change", extended=True)
def upgrade(binary, home, released):
    server = start_server(released, home, acl=ACL)
    client = start_client(released, home, server, acl=ACL)
    _, app = token_with(server, "app", ALL_NODES + ONLY_DB)
    read_all(client, app)
    client.dns("db.service.consul")
    client.stop()
    equal(is_saved(home, ADDRESS), True)
    server.binary = client.binary = binary
    server.restart()
    relaunch(client)
    check_change_outlasts(server, client, home, app)


if __name__ == "__main__":
    main()
