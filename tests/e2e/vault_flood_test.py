#!/usr/bin/env python3
"""A client floods the server that stores a real Vault's data."""

import concurrent.futures
import contextlib
import statistics
import threading
import time

from acl_setup import server
from busy_clients import Token, operator, row_of, statuses
from node import check, contains, equal, main, test, until
from vault_server import SLOW, Vault, vault_program

CONNECTIONS = 32  # the rejections of further ones are delayed only briefly
RATE = 2
SAMPLES = 30


@contextlib.contextmanager
def flood(node, token):
    """Repeats an uncacheable read without a pause. Yields its statuses."""
    stopping, responses = threading.Event(), []

    def repeat(number):
        while not stopping.is_set():
            responses.extend(statuses(
                node, f"/v1/kv/app/?recurse&n={number}-{len(responses)}", 1,
                token.headers))

    with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
        workers = [pool.submit(repeat, number) for number in range(CONNECTIONS)]
        try:
            yield responses
        finally:
            stopping.set()
    for worker in workers:
        worker.result()


def print_latency(vault, when):
    times = []
    for number in range(SAMPLES):
        began = time.monotonic()
        vault.call("kv/secret", value=number)
        times.append(time.monotonic() - began)
    print(f"Vault's median write {when}: "
          f"{statistics.median(times) * 1000:.1f} ms")


def initialize(vault):
    keys = vault.call("sys/init", secret_shares=1, secret_threshold=1)
    vault.token = keys["root_token"]
    vault.call("sys/unseal", key=keys["keys"][0])
    until("Vault is active", lambda: vault.answers("sys/health"), SLOW)
    vault.call("sys/mounts/kv", type="kv")


@test("the list names a flooder beside Vault first, and one command slows it",
      extended=True)
def beside_vault(binary, home):
    vault_program()
    node = server(binary, home, "dc1")
    storage, flooder = Token(node, "vault"), Token(node, "flooder")
    for number in range(100):
        node.put(f"/v1/kv/app/{number}", "x" * 2000, headers=flooder.headers)
    with Vault(home, f"""storage "consul" {{ address = "{node.address}:8500"
                         token = "{storage.secret}" }}""") as vault:
        initialize(vault)
        print_latency(vault, "alone")
        with flood(node, flooder) as responses:
            until("the flood runs", lambda: len(responses) > 2000, SLOW)
            print_latency(vault, "during the flood")
            listing = operator(node, "clients").ok().out
            print(listing)
            contains(listing.splitlines()[3], flooder.accessor, "the first row")
            operator(node, "rate-limit set", flooder.flag, f"-rate={RATE}").ok()
            began, earlier = time.monotonic(), len(responses)
            until("the flooder is rejected repeatedly", lambda: responses[
                earlier:].count(429) > 2 * CONNECTIONS, SLOW)
            print_latency(vault, "with the limit")
            later = responses[earlier:]
            # The two seconds cover the burst and the requests in progress.
            seconds = time.monotonic() - began + 2
        check(later.count(200) <= RATE * seconds + CONNECTIONS,
              f"{later.count(200)} reads were served in {seconds} s")
        check(later.count(429) <= CONNECTIONS * seconds,
              f"{later.count(429)} reads were retried in {seconds} s")
        equal(row_of(node, "vault")["Rejections"], 0)


if __name__ == "__main__":
    main()
