"""Traefik with its provider for Consul's catalog."""

import json
from urllib.parse import urlsplit

import hashicorp
from datacenter import DISCOVERY_RULES
from probes import Probe, compare_instances, get

PROXY, API = "127.0.0.1:8081", "127.0.0.1:8082"
RULES = DISCOVERY_RULES
CONFIG = f"""
global: {{checkNewVersion: false, sendAnonymousUsage: false}}
api: {{insecure: true}}
entryPoints:
  web: {{address: "{PROXY}"}}
  traefik: {{address: "{API}"}}
"""


def install(home):
    return [hashicorp.install("traefik", home) / "bin/traefik"]


def upstreams():
    return [
        urlsplit(server["url"]).hostname
        for service in json.loads(get(f"http://{API}/api/http/services"))
        if service["name"] == "web@consulcatalog"
        for server in service["loadBalancer"]["servers"]
    ]


def start(datacenter, token, traefik):
    datacenter.run(
        datacenter.front,
        "traefik",
        [traefik, "--configFile=traefik.yml"],
        {"traefik.yml": datacenter.settings("traefik.yml", token) + CONFIG},
    )
    return [
        Probe(
            "traefik",
            compare_instances(datacenter.web, upstreams),
            lambda: get(f"http://{PROXY}/", Host="web"),
        )
    ]
