#!/usr/bin/env python3
"""Probes before their time. The intervals are so long that no regular probe can
make these tests pass."""

import socket
import subprocess

from node import Node, contains, equal, main, random_address, test, until
from peers import Http2, Web

# What RestrictAddressFamilies does, for this one protocol.
NO_SOCK_DIAG = """
#include <errno.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
int socket(int family, int type, int protocol) {
  if (family != AF_NETLINK || protocol != NETLINK_SOCK_DIAG)
    return syscall(SYS_socket, family, type, protocol);
  errno = EAFNOSUPPORT;
  return -1;
}
"""


def register(node, name, **target):
    check = {"CheckID": name, "Interval": "1000h", **target}
    node.put("/v1/agent/service/register", {"Name": name, "Check": check})
    node.until_check(name, "passing")


@test("a check follows its listener, and a healthy one is probed only once")
def follows_listener(binary):
    node = Node(binary).start()
    with Web() as healthy:
        register(node, "healthy", HTTP=healthy.url)
        with socket.create_server((random_address(), 0)) as listener:
            address = listener.getsockname()
            register(node, "tcp", TCP=f"{address[0]}:{address[1]}")
        node.until_check("tcp", "critical")
        with socket.create_server(address):
            node.until_check("tcp", "passing")
        with Web(address="127.0.0.1") as web:
            url = f"http://localhost:{web.port}"
            register(node, "post", HTTP=url, Method="POST")
        node.until_check("post", "critical")
        with Http2() as grpc:
            register(node, "grpc", GRPC=f"{grpc.target}/shop")
            address = grpc.socket.getsockname()
        node.until_check("grpc", "critical")
        with Http2(address=address):
            node.until_check("grpc", "passing")
        equal(len(healthy.requests), 1, "probes of the healthy service")


@test("without sock_diag, checks keep their interval and doctor says so")
def refused_by_kernel(binary, home):
    library = home / "no_sock_diag.so"
    compiler = ["cc", "-shared", "-fPIC", "-xc", "-o", library, "-"]
    subprocess.run(compiler, input=NO_SOCK_DIAG, text=True, check=True)
    node = Node(binary)
    switched_off = Node(binary, config={"check_early_probes": False})
    with Web() as web:
        for agent in switched_off, node:
            agent.environment["LD_PRELOAD"] = str(library)
            register(agent.start(), "web", HTTP=web.url, Interval="1s")
    node.until_check("web", "critical")
    until("a finding", lambda: "check_early_probes" in node.cli("doctor").out)
    contains(node.log(), "sock_diag")
    equal(switched_off.log().count("sock_diag"), 0, "warnings")


if __name__ == "__main__":
    main()
