"""Independent clusters and the peerings between them."""

from cluster import Cluster
from node import HTTP_PORT, Node, run, until

PEERING_PORT = 8503


class Side(Cluster):
    """A cluster that its peers know as `name`, which is also its datacenter.
    With `acl`, it denies by default, and the methods here send the management
    token. Requests go to the first running server unless `via` is an agent."""

    def __init__(self, binary, home, name, size=1, acl=False, config=None):
        self.binary = binary
        self.home = home / name
        self.name = name
        self.token = f"{name}-management" if acl else ""
        self.settings = {"datacenter": name, **(config or {})}
        if acl:
            self.settings["acl"] = {
                "enabled": True, "default_policy": "deny",
                "tokens": {"initial_management": self.token,
                           "agent": self.token}}
        super().__init__(binary, self.home, size, config=self.settings)
        until(f"{name} has a CA and lists its servers", self.can_peer)

    def can_peer(self):
        roots = self.http("GET", "/v1/connect/ca/roots")
        servers = self.http("GET", "/v1/catalog/service/consul")
        return (roots.status == servers.status == 200 and roots.json()["Roots"]
                and len(servers.json()) == len(self.nodes))

    def running(self):
        return [node for node in self.nodes if node.process.poll() is None]

    def add_client(self, name="client", config=None):
        return Node(self.binary, f"-node={name}",
                    f"-retry-join={self.running()[0].address}",
                    config={**self.settings, **(config or {})},
                    data_dir=self.home / name).start()

    def http(self, method, path, body=None, via=None, token=None):
        secret = self.token if token is None else token
        return (via or self.running()[0]).http(
            method, path, body, {"X-Consul-Token": secret})

    def get(self, path, **options):
        return self.http("GET", path, **options).ok().json()

    def put(self, path, body=None, **options):
        return self.http("PUT", path, body, **options).ok()

    def cli(self, *args, via=None):
        address = (via or self.running()[0]).address
        return run(self.binary, *args, CONSUL_HTTP_TOKEN=self.token,
                   CONSUL_HTTP_ADDR=f"{address}:{HTTP_PORT}")

    def create_token(self, policy_name, rules):
        """Returns the secret of a new ACL token with these rules."""
        self.put("/v1/acl/policy", {"Name": policy_name, "Rules": rules})
        token = self.put("/v1/acl/token", {"Policies": [{"Name": policy_name}]})
        return token.json()["SecretID"]

    def register(self, service, node="host", address="127.0.0.9",
                 status="passing", **fields):
        """Adds an instance with one check to the catalog."""
        self.put("/v1/catalog/register", {
            "Node": node, "Address": address,
            "Service": {"Service": service, "Port": 80, **fields},
            "Check": {"Name": f"{service} check", "Status": status,
                      "ServiceID": fields.get("ID", service)}})

    def export(self, consumer, *services):
        """Replaces all exports with `services` for the side `consumer`."""
        self.put("/v1/config", {
            "Kind": "exported-services", "Name": "default", "Services": [
                {"Name": service, "Consumers": [{"Peer": consumer.name}]}
                for service in services]})

    def generate_token(self, dialer, **fields):
        response = self.http("POST", "/v1/peering/token",
                             {"PeerName": dialer.name, **fields})
        return response.ok().json()["PeeringToken"]

    def establish(self, acceptor, token):
        """Returns the response, which may be an error."""
        return self.http("POST", "/v1/peering/establish",
                         {"PeerName": acceptor.name, "PeeringToken": token})

    def until_state(self, other, state):
        """Waits for the peering with `other`, and returns it."""
        def in_state():
            response = self.http("GET", f"/v1/peering/{other.name}")
            return (response.status == 200
                    and response.json()["State"] == state and response.json())

        return until(f"{self.name} sees {other.name} as {state}", in_state)

    def imported(self, exporter, service, **options):
        return self.get(f"/v1/health/service/{service}?peer={exporter.name}",
                        **options)

    def until_imported(self, exporter, service, count=1):
        until(f"{self.name} imports {count} of {service}",
              lambda: len(self.imported(exporter, service)) == count)


def peer(acceptor, dialer, **token_fields):
    """Peers two sides, and waits until both are active."""
    dialer.establish(acceptor,
                     acceptor.generate_token(dialer, **token_fields)).ok()
    acceptor.until_state(dialer, "ACTIVE")
    dialer.until_state(acceptor, "ACTIVE")


def peered(binary, home, **options):
    """Returns the sides "east", which accepts, and "west", which dials."""
    east = Side(binary, home, "east", **options)
    west = Side(binary, home, "west", **options)
    peer(east, west)
    return east, west
