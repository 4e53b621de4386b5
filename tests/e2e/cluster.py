"""Several servers, each a process, for the tests that need them."""

import contextlib

from node import Node, run, until


class Cluster:
    """Servers that at first know only the addresses they were given."""

    def __init__(self, binary, home, size=3, transport="link", config=None):
        self.nodes = []
        self.transport = transport
        settings = {"node_transport": transport, "log_level": "INFO",
                    **(config or {})}
        for number in range(size):
            one = Node(binary, "-server", f"-bootstrap-expect={size}",
                       f"-node=s{number}", config=settings,
                       data_dir=home / f"data{number}")
            if number % 2 == 1:  # as on a larger machine, however few ask
                one.environment["PRAETOR_LOOPS"] = "2"
            for other in self.nodes[:2]:
                one.flags.append(f"-retry-join={other.address}")
            self.nodes.append(one)
        # The first server also joins the last one, in case it is started
        # again.
        self.nodes[0].flags.append(f"-retry-join={self.nodes[-1].address}")
        for one in self.nodes:
            one.launch()
        for one in self.nodes:
            until(f"a leader at {one.address}", one.is_ready)

    def leader_address(self, via):
        return via.http("GET", "/v1/status/leader").json().rsplit(":", 1)[0]

    def leader(self, among=None):
        """Returns the server that all of `among` take for the leader."""
        among = among or self.nodes

        def agreed():
            try:
                said = {self.leader_address(one) for one in among}
            except OSError:
                return None
            return [one for one in self.nodes
                    if said == {one.address} and one in among]
        return until("one leader that all agree on", agreed)[0]

    def others(self, one):
        return [other for other in self.nodes if other is not one]


def is_value(node, key, value, options=""):
    answer = node.http("GET", f"/v1/kv/{key}?raw{options}")
    return answer.status == 200 and answer.body == value


def is_member(node):
    try:
        return len(node.get("/v1/agent/members")) > 1
    except OSError:
        return False


def certificates(binary, home):
    """Returns settings for a server and for a client of one authority."""
    home.mkdir(exist_ok=True)
    made = {}
    with contextlib.chdir(home):
        run(binary, "tls", "ca", "create").ok()
        for kind in ("server", "client"):
            run(binary, "tls", "cert", "create", f"-{kind}").ok()
    for kind in ("server", "client"):
        stem = home / f"dc1-{kind}-consul-0"
        made[kind] = {
            "ca_file": str(home / "consul-agent-ca.pem"),
            "cert_file": f"{stem}.pem", "key_file": f"{stem}-key.pem",
            "verify_incoming": True, "verify_outgoing": True,
            "verify_server_hostname": True}
    return made
