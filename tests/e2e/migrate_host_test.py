#!/usr/bin/env python3
"""Consul and praetor take turns on the data directory of a client agent."""

import base64
import json

from migrating import install_consul
from node import Node, check, equal, main, test, until

SETTINGS = {"disable_update_check": True, "leave_on_terminate": False,
            "encrypt": base64.b64encode(bytes(32)).decode()}


def switch_to(agent, program):
    agent.kill()
    agent.binary = program
    agent.launch()

    def responds():
        try:
            return agent.http("GET", "/v1/agent/self").status == 200
        except OSError:
            return False

    until(f"{program} responds", responds)


def register(agent, name):
    upstream = {"DestinationName": "db", "LocalBindPort": 5432}
    agent.put("/v1/agent/service/register", {
        "Name": name, "Port": 80, "Tags": ["blue"], "Meta": {"team": "shop"},
        "Checks": [{"CheckID": f"{name}/ttl", "TTL": "1h"},
                   {"CheckID": f"{name}/http", "Interval": "1s",
                    "HTTP": f"http://{agent.address}:8500/v1/agent/self",
                    "Header": {"Accept": ["*/*"]}}],
        "Connect": {"SidecarService": {"Proxy": {"Upstreams": [upstream]}}}})
    agent.put(f"/v1/agent/check/warn/{name}/ttl?note=slow")
    agent.put(f"/v1/agent/service/maintenance/{name}?enable=true&reason=move")


def check_registered(agent, name):
    services = agent.get("/v1/agent/services")
    equal(sorted(services), [name, f"{name}-sidecar-proxy"])
    equal((services[name]["Tags"], services[name]["Meta"]),
          (["blue"], {"team": "shop"}))
    upstream, = services[f"{name}-sidecar-proxy"]["Proxy"]["Upstreams"]
    equal(upstream["LocalBindPort"], 5432)
    checks = agent.get("/v1/agent/checks")
    equal(len(checks), 5, f"the checks of the service and sidecar: {checks}")
    ttl = checks[f"{name}/ttl"]
    equal((ttl["Status"], ttl["Output"]), ("warning", "slow"))
    equal(checks[f"_service_maintenance:{name}"]["Notes"], "move")
    until("the HTTP check runs", lambda: agent.get(
        "/v1/agent/checks")[f"{name}/http"]["Status"] == "passing")


def node_id(agent):
    return agent.get("/v1/agent/self")["Config"]["NodeID"]


@test("a host keeps its ID, services and checks both ways", extended=True)
def both_ways(binary, home):
    consul = install_consul()
    agent = Node(consul, config=SETTINGS, data_dir=home / "data")
    switch_to(agent, consul)
    first_id = node_id(agent)
    for name, program in ("web", binary), ("api", consul), ("shop", binary):
        register(agent, name)
        switch_to(agent, program)
        equal(node_id(agent), first_id)
        check_registered(agent, name)
        agent.put(f"/v1/agent/service/deregister/{name}")
        equal(agent.get("/v1/agent/services"), {}, "without its sidecar")
    for complaint in "Failed decoding", "failed to load":
        check(complaint not in agent.log(), agent.log())


@test("a service file never has Port and Ports, which stops Consul's start")
def several_ports(binary, home):
    (home / "serf").mkdir()
    (home / "serf/local.snapshot").touch()
    agent = Node(binary, config=SETTINGS, data_dir=home)
    switch_to(agent, binary)
    agent.put("/v1/agent/service/register", {
        "Name": "web", "Ports": [{"Name": "ui", "Port": 80, "Default": True}]})
    path, = (home / "services").iterdir()
    equal(json.loads(path.read_text())["Service"].get("Port", 0), 0)
    switch_to(agent, binary)
    equal(agent.get("/v1/agent/service/web")["Port"], 80)


main()
