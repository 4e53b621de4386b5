#!/usr/bin/env python3
"""Zones and floors with dig, Envoy, HAProxy, consul-template and Redis."""

import contextlib

from acl_setup import AS_ROOT, ROOT
from builds import CONSUL_TEMPLATE, go_build, need, running
from haproxy import HAPROXY
from node import DNS_PORT, HTTP_PORT, equal, main, run, test, until
from proxies import Service, Sidecar, Traffic, answers, envoy
from redis_service import redis, start_redis
from zoned_site import FAILOVER, Site, address_of

UPSTREAM_PORT, HAPROXY_PORT = 9001, 8090
FAILURE_SECONDS = 90  # until gossip declares a host dead on a busy machine


def until_reached(agent, port, names):
    wanted = {f"{name} /" for name in names.split()}
    until(f"requests reach {names}", lambda: wanted == {
        answers(agent, port) for _ in range(12)}, FAILURE_SECONDS)


def sidecar_of(agent, number, *upstreams):
    return {"SidecarService": {
        "Port": 21000 + number, "Address": agent.address,
        "Proxy": {"LocalServiceAddress": agent.address,
                  "Upstreams": upstreams}}}


def start_mesh(stack, site, names):
    """Starts these instances of api, and a caller in zones a and c."""
    site.server.put("/v1/config", {
        "Kind": "service-intentions", "Name": "api",
        "Sources": [{"Name": "web", "Action": "allow"}]}, headers=AS_ROOT)
    for name in names.split():
        agent, number = site.agents[name[0]], int(name[1])
        connect = sidecar_of(agent, number)
        connect["SidecarService"]["Check"] = {"AliasService": name}
        site.register(name, Port=8080 + number, Connect=connect)
        stack.enter_context(Service(agent, name, 8080 + number))
        stack.enter_context(Sidecar(agent, name, number, token=site.token))
    for zone in "ac":
        agent = site.agents[zone]
        site.put(zone, "agent/service/register", {
            "Name": "web", "Port": 8080, "Connect": sidecar_of(agent, 0, {
                "DestinationName": "api", "LocalBindPort": UPSTREAM_PORT,
                "LocalBindAddress": agent.address})})
        stack.enter_context(Sidecar(agent, "web", 0, token=site.token))


@test("dig and Envoy stay in their zone until it fails")
def zone_failure(binary, home):
    need("dig")
    envoy()
    site = Site(binary, home)

    def expect(zone, names):
        agent = site.agents[zone]
        until_reached(agent, UPSTREAM_PORT, names)
        until(f"dig finds {names}", lambda: sorted(run(
            "dig", f"@{agent.address}", "-p", str(DNS_PORT), "+short",
            "api.service.consul").out.split()) == [
                address_of(name) for name in names.split()])

    with contextlib.ExitStack() as stack:
        start_mesh(stack, site, "a1 a2 b1 b2 c1")
        expect("a", "a1 a2 b1 b2 c1")
        site.define("service-resolver", "api", **FAILOVER)
        expect("a", "a1 a2")
        expect("c", "c1")
        with Traffic(site.agents["a"], UPSTREAM_PORT) as traffic:
            site.report("critical", "a1")
            expect("a", "a2 b1 b2")
            site.report("critical", "a2")
            expect("a", "b1 b2")
            site.agents["b"].kill()
            expect("a", "c1")
            site.restore(site.save())
            site.server.restart()
            site.report("passing", "a1 a2")
            expect("a", "a1 a2")
            # The dead host does not count, so the floor is two of three.
            site.define("service-defaults", "api", MinHealthyPercent=50)
            site.report("critical", "a1")
            expect("a", "a2 c1")
            site.report("critical", "a2 c1")
            until("two held sidecars", lambda: site.get(
                "a", "health/floor/api")["Proxies"]["Held"] == 2)
            expect("a", "a2 c1")
            site.put("a", "agent/service/maintenance/a2?enable=true")
            expect("a", "c1")
        equal(traffic.bad, 0, "failed requests")


@test("HAProxy and consul-template keep backends when all checks fail")
def load_balancers(binary, home):
    need("haproxy")
    consul_template = go_build(home, CONSUL_TEMPLATE, "build")
    site = Site(binary, home)
    front, rendered = site.agents["c"], home / "rendered"
    site.define("service-defaults", "api", MinHealthyPercent=50)
    (home / "template").write_text('{{range service "api"}}{{.ID}} {{end}}')
    (home / "haproxy.cfg").write_text(HAPROXY.format(
        address=front.address, dns_port=DNS_PORT, port=HAPROXY_PORT,
        holds="hold obsolete 1s\n  hold nx 1s"))

    def expect(names):
        until(f"the template has {names}", lambda: rendered.exists()
              and rendered.read_text().strip() == names, FAILURE_SECONDS)
        until_reached(front, HAPROXY_PORT, names)

    with contextlib.ExitStack() as stack:
        for name in "a1", "a2", "b1", "b2":
            port = 8080 + int(name[1])
            site.register(name, Address="", Port=port)
            stack.enter_context(Service(site.agents[name[0]], name, port))
        stack.enter_context(running(
            "haproxy", "-db", "-f", home / "haproxy.cfg", log=home / "lb.log"))
        stack.enter_context(running(
            consul_template, f"-consul-addr={front.address}:{HTTP_PORT}",
            f"-consul-token={site.token}",
            f"-template={home}/template:{rendered}", log=home / "template.log"))
        expect("a1 a2 b1 b2")
        with Traffic(front, HAPROXY_PORT) as traffic:
            site.report("critical", "a1 b1 a2 b2")
            expect("a2 b2")
            site.restore(site.save())
            site.server.restart()
            site.report("passing", "a1")
            expect("a1 b2")
        equal(traffic.bad, 0, "failed requests")


@test("a Redis failover by tag checks works under a floor")
def redis_failover(binary, home):
    need("redis-server")
    site = Site(binary, home)
    first, second, third = site.agents.values()
    site.define("service-defaults", "db", MinHealthyPercent=100)

    def resolves(name, *agents):
        wanted = sorted(agent.address for agent in agents)
        until(f"{name} is {wanted}", lambda: wanted == third.dns(
            f"{name}.service.consul").data("A"), FAILURE_SECONDS)

    with contextlib.ExitStack() as stack:
        primary = start_redis(stack, first, site.token)
        for agent in second, third:
            start_redis(stack, agent, site.token)
            redis(agent, "replicaof", first.address, "6379")
        for agent in first, second, third:
            agent.cli("reload", f"-token={ROOT}").ok()
        resolves("primary.db", first)
        resolves("replica.db", second, third)
        primary.kill()
        redis(second, "replicaof", "no", "one")
        until("the floor holds",
              lambda: site.get("c", "health/floor/db")["Holding"])
        resolves("primary.db", second)
        resolves("db", first, second, third)
        # This agent cannot withdraw its tag.
        second.kill()
        redis(third, "replicaof", "no", "one")
        resolves("primary.db", third)


if __name__ == "__main__":
    main()
