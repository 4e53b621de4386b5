#!/usr/bin/env python3
"""promtool evaluates the alerts that Consul's telemetry guide recommends on
the metrics of a real cluster, while that loses one server after another."""

import collections
import json

from cluster import Cluster
from node import Node, check, equal, main, run, test, until
from scraping import FILES, PROMETHEUS, await_metric, programs, scrape

RULES = {
    "Unhealthy": "consul_autopilot_healthy == 0",
    "Elections": "increase(consul_raft_state_candidate[90s]) > 0",
    "NewLeader": "increase(consul_raft_state_leader[90s]) > 0",
    "NoLeader": "sum(consul_server_isLeader) == 0",
    "Contact": 'consul_raft_leader_lastContact{quantile="0.9"} > 200',
    "Memory": f"consul_runtime_sys_bytes > 0.9 * {512 << 20}",
    "FailedRPC": "increase(consul_client_rpc_failed[90s]) > 0",
    "LimitedRPC": "increase(consul_client_rpc_exceeded[90s]) > 0",
    "Saturation": 'consul_raft_thread_fsm_saturation{quantile="0.5"} > 0.5',
}
CONTACT = 'raft_leader_lastContact{quantile="0.9"}'
SETTINGS = {
    **PROMETHEUS,
    "performance": {"rpc_hold_timeout": "1s", "raft_multiplier": 10},
    "autopilot": {"cleanup_dead_servers": False, "last_contact_threshold": "2s",
                  "server_stabilization_time": "1s"}}


def scrape_all(nodes):
    return {node.address: scrape(node) for node in nodes}


def expect_alerts(home, before, after, expected):
    """Replays two scrapes as if they were a minute apart."""
    series = collections.defaultdict(list)
    for scrapes in before, after:
        for instance, metrics in scrapes.items():
            for key, value in metrics.items():
                name, _, labels = key.rstrip("}").partition("{")
                series[f'consul_{name}{{instance="{instance}",{labels}}}'
                       ].append(f"{value:f}")
    (home / "rules.yml").write_text(json.dumps({"groups": [{
        "name": "consul", "rules": [
            {"alert": name, "expr": rule} for name, rule in RULES.items()]}]}))
    names = "|".join([*RULES, "PraetorNoLeader"])
    (home / "case.yml").write_text(json.dumps({
        "rule_files": ["rules.yml", str(FILES / "alerts.yml")], "tests": [{
            "interval": "1m",
            "input_series": [
                {"series": name, "values": " ".join([*values, "stale"])}
                for name, values in series.items()],
            "promql_expr_test": [{
                "expr": f'group by (alertname)(ALERTS{{alertname=~"{names}"}})',
                "eval_time": "1m",
                "exp_samples": [
                    {"labels": f'{{alertname="{name}"}}', "value": 1}
                    for name in expected.split()]}]}]}))
    run(programs() / "promtool", "test", "rules", home / "case.yml").ok()


def await_health(servers, value):
    for server in servers:
        await_metric(server, "autopilot_healthy", value)
        await_metric(server, "autopilot_failure_tolerance", value)


@test("Consul's alerts are silent in a healthy cluster, and fire in outages")
def outages(binary, home):
    programs()
    cluster = Cluster(binary, home, config=SETTINGS)
    servers = cluster.nodes
    client = Node(binary, "-node=client", f"-retry-join={servers[0].address}",
                  config=SETTINGS, data_dir=home / "client").start()
    await_health(servers, 1)
    leader = cluster.leader()
    until("prompt followers", lambda: scrape(leader)[CONTACT] < 100, 60)
    idle = scrape_all([*servers, client])
    equal(idle[leader.address]["kvs_apply_count"], 0)
    equal(idle[client.address]["session_ttl_active"], 0)
    for name in "state_nodes", "raft_applied_index":
        check(name not in idle[client.address], f"a client exports {name}")
    client.put("/v1/session/create", {"TTL": "1h", "Node": "s0"})
    for number in range(20):
        leader.put(f"/v1/kv/{number}", "value")
    busy = scrape_all([*servers, client])
    check(busy[leader.address]["client_rpc"] >= 20, "a server's own requests")
    equal(sum(node.get("session_ttl_active", 0) for node in busy.values()), 1)
    expect_alerts(home, idle, busy, "")

    leader.kill()
    servers = cluster.others(leader)
    leader = cluster.leader(servers)
    await_health(servers, 0)
    until("a silent follower", lambda: scrape(leader)[CONTACT] > 200)
    expect_alerts(home, busy, scrape_all(servers),
                  "Unhealthy Elections NewLeader Contact")

    leader.kill()
    last, = (server for server in servers if server is not leader)
    await_metric(last, "raft_leader_known", 0)
    lost = scrape_all([last, client])
    equal(client.http("GET", "/v1/kv/0").status, 500)
    until("another election", lambda: scrape(last)["raft_state_candidate"]
          > lost[last.address]["raft_state_candidate"])
    until("no recent contact", lambda: not scrape(last)[CONTACT] > 0)
    equal(last.get("/v1/agent/self")["Stats"]["raft"]["state"], "Candidate")
    expect_alerts(home, lost, scrape_all([last, client]),
                  "Unhealthy Elections NoLeader FailedRPC PraetorNoLeader")
    expect_alerts(home, lost, {}, "PraetorNoLeader")


if __name__ == "__main__":
    main()
