"""Prometheus, which discovers every service."""

import json

import hashicorp
from datacenter import DISCOVERY_RULES
from probes import Probe, compare_instances, get

# Prometheus asks the agent for its datacenter.
RULES = [*DISCOVERY_RULES, 'agent "front" { policy = "read" }']


def install(home):
    return [hashicorp.install("prometheus", home) / "bin/prometheus"]


def targets():
    data = json.loads(get("http://127.0.0.1:9090/api/v1/targets"))["data"]
    found = [target["discoveredLabels"] for target in data["activeTargets"]]
    return [
        labels["__meta_consul_service_address"]
        for labels in found
        if labels["__meta_consul_service"] == "web"
    ]


def start(datacenter, token, prometheus):
    datacenter.run(
        datacenter.front,
        "prometheus",
        [prometheus],
        {"prometheus.yml": datacenter.settings("prometheus.yml", token)},
    )
    return [
        Probe(
            "prometheus",
            compare_instances(datacenter.web, targets, is_monitor=True),
        )
    ]
