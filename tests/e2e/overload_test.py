#!/usr/bin/env python3
"""An agent that falls behind its clients. Pausing it makes the backlog."""

import contextlib
import os
import signal
import socket
import ssl
import time

from cluster import certificates
from node import Node, check, equal, main, read_answer, test, until

SERVER_PORT, GOSSIP_PORT, HTTPS_PORT = 8300, 8301, 8501


@contextlib.contextmanager
def paused(node, seconds=0.0):
    node.send(signal.SIGSTOP)
    os.waitpid(node.process.pid, os.WUNTRACED)
    try:
        yield
        time.sleep(seconds)
    finally:
        node.send(signal.SIGCONT)


def client_hello():
    output = ssl.MemoryBIO()
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_bio(
        ssl.MemoryBIO(), output, server_hostname="localhost")
    with contextlib.suppress(ssl.SSLWantReadError):
        tls.do_handshake()
    return output.read()


def send_and_leave(node, port, data):
    """Returns how many of 20 clients that have left still get a response."""
    with paused(node):
        clients = [node.connect(port) for _ in range(20)]
        for client in clients:
            client.sendall(data)
            client.shutdown(socket.SHUT_WR)
    return sum(len(client.recv(1)) for client in clients)


@test("a server skips the handshakes and gossip calls of agents that have "
      "left, and silent connections delay no handshake")
def abandoned(binary, home):
    tls = certificates(binary, home / "tls")
    limits = {"limits": {"rpc_handshake_timeout": "1h"}}
    server = Node(binary, "-server", "-bootstrap", data_dir=home / "server",
                  config=tls["server"] | limits).start()
    hello = client_hello()
    equal(send_and_leave(server, SERVER_PORT, hello), 0, "handshakes")
    push_pull = (1000).to_bytes(4, "little") + bytes(1000)
    until("a gossip call is skipped",
          lambda: send_and_leave(server, GOSSIP_PORT, push_pull) < 20)
    equal(send_and_leave(server, GOSSIP_PORT, b"\1\0\0\0x"), 20, "pings")
    silent = [server.connect(SERVER_PORT) for _ in range(40)]
    for number, client in enumerate(silent):
        client.sendall(hello if number % 2 else hello[:50])
    Node(binary, "-node=client", f"-retry-join={server.address}",
         config=tls["client"], data_dir=home / "client").start()


@test("the HTTPS handshake timeout excludes the agent's own delay")
def https_backlog(binary, home):
    tls = certificates(binary, home / "tls")["server"]
    node = Node(binary, config=tls | {
        "ports": {"https": HTTPS_PORT},
        "limits": {"https_handshake_timeout": "2s"}}).start()
    hello = client_hello()
    *clients, last = [node.connect(HTTPS_PORT) for _ in range(20)]
    last.sendall(hello)
    last.recv(1)  # all earlier connections have been accepted
    with paused(node, 2.1):
        for client in clients:
            client.sendall(hello)
    check(all(client.recv(1) for client in clients), "all get a server hello")


@test("a lasting backlog rejects reads, but no renewal and no light client, "
      "and then ends")
def shedding(binary):
    node = Node(binary, config={"limits": {"http_max_conns_per_client": 0},
                                "log_level": "warn"})
    node.environment["PRAETOR_LOOPS"] = "1"
    node.start().put("/v1/kv/a", "1")
    session = node.put("/v1/session/create",
                       {"TTL": "1h", "Checks": []}).json()["ID"]
    requests = ["GET /v1/kv/a"] * 4 + [f"PUT /v1/session/renew/{session}"]
    clients = [(node.connect(), request) for request in requests * 100]
    clients.append((node.connect(source=node.address), "GET /v1/kv/a?raw"))

    def rejects_reads():
        with paused(node, 0.55):
            for client, request in clients:
                client.sendall(
                    f"{request} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
        failures = {(request, status) for client, request in clients
                    if (status := read_answer(client)[0]) != 200}
        check(failures <= {(requests[0], 429), (clients[-1][1], 429)},
              f"unexpected: {failures}")
        # The first rejections of an overload do not know the heavy client yet.
        return failures == {(requests[0], 429)}
    until("reads are rejected", rejects_reads, seconds=60)
    node.http("GET", "/v1/kv/a").ok()


if __name__ == "__main__":
    main()
