"""A server with ACLs, its client agents, and a service for their views."""

from node import Node, until

ROOT = {"X-Consul-Token": "root"}
APP = "22222222-2222-4333-8444-555555555555"
RULES = ('service_prefix "" { policy = "write" } '
         'node_prefix "" { policy = "read" }')
WEB = "/v1/health/service/web?cached"


def settings(**acl):
    return {"connect": {"enabled": True}, "dns_config": {"use_cache": True},
            "performance": {"rpc_hold_timeout": "1s"},
            "limits": {"http_max_conns_per_client": 0},
            "acl": {"enabled": True, "default_policy": "deny", **acl,
                    "tokens": {"initial_management": "root", "agent": "root",
                               "dns": APP}}}


def start_client(binary, directory, server, config):
    client = Node(binary, f"-node={directory.name}", config=config,
                  data_dir=directory)
    client.flags.append(f"-retry-join={server.address}")
    client.environment["PRAETOR_LOOPS"] = "2"
    return client.start()


def register(server, number, status="passing"):
    until("the instance is registered", lambda: server.http(
        "PUT", "/v1/catalog/register", {
            "Node": f"n{number}", "Address": f"127.9.0.{number}",
            "NodeMeta": {"rack": "r1"},
            "Service": {"Service": "web", "Port": 80, "Tags": [f"v{number}"]},
            "Check": {"Name": "up", "ServiceID": "web", "Status": status}},
        ROOT).status == 200)


def waiting_at(server):
    reports = server.get("/v1/operator/watchers?service=web", headers=ROOT)
    return sum(watcher["Waiting"] for watcher in reports[0]["Report"])
