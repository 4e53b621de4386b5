#!/usr/bin/env python3
"""dashboard.py > dashboard.json: the Grafana dashboard, from its queries."""

import json
import sys
from typing import Any, NamedTuple

COLUMNS = 24  # of Grafana's grid


class Panel(NamedTuple):
    """What one panel draws: legends and their queries."""
    title: str
    unit: str
    series: dict[str, str]


def newest(metric: str) -> Panel:
    """A number that all servers agree on."""
    name, title = metric, metric.removeprefix("state_").replace("_", " ")
    return Panel(title, "none", {"": f"max(consul_{name})"})


def quantiles(title: str, metric: str) -> Panel:
    shares = 'quantile=~"0.5|0.99"'
    return Panel(title, "ms", {
        "{{quantile}}": f"max(consul_{metric}{{{shares}}}) by (quantile)"})


def each(title: str, unit: str, query: str) -> Panel:
    return Panel(title, unit, {"{{instance}}": query})


def lately(metric: str) -> str:
    return f"sum(increase(consul_{metric}[5m]))"


NUMBERS = [
    Panel("servers with a known leader", "none",
          {"": "sum(consul_raft_leader_known)"}),
    Panel("Autopilot healthy", "none", {"": "min(consul_autopilot_healthy)"}),
    Panel("failure tolerance", "none",
          {"": "min(consul_autopilot_failure_tolerance)"}),
    newest("state_service_instances"),
    newest("state_kv_entries"),
    newest("state_sessions"),
]
CURVES = [
    Panel("Raft log entries applied", "ops",
          {"": "sum(rate(consul_raft_apply[1m]))"}),
    quantiles("Raft commit time", "raft_commitTime"),
    quantiles("leader disk write time", "raft_leader_dispatchLog"),
    quantiles("last contact with followers", "raft_leader_lastContact"),
    Panel("elections in 5 minutes", "none",
          {"candidates": lately("raft_state_candidate")}),
    each("free disk space", "bytes", "consul_raft_disk_free_bytes"),
    Panel("health checks", "none", {
        state: f"sum(consul_agent_checks_{state})"
        for state in ("passing", "warning", "critical")}),
    Panel("member events in 5 minutes", "none", {
        event: lately(f"serf_member_{event}")
        for event in ("join", "failed", "left")}),
    each("CPU usage", "percentunit", "rate(process_cpu_seconds_total[1m])"),
    each("resident memory", "bytes", "process_resident_memory_bytes"),
    each("open files", "none", "process_open_fds"),
    each("longest iteration of event loop 0", "µs",
         "consul_runtime_loop_0_longest_turn_us"),
]


def draw(panels: list[Panel], kind: str, width: int, height: int,
         top: int) -> list[dict[str, Any]]:
    drawn = []
    for number, panel in enumerate(panels):
        row, column = divmod(number, COLUMNS // width)
        drawn.append({
            "type": kind, "title": panel.title,
            "gridPos": {"x": column * width, "y": top + row * height,
                        "w": width, "h": height},
            "datasource": {"type": "prometheus", "uid": "${source}"},
            "fieldConfig": {"defaults": {"unit": panel.unit, "min": 0},
                            "overrides": []},
            "targets": [{"refId": letter, "expr": query, "legendFormat": legend}
                        for letter, (legend, query)
                        in zip("ABCDEF", panel.series.items())],
        })
    return drawn


def main() -> None:
    board = {
        "title": "praetor", "uid": "praetor", "tags": ["praetor", "consul"],
        "schemaVersion": 38, "refresh": "10s",
        "time": {"from": "now-1h", "to": "now"},
        "templating": {"list": [{"name": "source", "label": "Prometheus",
                                 "type": "datasource", "query": "prometheus"}]},
        "panels": (draw(NUMBERS, "stat", 4, 4, 0)
                   + draw(CURVES, "timeseries", 8, 7, 4)),
    }
    json.dump(board, sys.stdout, indent=1)


if __name__ == "__main__":
    main()
