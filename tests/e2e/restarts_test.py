#!/usr/bin/env python3
"""Neither a restart of an agent nor a repeated registration takes a healthy
service out of discovery, and a dead one always leaves it."""

import contextlib
import signal
import socket

from acl_setup import AS_ROOT, create, server
from node import (
    Node,
    check,
    contains,
    equal,
    main,
    random_address,
    test,
    until,
)

REGISTER = "/v1/agent/service/register"


@contextlib.contextmanager
def listener():
    """Yields a listening socket and a check of it that is not due again."""
    with socket.create_server((random_address(), 0), backlog=512) as target:
        host, port = target.getsockname()
        yield target, {"TCP": f"{host}:{port}", "Interval": "1h"}


def start_client(binary, home, head, **settings):
    return Node(binary, "-node=worker", f"-retry-join={head.address}",
                config={"leave_on_terminate": False, **settings},
                data_dir=home / "worker").start()


def statuses(head, **options):
    return {record["CheckID"]: record["Status"]
            for record in head.get("/v1/health/node/worker", **options)}


def until_passing(head, count, **options):
    until("passing checks", lambda: list(statuses(head, **options).values())
          == ["passing"] * (count + 1))


def hold_session(head):
    """Returns a function that says whether no check has been critical since."""
    # The gossip of -dev declares a host failed during a slow restart.
    checks = list(statuses(head).keys() - {"serfHealth"})
    session = head.put("/v1/session/create", {
        "Node": "worker", "NodeChecks": checks}).json()["ID"]
    return lambda: bool(head.get(f"/v1/session/info/{session}"))


def until_probed(target):
    target.settimeout(20)
    target.accept()[0].close()


@test("checks of every kind keep their status through a stop and a crash")
def restart(binary, home):
    head = Node(binary).start()
    with listener() as (target, probe):
        client = start_client(binary, home, head, services=[
            {"name": "web", "checks": [{"id": "beat", "ttl": "1h"}]},
            {"name": "front", "check": {"alias_service": "api"}}])
        client.put(REGISTER, {"Name": "api", "Check": probe})
        client.put("/v1/agent/check/pass/beat")
        until_probed(target)
        until_passing(head, 3)
        is_held = hold_session(head)
        for which in signal.SIGTERM, signal.SIGKILL:
            client.stop(which)
            client.start().put(REGISTER, {"Name": "api", "Check": probe})
            until_probed(target)
            check(is_held(), f"a check was critical after {which.name}")
        equal(client.get("/v1/agent/checks")["beat"]["Status"], "passing")
        client.stop()
    client.start()
    contains(head.until_check("service:api", "critical")["Output"], "refused")


@test("checks start critical after a reboot, or if the setting says so")
def not_resumed(binary, home):
    head = Node(binary).start()
    client = start_client(binary, home, head, check={
        "id": "beat", "name": "beat", "ttl": "1h"})
    for prepare in (
            lambda: (home / "worker/running").write_text("another-boot 1\n"),
            lambda: client.define("old", {"check_status_max_age": "0s"})):
        client.put("/v1/agent/check/pass/beat")
        until_passing(head, 1)
        client.stop()
        prepare()
        client.start()
        head.until_check("beat", "critical")


@test("a repeated registration changes nothing in the catalog")
def repeated(binary, home):
    head = Node(binary).start()
    with listener() as (_, probe):
        client = start_client(binary, home, head, check={
            "id": "file", "name": "file", "ttl": "1h"})
        beat = {"Name": "beat", "ServiceID": "api", "TTL": "1h"}

        def register():
            client.put(REGISTER, {"Name": "api", "Check": probe})
            client.put("/v1/agent/check/register", beat)
            client.put("/v1/agent/reload")

        register()
        for name in "beat", "file":
            client.put(f"/v1/agent/check/pass/{name}")
        until_passing(head, 3)
        is_held = hold_session(head)
        before = head.get("/v1/health/node/worker")
        register()
        equal(head.get("/v1/health/node/worker"), before)
        check(is_held(), "the session has ended")


@test("frequent registrations do not postpone the first probe")
def frequent(binary):
    node = Node(binary).start()
    with listener() as (_, probe):
        def register():
            node.put(REGISTER, {"Name": "api", "Check": probe})
            return node.get("/v1/health/service/api?passing")

        until("a passing instance", register, every=0.2)


@test("a service whose token was deleted can fail and recover")
def deleted_token(binary, home):
    head = server(binary, home, "dc1")
    agent = create(head, "token", NodeIdentities=[
        {"NodeName": "worker", "Datacenter": "dc1"}])["SecretID"]
    team = create(head, "token", ServiceIdentities=[{"ServiceName": "api"}])
    client = start_client(binary, home, head, acl={
        "enabled": True, "default_policy": "deny", "tokens": {"agent": agent}})
    client.put(REGISTER, {"Name": "api", "Check": {
        "TTL": "1h", "Status": "passing"}},
        headers={"X-Consul-Token": team["SecretID"]})
    until_passing(head, 1, headers=AS_ROOT)
    head.http("DELETE", f"/v1/acl/token/{team['AccessorID']}",
              headers=AS_ROOT).ok()
    client.put("/v1/agent/check/fail/service:api", headers=AS_ROOT)
    until("the failure", lambda: statuses(head, headers=AS_ROOT)["service:api"]
          == "critical")
    namesake = create(head, "token", Policies=[{"ID": create(
        head, "policy", Name="p", Rules='node "WORKER" {policy="write"}')["ID"]
    }])
    for node, token, status, expected in (
            ("worker", agent, "critical", 200),
            ("worker", agent, "passing", 403),
            ("worker", agent, "warning", 403),
            ("WORKER", namesake["SecretID"], "critical", 403)):
        equal(head.http("PUT", "/v1/catalog/register", {
            "Node": node, "Address": client.address, "SkipNodeUpdate": True,
            "Check": {"CheckID": "service:api", "Name": "api",
                      "ServiceID": "api", "Status": status}},
            {"X-Consul-Token": token}).status, expected, status)
    client.put("/v1/agent/check/pass/service:api", headers=AS_ROOT)
    until_passing(head, 1, headers=AS_ROOT)


@test("a node check without a token recovers, also after a restart")
def node_check(binary, home):
    head = server(binary, home, "dc1")
    agent = create(head, "token", NodeIdentities=[
        {"NodeName": "worker", "Datacenter": "dc1"}])["SecretID"]
    client = start_client(binary, home, head, acl={
        "enabled": True, "default_policy": "deny", "tokens": {"agent": agent}},
        check={"id": "disk", "name": "disk", "ttl": "1h"})
    for meanwhile in lambda: None, client.restart:
        client.put("/v1/agent/check/fail/disk", headers=AS_ROOT)
        until("the failure", lambda: statuses(head, headers=AS_ROOT).get("disk")
              == "critical")
        meanwhile()
        client.put("/v1/agent/check/pass/disk", headers=AS_ROOT)
        until_passing(head, 1, headers=AS_ROOT)


@test("a restart resumes what the application reported during an outage")
def own_result(binary, home):
    head = Node(binary, "-server", "-bootstrap", data_dir=home / "head").start()
    client = start_client(binary, home, head, check={
        "id": "beat", "name": "beat", "ttl": "1h"},
        performance={"rpc_hold_timeout": "1s"})
    client.put("/v1/agent/check/pass/beat")
    until_passing(head, 1)
    for report, status in ("fail", "critical"), ("pass", "passing"):
        head.stop(signal.SIGKILL)
        client.put(f"/v1/agent/check/{report}/beat")
        client.stop(signal.SIGKILL)
        head.start()
        client.start()
        head.until_check("beat", status)


@test("results from before a rollback are not resumed", extended=True)
def rollback(binary, home, released):
    head = Node(released, "-server", "-bootstrap", data_dir=home / "s").start()
    client = start_client(binary, home, head, check={
        "id": "beat", "name": "beat", "ttl": "1h"})
    for report, status, following in (("pass", "passing", released),
                                      ("fail", "critical", binary)):
        client.put(f"/v1/agent/check/{report}/beat")
        head.until_check("beat", status)
        client.stop()
        client.binary = following
        client.start()
    client.put(REGISTER, {"Name": "api"})
    until("a sync", lambda: head.get("/v1/catalog/service/api"))
    equal(client.get("/v1/agent/checks")["beat"]["Status"], "critical")


if __name__ == "__main__":
    main()
