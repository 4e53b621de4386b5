"""Agents that `praetor cluster init` or `join` runs."""

from node import Node, run, until

API = "/v1/operator/cluster"
FAST = {"gossip_lan": {"probe_interval": "200ms", "probe_timeout": "100ms"},
        "autopilot": {"server_stabilization_time": "100ms"}}


class Host(Node):
    """Runs `cluster join` with the token, or `cluster init` without one."""

    def __init__(self, binary, name, *flags, token="", **config):
        super().__init__(binary, config=FAST | config)
        self.data_dir = self.home / "data"
        self.flags = [f"-data-dir={self.data_dir}", f"-node={name}", *flags]
        self.token = token

    def command(self):
        verb = ["join", self.token] if self.token else ["init"]
        return [self.binary, "cluster", verb[0], "-foreground",
                *super().command()[2:], *verb[1:]]

    def admin(self, method, path, body=None, via=None):
        secret = (self.data_dir / "cluster" / "admin-token").read_text()
        return (via or self).http(method, path, body,
                                  {"X-Consul-Token": secret})

    def as_owner(self, *words):
        """Runs a command as the owner of the data directory."""
        return run(self.binary, *words, seconds=90,
                   PRAETOR_DATA_DIR=str(self.data_dir),
                   PRAETOR_HTTP_ADDR=f"{self.address}:8500")

    def backups(self):
        return self.admin("GET", "/v1/snapshot/list").ok().json()["Backups"]

    def new_token(self, role="client", **fields):
        until("enrollment", lambda: "ClusterID" in self.admin("GET", API).text)
        return self.admin("POST", f"{API}/tokens",
                          {"Role": role, **fields}).ok().json()

    def add(self, name, role="client", **config):
        return Host(self.binary, name, token=self.new_token(role)["Token"],
                    **config).start()

    def scrape_config(self, hosts, ca_file=""):
        def complete():
            text = self.as_owner("cluster", "scrape-config", "-discover=false",
                                 f"-write-ca={ca_file}").ok().out
            return text.count("targets") == hosts and text
        return until("all hosts are in the catalog", complete)

    def until_writable(self, via):
        until("a write", lambda: self.admin(
            "PUT", "/v1/kv/probe", "x", via).status == 200, 40)

    def until_voters(self, count):
        until(f"{count} voters", lambda: count == self.admin(
            "GET", "/v1/operator/raft/configuration").text.count(
                '"Voter":true'), 40)
        until("all hosts have confirmed their keys", lambda: all(
            host["Generation"]
            for host in self.admin("GET", API).json()["Hosts"]))
