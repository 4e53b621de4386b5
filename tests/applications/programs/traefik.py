"""Traefik with its provider for Consul's catalog."""

import json
from urllib.parse import urlsplit

import hashicorp
from datacenter import DISCOVERY_RULES
from probes import Probe, compare_instances, get

PROXY, API = "127.0.0.1:8081", "127.0.0.1:8082"


def install(home):
    return [hashicorp.install("traefik", home) / "bin/traefik"]


def upstreams():
    return [
        urlsplit(server["url"]).hostname
        for service in json.loads(get(f"http://{API}/api/http/services"))
        if service["name"] == "web@consulcatalog"
        for server in service["loadBalancer"]["servers"]
    ]


def start(datacenter, traefik):
    token = datacenter.create_token("traefik", DISCOVERY_RULES)
    datacenter.run(
        datacenter.front,
        "traefik",
        [
            traefik,
            "--global.checkNewVersion=false",
            "--global.sendAnonymousUsage=false",
            "--api.insecure",
            f"--entryPoints.web.address={PROXY}",
            f"--entryPoints.traefik.address={API}",
            f"--providers.consulCatalog.endpoint.token={token}",
        ],
        {},
    )
    return [
        Probe(
            "traefik",
            compare_instances(datacenter.web, upstreams),
            lambda: get(f"http://{PROXY}/", Host="web"),
        )
    ]
