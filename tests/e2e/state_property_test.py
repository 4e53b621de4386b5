#!/usr/bin/env python3
"""Whatever a server accepts, it can replay, snapshot and restore, and a token
changes only what it may write. PRAETOR_SEED chooses other writes."""

import os
import random

from generated_writes import Writes
from jwt_issuer import ROOT, Issuer
from node import equal, main, test, until
from stored_state import COMPACTING, SERVER, Server, equal_records, escaped

SEED = int(os.environ.get("PRAETOR_SEED", "1"))
ROUNDS = 30
# The team may write all names but these.
PROTECTED = {"key": "ledger", "service": "ledger", "query": "ledger",
             "node": "db", "session": "db"}
TEAM_RULES = "".join(
    f'{kind}_prefix "" {{ policy = "write" '
    + ('intentions = "write"' if kind == "service" else "")
    + f' }}\n{kind} "{name}" {{ policy = "read" }}\n'
    for kind, name in PROTECTED.items())
ACL_KINDS = {"token", "policy", "role", "method", "rule"}
PARTS = {"kv/": {"key"}, "queries": {"query"}, "config": {"config"},
         "intentions": {"intention"}, "acl": ACL_KINDS,
         "service/shop": {"service", "check"}}


def owner(name, records):
    """The service of an instance or check; None for a node's check."""
    record = records[name]
    instance = record["ID" if name[0] == "service" else "ServiceID"]
    return records.get(("service", name[1], instance), {}).get("Service")


def is_protected(name, records):
    """The owner of a node, check or session may remove what depends on it."""
    kind, record = name[0], records[name]
    if kind in ("service", "check"):
        return name[1] == "db" and owner(name, records) in ("ledger", None)
    if kind == "session":
        return (record["Node"] == "db" and ("node", "db") in records
                and not record.get("NodeChecks"))
    if kind in ("key", "query"):
        return (record.get("Name", name[1]) == "ledger"
                and not record.get("Session"))
    if kind == "config":
        return name[2] == "ledger" or not name[1].startswith("service-")
    return kind in ACL_KINDS or name[1] in ("db", "ledger")


def check_unchanged(before, after, is_selected, what):
    def selected(records):
        # Reads add the virtual IP, which is not a part of the instance.
        return {name: record | {"TaggedAddresses": None}
                if name[0] == "service" else record
                for name, record in records.items()
                if name in before and is_selected(name)}

    equal_records(selected(after), selected(before), what)


class Trial:
    def __init__(self, binary, home):
        print(f"PRAETOR_SEED={SEED}")
        self.server = Server(binary, home / "data", ports={"grpc_tls": 8503})
        self.team = self.server.token("team", TEAM_RULES)["SecretID"]
        self.writes = Writes(random.Random(SEED), Issuer(home, "key"))
        self.accepted = set()

    def write(self, token=ROOT):
        """Sends writes of every kind, and returns the records afterwards."""
        kinds = self.writes.kinds + 3 * [
            "write_registration", "write_transaction", "write_config",
            "write_key"]
        for kind in self.writes.rng.sample(kinds, len(kinds)):
            request = getattr(self.writes, kind)()
            if self.server.send(*request, token).status == 200:
                self.accepted.add(kind)
        self.writes.records = self.server.records()
        return self.writes.records


def await_coordinates(server):
    """The leader proposes coordinates in batches, after it has responded."""
    for marker in ("first", "second"):
        server.register(marker).ok()
        server.send("PUT", "/v1/coordinate/update", {
            "Node": marker, "Coord": {"Vec": [0] * 8}}).ok()
        path = f"/v1/coordinate/node/{marker}"
        until("a batch", lambda p=path: server.send("GET", p).status == 200, 60)


def whole_state(server):
    """The records, and the results of the lookups by name."""
    state = server.records()
    paths = {"/v1/operator/autopilot/configuration", "/v1/peerings"}
    for (kind, name, *_), record in state.items():
        if kind == "service":
            paths |= {f"/v1/health/{view}/{escaped(record['Service'])}"
                      for view in ("service", "connect", "checks")}
        elif kind == "node":
            paths.add(f"/v1/session/node/{escaped(name)}")
        elif kind == "policy":
            paths.add(f"/v1/acl/policy/{name}")
        elif kind == "method":
            paths.add(f"/v1/acl/auth-method/{name}")
    paths.add("/v1/internal/intention-upstreams/shop")
    state["coordinates"] = [row for row in server.get("/v1/coordinate/nodes")
                            if row["Node"] != SERVER]
    return state | {path: server.get(path) for path in paths}


@test("the live state, the log, the Raft snapshot and a backup are equal")
def copies(binary, home):
    trial = Trial(binary, home)
    server = trial.server
    for _ in range(ROUNDS):
        before = trial.write()
        check_unchanged(before, trial.write(trial.team),
                        lambda name, old=before: is_protected(name, old),
                        "after the team's writes")
    equal(trial.accepted, set(trial.writes.kinds), "accepted kinds of writes")
    await_coordinates(server)
    live, archive = whole_state(server), server.save()
    equal(server.node.log().count("wrote a snapshot"), 0, "early snapshots")
    server.node.define("compacting", COMPACTING)
    server.node.restart()
    equal_records(whole_state(server), live, "replayed log")
    server.await_snapshots(1)
    server.node.restart()
    equal_records(whole_state(server), live, "Raft snapshot")
    other = Server(binary, home / "other", ports={"grpc_tls": 8503})
    other.restore(archive).ok()
    equal_records(whole_state(other), live, "restored backup")
    equal((server.node.log() + other.node.log()).count("damaged"), 0, "repairs")


def check_partial_restore(server, archive, part):
    before = server.records()
    response = server.restore(archive, part)

    def is_outside(name):
        return name[0] not in PARTS[part] or (
            part == "service/shop" and owner(name, before) != "shop")

    if response.status == 200:
        check_unchanged(before, server.records(), is_outside, part)
        again = server.restore(archive, part)
        if "matches no restorable record" not in again.text:
            report = again.ok().json()[0]
            equal((report["Written"], report["Removed"]), (0, 0), part)
    else:
        # The other parts depend on nothing outside themselves.
        if part in ("kv/", "queries", "acl"):
            response.ok()
        equal_records(server.records(), before, response.text)


@test("a partial restore changes only its part, and completely or not at all")
def parts(binary, home):
    trial = Trial(binary, home)
    for _ in range(ROUNDS // 6):
        for _ in range(4):
            trial.write()
        archive = trial.server.save()
        for _ in range(4):
            trial.write()
        for part in PARTS:
            check_partial_restore(trial.server, archive, part)


if __name__ == "__main__":
    main()
