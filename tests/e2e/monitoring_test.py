#!/usr/bin/env python3
"""What is installed for Prometheus and Grafana: a real Prometheus asks three
servers and has an answer to every query."""

import functools
import json
import pathlib
import re
import shutil
import subprocess
import urllib.parse
import urllib.request

from cluster import Cluster
from node import check, contains, equal, main, random_address, run, Skipped
from node import test, until
from packages import keep_until_exit, SOURCES

FILES = SOURCES / "scripts" / "packaging" / "monitoring"
FETCH_SECONDS = 120
ANSWER_SECONDS = 60
PORT = 9090
COMPARISON = re.compile(r" [<>] [\d.]+$")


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


def queries():
    """All of the dashboard, and those of the alerts without their limits."""
    board = json.loads(run(FILES / "dashboard.py").ok().out)
    for panel in board["panels"]:
        for target in panel["targets"]:
            yield target["expr"]
    for line in (FILES / "alerts.yml").read_text().splitlines():
        words = line.strip().split(": ", 1)
        if words[0] == "expr":
            expression, limits = COMPARISON.subn("", words[1])
            equal(limits, 1, f"limits of {words[1]}")
            yield expression


def ask(address, query):
    url = (f"http://{address}:{PORT}/api/v1/query?"
           + urllib.parse.urlencode({"query": query}))
    with urllib.request.urlopen(url, timeout=30) as answer:
        return json.load(answer)["data"]["result"]


@test("Prometheus has an answer to every query of the dashboard and the alerts")
def every_query(binary, home):
    tools = programs()
    contains(run(tools / "promtool", "check", "rules",
                 FILES / "alerts.yml").ok().out, "SUCCESS")
    (home / "backups").mkdir()
    cluster = Cluster(binary, home, config={
        "telemetry": {"prometheus_retention_time": "1m"},
        "audit": {"enabled": True, "sink": {"a": {"path": "/dev/null"}}},
        "snapshot": {"path": str(home / "backups"), "interval": "1h"}})
    targets = ", ".join(f'"{one.address}:8500"' for one in cluster.nodes)
    settings = (FILES / "prometheus.yml").read_text()
    check('"127.0.0.1:8500"' in settings, "the agent's address")
    (home / "alerts.yml").write_text((FILES / "alerts.yml").read_text())
    (home / "prometheus.yml").write_text(
        "global: {scrape_interval: 1s}\n"
        + settings.replace('"127.0.0.1:8500"', targets))
    address = random_address()
    with open(home / "prometheus.log", "wb") as log:
        process = subprocess.Popen(
            [tools / "prometheus", f"--config.file={home}/prometheus.yml",
             f"--storage.tsdb.path={home}/series",
             f"--web.listen-address={address}:{PORT}"], stdout=log, stderr=log)
    try:
        unanswered = set(queries())
        check(len(unanswered) > 20, f"{len(unanswered)} queries")

        def all_answered():
            for number, one in enumerate(cluster.nodes):
                one.http("PUT", f"/v1/kv/some/key{number}", b"value")
            try:
                unanswered.difference_update(
                    [one for one in unanswered if ask(address, one)])
            except OSError:
                return False
            return not unanswered
        try:
            until("series", all_answered, ANSWER_SECONDS)
        except AssertionError as late:
            raise AssertionError(f"no series for {unanswered}") from late
        equal(len(ask(address, 'up{job="praetor"} == 1')), 3, "agents")
    finally:
        process.terminate()
        process.wait()


if __name__ == "__main__":
    main()
