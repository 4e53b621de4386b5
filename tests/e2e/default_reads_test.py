#!/usr/bin/env python3
"""Which hosts have outage.serve_default_reads, and what servers do with it."""

import concurrent.futures
import signal

from enrolled import Host
from node import Skipped, check, equal, has_enrollment, main, test, until

PATH = "/v1/health/service/consul"
BRIEF = {"performance": {"rpc_hold_timeout": "500ms"}}


def has_setting(host):
    identity = (host.data_dir / "cluster" / "identity").read_bytes()
    return b'"outage.serve_default_reads":true' in identity


def check_stale(response):
    headers = response.ok().headers
    equal(headers["X-Consul-KnownLeader"], "false")
    equal(headers["X-Consul-Effective-Consistency"], "stale")
    check(int(headers["X-Consul-LastContact"]) > 0, "the age is 0")
    check(response.json(), "there are no instances")


@test("waiting lookups at a server become stale reads when the leader freezes")
def waiting(binary):
    first = Host(binary, "s1").start()
    second = first.add("s2", "server", performance={"rpc_hold_timeout": "5m"})
    first.until_voters(2)
    until("both servers", lambda: len(first.admin("GET", PATH).json()) == 2)
    current = second.admin("GET", PATH).ok()
    equal(current.headers["X-Consul-Effective-Consistency"], "leader")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        watch = pool.submit(second.admin, "GET", f"{PATH}?index=999999")
        concurrent.futures.wait([watch], 0.2)
        first.send(signal.SIGSTOP)
        second.admin("GET", PATH).ok()
        check_stale(watch.result())
    check_stale(second.admin("GET", PATH))


@test("other reads, and hosts that switch the setting off, need a leader")
def excluded(binary):
    first = Host(binary, "s1", **BRIEF).start()
    second = first.add("s2", "server")
    strict = first.add("web", outage={"serve_default_reads": False}, **BRIEF)
    first.until_voters(2)
    first.until_writable(strict)
    second.kill()
    until("no leader", lambda: first.get("/v1/status/leader") == "")
    check_stale(first.admin("GET", "/v1/catalog/services"))
    for path in (
        f"{PATH}?consistent",
        f"{PATH}?leader",
        f"{PATH}?max_stale=1ms",
        "/v1/kv/probe",
        "/v1/session/list",
    ):
        equal(first.admin("GET", path).status, 500, path)
    equal(first.admin("GET", PATH, via=strict).status, 500, "the client")


@test("an upgraded cluster does not get the setting", True, before=(0, 6))
def upgraded(binary, old_release):
    if not has_enrollment(old_release):
        raise Skipped("the release has no `cluster init`")
    old = Host(old_release, "old").start()
    old.new_token()
    old.binary = binary
    old.restart()
    check(not has_setting(old) and not has_setting(old.add("web")), "upgraded")


@test("an earlier release keeps the setting of a new cluster", True)
def releases(binary, released):
    new = Host(binary, "new").start()
    client = Host(released, "web", token=new.new_token()["Token"]).start()
    new.until_writable(client)
    check(has_setting(client), "a release has dropped the setting")
    client = new.add("db")
    client.binary = released
    new.until_writable(client.restart())


if __name__ == "__main__":
    main()
