#!/usr/bin/env python3
"""Backups that servers make by themselves, those of `snapshot agent`, and
restores of a part."""

import os
import signal
import subprocess

from cluster import Cluster, is_value
from node import (check, clean_environment, contains, equal, main, Node, test,
                  until)

RULES = {"acl": {"enabled": True, "default_policy": "deny",
                 "tokens": {"master": "root"}}}


def backups(folder):
    return sorted(name for name in os.listdir(folder) if
                  name.endswith(".snap"))


def told(node, **options):
    return node.get("/v1/snapshot/backups", **options)


@test("the leader writes backups, keeps the newest, and tells their age")
def schedule(binary, home):
    node = Node(binary, config={
        "telemetry": {"prometheus_retention_time": "1m"},
        "snapshot": {"path": str(home), "interval": "1s",
                     "retain": 2}}).start()
    node.put("/v1/kv/k", b"v")
    first = until("a backup", lambda: backups(home))[0]
    until("the first one has gone",
          lambda: first not in backups(home) and len(backups(home)) == 2)
    name = backups(home)[0]
    equal((home / name).stat().st_mode & 0o777, 0o600, "mode")
    last = told(node)["Last"]
    contains(last["File"], str(home))
    check(last["AgeSeconds"] < 60 and last["Size"] > 100, f"{last}")
    metrics = node.http("GET", "/v1/agent/metrics?format=prometheus").text
    contains(metrics, "\nconsul_snapshot_backup_age_seconds ")
    contains(metrics, "\nconsul_snapshot_backup_bytes ")
    archive = (home / name).read_bytes()
    node.put("/v1/kv/k", b"lost")
    node.put("/v1/snapshot", archive)
    check(is_value(node, "k", b"v"), "the restored key")


@test("a folder that is missing is told, and backups go on once it is there")
def missing_folder(binary, home):
    folder = home / "mounted"
    node = Node(binary, config={"snapshot": {"path": str(folder),
                                             "interval": "1s"}}).start()
    node.until_log(f"failed to create a backup: list {folder}: No such file")
    contains(told(node)["Failure"]["Reason"], "No such file")
    check(not folder.exists(), "the folder was made")
    folder.mkdir()
    until("a backup", lambda: backups(folder))
    until("no failure", lambda: told(node)["Failure"] is None)


@test("after a failover the next leader goes on, and every agent tells")
def failover(binary, home):
    folder = home / "shared"
    folder.mkdir()
    all = Cluster(binary, home, config={
        "snapshot": {"path": str(folder), "interval": "2s"}})
    until("a backup", lambda: backups(folder))
    leader = all.leader()
    client = Node(binary, f"-retry-join={leader.address}",
                  data_dir=home / "client").start()
    for one in [*all.nodes, client]:
        until(f"{one.address} tells", lambda: told(one)["Last"])
    leader.kill()
    seen = set(backups(folder))
    until("another backup", lambda: set(backups(folder)) - seen)
    rest = all.others(leader)
    until("the new leader tells", lambda: told(rest[0])["Last"])
    times = [int(name[7:-5]) for name in backups(folder)]
    for earlier, later in zip(times, times[1:]):
        check(later - earlier >= 1.9e9, f"two backups at once: {times}")


@test("only who may read operators' data is told about backups")
def rights(binary, home):
    node = Node(binary, config=RULES | {"snapshot": {"path": str(home)}})
    node.start()
    equal(node.http("GET", "/v1/snapshot/backups").status, 403)
    until("a backup", lambda: told(node, headers={
        "X-Consul-Token": "root"})["Last"])
    archive = (home / backups(home)[0]).read_bytes()
    equal(node.http("PUT", "/v1/snapshot/part?only=kv/", archive).status, 403)


@test("settings of backups that cannot be followed are refused")
def refused(binary, home):
    for settings, why in (
            ({"interval": "1h"}, "snapshot.path: must be set"),
            ({"path": "/b", "interval": "5ms"},
             "snapshot.interval: 5ms is less than the minimum of 1s"),
            ({"path": "/b", "retain": -1}, "snapshot.retain: -1 must not")):
        node = Node(binary, config={"snapshot": settings}).launch()
        equal(node.wait(), 1, "exit status")
        contains(node.log(), why)


@test("a part of a snapshot is restored, and all else stays")
def parts(binary, home):
    all = Cluster(binary, home)
    leader = all.leader()
    node = all.others(leader)[0]
    for number in range(150):
        node.put(f"/v1/kv/app/{number}", b"old")
    node.put("/v1/kv/other", b"old")
    for name in ("web", "db"):
        node.put("/v1/catalog/register", {
            "Node": "external", "Address": "10.0.0.1",
            "Service": {"Service": name, "Port": 1},
            "Check": {"Name": name, "Status": "passing", "ServiceID": name}})
    node.http("POST", "/v1/query", {"Name": "q",
                                    "Service": {"Service": "web"}}).ok()
    node.put("/v1/config", {"Kind": "service-defaults", "Name": "web",
                            "Protocol": "http"})
    archive = home / "archive"
    node.cli("snapshot", "save", archive).ok()

    node.http("DELETE", "/v1/kv/app/?recurse").ok()
    node.put("/v1/kv/app/new", b"new")
    node.put("/v1/kv/app/7", b"new")
    node.put("/v1/kv/other", b"new")
    for name in ("web", "db"):
        node.put("/v1/catalog/deregister", {"Node": "external",
                                            "ServiceID": name})
    for query in node.get("/v1/query"):
        node.http("DELETE", f"/v1/query/{query['ID']}").ok()
    node.http("DELETE", "/v1/config/service-defaults/web").ok()

    said = node.cli("snapshot", "restore", "-only=kv/app/", archive).ok().out
    equal(said, "Restored kv/app/: 150 written, 1 removed, 0 unchanged\n")
    check(is_value(node, "app/7", b"old"), "a key of the tree")
    equal(node.http("GET", "/v1/kv/app/new").status, 404, "a later key")
    check(is_value(node, "other", b"new"), "another key")

    said = node.cli("snapshot", "restore", "-only=service/web",
                    "-only=queries", "-only=config", archive).ok().out
    equal(said, "Restored service/web: 1 written, 0 removed, 0 unchanged\n"
                "Restored queries: 1 written, 0 removed, 0 unchanged\n"
                "Restored config: 1 written, 0 removed, 0 unchanged\n")
    equal(node.get("/v1/health/service/web?passing")[0]["Service"]["Port"], 1)
    equal(node.get("/v1/catalog/service/db"), [], "another service")
    equal(node.get("/v1/query")[0]["Name"], "q")
    equal(node.get("/v1/config/service-defaults/web")["Protocol"], "http")

    refused = node.cli("snapshot", "restore", "-only=keys", archive)
    equal(refused.code, 1, "exit code")
    contains(refused.err, "\"keys\" is not a valid part of a snapshot")


@test("access control is restored alone, without shutting out who does it")
def access_part(binary, home):
    node = Node(binary, config=RULES).start()
    root = {"X-Consul-Token": "root"}

    def call(method, path, body=None):
        return node.http(method, f"/v1/acl/{path}", body, headers=root)

    policy = call("PUT", "policy", {"Name": "p", "Rules": "operator = "
                                    "\"read\""}).ok().json()["ID"]
    role = call("PUT", "role", {"Name": "r", "Policies": [{"ID": policy}]}
                ).ok().json()["ID"]
    token = call("PUT", "token", {"Roles": [{"ID": role}]}).ok().json()
    archive = home / "archive"
    node.cli("snapshot", "save", "-token=root", archive).ok()
    call("DELETE", f"token/{token['AccessorID']}").ok()
    call("DELETE", f"role/{role}").ok()
    call("DELETE", f"policy/{policy}").ok()
    manager = call("PUT", "token", {"Policies": [
        {"Name": "global-management"}]}).ok().json()["SecretID"]
    later = call("PUT", "token", {}).ok().json()["AccessorID"]
    said = node.cli("snapshot", "restore", f"-token={manager}", "-only=acl",
                    archive).ok().out
    contains(said, "Restored acl: 3 written, 1 removed, ")
    equal(node.http("GET", "/v1/operator/raft/configuration",
                    headers={"X-Consul-Token": token["SecretID"]}).status, 200,
          "what the restored token may do")
    equal(node.http("GET", "/v1/acl/token/self",
                    headers={"X-Consul-Token": manager}).status, 200,
          "the token of who has restored")
    equal(call("GET", f"token/{later}").status, 403, "a later token")


def start_agent(node, folder, *flags):
    return subprocess.Popen(
        [node.binary, "snapshot", "agent", f"-http-addr={node.address}:8500",
         f"-local-path={folder}", *flags], text=True,
        stdout=open(folder.parent / "log", "a"), stderr=subprocess.STDOUT,
        env=clean_environment())


@test("one of several snapshot agents acts, and another one goes on")
def agents(binary, home):
    node = Node(binary).start()
    folder = home / "saved"
    folder.mkdir()
    config = home / "agent.json"
    config.write_text('{"snapshot_agent": {"log": {"level": "INFO", '
                      '"enable_syslog": false}, "snapshot": {"interval": '
                      '"1h", "retain": 2, "service": "saver"}}}')
    flags = [f"-config-file={config}", "-interval=1s"]
    one = start_agent(node, folder, *flags)
    try:
        first = until("a snapshot", lambda: backups(folder))[0]
        other = start_agent(node, folder, *flags)
        try:
            until("two services", lambda: len(
                node.get("/v1/health/service/saver?passing")) == 2)
            until("the first one has gone", lambda: first not in
                  backups(folder))
            check(len(backups(folder)) <= 3, f"{backups(folder)}")
            one.send_signal(signal.SIGTERM)
            equal(one.wait(20), 0, "exit code")
            seen = set(backups(folder))
            until("the other goes on", lambda: set(backups(folder)) - seen)
            contains((home / "log").read_text(), "[INFO] snapshot: Saved "
                     "snapshot: id=")
        finally:
            other.terminate()
            equal(other.wait(20), 0, "exit code")
    finally:
        one.kill()
    equal(node.get("/v1/health/service/saver"), [], "services that ended")


@test("a snapshot agent without an interval saves once, and tells failures")
def one_shot(binary, home):
    node = Node(binary).start()
    node.cli("snapshot", "agent", "-interval=0", f"-local-path={home}").ok()
    equal(len(backups(home)), 1, "number of snapshots")
    failed = node.cli("snapshot", "agent", "-interval=0",
                      f"-local-path={home}/none")
    equal(failed.code, 1, "exit code")
    contains(failed.err, f"open {home}/none: No such file or directory")
    config = home / "agent.hcl"
    config.write_text('snapshot_agent { aws_storage { s3_bucket = "b" } }')
    failed = node.cli("snapshot", "agent", f"-config-file={config}")
    contains(failed.err, "aws_storage.s3_bucket is not supported: "
             "use local_storage")


if __name__ == "__main__":
    main()
