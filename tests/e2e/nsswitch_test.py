#!/usr/bin/env python3
"""Agents resolve host names through the sources of /etc/nsswitch.conf."""

import os
import pathlib

from builds import compile_library, wrapped
from isolation import isolate_network
from node import Node, contains, equal, main, test, until
from peers import Web

THREADS_MAX = 256
# Resolves "ip-ADDRESS". Names that begin with "slow" block until the FIFO
# $GATE has a writer.
NSS_MODULE = """
#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <nss.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
enum nss_status _nss_mock_gethostbyname4_r(
    const char* name, struct gaih_addrtuple** result, char* buffer, size_t size,
    int* error, int* host_error, int32_t* ttl) {
  if (!strncmp(name, "slow", 4))
    close(open(getenv("GATE"), O_RDONLY));
  const char* ip = strstr(name, "ip-");
  struct gaih_addrtuple entry = {.family = AF_INET};
  if (!ip || inet_pton(AF_INET, ip + 3, entry.addr) != 1) {
    *host_error = HOST_NOT_FOUND;
    return NSS_STATUS_NOTFOUND;
  }
  if (!*result)
    *result = (struct gaih_addrtuple*)buffer;
  **result = entry;
  return NSS_STATUS_SUCCESS;
}
"""


def with_mock_source(node, home):
    isolate_network()
    compile_library(NSS_MODULE, home / "libnss_mock.so.2")
    (home / "nsswitch.conf").write_text("hosts: files mock\n")
    os.mkfifo(home / "gate")
    (home / "resolv.conf").touch()
    node.environment = {"LD_LIBRARY_PATH": home, "GATE": home / "gate"}
    (home / "hosts").write_text(f"{node.address} listed.test\n")
    user = [] if os.getuid() == 0 else ["--map-root-user"]
    return wrapped(node, "unshare", "--mount", *user, "sh", "-ec",
                   'for file in nsswitch.conf hosts resolv.conf; do '
                   'mount --bind "$0/$file" /etc/$file; done; exec "$@"', home)


def add_check(node, name, **fields):
    node.put("/v1/agent/check/register",
             {"Name": name, "Interval": "1s", **fields})


def output_of(node, name):
    return until(f"check {name} has run",
                 lambda: node.get("/v1/agent/checks")[name]["Output"])


def resolver_threads(node):
    tasks = pathlib.Path(f"/proc/{node.process.pid}/task")
    try:
        return [path.read_text() for path in tasks.glob("*/comm")].count(
            "resolver\n")
    except OSError:  # a thread has just exited
        return resolver_threads(node)


@test("joins and checks use an NSS module, until the file no longer lists it")
def sources(binary, home):
    client = with_mock_source(
        Node(binary, "-node=client", data_dir=home / "data"), home)
    server = Node(binary).start()
    client.define("join", {"retry_join": [f"ip-{server.address}"]})
    client.start()
    with Web() as web:
        add_check(client, "http", HTTP=f"http://ip-{web.target}")
        add_check(client, "tcp", TCP=f"ip-{web.target}")
        add_check(client, "unknown", TCP="unknown.test:80")
        for name in "http", "tcp":
            client.until_check(name, "passing")
        contains(output_of(client, "unknown"), "no such host")
        (home / "nsswitch.conf").write_text("hosts: files dns\n")
        client.until_check("tcp", "critical")


@test("after `files dns`, other sources get only the names that DNS lacks")
def dns_first(binary, home):
    node = with_mock_source(Node(binary), home)
    name_server = Node(binary, "-node=slow").start()
    (home / "nsswitch.conf").write_text("hosts: files dns mock\n")
    # glibc cannot parse a port, so only the agent's resolver finds this server.
    (home / "resolv.conf").write_text(
        f"nameserver {name_server.address}:8600\n")
    node.start()
    add_check(node, "dns", TCP="slow.node.consul:8500")
    add_check(node, "mock", TCP=f"ip-{node.address}:8500")
    for name in "dns", "mock":
        node.until_check(name, "passing")
    name_server.kill()
    add_check(node, "outage", TCP="db.node.consul:80")
    contains(output_of(node, "outage"), "connection refused")


@test("names that hang delay neither other names nor the shutdown")
def hanging_names(binary, home):
    node = with_mock_source(Node(binary), home).start()
    for number in range(40):
        add_check(node, f"slow{number}", TCP=f"slow{number % 20}:{number + 1}",
                  Timeout="100ms")
    for number in range(40):
        contains(output_of(node, f"slow{number}"), "timeout")
    until("one thread for each name", lambda: resolver_threads(node) == 20)
    add_check(node, "quick", TCP=f"ip-{node.address}:8500")
    node.until_check("quick", "passing")
    node.put("/v1/agent/leave")
    equal(node.wait(), 0, "the exit code")


@test("names beyond the limit on threads wait, except those in /etc/hosts")
def many_names(binary, home):
    node = with_mock_source(Node(binary), home).start()
    names = [f"slow{number}" for number in range(THREADS_MAX + 20)]
    for name in names:
        add_check(node, name, TCP=f"{name}-ip-{node.address}:8500",
                  Timeout="1s")
    for name in names:
        contains(output_of(node, name), "timeout")
    equal(resolver_threads(node), THREADS_MAX, "threads")
    add_check(node, "listed", TCP="listed.test:8500")
    node.until_check("listed", "passing")
    with open(home / "gate", "r+b", buffering=0):
        until("all checks pass",
              lambda: not node.get("/v1/health/state/critical"))


if __name__ == "__main__":
    main()
