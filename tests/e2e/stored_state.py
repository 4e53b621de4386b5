"""A server with ACLs, and its whole state as the HTTP API shows it."""

import urllib.parse

from jwt_issuer import AS_ROOT, ROOT, start_with_acls
from node import equal, until

SERVER = "server"
COMPACTING = {"raft_snapshot_threshold": 8, "raft_trailing_logs": 1,
              "raft_snapshot_interval": "100ms"}
LISTS = {
    "key": ("/v1/kv/?recurse", "Key"),
    "session": ("/v1/session/list", "ID"),
    "query": ("/v1/query", "ID"),
    "config": ("/v1/config/", "Kind", "Name"),
    "intention": ("/v1/connect/intentions", "DestinationName", "SourceName",
                  "SourceNS", "SourcePeer", "DestinationNS"),
    "token": ("/v1/acl/tokens", "AccessorID"),
    "policy": ("/v1/acl/policies", "ID"),
    "role": ("/v1/acl/roles", "ID"),
    "method": ("/v1/acl/auth-methods", "Name"),
    "rule": ("/v1/acl/binding-rules", "ID"),
}


def escaped(name):
    return urllib.parse.quote(name, safe="").replace(".", "%2E")


class Server:
    """Sends requests with the management token."""

    def __init__(self, binary, data_dir, **settings):
        self.node = start_with_acls(
            binary, "-server", "-bootstrap", f"-node={SERVER}",
            data_dir=data_dir, settings={
                "disable_update_check": True, "connect": {"enabled": True},
                "acl": {"enabled": True, "default_policy": "deny",
                        "tokens": {"master": ROOT, "agent": ROOT}}} | settings)

    def send(self, method, path, body=None, token=ROOT):
        return self.node.http(method, path, body, {"X-Consul-Token": token})

    def get(self, path):
        return self.node.get(path, headers=AS_ROOT)

    def put(self, path, body=None):
        return self.send("PUT", path, body).ok().json()

    def delete(self, path):
        self.send("DELETE", path).ok()

    def register(self, node="db", **fields):
        return self.send("PUT", "/v1/catalog/register",
                         {"Node": node, "Address": "127.0.0.9", **fields})

    def token(self, name, rules):
        self.put("/v1/acl/policy", {"Name": name, "Rules": rules})
        return self.put("/v1/acl/token", {"Policies": [{"Name": name}]})

    def save(self):
        return self.send("GET", "/v1/snapshot").ok().body

    def restore(self, archive, *parts, token=ROOT):
        query = urllib.parse.urlencode([("only", part) for part in parts])
        path = f"/v1/snapshot/part?{query}" if parts else "/v1/snapshot"
        return self.send("PUT", path, archive, token)

    def await_snapshots(self, count):
        """Makes log entries that change no record. Needs `COMPACTING`."""
        def written():
            self.put("/v1/catalog/deregister", {"Node": "absent"})
            return self.node.log().count("wrote a snapshot")

        wanted = written() + count
        until("new Raft snapshots", lambda: written() >= wanted, 60)

    def records(self):
        """All records by kind and names, except the server's own node."""
        found = {}
        for kind, (path, *fields) in LISTS.items():
            response = self.send("GET", path)
            for record in response.ok().json() if response.body else []:
                found[(kind, *map(record.get, fields))] = record
        for node in self.get("/v1/internal/ui/nodes"):
            name = node["Node"]
            if name == SERVER:
                continue
            for service in node.pop("Services") or []:
                found["service", name, service["ID"]] = service
            for check in node.pop("Checks") or []:
                found["check", name, check["CheckID"]] = check
            found["node", name] = node
        return found


def equal_records(found, wanted, what):
    for name in {**wanted, **found}:
        equal(found.get(name), wanted.get(name), f"{what}: {name!r:.200}")
