"""Network namespaces without routes between them. Each has only a loopback
device, so their addresses may overlap. A PortForward is the only way in."""

import contextlib
import os
import select
import socket
import threading

from isolation import CLONE_NEWNET, isolate_network
from node import LIBC, Node, equal
from pods import OWN_NAMESPACE, restoring_namespace


class Network:
    def __init__(self):
        isolate_network()
        with restoring_namespace():
            isolate_network.__wrapped__()
            self.descriptor = os.open(OWN_NAMESPACE, os.O_RDONLY)

    @contextlib.contextmanager
    def entered(self):
        """Sockets, threads and processes created inside belong to it."""
        with restoring_namespace():
            equal(LIBC.setns(self.descriptor, CLONE_NEWNET), 0, "setns")
            yield


def inside_network(method):
    def call(self, *args, **options):
        with self.network.entered():
            return method(self, *args, **options)
    return call


class NetworkNode(Node):
    """An agent in a Network. Its clients work from any namespace."""

    def __init__(self, network, *args, **options):
        super().__init__(*args, **options)
        self.network = network

    launch = inside_network(Node.launch)
    http = inside_network(Node.http)
    cli = inside_network(Node.cli)
    dns = inside_network(Node.dns)
    connect = inside_network(Node.connect)


class PortForward:
    """Forwards the TCP address `public` in the network `outside` to `target`
    in the network `inside`, as a NAT does. Addresses are (host, port)."""

    def __init__(self, outside, public, inside, target):
        self.target = target
        with outside.entered():
            self.listener = socket.create_server(public)
        with inside.entered():
            threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            client, _ = self.listener.accept()
            threading.Thread(target=self.relay, args=(client,),
                             daemon=True).start()

    def relay(self, client):
        with (contextlib.suppress(OSError), client,
              socket.create_connection(self.target) as server):
            other_end = {client: server, server: client}
            for end in other_end:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while True:
                for end in select.select(list(other_end), [], [])[0]:
                    data = end.recv(65536)
                    if not data:
                        return
                    other_end[end].sendall(data)
