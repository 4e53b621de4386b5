#!/usr/bin/env python3
"""Reads of imported services with ?peer=."""

from concurrent.futures import ThreadPoolExecutor

from node import check, contains, equal, main, test, until
from peered import peered

HEALTH = "/v1/health/service/web?peer=east"
RECORD_PATHS = [
    "/v1/catalog/nodes", "/v1/catalog/node/host", "/v1/catalog/service/web",
    "/v1/catalog/node-services/host", "/v1/health/service/web",
    "/v1/health/node/host", "/v1/health/checks/web", "/v1/health/state/any",
    "/v1/internal/ui/nodes", "/v1/internal/ui/node/host",
    "/v1/internal/ui/services", "/v1/changes"]
IMPORTED = '"PeerName":"east"'


def ports(entries):
    return [entry["Service"]["Port"] for entry in entries]


def index_of(side, path):
    return side.http("GET", path).ok().index


def check_separation(west, client):
    for path in RECORD_PATHS:
        imported = west.http("GET", f"{path}?peer=east", via=client).ok()
        contains(imported.text, IMPORTED)
        check("local-tag" not in imported.text, path)
        equal(imported.headers["X-Praetor-Peer-State"], "ACTIVE", path)
        for query in "", "?peer=north":
            check(IMPORTED not in west.http("GET", path + query).text, path)
    equal(west.get("/v1/catalog/services?peer=east"), {"web": []})
    [entry] = west.get(HEALTH + "&filter=Service.PeerName==east")
    for record in entry["Node"], entry["Service"], entry["Checks"][0]:
        equal(record["PeerName"], "east")
    equal([change["Kind"]
           for change in west.get("/v1/changes?peer=east&snapshot")],
          ["node", "service", "check"])
    west.put("/v1/catalog/deregister", {"Node": "host"})
    equal(ports(west.get(HEALTH)), [80])


def check_acls(west):
    for name, rules, is_visible in [
            ("by-name", 'service "web" { policy = "read" }\n'
                        'node "host" { policy = "read" }', False),
            ("all", 'service_prefix "" { policy = "read" }\n'
                    'node_prefix "" { policy = "read" }', True),
            ("writer", 'service "other" { policy = "write" }', True)]:
        token = west.create_token(name, rules)
        for path in RECORD_PATHS:
            response = west.http("GET", f"{path}?peer=east", token=token)
            equal(IMPORTED in response.text, is_visible, f"{name}: {path}")
            equal("X-Praetor-Peer-State" in response.headers, is_visible, path)
        services = west.get("/v1/catalog/services?peer=east", token=token)
        equal("web" in services, is_visible, name)


def check_updates(east, west, client):
    equal(ports(west.get(HEALTH + "&cached", via=client)), [80])
    index = index_of(west, HEALTH + "&delta")
    with ThreadPoolExecutor() as pool:
        blocked, delta, changes = [
            pool.submit(west.get, path, via=client) for path in (
                f"{HEALTH}&index={index}", f"{HEALTH}&index={index}&delta",
                f"/v1/changes?peer=east&kind=service&since={index}&wait=1m")]
        west.register("web", node="local-host")
        east.register("web", node="second", Port=81)
        equal(ports(blocked.result()), [80, 81])
        equal(ports(delta.result()["Changed"]), [81])
        equal(delta.result()["Removed"], [])
        equal([change["Name"] for change in changes.result()], ["second/web"])
    contains(west.cli("changes", "-peer=east").out, "second/web")
    until("the agent's cache follows",
          lambda: ports(west.get(HEALTH + "&cached", via=client)) == [80, 81])


def check_outage(east, west, client):
    east.nodes[0].kill()
    until("the agent's cache shows the age of the data",
          lambda: "X-Praetor-Peer-Last-Contact"
          in west.http("GET", HEALTH + "&cached", via=client).headers)
    entries = west.get(HEALTH)
    equal(ports(entries), [80, 81])
    backup = west.http("GET", "/v1/snapshot").ok().body
    for_consul = west.http("GET", "/v1/snapshot?format=consul").ok()
    contains(for_consul.headers["X-Praetor-Left-Out"], "peerings (1)")
    index = index_of(west, HEALTH)
    west.http("DELETE", "/v1/peering/east").ok()
    equal(west.get(f"{HEALTH}&index={index}"), [])
    changes = west.get(f"/v1/changes?peer=east&kind=service&since={index}")
    equal([change["Action"] for change in changes], ["delete", "delete"])
    west.put("/v1/snapshot", backup)
    west.nodes[0].kill()
    west.nodes[0].start()
    until("the restarted server has a leader", west.can_peer)
    equal(west.get(HEALTH), entries)


@test("imported services are separate from local ones, filtered by ACLs, "
      "watchable, and readable after an outage, a restore and a restart")
def imported_services(binary, home):
    east, west = peered(binary, home, acl=True)
    client = west.add_client()
    east.register("web")
    east.export(west, "web")
    west.register("web", Tags=["local-tag"])
    west.until_imported(east, "web")
    until("the client agent has a server",
          lambda: west.http("GET", HEALTH, via=client).status == 200)
    check_separation(west, client)
    check_acls(west)
    check_updates(east, west, client)
    check_outage(east, west, client)


if __name__ == "__main__":
    main()
