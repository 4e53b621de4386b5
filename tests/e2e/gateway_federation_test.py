#!/usr/bin/env python3
"""WAN federation through Envoy mesh gateways. Each datacenter has its own
network namespace, and all of them use the same IP addresses and node names."""

import contextlib
import json
import signal
import ssl

from advisories import ROOT, Client, acl_settings, grant
from networks import Network, NetworkNode, PortForward
from node import DEADLINE, check, contains, equal, main, run, test, text64
from node import until as wait_until
from proxies import Service, Sidecar, answers, define, intend, register
from slow_link import FAR, NEAR, SlowLink

STATES = "/v1/internal/federation-states"
ENABLED = {"enabled": True, "enable_mesh_gateway_wan_federation": True}
GATEWAY_RULES = (grant("service", "mesh-gateway")
                 + grant("service_prefix", "", "read")
                 + grant("node_prefix", "", "read")
                 + grant("agent_prefix", "", "read"))
ALIVE = 1


def until(what, condition):
    return wait_until(what, condition, 4 * DEADLINE, every=0.2)


def create_certificate(binary, home, *flags):
    """Returns the TLS settings for a new certificate."""
    with contextlib.chdir(home):
        if not (home / "consul-agent-ca.pem").exists():
            run(binary, "tls", "ca", "create").ok()
        output = run(binary, "tls", "cert", "create", *flags).ok().out
    key = home / output.split()[-1]
    return {"ca_file": str(home / "consul-agent-ca.pem"), "key_file": str(key),
            "cert_file": str(key).replace("-key.pem", ".pem")}


class Datacenter:
    def __init__(self, binary, home, number, cleanup):
        self.binary, self.home, self.cleanup = binary, home, cleanup
        self.name = f"dc{number}"
        self.wan_host = f"127.9.0.{number}"
        self.network = Network()
        self.prefix = "127.1.0"
        self.agents = []

    def launch(self, name, certificate_flags, **settings):
        tls = create_certificate(self.binary, self.home, f"-dc={self.name}",
                                 *certificate_flags)
        agent = NetworkNode(
            self.network, self.binary, f"-node={name}",
            data_dir=self.home / f"{self.name}-{name}", config={
                "datacenter": self.name, "primary_datacenter": "dc1",
                "acl": acl_settings(replication=ROOT, dns=ROOT)
                | {"enable_token_replication": True},
                "encrypt": text64("k" * 32),
                "retry_join": [f"{self.prefix}.1"],
                "ports": {"grpc": 8502, "grpc_tls": -1},
                "tls": {"internal_rpc": tls | {
                    # Gateways use mutual TLS even without these.
                    "verify_incoming": self.name != "dc3",
                    "verify_outgoing": self.name != "dc3",
                    "verify_server_hostname": self.name != "dc3"}},
                **settings})
        self.agents.append(agent)
        agent.address = f"{self.prefix}.{len(self.agents)}"
        self.agent = agent  # runs the gateways, and receives the requests
        self.api = Client(agent, ROOT)
        self.api.address = agent.address
        return agent.launch()

    def launch_servers(self, count, **settings):
        for number in range(count):
            self.launch(f"Server{number}", ["-server", f"-node=Server{number}"],
                        server=True, bootstrap_expect=count, connect=ENABLED,
                        **settings)

    def publish_ports(self, other):
        for number in range(2):
            PortForward(other.network, (self.wan_host, 9443 + number),
                        self.network, (self.agent.address, 8443 + number))

    def start_envoy(self, *args, token=ROOT):
        with self.network.entered():
            return self.cleanup.enter_context(
                Sidecar(self.agent, *args, token=token))

    def start_gateway(self, token, number=0):
        until(f"{self.name} knows the gateway's token", lambda: Client(
            self.agent, token).http("GET", "/v1/agent/self").status == 200)
        return self.start_envoy(
            None, number, "-gateway=mesh", "-register", "-expose-servers",
            f"-proxy-id=gateway{number}",
            f"-address={self.agent.address}:{8443 + number}",
            f"-wan-address={self.wan_host}:{9443 + number}", token=token)

    def await_path(self, path):
        until(f"{self.name} serves {path}",
              lambda: self.api.http("GET", path).status == 200)
        return self.api.get(path)

    def await_route(self, other):
        nodes = self.await_path(f"/v1/catalog/nodes?dc={other.name}")
        equal({node["Datacenter"] for node in nodes}, {other.name})

    def gateways_of(self, other):
        known = self.await_path(f"{STATES}/mesh-gateways")
        return [entry["Service"]["ID"] for entry in known.get(other.name, [])]

    def findings(self):
        report = self.agent.cli("doctor", "-format=json", f"-token={ROOT}",
                                seconds=4 * DEADLINE)
        return " ".join(finding["What"] for finding in json.loads(report.out)
                        if finding["Check"] == "federation")


def check_bootstrap(primary, secondary):
    """The secondary has no gateway of its own yet."""
    define(primary.api, "proxy-defaults", "global",
           MeshGateway={"Mode": "local"})
    secondary.await_route(primary)
    secondary.await_path("/v1/config/proxy-defaults/global")
    secondary.await_path("/v1/agent/connect/ca/leaf/web")
    until("tokens are replicated", lambda: secondary.api.get(
        "/v1/acl/replication")["ReplicatedTokenIndex"])
    secondary.await_path("/v1/internal/federation-state/dc2")
    contains(secondary.findings(), "dc2 has no healthy mesh gateway")
    contains(secondary.api.http("PUT", "/v1/agent/join/127.1.0.9?wan=1").text,
             "WAN join is disabled")


def check_requests(primary, second, third):
    until("all servers are alive", lambda: [ALIVE] * 5 == [
        member["Status"]
        for member in third.api.get("/v1/agent/members?wan=1")])
    for source, target in ((primary, second), (primary, third), (second, third),
                           (third, second)):
        source.await_route(target)
    second.api.put("/v1/kv/from-dc2?dc=dc3", "value")
    third.api.get("/v1/kv/from-dc2")
    equal(third.agent.dns("client.node.dc1.consul").data("A"), ["127.1.0.4"])
    rings = third.await_path("/v1/operator/keyring")
    equal([list(ring["Keys"].values()) for ring in rings if ring["WAN"]], [[5]])
    # Only acknowledged packets yield coordinates.
    until("probes cross the gateways", lambda: any(
        area["Coordinates"] for area in third.api.get(
            "/v1/coordinate/datacenters") if area["Datacenter"] != "dc3"))


def check_state_routes(datacenter):
    equal([state["Datacenter"] for state in datacenter.api.get(STATES)],
          ["dc1", "dc2", "dc3"])
    state = datacenter.api.get("/v1/internal/federation-state/dc3")["State"]
    equal(state["MeshGateways"][0]["Service"]["Meta"],
          {"consul-wan-federation": "1"})
    equal(datacenter.api.http(
        "GET", "/v1/internal/federation-state/dc9").status, 404)
    equal(datacenter.agent.http("GET", STATES).status, 403)
    check(not any(datacenter.agent.get(f"{STATES}/mesh-gateways").values()),
          "the anonymous token sees no gateway")


def check_mesh_traffic(caller, callee):
    register(callee.api, "db", 7000, 21000)
    register(caller.api, "web", 7000, 21000,
             [("db", 7001, {"Datacenter": callee.name})])
    intend(caller.api, "web", "db", "allow")
    with callee.network.entered():
        callee.cleanup.enter_context(Service(callee.agent, "db", 7000))
    sidecars = [callee.start_envoy("db", 5), caller.start_envoy("web", 5)]
    with caller.network.entered():
        until("web reaches db", lambda: answers(caller.agent, 7001))
    for sidecar in sidecars:
        sidecar.process.kill()


def check_certificates_are_required(datacenter):
    client = create_certificate(datacenter.binary, datacenter.home, "-client")
    for certificate, message in (
            (None, "peer did not return a certificate"),
            (client, "which connections through mesh gateways require")):
        context = ssl.create_default_context(cafile=client["ca_file"])
        if certificate:
            context.load_cert_chain(client["cert_file"], client["key_file"])
        with contextlib.suppress(OSError), context.wrap_socket(
                datacenter.agent.connect(8443), server_hostname=
                f"Server0.server.{datacenter.name}.consul") as connection:
            equal(connection.recv(1), b"", "the server's response")
        datacenter.agent.until_log(message)


def check_gateway_replacement(primary, second, third, old_gateway, token):
    """The only gateway that the secondaries know stops responding."""
    old_gateway.process.send_signal(signal.SIGSTOP)
    second.await_route(third)
    new_gateway = primary.start_gateway(token, 1)
    primary.await_route(second)
    primary.api.put("/v1/agent/service/deregister/gateway0")
    until("the secondary learns the new gateway",
          lambda: second.gateways_of(primary) == ["gateway1"])
    old_gateway.process.kill()
    with primary.network.entered():
        check(new_gateway.count("cluster.server.dc2.consul.upstream_cx_total"),
              "the primary's servers use their local gateway")


def check_restarts(primary, secondary, gateway, token):
    snapshot = secondary.api.http("GET", "/v1/snapshot").ok().body
    gateway.process.kill()
    secondary.api.put("/v1/snapshot", snapshot)
    leader = primary.api.get("/v1/status/leader")
    for server in primary.agents:
        if leader == f"{server.address}:8300":
            server.kill()
    secondary.agent.restart()
    secondary.await_route(primary)
    secondary.start_gateway(token, 1)
    secondary.api.put("/v1/agent/service/deregister/gateway0")
    primary.await_route(secondary)


@test("three datacenters federate through mesh gateways, and survive the loss "
      "of gateways and servers")
def federation(binary, home):
    with contextlib.ExitStack() as cleanup:
        datacenters = [Datacenter(binary, home, number, cleanup)
                       for number in (1, 2, 3)]
        primary, second, third = datacenters
        primary.launch_servers(3)
        primary.launch("client", ["-client"])
        for secondary in second, third:
            secondary.launch_servers(1, primary_gateways=[
                "127.9.0.9", f"{primary.wan_host}:9443"])
        for datacenter in datacenters:
            until("a leader", datacenter.agent.is_ready)
            for other in set(datacenters) - {datacenter}:
                datacenter.publish_ports(other)
        primary.await_path("/v1/acl/token/self")
        token = primary.api.with_rules(GATEWAY_RULES).token
        primary_gateway = primary.start_gateway(token)
        check_bootstrap(primary, second)
        second_gateway = second.start_gateway(token)
        third.start_gateway(token)
        check_requests(primary, second, third)
        check_state_routes(primary)
        check_mesh_traffic(second, third)
        check_certificates_are_required(third)
        until("doctor finds nothing", lambda: not primary.findings())
        check_gateway_replacement(primary, second, third, primary_gateway,
                                  token)
        check_restarts(primary, second, second_gateway, token)
        third.await_route(second)
        third.api.put("/v1/agent/leave")
        until("a datacenter that has left loses its state",
              lambda: not second.gateways_of(third))


@test("datacenters federate through gateways at 600 ms with packet loss")
def distant_gateways(binary, home):
    link = SlowLink()
    with contextlib.ExitStack() as cleanup:
        near, far = (Datacenter(binary, home, number, cleanup)
                     for number in (1, 2))
        near.network, near.wan_host = link.near, f"{NEAR}.1"
        far.network, far.wan_host = link.far, f"{FAR}.1"
        near.prefix, far.prefix = NEAR, FAR
        for datacenter, gateways in (near, []), (far, [f"{NEAR}.1:9443"]):
            datacenter.launch_servers(1, primary_gateways=gateways)
            until("a leader", datacenter.agent.is_ready)
            datacenter.publish_ports(datacenter)
            datacenter.start_gateway(ROOT)
        for source, target in (near, far), (far, near):
            source.await_route(target)
            source.api.put(f"/v1/kv/distant?dc={target.name}", "value")


@test("a server's certificate must be valid for the datacenter that was dialed")
def wrong_datacenter(binary, home):
    secondary = Datacenter(binary, home, 2, None)
    secondary.launch_servers(1, primary_gateways=["127.1.0.1:8300"])
    secondary.agent.until_log("hostname mismatch")


@test("settings that cannot work together are named")
def validation(binary, home):
    valid = {"server": True, "data_dir": str(home), "bind_addr": "127.0.0.1",
             "datacenter": "dc2", "primary_datacenter": "dc1",
             "connect": ENABLED, "primary_gateways": ["127.9.0.1:8443"],
             "primary_gateways_interval": "5s",
             "tls": {"defaults": create_certificate(binary, home, "-server")}}

    def validate(changes):
        (home / "agent.json").write_text(json.dumps(valid | changes))
        result = run(binary, "validate", home / "agent.json")
        return result.code, result.out + result.err

    check("gateway" not in validate({})[1], "valid settings cause no warning")
    for changes, expected_code, message in (
            ({"server": False}, 1, "requires 'server = true'"),
            ({"datacenter": "dc1"}, 1, "in a secondary datacenter"),
            ({"connect": ENABLED | {"enabled": False}}, 1, "connect.enabled"),
            ({"server": False, "primary_gateways": []}, 1, "'server = true'"),
            ({"retry_join_wan": ["127.0.0.2"]}, 1, "is incompatible with"),
            ({"node_name": "a/b"}, 1, "not contain '/'"),
            ({"tls": {}}, 1, "requires TLS"),
            ({"ports": {"serf_wan": -1}}, 1, "requires 'ports.serf_wan'"),
            ({"connect": {}}, 1, "'primary_gateways' requires"),
            ({"primary_gateways": []}, 0, "'primary_gateways' is empty"),
            ({"primary_gateways": ["provider=x"]}, 1, "'primary_gateways': ")):
        code, output = validate(changes)
        contains(output, message)
        equal(code, expected_code, output)


if __name__ == "__main__":
    main()
