"""The service that the programs look for, and the truth about its instances.
Each instance has a new ID and address, as under a scheduler."""

import contextlib
import itertools
import socket
import sys
import time

from hosts import START_SECONDS
from node import until
from pods import ip

PORT = 8000
FIRST_PROBE_SECONDS = 4
STOPPED_SECONDS = 0.3
FILES = {"index.html": "web", "metrics": "", "actuator/health": ""}
ADDRESSES = (f"10.99.0.{number}" for number in itertools.count(100))


def is_listening(address):
    with socket.socket() as client:
        return client.connect_ex((address, PORT)) == 0


class Web:
    def __init__(self, datacenter):
        self.datacenter = datacenter
        self.headers = {
            "X-Consul-Token": datacenter.create_token(
                "web", ['service "web" { policy = "write" }']
            )
        }
        self.processes = {}  # by address
        # Immutable sets of addresses, because the probes' threads read them.
        self.listening = self.registered = frozenset()
        for host in datacenter.app_hosts:
            self.add(host)
        # A change while nginx starts would kill it with the reload signal.
        until("all instances pass", self.is_published, START_SECONDS, 0.2)

    def is_published(self):
        response = self.datacenter.admin("GET", "health/service/web?passing")
        return len(response.ok().json()) == len(self.registered)

    def healthy(self):
        return self.listening & self.registered

    def add(self, host):
        address = next(ADDRESSES)
        with host.network.entered():
            ip(f"address add {address}/24 dev eth0")
        self.processes[address] = self.datacenter.run(
            host,
            f"web-{address}",
            [sys.executable, "-m", "http.server", "-b", address, str(PORT)],
            FILES,
        )
        self.until_listening(address)
        self.register(address)
        return address

    def register(self, address, interval="10s"):
        self.processes[address].host.put(
            "/v1/agent/service/register",
            {
                "Name": "web",
                "ID": f"web-{address}",
                "Address": address,
                "Port": PORT,
                "Check": {
                    "HTTP": f"http://{address}:{PORT}/actuator/health",
                    "Interval": interval,
                },
            },
            headers=self.headers,
        )
        self.registered |= {address}

    @contextlib.contextmanager
    def probed_rarely(self):
        """Only early probes notice what happens meanwhile."""
        for address in self.registered:
            self.register(address, "1h")
        time.sleep(FIRST_PROBE_SECONDS)
        yield
        for address in self.registered:
            self.register(address)

    def replace(self, old):
        """Deregisters an instance once its successor passes. It still runs."""
        host = self.processes[old].host
        path = f"/v1/agent/health/service/id/web-{self.add(host)}"
        until(
            "the new instance passes",
            lambda: host.http("GET", path, headers=self.headers).status == 200,
            START_SECONDS,
            0.2,
        )
        self.registered -= {old}
        host.put(
            f"/v1/agent/service/deregister/web-{old}", headers=self.headers
        )

    def kill(self, address):
        self.listening -= {address}
        self.processes[address].kill()

    def restart(self, address):
        self.processes[address].start()
        self.until_listening(address)

    def restart_slowly(self, address, seconds):
        """The new process listens at once, but fails its check for a time."""
        health = self.datacenter.home / f"web-{address}/actuator/health"
        self.kill(address)
        health.unlink()
        time.sleep(STOPPED_SECONDS)
        self.processes[address].start()
        time.sleep(seconds)
        health.touch()
        self.until_listening(address)

    def until_listening(self, address):
        until(
            f"{address} listens", lambda: is_listening(address), START_SECONDS
        )
        self.listening |= {address}
