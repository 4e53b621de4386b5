#!/usr/bin/env python3
"""The manual lists exactly the metrics and alerts that exist."""

import re

from node import Node, check, equal, main, test
from packages import SOURCES

PAGE = SOURCES / "docs" / "reference" / "metrics.md"
PREFIX = "consul."
# A row lists one or more metrics that have the same type and labels.
ROW = re.compile(r"^\| (`[^|]+`) \| (gauge|counter|timer) \|([^|]*)\|",
                 re.MULTILINE)
# A source file can record a metric only if it has one of these words.
RECORDS_METRICS = re.compile(r"metric|measured|gauge|count_request")
# A name is one string literal, or has a variable between two literals.
VARIABLE_PART = re.compile(r'\." \+ [^";]+ \+ "\.')
NAME = re.compile(r'"([a-z][a-z_-]*(?:\.[a-zA-Z_<>-]+)+|process_\w+)"')
# The names of files, routes, loggers and settings.
NOT_A_METRIC = re.compile(
    r"\.(json|keyring|_)$|^agent\.(server|client)$|^addresses\.")
# The router builds this name from the route table.
ROUTE_TIMER = "http.<>"


def documented():
    """Maps each metric's name to its type and its labels."""
    rows = [(name, kind, labels)
            for names, kind, labels in ROW.findall(PAGE.read_text())
            for name in re.findall(r"`([^`]+)`", names)]
    metrics = {re.sub(r"<\w+>", "<>", name):
               (kind, set(re.findall(r"`(\w+)`", labels)))
               for name, kind, labels in rows}
    equal(len(metrics), len(rows), "distinct metrics on the page")
    return metrics


def names_in_source():
    names = {ROUTE_TIMER, "version"}  # NAME matches only dotted names
    for path in (SOURCES / "actors").rglob("*.[ch]pp"):
        text = path.read_text().replace("_{}", "_<>")
        # The dotted strings of these files are the names of settings.
        has_settings = (path.parent.name == "config"
                        or path.stem == "debug_config")
        if not has_settings and RECORDS_METRICS.search(text):
            names.update(NAME.findall(VARIABLE_PART.sub(".<>.", text)))
    for path in (SOURCES / "protocol/model").glob("command*.[ch]pp"):
        names.update(NAME.findall(path.read_text()))
    return {name for name in names if not NOT_A_METRIC.search(name)}


@test("the page has every metric of the source, and no other")
def same_names():
    on_page = {name.removeprefix(PREFIX) for name in documented()}
    in_source = names_in_source()
    equal(sorted(in_source - on_page), [], f"metrics missing from {PAGE}")
    equal(sorted(on_page - in_source), [], "metrics missing from the source")


def reported_metrics(node):
    """Yields the name, type and labels of each metric, in both formats."""
    summary = node.get("/v1/agent/metrics")
    for section, kind in (("Gauges", "gauge"), ("Counters", "counter"),
                          ("Samples", "timer")):
        for metric in summary[section]:
            yield metric["Name"], kind, set(metric["Labels"])
    text = node.http("GET", "/v1/agent/metrics?format=prometheus").ok().text
    for name, kind in re.findall(r"^# TYPE (\S+) (\S+)$", text, re.MULTILINE):
        series = re.search(rf"^{name}(\{{.*\}})? ", text, re.MULTILINE)
        labels = set(re.findall(r'(\w+)="', series[1] or "")) - {"quantile"}
        yield name, "timer" if kind == "summary" else kind, labels


def name_pattern(name):
    """Matches the name in both the JSON and the Prometheus format."""
    return re.sub(r"[.-]", "[._-]", name).replace("<>", ".+")


@test("a server's metrics have the types and labels that the page states")
def same_types(binary, home):
    config = {"telemetry": {"prometheus_retention_time": "1m"}}
    node = Node(binary, "-server", "-bootstrap", config=config,
                data_dir=home / "data").start()
    node.put("/v1/kv/key", b"value").ok()
    node.dns("consul.service.consul")
    metrics = documented()
    kinds = set()
    for name, kind, labels in reported_metrics(node):
        rows = [row for known, row in metrics.items()
                if re.fullmatch(name_pattern(known), name)]
        equal(rows, [(kind, labels)], f"the row of {name}")
        kinds.add(kind)
    equal(kinds, {"gauge", "counter", "timer"}, "types that were compared")


@test("the page has every alert rule, and no other")
def same_alerts():
    rules = SOURCES / "scripts" / "packaging" / "monitoring" / "alerts.yml"
    in_rules = re.findall(r"alert: (\w+).*?severity: (\w+)", rules.read_text(),
                          re.DOTALL)
    check(in_rules, f"{rules} has no alerts")
    page = PAGE.read_text()
    on_page = re.findall(r"^\| `(Praetor\w+)` \| (\w+) \|", page, re.MULTILINE)
    equal(sorted(on_page), sorted(in_rules), "alerts and their severities")


if __name__ == "__main__":
    main()
