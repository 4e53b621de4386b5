#!/usr/bin/env python3
"""What clients may expect of the agent's sockets. The tests run in a network
namespace of their own, because they bind 0.0.0.0."""

import contextlib
import email.utils
import http.client
import pathlib
import signal
import socket
import subprocess

from builds import need, succeed
from faults import enter_own_network
from node import (
    Node,
    Skipped,
    check,
    contains,
    equal,
    main,
    receive,
    resolve,
    test,
    until,
)
from peers import GOAWAY, PREFACE, SETTINGS, frame


def enter_network_with_ipv6():
    enter_own_network()
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError as why:
        raise Skipped("there is no IPv6") from why


def status_of(host, method, path):
    with contextlib.closing(http.client.HTTPConnection(host, 8500)) as client:
        client.request(method, path)
        return client.getresponse().status


@test("the Date header follows the clock")
def date(binary):
    node = Node(binary).start()

    def now():
        response = node.http("GET", "/v1/status/leader")
        return email.utils.parsedate_to_datetime(response.headers["Date"])

    first = now()
    until("a later date", lambda: now() > first, every=0.2)


@test("accepted connections have TCP keep-alive", extended=True)
def keep_alive(binary):
    need("ss")
    node = Node(binary).start()
    for port in (8500, 8502, 8600):
        with node.connect(port):
            until(f"a keep-alive timer at port {port}", lambda port=port:
                  b"keepalive" in subprocess.check_output(
                      ["ss", "-tno", "src", f"{node.address}:{port}"]))


@test("a gRPC client gets GOAWAY when the agent stops")
def goaway(binary):
    node = Node(binary).start()
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(node.connect(8502)) for _ in range(5)]

        def read_until(client, kind, flags):
            while True:
                head = receive(client, 9)
                check(len(head) == 9, f"closed before a frame of type {kind}")
                payload = receive(client, int.from_bytes(head[:3], "big"))
                if (head[3], head[4]) == (kind, flags):
                    return payload

        for client in clients:
            client.sendall(PREFACE + frame(SETTINGS, 0, 0))
            read_until(client, SETTINGS, 1)
        node.stop(signal.SIGTERM)
        for client in clients:
            equal(read_until(client, GOAWAY, 0), bytes(8), "NO_ERROR")


@test("0.0.0.0 serves both families, and IPv4 clients keep their addresses",
      extended=True)
def dual_stack(binary):
    enter_network_with_ipv6()
    node = Node(binary, "-client=0.0.0.0", config={"http_config": {
        "allow_write_http_from": ["127.0.0.0/8"]}}).start()
    equal(status_of("::1", "GET", "/v1/status/leader"), 200, "a read")
    equal(status_of("::1", "PUT", "/v1/kv/a"), 403, "a write by IPv6")
    node.put("/v1/kv/a", "1")
    node.until_log("url=/v1/kv/a from=127.")
    changes = node.http("GET", "/v1/changes?since=0&prefix=a").ok().text
    contains(changes, '"127.')
    check("::ffff:" not in node.log() + changes, "a mapped address")
    equal(resolve("::1", "consul.service.consul", over_tcp=True).code, 0)
    equal(node.dns("consul.service.consul").code, 0, "DNS by UDP and IPv4")


@test("agents that bind 0.0.0.0 gossip and replicate by IPv4", extended=True)
def cluster_ports(binary, home):
    enter_network_with_ipv6()
    server = Node(binary, "-server", "-bootstrap", "-bind=0.0.0.0",
                  "-advertise=127.0.0.1", "-node=a", data_dir=home / "a")
    server.start()
    client = Node(binary, "-node=b", "-retry-join=127.0.0.1:8301",
                  "-serf-lan-port=9301", data_dir=home / "b").start()
    client.put("/v1/kv/a", "1")
    # Events travel by UDP.
    for name, sender, receiver in (("x", server, client),
                                   ("y", client, server)):
        sender.put(f"/v1/event/fire/{name}")
        until(f"the event {name}", lambda name=name, node=receiver:
              node.get(f"/v1/event/list?name={name}"))


@test("an IPv6 address may be listed after 0.0.0.0", extended=True)
def both_listed(binary):
    enter_network_with_ipv6()
    Node(binary, "-client=0.0.0.0 ::1").start()
    equal(status_of("::1", "GET", "/v1/status/leader"), 200, "a read")


@test("0.0.0.0 serves IPv4 where IPv6 is disabled", extended=True)
def without_ipv6(binary):
    enter_network_with_ipv6()
    try:
        pathlib.Path("/proc/sys/net/ipv6/conf/all/disable_ipv6").write_text("1")
    except OSError as why:
        raise Skipped("IPv6 cannot be disabled") from why
    Node(binary, "-client=0.0.0.0").start().check_alive()


def add_bridge(name, network):
    succeed("ip", "link", "add", name, "type", "bridge")
    succeed("ip", "address", "add", network, "dev", name)
    succeed("ip", "link", "set", name, "up")


@test("a new bridge gets listeners, but is never advertised", extended=True)
def new_bridge(binary, home):
    enter_own_network()
    add_bridge("eth1", "10.66.0.1/24")
    node = Node(binary, "-server", "-bootstrap", data_dir=home)
    bridge = "{{ GetInterfaceIP `docker0` }}"
    node.flags += ["-bind={{ GetPrivateIP }}", "-grpc-port=8502"]
    node.flags += [f"-client={node.address} {bridge}"]
    node.define("grpc", {"addresses": {"grpc": bridge}})
    node.start()
    with socket.socket(type=socket.SOCK_DGRAM) as rival:
        ip_freebind = 15
        rival.setsockopt(socket.SOL_IP, ip_freebind, 1)
        rival.bind(("172.17.0.1", 8600))
        add_bridge("docker0", "172.17.0.1/16")
        until("a failure", lambda: "in use" in str(node.get("/v1/agent/jobs")))
    node.until_log("listener=addresses.dns address=172.17.0.1")
    equal(status_of("172.17.0.1", "GET", "/v1/status/leader"), 200, "HTTP")
    for over_tcp in False, True:
        answer = resolve("172.17.0.1", "consul.service.consul", "A", over_tcp)
        equal(answer.data("A"), ["10.66.0.1"], "DNS")
    with socket.create_connection(("172.17.0.1", 8502), 30) as client:
        client.sendall(PREFACE + frame(SETTINGS, 0, 0))
        equal(receive(client, 9)[3], SETTINGS, "the first frame of gRPC")

    add_bridge("custom", "10.0.0.1/8")
    equal(node.restart().get("/v1/status/leader"), "10.66.0.1:8300", "address")


main()
