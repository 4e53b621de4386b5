"""Sends the requests in consul_names/responses.txt, and compares the status,
headers, fields and values of each response with Consul's."""

import contextlib
import http.client
import json
import pathlib
import re
import string

from jwt_issuer import Issuer
from node import DEADLINE, HTTP_PORT, Answer, Node, until

NAMES = pathlib.Path(__file__).parent / "consul_names"
GOSSIP_KEY = "AAAAAAAAAAAAAAAAAAAAAA=="
INDEX_HEADERS = ["X-Consul-Index", "X-Consul-KnownLeader",
                 "X-Consul-LastContact", "X-Consul-Query-Backend"]
JSON_TYPES = {"": [str], "str": [str], "num": [int, float], "bool": [bool]}


def records_of(name):
    """Joins each line with the indented lines that follow it."""
    text = (NAMES / f"{name}.txt").read_text()
    return re.findall(r"^\w.*", re.sub(r"\n +", " ", text), re.MULTILINE)


class Comparison:
    """`differences` has a text for each name, which is empty if none exists."""

    def __init__(self, node, variables):
        self.node = node
        self.variables = variables
        self.differences = {}
        self.structs = {name: fields for name, *fields
                        in map(str.split, records_of("response_types"))}
        self.omitted = set()

    def note(self, name, difference):
        self.differences[name] = self.differences.get(name) or difference

    def compare_type(self, name, value, kind):
        if kind == "any" or (value is None and kind not in ("num", "bool")):
            self.note(name, "")
            return
        expected = JSON_TYPES.get(kind, [list if kind[:2] == "[]" else dict])
        if type(value) not in expected:
            self.note(name, f"{value!r} is not of type {kind}")
            return
        self.note(name, "")
        if kind[:2] in ("[]", "{}"):
            for item in value if kind[:2] == "[]" else value.values():
                self.compare_type(name, item, kind[2:])
        elif kind not in JSON_TYPES:
            self.compare_struct(kind, value, kind)

    def compare_struct(self, struct, value, owner):
        for field in self.structs[struct]:
            key, _, kind = field.replace("?", "").partition(":")
            if key.startswith("+"):
                # Routes differ in how much of QueryMeta they send.
                self.compare_struct(key[1:], value,
                                    owner if key == "+QueryMeta" else key[1:])
            elif key in value:
                self.compare_type(f"{owner}.{key}", value[key], kind)
            else:
                self.omitted.add((f"{owner}.{key}", "?" in field))

    def matches(self, value, part):
        if isinstance(part, str) and part.startswith("@"):
            self.variables[part[1:]] = value
            return True
        if not part or type(value) is not type(part):
            return value == part
        if isinstance(part, dict):
            return all(key in value and self.matches(value[key], part[key])
                       for key in part)
        if isinstance(part, list):
            return len(value) == len(part) and all(
                map(self.matches, value, part))
        return value == part

    def send(self, line, body):
        line, body = (string.Template(text).safe_substitute(self.variables)
                      for text in (line, body))
        method, path, _, kind, *_ = line.split()
        token = line.partition(" token=")[2] or "root"
        with contextlib.closing(http.client.HTTPConnection(
                self.node.address, HTTP_PORT, timeout=DEADLINE)) as client:
            client.request(method, path, body, {"X-Consul-Token": token})
            response = client.getresponse()
            return Answer(response.status, response.headers,
                          b"" if kind == "stream" else response.read())

    def compare_request(self, record):
        record, _, part = record.partition(" > ")
        line, _, body = record.partition(" < ")
        method, path, status, kind, *flags = line.split()

        def is_expected(response):
            return response.status == int(status) and (
                not part or self.matches(response.json(), json.loads(part)))

        if "wait" in flags:
            until(line, lambda: is_expected(self.send(line, body)), every=0.1)
        response = self.send(line, body)
        name = f"{method} {path}"
        headers = [flag for flag in flags if flag.startswith("X-")]
        headers += INDEX_HEADERS if "index" in flags else []
        self.note(f"{name} (headers)", " ".join(
            header for header in [*headers, "X-Consul-Default-ACL-Policy"]
            if header not in response.headers))
        if response.status != int(status):
            self.note(f"{name} (status)", f"{response.status} {response.text}")
            return
        self.note(f"{name} (status)", "")
        is_json = response.headers["Content-Type"] == "application/json"
        has_form = {"empty": not response.body, "stream": True,
                    "text": response.body and not is_json}.get(kind, is_json)
        self.note(f"{name} (body)", "" if has_form and is_expected(response)
                  else repr(response.text))
        if has_form and kind not in ("empty", "stream", "text"):
            self.compare_type(f"{name} (body)", response.json(), kind)

    def run(self):
        for record in records_of("responses"):
            self.compare_request(record)
        for name, is_optional in sorted(self.omitted):
            if name not in self.differences:
                self.note(name, "absent")
            elif not is_optional:
                self.note(f"{name} (empty)", "omitted")
        return dict(sorted(self.differences.items()))


def compare_responses(binary, through_client=False):
    config = {"encrypt": GOSSIP_KEY, "ports": {"grpc": 8502}, "acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": "root", "default": "root"}}}
    node = server = Node(
        binary, "-node=server" if through_client else "-node=agent",
        config=config).start()
    if through_client:
        node = Node(binary, "-node=agent", f"-retry-join={server.address}",
                    config=config, data_dir=server.home / "client").start()
    until("the agent is in the catalog", lambda: "serfHealth" in node.http(
        "GET", "/v1/health/node/agent").text)
    peer = Node(binary, "-datacenter=peer",
                config={"locality": {"region": "r", "zone": "z"}}).start()
    until("the peer has a CA",
          lambda: peer.get("/v1/connect/ca/roots")["Roots"])
    issuer = Issuer(server.home, "key")
    return Comparison(node, {
        "unknown": "11111111-2222-3333-4444-555555555555",
        "server": server.address, "gossip_key": GOSSIP_KEY,
        "peering_token": peer.http("POST", "/v1/peering/token", {
            "PeerName": "dialer"}).ok().json()["PeeringToken"],
        "jwt": issuer.token(), "jwt_config": json.dumps({
            "JWTValidationPubKeys": [issuer.public_pem()],
            "JWTSupportedAlgs": ["EdDSA"], "BoundAudiences": ["shop"]})}).run()
