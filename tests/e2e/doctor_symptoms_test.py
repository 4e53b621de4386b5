#!/usr/bin/env python3
"""`doctor` reports what applications see, what was lost, and likely mistakes
in the setup, with advice that fits the cluster."""

import contextlib
import json
import signal

from acl_setup import create, create_method
from builds import need, succeed
from cluster import Cluster
from doctor_trials import Trial, run_trials, start_lab
from enrolled import FAST, Host
from faults import enter_own_network, paused
from jwt_issuer import AS_ROOT, Issuer, start_with_acls
from node import Node, check, contains, equal, main, test, until
from secure_site import READS, ROOT, Site
from xds_stream import LISTENER, UNAUTHENTICATED, Stream


def report(node, *flags):
    """The text of doctor's findings, by check, without merged effects."""
    command = node.as_owner if isinstance(node, Host) else node.cli
    texts = {}
    for item in json.loads(command("doctor", "-format=json", *flags).out):
        if "Cause" in item:
            continue
        texts[item["Check"]] = (
            texts.get(item["Check"], "")
            + "{Level}: {What} -> {Advice}\n".format(**item))
    return texts


def finding(node, name, text, traffic=lambda: None):
    """Returns the first report in which that check has the text."""
    latest = {}

    def is_found():
        traffic()
        latest.clear()
        latest.update(report(node))
        return name in latest and text in latest[name]

    with contextlib.suppress(AssertionError):
        until(name, is_found, 120, every=0.5)
    contains(latest.get(name, ""), text, f"{name} in {latest}")
    return latest


@test("doctor agrees with a probe application under some random faults")
def trials(binary):
    # Their faults are either harmless or total, whatever the machine's load.
    run_trials(binary, (22, 26, 325))


@test("elections and expired instances are remembered, but transfers are not")
def history(binary):
    with start_lab(binary) as lab:
        trial = Trial(binary, lab, 1)
        trial.put("agent/service/register", {"Name": "db", "Check": {
            "TTL": "1s", "DeregisterCriticalServiceAfter": "1m"}})
        for _ in range(5):
            trial.attempt("wait leader; transfer; skip 20s")
        found = str(trial.warnings())
        contains(found, "db (0 of 1 remain, was on d)")
        check("elections" not in found, found)
        lab.do(*(f"{verb} {host}" for verb in ("crash", "restart")
                 for host in "abc"), "wait leader", "skip 20s")
        found = str(trial.warnings())
        check("elections" not in found, found)
        for _ in range(5):
            lab.do("wait leader", "pause leader 3s", "skip 6s")
        for host in "abc":
            lab.do(f"crash {host}", f"restart {host}", "wait leader",
                   "skip 25s")
        for host in "abc":
            contains(str(trial.warnings(host)), "unplanned leader elections")


@test("rejected requests and vanished names are reported with their client, "
      "as far as the token may read them")
def requests(binary, home):
    site = Site(binary, home, size=1)
    web = site.client("web1").start()
    full = site.client("full").override(
        limits={"http_max_conns_per_client": 5}).start()
    web.put("/v1/agent/service/register", {"Name": "shop"})
    until("DNS", lambda: web.dns("shop.service.consul").records)
    until("HTTP", lambda: site.first.get("/v1/health/service/shop"))
    web.put("/v1/agent/service/deregister/shop")
    key = "/v1/kv/payroll"
    reader = site.client("reader").start()
    reader.put(key)
    # The agent resolves this token only after its first lookup.
    payroll = {"X-Consul-Token": site.token(
        'key "payroll" { policy = "read" } agent "reader" { policy = "read" }')}
    reader.get(key, headers=payroll)
    reader.get("/v1/agent/self", headers=payroll)
    reader.http("DELETE", key).ok()
    held = []

    def traffic():
        held.extend(full.connect() for _ in range(2))
        reader.http("GET", key, headers=payroll)
        web.dns("SHOP.service.consul")
        site.first.get("/v1/health/service/shop")
        for _ in range(3):
            web.dns("never.service.consul")
            web.http("GET", key, headers={
                "X-Consul-Token": site.reader, "User-Agent": "billing"})

    finding(site.first, "lookups", "reader: a KV key", traffic)
    finding(site.first, "lookups", "server0, web1: shop", traffic)
    finding(site.first, "rejected-requests", "full: status 429", traffic)
    found = finding(site.first, "rejected-requests", "web1: status 403",
                    traffic)
    accessor = site.describe(site.reader)["AccessorID"]
    contains(str(found), f"{accessor} (billing, GET /v1/kv/{{key}})")
    for hidden in "payroll", "never", site.reader, ROOT, "lost-services":
        check(hidden not in str(found), f"{hidden} in {found}")
    equal(list(report(full)), ["rejected-requests"])
    jobs = web.http("GET", "/v1/agent/jobs", headers={
        "X-Consul-Token": site.token('agent "web1" { policy = "read" }')}).text
    contains(jobs, "status 403")
    check(accessor not in jobs and "shop" not in jobs, jobs)


@test("a waiting watch, a prefix and a prepared query report what has vanished")
def other_lookups(binary, home):
    server = Node(binary, "-node=server").start()
    client = Node(binary, "-node=app", f"-retry-join={server.address}",
                  data_dir=home / "app").start()
    server.put("/v1/agent/service/register", {"Name": "shop"})
    server.put("/v1/kv/app/a")
    query = server.http("POST", "/v1/query", {
        "Name": "q", "Service": {"Service": "shop"}}).ok().json()["ID"]
    service = "/v1/health/service/shop"

    def traffic():
        server.http("GET", "/v1/kv/app/?recurse")
        server.get(f"/v1/query/{query}/execute?pretty")

    until("the service", lambda: client.get(service))
    traffic()
    server.http("DELETE", "/v1/kv/app/a").ok()
    server.put("/v1/agent/service/deregister/shop")
    until("no service", lambda: not client.get(service))
    index = client.http("GET", service).index
    with client.connect() as watch:
        watch.sendall(f"GET {service}?index={index} HTTP/1.1\r\n"
                      "Host: localhost\r\n\r\n".encode())
        for text in "app: shop", "a KV key or prefix", "a prepared query":
            found = finding(server, "lookups", text, traffic)
    check(query not in str(found), "a query's ID is a secret")
    until("the end", lambda: "lookups" not in report(server), 120, 1)


@test("failed gRPC calls, handshakes and writes name only the client's agent")
def other_failures(binary, home):
    site = Site(binary, home, size=1)
    mesh = site.client("mesh").override(ports={"grpc": 8502}).start()
    web = site.client("web").override(ports={"https": 8501}).start()

    def traffic():
        with Stream(mesh, "deleted").subscribe(LISTENER) as stream:
            equal(stream.next(), UNAUTHENTICATED)
        with web.connect(8501) as plain:
            plain.sendall(b"GET / HTTP/1.1\r\n\r\n")
            plain.recv(100)
        equal(web.http("PUT", "/v1/session/create", {"Node": "x"}).status, 500)

    def has_text(text):
        traffic()
        return text in str(site.first.get("/v1/operator/agents"))

    for text in "gRPC calls, mostly from 127.", "forwarded requests":
        until(text, lambda text=text: has_text(text), 120, 0.5)
    finding(site.first, "rejected-requests", "web: the TLS handshake", traffic)
    found = finding(site.first, "requests", "on web: status 500", traffic)
    check("server0" not in found["requests"], found["requests"])


@test("binding rules that admit every login or name nothing are reported")
def binding_rules(binary, home):
    node = start_with_acls(binary)
    create_method(node, Issuer(home, "key"))

    def review_with(kind, name, selector=""):
        create(node, "binding-rule", AuthMethod="jobs", BindType=kind,
               BindName=name, Selector=selector)
        return report(node, f"-token={AS_ROOT['X-Consul-Token']}").get(
            "acl-setup", "")

    equal(review_with("policy", "global-management", "value.job == ops"), "")
    equal(review_with("role", "${value.job}"), "")
    contains(review_with("role", "typo"), "do not exist: typo (jobs)")
    create(node, "role", Name="admin", Policies=[{"Name": "global-management"}])
    contains(review_with("role", "admin"), "every login manage ACLs: jobs")


@test("mistakes in registrations and ACLs are shown to those who may read them")
def setup(binary, home):
    site = Site(binary, home, size=1)
    server = site.first
    site.client("web1").start()
    for service in ({"Name": "db", "Address": "127.0.0.1"},
                    {"Name": "api", "Address": "db.test:80"}):
        server.put("/v1/agent/service/register", service)
    site.token('key "app/*" { policy = "read" }')
    server.put("/v1/acl/token/00000000-0000-0000-0000-000000000002",
               {"ServiceIdentities": [{"ServiceName": "web"}]})
    server.put("/v1/agent/token/default", {"Token": ROOT})
    finding(server, "default-token-scope", "server0")
    found = finding(server, "registrations", "db on server0 (127.0.0.1)")
    contains(found["registrations"], "host name for: api on server0")
    contains(found["acl-setup"], "every caller: write")
    contains(found["acl-setup"], "not a wildcard")
    token = site.token(
        f'operator = "read" {READS} service "db" {{ policy = "deny" }}')
    limited = str(report(server, f"-token={token}"))
    contains(limited, "api on")
    check("db on" not in limited and "not a wildcard" not in limited, limited)


@test("a service that was lost with its host is reported until it returns")
def lost_service(binary, home):
    server = Node(binary, "-node=server", config=FAST).start()
    hosts = {name: Node(binary, f"-node={name}1", data_dir=home / name, config={
        **FAST, "retry_join": [server.address], "service": {"name": name}}
        ).start() for name in ("db", "old")}
    until("the services", lambda: len(server.get("/v1/catalog/services")) == 3)
    hosts["old"].cli("leave").ok()
    finding(server, "lost-services", "note: Services whose hosts have left")
    hosts["db"].kill()
    check("members" not in finding(server, "nodes", "db1"), "a duplicate")
    server.cli("force-leave", "db1").ok()
    finding(server, "lost-services", "removed in the last hour: db (0 of 1")
    server.put("/v1/agent/service/register", {
        "Name": "web", "Port": 80, "Connect": {"SidecarService": {"Proxy": {
            "Upstreams": [{"DestinationName": "db", "LocalBindPort": 9000}]}}}})
    finding(server, "lost-services", "db (called by web)")
    server.put("/v1/agent/service/register", {"Name": "db"})
    check("db" not in finding(server, "upstreams", "db")["lost-services"], "db")
    server.put("/v1/agent/service/deregister/db")
    check("db" not in report(server)["lost-services"], "an intended removal")


@test("a flapping check is reported while it passes, until it is removed")
def flapping(binary):
    node = Node(binary, "-node=one").start()
    for status in ("critical", "passing") * 5:
        node.put("/v1/catalog/register", {
            "Node": "db1", "Address": "192.0.2.1",
            "Check": {"Name": "disk", "Status": status}})
    contains(report(node)["flapping-checks"], "disk on db1")
    node.put("/v1/catalog/deregister", {"Node": "db1"})
    check("flapping-checks" not in report(node), "the check is gone")


@test("enrolled hosts get advice about enrollment")
def enrolled(binary):
    server = Host(binary, "s1").start()
    lost, revoked, client = map(server.add, ("lost", "revoked", "web"))
    until("all nodes", lambda: server.admin(
        "GET", "/v1/health/state/passing").text.count("serfHealth") == 4)
    lost.kill()
    finding(server, "members", "cluster revoke")
    server.as_owner("force-leave", "-prune", "lost").ok()
    finding(server, "enrolled-hosts", "valid credentials: lost")
    for name in "lost", "revoked":
        server.as_owner("cluster", "revoke", name).ok()
    check("enrolled-hosts" not in report(server), "revoked hosts are gone")
    equal(list(finding(revoked, "revoked", "was revoked")), ["revoked"])
    with paused(server):
        text = str(finding(client, "rpc", "cluster join"))
    check("cert_file" not in text and "gossip key" not in text, text)


@test("a secondary datacenter reports a dead primary at once")
def primary(binary):
    first = Node(binary, "-node=first").start()
    second = Node(binary, "-datacenter=dc2", f"-retry-join-wan={first.address}",
                  config={"primary_datacenter": "dc1"}).start()
    until("the federation", lambda: "primary" not in report(second))
    first.stop(signal.SIGKILL)
    contains(report(second)["primary"], "dc1 is unavailable")


@test("the host that loses packets, or drops large ones, is named")
def links(binary, home):
    need("iptables")
    enter_own_network()
    cluster = Cluster(binary, home, config={
        "autopilot": {"cleanup_dead_servers": False}})
    leader = cluster.leader()
    victim = cluster.others(leader)[0]
    name = f"s{cluster.nodes.index(victim)}"
    for symptom, match in (
            ("lost", "-p udp -m statistic --mode random --probability 0.4"),
            ("dropped", "-m length --length 1400:65535")):
        succeed("iptables", "-F")
        succeed("iptables", "-A", "INPUT", "-d", victim.address, *match.split(),
                "-j", "DROP")
        finding(leader, "links", f"are {symptom} to and from {name}.")


main()
