#!/usr/bin/env python3
"""Eight machines with systemd and the package boot from the manual's two texts,
and are replaced one by one. The test takes the place of cloud-init."""

import http.client
import json
import os
import random
import re
import shlex
import signal
import ssl
import textwrap
import threading

from builds import succeed
from faults import enter_own_network
from machine import Machine, System, enter, first_child
from node import check, equal, main, run, test, until
from packages import SOURCES, pack

SERVERS = ["server1", "server2", "server3"]
CLIENTS = [f"web{number}" for number in range(1, 6)]
NUMBERS = {name: 1 + index for index, name in enumerate(SERVERS + CLIENTS)}
SECONDS = 180


def address_of(name):
    return f"10.0.0.{NUMBERS[name]}"


def boot_scripts(binary, home):
    """The scripts for servers and for client agents, with their tokens."""
    page = (SOURCES / "docs/cloud-init.md").read_text()
    command = re.search(r"\$ praetor (.*?[^\\])\n", page, re.DOTALL)[1]
    run("env", "-C", home, binary, *command.replace("\\", "").split()).ok()
    # The machines have no secret store.
    page = re.sub(r"\$\(aws .*?\)", "SERVER_TOKEN", page, flags=re.DOTALL)
    for role in "server", "client":
        page = page.replace(
            f"{role.upper()}_TOKEN",
            (home / f"{role}.token").read_text().strip(),
        )
    return [
        textwrap.dedent(script)
        for script in re.findall(r"content: \|\n(.*?)```", page, re.DOTALL)
    ]


class Instance(Machine):
    def __init__(self, system, name, script):
        self.name = name
        super().__init__(system)
        self.run(
            f"hostname {name} && "
            "apt-get install -y ./build/praetor_*.deb && "
            f"systemd-run -r -u boot sh -c {shlex.quote(script)}"
        ).ok()

    def add_link(self):
        succeed(
            "ip",
            "link",
            "add",
            self.name,
            "up",
            "master",
            "cloud",
            "type",
            "veth",
            "peer",
            "name",
            "wire",
            "address",
            f"02:00:00:00:00:0{NUMBERS[self.name]}",
            "netns",
            first_child(self.process),
        )
        for command in (
            f"address add {address_of(self.name)}/24 dev wire",
            "link set wire up",
        ):
            enter(self.process, "ip", *command.split(), only="--net").ok()

    def has_joined(self):
        states = self.run("systemctl show -P SubState boot praetor-join").out
        if "failed" in states:
            raise AssertionError(self.run("journalctl -u 'praetor*'").out)
        return states.split() == ["exited", "dead"]

    def terminate(self, loses_power):
        if loses_power:
            succeed("ip", "link", "set", self.name, "down")
            os.kill(int(first_child(self.process)), signal.SIGKILL)
        self.stop()
        run("ip", "link", "delete", self.name)


class Application(threading.Thread):
    """Registers on a host, and then writes and discovers through its agent."""

    def __init__(self, name, token, ca):
        super().__init__(name=name, daemon=True)
        self.token = token
        self.agent = http.client.HTTPSConnection(
            address_of(name),
            8501,
            timeout=30,
            context=ssl.create_default_context(cadata=ca),
        )
        self.rounds = 0
        self.failures = []
        self.ending = threading.Event()
        self.call("PUT", "agent/service/register", '{"Name":"web","Port":80}')
        until(
            "its instance",
            lambda: name in self.call("GET", "health/service/web?passing"),
            SECONDS,
        )
        self.start()

    def call(self, method, path, body=None):
        self.agent.request(
            method, f"/v1/{path}", body, {"X-Consul-Token": self.token}
        )
        response = self.agent.getresponse()
        text = response.read().decode()
        equal(response.status, 200, f"{method} {path}: {text}")
        return text

    def run(self):
        while not self.ending.wait(0.1):
            self.rounds += 1
            try:
                self.call("PUT", f"kv/{self.name}", str(self.rounds))
                equal(self.call("GET", f"kv/{self.name}?raw"), str(self.rounds))
                found = self.call("GET", "health/service/web?passing")
                check(self.name in found, "its instance is missing")
            except (AssertionError, OSError, http.client.HTTPException) as why:
                self.failures.append(str(why))
                self.agent.close()

    def finish(self):
        self.ending.set()
        self.join()
        equal(self.failures, [], f"the failures on {self.name}")
        return self.rounds


def await_servers(server):
    def are_healthy():
        state = server.run("praetor operator autopilot state").out
        return (
            re.search(r"Failure Tolerance: +1", state)
            and server.run("praetor kubernetes ready").code == 0
        )

    until("three healthy voters", are_healthy, SECONDS, 1)


def await_doctor(server):
    try:
        until(
            "no warning",
            lambda: server.run("praetor doctor").code == 0,
            SECONDS,
            5,
        )
    finally:
        report = server.run("praetor doctor").out
        print(report)
    equal(re.findall(r"(?m)^(?:warning|error) .*", report), [])


@test("a cluster builds itself, and all its hosts are replaced under requests")
def fleet(binary, home):
    def boot(name):
        hosts[name] = Instance(system, name, scripts[name in CLIENTS])

    def ask(command):
        return json.loads(
            hosts["server1"].run(f"praetor {command} -format=json").ok().out
        )

    package = pack("deb", binary)
    system = System([package], [f"/root/build/{package.name}"])
    scripts = boot_scripts(binary, home)
    enter_own_network()
    succeed(
        "ip",
        "link",
        "add",
        "cloud",
        "up",
        "address",
        "02:00:00:00:00:fe",
        "type",
        "bridge",
    )
    succeed("ip", "address", "add", "10.0.0.254/24", "dev", "cloud")
    hosts = {}
    for name in random.sample(list(NUMBERS), len(NUMBERS)):
        print(f"booting {name}", flush=True)
        boot(name)
    for name, host in hosts.items():
        until(f"{name} has joined", host.has_joined, SECONDS, 1)
    await_servers(hosts["server1"])
    before = ask("cluster status")
    access = (
        ask("acl token create -policy-name=global-management")["SecretID"],
        before["CAs"][0]["Certificate"],
    )
    applications = {name: Application(name, *access) for name in CLIENTS}

    rounds = 0
    for name in random.sample(list(NUMBERS), len(NUMBERS)):
        print(f"replacing {name}", flush=True)
        if name in CLIENTS:
            rounds += applications[name].finish()
        # A write that is under way when its server loses power may fail.
        hosts[name].terminate(loses_power=name in CLIENTS[::2])
        boot(name)
        until(f"{name} has joined", hosts[name].has_joined, SECONDS, 1)
        if name in CLIENTS:
            applications[name] = Application(name, *access)
        else:
            await_servers(hosts[name])
    await_doctor(hosts["server1"])
    rounds += sum(program.finish() for program in applications.values())
    print(f"{3 * rounds} requests")
    after = ask("cluster status")
    equal(after["ClusterID"], before["ClusterID"])
    equal([host["Node"] for host in after["Hosts"]], list(NUMBERS))
    equal(len({host["ID"] for host in before["Hosts"] + after["Hosts"]}), 16)


if __name__ == "__main__":
    main()
