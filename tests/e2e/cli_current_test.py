#!/usr/bin/env python3
"""Commands and flags that Consul added after 1.8 work, or are rejected with the
reason."""

import contextlib
import json

from cluster import Cluster
from node import Node, check, contains, equal, main, run, test, text64, until
from proxies import define


def words_of(result):
    return " ".join(result.ok().out.split())


@test("unsupported commands and flags are rejected with the reason")
def unsupported(binary):
    node = Node(binary).start()
    for line in ("resource read -h", "services export -consumer-partitions=a",
                 "operator utilization",
                 "connect envoy pipe-bootstrap", "connect envoy -node-name=a",
                 "debug -since 1h",
                 "debug -capture=ports", "members -partition=a",
                 "intention list -namespace a",
                 "snapshot agent -aws-s3-bucket"):
        result = node.cli(*line.split())
        equal((result.code, result.out), (1, ""), line)
        contains(result.err, " is not supported: ", line)
    node.cli("kv", "put", "-partition", "default", "a", "b").ok()
    equal(node.cli("kv", "get", "-partition=", "a").ok().out, "b\n")


@test("the intention commands handle intentions from config entries")
def intentions(binary):
    node = Node(binary).start()
    equal(node.cli("intention", "list").code, 2)
    define(node, "service-defaults", "db", Protocol="http")
    define(node, "service-intentions", "db", Sources=[
        {"Name": "web", "Action": "deny"},
        {"Name": "door", "Permissions": [
            {"Action": "allow", "HTTP": {"PathExact": "/"}}]}])
    contains(words_of(node.cli("intention", "list")), "web deny db 9")
    node.cli("intention", "create", "-replace", "web", "db").ok()
    contains(words_of(node.cli("intention", "get", "web", "db")),
             "Action: allow")
    node.cli("intention", "delete", "web", "db").ok()
    node.cli("connect", "expose", "-ingress-gateway=door", "-service=db",
             "-port=80", "-protocol=http").ok()
    equal(node.cli("intention", "match", "db").out,
          "door => db (1 permission)\n")


@test("operator raft transfer-leader works through a follower")
def transfer_leader(binary, home):
    cluster = Cluster(binary, home)
    follower, target = cluster.others(cluster.leader())
    words = ("operator", "raft", "transfer-leader")
    target_id = target.get("/v1/agent/self")["Config"]["NodeID"]
    until("the transfer", lambda: follower.cli(
        *words, f"-id={target_id}").out == "Success\n")
    until("the new leader", lambda: cluster.leader() is target)
    contains(follower.cli(*words, "-id=nobody").err, "Failed to transfer")


@test("operator usage, members -filter and force-leave -wan span datacenters")
def datacenters(binary):
    east = Node(binary, "-node=east").start()
    west = Node(binary, "-node=west", "-datacenter=dc2",
                f"-retry-join-wan={east.address}").start()
    for node in (east, west):
        node.cli("services", "register", "-name=web").ok()
    usage = ("operator", "usage", "instances")
    until("both instances", lambda: "Instances Total: 2\n" in east.cli(
        *usage, "-all-datacenters").out)
    billable = words_of(east.cli(*usage, "-billable", "-datacenter=dc2"))
    contains(billable, "Total: 1 dc2 Billable Service Instances: 1")
    check("Connect" not in billable, billable)
    check(words_of(east.cli(*usage, "-connect")).startswith(
        "Connect Services Type Service instances api-gateway 0"), "-connect")
    remote = ("members", "-wan", "-filter=Tags.dc == dc2")
    check("east" not in east.cli(*remote).ok().out, "the filter is ignored")
    west.kill()
    east.cli("force-leave", "-wan", "west.dc2").ok()


@test("snapshot inspect and decode read both snapshot formats")
def snapshots(binary, home):
    node = Node(binary, "-node=one").start()
    for key in ("app/a/1", "app/a/2", "app/b", "other"):
        node.put(f"/v1/kv/{key}", "x" * 1000)
    define(node, "proxy-defaults", "global", Config={"protocol": "http"})
    version = node.get("/v1/agent/self")["Config"]["Version"]
    for form in ("praetor", "consul"):
        node.cli("snapshot", "save", "-append-filename=status,dc,node,version",
                 f"-format={form}", home / f"{form}.snap").ok()
        path = home / f"{form}-{version}-dc1-one-leader.snap"
        inspect = ("snapshot", "inspect", "-kvdetails")
        report = json.loads(run(binary, *inspect, "-format=json",
                                "-kvfilter=app/", path).ok().out)
        counts = {row["Name"]: row["Count"] for row in report["Stats"]}
        equal((counts["KVS"], counts["ConfigEntry"]), (4, 1))
        equal(report["TotalSize"], report["Meta"]["Size"])
        equal([(row["Name"], row["Count"]) for row in report["StatsKV"]],
              [("app/a", 2), ("app/b", 1)])
        contains(words_of(run(binary, *inspect, "-kvdepth=1", path)), "app 3 3")
        lines = run(binary, "snapshot", "decode", path).ok().out.splitlines()
        records = {record["Type"]: record["Data"]
                   for record in map(json.loads, lines)}
        equal(records["SnapshotHeader"], report["Meta"])
        equal(records["KVS"]["Value"], text64("x" * 1000))
        equal(records["ConfigEntry"]["Entry"]["Config"], {"protocol": "http"})
    contains(node.cli("snapshot", "save", "-append-filename=day", path).err,
             'unknown field "day"')


@test("kv import -prefix, services register -socket and debug -capture work")
def small_flags(binary, home):
    node = Node(binary).start()
    entries = '[{"key": "a", "value": ""}, {"key": "b/", "value": ""}]'
    for prefix in ("x", "y/"):
        node.cli("kv", "import", f"-prefix={prefix}", entries).ok()
    equal(node.get("/v1/kv/?keys"), ["x/a", "x/b/", "y/a", "y/b/"])
    node.cli("services", "register", "-name=web", "-socket=web.sock").ok()
    equal(node.get("/v1/agent/service/web")["SocketPath"], "web.sock")
    node.cli("debug", "-capture=members", "-archive=false",
             f"-output={home}/debug").ok()
    contains((home / "debug/members.json").read_text(), node.address)


@test("connect ca set-config passes on -force-without-cross-signing")
def cross_signing(binary, home):
    node = Node(binary).start()
    path = "/v1/connect/ca/configuration"
    until("the CA", lambda: node.http("GET", path).status == 200)
    (home / "ca.json").write_text(json.dumps(node.get(path)))
    node.cli("connect", "ca", "set-config", f"-config-file={home}/ca.json",
             "-force-without-cross-signing").ok()
    equal(node.get(path)["ForceWithoutCrossSigning"], True)


@test("tls ca create sets the common name and the cluster ID")
def ca_names(binary, home):
    with contextlib.chdir(home):
        run(binary, "tls", "ca", "create", "-common-name=Shop CA",
            "-cluster-id=abc").ok()
        text = run("openssl", "x509", "-text", "-in", "consul-agent-ca.pem").out
    contains(text, "Shop CA\n")
    contains(text, "URI:spiffe://abc.consul\n")


@test("-token overrides a token file in the environment")
def token_precedence(binary, home):
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": "root"}}}).start()
    (home / "token").write_text("wrong")
    until("the read is allowed", lambda: run(
        binary, "operator", "usage", "instances", "-token=root",
        CONSUL_HTTP_ADDR=f"{node.address}:8500",
        CONSUL_HTTP_TOKEN_FILE=str(home / "token")).code == 0)
    contains(node.cli("operator", "usage", "instances").err, "403")


if __name__ == "__main__":
    main()
