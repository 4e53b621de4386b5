#!/usr/bin/env python3
"""A join between a praetor agent and a Consul agent fails with a message that
names the cause. A mock sends the bytes that Consul 1.8.7 sends."""

import contextlib
import socket
import socketserver
import threading

from node import Node, check, contains, equal, main, random_address, test, until

GOSSIP_PORT = 8301
KEY = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s="
IS_CONSUL = ("is a Consul agent; praetor and Consul agents cannot join one "
             "another; see 'praetor migrate'")

# memberlist's message types, and messages with their recorded headers.
COMPRESS, ENCRYPT = 9, 10
COMPRESSED_ERROR = b"\x09\x82\xa4Algo\x00\xa3Buf\xda\x00\x44" + bytes(0x44)
COMPRESSED_STATE = b"\x09\x82\xa4Algo\x00\xa3Buf\xda\x01\x91" + bytes(0x191)
ENCRYPTED_ERROR = b"\x0a\x00\x00\x00\x55\x01" + bytes(0x54)
ENCRYPTED_STATE = b"\x0a\x00\x00\x01\xc2\x01" + bytes(0x1c1)


def plain_consul(request):
    """Closes a stream of an unknown message type without a response."""
    return COMPRESSED_ERROR if request[0] in (COMPRESS, ENCRYPT) else b""


def encrypting_consul(_request):
    return ENCRYPTED_ERROR


@contextlib.contextmanager
def mock_agent(respond):
    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            self.request.sendall(respond(self.request.recv(65536)))

    address = random_address()
    with socketserver.TCPServer((address, GOSSIP_PORT), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield address
        finally:
            server.shutdown()


@test("the command and the API report that the peer is a Consul agent")
def join(binary):
    for flags in ([], [f"-encrypt={KEY}"]):
        node = Node(binary, *flags).start()
        for consul in (plain_consul, encrypting_consul):
            with mock_agent(consul) as address:
                expected = f"Failed to join {address}: the peer {IS_CONSUL}"
                response = node.http("PUT", f"/v1/agent/join/{address}")
                equal(response.status, 500, "the status")
                contains(response.text, expected)
                output = node.cli("join", address)
                equal(output.code, 1, "the exit code")
                contains(output.err, expected)


@test("retry_join logs that the peer is a Consul agent")
def retry_join(binary):
    with mock_agent(plain_consul) as address:
        node = Node(binary, f"-retry-join={address}").start()
        node.until_log(f"Failed to join {address}: the peer {IS_CONSUL}")


@test("an agent that reaches only Consul waits for a migration's invitation")
def awaits_invitation(binary):
    with mock_agent(plain_consul) as address:
        for flag in "-join", "-retry-join":
            node = Node(binary, f"{flag}={address}", "-retry-max=1",
                        "-retry-interval=100ms").start()
            until("further attempts",
                  lambda node=node: node.log().count("will retry") > 3)


@test("a moved host keeps running if start_join reaches no agent")
def retries_start_join(binary):
    node = Node(binary, f"-join={random_address()}", "-retry-interval=100ms")
    node.environment["PRAETOR_RETRY_START_JOIN"] = "1"
    node.start()
    until("further attempts", lambda: node.log().count("will retry") > 3)


@test("a praetor agent with another gossip key is not taken for Consul")
def other_key(binary):
    node = Node(binary, "-node=plain").start()
    other = Node(binary, "-node=encrypted", f"-encrypt={KEY}").start()
    error = node.cli("join", other.address).err
    contains(error, "the same gossip encryption key and datacenter")
    other.until_log("failed to decrypt")
    check("Consul agent" not in error + other.log(), error + other.log())


@test("an agent logs that a Consul agent tried to join it")
def joined_by_consul(binary):
    for state in (COMPRESSED_STATE, ENCRYPTED_STATE):
        for flags in ([], [f"-encrypt={KEY}"]):
            node = Node(binary, *flags).start()
            with socket.create_connection((node.address, GOSSIP_PORT)) as peer:
                peer.sendall(state)
                source = peer.getsockname()[0]
                node.until_log(f"connection from {source}: the peer "
                               + IS_CONSUL)


if __name__ == "__main__":
    main()
