"""Four machines of a cluster from `cluster init` upgrade their package."""

import concurrent.futures
import contextlib
import json
import sys
import threading

import builds
from machine import Machine, enter, first_child, main_pid
from node import equal, until

ADDRESSES = [f"127.0.0.{number}" for number in (1, 2, 3, 4)]
ROLES = ["server", "server", "server", "client"]
SECONDS = 90


class Neighbor(Machine):
    """A machine in the network namespace of another one."""

    def __init__(self, system, first):
        path = f"/proc/{first_child(first.process)}/ns/net"
        self.isolation = (
            f"--network-namespace-path={path}",
            "--volatile=overlay",
        )
        super().__init__(system)

    def add_link(self):
        """The first machine has added it."""


class Site:
    """Each host has an instance of the service web, with an HTTP check."""

    def __init__(self, system, stack, home):
        self.first = stack.enter_context(Machine(system))
        self.hosts = {ADDRESSES[0]: self.first}
        for address in ADDRESSES[1:]:
            neighbor = Neighbor(system, self.first)
            self.hosts[address] = stack.enter_context(neighbor)
        self.probes = home / "probes.log"
        command = ["nsenter", "--net", f"-t{first_child(self.first.process)}"]
        command += [sys.executable, "-m", "http.server", "9000"]
        command += ["-b", ADDRESSES[0], "-d", str(home)]
        stack.enter_context(builds.running(*command, log=self.probes))
        self.done = threading.Event()
        self.restarting = None
        self.acknowledged = []
        self.token = ""

    def enroll(self, address, role):
        host = self.hosts[address]
        flags = f"-node=host{address[-1]} -bind={address} -client={address}"
        # The default agent would compete for the ports of the first host.
        host.run(
            "systemctl mask praetor && apt-get install -y ./build/old.deb && "
            "systemctl unmask praetor"
        ).ok()
        if host is self.first:
            host.run(f"praetor cluster init {flags}").ok()
            create = "acl token create -policy-name=global-management"
            created = self.cli(address, f"{create} -format=json").ok()
            self.token = json.loads(created.out)["SecretID"]
        else:
            create = f"praetor cluster token create -role={role}"
            token = self.first.run(create).ok().out.strip()
            host.run(f"praetor cluster join {token} {flags}").ok()
        probe = {"http": f"http://127.0.0.1:9000/?{address}", "interval": "5s"}
        service = {"name": "web", "port": 9000, "check": probe}
        text = json.dumps({"service": service | {"token": self.token}})
        host.run(
            f"echo '{text}' >/etc/praetor.d/web.json; systemctl reload praetor"
        ).ok()

    def cli(self, address, words):
        access = f"CONSUL_HTTP_ADDR={address}:8500 CONSUL_HTTP_TOKEN="
        access = access + self.token if self.token else ""
        return self.hosts[address].run(f"{access} praetor {words}")

    def resolve(self, address):
        """Returns the sorted addresses, or None without a definite answer."""
        query = f"dig @{address} -p 8600 +tries=1 web.service.consul"
        text = enter(self.first.process, *query.split(), only="--net").out
        if "NOERROR" not in text and "NXDOMAIN" not in text:
            return None
        records = [row for row in text.splitlines() if row.startswith("web.")]
        return sorted(row.split()[-1] for row in records)

    def watch_dns(self, address):
        """Only a restarting agent may fail, and none may omit an instance."""
        wrong = []
        while not self.done.wait(0.1):
            before = self.restarting
            found = self.resolve(address)
            is_down = found is None and address in {before, self.restarting}
            if found != ADDRESSES and not is_down:
                wrong.append(f"{address}: {found} while {before} restarts")
        return wrong

    def write(self):
        number = 0
        while not self.done.wait(0.05):
            number += 1
            address = ADDRESSES[number % len(ADDRESSES)]
            if self.cli(address, f"kv put w/{number}").code == 0:
                self.acknowledged.append(f"w/{number}")

    def is_healthy(self):
        state = self.cli(ADDRESSES[0], "operator autopilot state -format=json")
        return state.code == 0 and json.loads(state.out)["FailureTolerance"]

    def has_keys(self, keys):
        read = "kv get -keys -stale w/"
        return all(keys <= {*self.cli(a, read).out.split()} for a in ADDRESSES)

    def restart(self, address, command):
        def probes():
            return self.probes.read_text().count(f"?{address}")

        host = self.hosts[address]
        pid = main_pid(host)
        self.restarting = address
        host.run(command).ok()
        until("a new process", lambda: main_pid(host) not in {pid, "0\n"})
        until("a DNS answer", lambda: self.resolve(address), SECONDS)
        self.restarting = None
        probed, written = probes(), len(self.acknowledged)
        until("a probe", lambda: probes() > probed, SECONDS)
        until("writes", lambda: len(self.acknowledged) > written + 20, SECONDS)
        until("healthy servers", self.is_healthy, SECONDS, 0.5)
        keys = set(self.acknowledged)
        until("every acknowledged key", lambda: self.has_keys(keys), SECONDS)


def check_enrolled_upgrade(system, home, version):
    """The system has the packages old.deb and praetor_*.deb."""
    install = "dpkg -i --force-confold build/praetor_*.deb"
    with contextlib.ExitStack() as stack:
        site = Site(system, stack, home)
        for address, role in zip(ADDRESSES, ROLES, strict=True):
            site.enroll(address, role)
        until("three voters", site.is_healthy, SECONDS, 0.5)
        until(
            "every instance in DNS",
            lambda: all(site.resolve(a) == ADDRESSES for a in ADDRESSES),
            SECONDS,
        )
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(5))
        stack.callback(site.done.set)
        writer = pool.submit(site.write)
        watchers = pool.map(site.watch_dns, ADDRESSES)
        for command in install, "systemctl restart praetor":
            for index in 1, 2, 0, 3:  # followers, leader, client
                site.restart(ADDRESSES[index], command)
        site.done.set()
        writer.result()
        equal([row for rows in watchers for row in rows], [], "DNS answers")
        members = site.cli(ADDRESSES[0], "members -status=alive").ok().out
        equal(members.count(f"+praetor.{version}"), len(ADDRESSES), members)
