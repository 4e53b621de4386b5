#!/usr/bin/env python3
"""What is installed for Prometheus and Grafana: a real Prometheus asks three
servers and has an answer to every query."""

import json
import re
import subprocess
import urllib.parse
import urllib.request

from cluster import Cluster, certificates
from enrolled import Host
from node import check, contains, equal, main, random_address, run
from node import test, until
from packages import SOURCES
from scraping import FILES, programs

ANSWER_SECONDS = 60
PORT = 9090
COMPARISON = re.compile(r" [<>] [\d.]+$")
ONLY_IN_INCIDENTS = re.compile("job_problem|migration")
DAY = 86400
# A series, its values for each minute, and the alerts after ten minutes.
INCIDENTS = [
    ("agent_tls_cert_expiry", f"{15 * DAY}x10", ""),
    ("agent_tls_cert_expiry", f"{13 * DAY}x10", "CertificateExpiring"),
    ("agent_tls_cert_expiry", "0x10", "CertificateExpiring CertificateLastDay"),
    ("agent_tls_ca_expiry", f"{31 * DAY}x10", ""),
    ("agent_tls_ca_expiry", f"{29 * DAY}x10", "CAExpiring"),
    ("mesh_active_root_ca_expiry", f"{31 * DAY}x10", ""),
    ("mesh_active_root_ca_expiry", f"{29 * DAY}x10", "MeshRootExpiring"),
    ('agent_job_problem{severity="note"}', "1x10", ""),
    ('agent_job_problem{severity="warning"}', "_x8 1x2", ""),
    ('agent_job_problem{severity="warning"}', "1x10", "JobFailing"),
    ('agent_job_problem{severity="error"}', "_x8 1x2", "JobError"),
    ('agent_job_problem{severity="error"}', "1x8 stale", ""),
    ('agent_job_problem{name="health-floor"}', "1x10", "FloorHolding"),
    ("members_with_problems", "0x10", ""),
    ("members_with_problems", "2x10", "AgentsWithProblems"),
    ("migration_lag_ms_replica", "400x10", ""),
    ("migration_lag_ms_replica", "0+60000x10", "MigrationLag"),
    ("migration_forward_errors", "0x3 9x6", ""),
    ("migration_forward_errors", "0+9x10", "MigrationErrors"),
    ("migration_cut_over", "0x10", ""),
    ("migration_cut_over", "1x10", "HostStillOnConsul"),
]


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
            if not ONLY_IN_INCIDENTS.search(expression):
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
        **certificates(binary, home / "tls")["server"],
        "connect": {"enabled": True},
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


@test("alerts fire for certificates, failing jobs and the migration")
def incidents(home):
    documented = re.sub("[.-]", "_",
                        (SOURCES / "docs/reference/metrics.md").read_text())
    background = [
        {"series": f"consul_migration_{name}", "values": "1x10"}
        for name in ("hosts_consul", "lag_ms_to_consul")]
    background.append({"series": "consul_raft_leader_known", "values": "1x10"})
    cases = []
    for series, values, alerts in INCIDENTS:
        check(f"`consul_{series.split('{')[0]}`" in documented, series)
        cases.append({
            "name": f"{series} {values}", "interval": "1m",
            "input_series": [{"series": f"consul_{series}", "values": values},
                             *background],
            "promql_expr_test": [{
                "expr": 'count by (alertname) (ALERTS{alertstate="firing"})',
                "eval_time": "10m",
                "exp_samples": [
                    {"labels": f'{{alertname="Praetor{name}"}}', "value": 1}
                    for name in alerts.split()]}]})
    (home / "cases.yml").write_text(json.dumps(
        {"rule_files": [str(FILES / "alerts.yml")], "tests": cases}))
    run(programs() / "promtool", "test", "rules", home / "cases.yml",
        seconds=ANSWER_SECONDS).ok()


@test("Prometheus finds a new host with scrape-config", extended=True)
def enrolled_hosts(binary, home):
    tools = programs()
    server = Host(binary, "s1", "-enable-metrics").start()
    server.add("s2", "server")
    file = home / "prometheus.yml"
    (home / "alerts.yml").write_text((FILES / "alerts.yml").read_text())
    # Scripts append this line to the configuration that lists the hosts.
    for text in (server.scrape_config(2, home / "ca.pem")
                 + "rule_files: [alerts.yml]",
                 server.as_owner("cluster", "scrape-config",
                                 f"-write-ca={home}/ca.pem").ok().out):
        file.write_text("global: {scrape_interval: 2s}\n" + text.replace(
            "- url:", "- refresh_interval: 1s\n        url:"))
        contains(run(tools / "promtool", "check", "config", file).ok().out,
                 "1 rule files found")
    server.add("web1")
    address = f"{random_address()}:{PORT}"
    with subprocess.Popen([tools / "prometheus", "--log.level=error",
                           "--config.file=prometheus.yml",
                           "--storage.tsdb.path=series",
                           f"--web.listen-address={address}"],
                          cwd=home) as process:
        try:
            until("three targets are up", lambda: "=> 3 " in run(
                tools / "promtool", "query", "instant", f"http://{address}",
                "sum(up)").out, 60, 1)
        finally:
            process.kill()


if __name__ == "__main__":
    main()
