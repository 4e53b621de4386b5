#!/usr/bin/env python3
"""Real programs with default settings, at a large size or beside a leak."""

import contextlib
import functools
import http.client
import itertools
import json
import subprocess

import hashicorp
from acl_setup import ACL, create, create_method, server
from builds import CONSUL_TEMPLATE, go_build
from busy_clients import Token, operator
from cluster import Cluster
from jwt_issuer import AS_ROOT, ROOT, Issuer, login
from node import DEADLINE, Node, check, contains, main, test, until
from vault_server import SLOW, Vault, vault_program

SERVICES = 1000
TEMPLATE = (
    "{{range services}}{{range service .Name}}{{.Address}} {{end}}{{end}}"
)
TEXT = "x" * 5000


@contextlib.contextmanager
def running(home, *command):
    with subprocess.Popen(
        command, cwd=home, env={}, stderr=subprocess.DEVNULL
    ) as process:
        try:
            yield
        finally:
            process.kill()


def client_agent(binary, home, leader):
    return Node(
        binary,
        "-node=c",
        f"-retry-join={leader.address}",
        config={"acl": ACL},
        data_dir=home / "c",
    ).start()


def prometheus_targets(host):
    client = http.client.HTTPConnection(host, timeout=DEADLINE)
    with contextlib.suppress(OSError, ValueError), contextlib.closing(client):
        client.request("GET", "/api/v1/targets")
        return [
            target["discoveredLabels"]["__meta_consul_address"]
            for target in json.load(client.getresponse())["data"][
                "activeTargets"
            ]
        ]
    return []


@test("consul-template and Prometheus follow 1,000 services from one host")
def many_services(binary, home):
    prometheus = hashicorp.install("prometheus", home) / "bin/prometheus"
    consul_template = go_build(home, CONSUL_TEMPLATE, "build")
    leader = server(binary, home, "dc1")
    agent = client_agent(binary, home, leader)
    api, web = f"{agent.address}:8500", f"{agent.address}:9090"
    register = functools.partial(
        leader.put, "/v1/catalog/register", headers=AS_ROOT
    )
    for number in range(SERVICES):
        register(
            {
                "Node": "n",
                "Address": leader.address,
                "Service": {"Service": f"s{number}", "Port": 8500},
            }
        )
    job = {
        "job_name": "all",
        # Prometheus merges targets whose labels are equal.
        "relabel_configs": [
            {"source_labels": ["__meta_consul_service"], "target_label": "job"}
        ],
        "consul_sd_configs": [{"server": api, "token": ROOT}],
    }
    (home / "prometheus.yml").write_text(json.dumps({"scrape_configs": [job]}))
    (home / "in").write_text(TEMPLATE)
    (home / "out").touch()

    def have_all(address):
        found = (home / "out").read_text().split(), prometheus_targets(web)
        return all(addresses.count(address) >= SERVICES for addresses in found)

    with (
        running(home, prometheus, f"--web.listen-address={web}"),
        running(
            home,
            consul_template,
            "-template=in:out",
            f"-consul-addr={api}",
            f"-consul-token={Token(leader, 'template').secret}",
        ),
    ):
        until("all services", lambda: have_all(leader.address), SLOW, 1)
        register({"Node": "n", "Address": agent.address})
        until("their new address", lambda: have_all(agent.address), SLOW, 1)


def leaked_records(name, bearer):
    """One write of each kind of record."""
    meta = {f"m{number}": "x" * 500 for number in range(8)}
    node = {"Node": "outside", "Address": "127.0.0.9"}
    return {
        "session": ("PUT", "session/create", {"Name": name + TEXT}),
        "key": ("PUT", f"kv/careless/{name}", TEXT),
        "token": (
            "POST",
            "acl/login",
            {"AuthMethod": "jobs", "BearerToken": bearer, "Meta": meta},
        ),
        "service": (
            "PUT",
            "catalog/register",
            node | {"Service": {"Service": name, "Meta": meta}},
        ),
        "node": (
            "PUT",
            "catalog/register",
            node | {"Node": name, "NodeMeta": meta},
        ),
        "query": (
            "POST",
            "query",
            {"Name": name, "Service": {"Service": name, "Tags": [TEXT]}},
        ),
        "config-entry": (
            "PUT",
            "config",
            {"Kind": "service-defaults", "Name": name, "Meta": meta},
        ),
        "intention": (
            "PUT",
            f"connect/intentions/exact?source={name}&destination=careless",
            {"Action": "allow", "Description": TEXT[:500]},
        ),
        "policy": ("PUT", "acl/policy", {"Name": name, "Description": TEXT}),
        "role": ("PUT", "acl/role", {"Name": name, "Description": TEXT}),
    }


def leak(agent, kind, bearer):
    for number in itertools.count():
        check(number < 20_000, f"no {kind} was rejected")
        method, path, body = leaked_records(f"careless-{number}", bearer)[kind]
        response = agent.http(method, f"/v1/{path}", body, AS_ROOT)
        if response.status != 200:
            contains(response.text, "storage quota exceeded")
            check(number > 0, f"no room for the first {kind}")
            return


def deploy(agent, old, new):
    agent.put(
        "/v1/agent/service/register",
        {"Name": "shop", "ID": new, "Check": {"TTL": "1h"}},
        headers=AS_ROOT,
    )
    agent.http("PUT", f"/v1/agent/service/deregister/{old}", None, AS_ROOT)
    until(
        "only the new instance",
        lambda: (
            [
                row["ServiceID"]
                for row in agent.get(
                    "/v1/catalog/service/shop", headers=AS_ROOT
                )
            ]
            == [new]
        ),
    )


@test("a deploy, a login and Vault's failover work after each kind of leak")
def leaks(binary, home):
    vault_program()
    leader = Cluster(
        binary,
        home,
        config={
            "acl": ACL,
            "connect": {"enabled": True},
            "limits": {"storage_quota_bytes": 8 << 20},
        },
    ).leader()
    agent, issuer = client_agent(binary, home, leader), Issuer(home, "key")
    create(leader, "binding-rule", **create_method(leader, issuer))
    config = f"""storage "consul" {{ address = "{agent.address}:8500"
                 token = "{Token(leader, "vault").secret}" }}"""
    kinds = list(leaked_records("", ""))
    with Vault(home, config) as active, Vault(home, config) as standby:
        keys = active.call("sys/init", secret_shares=1, secret_threshold=1)
        active.token = standby.token = keys["root_token"]
        active.call("sys/unseal", key=keys["keys"][0])
        until("an active Vault", lambda: active.answers("sys/health"), SLOW)
        vaults = itertools.cycle([(active, standby), (standby, active)])
        for previous, kind in itertools.pairwise(["none", *kinds]):
            leak(agent, kind, issuer.token(sub="careless"))
            deploy(agent, previous, kind)
            login(agent, "jobs", issuer.token(sub="shop")).ok()
            old, new = next(vaults)
            new.call("sys/unseal", key=keys["keys"][0])
            old.call("sys/seal", "PUT")
            until(
                f"a failover beside leaked {kind} records",
                functools.partial(new.answers, "sys/health"),
                SLOW,
            )
            new.call(f"cubbyhole/{kind}", value="1")
    contains(
        operator(leader, "clients").out,
        'tokens of auth method "jobs" for "careless"',
    )


if __name__ == "__main__":
    main()
