#!/usr/bin/env python3
"""Migrates a real Consul cluster host by host and back, while applications on
all running hosts resolve services, write keys and compete for a lock."""

import base64
import collections
import concurrent.futures
import http.client
import itertools
import threading

from migrating import AS_ADMIN, SLOW, Migration, healthy_nodes
from node import check, contains, equal, main, test, until

APPLICATION_RULES = """
key_prefix "app/" { policy = "write" }
session_prefix "" { policy = "write" }
node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
"""
PACE = 0.1  # seconds between an application's operations
SERVFAIL = 2


class Workload:
    """What the applications of all hosts share."""

    def __init__(self, token):
        self.headers = {"X-Consul-Token": token}
        self.applications = {}  # by running host
        self.numbers = itertools.count()
        self.acknowledged = {}
        self.critical_section = threading.Lock()
        self.was_locked = threading.Event()

    def start_on(self, host):
        self.applications[host] = Application(self, host)

    def stop_on(self, host):
        self.applications.pop(host).stop()

    def await_progress(self):
        self.was_locked.clear()
        counts = {application: application.successes.copy()
                  for application in self.applications.values()}
        for application, before in counts.items():
            application.await_progress(before)
        check(self.was_locked.wait(SLOW), "no application gets the lock")

    def check_writes(self, agent):
        acknowledged = dict(self.acknowledged)
        stored = {entry["Key"]: base64.b64decode(entry["Value"]).decode()
                  for entry in agent.get("/v1/kv/app/data/?recurse&consistent",
                                         headers=self.headers)}
        equal(acknowledged.items() - stored.items(), set(), "lost writes")


class Application:
    """The clients on one host. A request may fail during an election, but a
    response must be correct."""

    def __init__(self, workload, host):
        self.workload = workload
        self.host = host
        self.stopping = threading.Event()
        self.successes = collections.Counter()
        self.operations = [self.resolve_by_http, self.resolve_by_dns,
                           self.write_key, self.compete_for_lock]
        pool = concurrent.futures.ThreadPoolExecutor(len(self.operations))
        self.threads = [pool.submit(self.repeat, operation)
                        for operation in self.operations]

    def repeat(self, operation):
        while not self.stopping.wait(PACE):
            if operation():
                self.successes[operation] += 1

    def stop(self):
        self.stopping.set()
        for thread in self.threads:
            thread.result()

    def await_progress(self, before):
        def has_progressed():
            for thread in self.threads:
                if thread.done():
                    thread.result()
            return len(self.successes.copy() - before) == len(self.operations)

        until(f"every operation succeeds on {self.host.name}", has_progressed,
              SLOW)

    def request(self, method, path, body=None):
        """Returns the JSON of the response, or None if the outcome is open."""
        try:
            response = self.host.http(method, path, body, self.workload.headers)
        except (OSError, http.client.HTTPException):
            return None
        return None if response.status >= 500 else response.ok().json()

    def check_lookup(self, running_before, addresses):
        for host, application in running_before.items():
            if self.workload.applications.get(host) is application:
                equal(addresses.count(host.address), 1,
                      f"instances of {host.name} that {self.host.name} finds")
        return True

    def resolve_by_http(self):
        running = dict(self.workload.applications)
        entries = self.request("GET", "/v1/health/service/web?passing")
        return entries is not None and self.check_lookup(
            running, [entry["Node"]["Address"] for entry in entries])

    def resolve_by_dns(self):
        running = dict(self.workload.applications)
        response = self.host.dns("web.service.consul", over_tcp=True)
        return response.code != SERVFAIL and self.check_lookup(
            running, response.data("A"))

    def write_key(self):
        key = f"app/data/{next(self.workload.numbers)}"
        if not self.request("PUT", f"/v1/kv/{key}", self.host.name):
            return False
        self.workload.acknowledged[key] = self.host.name
        return True

    def compete_for_lock(self):
        session = self.request("PUT", "/v1/session/create", {"LockDelay": "0s"})
        if not session:
            return False
        acquired = self.request("PUT",
                                f"/v1/kv/app/lock?acquire={session['ID']}")
        if acquired:
            check(self.workload.critical_section.acquire(blocking=False),
                  "the lock has two holders")
            self.stopping.wait(PACE)
            self.workload.critical_section.release()
            self.workload.was_locked.set()
        until("the session is destroyed", lambda: self.request(
            "PUT", f"/v1/session/destroy/{session['ID']}"), SLOW)
        return acquired is not None


def move(migration, workload, host, program):
    path = f"/v1/catalog/node/{host.name}"
    node_id = host.get(path, headers=AS_ADMIN)["Node"]["ID"]
    workload.stop_on(host)
    migration.move(host, program)
    # DNS may be answered by any server, or from a client agent's cache.
    for agent in [*migration.consul_servers, *migration.running_servers()]:
        until("all servers have the host", lambda agent=agent:
              host.name in (healthy_nodes(agent, "web", "&stale") or []))
    for agent in migration.hosts:
        until("all hosts resolve the host", lambda agent=agent: host.address
              in agent.dns("web.service.consul", over_tcp=True).data("A"))
    workload.start_on(host)
    workload.await_progress()
    equal(host.get(path, headers=AS_ADMIN)["Node"]["ID"], node_id, "node ID")


def kill_leader(migration, workload, leader):
    leader.kill()
    migration.leader()
    leader.start()
    workload.await_progress()


def cut_over_and_roll_back(migration, workload):
    holder, rival = migration.hosts[:2]

    def acquire_through(host):
        session = host.put("/v1/session/create", headers=AS_ADMIN).json()["ID"]
        return host.put(f"/v1/kv/app/held?acquire={session}",
                        headers=AS_ADMIN).json()

    def check_state(home, agent):
        equal(migration.status()["Home"], home)
        workload.await_progress()
        workload.check_writes(agent)
        equal(agent.get("/v1/kv/app/held", headers=AS_ADMIN), held, "the lock")
        check(not acquire_through(rival), "the lock has two holders")

    check(acquire_through(holder), "the lock is free")
    held = holder.get("/v1/kv/app/held", headers=AS_ADMIN)
    leader = migration.leader()
    leader.put("/v1/operator/migration/cutover", headers=AS_ADMIN, seconds=SLOW)
    kill_leader(migration, workload, leader)
    migration.migrate("cutover").ok()
    check_state("praetor", holder)
    migration.migrate("rollback").ok()
    check_state("consul", migration.consul)


def migrate_and_return(migration, workload):
    migration.start()
    *early_hosts, last_host = migration.hosts
    for host in early_hosts:
        move(migration, workload, host, migration.binary)
    kill_leader(migration, workload, migration.leader())
    refusal = migration.migrate("cutover")
    equal(refusal.code, 1, "exit code of an early cut-over")
    contains(refusal.err, last_host.name)
    move(migration, workload, last_host, migration.binary)
    cut_over_and_roll_back(migration, workload)
    for host in migration.hosts:
        move(migration, workload, host, migration.consul_binary)
    migration.migrate("finish").ok()
    workload.await_progress()
    for host in migration.hosts:
        workload.stop_on(host)


@test("a cluster moves to praetor host by host and back without a wrong answer")
def there_and_back(binary, home):
    migration = Migration(binary, home, consul_servers=3, praetor_servers=3,
                          hosts=4)
    workload = Workload(migration.create_token("app", APPLICATION_RULES))
    try:
        for host in migration.hosts:
            workload.start_on(host)
        migrate_and_return(migration, workload)
    finally:
        for application in workload.applications.values():
            application.stopping.set()
    workload.check_writes(migration.consul)
    nodes = migration.consul.get("/v1/catalog/nodes", headers=AS_ADMIN)
    equal([node["Node"] for node in nodes],
          [agent.name for agent in migration.consul_servers + migration.hosts])


if __name__ == "__main__":
    main()
