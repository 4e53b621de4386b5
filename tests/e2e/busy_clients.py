"""Helpers for the tests that list and limit clients."""

import contextlib
import http.client
import uuid

from acl_setup import create
from jwt_issuer import AS_ROOT, ROOT
from node import DEADLINE, HTTP_PORT

APP_RULES = " ".join(f'{resource}_prefix "" {{ policy = "write" }}'
                     for resource in ("key", "session", "service", "node"))


class Token:
    def __init__(self, node, description, rules=APP_RULES):
        policy = create(node, "policy", Name=str(uuid.uuid4()), Rules=rules)
        token = create(node, "token", Description=description,
                       Policies=[{"ID": policy["ID"]}])
        self.accessor, self.secret = token["AccessorID"], token["SecretID"]
        self.headers = {"X-Consul-Token": self.secret}
        self.flag = f"-accessor-id={self.accessor}"


def operator(node, command, *flags):
    return node.cli("operator", *command.split(), f"-token={ROOT}", *flags)


def usage(node, sort="requests"):
    return node.get(f"/v1/operator/clients?sort={sort}&limit=100",
                    headers=AS_ROOT)


def row_of(node, name, among="Clients"):
    """The row of a host or of a token's description, or {}."""
    return next((row for row in usage(node)[among]
                 if name in (row.get("Description"), row.get("Host"))), {})


def statuses(node, path, count, headers=None, source="127.0.0.1"):
    """Repeats a read on one connection."""
    client = http.client.HTTPConnection(node.address, HTTP_PORT, DEADLINE,
                                        (source, 0))
    found = []
    with contextlib.closing(client):
        for _ in range(count):
            client.request("GET", path, headers=headers or {})
            response = client.getresponse()
            response.read()
            found.append(response.status)
    return found
