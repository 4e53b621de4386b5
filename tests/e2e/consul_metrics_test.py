#!/usr/bin/env python3
"""The version and the metrics that Consul's dashboards and alerts read."""

import http.client
import json
import re
import socket

from node import DEADLINE, Node, check, contains, equal, main, run, test, until
from scraping import PROMETHEUS, ROOT, await_metric, scrape

ACL = {"enabled": True, "default_policy": "deny"}
SERVER_ACL = {**ACL, "tokens": {"initial_management": "root"}}


@test("an agent reports the Consul version and its own release")
def versions(binary):
    release, version = re.findall(r" v(\S+)", run(binary, "version").out)[:2]
    node = Node(binary, config=PROMETHEUS).start()
    until("the node's metadata", lambda: node.get(
        f"/v1/catalog/nodes?node-meta=consul-version:{version}"))
    equal(node.get("/v1/agent/self")["Config"]["Version"], version)
    contains(node.cli("members").ok().out, f" {version}+praetor.{release} ")
    contains(node.cli("info").ok().out, f"praetor = {release}\n")
    metrics = scrape(node)
    equal(metrics[f'version{{version="{version}",pre_release=""}}'], 1)
    equal(metrics[f'praetor_version{{version="{release}"}}'], 1)


@test("gauges follow the state and the blocking queries")
def state_gauges(binary):
    node = Node(binary, config=PROMETHEUS).start()
    node.put("/v1/config", {"Kind": "service-defaults", "Name": "web"})
    node.put("/v1/kv/key", "value")
    await_metric(node, 'state_config_entries{kind="service-defaults"}', 1)
    await_metric(node, "server_isLeader", 1)
    for name in "root", "signing":
        gauge = f"mesh_active_{name}_ca_expiry"
        until(gauge, lambda gauge=gauge: scrape(node).get(gauge, 0) > 86400)
    index = node.http("GET", "/v1/kv/key").index
    with node.connect() as watcher:
        watcher.sendall(f"GET /v1/kv/key?index={index} HTTP/1.1\r\n"
                        "Host: agent\r\n\r\n".encode())
        await_metric(node, "rpc_queries_blocking", 1)
        node.put("/v1/kv/key", "changed")
        await_metric(node, "rpc_queries_blocking", 0)


@test("a client agent and its server count members, requests and denials")
def client_counters(binary, home):
    server = Node(binary, config={**PROMETHEUS, "acl": SERVER_ACL}).start()
    client = Node(binary, "-node=client", f"-retry-join={server.address}",
                  config={**PROMETHEUS, "acl": ACL}, data_dir=home).start()
    await_metric(server, "members_clients", 1)
    equal(scrape(server)["members_servers"], 1)
    check(scrape(server)["rpc_request"] > 0, "forwarded requests are counted")
    until("a sync without a token is counted",
          lambda: scrape(client).get("acl_blocked_node_registration"))
    before = scrape(client)
    check("server_isLeader" not in before, "a client reports no leadership")
    check(before["acl_token_cache_hit"] > 0, "the token is cached")
    server.stop()
    equal(client.http("GET", "/v1/kv/key", headers=ROOT).status, 500)
    equal(scrape(client)["client_rpc_failed"], before["client_rpc_failed"] + 1)


def await_positive(node, names):
    for name in names.split():
        until(name, lambda name=name: scrape(node).get(name, 0) > 0)


@test("a leader and its follower report Raft, state machine and gossip metrics")
def server_metrics(binary, home):
    config = {"acl": SERVER_ACL, "raft_snapshot_threshold": 1,
              "raft_snapshot_interval": "1s", "telemetry": {
                  **PROMETHEUS["telemetry"], "enable_host_metrics": True}}
    leader = Node(binary, "-server", "-bootstrap", "-node=a", config=config,
                  data_dir=home / "a").start()
    follower = Node(binary, "-server", "-non-voting-server", "-node=b",
                    f"-retry-join={leader.address}", config=config,
                    data_dir=home / "b").start()
    for key in range(3):
        leader.put(f"/v1/kv/{key}", "value", headers=ROOT)
    leader.put("/v1/acl/policy", {"Name": "p"}, headers=ROOT)
    leader.put("/v1/txn", [{"KV": {"Verb": "get", "Key": "0"}}], headers=ROOT)
    for node in leader, follower:
        node.get("/v1/catalog/services?consistent", headers=ROOT)
    equal(leader.http("PUT", "/v1/catalog/register", {
        "Node": "n", "Address": "127.0.0.9"}).status, 403)
    metrics = scrape(leader)
    equal(metrics["fsm_kvs_count"], 3)
    for name in ("acl_apply_count", "txn_read_count",
                 "client_api_catalog_register",
                 "client_api_success_catalog_services",
                 "client_rpc_error_catalog_register"):
        equal(metrics.get(name), 1, name)
    for _ in range(20):
        follower.put("/v1/kv/forwarded", "value", headers=ROOT)
    check(scrape(leader)["rpc_request"] >= metrics["rpc_request"] + 20,
          "forwarded writes are requests")
    equal([scrape(node)["kvs_apply_count"] for node in (leader, follower)],
          [23, 0])
    check(0 < metrics["host_memory_used"] < metrics["host_memory_total"],
          "the host's memory")
    await_positive(leader, """
        rpc_query rpc_accept_conn leader_reconcile_count fsm_register_count
        fsm_ca_count raft_leader_oldestLogAge raft_thread_main_saturation_sum
        raft_thread_fsm_saturation_sum raft_replication_heartbeat_count
        raft_replication_appendEntries_rpc_count raft_wal_log_entries_written
        raft_verify_leader memberlist_udp_sent memberlist_tcp_accept
        memberlist_msg_alive memberlist_probeNode_count host_disk_size""")
    await_positive(follower, """raft_rpc_appendEntries_count
        fsm_acl_policy_count rpc_consistentRead_count
        raft_rpc_processHeartBeat_count raft_snapshot_persist_count""")
    check("raft_leader_oldestLogAge" not in scrape(follower), "leader only")
    await_positive(follower.restart(), "raft_fsm_lastRestoreDuration")


@test("a filter on route timers covers api.http, unless that is allowed")
def route_timer_filter(binary):
    for settings, expected in (
            ({"prefix_filter": ["-consul.http"]}, set()),
            ({"prefix_filter": ["-consul.http", "+consul.api"]}, {"api"}),
            ({"disable_compat_1.9": True}, {"api"})):
        node = Node(binary, config={
            "telemetry": {**PROMETHEUS["telemetry"], **settings}}).start()
        timers = node.get("/v1/agent/metrics")["Samples"]
        groups = {timer["Name"].split(".")[1] for timer in timers}
        equal(groups & {"api", "http"}, expected, str(settings))


@test("DogStatsD receives labels as tags")
def dogstatsd_tags(binary):
    with socket.socket(type=socket.SOCK_DGRAM) as sink:
        sink.bind(("127.0.0.1", 0))
        sink.settimeout(DEADLINE)
        address = f"127.0.0.1:{sink.getsockname()[1]}"
        node = Node(binary, config={"telemetry": {"dogstatsd_addr": address}})
        node.start()

        def has_timer():
            node.put("/v1/kv/key", "value")
            return re.search(rb"consul.api.http:\S+\|#method:PUT,path:v1_kv_",
                             sink.recv(65536))
        until("the labeled timer", has_timer, every=0)


@test("the metrics stream repeats until its token is deleted", extended=True)
def stream(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home,
                config={"acl": SERVER_ACL}).start()
    token = node.put("/v1/acl/token", headers=ROOT, body={
        "Policies": [{"Name": "global-management"}]}).json()
    connection = http.client.HTTPConnection(node.address, 8500, timeout=60)
    connection.request("GET", "/v1/agent/metrics/stream", headers={
        "X-Consul-Token": token["SecretID"], "Accept-Encoding": "gzip"})
    response = connection.getresponse()
    for keys in 0, 1:
        gauges = json.loads(response.readline())["Gauges"]
        contains(gauges, {"Name": "consul.state.kv_entries", "Value": keys,
                          "Labels": {}})
        node.put("/v1/kv/key", "value", headers=ROOT)
    node.http("DELETE", f"/v1/acl/token/{token['AccessorID']}",
              headers=ROOT).ok()
    equal(response.read(), b"", "the rest of the stream")


if __name__ == "__main__":
    main()
