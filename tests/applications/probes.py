"""A probe compares what one program believes with the truth. It is a row of
the table."""

import dataclasses
import enum
import http.client
import socket
import urllib.request
from collections.abc import Callable

REQUEST_SECONDS = 5
REQUEST_ERRORS = (OSError, http.client.HTTPException)
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Symptom(enum.StrEnum):
    DEAD = "has a dead instance"
    MISSING = "lacks a healthy instance"
    OUTDATED = "has an outdated value or role"
    ERROR = "gets an error"


@dataclasses.dataclass(frozen=True)
class Probe:
    name: str
    # Both functions run on the host `front`, and may raise REQUEST_ERRORS.
    symptoms: Callable[[], set[Symptom]]
    request: Callable[[], object] | None = None
    # False if the program, by default, also uses instances that fail checks.
    follows_checks: bool = True
    # True if the program stops serving by design when it loses the servers.
    needs_servers: bool = False


def get(url, **headers):
    request = urllib.request.Request(url, headers=headers)
    with OPENER.open(request, timeout=REQUEST_SECONDS) as response:
        return response.read().decode()


def resolve(name):
    """Returns the addresses that glibc finds."""
    try:
        entries = socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)
    except socket.gaierror as error:
        if error.errno not in (socket.EAI_NONAME, socket.EAI_NODATA):
            raise
        return []
    return [entry[4][0] for entry in entries]


def compare_instances(web, read_addresses, is_monitor=False):
    """A monitor should list a crashed instance until it is deregistered."""

    def allowed():
        return web.listening | web.registered if is_monitor else web.listening

    def symptoms():
        # The truth can change during the read, and both states are right.
        allowed_before, healthy_before = allowed(), web.healthy()
        addresses = set(read_addresses())
        found = set()
        if addresses - allowed_before - allowed():
            found.add(Symptom.DEAD)
        if (healthy_before & web.healthy()) - addresses:
            found.add(Symptom.MISSING)
        return found

    return symptoms


def compare_version(datacenter, url):
    def symptoms():
        before = datacenter.version
        is_current = get(url) in (str(before), str(datacenter.version))
        return set() if is_current else {Symptom.OUTDATED}

    return symptoms
