#!/usr/bin/env python3
"""Traffic through Envoy, HAProxy and consul-template outlives the servers of a
cluster from `praetor cluster init`."""

import contextlib

from builds import CONSUL_TEMPLATE, go_build, need, running
from enrolled import Host
from haproxy import HAPROXY
from node import DNS_PORT, HTTP_PORT, check, equal, main, test, until
from proxies import MESH, Service, Sidecar, Traffic, answers, envoy

API_PORT, SECOND_API_PORT, HAPROXY_PORT = 8080, 8081, 8090
SIDECAR_PORTS = {"api": 21000, "web": 21001, "guest": 21002}
UPSTREAM_PORTS = {"web": 9001, "guest": 9002}
# Longer than an anti-entropy interval, and than the retries of the clients.
RECOVERY_SECONDS = 150
TEMPLATE = '{{ key "app/color" }}{{ range service "api" }} {{ .Port }}{{ end }}'


class Site:
    """The host `back` runs api. The host `front` runs web, which may call api,
    and guest, which may not."""

    def __init__(self, binary, server_count, **client_config):
        self.server = Host(binary, "server0", **MESH).start()
        self.servers = [self.server] + [
            self.server.add(f"server{number}", "server", **MESH)
            for number in range(1, server_count)]
        self.front = self.server.add("front", **MESH, **client_config)
        self.back = self.server.add("back", **MESH, **client_config)
        self.hosts = {"api": self.back, "web": self.front, "guest": self.front}
        self.server.until_voters(server_count)
        self.write("kv/app/color", "blue")
        self.write("acl/policy", {
            "Name": "app", "Rules": 'key_prefix "app/" { policy = "read" }'})
        self.tokens = {name: self.write("acl/token", {
            "ServiceIdentities": [{"ServiceName": name}],
            "Policies": [{"Name": "app"}]})["SecretID"] for name in self.hosts}
        self.allow_only("web")
        for name in self.hosts:
            self.register(name, Port=API_PORT,
                          Connect={"SidecarService": self.sidecar_of(name)})

    def write(self, path, body):
        return self.server.admin("PUT", f"/v1/{path}", body).ok().json()

    def allow_only(self, caller):
        self.write("config", {"Kind": "service-intentions", "Name": "api",
                              "Sources": [{"Name": caller, "Action": "allow"}]})

    def register(self, name, **fields):
        self.hosts[name].put("/v1/agent/service/register",
                             {"Name": name, **fields},
                             headers={"X-Consul-Token": self.tokens[name]})

    def sidecar_of(self, name):
        address = self.hosts[name].address
        upstreams = [] if name == "api" else [{
            "DestinationName": "api", "LocalBindAddress": address,
            "LocalBindPort": UPSTREAM_PORTS[name]}]
        return {"Port": SIDECAR_PORTS[name], "Address": address,
                "Check": {"TTL": "1h", "Status": "passing"},
                "Proxy": {"LocalServiceAddress": address,
                          "Upstreams": upstreams}}

    @contextlib.contextmanager
    def sidecars(self):
        with contextlib.ExitStack() as stack:
            yield {name: stack.enter_context(
                Sidecar(host, name, number, token=self.tokens[name]))
                for number, (name, host) in enumerate(self.hosts.items())}

    def call_from(self, caller):
        return answers(self.front, UPSTREAM_PORTS[caller])

    def check_mesh(self, sidecars):
        def denials():
            return sidecars["api"].count("connect_authz.*rbac.denied")

        def is_guest_denied():
            equal(self.call_from("guest"), "", "the response to guest")
            return denials() > before

        until("web reaches api", lambda: self.call_from("web"), 60)
        # The counter distinguishes a denial from a proxy that does not work.
        before = denials()
        until("api's sidecar denies guest", is_guest_denied, 60)

    def kill_servers(self):
        for server in self.servers:
            server.kill()

    def restart_clients(self):
        for client in self.front, self.back:
            client.stop()
            client.launch()
        until("the agents listen", lambda: is_listening(self.front)
              and is_listening(self.back))

    def replace_server(self, number, token=""):
        """Starts a server with an empty disk at a lost server's address."""
        server = Host(self.server.binary, f"server{number}", token=token,
                      **MESH)
        server.address = self.servers[number].address
        return server.start(RECOVERY_SECONDS)


def is_listening(node):
    with contextlib.suppress(OSError), node.connect():
        return True
    return False


def rendered(home):
    path = home / "rendered"
    return path.read_text() if path.exists() else ""


@contextlib.contextmanager
def working_applications(site, home, consul_template):
    """Starts all third-party programs without any state, and checks them."""
    front = site.front
    (home / "rendered").unlink(missing_ok=True)
    (home / "template").write_text(TEMPLATE)
    (home / "haproxy.cfg").write_text(HAPROXY.format(
        address=front.address, dns_port=DNS_PORT, port=HAPROXY_PORT, holds=""))
    with (site.sidecars() as sidecars,
          running("haproxy", "-db", "-f", home / "haproxy.cfg",
                  log=home / "haproxy.log"),
          running(consul_template, f"-consul-addr={front.address}:{HTTP_PORT}",
                  f"-consul-token={site.tokens['web']}", "-max-stale=87600h",
                  f"-template={home}/template:{home}/rendered",
                  log=home / "template.log")):
        until("consul-template renders",
              lambda: rendered(home) == f"blue {API_PORT}", 60)
        until("HAProxy reaches api", lambda: answers(front, HAPROXY_PORT), 60)
        site.check_mesh(sidecars)
        yield sidecars


def check_convergence(site, home):
    site.write("kv/app/color", "green")
    site.allow_only("guest")
    for what, condition in {
        "consul-template renders the new value and instance":
            lambda: rendered(home) == f"green {API_PORT} {SECOND_API_PORT}",
        "HAProxy reaches the new instance":
            lambda: answers(site.front, HAPROXY_PORT) == "second /",
        "guest is allowed": lambda: site.call_from("guest"),
        "web is denied": lambda: not site.call_from("web"),
        "five nodes and three sidecars are healthy": lambda: [
            entry["Status"] for entry in site.server.admin(
                "GET", "/v1/health/state/any").json()] == ["passing"] * 8,
    }.items():
        until(what, condition, RECOVERY_SECONDS, 0.2)


@test("applications restart without servers, ignore an empty cluster, and "
      "follow a restored one")
def total_loss(binary, home):
    need("haproxy")
    envoy()
    consul_template = go_build(home, CONSUL_TEMPLATE, "build")
    site = Site(binary, 3,
                outage={"save_key_values": True, "save_private_keys": True})
    with (Service(site.back, "first", API_PORT),
          Service(site.back, "second", SECOND_API_PORT)):
        with working_applications(site, home, consul_template) as sidecars:
            backup = site.server.admin("GET", "/v1/snapshot").ok().body
            site.kill_servers()
            site.front.until_log("no server responds")
            site.check_mesh(sidecars)

        site.restart_clients()
        with working_applications(site, home, consul_template):
            site.register("api", ID="api2", Port=SECOND_API_PORT)

        site.server = site.replace_server(0)
        site.restart_clients()
        with working_applications(site, home, consul_template):
            equal(site.front.http("GET", "/v1/catalog/nodes").status, 500,
                  "a default read while the cluster is empty")
            site.server.admin("PUT", "/v1/snapshot", backup).ok()
            until("a client reconnects", site.front.is_ready, RECOVERY_SECONDS)
            for number in 1, 2:
                site.replace_server(
                    number, site.server.new_token("server")["Token"])
            check_convergence(site, home)


@test("by default, a running Envoy loses no request when its agent restarts "
      "without servers")
def running_proxy(binary):
    def stream_attempts():
        return [sidecar.count("cluster.local_agent.upstream_rq_total")
                for sidecar in sidecars.values()]

    envoy()
    site = Site(binary, 1)
    with Service(site.back, "first", API_PORT), site.sidecars() as sidecars:
        site.check_mesh(sidecars)
        with Traffic(site.front, UPSTREAM_PORTS["web"]) as traffic:
            before = stream_attempts()
            site.kill_servers()
            site.restart_clients()
            until("each Envoy reaches its agent again", lambda: all(
                new > old for new, old in
                zip(stream_attempts(), before, strict=True)), 60, 0.2)
            # These outlast the time for which an agent waits for a server.
            target = traffic.good + 1500
            until("more requests", lambda: traffic.good > target or traffic.bad,
                  RECOVERY_SECONDS)
        equal(traffic.bad, 0, "failed requests")
        site.check_mesh(sidecars)
        for host in site.front, site.back:
            saved = (host.data_dir / "last-answers").read_bytes()
            for secret in "PRIVATE KEY", *site.tokens.values():
                check(secret.encode() not in saved, f"{secret} was saved")

        site.server.start()
        site.allow_only("guest")
        until("guest is allowed", lambda: site.call_from("guest"),
              RECOVERY_SECONDS, 0.2)


if __name__ == "__main__":
    main()
