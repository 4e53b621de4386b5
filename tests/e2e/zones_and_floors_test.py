#!/usr/bin/env python3
"""PrioritizeByLocality and MinHealthyPercent in DNS and the HTTP API."""

import concurrent.futures

import pod_streams as pods
from acl_setup import AS_ROOT, ROOT
from node import Node, contains, equal, main, test, until
from ui_pages import look_at, see, see_with
from zoned_site import FAILOVER, Site

A, B, C = "a1 a2 a3", "b1 b2 b3", "c1 c2 c3"
ALL = f"{A} {B} {C}"
HEALTH = "health/service/api"


def ids(entries):
    return " ".join(entry["Service"]["ID"] for entry in entries)


def populated(binary, home, names=ALL, **options):
    site = Site(binary, home, **options)
    for name in names.split():
        site.register(name, Tags=["rare"] if name in ("b1", "c1") else [])
    return site


@test("an empty PrioritizeByLocality is accepted, and prefers no zone")
def empty_setting(binary, home):
    site = populated(binary, home)
    for empty in {}, [], {"Mode": ""}:
        site.define("service-resolver", "api", **FAILOVER)
        site.until_dns("a", A)
        site.define("service-resolver", "api", PrioritizeByLocality=empty)
        site.until_dns("a", ALL)


@test("DNS and ?near=_zone prefer the zone, then the region, then the rest")
def zones(binary, home):
    site = populated(binary, home)
    for zone in "ab":
        site.until_dns(zone, ALL)
    equal(list(site.get("a", HEALTH)[0]), ["Node", "Service", "Checks"])
    site.define("service-resolver", "api", **FAILOVER)
    for zone, names in zip("abc", (A, B, C), strict=True):
        site.until_dns(zone, names)
    site.until_dns("a", "b1", "rare.api")
    ordered = site.get("b", f"{HEALTH}?near=_zone")
    equal(ids(ordered), f"{B} {A} {C}")
    equal([entry["LocalityPriority"] for entry in ordered[::3]], [0, 1, 2])
    for zone, failed, names in (
            ("b", "b1", "b2 b3"), ("b", "b2", f"{A} b3"), ("b", "b3", A),
            ("a", "a1", "a2 a3"), ("a", "a2", f"a3 {C}")):
        site.report("critical", failed)
        site.until_dns(zone, names)
        equal(ids(entry for entry
                  in site.get(zone, f"{HEALTH}?near=_zone&passing")
                  if entry["LocalityPriority"] == 0), names)
    site.report("passing", ALL)
    site.until_dns("a", A)
    site.until_dns("b", B)
    site.begin_outage()
    site.until_dns("a", A)
    site.until_dns("b", B)


@test("proxy-defaults from a file apply to all services, also after a restore")
def defaults(binary, home):
    site = populated(binary, home, config_entries={"bootstrap": [{
        "kind": "proxy-defaults", "name": "global",
        "prioritize_by_locality": {"mode": "failover"}}]})
    zone = {"Region": "east", "Zone": "b"}
    site.register("c4", Locality=zone, Connect={"SidecarService": {}})
    equal(site.get("c", "agent/service/c4-sidecar-proxy")["Locality"], zone)
    site.until_dns("b", f"{B} c4")
    snapshot = site.save()
    site.define("service-resolver", "api",
                PrioritizeByLocality={"Mode": "none"})
    site.until_dns("b", f"{ALL} c4")
    site.restore(snapshot)
    site.until_dns("b", f"{B} c4")
    site.server.restart()
    site.report("critical", "a1")
    site.until_dns("a", "a2 a3")
    site.server.http("DELETE", "/v1/config/proxy-defaults/global",
                     headers=AS_ROOT).ok()
    site.until_dns("b", f"a2 a3 {B} {C} c4")


@test("?near=_zone ignores a remote node with the name of the agent")
def remote_namesake(binary):
    far = Node(binary, "-datacenter=far", "-node=same", config={
        "locality": {"region": "east", "zone": "b"}}).start()
    near = Node(binary, "-node=same", f"-retry-join-wan={far.address}").start()
    for zone in "ab":
        far.put("/v1/agent/service/register", {
            "Name": "api", "ID": zone,
            "Locality": {"Region": "east", "Zone": zone}})
    path = f"/v1/{HEALTH}?near=_zone&dc=far"
    until("the local order", lambda: ids(far.get(path)) == "b a")
    until("the federation", lambda: near.http("GET", path).status == 200)
    equal(ids(near.get(path)), "a b")


@test("proxies without an agent share a plan only within their zone")
def agentless(binary):
    server = Node(binary, config=pods.SERVER).start()
    server.put("/v1/config", {"Kind": "service-resolver", "Name": "db",
                              **FAILOVER}, headers=pods.ROOT)
    token = pods.token_for(server, "web")["SecretID"]
    fleet, callers = pods.Fleet(), {}
    for zone in "12":
        for record in (pods.sidecar(f"db{zone}", "db", f"127.1.0.{zone}"),
                       pods.sidecar(zone, "web", f"127.2.0.{zone}", ["db"])):
            pods.register(server, {**record, "Locality": {
                "Region": "east", "Zone": zone}})
        callers[zone] = fleet.connect(pods.Pod(zone, token), server)
    for zone, pod in callers.items():
        fleet.expect(pods.ENDPOINTS, "127.1.0.2", pod)
        (endpoints,) = pod.resources[pods.ENDPOINTS].values()
        equal(endpoints.split(b"127.1.0.")[1][:1], zone.encode())


def until_served(site, names):
    for zone in "ab":
        site.until_dns(zone, names)
    for mode in "stale", "cached":
        until(f"?passing&{mode} has {names}", lambda mode=mode: ids(
            site.get("a", f"{HEALTH}?passing&{mode}")) == names)


@test("the floor holds the last healthy instances, and shows their true state")
def floor(binary, home):
    site = populated(binary, home, f"{A} {B}")
    site.define("service-defaults", "api", MinHealthyPercent=50)
    contains(site.server.http("PUT", "/v1/config", {
        "Kind": "service-defaults", "Name": "*", "MinHealthyPercent": 50},
        AS_ROOT).text, "not a wildcard")
    site.server.http("POST", "/v1/query", {"Name": "q", "Service": {
        "Service": "api", "OnlyPassing": True}}, headers=AS_ROOT).ok()
    site.server.put("/v1/session/create", {
        "Node": "b", "ServiceChecks": [{"ID": "b3"}]}, headers=AS_ROOT)
    site.report("critical", f"{A} {B}")
    until_served(site, B)
    equal(len(site.agents["a"].dns("q.query.consul").data("A")), 3)
    equal(len(site.get("a", "query/q/execute")["Nodes"]), 3)
    equal(site.server.get("/v1/session/list", headers=AS_ROOT), [])
    true = site.get("a", HEALTH)
    equal({entry["Checks"][-1]["Status"] for entry in true}, {"critical"})
    equal(ids(entry for entry in true if entry.get("HeldByFloor")), B)
    equal(site.get("a", "health/floor/api")["Instances"],
          {"Counted": 6, "Passing": 0, "Held": 3})
    until("doctor's finding", lambda: "api (0 of 6 instances passing, 3 held)"
          in " ".join(site.agents["a"].cli(
              "doctor", f"-token={ROOT}").out.split()))
    until("the alert's metric", lambda: any(
        gauge["Name"].endswith("job.problem")
        and gauge["Labels"]["name"] == "health-floor" for gauge
        in site.server.get("/v1/agent/metrics", headers=AS_ROOT)["Gauges"]))

    def index():
        return site.server.http("GET", f"/v1/{HEALTH}", headers=AS_ROOT).index

    before = index()
    site.put("b", "agent/service/maintenance/b3?enable=true")
    until_served(site, "a3 b1 b2")
    contains(str(site.get("a", f"{HEALTH}?passing&delta&index={before}")), "a3")
    site.put("b", "agent/service/deregister/b2")
    until_served(site, "a3 b1")
    site.report("passing", "a1")
    until_served(site, "a1 b1")
    before = index()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        watch = pool.submit(site.get, "a", f"{HEALTH}?passing&index={before}")
        site.define("service-defaults", "api")
        equal(ids(watch.result()), "a1")
    contains(str(site.get("a", f"{HEALTH}?passing&delta&index={before}")), "b1")
    until_served(site, "a1")


@test("the floor outlasts a restore, a restart of the leader and an outage")
def durable_floor(binary, home):
    site = populated(binary, home, "a1 a2 b1 b2", servers=3)
    site.define("service-defaults", "api", MinHealthyPercent=50)
    site.report("critical", "b2 a1 b1 a2")
    snapshot = site.save()
    site.define("service-defaults", "api")
    until_served(site, "")
    site.restore(snapshot)
    until_served(site, "a2 b1")
    site.cluster.leader().restart()
    for server in site.cluster.nodes:
        until("each server agrees", lambda server=server: ids(server.get(
            f"/v1/{HEALTH}?passing&stale", headers=AS_ROOT)) == "a2 b1")
    until_served(site, "a2 b1")
    site.begin_outage()
    until_served(site, "a2 b1")


@test("the floor forgets the instances that deploys have replaced")
def replaced(binary, home):
    site = populated(binary, home, "a1")
    site.define("service-defaults", "api", MinHealthyPercent=50)
    for number in range(1, 4):
        site.register(f"a{number + 1}")
        site.report("critical", f"a{number}")
    until_served(site, "a4")
    site.report("critical", "a4")
    until("the floor holds", lambda: site.get("a", "health/floor/api")[
        "Instances"] == {"Counted": 2, "Passing": 0, "Held": 1})
    until_served(site, "a4")


@test("an agent that leaves during an incident returns inside the floor")
def leaving_agent(binary, home):
    site = populated(binary, home, "c1")
    site.define("service-defaults", "api", MinHealthyPercent=50)
    site.report("critical", "c1")
    agent = site.agents["c"]
    agent.cli("leave", f"-token={ROOT}")
    until_served(site, "")
    agent.stop()
    agent.start()
    until_served(site, "c1")


@test("a tag of a large service prefers the zone while its instances change")
def large_tag(binary, home):
    site = Site(binary, home)
    site.define("service-resolver", "api", **FAILOVER)
    for name in (f"{zone}{digit}" for zone in "ab" for digit in range(1, 10)):
        site.register(name, Tags=["new"] if name[1] in "123" else [])
    for status, expected in (("passing", A), ("critical", f"a3 {B}"),
                             ("passing", A)):
        site.report(status, "a1 a2")
        site.until_dns("a", expected, "new.api")
        site.until_dns("b", B, "new.api")


@test("automatic deregistration pauses while the floor holds", extended=True)
def deregistration(binary, home):
    site = Site(binary, home)
    agent = site.agents["a"]
    site.define("service-defaults", "api", MinHealthyPercent=50)
    for name, service in ("a1", "api"), ("a2", "api"), ("a3", "web"):
        site.register(name, {"DeregisterCriticalServiceAfter": "1m"},
                      Name=service)
    site.report("critical", A)
    until("only web is deregistered",
          lambda: list(site.get("a", "agent/services")) == ["a1", "a2"], 150)
    agent.until_log("paused because MinHealthyPercent is holding: service=a1")
    site.until_dns("a", "a2")


@test("the UI explains zones and the floor", extended=True)
def pages(binary, home):
    site = populated(binary, home, "a1 b1")
    agent = site.agents["a"]
    site.define("service-resolver", "api", **FAILOVER)
    site.define("service-defaults", "api", MinHealthyPercent=50)
    tab = see_with(ROOT, agent, "dc1/lookup?ask=api", "Preferred zone")
    tab.until_text("b1\t✓ yes\t✕ no\tits zone is east/b", "tbody")
    look_at(tab, "zones")
    site.report("critical", "a1 b1")
    tab.until_text("b1\t✓ yes\t✓ yes\tMinHealthyPercent holds it", "tbody")
    see(agent, "dc1/services/api", "The floor is holding 1 failing instance")
    tab.until_text("Held by the floor", "tbody")
    look_at(tab, "floor")


if __name__ == "__main__":
    main()
