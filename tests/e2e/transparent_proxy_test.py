#!/usr/bin/env python3
"""Transparent proxies: real Envoys in network namespaces with iptables
redirection, on a client agent, under default-deny ACLs."""

import contextlib
import functools
import socket
import ssl
import types

from node import Node, contains, equal, main, run, test, until
from pods import BRIDGE_ADDRESS, Pod, create_bridge, ip
from proxies import MESH, Proxy, Service, answers, define, envoy, intend

ROOT = "5d3c1c0e-7a44-4f0b-9d55-3e1f6c2b8a90"
LOOPBACK = types.SimpleNamespace(address="127.0.0.1")
SERVER_ADDRESS = "10.99.0.2"
OUTSIDE = f"http://{BRIDGE_ADDRESS}:9000/"
ADMIN = "-envoy-admin-endpoint=127.0.0.1:19000"


class Mesh(contextlib.ExitStack):
    """The pods web and db, a terminating gateway, and a server outside."""

    def start(self, binary, home):
        self.home = home
        self.start_agents(binary)
        node = self.node
        define(node, "proxy-defaults", "global", Mode="transparent")
        define(node, "service-defaults", "web",
               TransparentProxy={"OutboundListenerPort": 15002})
        self.web = self.start_pod("web", 10, "-consul-dns-port=8600",
                                  f"-consul-dns-ip={BRIDGE_ADDRESS}")
        self.db = self.start_pod("db", 11, "-node-name=client")
        node.put("/v1/agent/service/register", {
            "Kind": "terminating-gateway", "Name": "exit", "Port": 8443})
        self.start_envoy("exit", "exit", "billing", "search", "vault", "old")
        self.enter_context(Service(node, "outside", 9000))

    def start_agents(self, binary):
        config = {**MESH, "acl": {
            "enabled": True, "default_policy": "deny", "tokens": {
                "initial_management": ROOT, "agent": ROOT, "dns": ROOT}}}
        ip(f"address add {SERVER_ADDRESS}/24 dev pods")
        server = Node(binary, "-server", "-bootstrap-expect=1", config=config,
                      data_dir=self.home / "server")
        server.address = SERVER_ADDRESS
        server.start()
        node = self.node = Node(
            binary, "-node=client", f"-retry-join={SERVER_ADDRESS}",
            config=config, data_dir=self.home / "client")
        node.address = BRIDGE_ADDRESS
        node.http = functools.partial(node.http,
                                      headers={"X-Consul-Token": ROOT})
        node.start()
        until("ACLs", lambda: node.http("GET", "/v1/acl/tokens").status == 200)

    def start_envoy(self, proxy, *services, pod=None):
        token = self.node.put("/v1/acl/token", {"ServiceIdentities": [
            {"ServiceName": name} for name in services]}).json()["SecretID"]
        with pod.entered() if pod else contextlib.nullcontext():
            self.enter_context(Proxy(
                self.node, "envoy", f"-proxy-id={proxy}",
                f"-envoy-binary={envoy()}", "-admin-bind=127.0.0.1:19000", "--",
                "--concurrency", "1", "--log-level", "warning", token=token))
        return token

    def start_pod(self, name, number, *flags):
        pod, proxy = Pod(number), f"{name}-sidecar-proxy"
        self.node.put("/v1/agent/service/register", {
            "Kind": "connect-proxy", "Name": proxy, "Address": pod.address,
            "Port": 20000, "Proxy": {
                "DestinationServiceName": name, "LocalServicePort": 8080,
                "Expose": {"Paths": [{"Path": "/health", "ListenerPort": 20001,
                                      "LocalPathPort": 8080}]}}})
        until("the catalog",
              lambda: self.node.get(f"/v1/catalog/connect/{name}"))
        with pod.entered():
            self.enter_context(Service(LOOPBACK, name, 8080))
        token = self.start_envoy(proxy, name, pod=pod)
        self.node.cli("connect", "redirect-traffic", f"-netns={pod.path}",
                      f"-proxy-id={proxy}", "-proxy-uid=0", f"-token={token}",
                      *flags).ok()
        return pod

    def virtual_ip(self, service):
        return until(f"the virtual IP of {service}", lambda: self.web.run(
            "dig", "+short", f"@{BRIDGE_ADDRESS}", f"{service}.virtual.consul"))

    def expect(self, body, *request):
        until(f"{request} returns {body!r}",
              lambda: self.web.curl(*request) == body, 60, every=0.1)

    def troubleshoot(self, *words):
        return self.web.run(self.node.binary, "troubleshoot", *words, ADMIN,
                            uid=0)


def check_intentions(mesh):
    node, address = mesh.node, mesh.virtual_ip("db")
    mesh.expect("outside /", OUTSIDE)
    equal(mesh.web.curl(address), "", "a call without an intention")
    equal(mesh.web.curl("127.0.0.1:15002"), "", "a call of the listener")
    intend(node, "web", "db", "allow")
    mesh.expect("db /", address)
    contains(mesh.troubleshoot("proxy", f"-upstream-ip={address}"),
             "Healthy endpoints")
    intend(node, "web", "db", "deny")
    until("the upstream is removed",
          lambda: address not in mesh.troubleshoot("upstreams"))
    mesh.expect("", address)
    intend(node, "web", "*", "allow")
    intend(node, "web", "db", "allow")


def check_addresses(mesh):
    node = mesh.node
    for name in "db", "alias":
        define(node, "service-defaults", name, Protocol="http")
    define(node, "service-router", "alias", Routes=[{
        "Match": {"HTTP": {"PathPrefix": "/"}},
        "Destination": {"Service": "db", "PrefixRewrite": "/routed"}}])
    mesh.expect("db /routed", mesh.virtual_ip("alias"))
    node.put("/v1/internal/service-virtual-ip",
             {"Service": "db", "ManualVIPs": [SERVER_ADDRESS]})
    mesh.expect("db /", SERVER_ADDRESS)
    instance = f"{mesh.db.address}:8080"
    equal(mesh.web.curl(instance), "", "a call of an instance")
    define(node, "service-defaults", "db", Protocol="http",
           TransparentProxy={"DialedDirectly": True})
    mesh.expect("db /", instance)


def check_permissive(mesh):
    equal(answers(mesh.db, 8080), "", "a plain call in strict mode")
    equal(answers(mesh.db, 20001, "/health"), "db /health")
    define(mesh.node, "mesh", "mesh", AllowEnablingPermissiveMutualTLS=True)
    for mode, body in ("permissive", "db /"), ("strict", ""):
        define(mesh.node, "service-defaults", "db", Protocol="http",
               MutualTLSMode=mode)
        until(mode, lambda body=body: answers(mesh.db, 8080) == body)
        equal(answers(mesh.db, 20000), "", "a plain call of the proxy's port")
        mesh.expect("db /", mesh.virtual_ip("db"))


def check_destinations(mesh):
    node, pem = mesh.node, mesh.home / "vault.pem"
    run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj",
        "/CN=localhost", "-keyout", pem, "-out", f"{pem}.crt").ok()
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(f"{pem}.crt", pem)
    mesh.enter_context(Service(node, "billing", 9001))
    mesh.enter_context(Service(LOOPBACK, "search", 9000))
    mesh.enter_context(Service(LOOPBACK, "vault", 9002, tls=tls))
    for name, protocol, address, port in (
            ("billing", "tcp", BRIDGE_ADDRESS, 9001),
            ("search", "http", "localhost", 9000),
            ("vault", "tcp", "localhost", 9002)):
        define(node, "service-defaults", name, Protocol=protocol,
               Destination={"Addresses": [address], "Port": port})
    node.put("/v1/agent/service/register", {"Name": "old", "Port": 9000})
    define(node, "terminating-gateway", "exit",
           Services=[{"Name": "*"}, {"Name": "old"}])
    by_name = "--connect-to", f"::{BRIDGE_ADDRESS}:"
    mesh.expect("search /", *by_name, "http://localhost:9000/")
    mesh.expect("vault /", *by_name, "https://localhost:9002/")
    # Other traffic on the ports of destinations is not affected.
    mesh.expect("outside /", OUTSIDE)
    mesh.expect("db /", f"{mesh.virtual_ip('db')}:9000")

    define(node, "mesh", "mesh",
           TransparentProxy={"MeshDestinationsOnly": True})
    mesh.expect("", OUTSIDE)
    mesh.expect("outside /", mesh.virtual_ip("old"))
    mesh.expect("billing /", f"{BRIDGE_ADDRESS}:9001")
    intend(node, "web", "billing", "deny")
    mesh.expect("", f"{BRIDGE_ADDRESS}:9001")


@test("redirected traffic follows intentions and config entries", extended=True)
def traffic(binary, home):
    envoy()  # the namespace has no access to a registry
    create_bridge()
    with Mesh() as mesh:
        mesh.start(binary, home)
        check_intentions(mesh)
        check_addresses(mesh)
        check_permissive(mesh)
        check_destinations(mesh)
        equal({proxy["Error"] for proxy in
               mesh.node.get("/v1/agent/connect/proxies")}, {""})


@test("redirect-traffic honors its exclusions", extended=True)
def exclusions(binary):
    pod, other, excluded = Pod(20), Pod(21), Pod(22)
    command = (binary, "connect", "redirect-traffic", f"-netns={pod.path}",
               "-proxy-uid=0", "-proxy-inbound-port=20000")
    for flag in ("-exclude-inbound-port=x", "-exclude-outbound-cidr=::/0",
                 "-consul-dns-ip=x", "-proxy-outbound-port=65536",
                 "-proxy-id=web", "-node-name=a"):
        contains(run(*command, flag).err, flag.split("=")[0])
    run(*command, "-proxy-outbound-port=15003", "-exclude-uid=77",
        "-exclude-inbound-port=81", "-exclude-outbound-port=81:82",
        f"-exclude-outbound-cidr={excluded.address}/32",
        f"-consul-dns-ip={other.address}").ok()
    with contextlib.ExitStack() as stack:
        for where, host, name, port in (
                (pod, LOOPBACK, "outbound", 15003), (pod, pod, "direct", 81),
                (pod, pod, "inbound", 20000), (other, other, "direct", 80),
                (other, other, "direct", 81), (other, other, "dns", 53),
                (excluded, excluded, "direct", 80)):
            with where.entered():
                stack.enter_context(Service(host, name, port))
        equal(pod.curl(other.address), "outbound /")
        equal(other.curl(pod.address), "inbound /")
        equal(pod.curl(f"{excluded.address}:53"), "dns /")
        equal({pod.curl(other.address, uid=0), pod.curl(other.address, uid=77),
               pod.curl(f"{other.address}:81"), pod.curl(excluded.address),
               other.curl(f"{pod.address}:81")}, {"direct /"})
    contains(run(*command).err, "failed to run", "a second run")


@test("redirect-traffic closes only the service's port for IPv6", extended=True)
def ipv6(binary):
    pod, other = Pod(30), Pod(31)
    for number, where in enumerate((pod, other), 1):
        with where.entered():
            ip(f"address add fd00::{number}/64 dev eth0 nodad")

    def connects(source, address, port):
        with source.entered(), socket.socket(socket.AF_INET6) as client:
            client.settimeout(10)
            return client.connect_ex((address, port)) == 0

    with contextlib.ExitStack() as stack:
        with pod.entered():
            for port in 22, 8080:
                stack.enter_context(
                    socket.create_server(("::", port), family=socket.AF_INET6))
        until("IPv6 works", lambda: connects(other, "fd00::1", 8080))
        run(binary, "connect", "redirect-traffic", f"-netns={pod.path}",
            "-proxy-uid=0", "-proxy-inbound-port=20000",
            "-service-port=8080").ok()
        equal([connects(other, "fd00::1", 8080), connects(other, "fd00::1", 22),
               connects(pod, "::1", 8080)], [False, True, True])


if __name__ == "__main__":
    main()
