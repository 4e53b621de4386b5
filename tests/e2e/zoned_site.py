"""A cluster with default-deny ACLs and a client agent in each of three zones,
for the tests of PrioritizeByLocality and MinHealthyPercent."""

from acl_setup import AS_ROOT, ROOT, create
from cluster import Cluster
from node import Node, until
from proxies import MESH

REGIONS = {"a": "east", "b": "east", "c": "west"}
ACL = {"enabled": True, "default_policy": "deny"}
FAILOVER = {"PrioritizeByLocality": {"Mode": "failover"}}


def address_of(name):
    """An instance is named after its zone and a digit, such as "b1"."""
    return f"127.8.{ord(name[0])}.{name[1]}"


class Site:
    """The agent in zone b answers DNS queries from its cache."""

    def __init__(self, binary, home, servers=1, **config):
        self.cluster = Cluster(binary, home, servers, config={
            **MESH, **config, "acl": {**ACL, "tokens": {
                "initial_management": ROOT, "agent": ROOT}}})
        self.server = self.cluster.leader()
        until("ACLs are ready", lambda: self.server.http(
            "GET", "/v1/acl/tokens", headers=AS_ROOT).status == 200)
        self.token = create(self.server, "token", ServiceIdentities=[
            {"ServiceName": name} for name in ("api", "web", "db")])["SecretID"]
        self.headers = {"X-Consul-Token": self.token}
        dns = create(self.server, "token", TemplatedPolicies=[
            {"TemplateName": "builtin/dns"}])["SecretID"]
        self.agents = {}
        for zone, region in REGIONS.items():
            own = create(self.server, "token", NodeIdentities=[
                {"NodeName": zone, "Datacenter": "dc1"}])["SecretID"]
            self.agents[zone] = Node(
                binary, f"-node={zone}", f"-retry-join={self.server.address}",
                "-enable-local-script-checks", data_dir=home / zone, config={
                    **MESH, "ui": True, "leave_on_terminate": False,
                    "locality": {"region": region, "zone": zone},
                    "dns_config": {"use_cache": zone == "b"},
                    "acl": {**ACL, "tokens": {"agent": own, "dns": dns}},
                }).start()

    def put(self, zone, path, body=None):
        return self.agents[zone].put(f"/v1/{path}", body, headers=self.headers)

    def get(self, zone, path):
        return self.agents[zone].get(f"/v1/{path}", headers=self.headers)

    def define(self, kind, name, **fields):
        self.put("a", "config", {"Kind": kind, "Name": name, **fields})

    def register(self, name, check=(), **fields):
        self.put(name[0], "agent/service/register", {
            "Name": "api", "ID": name, "Address": address_of(name), **fields,
            "Check": {"CheckID": name, "TTL": "1h", "Status": "passing",
                      **dict(check)}})
        self.report("passing", name)

    def report(self, status, names):
        """Changes the checks one after the other, also in the catalog."""
        for name in names.split():
            self.put(name[0], f"agent/check/update/{name}", {"Status": status})
            until(f"{name} is {status}", lambda name=name: any(
                check["CheckID"] == name
                for check in self.get(name[0], f"health/state/{status}")))

    def until_dns(self, zone, names, service="api"):
        def resolve():
            try:
                return self.agents[zone].dns(f"{service}.service.consul",
                                             over_tcp=True).data("A")
            except OSError:
                return None

        until(f"zone {zone} resolves {service} to {names}",
              lambda: resolve() == sorted(map(address_of, names.split())))

    def save(self):
        return self.server.http("GET", "/v1/snapshot",
                                headers=AS_ROOT).ok().body

    def restore(self, snapshot):
        self.server.put("/v1/snapshot", snapshot, headers=AS_ROOT)

    def begin_outage(self):
        """Kills the servers, and then restarts the agents."""
        for server in self.cluster.nodes:
            server.kill()
        for agent in self.agents.values():
            agent.stop()
            agent.launch()
