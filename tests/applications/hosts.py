"""Hosts with a network namespace and an agent each, so that programs find
their agent at its default address."""

import contextlib
import os
import socket
import subprocess

from builds import succeed
from enrolled import Host
from isolation import CLONE_NEWNS
from networks import inside_network
from node import LIBC, equal
from pods import Pod, ip

SERVERS = ["server1", "server2", "server3"]
CLIENTS = ["front", "app1", "app2"]
NUMBERS = {name: number for number, name in enumerate(SERVERS + CLIENTS, 11)}
# Timeouts only detect a hang, and this tier keeps a small machine busy.
START_SECONDS = 300


def create_networks(home):
    """Returns each host's namespace. Call it before any thread starts."""
    networks = {name: Pod(number) for name, number in NUMBERS.items()}
    equal(LIBC.unshare(CLONE_NEWNS), 0, "unshare")
    succeed("mount", "--make-rprivate", "/")
    # A killed PostgreSQL leaves its shared memory behind.
    succeed("mount", "-t", "tmpfs", "tmpfs", "/dev/shm")
    for name, text in {
        "hosts": f"127.0.0.1 localhost {socket.gethostname()}\n",
        "nsswitch.conf": "hosts: files dns\n",
        "resolv.conf": "nameserver 127.0.0.1\n"
        f"nameserver {networks['app1'].address}\n",
    }.items():
        (home / name).write_text(text)
        succeed("mount", "--bind", home / name, f"/etc/{name}")
    return networks


@contextlib.contextmanager
def partition(names):
    """Silently drops all packets between these hosts and the others."""

    def move_to(bridge):
        ip(*(f"link set pod{NUMBERS[name]} master {bridge}" for name in names))

    ip("link add island up type bridge")
    move_to("island")
    yield
    move_to("pods")
    ip("link delete island")


class Agent(Host):
    def __init__(self, binary, name, network, home, token=""):
        super().__init__(binary, name, token=token)
        self.name, self.network = name, network
        self.address = network.address
        self.log_path = home / f"{name}.log"
        # This replaces the fast timers of other tests. The packages set
        # leave_on_terminate, and glibc can only ask port 53.
        self.define(
            "settings", {"leave_on_terminate": False, "ports": {"dns": 53}}
        )

    def command(self):
        return [
            f"{word} 127.0.0.1" if word.startswith("-client=") else word
            for word in super().command()
        ]

    launch = inside_network(Host.launch)
    http = inside_network(Host.http)
    as_owner = inside_network(Host.as_owner)


class Process(contextlib.AbstractContextManager):
    """A program on a host. Its children die with it, and it with the test.
    It sees itself as `nobody`, because PostgreSQL refuses to run as root."""

    def __init__(self, host, directory, command, environment):
        self.host, self.directory = host, directory
        self.command, self.environment = command, environment
        self.start()

    def start(self):
        wrapper = [
            "setpriv",
            "--pdeathsig=KILL",
            "unshare",
            "--map-user=65534",
            "--map-group=65534",
            "--ipc",
            "--pid",
            "--kill-child",
            "--mount-proc",
        ]
        with (
            self.host.network.entered(),
            open(f"{self.directory}.log", "ab") as log,
        ):
            self.process = subprocess.Popen(
                [*wrapper, *self.command],
                cwd=self.directory,
                env={
                    "PATH": os.environ["PATH"],
                    "HOME": self.directory,
                    **self.environment,
                },
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def kill(self):
        self.process.kill()
        self.process.wait()

    def __exit__(self, *_):
        self.kill()
