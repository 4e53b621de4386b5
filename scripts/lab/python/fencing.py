"""Finds a mistake with the lab: after a pause, two workers hold one lock.

    python3 fencing.py
"""

import http.client
import json
import sys
from dataclasses import dataclass

from praetor_lab import Lab


@dataclass
class Ledger:
    """What the lock protects."""

    checks_fence: bool
    highest: int = 0
    entry: str = ""

    def write(self, entry: str, fence: int) -> None:
        if self.checks_fence and fence < self.highest:
            return
        self.highest, self.entry = fence, entry


def acquire(agent: str) -> int:
    """Takes the lock through this agent, and returns its fencing number."""
    connection = http.client.HTTPConnection(agent)
    connection.request("PUT", "/v1/session/create", '{"TTL": "10s"}')
    session = json.load(connection.getresponse())["ID"]
    connection.request("PUT", f"/v1/kv/ledger?acquire={session}")
    answer = connection.getresponse()
    if not json.load(answer):
        raise RuntimeError("another session holds the lock")
    connection.close()
    return int(answer.headers["X-Praetor-Fence"])


def last_entry(ledger: Ledger) -> str:
    with Lab("-clients=2") as lab:
        first = acquire(lab.address("d"))
        # The first worker's machine stands still just before it writes.
        lab.do("pause d", "skip 1m")
        ledger.write("second", acquire(lab.address("e")))
        lab.do("resume d")
        ledger.write("first", first)
    return ledger.entry


if __name__ == "__main__":
    careless, careful = last_entry(Ledger(False)), last_entry(Ledger(True))
    print(f"without the fencing number the {careless} worker writes last")
    print(f"with the fencing number the {careful} worker writes last")
    sys.exit(0 if careful == "second" else 1)
