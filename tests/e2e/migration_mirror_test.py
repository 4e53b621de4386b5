#!/usr/bin/env python3
"""The catalog mirror between a real Consul and praetor."""

import http.server
import json
import threading

from migrating import AS_ADMIN, CONSUL_TOKEN, SLOW, Migration, healthy_nodes
from node import HTTP_PORT, check, contains, equal, main, test, until

MEMBER_LEFT = 3
# Detects a killed agent quickly, but tolerates a busy machine.
QUICK_GOSSIP = {"gossip_lan": {"probe_interval": "500ms",
                               "probe_timeout": "400ms"}}


def read(agent, path):
    return agent.get(path, headers=AS_ADMIN)


def write(agent, path, body=None):
    agent.put(path, body, headers=AS_ADMIN)


def ports_on(agent, node):
    """The node's ports by service ID; None if the node is unknown."""
    found = read(agent, f"/v1/catalog/node/{node}")
    return found and {name: service["Port"]
                      for name, service in found["Services"].items()}


def checks_on(agent, node):
    return {entry["CheckID"]: entry
            for entry in read(agent, f"/v1/health/node/{node}")}


def origin_of(agent, node):
    meta = read(agent, f"/v1/catalog/node/{node}")["Node"]["Meta"] or {}
    return meta.get("praetor-mirror")


def register_external(agent, node, service, port, **fields):
    write(agent, "/v1/catalog/register",
          {"Node": node, "Address": "127.0.0.9",
           "Service": {"Service": service, "Port": port}, **fields})


def await_ports(migration, node, ports):
    for agent in (migration.consul, migration.leader()):
        until(f"{agent.address} has {ports} on {node}",
              lambda agent=agent: ports_on(agent, node) == ports)


def check_copy_is_read_only(agent, node):
    edge = f"node={node}&service-id=edge"
    for path, body in (
            (f"operator/node/maintenance?node={node}&enable=true", None),
            (f"operator/node/weights?{edge}&if-passing=2&if-warning=1", None),
            (f"operator/node/deregister?{edge}", None),
            ("catalog/register", {"Node": node, "Address": "127.0.0.9"}),
            ("catalog/deregister", {"Node": node}),
            ("txn", [{"Service": {"Verb": "delete", "Node": node,
                                  "Service": {"ID": "edge",
                                              "Service": "edge"}}}])):
        response = agent.http("PUT", f"/v1/{path}", body, headers=AS_ADMIN)
        equal(response.status, 409, path)
        contains(response.text, "runs Consul")


def check_agent_services(source, node, target):
    write(source, "/v1/agent/service/register",
          {"Name": "api", "Port": 81, "Tags": ["v1"], "Check": {"TTL": "1h"},
           "Connect": {"SidecarService": {"Proxy": {"Upstreams": [
               {"DestinationName": "web", "LocalBindPort": 9000}]}}}})
    write(source, "/v1/agent/service/register",
          {"Name": "edge", "Kind": "mesh-gateway", "Port": 8443})
    for path in ("connect/api", "service/api?tag=v1", "service/edge"):
        until(f"{path} is mirrored",
              lambda path=path: read(target, f"/v1/health/{path}"))
    equal(healthy_nodes(target, "api"), [], "healthy instances")
    write(source, "/v1/agent/check/pass/service:api")
    until("health is mirrored", lambda: healthy_nodes(target, "api") == [node])
    if origin_of(target, node) == "consul":
        check_copy_is_read_only(target, node)
    else:
        write(target, "/v1/catalog/deregister",
              {"Node": node, "ServiceID": "edge"})
    until("the copy is repaired", lambda: "edge" in ports_on(target, node))
    for service in ("api", "edge"):
        write(source, f"/v1/agent/service/deregister/{service}")
    until("removals are mirrored",
          lambda: ports_on(target, node).keys() <= {"web"})


def check_external_nodes(migration):
    consul, praetor = migration.consul, migration.leader()
    register_external(consul, "store", "sql", 1)
    await_ports(migration, "store", {"sql": 1})
    equal(origin_of(praetor, "store"), "consul")
    # Consul 1.8 rejects Interval and drops UDP.
    register_external(praetor, "store", "cache", 2, SkipNodeUpdate=True,
                      Check={"Name": "ping", "Interval": "1s",
                             "Definition": {"UDP": "127.0.0.9:1"}})
    register_external(consul, "store", "sql", 3)
    await_ports(migration, "store", {"sql": 3, "cache": 2})
    write(consul, "/v1/catalog/deregister",
          {"Node": "store", "ServiceID": "cache"})
    await_ports(migration, "store", {"sql": 3})
    contains(checks_on(praetor, "store")["ping"]["Definition"], "UDP")
    register_external(praetor, "queue", "jobs", 4)
    await_ports(migration, "queue", {"jobs": 4})
    write(consul, "/v1/catalog/deregister", {"Node": "queue"})
    await_ports(migration, "queue", None)


def register_with_other_case(consul):
    """Consul ignores the case of a check's ServiceID."""
    register_external(consul, "Mixed", "mail", 24,
                      Check={"Name": "smtp", "ServiceID": "mail"})
    register_external(consul, "Mixed", "Mail", 25)


def check_other_case(migration):
    await_ports(migration, "Mixed", {"Mail": 25})
    equal(healthy_nodes(migration.leader(), "Mail"), [], "healthy instances")
    write(migration.leader(), "/v1/catalog/deregister", {"Node": "Mixed"})
    await_ports(migration, "Mixed", None)


def check_unreadable_node(migration):
    """Consul redirects every request that has this name in its path."""
    register_external(migration.consul, "http://shop", "site", 80)
    until("the node is reported",
          lambda: "http://shop" in migration.status()["FromConsul"]["Error"])
    write(migration.consul, "/v1/catalog/deregister", {"Node": "http://shop"})
    until("the error ends",
          lambda: not migration.status()["FromConsul"]["Error"])


def check_killed_agent(migration, host):
    """The former side has a failed member, which must not affect the copy."""
    for program, side, liveness in (
            (migration.binary, migration.consul, "praetorHealth"),
            (migration.consul_binary, migration.leader(), "consulHealth")):
        host.kill()
        host.binary = program
        host.launch()
        until(f"only {liveness} remains", lambda side=side, liveness=liveness:
              list(checks_on(side, host.name)) == [liveness], SLOW)
        migration.await_host(host, side)


def check_outage(migration):
    consul, praetor = migration.consul, migration.leader()

    def is_stale():
        liveness = checks_on(praetor, "consul0")["consulHealth"]
        return "Stale" in liveness["Output"]

    contains(checks_on(consul, "s0")["praetorHealth"]["Output"], "Mirrored")
    consul.kill()
    # A new leader reconciles its members, and has no memory of the copies.
    praetor.restart()
    register_external(praetor, "late", "report", 5)
    until("the copies show their age", is_stale)
    check(migration.status()["FromConsul"]["Error"], "the status has no error")
    equal(healthy_nodes(praetor, "web"), ["host0"])
    migration.await_consul(consul.launch())
    write(consul, f"/v1/agent/join/{migration.hosts[0].address}")
    until("the copies are current", lambda: not is_stale(), SLOW)
    await_ports(migration, "late", {"report": 5})


def check_lost_catalog(migration, early_snapshot):
    consul, praetor = migration.consul, migration.leader()
    snapshot = consul.http("GET", "/v1/snapshot", headers=AS_ADMIN).ok().body
    write(consul, "/v1/snapshot", early_snapshot)
    until("the loss is reported", lambda: "lost its catalog"
          in migration.status()["FromConsul"]["Error"])
    equal(ports_on(praetor, "store"), {"sql": 3})
    write(consul, "/v1/snapshot", snapshot)
    until("the mirror resumes",
          lambda: not migration.status()["FromConsul"]["Error"])


def check_finish(migration, host):
    praetor = migration.leader()
    # An agent that leaves may register itself once more, so this one fails.
    host.kill()
    until("Consul notices the failure", lambda: read(
        migration.consul, "/v1/health/state/critical?filter=Node==host0"), SLOW)
    contains(migration.migrate("cutover").err, "host0")
    write(migration.consul, "/v1/agent/force-leave/host0")
    await_ports(migration, "host0", None)
    write(migration.consul, "/v1/session/create", {"Checks": []})
    contains(migration.migrate("cutover").err, "consul0")
    migration.migrate("cutover", "-force").ok()
    register_external(praetor, "store", "sql", 6, SkipNodeUpdate=True)
    migration.migrate("finish", "-force").ok()
    for agent, names in ((praetor, ["late", "s0", "store"]),
                         (migration.consul, ["consul0", "late", "store"])):
        equal([node["Node"] for node in read(agent, "/v1/catalog/nodes")],
              names)
        equal(ports_on(agent, "store"), {"sql": 6})
        equal(origin_of(agent, "store"), None)


@test("both sides see one catalog through changes, failures and the finish")
def one_catalog(binary, home):
    migration = Migration(binary, home, hosts=1, config=QUICK_GOSSIP)
    consul, host = migration.consul, migration.hosts[0]
    snapshot = consul.http("GET", "/v1/snapshot", headers=AS_ADMIN).ok().body
    register_with_other_case(consul)
    praetor = migration.start().leader()
    check_other_case(migration)
    check_agent_services(host, "host0", praetor)
    check_agent_services(praetor, "s0", consul)
    equal(healthy_nodes(praetor, "consul"), ["s0"])
    equal(healthy_nodes(consul, "consul"), ["consul0"])
    check_external_nodes(migration)
    check_unreadable_node(migration)
    check_lost_catalog(migration, snapshot)
    check_killed_agent(migration, host)
    check_outage(migration)
    check_finish(migration, host)


class MemberListHandler(http.server.BaseHTTPRequestHandler):
    """A Consul server whose member list gossip does not update."""

    def respond(self, status, text):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text.encode())))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        if self.path == "/v1/agent/members":
            self.respond(200, json.dumps(self.server.members))
        else:
            response = self.server.consul.http("GET", self.path, None, AS_ADMIN)
            self.respond(response.status, response.text)

    def do_PUT(self):
        if self.path == "/v1/agent/force-leave/host0?prune":
            self.server.members = []
        self.respond(200, "")


def start_mock_server(consul):
    mock = http.server.ThreadingHTTPServer(("127.0.0.1", 0), MemberListHandler)
    mock.consul = consul
    mock.members = [{**member, "Status": MEMBER_LEFT}
                    for member in read(consul, "/v1/agent/members")
                    if member["Name"] == "host0"]
    equal(len(mock.members), 1, "the number of members")
    mock.members.append(read(consul, "/v1/agent/self")["Member"])
    threading.Thread(target=mock.serve_forever, daemon=True).start()
    return mock


@test("a moved host is pruned on every reachable Consul server")
def prunes_everywhere(binary, home):
    migration = Migration(binary, home, hosts=1).start()
    stopped, running = (start_mock_server(migration.consul) for _ in range(2))
    migration.migrate("start", f"-consul-token={CONSUL_TOKEN}",
                      f"http://{migration.consul.address}:{HTTP_PORT}",
                      f"http://127.0.0.1:{stopped.server_port}",
                      f"http://127.0.0.1:{running.server_port}").ok()
    stopped.shutdown()
    stopped.server_close()
    migration.move(migration.hosts[0], binary)
    equal(running.members, [], "the members of the last server")


if __name__ == "__main__":
    main()
