"""Large commands on three servers, and what they do to leaders and locks."""

import base64
import contextlib
import random
import threading
from concurrent.futures import ThreadPoolExecutor

from node import check, equal

ROOT_TOKEN = "11111111-2222-4333-8444-555555555555"
AS_ROOT = {"headers": {"X-Consul-Token": ROOT_TOKEN}, "seconds": 300}
ACL_CONFIG = {"acl": {
    "enabled": True, "default_policy": "deny",
    "tokens": {"initial_management": ROOT_TOKEN, "agent": ROOT_TOKEN}}}


def transact(node, count, operations_of):
    def send(first):
        node.put("/v1/txn", [
            operation for number in range(first, min(count, first + 64))
            for operation in operations_of(number)], **AS_ROOT)

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(send, range(0, count, 64)))


def add_tree(node, count):
    """Random names and values of 100 bytes below tree/."""
    transact(node, count, lambda number: [{"KV": {
        "Verb": "set",
        "Key": f"tree/{number % 100}/{random.randbytes(16).hex()}",
        "Value": base64.b64encode(random.randbytes(100)).decode()}}])


def term_of(node):
    return node.get("/v1/agent/self", **AS_ROOT)["Stats"]["raft"]["term"]


def longest_steps_ms(node):
    """Returns one figure for each event loop, the core loop first."""
    gauges = node.get("/v1/agent/metrics", **AS_ROOT)["Gauges"]
    return [gauge["Value"] / 1000
            for gauge in sorted(gauges, key=lambda gauge: gauge["Name"])
            if gauge["Name"].endswith(".longest_turn_us")]


@contextlib.contextmanager
def holding_locks(cluster):
    """Holds a lock of each kind of session through each server. Fails if a
    renewal fails, a lock is lost or there is an election."""
    stop = threading.Event()

    def acquire(node, is_exact):
        session = node.put("/v1/session/create", {
            "TTL": "10s", "ExactTTL": is_exact}, **AS_ROOT).json()["ID"]
        check(node.put(f"/v1/kv/{session}?acquire={session}", **AS_ROOT).json(),
              "the lock was refused")
        return node, session

    def renew(node, session):
        while not stop.wait(0.5):
            node.put(f"/v1/session/renew/{session}", **AS_ROOT)
        equal(node.get(f"/v1/kv/{session}", **AS_ROOT)[0].get("Session"),
              session, "the holder of the lock")

    locks = [acquire(node, is_exact)
             for node in cluster.nodes for is_exact in (False, True)]
    term = term_of(cluster.leader())
    with ThreadPoolExecutor(len(locks)) as pool:
        holders = [pool.submit(renew, *lock) for lock in locks]
        try:
            yield
        finally:
            stop.set()
    for holder in holders:
        holder.result()
    equal(term_of(cluster.leader()), term, "the Raft term")
