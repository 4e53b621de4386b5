"""A server with a database, and client agents that outlive it."""

from acl_setup import AS_ROOT, create
from node import Node, until

ROOT = AS_ROOT["X-Consul-Token"]
DB = "/v1/health/service/db"
ADDRESS = "127.9.0.1"
SERVFAIL, NXDOMAIN = 2, 3
ACL = {"enabled": True, "default_policy": "deny", "token_ttl": "1ms",
       "tokens": {"initial_management": ROOT, "agent": ROOT, "dns": ROOT}}


def populate(server):
    server.put("/v1/catalog/register", {
        "Node": "db1", "Address": ADDRESS,
        "Service": {"Service": "db", "Port": 5432}}, headers=AS_ROOT)
    server.put("/v1/kv/mode", "a-password", headers=AS_ROOT)


def start_server(binary, home, **config):
    server = Node(binary, "-server", "-bootstrap", "-node=head", config=config,
                  data_dir=home / "head").start()
    populate(server)
    return server


def start_client(binary, home, server, name="worker", **config):
    return Node(binary, f"-node={name}", f"-retry-join={server.address}",
                "-retry-interval=200ms", data_dir=home / name, config={
                    "leave_on_terminate": False,
                    "performance": {"rpc_hold_timeout": "1s"},
                    **config}).start()


def relaunch(client):
    def is_listening():
        try:
            return client.http("GET", "/v1/agent/checks")
        except OSError:
            return None

    client.launch()
    until("the agent listens", is_listening)


def status(node, path, headers=None):
    return node.http("GET", path, headers=headers).status


def new_token(server):
    token = create(server, "token", ServiceIdentities=[{"ServiceName": "db"}])
    return token["AccessorID"], {"X-Consul-Token": token["SecretID"]}
