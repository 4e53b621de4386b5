#!/usr/bin/env python3
"""Sends every request of route_permissions.py with each kind of token on each
way into a federation that denies by default."""

import collections
import concurrent.futures
import contextlib
import functools
import http.client
import json
import re

import grpc_calls as grpc
from node import DEADLINE, HTTP_PORT, Answer, Node, check, main, test, until
from permission_fixtures import ROOT, Federation, Records, as_root, write
from route_permissions import (
    AGENT,
    NEVER,
    OPEN,
    PRIMARY,
    ROWS,
    SERVER,
    TOKEN,
    VALID,
)

NAMED = "agent", "event", "key", "node", "query", "service", "session"
UNNAMED = "acl", "keyring", "mesh", "operator", "peering"
NARROW = [f"{kind}=unrelated:write" for kind in NAMED + ("intention",)]
READ_ONLY = [f"{kind}=:read" for kind in NAMED + UNNAMED]
EVERYTHING = [f"{kind}=:write" for kind in NAMED + UNNAMED + ("intention",)]
# The shortest lifetime that a token may have. The test spends it on the other
# tokens.
EXPIRATION_TTL = 60

ALLOWED, DENIED, UNKNOWN = "allowed", "denied", "unknown"
# Consul replaces a local token with the anonymous one when it forwards a
# request to another datacenter.
NOT_VALID = "unknown or anonymous"

DENIAL = re.compile(
    r"Permission denied: (?:anonymous token|token with AccessorID "
    r"'(?P<accessor>[-\w]+)') lacks permission '(?P<kind>\w+):(?P<level>\w+)'"
    r'(?: on (?P<target>[^"]*?(?:"(?P<name>.*)")?))?'
    r"(?(accessor)|\. The anonymous token is used implicitly .*)")


def rules_of(permissions):
    """Translates the notation of the table into the rules of a policy."""
    rules = []
    for permission in permissions:
        kind, prefix, level = re.fullmatch(
            r"(\w+)(?:=(\w*))?:(read|write)", permission).groups("guarded")
        if kind in UNNAMED:
            rules.append(f'{kind} = "{level}"')
        elif kind == "intention":
            rules.append(f'service_prefix "{prefix}" {{ policy = "read" '
                         f'intentions = "{level}" }}')
        else:
            rules.append(f'{kind}_prefix "{prefix}" {{ policy = "{level}" }}')
    return "\n".join(rules)


def permissions_of(row):
    return tuple(row.needs.split()) if ":" in row.needs else ()


def may_read(permissions, kind, name):
    """Agents and sessions have node names, and intentions service names."""
    kinds = kind, {"agent": "node", "session": "node",
                   "intention": "service"}.get(kind)
    rules = (re.fullmatch(r"(\w+)(?:=(\w*))?:\w+", permission).groups("guarded")
             for permission in permissions)
    return any(ruled in kinds and name.startswith(prefix)
               for ruled, prefix in rules)


def insufficient_sets(row):
    """The row's permissions without one of them, for each of them."""
    needed = permissions_of(row)
    return {lacking: tuple(other for other in needed if other != lacking)
            for lacking in needed if len(needed) > 1}


def send(node, method, path, body, secret):
    """Like Node.http, but does not wait for the end of the log's stream."""
    client = http.client.HTTPConnection(node.address, HTTP_PORT, DEADLINE)
    with contextlib.closing(client):
        client.request(method, path, body,
                       {"X-Consul-Token": secret} if secret else {})
        response = client.getresponse()
        is_stream = response.status == 200 and (
            "/agent/monitor" in path or "/metrics/stream" in path)
        return Answer(response.status, response.headers,
                      b"" if is_stream else response.read())


def fits(row, expected, response):
    """Whether a response is the expected outcome of the row's request."""
    status, text = response.status, response.body.decode(errors="replace")
    if expected == NOT_VALID:
        anonymous = ALLOWED if row.needs in (OPEN, VALID) else DENIED
        return fits(row, UNKNOWN, response) or fits(row, anonymous, response)
    if expected == ALLOWED:
        return status in row.allowed and (row.shows in text or not row.filtered)
    is_denial = "Permission denied" in text
    if expected == UNKNOWN:
        if row.needs == OPEN and status in row.allowed:
            return True
        if row.request == "POST /v1/acl/logout" and status == 401:  # no token
            return "Supplied token does not exist" in text
        # Consul responds with 500 to an event with an unknown token.
        statuses = (403, 500) if "/event/fire/" in row.request else (403,)
        is_anonymous = (row.request == "GET /v1/config/proxy-defaults/global"
                        and "anonymous token lacks" in text)
        return status in statuses and (
            "ACL not found" in text or row.needs == NEVER or is_anonymous)
    if row.filtered and status in (200, 404):  # an empty list of keys is 404
        return row.shows not in text
    return is_denial and status in (403, row.denied)


def grpc_statuses(method, way, secret, expected):
    """The statuses that are correct for a gRPC call."""
    if way.name == "client" and method in grpc.SERVER_METHODS:
        return [grpc.UNIMPLEMENTED]
    if expected == ALLOWED or method == grpc.LOGIN:
        return [grpc.OK]
    if expected == DENIED:
        return [grpc.PERMISSION_DENIED]
    if method != grpc.LOGOUT:
        return [grpc.UNAUTHENTICATED]
    if expected == NOT_VALID:  # it arrives without its token
        return [grpc.FAILED_PRECONDITION]
    # A logout may be repeated, so an unknown token is not an error.
    return ([grpc.OK, grpc.PERMISSION_DENIED] if secret
            else [grpc.INVALID_ARGUMENT])


class Walk:
    """Sends the requests, and collects the failures of all rows."""

    def __init__(self, federation):
        self.federation = federation
        self.failures = collections.defaultdict(list)
        self.secrets = {}  # by permissions
        self.tokens = {"": (None, ())}  # accessor and permissions, by secret
        self.deleted = ""

    def fail(self, row, what, where):
        body = f" {row.body}"[:100] if row.body else ""
        self.failures[f"{row.request}{body} [{row.needs}]: {what}"].append(
            where)

    def secret(self, permissions):
        """Returns the secret of a token with exactly these permissions."""
        permissions = tuple(permissions)
        if permissions not in self.secrets:
            token = self.federation.token(rules_of(permissions))
            self.secrets[permissions] = token["SecretID"]
            self.tokens[token["SecretID"]] = token["AccessorID"], permissions
        return self.secrets[permissions]

    def denial_error(self, row, request, secret, response):
        """What is wrong with the reason that a denial gives, if anything."""
        text = response.body.decode()
        if response.status == 409:
            text = json.loads(text)["Errors"][0]["What"]
        if secret and secret in text:
            return "has the token's secret"
        if row.needs == NEVER:  # no permission would help
            return not text.startswith("Permission denied: ") and "is missing"
        if "/keyring" in row.request:  # it ends with the text of old releases
            text = re.sub(r" \(\w+ keyring denied [\w ]+\)$", "", text)
        denial = DENIAL.fullmatch(text)
        if not denial:
            return "has the wrong form"
        accessor, granted = self.tokens[secret]
        if denial["accessor"] != accessor:
            return "names the wrong token"
        missing = {re.sub(r"=\w*", "", permission)
                   for permission in set(permissions_of(row)) - set(granted)}
        if f"{denial['kind']}:{denial['level']}" not in missing:
            return "names the wrong permission"
        if bool(denial["target"]) == (denial["kind"] in UNNAMED):
            return "has the wrong resource"
        name = denial["name"]
        if name and name not in request and not may_read(
                granted, denial["kind"], name):
            return "reveals a name that the token may not read"
        return None

    def knows(self, node, secret):
        return send(node, "GET", "/v1/agent/self", None, secret).status == 200

    def wait_for_token(self, secret, is_known):
        for node in self.federation.names:
            until(f"a token {'appears' if is_known else 'is gone'}",
                  lambda node=node: self.knows(node, secret) == is_known)

    def run(self, tokens_of):
        """`tokens_of(row, way)` yields (name, secret, expected outcome)."""
        for row in ROWS:
            for way in self.federation.ways:
                if row.scope in (AGENT, SERVER) and way.is_forwarded:
                    continue
                if row.scope == SERVER and way.name == "client":
                    continue
                if row.scope == PRIMARY and way.name == "dc1 to dc2":
                    continue
                try:
                    self.run_row(row, way, list(tokens_of(row, way)))
                    if row.call:
                        self.run_call(row, way, tokens_of(row, way))
                except AssertionError as error:
                    self.fail(row, str(error)[:150], way.name)

    def run_call(self, row, way, tokens):
        method, fields = row.call
        if way.is_forwarded and "$dc" not in fields.values():
            return
        records = Records(self.federation, way)
        for name, secret, expected in tokens:
            records.values["secret"] = token = records.fill(secret)
            status = grpc.status_of(way.entry, method, {
                number: records.fill(value) if isinstance(value, str) else value
                for number, value in fields.items()}, token)
            if status not in grpc_statuses(method, way, token, expected):
                self.fail(row, f"{method} is not {expected}: {status}",
                          f"{name} at {way.name}")

    def run_row(self, row, way, tokens):
        if not tokens:
            return
        records = Records(self.federation, way)
        method, path = records.fill(row.request).split()
        body = records.fill(row.body)
        if way.is_forwarded:
            path += ("&" if "?" in path else "?") + f"dc={way.datacenter}"
        # The primary has no delay of replication.
        observer = self.federation.server if row.scope == PRIMARY else way.agent
        witness = records.fill(row.witness)

        def state():
            return witness and as_root(observer, "GET", witness).body

        before = state()
        for name, secret, expected in tokens:
            where = f"{name} at {way.name}"
            response = send(way.entry, method, path, body, records.fill(secret))
            if not fits(row, expected, response):
                self.fail(row, f"not {expected}: {response.status}",
                          f"{where} {response.body[:60]}")
                if witness:
                    return  # the records may be gone
            elif ROOT.encode() in response.body and row.needs != "acl:write":
                self.fail(row, "the response has a token's secret", where)
            elif expected == DENIED and response.status in (403, 409) and (
                    error := self.denial_error(
                        row, f"{path} {body}", secret, response)):
                self.fail(row, f"the reason of the denial {error}",
                          f"{where} {response.body}")
            elif witness and expected == ALLOWED:
                until("the request has an effect", lambda: state() != before)
            elif state() != before:
                self.fail(row, "denied, but it had an effect", where)
                return

    def valid_tokens(self, row, _):
        """The token that is allowed comes last, since it may remove records."""
        needed = permissions_of(row)
        without = ALLOWED if row.needs in (OPEN, VALID, TOKEN) else DENIED
        needs_token = row.own_token or row.needs == TOKEN
        only_reads = needed and all(one.endswith(":read") for one in needed)
        yield "no token", "", UNKNOWN if needs_token else without
        yield "deleted", self.deleted, UNKNOWN
        yield ("narrow", self.secret(NARROW),
               ALLOWED if row.needs in NARROW else without)
        yield ("read-only", self.secret(READ_ONLY),
               ALLOWED if only_reads else without)
        for lacking, others in insufficient_sets(row).items():
            yield f"without {lacking}", self.secret(others), DENIED
        if row.own_token:
            yield "its own token", row.own_token, ALLOWED
        elif needed and not row.destructive:
            yield "exact", self.secret(needed), ALLOWED

    def report(self):
        for what, places in self.failures.items():
            print(f"{what}\n    " + "\n    ".join(places))
        check(not self.failures, f"{len(self.failures)} failures, see above")


def route_of(row, routes):
    """Returns the most specific (method, path template) that matches a row."""
    method, path = row.request.split("?")[0].split()

    def matches(template):
        pattern = re.sub(r"\{\w+\}|(?<=/)$", ".*", template)
        return re.fullmatch(pattern, path)

    return max((route for route in routes
                if route[0] == method and matches(route[1])),
               key=lambda route: len(re.sub(r"\{\w+\}", "", route[1])),
               default=None)


@test("every route has a row in the table of permissions, and every row a "
      "route")
def _(binary):
    document = Node(binary).start().get("/v1/openapi.json")
    routes = {(method.upper(), path)
              for path, item in document["paths"].items() for method in item}
    stale = [row.request for row in ROWS if not route_of(row, routes)]
    check(not stale, f"rows without a route: {stale}")
    missing = routes - {route_of(row, routes) for row in ROWS}
    check(not missing, f"routes without a row: {sorted(missing)}")
    check(all(row.call for row in ROWS if "/internal/grpc/" in row.request),
          "a row of a gRPC method has no call")


def walk_local_tokens(walk):
    """A local token with all permissions has none in the other datacenter."""
    federation = walk.federation
    secrets = {}
    for home, node in ("dc1", federation.server), ("dc2", federation.secondary):
        secrets[home] = secret = federation.token(
            rules_of(EVERYTHING), at=node, Local=True)["SecretID"]
        until(f"a local token is valid in {home}",
              functools.partial(walk.knows, node, secret))

    def foreign_tokens(row, way):
        executes = "dc1" if row.scope == PRIMARY else way.datacenter
        home = "dc2" if executes == "dc1" else "dc1"
        crosses = way.is_forwarded or executes != way.datacenter
        if "/v1/acl/" in row.request and crosses and not way.is_forwarded:
            return  # as in Consul, a secondary may serve its own local tokens
        # A token that is wrongly accepted must not destroy the cluster.
        if row.destructive and walk.knows(way.agent, secrets[home]):
            return
        yield f"{home}-local", secrets[home], NOT_VALID if crosses else UNKNOWN

    walk.run(foreign_tokens)


def use_until_expired(walk, secret):
    """Keeps a token in the caches; returns the agents that accept it after the
    server has begun to reject it."""
    federation = walk.federation

    def has_expired():
        for node in federation.client, federation.secondary:
            walk.knows(node, secret)
        return not walk.knows(federation.server, secret)

    until("the token expires", has_expired, EXPIRATION_TTL + DEADLINE, 0.2)
    return [name for node, name in federation.names.items()
            if walk.knows(node, secret)]


def check_shared_tokens(walk):
    """A token with fewer permissions than intended would pass too easily."""
    for permissions, name in (NARROW, "unrelated"), (EVERYTHING, "guarded"):
        questions = [{"Resource": kind, "Segment": name, "Access": "write"}
                     for kind in NAMED + ("intention",)]
        decisions = walk.federation.server.http(
            "POST", "/v1/internal/acl/authorize", questions,
            {"X-Consul-Token": walk.secret(permissions)}).ok().json()
        check(all(decision["Allow"] for decision in decisions), decisions)


@test("every route enforces its permission for every token on every way")
def _(binary, home):
    federation = Federation(binary, home)
    walk = Walk(federation)
    expiring = federation.token(
        rules_of(EVERYTHING), ExpirationTTL=f"{EXPIRATION_TTL}s")["SecretID"]
    check_shared_tokens(walk)
    # All tokens exist before the walk, so that it never waits for replication.
    for row in ROWS:
        list(walk.valid_tokens(row, None))
    deleted = federation.token(rules_of(EVERYTHING))
    walk.deleted = deleted["SecretID"]
    for secret in expiring, walk.deleted:
        walk.wait_for_token(secret, True)
    # In a thread, so that a slow walk cannot miss the moment of expiration.
    late_agents = concurrent.futures.ThreadPoolExecutor().submit(
        use_until_expired, walk, expiring)
    write(federation.server, f"/v1/acl/token/{deleted['AccessorID']}",
          method="DELETE")
    federation.add_records()
    walk.wait_for_token(walk.deleted, False)

    walk.run(walk.valid_tokens)
    walk_local_tokens(walk)
    for name in late_agents.result():
        walk.failures["a cached token outlives its expiration"].append(name)
    walk.wait_for_token(expiring, False)
    walk.run(lambda *_: [("expired", expiring, UNKNOWN)])
    walk.report()


if __name__ == "__main__":
    main()
