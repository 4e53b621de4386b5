"""Two PostgreSQL servers under Patroni, and a client that finds the primary
in DNS."""

import contextlib
import json
import subprocess
import sys

import hashicorp
from hosts import START_SECONDS
from node import run, until
from probes import REQUEST_ERRORS, REQUEST_SECONDS, Probe, Symptom, get, resolve
from proxies import from_pypi

PRIMARY = "primary.db.service.consul"
RULES = [
    'service "db" { policy = "write" }',
    'key_prefix "service/db/" { policy = "write" }',
    'session_prefix "" { policy = "write" }',
]


def install(home):
    return [hashicorp.install("postgres", home) / "bin", from_pypi("patroni")]


def config(host, binaries, home):
    def addresses(port):
        return dict.fromkeys(
            ["listen", "connect_address"], f"{host.address}:{port}"
        )

    return {
        "name": host.name,
        "restapi": addresses(8008),
        "bootstrap": {"dcs": {}},
        "postgresql": {
            **addresses(5432),
            "bin_dir": str(binaries),
            "data_dir": str(home / f"postgres-{host.name}"),
            "parameters": {"unix_socket_directories": "."},
            "pg_hba": ["host all,replication all samenet trust"],
            "authentication": {
                "superuser": {"username": "postgres"},
                "replication": {"username": "replicator"},
            },
        },
    }


def status(address):
    """Asks Patroni for the state of its own PostgreSQL server."""
    with contextlib.suppress(*REQUEST_ERRORS):
        return json.loads(get(f"http://{address}:8008/patroni"))
    return {}


def until_replicated(datacenter):
    """Returns the primary's process, once a replica could take over."""

    def primary():
        for address, process in datacenter.databases.items():
            replicas = status(address).get("replication", [])
            if any(replica["state"] == "streaming" for replica in replicas):
                return process
        return None

    return until("a replica streams", primary, START_SECONDS, 1)


def symptoms():
    found = set()
    addresses = resolve(PRIMARY)
    for state in map(status, addresses):
        if state.get("state") != "running":
            found.add(Symptom.DEAD)
        elif state["role"] != "primary":
            found.add(Symptom.OUTDATED)
    return found if addresses else {Symptom.MISSING}


def write(psql):
    """Only a primary assigns transaction IDs."""
    try:
        output = run(
            psql,
            "-X",
            "-h",
            PRIMARY,
            "-U",
            "postgres",
            "-c",
            "SELECT pg_current_xact_id()",
            seconds=REQUEST_SECONDS,
        )
    except subprocess.TimeoutExpired as error:
        raise TimeoutError("psql timed out") from error
    if output.code:
        raise ConnectionError(" ".join(output.err.split()))


def start(datacenter, token, binaries, packages):
    for host in datacenter.app_hosts:
        settings = datacenter.settings("patroni.yml", token) + "".join(
            f"{key}: {json.dumps(value)}\n"
            for key, value in config(host, binaries, datacenter.home).items()
        )
        datacenter.databases[host.address] = datacenter.run(
            host,
            f"patroni-{host.name}",
            [sys.executable, "-m", "patroni", "patroni.yml"],
            {"patroni.yml": settings},
            PYTHONPATH=packages,
        )
    return [
        Probe(
            "patroni",
            symptoms,
            lambda: write(binaries / "psql"),
            needs_servers=True,
        )
    ]
