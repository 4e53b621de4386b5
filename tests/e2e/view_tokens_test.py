#!/usr/bin/env python3
"""A view follows its own token's permissions, also in a merged subscription."""

import concurrent.futures
import threading

from node import Node, equal, main, read_answer, test, until
from views import ROOT, RULES, WEB, register, settings, start_client, waiting_at

STALE = "/v1/health/service/web?stale"
HIDING = RULES + ' node "n1" { policy = "deny" }'


class Host:
    """A client agent whose applications each have a token and a policy."""

    def __init__(self, binary, home, rules, **last_token):
        config = settings(token_ttl="1h")
        self.server = Node(binary, config=config).start()
        self.changes = 0
        self.deploy()
        self.tokens = []
        for number, text in enumerate(rules, 1):
            own = f' key "{number}" {{ policy = "read" }}' * (text == RULES)
            self.server.put("/v1/acl/policy", {
                "Name": f"p{number}", "Rules": text + own}, headers=ROOT)
            self.tokens.append(self.server.put("/v1/acl/token", {
                "Policies": [{"Name": f"p{number}"}],
                **(last_token if number == len(rules) else {})},
                headers=ROOT).json())
        self.client = start_client(binary, home / "app", self.server, config)

    def deploy(self):
        rounds, number = divmod(self.changes, 5)
        register(self.server, number + 1, ("passing", "warning")[rounds % 2])
        self.changes += 1

    def read(self, node, path=WEB):
        responses = [node.http("GET", f"{path}&token={token['SecretID']}")
                     for token in self.tokens]
        return [(response.body,
                 response.headers["X-Consul-Results-Filtered-By-ACLs"])
                if response.status == 200 else None for response in responses]

    def await_current(self):
        until("each view equals the server's result",
              lambda: self.read(self.client) == self.read(self.server, STALE))

    def await_subscriptions(self, count):
        """One sample may be too low, because views are subscribing again."""
        def is_settled():
            self.deploy()
            self.await_current()
            return all(waiting_at(self.server) == count for _ in range(5))
        until(f"{count} subscriptions", is_settled)

    def narrow(self, position):
        policy = self.tokens[position]["Policies"][0]
        self.server.put(f"/v1/acl/policy/{policy['ID']}",
                        {"Name": policy["Name"], "Rules": HIDING}, headers=ROOT)

    def limit(self, position, rate):
        accessor = self.tokens[position]["AccessorID"]
        self.server.put(f"/v1/operator/rate-limit/token/{accessor}",
                        {"Rate": rate, "TTL": "1h"}, headers=ROOT)

    def delete(self, position):
        accessor = self.tokens[position]["AccessorID"]
        self.server.http("DELETE", f"/v1/acl/token/{accessor}",
                         headers=ROOT).ok()


@test("tokens share a subscription only with equal access, and leave it "
      "without a change of the service")
def revoked(binary, home):
    host = Host(binary, home, [RULES] * 6 + [HIDING])
    for position in range(4):
        host.await_subscriptions(2)
        host.delete(position)
        host.await_current()
    host.await_subscriptions(2)
    host.narrow(4)
    host.await_current()


@test("a merged subscription saves an answer for each token that is valid")
def saved(binary, home):
    host = Host(binary, home, [RULES] * 5 + [HIDING])
    host.await_subscriptions(2)
    host.delete(0)
    host.await_subscriptions(2)
    host.deploy()
    host.await_current()
    expected = host.read(host.server, STALE)
    equal([bool(result) for result in expected], [False] + [True] * 5)
    host.server.kill()
    equal(host.read(host.client), expected, "the views")
    equal(host.read(host.client, STALE), expected, "the saved answers")


@test("a token with a rate limit has its own subscription")
def limited(binary, home):
    host = Host(binary, home, [RULES] * 3)
    host.await_subscriptions(1)
    host.limit(0, rate=10_000)
    host.await_subscriptions(2)


@test("a token that exceeds its rate limit loses a view with its permissions")
def throttled(binary, home):
    host = Host(binary, home, [RULES])
    host.await_current()
    host.limit(0, rate=1)
    is_done = threading.Event()

    def exceed_limit():
        while not is_done.is_set():
            with host.server.connect() as connection:
                connection.sendall(
                    f"GET {STALE}&token={host.tokens[0]['SecretID']} HTTP/1.1"
                    "\r\nHost: a\r\n\r\n".encode())
                is_done.wait(0.01)

    def is_throttled():
        host.deploy()
        return int(host.client.http(
            "GET", f"{WEB}&token={host.tokens[0]['SecretID']}"
        ).headers["Age"] or 0) > 0

    with concurrent.futures.ThreadPoolExecutor() as pool:
        pool.submit(exceed_limit)
        try:
            until("the view falls behind", is_throttled)
            host.narrow(0)
            until("n1 is hidden",
                  lambda: '"n1"' not in str(host.read(host.client)))
        finally:
            is_done.set()


@test("a watcher narrowed between two requests wakes at the next change")
def between_requests(binary, home):
    host = Host(binary, home, [RULES])
    path = f"{WEB}&token={host.tokens[0]['SecretID']}"
    index = host.client.http("GET", path).ok().index
    host.narrow(0)
    host.await_current()
    with host.client.connect() as watcher:
        watcher.sendall(
            f"GET {path}&index={index} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
        host.client.get(f"{path}&index={index}&wait=50ms")
        register(host.server, 1, "critical")
        status, body = read_answer(watcher)
    equal((status, body.strip()), (200, b"[]"))


@test("a token expires in a merged subscription while the servers are down",
      extended=True)
def expired(binary, home):
    host = Host(binary, home, [RULES] * 3, ExpirationTTL="1m")
    host.await_subscriptions(1)
    host.deploy()
    host.await_current()
    expected = host.read(host.server, STALE)
    host.server.kill()
    equal(host.read(host.client), expected, "before the expiry")
    for path in WEB, STALE:
        until("only one token is denied", lambda path=path: host.read(
            host.client, path) == [*expected[:2], None], seconds=90)


if __name__ == "__main__":
    main()
