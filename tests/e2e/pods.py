"""Network namespaces on a private bridge, for tests of transparent proxies.
The test moves into a namespace of its own first, so neither the bridge nor any
iptables rule affects the host."""

import contextlib
import functools
import os
import subprocess

from builds import need
from isolation import CLONE_NEWNET, isolate_network
from node import DEADLINE, LIBC, Skipped, equal, run

BRIDGE_ADDRESS = "10.99.0.1"
APP_UID = 1234  # proxies run as root
OWN_NAMESPACE = "/proc/thread-self/ns/net"


def ip(*commands):
    run("ip", "-batch", "-", stdin="\n".join(commands)).ok()


@functools.cache
def create_bridge():
    need("ip", "iptables", "nsenter", "curl", "dig")
    if os.getuid() != 0:
        raise Skipped("needs root, for iptables and a second user")
    isolate_network()
    # A fixed MAC address, which otherwise changes with the bridge's ports.
    ip("link add pods address 02:00:00:00:00:01 type bridge",
       f"address add {BRIDGE_ADDRESS}/24 dev pods", "link set pods up")


@contextlib.contextmanager
def restoring_namespace():
    with open(OWN_NAMESPACE, "rb") as outer:
        try:
            yield
        finally:
            equal(LIBC.setns(outer.fileno(), CLONE_NEWNET), 0, "setns")


class Pod:
    """A namespace with routes only to the bridge and to virtual IPs."""

    def __init__(self, number):
        create_bridge()
        self.address = f"10.99.0.{number}"
        with restoring_namespace():
            equal(LIBC.unshare(CLONE_NEWNET), 0, "unshare")
            self.descriptor = os.open(OWN_NAMESPACE, os.O_RDONLY)
        self.path = f"/proc/{os.getpid()}/fd/{self.descriptor}"
        ip(f"link add pod{number} type veth peer name eth0 netns {self.path}",
           f"link set pod{number} master pods up")
        with self.entered():
            ip("link set lo up", "link set eth0 up",
               f"address add {self.address}/24 dev eth0",
               "route add 240.0.0.0/4 dev eth0")

    @contextlib.contextmanager
    def entered(self):
        """Sockets and processes that are created inside belong to the pod."""
        with restoring_namespace():
            equal(LIBC.setns(self.descriptor, CLONE_NEWNET), 0, "setns")
            yield

    def run(self, *command, uid=APP_UID):
        with self.entered():
            return subprocess.run(
                command, user=uid, env={}, text=True, capture_output=True,
                timeout=3 * DEADLINE, check=False).stdout.strip()

    def curl(self, *args, uid=APP_UID):
        """Returns the body of the response, or "" after a failure."""
        return self.run("curl", "-qsfk", "-m", str(DEADLINE), *args, uid=uid)
