#!/usr/bin/env python3
"""Measures praetor beside a Consul binary. Requires wrk and dnsperf."""

import pathlib
import re
import statistics
import subprocess
import sys
import time
import uuid

from measuring import MANY_CLIENTS, main

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
from cluster import certificates
from node import Node, check, run, until
from packages import keep_until_exit

SECONDS = 2
KEYS = 1000
ROOT_TOKEN, APP_TOKEN = str(uuid.uuid4()), str(uuid.uuid4())
AS_ROOT = {"X-Consul-Token": ROOT_TOKEN}
APP_RULES = """key_prefix "app/" { policy = "write" }
service_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }"""
SETTINGS = {**MANY_CLIENTS, "disable_update_check": True,
            "retry_interval": "1s"}
HEALTH = "/v1/health/service/web?passing"


def scratch_directory():
    return pathlib.Path(keep_until_exit("praetor-bench-"))


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True,
                          check=True).stdout


# A workload takes the address of an agent and returns its number of requests.

def http_load(path, connections=64, request_expression=None):
    options = [f"-c{connections}", "-H", f"X-Consul-Token: {APP_TOKEN}"]
    if request_expression:
        script = scratch_directory() / "request.lua"
        script.write_text("n = 0\nrequest = function()\nn = n + 1\n"
                          f"return {request_expression}\nend\n")
        options += ["-s", script]

    def workload(address):
        report = output_of("wrk", "-t1", f"-d{SECONDS}", *options,
                           f"http://{address}:8500{path}")
        check("Non-2xx" not in report and "errors" not in report, report)
        return int(re.search(r"(\d+) requests in", report)[1])

    return workload


def writes(connections=64):
    return http_load("/v1/kv/app/written", connections,
                     'wrk.format("PUT", nil, nil, string.format("%064d", n))')


def dns_load(address, services=("web",)):
    names = scratch_directory() / "names"
    names.write_text("".join(f"{name}.service.consul A\n" for name in services))
    report = output_of("dnsperf", "-s", address, "-p", "8600", "-d", names,
                       "-l", str(SECONDS), "-q", "64")
    answered = re.search(r"NOERROR (\d+) \(100", report)
    check(answered, report)
    return int(answered[1])


def start_agent(binary, name, *flags, **settings):
    return Node(binary, f"-node={name}", *flags,
                config={**SETTINGS, **settings},
                data_dir=scratch_directory()).launch()


def add_data(server):
    for number in range(KEYS):
        server.put(f"/v1/kv/app/{number}", "x" * 64, headers=AS_ROOT)
    server.put("/v1/kv/app/large", "x" * 16384, headers=AS_ROOT)
    for number in range(10):
        server.put("/v1/catalog/register", {
            "Node": f"web{number}", "Address": f"127.0.18.{number + 1}",
            "Service": {"Service": "web", "Port": 80}}, headers=AS_ROOT)


def start_cluster(binary, tls, gossip_key):
    """Returns the agents by their roles."""
    def settings(kind, **tokens):
        return {**tls[kind], "encrypt": gossip_key, "acl": {
            "enabled": True, "default_policy": "deny",
            "tokens": {"agent": ROOT_TOKEN, **tokens}}}

    servers, join = [], []
    for number in range(3):
        servers.append(start_agent(
            binary, f"server{number}", "-server", "-bootstrap-expect=3", *join,
            **settings("server", master=ROOT_TOKEN)))
        join = [f"-retry-join={servers[0].address}"]
    first = servers[0]
    until("a leader", first.is_ready, 60)
    until("ACLs are ready", lambda: first.http(
        "PUT", "/v1/acl/policy", {"Name": "app", "Rules": APP_RULES},
        AS_ROOT).status == 200, 90)
    first.put("/v1/acl/token", {"SecretID": APP_TOKEN,
                                "Policies": [{"Name": "app"}]}, headers=AS_ROOT)
    add_data(first)
    leader = first.get("/v1/status/leader").split(":")[0]
    servers.sort(key=lambda server: server.address != leader)
    agents = dict(zip(("leader", "follower", "spare"), servers, strict=True))
    for role in "client", "caching-client":
        client = agents[role] = start_agent(
            binary, role, *join, **settings("client", default=APP_TOKEN),
            dns_config={"use_cache": True} if role == "caching-client" else {})
        until("the client has joined", client.is_ready, 60)
        until("DNS answers", lambda client=client: client.dns(
            "web.service.consul").records, 60)
    return agents


def measure(agents, role, workload):
    """Returns requests per second, and CPU µs of all agents per request."""
    def cpu_seconds():
        return sum(agent.cpu_seconds() for agent in agents.values())

    before = cpu_seconds()
    requests = workload(agents[role].address)
    return requests / SECONDS, (cpu_seconds() - before) / requests * 1e6


# The first figure of a table, from the requests per second. With a single
# connection, their inverse is the mean time of one request.
THROUGHPUT = "Per second", lambda rate: round(rate, -2)
LATENCY = "Mean µs", lambda rate: 1e6 / rate


def compare(sides, rounds, rows, table=THROUGHPUT, has_heading=True):
    heading, figure_of = table
    if has_heading:
        print(f"| Request | {heading} | × Consul | CPU µs | Consul's CPU µs |\n"
              "|---|--:|--:|--:|--:|")
    for title, role, workload in rows:
        samples = []
        for _ in range(rounds):
            (rate, cpu), (consul_rate, consul_cpu) = (
                measure(agents, role, workload) for agents in sides)
            samples.append((figure_of(rate), rate / consul_rate, cpu,
                            consul_cpu))
        medians = map(statistics.median, zip(*samples, strict=True))
        print("| {} | {:,.0f} | {:.1f} | {:.0f} | {:,.0f} |".format(
            title, *medians), flush=True)


def both_binaries(options):
    if not options.consul:
        sys.exit("--consul is required")
    return options.bin, options.consul


def describe_memory(agent):
    status = pathlib.Path(f"/proc/{agent.process.pid}/status").read_text()
    private_kib = int(re.search(r"RssAnon:\s+(\d+)", status)[1])
    return (f"{agent.rss() / 2**20:.0f} MiB resident, "
            f"{private_kib / 1024:.1f} MiB private")


def single_server(options):
    servers = [start_agent(binary, "server", "-server", "-bootstrap")
               for binary in both_binaries(options)]
    time.sleep(20)
    for name, server in zip(("praetor", "Consul"), servers, strict=True):
        until("a leader", server.is_ready)
        print(f"{name}, idle: {describe_memory(server)}")
        add_data(server)
    rows = {
        "KV GET": http_load("/v1/kv/app/0"),
        "KV GET, 1 connection": http_load("/v1/kv/app/0", 1),
        "KV GET, 16 KiB": http_load("/v1/kv/app/large"),
        "KV PUT": writes(),
        "KV PUT, 1 connection": writes(1),
        "Health of 10 instances": http_load(HEALTH),
        "DNS": dns_load}
    compare([{"server": server} for server in servers], options.rounds,
            [(title, "server", workload) for title, workload in rows.items()])


def cluster_rows():
    read = http_load("/v1/kv/app/0")
    return [
        ("KV GET at the leader", "leader", read),
        ("KV GET at a follower", "follower", read),
        ("KV GET through a client", "client", read),
        ("The same with `?stale`", "client", http_load("/v1/kv/app/0?stale")),
        (f"KV GET of {KEYS:,} keys in turn, through a client", "client",
         http_load("/", 64, f'wrk.format("GET", "/v1/kv/app/" .. n % {KEYS})')),
        ("KV PUT through a client", "client", writes()),
        ("Health of 10 instances through a client", "client",
         http_load(HEALTH)),
        ("The same with `?cached`", "client", http_load(HEALTH + "&cached")),
        ("DNS through a client", "client", dns_load),
        ("The same with `use_cache`", "caching-client", dns_load)]


def start_clusters(praetor, *other_binaries):
    tls = certificates(praetor, scratch_directory())
    gossip_key = run(praetor, "keygen").ok().out.strip()
    return [start_cluster(binary, tls, gossip_key)
            for binary in (praetor, *other_binaries)]


def secure_cluster(options):
    compare(start_clusters(*both_binaries(options)), options.rounds,
            cluster_rows())


if __name__ == "__main__":
    main(single_server, secure_cluster)
