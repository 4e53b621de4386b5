"""The cluster of permissions_test.py, and the records that its requests name.

The name of every protected record begins with `guarded`."""

import base64
import dataclasses
import itertools
import json
import string
import uuid

from grpc_calls import make_csr
from node import Node, equal, until

ROOT = "a0000000-0000-4000-8000-00000000000a"
CLUSTER_ID = "11111111-2222-4333-8444-555555555555"
GOSSIP_KEY = base64.b64encode(bytes(range(32))).decode()
# A JWT that expires in 2100, and the key that verifies it.
JWT = (
    "eyJhbGciOiJFUzI1NiJ9.eyJzdWIiOiJ0ZXN0IiwiaWF0IjoxMDAwMDAwMDAwLCJleHAiO"
    "jQxMDI0NDQ4MDB9.bbxMefYCUSpjuosewmnZFFup7M2DII5qXJtt8b9YniavxO3jPlJaxa"
    "DFaSov2F2H785Ia9kEBk0a0lEeJsxDMg")
JWT_KEY = """\
-----BEGIN PUBLIC KEY-----
MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEmhdCjY2nK+BIGShIYppGXNlAyfQ7
UZGSRCVk8g3eAgjF0oPjcHQ3/3NRw2GiormcDNbf+kgob0ol3qTkGso0mQ==
-----END PUBLIC KEY-----
"""
# What a secondary datacenter sends to get an intermediate CA for CLUSTER_ID.
CSR = """\
-----BEGIN CERTIFICATE REQUEST-----
MIIBGzCBwgIBADAOMQwwCgYDVQQDDANkYzMwWTATBgcqhkjOPQIBBggqhkjOPQMB
BwNCAASaF0KNjacr4EgZKEhimkZc2UDJ9DtRkZJEJWTyDd4CCMXSg+NwdDf/c1HD
YaKiuZwM1t/6SChvSiXepOQayjSZoFIwUAYJKoZIhvcNAQkOMUMwQTA/BgNVHREE
ODA2hjRzcGlmZmU6Ly8xMTExMTExMS0yMjIyLTQzMzMtODQ0NC01NTU1NTU1NTU1
NTUuY29uc3VsMAoGCCqGSM49BAMCA0gAMEUCIE1kHF+a7ts7chof+BbYZUKNj2f9
xljf8PF/KBEY3hKBAiEAwKV/T73tN2DPTcGeg7iguKFL/JW5W2nKaflXOMUhsYs=
-----END CERTIFICATE REQUEST-----
"""
JWT_METHOD = {"Type": "jwt", "Config": {
    "JWTValidationPubKeys": [JWT_KEY], "JWTSupportedAlgs": ["ES256"]}}
COORDINATE = {"Vec": [0.001] * 8, "Error": 1.0, "Height": 0.001}
SETTINGS = {
    "encrypt": GOSSIP_KEY, "primary_datacenter": "dc1", "log_level": "INFO",
    "ports": {"grpc": 8502},
    "connect": {"enabled": True, "ca_config": {"cluster_id": CLUSTER_ID}},
    "acl": {"enabled": True, "default_policy": "deny", "token_ttl": "5s",
            "enable_token_replication": True,
            "tokens": {"initial_management": ROOT, "agent": ROOT,
                       "replication": ROOT}}}
# The services on the server of each datacenter.
INSTANCES = [
    {"Name": "guarded", "Tags": ["guarded"]},
    {"Name": "guarded-proxy", "Kind": "connect-proxy", "Proxy": {
        "DestinationServiceName": "guarded", "Upstreams": [
            {"DestinationName": "guarded-db", "LocalBindPort": 2}]}},
    {"Name": "gateway", "Kind": "ingress-gateway", "Tags": ["guarded"]},
    {"Name": "guarded-mesh", "Kind": "mesh-gateway"}]
CONFIG_ENTRIES = [
    {"Kind": "proxy-defaults", "Name": "global"},
    {"Kind": "service-defaults", "Name": "guarded", "Protocol": "tcp"},
    {"Kind": "ingress-gateway", "Name": "gateway", "Listeners": [
        {"Port": 1, "Protocol": "tcp", "Services": [{"Name": "guarded"}]}]},
    {"Kind": "exported-services", "Name": "default", "Services": [
        {"Name": "guarded", "Consumers": [{"Peer": "other"}]}]},
    {"Kind": "service-intentions", "Name": "guarded", "Sources": [
        {"Name": "guarded-proxy", "Action": "allow"}]}]


def as_root(node, method, path, body=None):
    return node.http(method, path, body, {"X-Consul-Token": ROOT})


def write(node, path, body=None, method="PUT"):
    """Returns the JSON, if any, of a write that must succeed."""
    response = as_root(node, method, path, body)
    equal(response.status, 200, f"{method} {path} ({response.body[:200]})")
    return response.json() if response.body else None


def wait_for(node, path, part):
    def is_there():
        response = as_root(node, "GET", path)
        return response.status == 200 and part in response.text
    until(f"{part} in {path}", is_there)


@dataclasses.dataclass
class Way:
    """How a request gets to the place where it takes effect."""
    name: str
    entry: Node  # receives the request
    datacenter: str  # executes it
    agent: Node  # an agent in that datacenter, which requests may name
    is_forwarded: bool = False


class Federation:
    """A server and a client agent in dc1, and a server in dc2."""

    def __init__(self, binary, home, limits=()):
        def start(name, *flags):
            node = Node(binary, f"-node={name}", *flags, config=SETTINGS,
                        data_dir=home / name, limits=limits)
            self.names[node] = name
            return node.start()

        self.names = {}
        self.intention = None
        self.numbers = itertools.count(1)
        alone = "-server", "-bootstrap-expect=1"
        self.server = server = start("guarded-server", *alone)
        wait_for(server, "/v1/connect/ca/roots", "CERTIFICATE")
        self.client = client = start(
            "guarded-client", f"-retry-join={server.address}")
        self.secondary = secondary = start(
            "guarded-secondary", *alone, "-datacenter=dc2",
            f"-retry-join-wan={server.address}")
        self.ways = [
            Way("server", server, "dc1", server),
            Way("client", client, "dc1", client),
            Way("secondary", secondary, "dc2", secondary),
            Way("dc2 to dc1", secondary, "dc1", client, is_forwarded=True),
            Way("dc1 to dc2", server, "dc2", secondary, is_forwarded=True)]
        wait_for(server, "/v1/catalog/nodes?dc=dc2", "guarded-secondary")
        wait_for(secondary, "/v1/catalog/nodes?dc=dc1", "guarded-client")

    def token(self, rules, at=None, **fields):
        """Creates a token with a policy of its own; returns the token."""
        name = f"rules-{next(self.numbers)}"
        write(self.server, "/v1/acl/policy", {"Name": name, "Rules": rules})

        def created():  # a secondary datacenter may not have the policy yet
            response = as_root(at or self.server, "PUT", "/v1/acl/token",
                               {"Policies": [{"Name": name}], **fields})
            return response.status == 200 and response.json()
        return until(f"a token with {fields}", created)

    def add_records(self):
        """Writes the records that no request of the table removes."""
        for entry in CONFIG_ENTRIES:
            write(self.server, "/v1/config", entry)
        self.intention = write(self.server, "/v1/connect/intentions", {
            "SourceName": "web", "DestinationName": "guarded-db",
            "Action": "deny"}, "POST")["ID"]
        for node in self.server, self.secondary:
            write(node, "/v1/acl/auth-method",
                  {"Name": "guarded", **JWT_METHOD})
            write(node, "/v1/acl/binding-rule", {
                "AuthMethod": "guarded", "BindType": "service",
                "BindName": "visitor"})
            for instance in INSTANCES:
                write(node, "/v1/agent/service/register", {
                    "Port": 1, "Check": {"TTL": "1h", "Status": "passing"},
                    **instance})
            write(node, "/v1/catalog/register",
                  {"Node": "guarded-host", "Address": "127.0.0.1"})
            write(node, "/v1/catalog/register",
                  {"Node": "guarded-down", "Address": "127.0.0.1",
                   "Check": {"Name": "ping", "Status": "critical"}})
            write(node, "/v1/coordinate/update",
                  {"Node": "guarded-host", "Coord": COORDINATE})
            write(node, "/v1/event/fire/guarded", b"guarded")
        for node in self.names:
            wait_for(node, "/v1/event/list", "guarded")
            wait_for(node, "/v1/coordinate/nodes", "guarded-host")
            wait_for(node, "/v1/connect/intentions", self.intention)
            wait_for(node, "/v1/catalog/gateway-services/gateway", "guarded")
            wait_for(node, "/v1/health/service/guarded-mesh", "passing")
            wait_for(node, "/v1/agent/connect/ca/leaf/guarded", "CERTIFICATE")


class Records:
    """The values of the $placeholders of one row on one way. Each is a method,
    called on first use; most create a record, which the row may remove."""

    def __init__(self, federation, way):
        self.federation = federation
        self.way = way
        number = next(federation.numbers)
        self.name = f"guarded-{number}-x"
        self.values = {
            "n": number, "name": self.name, "dc": way.datacenter,
            "node": federation.names[way.agent], "csr": CSR, "jwt": JWT,
            "uuid": str(uuid.uuid4()),
            "address": way.agent.address, "server_node": "guarded-" + (
                "server" if way.datacenter == "dc1" else "secondary")}

    def __getitem__(self, placeholder):
        if placeholder not in self.values:
            self.values[placeholder] = getattr(self, placeholder)()
        return self.values[placeholder]

    def fill(self, template):
        """Replaces the placeholders in a path or a body."""
        if isinstance(template, (dict, list)):
            template = json.dumps(template)
        if template == "$snapshot":
            return self["snapshot"]
        return template and string.Template(template).substitute(self)

    def write(self, path, body=None, method="PUT"):
        return write(self.way.agent, path, self.fill(body), method)

    def service(self):
        """A service of the agent, with a TTL check of the same name."""
        self.write("/v1/agent/service/register", {"Name": "$name", "Check": {
            "CheckID": "$name", "TTL": "1h", "Status": "warning"}})
        wait_for(self.way.agent, f"/v1/health/checks/{self.name}", self.name)
        return self.name

    def node_check(self):
        """A TTL check of the agent that belongs to no service. All rows share
        its ID, since a leftover critical one would fail the node's services."""
        self.write("/v1/agent/check/register", {
            "Name": "of-node", "TTL": "1h", "Status": "warning"})
        return "of-node"

    def host(self):
        """A node with the ID $uuid, and a service and a check of its name."""
        self.write("/v1/catalog/register", {
            "Node": "$name", "ID": "$uuid", "Address": "127.0.0.1",
            "Service": {"Service": "$name"},
            "Check": {"Name": "$name", "ServiceID": "$name"}})
        return self.name

    def shared_host(self):
        """$host, with a service `other` of another team."""
        self.write("/v1/catalog/register", {
            "Node": "$host", "SkipNodeUpdate": True,
            "Service": {"Service": "other"}})
        return self.name

    def checked_host(self):
        """$host, with a check `disk` of the node itself."""
        self.write("/v1/catalog/register", {
            "Node": "$host", "SkipNodeUpdate": True, "Check": {"Name": "disk"}})
        return self.name

    def leaf_csr(self):
        """A line before the PEM block names the service, as a denial does."""
        return "guarded\n" + make_csr(
            f"URI:spiffe://{CLUSTER_ID}.consul/ns/default/dc/"
            f"{self.way.datacenter}/svc/guarded")

    def gateway_csr(self):
        return make_csr(f"URI:spiffe://{CLUSTER_ID}.consul/gateway/mesh/dc/"
                        f"{self.way.datacenter}")

    def raft_address(self):
        return self.way.agent.get("/v1/status/leader")

    def key(self):
        self.write(f"/v1/kv/{self.name}", "$name")
        return self.name

    def old_index(self):
        """The index of an earlier version of $key."""
        index = as_root(self.way.agent, "GET", f"/v1/kv/{self['key']}").index
        self.write(f"/v1/kv/{self.name}", "newer")
        return index

    def primary_index(self):
        return as_root(self.way.agent, "GET", "/v1/changes?last=1&dc=dc1").index

    def snapshot(self):
        """A snapshot that lacks the key $name."""
        archive = as_root(self.way.agent, "GET", "/v1/snapshot").ok().body
        self.key()
        return archive

    def session(self):
        return self.write("/v1/session/create",
                          {"Name": "$name", "TTL": "1h"})["ID"]

    def query(self):
        return self.write("/v1/query", {
            "Name": "$name", "Token": ROOT, "Service": {"Service": "guarded"}},
            "POST")["ID"]

    def open_query(self):
        """A prepared query that runs with the caller's token."""
        return self.write("/v1/query", {
            "Name": "$name", "Service": {"Service": "guarded"}}, "POST")["ID"]

    def entry(self):
        self.write("/v1/config", {"Kind": "service-defaults", "Name": "$name"})
        return self.name

    def mesh_entry(self):
        self.write("/v1/config",
                   {"Kind": "terminating-gateway", "Name": "$name"})
        return self.name

    def intention(self):
        """The ID of an intention from `web` to $name."""
        return self.write("/v1/connect/intentions", {
            "SourceName": "web", "DestinationName": "$name", "Action": "deny"},
            "POST")["ID"]

    def destination(self):
        """The destination of $intention."""
        return self["intention"] and self.name

    def replicated_intention(self):
        """The ID of an intention that both datacenters have."""
        return self.federation.intention

    def new_gossip_key(self):
        """Also removes the keys of earlier rows, since a keyring is small."""
        server, keyring = self.federation.server, "/v1/operator/keyring"
        keys = set(as_root(server, "GET", keyring).json()[0]["Keys"])
        for key in keys - {GOSSIP_KEY}:
            write(server, keyring, {"Key": GOSSIP_KEY})
            write(server, keyring, {"Key": key}, "DELETE")
        return base64.b64encode(self["n"].to_bytes(32, "big")).decode()

    def gossip_key(self):
        write(self.federation.server, "/v1/operator/keyring",
              {"Key": self["new_gossip_key"]}, "POST")
        return self["new_gossip_key"]

    def token(self):
        return self.write("/v1/acl/token", {"ServiceIdentities": [
            {"ServiceName": "guarded"}]})["AccessorID"]

    def legacy_token(self):
        return self.write("/v1/acl/create", {
            "Name": "$name", "Type": "client",
            "Rules": 'key "guarded" { policy = "read" }'})["ID"]

    def legacy_accessor(self):
        return self.way.agent.get("/v1/acl/token/self", headers={
            "X-Consul-Token": self["legacy_token"]})["AccessorID"]

    def policy(self):
        return self.write("/v1/acl/policy", {"Name": "$name"})["ID"]

    def policy_name(self):
        return self["policy"] and self.name

    def policy_template(self):
        return self.write("/v1/acl/templated-policy",
                          {"TemplateName": "$name"})["TemplateName"]

    def role(self):
        return self.write("/v1/acl/role", {"Name": "$name"})["ID"]

    def role_name(self):
        return self["role"] and self.name

    def method(self):
        self.write("/v1/acl/auth-method", {"Name": "$name", **JWT_METHOD})
        return self.name

    def rule(self):
        return self.write("/v1/acl/binding-rule", {
            "AuthMethod": "$method", "BindType": "role",
            "BindName": "$name"})["ID"]

    def login(self):
        path = f"/v1/acl/login?dc={self.way.datacenter}"
        return write(self.way.entry, path, {
            "AuthMethod": "guarded", "BearerToken": JWT}, "POST")["SecretID"]
