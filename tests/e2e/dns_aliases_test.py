#!/usr/bin/env python3
"""A CNAME comes with its addresses, on servers and on client agents."""

import contextlib
import socket
import socketserver
import struct
import threading

from node import Node, equal, main, test, until

ADDRESSES = {"A": "192.0.2.7", "AAAA": "2001:db8::7"}


class Recursor(socketserver.BaseRequestHandler):
    """Responds to A and AAAA queries with the address of that family."""

    def handle(self):
        query, server = self.request
        is_v4 = query[-3] == 1
        address = (socket.inet_aton(ADDRESSES["A"]) if is_v4 else
                   socket.inet_pton(socket.AF_INET6, ADDRESSES["AAAA"]))
        server.sendto(
            query[:2] + struct.pack("!5H", 0x8180, 1, 1, 0, 0) + query[12:]
            + b"\xc0\x0c" + query[-4:] + struct.pack("!IH", 30, len(address))
            + address, self.client_address)


@contextlib.contextmanager
def recursor():
    with socketserver.UDPServer(("127.0.0.1", 0), Recursor) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"-recursor=127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()


def register(node, service, address):
    node.put("/v1/catalog/register", {
        "Node": service, "Address": address, "Service": {"Service": service}})


@test("every agent resolves a host name for the family of the question")
def external_host(binary, home):
    with recursor() as flag:
        server = Node(binary, "-node=server", flag).start()
        register(server, "shop", "www.example.test")
        clients = [
            Node(binary, f"-node={cache}", f"-retry-join={server.address}",
                 flag, data_dir=home / str(cache),
                 config={"dns_config": {"use_cache": cache}}).start()
            for cache in (False, True)]
        for agent in (server, *clients):
            until("the CNAME", lambda agent=agent: agent.dns(
                "shop.service.consul").records)
            for kind, address in ADDRESSES.items():
                equal(agent.dns("shop.service.consul", kind).data(kind),
                      [address])


@test("a CNAME into another datacenter comes with its address")
def other_datacenter(binary):
    near = Node(binary, "-node=near").start()
    far = Node(binary, "-node=far", "-datacenter=dc2",
               f"-retry-join-wan={near.address}").start()
    register(far, "web", "192.0.2.2")
    register(near, "alias", "web.service.dc2.consul")
    until("the address", lambda: near.dns("alias.service.consul").data("A")
          == ["192.0.2.2"])


if __name__ == "__main__":
    main()
