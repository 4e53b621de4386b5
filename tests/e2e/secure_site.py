"""A cluster with TLS, gossip encryption and default-deny ACLs."""

import contextlib
import json
import uuid

from node import Node, check, run, until

ROOT = "5d1c7a52-0b1e-4c57-9a43-7f6e2b8d9c10"
READS = ('service_prefix "" { policy = "read" } '
         'node_prefix "" { policy = "read" }')


class Authority:
    """A CA in its own directory."""

    def __init__(self, binary, home, days=1825):
        self.binary, self.home = binary, home
        self.file = home / "consul-agent-ca.pem"
        home.mkdir()
        self.create("ca", f"-days={days}")

    def create(self, kind, *flags):
        with contextlib.chdir(self.home):
            return run(self.binary, "tls", kind, "create", *flags).ok()

    def issue(self, *flags):
        """Returns the settings for a new certificate."""
        saved = self.create("cert", *flags).out.splitlines()[-2:]
        cert, key = (str(self.home / line.split()[-1]) for line in saved)
        return {"cert_file": cert, "key_file": key}


class Host(Node):
    """An agent whose requests and commands use the management token."""

    def __init__(self, binary, home, name, config):
        super().__init__(binary, f"-node={name}", config=config,
                         data_dir=home / name)
        self.name = name

    def override(self, **settings):
        """Replaces the earlier overrides of the working configuration."""
        self.define("zz", settings)
        return self

    def http(self, method, path, body=None, headers=None, **options):
        return super().http(method, path, body,
                            headers or {"X-Consul-Token": ROOT}, **options)

    def cli(self, *args, token=ROOT):
        return run(self.binary, *args, PRAETOR_HTTP_TOKEN=token,
                   PRAETOR_HTTP_ADDR=f"{self.address}:8500")

    def findings(self):
        output = self.cli("doctor", "-format=json")
        check(output.out, output.err)
        # Other tests can really make the machine's disk slow.
        return [found for found in json.loads(output.out)
                if found["Check"] != "disk-latency"]

    def warnings(self):
        return [found for found in self.findings() if found["Level"] != "note"]


class Site:
    """The servers trust `ca` and `old_ca`, but not `foreign_ca`."""

    def __init__(self, binary, home, size=3):
        self.binary, self.home = binary, home
        self.ca = Authority(binary, home / "ca")
        self.old_ca = Authority(binary, home / "old-ca", days=3)
        self.foreign_ca = Authority(binary, home / "foreign-ca")
        bundle = home / "bundle.pem"
        bundle.write_text(self.old_ca.file.read_text()
                          + self.ca.file.read_text())
        self.client_files = self.ca.issue("-client")
        self.common = {
            "ca_file": str(bundle), "verify_incoming": True,
            "verify_outgoing": True, "verify_server_hostname": True,
            "encrypt": run(binary, "keygen").ok().out.strip(),
            "primary_datacenter": "dc1", "connect": {"enabled": True},
            "retry_interval": "1s", "retry_interval_wan": "1s"}
        self.servers = [self.server(f"server{n}", size) for n in range(size)]
        self.joins = [f"-retry-join={host.address}" for host in self.servers]
        for host in self.servers:
            host.flags += self.joins if size > 1 else []
            host.launch()
        for host in self.servers:
            until("a leader", host.is_ready)
        self.first = self.servers[0]
        until("the management token", lambda: self.first.http(
            "GET", "/v1/acl/token/self").status == 200)
        self.reader = self.token(READS)

    def host(self, name, tokens, **settings):
        return Host(self.binary, self.home, name, {
            **self.common, **settings, "acl": {
                "enabled": True, "default_policy": "deny", "tokens": tokens,
                "enable_token_replication": "replication" in tokens}})

    def server(self, name, size=1, datacenter="dc1", **tokens):
        backups = self.home / f"backups-{datacenter}"
        backups.mkdir(exist_ok=True)
        return self.host(
            name, {"master": ROOT, "agent": ROOT, "dns": ROOT, **tokens},
            server=True, bootstrap_expect=size, datacenter=datacenter,
            snapshot={"path": str(backups), "interval": "3s"},
            autopilot={"cleanup_dead_servers": False,
                       "last_contact_threshold": "3s"},
            performance={"raft_multiplier": 10 if size > 1 else 1},
            **self.ca.issue("-server", f"-dc={datacenter}"))

    def secondary(self, name, token, datacenter="dc2"):
        host = self.server(name, datacenter=datacenter, replication=token)
        host.flags.append(f"-retry-join-wan={self.first.address}")
        return host.start()

    def client(self, name):
        """Returns a client agent that is not started yet."""
        host = self.host(name, {"agent": self.node_token(name),
                                "dns": self.reader}, **self.client_files)
        host.flags += self.joins
        return host

    def token(self, rules="", **fields):
        if rules:
            fields["Policies"] = [{"ID": self.first.put("/v1/acl/policy", {
                "Name": uuid.uuid4().hex, "Rules": rules}).json()["ID"]}]
        return self.first.put("/v1/acl/token", fields).json()["SecretID"]

    def node_token(self, name):
        return self.token(
            NodeIdentities=[{"NodeName": name, "Datacenter": "dc1"}])

    def service_token(self, name):
        return self.token(ServiceIdentities=[{"ServiceName": name}])

    def describe(self, secret):
        return self.first.get("/v1/acl/token/self",
                              headers={"X-Consul-Token": secret})

    def set_rules(self, secret, rules):
        policy = self.describe(secret)["Policies"][0]
        self.first.put(f"/v1/acl/policy/{policy['ID']}",
                       {**policy, "Rules": rules})

    def revoke(self, secret):
        accessor = self.describe(secret)["AccessorID"]
        self.first.http("DELETE", f"/v1/acl/token/{accessor}").ok()
