"""A real Consul cluster beside new praetor servers, for live migration tests.

Consul 1.8.7 comes from Debian 11's package. Set PRAETOR_CONSUL to the path of a
Consul program to use that instead."""

import atexit
import functools
import os
import pathlib
import shutil
import tempfile

from builds import fetch, folder, need, succeed
from cluster import Cluster
from isolation import isolate_network
from node import HTTP_PORT, Node, Skipped, run, until

# The management tokens of the two clusters.
CONSUL_TOKEN = "c0c0c0c0-1111-4222-8333-444444444444"
PRAETOR_TOKEN = "d1d1d1d1-1111-4222-8333-444444444444"
AS_ADMIN = {"X-Consul-Token": CONSUL_TOKEN}
GOSSIP_KEY = "cHJhZXRvciBsaXZlIG1pZ3JhdGlvbiB0ZXN0IGtleSE="
HOST_RULES = """
node_prefix "" { policy = "write" }
service_prefix "" { policy = "write" }
"""
SLOW = 90  # seconds, for steps that involve an election in Consul


@functools.cache
def install_consul():
    """Returns the path of Consul. The system's package lists stay untouched."""
    if "PRAETOR_CONSUL" in os.environ:
        return os.environ["PRAETOR_CONSUL"]
    # It must outlast the first test, which cuts this process off the network.
    scratch = pathlib.Path(tempfile.mkdtemp(prefix="praetor-consul-"))
    atexit.register(shutil.rmtree, scratch)
    root = folder("consul-bullseye", scratch)
    program = root / "usr/bin/consul"
    if not program.exists():
        need("apt-get", "dpkg")
        mirrors = succeed("apt-get", "indextargets", "--format", "$(REPO_URI)",
                          "Label: Debian").split()
        if not mirrors:
            raise Skipped("apt has no Debian mirror to fetch Consul from")
        (root / "lists/partial").mkdir(parents=True, exist_ok=True)
        (root / "sources.list").write_text(f"deb {mirrors[0]} bullseye main\n")
        apt = ["apt-get", "-qq", f"-oDir::Etc::sourcelist={root}/sources.list",
               "-oDir::Etc::sourceparts=-", f"-oDir::State::lists={root}/lists",
               f"-oDir::Cache={root}"]
        fetch("Debian 11's package list", *apt, "update")
        fetch("Consul", *apt, "download", "consul/bullseye", cwd=root)
        succeed("dpkg", "-x", next(root.glob("consul_*.deb")), root)
    return str(program)


def healthy_nodes(agent, service, options=""):
    """The nodes on which `agent` finds the service passing; None on errors."""
    path = f"/v1/health/service/{service}?passing{options}"
    response = agent.http("GET", path, headers=AS_ADMIN)
    if response.status != 200:
        return None
    return sorted(entry["Node"]["Node"] for entry in response.json())


class Migration:
    """Both clusters, before `migrate start`. Each host is a Consul client
    agent with the service "web", and knows only Consul's servers. `config`
    applies to all agents."""

    def __init__(self, binary, home, consul_servers=1, praetor_servers=1,
                 hosts=0, acls=True, config=None):
        self.binary = binary
        self.consul_binary = install_consul()
        isolate_network()
        self.home = home
        self.acls = acls
        self.config = config or {}
        self.consul_servers = []
        for number in range(consul_servers):
            self.consul_servers.append(self.launch_consul(
                f"consul{number}",
                {"server": True, "bootstrap_expect": consul_servers,
                 "performance": {"raft_multiplier": 1},
                 **self.settings(master=CONSUL_TOKEN, agent=CONSUL_TOKEN)}))
        self.consul = self.consul_servers[0]
        self.praetor = Cluster(
            binary, home, praetor_servers,
            config=self.settings(master=PRAETOR_TOKEN, agent=PRAETOR_TOKEN))
        for server in self.consul_servers:
            self.await_consul(server)
        self.host_token = self.create_token("host", HOST_RULES) if acls else ""
        self.hosts = [self.launch_host(f"host{number}")
                      for number in range(hosts)]
        for host in self.hosts:
            self.await_host(host)

    def settings(self, **tokens):
        acl = {"enabled": True, "default_policy": "deny", "tokens": tokens}
        return {"disable_update_check": True, "encrypt": GOSSIP_KEY,
                "primary_datacenter": "dc1", "retry_interval": "200ms",
                **({"acl": acl} if self.acls else {}), **self.config}

    def launch_consul(self, name, config):
        servers = [server.address for server in self.consul_servers]
        agent = Node(self.consul_binary, f"-node={name}",
                     config={"retry_join": servers, **config},
                     data_dir=self.home / name)
        agent.name = name
        return agent.launch()

    def launch_host(self, name):
        return self.launch_consul(name, {
            "service": {"name": "web", "port": 80},
            **self.settings(agent=self.host_token, default=self.host_token),
            "retry_interval": "5s"})

    def await_consul(self, server):
        path = "/v1/acl/policies" if self.acls else "/v1/catalog/nodes"
        until(f"Consul is ready at {server.address}",
              lambda: server.is_ready() and healthy_nodes(server, "consul")
              and server.http("GET", path, headers=AS_ADMIN).status == 200,
              SLOW)

    def await_host(self, host, through=None):
        """Waits until an agent, by default its own, finds the host's "web"."""
        agent = through or host
        until(f"{agent.address} finds web on {host.name}",
              lambda: agent.is_ready()
              and host.name in (healthy_nodes(agent, "web") or []), SLOW)

    def create_token(self, name, rules):
        """Creates a policy and a token in Consul, and returns the secret."""
        self.consul.put("/v1/acl/policy", {"Name": name, "Rules": rules},
                        headers=AS_ADMIN)
        return self.consul.put("/v1/acl/token", {"Policies": [{"Name": name}]},
                               headers=AS_ADMIN).json()["SecretID"]

    def running_servers(self):
        return [server for server in self.praetor.nodes
                if server.process.poll() is None]

    def leader(self):
        return self.praetor.leader(self.running_servers())

    def migrate(self, *arguments):
        """Runs `praetor migrate` against the praetor leader."""
        return run(self.binary, "migrate", *arguments, seconds=SLOW,
                   CONSUL_HTTP_ADDR=f"{self.leader().address}:{HTTP_PORT}",
                   CONSUL_HTTP_TOKEN=PRAETOR_TOKEN)

    def status(self):
        return self.leader().get("/v1/operator/migration",
                                 headers={"X-Consul-Token": PRAETOR_TOKEN})

    def start(self):
        """Runs `migrate start`, and waits until Consul lists our servers."""
        addresses = [f"http://{server.address}:{HTTP_PORT}"
                     for server in self.consul_servers]
        token = [f"-consul-token={CONSUL_TOKEN}"] if self.acls else []
        self.migrate("start", *token, *addresses).ok()
        for number in range(len(self.praetor.nodes)):
            until("Consul lists the praetor servers",
                  lambda path=f"/v1/health/node/s{number}":
                  self.consul.get(path, headers=AS_ADMIN))
        return self

    def move(self, host, program):
        """Replaces the host's agent with `self.binary` or `self.consul_binary`,
        and waits until both sides find its service."""
        host.stop()
        host.binary = program
        host.launch()
        # Until then, the records can be left over from the former agent.
        old_side, liveness = (
            (self.consul, "praetorHealth") if program == self.binary
            else (self.leader(), "consulHealth"))
        path = f"/v1/health/node/{host.name}"
        until(f"{host.name} has {liveness}", lambda: liveness
              in old_side.http("GET", path, headers=AS_ADMIN).text, SLOW)
        for agent in (host, self.consul, self.leader()):
            self.await_host(host, agent)
