#!/usr/bin/env python3
"""Two real Vaults share their storage and lock throughout a migration, while a
host reboots in every phase. package_test.py covers the systemd units."""

import concurrent.futures
import contextlib
import http.client
import itertools
import threading

from migrating import AS_ADMIN, SLOW, Migration
from node import check, equal, main, test, until
from vault_server import Vault, vault_program

VAULT_RULES = """
key_prefix "vault/" { policy = "write" }
service "vault" { policy = "write" }
agent_prefix "" { policy = "read" }
session_prefix "" { policy = "write" }
"""
PACE = 0.2  # seconds


def try_call(vault, path, **body):
    with contextlib.suppress(http.client.HTTPException):
        return vault.answers(path, **body)
    return None


def is_active(vault):
    return try_call(vault, "sys/health") is not None


class Site(contextlib.ExitStack):
    """A Vault on each host, and a client that writes to the active one."""

    def __init__(self, migration):
        super().__init__()
        self.migration = migration
        self.token = migration.create_token("vault", VAULT_RULES)
        self.vaults = {}
        self.keys = None
        self.acknowledged = []

    def start(self):
        for host in self.migration.hosts:
            self.start_vault(host)
        stopping = threading.Event()
        pool = self.enter_context(concurrent.futures.ThreadPoolExecutor())
        self.callback(stopping.set)
        self.writer = pool.submit(self.write, stopping)

    def launch_vault(self, host):
        return Vault(host.home, f"""storage "consul" {{
            address = "{host.address}:8500", token = "{self.token}"
            session_ttl = "10s", lock_wait_time = "1s" }}""")

    def start_vault(self, host):
        vault = self.enter_context(self.launch_vault(host))
        self.keys = self.keys or vault.call("sys/init", secret_shares=1,
                                            secret_threshold=1)
        vault.token = self.keys["root_token"]
        until("Vault is unsealed", lambda: self.unseal(vault), SLOW, PACE)
        self.vaults[host] = vault

    def unseal(self, vault):
        return try_call(vault, "sys/unseal", key=self.keys["keys"][0])

    def write(self, stopping):
        for number in itertools.count():
            if stopping.wait(PACE):
                return
            active = list(filter(is_active, list(self.vaults.values())))
            # The second look rules out a handover between the two requests.
            check(len(active) < 2 or not is_active(active[0]),
                  "two Vaults are active")
            if active and try_call(active[0], f"cubbyhole/{number}",
                                   value=number) is not None:
                self.acknowledged.append(str(number))

    def active_host(self):
        return until("an active Vault", lambda: [
            host for host, vault in self.vaults.items() if is_active(vault)],
            SLOW, PACE)[0]

    def standby_host(self):
        active = self.active_host()
        return next(host for host in self.vaults if host is not active)

    def check_writes(self):
        count = len(self.acknowledged)
        until("a write succeeds", lambda: len(self.acknowledged) > count
              or self.writer.done() and self.writer.result(), SLOW)
        expected = set(self.acknowledged)
        stored = until("the list of secrets", lambda: try_call(
            self.vaults[self.active_host()], "cubbyhole/?list=true"), SLOW)
        equal(expected - set(stored["data"]["keys"]), set(), "lost writes")

    def power_off(self, host):
        self.vaults[host].process.kill()
        host.kill()

    def reboot(self, host):
        self.power_off(host)
        self.migration.await_host(host.launch())
        self.start_vault(host)
        self.check_writes()

    def move(self, host, program):
        if self.active_host() is host:
            self.vaults[host].call("sys/step-down", "PUT")
            until("the other Vault takes over",
                  lambda: self.active_host() is not host, SLOW, PACE)
        self.migration.move(host, program)

    def step(self, command):
        def succeeds():
            output = self.migration.migrate(command)
            print(output.err, end="")
            return output.code == 0

        until(f"migrate {command}", succeeds, SLOW, 1)

    def reboot_during(self, command):
        host = self.standby_host()
        path = f"/v1/operator/migration/{command}"
        until(f"{command} begins", lambda: self.migration.leader().http(
            "PUT", path, headers=AS_ADMIN).status == 200, SLOW, PACE)
        self.reboot(host)
        self.step(command)

    def reboot_into_consul(self, host):
        """As a host does that was moved by hand, with Consul's unit enabled."""
        self.power_off(host)
        host.binary = self.migration.consul_binary
        until("Consul has joined", host.launch().is_ready, SLOW)
        self.vaults[host] = vault = self.push(self.launch_vault(host))
        for _ in range(10):
            self.check_writes()
            equal(self.unseal(vault), None, "unsealing behind the fence")
        for path in "session/create", "kv/vault/core/lock":
            equal(host.http("PUT", f"/v1/{path}", headers={
                "X-Consul-Token": self.token}).status, 403, path)
        vault.process.kill()
        self.migration.move(host, self.migration.binary)
        self.start_vault(host)


@test("one Vault is active and no write is lost, with a reboot in every phase")
def reboots(binary, home):
    vault_program()
    migration = Migration(binary, home, hosts=2)
    with Site(migration) as site:
        site.start()
        migration.start()
        first, second = site.standby_host(), site.active_host()
        site.reboot(first)
        site.move(first, binary)
        site.reboot(first)
        site.move(second, binary)
        site.reboot_during("cutover")
        site.reboot_into_consul(site.standby_host())
        site.reboot_during("rollback")
        site.step("cutover")
        site.reboot(site.active_host())
        site.step("finish")
        migration.consul.kill()
        site.reboot(site.standby_host())


if __name__ == "__main__":
    main()
