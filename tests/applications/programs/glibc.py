"""A client that calls getaddrinfo for each request, and tries each address."""

from probes import Probe, compare_instances, get, resolve
from web import PORT

NAME = "web.service.consul"
RULES = []


def install(_home):
    return []


def start(datacenter, _token):
    return [
        Probe(
            "glibc",
            compare_instances(datacenter.web, lambda: resolve(NAME)),
            lambda: get(f"http://{NAME}:{PORT}/"),
        )
    ]
