#!/usr/bin/env python3
"""`praetor doctor`: each test causes trouble and finds it named. The unit test
of its rules covers trouble that takes long to cause, such as slow disks."""

import contextlib
import json
import resource
import signal

from cluster import Cluster, certificates
from journal_tokens import ROOT, Token, serving
from node import check, contains, equal, main, Node, run, test, until

RULES = {"acl": {"enabled": True, "default_policy": "deny",
                 "tokens": {"master": "root"}}}


def findings(node, *args):
    """Returns the exit code, and each finding as "level check: what"."""
    got = node.cli("doctor", "-format=json", *args)
    equal(got.err, "", "errors of the doctor")
    # What this machine's own disk is like is no matter of these tests.
    return got.code, [f"{one['Level']} {one['Check']}: {one['What']}"
                      for one in json.loads(got.out)
                      if not one["Check"].startswith("disk")]


def until_found(node, wanted, *args):
    def found():
        code, all = findings(node, *args)
        return [one for one in all if wanted in one] and (code, all)
    return until(f"the doctor says {wanted!r}", found)


@test("a lost server and its failed members are named, also by a client agent")
def lost_server(binary, home):
    backups = home / "backups"
    backups.mkdir()
    all = Cluster(binary, home, config={
        "snapshot": {"path": str(backups)},
        "autopilot": {"cleanup_dead_servers": False}})
    client = Node(binary, "-node=client", f"-retry-join={all.nodes[0].address}",
                  data_dir=home / "client").start()
    until("nothing is wrong", lambda: findings(client)[1] == [])
    lost = all.others(all.leader())[0]
    lost.kill()
    name = f"s{all.nodes.index(lost)}"
    until("gossip confirms the failure",
          lambda: "failed" in client.cli("members").out)
    code, said = until_found(
        client, f"error quorum: Unhealthy servers: {name}. If one more server "
        f"fails, the cluster loses quorum. Server {name} does not respond")
    equal(code, 2, "exit code")
    contains(said, f"warning members: Failed members: {name}.")
    contains(str(said), f"servers: Server {lost.address}:8300 does not respond")
    causes = {finding["Check"]: finding.get("Cause")
              for finding in client.get("/v1/agent/doctor")}
    equal((causes["quorum"], causes["members"]), (None, "quorum"))
    check("Failed members" not in client.cli("doctor").out, "a duplicate")
    last, other = all.others(lost)
    other.kill()
    until_found(last, "error quorum: The cluster has no leader")
    until("gossip confirms the failures",
          lambda: "praetor recover" in last.cli("doctor", seconds=60).out)
    advice = last.cli("doctor", seconds=60).out
    contains(advice, "copy their data directories")
    check("force-leave NODE" not in advice, advice)
    last.kill()
    until_found(client, "error rpc: This agent cannot reach the servers")


@test("limits nearly reached, certificates about to end and missing backups")
def limits(binary, home):
    with contextlib.chdir(home):
        run(binary, "tls", "ca", "create").ok()
        run(binary, "tls", "cert", "create", "-server", "-days=3").ok()
    stem = home / "dc1-server-consul-0"
    node = Node(binary, "-node=one",
                limits=[(resource.RLIMIT_NOFILE, 128)], config={
                    "limits": {"http_max_conns_per_client": 0},
                    "ca_file": str(home / "consul-agent-ca.pem"),
                    "cert_file": f"{stem}.pem",
                    "key_file": f"{stem}-key.pem"}).start()
    _, said = until_found(node, "The TLS certificate of one expires in 2 days.")
    contains(said, "warning backups: Scheduled backups are not configured.")
    held = [node.connect() for _ in range(128 - node.open_files() - 8)]
    until_found(node, "descriptors: Open files on one: ")
    for one in held:
        one.close()


@test("with access control on, the doctor says what it may not see")
def access(binary, home):
    node = Node(binary, "-server", "-bootstrap-expect=1", "-node=one",
                config=RULES, data_dir=home).start()
    _, said = findings(node)
    check(any(one.startswith("warning access: Failed to read") for one in said),
          f"{said}")
    # Its agent has no token, so its record stays out of the catalogue.
    until_found(node, "warning acl: ACLs block ", "-token=root")


def until_resolved(node, text, *args):
    until(f"the doctor no longer says {text!r}",
          lambda: text not in str(findings(node, *args)[1]))


@test("a crashed server is named after autopilot has removed it", extended=True)
def removed_server(binary, home):
    cluster = Cluster(binary, home, size=4)
    leader = cluster.leader()
    crashed = cluster.others(leader)[0]
    name = f"s{cluster.nodes.index(crashed)}"
    crashed.kill()
    until_found(leader, "warning servers: Servers that failed and were "
                        f"removed from the cluster: {name}.")
    leader.cli("force-leave", "-prune", name).ok()
    until_resolved(leader, "were removed")


@test("a client's blocked sync and a name conflict are named until resolved")
def client_incidents(binary, home):
    server = serving(Node(binary, "-server", "-bootstrap", "-node=one",
                          config=RULES, data_dir=home / "server"))

    def client(directory):
        node = Node(binary, f"-retry-join={server.address}",
                    data_dir=home / directory, config={
                        "node_name": "web", "acl": {"enabled": True},
                        "node_meta": {"rack": "1"}})
        node.launch()
        return node

    first = client("first")
    blocked = "warning acl: ACLs block registrations on web "
    until_found(server, blocked, "-token=root")
    first.put("/v1/agent/token/agent", {"Token": "root"}, headers=ROOT)
    until_resolved(server, blocked, "-token=root")

    second = client("second")
    addresses = sorted(f"{node.address}:8301" for node in (first, second))
    until_found(server, "error node-names: Node name conflict: web is used by "
                f"the agents at {', '.join(addresses)}.", "-token=root")
    second.kill()
    second.flags = [*second.flags, "-node=web2"]
    second.launch()
    until_resolved(server, "node-names", "-token=root")


@test("a starting server does not mistake its missing ACLs for a denial")
def starting_server(binary, home):
    config = {"acl": {**RULES["acl"],
                      "tokens": {"master": "root", "agent": "root"}},
              "service": {"name": "web", "token": "root"}}
    cluster = Cluster(binary, home, config=config)
    leader = cluster.leader()
    until("all servers have synced", lambda: leader.http(
        "GET", "/v1/catalog/service/web", headers=ROOT).text.count(
            "ServiceID") == 3)
    token = Token(leader, 'service "db" { policy = "write" }')
    leader.define("db", {"service": {
        "name": "db", "token": token.header["X-Consul-Token"]}})
    leader.restart()
    leader.until_log("Synced service: service=db")
    for node in cluster.nodes:
        check("Sync blocked" not in node.log(), node.log())


@test("a client with a rejected certificate is seen from both sides",
      extended=True)
def rejected_client(binary, home):
    ours, theirs = (certificates(binary, home / name) for name in "ab")
    acl = {"acl": {**RULES["acl"], "tokens": {
        "master": "root", "agent": "root", "agent_recovery": "rescue"}},
        "performance": {"rpc_hold_timeout": "1s"}}
    server = serving(Node(binary, "-server", "-bootstrap", "-node=one",
                          config=ours["server"] | acl, data_dir=home / "one"))
    foreign = theirs["client"] | {"ca_file": ours["client"]["ca_file"]}
    client = Node(binary, "-node=web", f"-retry-join={server.address}",
                  config=foreign | acl, data_dir=home / "web").launch()
    _, said = until_found(server, "error rpc: ", "-token=root")
    contains(said[0], "on web: ")
    contains(said[0], "unknown ca")
    output = client.cli("doctor", "-token=root").out
    contains(output, "unknown ca")
    check(output.count("Failed to read") <= 1, output)
    check("praetor recover" not in output and "no leader" not in output, output)
    jobs = client.get("/v1/agent/jobs?token=rescue")["Jobs"]
    check(any(job["Name"] == "rpc" and job["FailingSince"] for job in jobs),
          f"{jobs}")
    limited = Token(server, 'operator = "read" node "web" { policy = "read" }')
    fleet = server.get("/v1/operator/agents", headers=limited.header)
    equal((fleet["Problems"], fleet["FilteredByACLs"]), ([], True))
    client.define("settings", ours["client"] | acl)
    client.send(signal.SIGHUP)
    until_resolved(server, "error rpc: ", "-token=root")


@test("an agent of an earlier release is examined", extended=True)
def released_client(binary, home, released):
    server = Node(binary).start()
    Node(released, "-node=old", f"-retry-join={server.address}",
         data_dir=home).start()
    until("the report of the older agent", lambda: not any(
        "unexamined" in finding for finding in findings(server)[1]))
    equal(len(server.get("/v1/agent/members")), 2, "examined agents")


@test("a running server whose data directory is gone is reported")
def missing_data_directory(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home / "s").start()
    (home / "s").rename(home / "moved")
    until("the finding", lambda: "statvfs" in node.cli("doctor").out)
    (home / "moved").rename(home / "s")
    until("no finding", lambda: "statvfs" not in node.cli("doctor").out)


main()
