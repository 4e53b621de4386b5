#!/usr/bin/env python3
"""Client agents that have lost their servers although those still run."""

import shutil
import signal
import time

from enrolled import FAST, Host
from networks import NetworkNode
from node import Node, equal, main, resolve, test, until
from pods import Pod, ip

NAME = "consul.service.consul"
SERVFAIL = 2


def attach(pod, host, device, network):
    """Gives the pod a direct link to the host, which gets address 1."""
    with pod.entered():
        ip(
            f"link add direct type veth peer name {device} netns {host.path}",
            f"address add {network}.2/24 dev direct",
            "link set direct up",
        )
    with host.entered():
        ip(f"link set {device} up")

    def look_up():
        with pod.entered():
            return resolve(f"{network}.1", NAME).code

    return look_up


@test("a cut-off agent answers only the lookups of its own host", extended=True)
def cut_off(binary, home):
    def start(number, *flags):
        pod = Pod(number)
        flags += (f"-node=n{number}", "-retry-join=10.99.0.2")
        config = FAST | {"addresses": {"dns": "0.0.0.0"}}
        node = NetworkNode(
            pod, binary, *flags, config=config, data_dir=home / str(number)
        )
        node.address = pod.address
        return node.start()

    server, agent, _ = start(2, "-server", "-bootstrap"), start(3), start(4)
    remote = attach(Pod(5), agent.network, "eth1", "10.98.0")
    container = attach(Pod(6), agent.network, "veth0", "10.97.0")
    with agent.network.entered():
        ip(
            "address add 10.98.0.1/24 dev eth1",
            "link add docker0 up type bridge",
            "link set veth0 master docker0",
            "address add 10.97.0.1/24 dev docker0",
        )

    def until_connected():
        until(
            "a server", lambda: agent.http("PUT", "/v1/kv/a").status == 200, 60
        )
        until(
            "all members", lambda: agent.cli("members").out.count("alive") == 3
        )
        until("an answer", lambda: remote() == 0)

    def check_defers():
        until("a failure for another host", lambda: remote() == SERVFAIL, 60)
        equal((agent.dns(NAME).code, container()), (0, 0), "its own host")

    until_connected()
    with server.network.entered():
        ip(f"route add blackhole {agent.address}")
        check_defers()
        ip(f"route del blackhole {agent.address}")
    until_connected()
    server.send(signal.SIGSTOP)
    until("a failed server", lambda: "failed" in agent.cli("members").out, 60)
    until("a saved answer for another host", lambda: remote() == 0)
    ip("link set pod3 nomaster")
    check_defers()
    agent.kill()
    agent.log_path.write_text("")
    agent.launch().until_log("no server responds", 60)
    check_defers()
    ip("link set pod3 master pods")
    until("a saved answer beside other clients", lambda: remote() == 0, 60)


@test("a cut-off server defers, and the last survivor answers", extended=True)
def cut_off_server(binary, home):
    def start(number, *flags):
        pod = Pod(number)
        flags += (f"-node=n{number}", "-retry-join=10.99.0.12")
        config = FAST | {"addresses": {"dns": "0.0.0.0"},
                         "retry_interval": "1s"}
        node = NetworkNode(
            pod, binary, *flags, config=config, data_dir=home / str(number)
        )
        node.address = pod.address
        return node.launch()

    servers = [start(n, "-server", "-bootstrap-expect=3") for n in (12, 13, 14)]
    last, client = servers[-1], start(15)
    remote = attach(Pod(16), last.network, "eth1", "10.96.0")
    with last.network.entered():
        ip("address add 10.96.0.1/24 dev eth1")

    def until_connected():
        until("a leader", lambda: last.is_ready() and client.is_ready(), 60)
        until("all", lambda: last.cli("members").out.count("alive") == 4, 60)
        until("an answer", lambda: remote() == 0, 60)

    until_connected()
    ip("link set pod14 nomaster")
    until("a failure for another host", lambda: remote() == SERVFAIL, 60)
    equal(last.dns(NAME).code, 0, "its own host")
    ip("link set pod14 master pods")
    until_connected()
    ip("link set pod12 nomaster", "link set pod13 nomaster")
    until("an outage", lambda: last.cli("members").out.count("failed") == 2, 60)
    equal(remote(), 0, "the last survivor")


@test("a cloned host that its cluster refuses gives no saved answers")
def clone(binary, home):
    server = Node(binary, "-node=s").start()
    join = f"-retry-join={server.address}"
    original = Node(binary, "-node=a", join, data_dir=home / "a").start()
    until("an answer", lambda: original.dns(NAME).code == 0)
    original.define("stay", {"leave_on_terminate": False})
    original.restart()
    until("an answer", lambda: original.dns(NAME).code == 0)
    original.stop()
    shutil.copytree(home / "a", home / "b")
    original.start()
    copy = Node(binary, "-node=b", join, data_dir=home / "b").launch()
    copy.until_log("conflicting node ID")
    copy.until_log("no server responds")
    stale = copy.http("GET", "/v1/health/service/consul?stale", seconds=30)
    equal(stale.status, 500)
    equal(copy.dns(NAME).code, SERVFAIL)


@test("an agent that finds its first server logs no end of an outage")
def first_server(binary, home):
    agent = Node(binary, "-node=web", data_dir=home).launch()
    agent.until_log("agent running")
    time.sleep(1.5)  # a missing server counts as an outage after a second
    agent.cli("join", Node(binary).start().address).ok()
    until("a server", lambda: agent.http("PUT", "/v1/kv/a").status == 200)
    equal(agent.log().count("a server responds again"), 0)


@test("a revoked host stops answering from its copy")
def revoked(binary):
    server = Host(binary, "s1").start()
    host = server.add("web", performance={"rpc_hold_timeout": "500ms"})

    def results():
        # The revocation deletes the DNS token, but not this one.
        return [host.dns(NAME).code] + [
            server.admin("GET", f"/v1/catalog/services?{mode}", via=host).status
            for mode in ("stale", "cached")
        ]

    until("answers", lambda: results() == [0, 200, 200])
    host.stop()  # which saves the copy
    host.start()
    until("answers", lambda: results() == [0, 200, 200])
    server.as_owner("cluster", "revoke", "web").ok()
    host.until_log("discarded the saved answers")
    failures = [SERVFAIL, 500, 500]
    until("failures", lambda: results() == failures)
    server.kill()
    host.until_log("EventMemberFailed: s1", 60)
    equal(results(), failures, "without servers")
    host.stop()
    host.log_path.write_text("")
    host.launch().until_log("no server responds")
    equal(results(), failures, "after a restart")


if __name__ == "__main__":
    main()
