#!/usr/bin/env python3
"""The web UI during incidents, which are staged on real processes."""

import re
import time

from acl_setup import ACL
from browser import ENTER, check_console
from busy_clients import Token, operator, statuses
from cluster import Cluster
from jwt_issuer import start_with_acls
from node import Node, check, contains, equal, main, test, until
from proxies import Service, Sidecar, define, intend
from proxies import register as register_with_sidecar
from ui_pages import look_at, register, see, see_with, select

ROOT = {"headers": {"X-Consul-Token": "root"}}
DENY = {"ui": True, "acl": {"enabled": True, "default_policy": "deny",
                            "tokens": {"master": "root", "agent": "root"}}}


@test("lost quorum: the overview names the servers, and pages show stale data")
def lost_quorum(binary, home):
    started = time.monotonic()
    cluster = Cluster(binary, home, config=DENY)
    survivor = cluster.leader()
    lost = cluster.others(survivor)
    until("three voters", lambda: len(survivor.get("/v1/status/peers")) == 3)
    client = Node(binary, "-node=client", f"-retry-join={survivor.address}",
                  config=DENY, data_dir=home / "client").start()
    client.put("/v1/kv/limit", "twelve", **ROOT)
    until("four nodes", lambda: len(
        survivor.get("/v1/catalog/nodes", **ROOT)) == 4)
    until("the survivor has the key", lambda: survivor.http(
        "GET", "/v1/kv/limit?stale", **ROOT).status == 200)
    tab = see_with("root", survivor, "", "leader")
    tab.until_text("live", ".live")
    for server in lost:
        server.kill()
    names = ", ".join(f"s{cluster.nodes.index(server)} ({server.address}:8300)"
                      for server in lost)
    missing = f"Missing servers: {names}. A quorum needs 2 of 3"
    tab.until_text(missing, ".problem")
    equal(tab.text(".live"), "stale")
    until("the age of the data", lambda: re.search(
        r"the data is \d+ (s|min) old", tab.text(".banner")))
    headers = survivor.http("GET", "/v1/kv/limit?stale", **ROOT).headers
    check(int(headers["X-Consul-LastContact"]) / 1000
          < time.monotonic() - started, "the data is older than the cluster")
    look_at(tab, "no-quorum")
    tab.click_text("recovery steps")
    tab.until_text(missing, ".recovery")
    contains(tab.text(".recovery"), "praetor recover")
    for page, text in (
            ("services", "healthy"), ("services/consul", "instance"),
            ("nodes/s0", "Serf Health"), ("kv/limit", "twelve"),
            ("kv/?find=twelve", "1 key found"), ("changes", "twelve"),
            ("lookup?ask=consul", "Reason"), ("mesh", "No proxy is"),
            ("coordination", "No sessions"), ("config", "No configuration"),
            ("access", "global-management"), ("cluster", "4 members")):
        see(survivor, f"dc1/{page}", text).until_text("old (as of", ".banner")
    see_with("root", client, "", missing)
    see(client, "dc1/kv/limit", "twelve")
    tab.until_text("old (as of", ".banner")
    lost[0].launch()
    tab.until_text("live", ".live")
    check(not tab.has(".banner"), "the banner outlives the outage")
    check_console(tab)


@test("a dead service and a node in maintenance are named, and told apart")
def dead_service_and_maintenance(binary):
    node = Node(binary, "-node=one").start()
    register_with_sidecar(node, "web", 8081, 21001, Tags=["blue"])
    register(node, "other", "web", "passing", ID="web-2")
    with Service(node, "shop", 8080):
        node.put("/v1/agent/service/register", {"Name": "shop", "Check": {
            "TCP": f"{node.address}:8080", "Interval": "1s"}})
        tab = see(node, "", "3 of 3 services healthy")
    tab.until_text("shop has no healthy instance (0 of 1)", ".problem")
    tab.until_text("connection refused", ".problem")
    tab.press("g", "s")
    tab.until_text("0 of 1 healthy", "tbody tr")
    check(not tab.has("tbody tr:first-child .bar .passing"), "a green bar")
    equal(tab.count("tbody tr"), 3, "rows, without the sidecar")
    node.put("/v1/agent/maintenance?enable=true&reason=new+disk")
    select(tab, "status", "In maintenance")
    select(tab, "tag", "blue")
    equal(tab.path(), "/ui/dc1/services?status=maintenance&tag=blue")
    see(node, tab.path()[4:], "1 of 2 healthy\n1 in maintenance")
    equal(tab.count("tbody tr"), 1, "filtered rows")
    see(node, "", "one is in maintenance: new disk")
    check("service" not in (tab.text(".problem.critical") or ""),
          "maintenance makes services critical")
    look_at(tab, "maintenance")


@test("DNS without a token: the overview and the lookup agree with DNS")
def dns_without_token(binary):
    node = Node(binary, config=DENY).start()
    node.put("/v1/agent/service/register", {"Name": "web", "Port": 80}, **ROOT)
    tab = see_with("root", node, "", "answers NXDOMAIN for every service")
    contains(tab.text(".problems"), "praetor acl set-agent-token dns")
    see(node, "dc1/services/web", "DNS: ✕ no, because DNS uses the anonymous")
    see(node, "dc1/lookup?ask=web", "NXDOMAIN, 0 SRV records")
    tab.until_text("✓ yes\t✕ no\tDNS uses the anonymous token", "tbody")
    equal(node.dns("web.service.consul").data("A"), [])
    node.put("/v1/agent/token/dns", {"Token": "root"}, **ROOT)
    see(node, "dc1/lookup?ask=web", "✓ yes\t✓ yes")
    check_console(tab)


@test("the lookup explains a name with several tags")
def several_tags(binary):
    node = Node(binary).start()
    for role in ("primary", "replica"):
        node.put("/v1/agent/service/register",
                 {"ID": role, "Name": "db", "Tags": [role, "v1.2"]})
    tab = see(node, "dc1/lookup?ask=primary.v1.2.db.service.consul",
              "set dns_config.multiple_tags")
    node.define("dns", {
        "dns_config": {"multiple_tags": True, "weighted_order": True}})
    node.cli("reload").ok()
    see(node, "dc1/lookup?ask=v1.2.primary.db.service.consul",
        "in proportion to the weights")
    tab.until_text("primary\t✓ yes\t✓ yes", "tbody")
    tab.until_text("replica\t✕ no\t✕ no\tit lacks one of the tags", "tbody")
    look_at(tab, "several-tags")


@test("a proxy that rejected its configuration is on the overview and graph")
def rejected_configuration(binary, home):
    node = Node(binary, "-node=one").start()
    register_with_sidecar(node, "web", 8080, 21000, [("api", 9191)])
    register_with_sidecar(node, "api", 8081, 21001, [("db", 9192)])
    intend(node, "batch", "api", "allow")
    define(node, "proxy-defaults", "global", AccessLogs={
        "Enabled": True, "Type": "file", "Path": str(home / "none/log")})
    with Sidecar(node, "api", 0):
        until("Envoy rejects it", lambda: "refused" in [
            proxy["Status"] for proxy in node.get("/v1/connect/proxies")])
        tab = see(node, "", "proxy configuration of api-sidecar-proxy on one")
        contains(tab.text(".problems"), "none/log")
        see(node, "dc1/services/api/topology", "proxy: rejected")
        tab.until_text("allowed by batch => api", ".side.downstreams")
        intend(node, "api", "db", "deny")
        tab.until_text("denied by api => db", ".side.upstreams")
        look_at(tab, "topology")
    tab.press("j", ENTER)
    tab.until_text("web", ".vertex.center")


@test("a flood: the page names the token, its limit and what it stores")
def busiest_clients(binary):
    node = start_with_acls(binary, "-node=s1", settings={"acl": ACL})
    flooder = Token(node, "<b>nightly</b> export")
    node.put("/v1/kv/export/daily/1", "x" * 90_000, headers=flooder.headers)
    statuses(node, "/v1/kv/export/daily/1", 200, flooder.headers, node.address)
    operator(node, "rate-limit set", flooder.flag, "-rate=50").ok()
    tab = see_with(ACL["tokens"]["agent"], node, "dc1/cluster", "Raft")
    tab.click_text("Busiest clients")
    tab.until_text("export/daily/")
    tab.click_text("Bytes", "main option")
    tab.until_text("<b>nightly</b> export", ".of-busy-clients tbody tr")
    contains(tab.text(".of-rate-limits"), flooder.accessor)
    look_at(tab, "clients")


main()
