"""Reads an agent's Prometheus metrics, and finds Prometheus's programs."""

import functools
import pathlib
import re
import shutil

from node import Skipped, run, until
from packages import SOURCES, keep_until_exit

FILES = SOURCES / "scripts" / "packaging" / "monitoring"
FETCH_SECONDS = 120
PROMETHEUS = {"telemetry": {"prometheus_retention_time": "1m"}}
ROOT = {"X-Consul-Token": "root"}


def scrape(node):
    text = node.http("GET", "/v1/agent/metrics?format=prometheus",
                     headers=ROOT).ok().text
    return {name: float(value) for name, value in
            re.findall(r"^consul_(\S+) (\S+)$", text, re.MULTILINE)}


def await_metric(node, name, value):
    until(f"{name} is {value}", lambda: scrape(node).get(name) == value)


@functools.cache
def programs():
    """Returns the folder with Debian's prometheus and promtool, which are not
    installed: the package would start a service."""
    found = shutil.which("prometheus")
    if found:
        return pathlib.Path(found).parent
    if not shutil.which("dpkg-deb"):
        raise Skipped("there is no prometheus")
    home = keep_until_exit("praetor-prometheus-")
    fetched = run("sh", "-c", f"cd {home} && apt-get download prometheus && "
                  "dpkg-deb -x prometheus_*.deb .", seconds=FETCH_SECONDS)
    if fetched.code:
        raise Skipped("prometheus cannot be fetched")
    return home / "usr" / "bin"
