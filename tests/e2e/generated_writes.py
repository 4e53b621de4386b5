"""Random writes of every kind, with few names, so that they collide."""

import urllib.parse

from generated_inputs import entries
from node import text64
from stored_state import escaped

SUFFIXES = ["\0", "\0a", "\1", "\1\1", "\1p/ledger", "\2p", "\2second\2dc2",
            "/../ledger", "//", "/", "/.", "%2F", "?a#b", " é\n", "x" * 8000]
PREFIXES = ["/", "../", "\1p/", "peer:p/", "default/"]
NODE_IDS = [f"{letter * 8}-0000-4000-8000-{'0' * 12}" for letter in "aAbc"]
SINGLETONS = {"proxy-defaults": "global", "mesh": "mesh",
              "exported-services": "default"}
VALUE_BYTES_MAX = 512 * 1024


class Writes:
    """Each method `write_KIND` returns an HTTP method, a path and a body."""

    def __init__(self, rng, issuer):
        self.rng = rng
        self.pick = lambda *values: rng.choice(values)
        self.public_key = issuer.public_pem()
        self.bearer = issuer.token()
        self.records = {}
        self.kinds = [name for name in dir(self) if name.startswith("write_")]

    def name(self, stems=("shop", "ledger", "LEDGER")):
        stem = self.rng.choice(stems)
        return self.pick(*[stem] * 6, self.rng.choice(PREFIXES) + stem,
                         *[stem + self.rng.choice(SUFFIXES)] * 3)

    def host(self):
        return self.name(("db", "db", "DB", "web"))

    def stored(self, kind, field="ID"):
        records = [record for name, record in self.records.items()
                   if name[0] == kind and not is_fixture(record)]
        # IDs are random, so their order would differ between runs of a seed.
        records.sort(key=lambda record: record.get("CreateIndex", 0))
        return self.rng.choice(records or [{}]).get(field) or NODE_IDS[0]

    def indexes(self):
        return self.pick({}, {}, {"CreateIndex": 2**40, "ModifyIndex": 2**41})

    def node(self):
        return {"Node": self.host(), "Address": f"127.0.0.{self.pick(8, 9)}",
                "ID": self.pick(*[""] * 12, *NODE_IDS),
                "TaggedAddresses": {self.name(): "127.0.0.7"}}

    def service(self):
        proxy = {"Kind": "connect-proxy", "Proxy": {
            "DestinationServiceName": self.name(),
            "Config": {self.name(): self.name()}}}
        return {"ID": self.name(), "Service": self.name(), "Port": 80,
                "Tags": [self.name(), *map(str, range(self.pick(0, 0, 250)))],
                "Meta": {f"k{i}": "\1" * 512
                         for i in range(self.pick(*[1] * 9, 64))},
                **self.indexes(),
                **self.pick({}, proxy, {"Connect": {"Native": True}})}

    def check(self, service_id):
        return {"CheckID": self.name(), "Name": "check", "Output": self.name(),
                "ServiceID": self.pick("", service_id, service_id),
                "Status": self.pick("passing", "passing", "critical"),
                "Definition": {"Header": {
                    self.pick("\1", "\x010", "a"): ['{"PeerName":"p"}']}},
                **self.indexes()}

    def write_registration(self):
        service = self.service()
        return "PUT", "/v1/catalog/register", {
            **self.node(), "SkipNodeUpdate": self.pick(True, False),
            "Service": service, "Checks": [self.check(service["ID"])]}

    def write_deregistration(self):
        field = self.pick("ServiceID", "ServiceID", "CheckID", "Address")
        return "PUT", "/v1/catalog/deregister", {
            "Node": self.host(), field: self.name()}

    def operation(self):
        verb = self.pick("set", "set", "set", "cas", "delete")
        return self.pick(
            {"KV": {"Verb": self.pick(verb, verb, "delete-tree"),
                    "Key": self.name(), "Value": text64(self.name())}},
            {"Node": {"Verb": verb, "Node": self.node()}},
            {"Service": {"Verb": verb, "Node": self.host(),
                         "Service": self.service()}},
            {"Check": {"Verb": verb, "Check": {
                "Node": self.host(), "ServiceName": "shop",
                **self.check(self.name())}}})

    def write_transaction(self):
        return "PUT", "/v1/txn", [self.operation()
                                  for _ in range(self.pick(1, 2, 3))]

    def write_key(self):
        session = self.stored("session")
        option = self.pick("", "ttl=24h", f"flags={2**64 - 1}",
                           f"acquire={session}", f"release={session}")
        size = self.pick(*range(30), VALUE_BYTES_MAX)
        return (self.pick("PUT", "PUT", "PUT", "DELETE"),
                f"/v1/kv/{escaped(self.name())}?literal&{option}",
                self.rng.randbytes(size))

    def write_key_restore(self):
        return "PUT", (f"/v1/kv-restore/{self.pick('', 'shop', 'ledger')}"
                       f"?recurse&at={self.stored('key', 'ModifyIndex')}"), None

    def write_session(self):
        if self.rng.random() < 0.2:
            return "PUT", f"/v1/session/destroy/{self.stored('session')}", None
        return "PUT", "/v1/session/create", {
            "Node": self.host(), "Name": self.name(), "LockDelay": "1ms",
            "NodeChecks": self.pick([], [], [self.name()]),
            "Behavior": self.pick("release", "delete")}

    def change(self, create, path, stored, body):
        body |= self.indexes()
        return self.pick(*[(create, path, body)] * 2,
                         ("PUT", f"{path}/{stored}", body),
                         ("DELETE", f"{path}/{stored}", None))

    def write_query(self):
        return self.change("POST", "/v1/query", self.stored("query"), {
            "Name": self.name(),
            "Session": self.pick("", "", self.stored("session")),
            "Template": {"Type": self.pick("", "name_prefix_match")},
            "Service": {"Service": self.name(), "Failover": self.pick(
                {"Datacenters": [self.pick("\1", "dc2"), self.name()]},
                {"Targets": [{"Peer": "p"}, {"Datacenter": self.name()}]})}})

    def write_config(self):
        kinds = entries(self.name())
        kind = self.pick(*kinds, *["service-defaults"] * 5)
        name = SINGLETONS.get(kind) or self.name()
        if self.rng.random() < 0.25:
            return "DELETE", f"/v1/config/{kind}/{escaped(name)}", None
        return "PUT", "/v1/config", {"Kind": kind, "Name": name, **kinds[kind],
                                     **self.indexes()}

    def write_intention(self):
        path = "/v1/connect/intentions"
        body = {"Action": self.pick("allow", "deny"),
                "Meta": {self.pick("a", "\1", "\x010"): "[]"}}
        ends = urllib.parse.urlencode({"source": self.name(),
                                       "destination": self.name()})
        return self.pick(
            (self.pick("PUT", "DELETE"), f"{path}/exact?{ends}", body),
            self.change("POST", path, self.stored("intention"), {
                "SourceName": self.name(), "DestinationName": self.name(),
                **body}))

    def acl(self, path, stored, **fields):
        return self.change("PUT", f"/v1/acl/{path}", stored,
                           {"Description": self.name(), **fields})

    def grants(self):
        return self.pick(
            {"Policies": [{"ID": self.stored("policy")}]},
            {"ServiceIdentities": [{"ServiceName": self.name()}]},
            {"TemplatedPolicies": [{"TemplateName": "builtin/dns",
                                    "Datacenters": [self.name()]}]})

    def write_policy(self):
        return self.acl("policy", self.stored("policy"),
                        Name=self.pick("a", "b", "B", "c/d", "e" * 128),
                        Rules='key "a\\u0000" { policy = "read" }')

    def write_role(self):
        return self.acl("role", self.stored("role"), Name=self.pick(*"abBc"),
                        **self.grants())

    def write_token(self):
        return self.acl("token", self.stored("token", "AccessorID"),
                        Name=self.name(), Local=self.pick(True, False),
                        Roles=self.pick([], [{"ID": self.stored("role")}]),
                        **self.pick({}, {"ExpirationTTL": "99h"}),
                        **self.grants())

    def write_method(self):
        name = self.pick("a", "A", "b")
        return self.acl("auth-method", name, Name=name, Type="jwt", Config={
            "JWTValidationPubKeys": [self.public_key],
            "JWTSupportedAlgs": ["EdDSA"], "BoundAudiences": ["shop"]})

    def write_rule(self):
        return self.acl("binding-rule", self.stored("rule"),
                        AuthMethod=self.stored("method", "Name"), BindName="a",
                        BindType=self.pick("service", "role", "node"))

    def write_login(self):
        return "POST", "/v1/acl/login", {
            "AuthMethod": self.stored("rule", "AuthMethod"),
            "BearerToken": self.bearer, "Meta": {self.name(): self.name()}}

    def write_coordinate(self):
        return "PUT", "/v1/coordinate/update", {
            "Node": self.host(), "Segment": self.name(("",)),
            "Coord": {"Vec": [0.1] * 8, "Error": 1, "Height": 0.1}}

    def write_autopilot(self):
        return "PUT", "/v1/operator/autopilot/configuration", {
            "MaxTrailingLogs": self.pick(250, 2**60),
            "LastContactThreshold": "1s", **self.indexes()}

    def write_virtual_ip(self):
        return "PUT", "/v1/internal/service-virtual-ip", {
            "Service": self.name(),
            "ManualVIPs": [f"127.0.1.{self.pick(1, 2, 3)}"]}

    def write_peering(self):
        name = self.pick("p", "q")
        return self.pick(("DELETE", f"/v1/peering/{name}", None), (
            "POST", "/v1/peering/token",
            {"PeerName": name, "Meta": {"a": self.name()}}))


def is_fixture(record):
    """Whether the test itself depends on this token or policy."""
    names = {link.get("Name") for link in record.get("Policies") or [record]}
    return bool(names & {"team", "global-management"})
