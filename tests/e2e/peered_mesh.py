"""Services, sidecars and mesh gateways on a side of a peering."""

import itertools

from node import until
from proxies import Service, Sidecar, answers, register

GATEWAY_PORT = 8443
XDS = {"ports": {"grpc": 8502}}
DISCOVERY_RULES = ('service_prefix "" { policy = "read" }\n'
                   'node_prefix "" { policy = "read" }\n')


class Host:
    """An agent of `side` whose processes end with the ExitStack `stack`. Each
    proxy has a token of its own if the side has ACLs."""

    def __init__(self, stack, side, agent):
        self.stack = stack
        self.side = side
        self.agent = agent
        self.address = agent.address
        self.numbers = itertools.count()
        self.envoys = {}

    def put(self, path, body=None):
        return self.side.put(path, body, via=self.agent)

    def start_envoy(self, name, *flags, rules=""):
        token = self.side.token and self.side.create_token(
            name, f'service_prefix "{name}" {{ policy = "write" }}\n'
            + DISCOVERY_RULES + rules)
        self.envoys[name] = self.stack.enter_context(Sidecar(
            self.agent, None, next(self.numbers), *flags, token=token))

    def add_service(self, name, port, upstreams=(), **fields):
        """The sidecar listens on `port` + 1."""
        register(self, name, port, port + 1, upstreams, **fields)
        self.start_envoy(name, f"-sidecar-for={name}")
        return self.stack.enter_context(
            Service(self, f"{self.side.name}-{name}", port))

    def add_gateway(self, kind="mesh", port=GATEWAY_PORT, **fields):
        name = f"{kind}-gateway"
        self.put("/v1/agent/service/register", {
            "Kind": name, "Name": name, "Address": self.address, "Port": port,
            **fields})
        self.start_envoy(name, f"-gateway={kind}", f"-proxy-id={name}",
                         rules='mesh = "write"')

    def until_reply(self, port, responder, path="/"):
        """An empty `responder` waits for requests to fail."""
        until(f"{path} at port {port} reaches {responder or 'no service'}",
              lambda: answers(self, port, path).split(" ")[0] == responder)


def source(name, action="allow", peer="west"):
    """An item of the Sources of a service-intentions entry."""
    return {"Name": name, "Peer": peer, "Action": action}
