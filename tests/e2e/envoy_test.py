#!/usr/bin/env python3
"""Sidecars that are real Envoys, started by `praetor connect envoy` and
configured by their agents."""

import json
import socket
import subprocess
import sys

from builds import go_build, SOURCES
from cluster import certificates
from node import (check, clean_environment, contains, equal, main, Node, test,
                  until)
from proxies import (answers, ask, ask_often, define, from_pypi, intend, MESH,
                     register, rotate_root, Service, Sidecar, state_of, Traffic)


@test("HTTP goes from one service to another by their Envoys, and an intention "
      "denies and allows it")
def one_agent(binary):
    node = Node(binary).start()
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001, [("db", 9191)])
    with Service(node, "db", 8080), Sidecar(node, "db", 0), \
            Sidecar(node, "web", 1):
        until("an answer by both proxies",
              lambda: answers(node, 9191) == "db /")
        # Who has no certificate of the mesh gets nothing.
        equal(answers(node, 21000), "", "an answer without TLS")
        for action, wanted in (("deny", ""), ("allow", "db /"), ("deny", "")):
            intend(node, "web", "db", action)
            until(f"after {action}", lambda: answers(node, 9191) == wanted)


@test("traffic between two agents goes on while they are restarted")
def two_agents(binary, home):
    server = Node(binary, "-server", "-bootstrap-expect=1", "-node=server",
                  config=MESH, data_dir=home / "server").start()
    client = Node(binary, f"-retry-join={server.address}", "-node=client",
                  config=MESH, data_dir=home / "client").start()
    register(server, "db", 8080, 21000)
    register(client, "web", 8080, 21000, [("db", 9191)])
    with Service(server, "db", 8080), Sidecar(server, "db", 0), \
            Sidecar(client, "web", 0) as web:
        until("an answer", lambda: answers(client, 9191) == "db /")
        with Traffic(client, 9191) as traffic:
            for node in client, server:
                before = web.count("control_plane.connected_state")
                equal(before, 1, "the agent is connected")
                node.restart()
                until("Envoy is back", lambda: web.count(
                    "control_plane.connected_state") == 1, seconds=60)
            sent = traffic.good
            until("more requests", lambda: traffic.good > sent + 20)
        equal(traffic.bad, 0, "failed requests")
        # It hears of what changes after that.
        intend(client, "web", "db", "deny")
        until("it is denied", lambda: answers(client, 9191) == "", seconds=60)


@test("requests are routed and split as configuration entries say, and "
      "permitted by path and method")
def requests(binary):
    node = Node(binary).start()
    for name in "db", "new", "web":
        define(node, "service-defaults", name, Protocol="http")
    register(node, "db", 8080, 21000)
    register(node, "new", 8081, 21001)
    register(node, "web", 8082, 21002, [("db", 9191)])
    with Service(node, "db", 8080), Service(node, "new", 8081) as new, \
            Sidecar(node, "db", 0), Sidecar(node, "new", 1), \
            Sidecar(node, "web", 2):
        until("an answer", lambda: answers(node, 9191) == "db /")

        define(node, "service-router", "db", Routes=[{
            "Match": {"HTTP": {"PathPrefix": "/new/"}},
            "Destination": {"Service": "new", "PrefixRewrite": "/",
                            "RequestHeaders": {"Set": {"x-way": "new"}}}}, {
            "Match": {"HTTP": {"PathPrefix": "/v1", "CaseInsensitive": True}},
            "Destination": {"Service": "new", "PrefixRewrite": "/a/"}}])
        until("one slash", lambda: answers(node, 9191, "/V1/x") == "new /a/x")
        until("a route", lambda: ask(node, 9191, "/new/x")[1] == "new /x")
        equal(ask(node, 9191, "/x")[1], "db /x")
        until("its header", lambda: answers(node, 9191, "/new/x")
              and new.seen[-1]["x-way"] == "new")

        define(node, "service-splitter", "db", Splits=[
            {"Weight": 75}, {"Weight": 25, "Service": "new"}])
        until("a split", lambda: ask(node, 9191)[1] == "new /")
        got = ask_often(node, 9191, 10_000).count("new /")
        check(2300 < got < 2700, f"{got} of 10,000 requests, 2,500 are wanted")

        define(node, "service-intentions", "new", Sources=[{
            "Name": "web", "Permissions": [
                {"Action": "deny", "HTTP": {"PathPrefix": "/secret"}},
                {"Action": "allow", "HTTP": {"Methods": ["GET"]}},
                {"Action": "deny", "HTTP": {"PathPrefix": "/"}}]}])
        until("a path is denied",
              lambda: ask(node, 9191, "/new/secret")[0] == 403)
        equal(ask(node, 9191, "/new/x"), (200, "new /x"))
        for path in "/new/x/../secret", "/new//secret":
            equal(ask(node, 9191, path)[0], 403, path)


RULES = '''service "web" { policy = "write" }
  service "web-sidecar-proxy" { policy = "write" }
  service_prefix "" { policy = "read" }
  node_prefix "" { policy = "read" }'''


@test("a proxy needs a token that may speak for its service")
def tokens(binary):
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"master": "root", "agent": "root"}}}).start()
    root = {"X-Consul-Token": "root"}

    def token(name, rules):
        node.put("/v1/acl/policy", {"Name": name, "Rules": rules},
                 headers=root)
        return node.put("/v1/acl/token", {"Policies": [{"Name": name}]},
                        headers=root).json()["SecretID"]

    node.put("/v1/agent/service/register", {
        "Name": "web", "Port": 8080, "Connect": {"SidecarService": {
            "Port": 21000, "Address": node.address}}}, headers=root)
    reader = token("reader", RULES.replace("write", "read"))
    other = token("other", RULES.replace('"web', '"db'))
    for wrong in reader, other:
        refusals = node.log().count("failed to configure proxy")
        with Sidecar(node, "web", 0, token=wrong) as web:
            until("a refusal", lambda: node.log().count(
                "failed to configure proxy") > refusals)
            equal(web.count("listener_manager.total_listeners_active"), 0)
    with Sidecar(node, "web", 1, token=token("writer", RULES)) as web:
        until("it listens", lambda: web.count(
            "listener_manager.total_listeners_active") == 1)


def finds_healthy(binary, *program, **environment):
    """The program serves at two ports, and tells which ones its calls reach."""
    zones = [{"region": "east", "zone": zone} for zone in "ab"]
    node = Node(binary, config={"locality": zones[0]}).start()
    bootstrap = {"node": {"id": "test"}, "xds_servers": [{
        "server_uri": f"{node.address}:8502", "server_features": ["xds_v3"],
        "channel_creds": [{"type": "insecure"}]}]}
    with subprocess.Popen(
            [*map(str, program), "127.0.0.1"], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, text=True, env=clean_environment(
                GRPC_XDS_BOOTSTRAP_CONFIG=json.dumps(bootstrap),
                **environment)) as client:
        try:
            ports = client.stdout.readline().split()
            for port, zone in zip(ports, zones, strict=True):
                node.put("/v1/agent/service/register", {
                    "Name": "web", "ID": port, "Port": int(port),
                    "Address": "127.0.0.1", "Locality": zone, "Check": {
                        "CheckID": port, "TTL": "600s", "Status": "passing"}})

            def reached():
                client.stdin.write("\n")
                client.stdin.flush()
                return client.stdout.readline().split()

            first, second = until("both are called", lambda: len(
                found := reached()) == 2 and found)
            define(node, "service-resolver", "web",
                   PrioritizeByLocality={"Mode": "failover"})
            until("the own zone", lambda: reached() == ports[:1])
            node.put(f"/v1/agent/check/fail/{ports[0]}")
            until("the other zone", lambda: reached() == ports[1:])
            node.put(f"/v1/agent/check/pass/{ports[0]}")
            until("the own zone again", lambda: reached() == ports[:1])
            node.http("DELETE", "/v1/config/service-resolver/web").ok()
            node.put(f"/v1/agent/check/fail/{first}")
            until("the healthy one", lambda: reached() == [second])

            def add_instance(name, address, port):
                node.put("/v1/agent/service/register", {
                    "Name": "web", "ID": name, "Address": address,
                    "Port": int(port)})

            add_instance("same as second", "127.0.0.1", second)
            add_instance("same as first", "127.0.0.1", first)
            until("duplicates", lambda: reached() == [first, second])
            define(node, "service-defaults", "web", Protocol="grpc")
            define(node, "service-resolver", "web", LoadBalancer={
                "Policy": "ring_hash", "HashPolicies": [
                    {"Field": "header", "FieldValue": "user"}]})
            until("one for each user", lambda: len(reached()) == 1)
            node.http("DELETE", "/v1/config/service-resolver/web").ok()
            add_instance("same as first", "localhost", first)
            until("the IP address", lambda: reached() == [second])
            add_instance("same as second", "localhost", first)
            node.put(f"/v1/agent/check/fail/{second}")
            until("the host name", lambda: reached() == [first])
            node.put("/v1/agent/service/deregister/same%20as%20first")
            add_instance("same as second", "127.0.0.1", second)
            until("no host name is left", lambda: reached() == [second])
        finally:
            client.kill()


@test("Python's gRPC finds healthy instances by xds:///name, without a proxy")
def python_without_proxy(binary):
    finds_healthy(binary, sys.executable, "-B", SOURCES / "python" / "xds.py",
                  PYTHONPATH=str(from_pypi("grpcio")))


@test("Go's gRPC finds healthy instances by xds:///name, without a proxy")
def go_without_proxy(binary, home):
    finds_healthy(binary, go_build(home, "./xds", "build"),
                  GRPC_ENABLE_TXT_SERVICE_CONFIG="false")  # no DNS queries


@test("what Envoy is started with can be printed, and says what is wrong")
def bootstrap(binary):
    node = Node(binary).start()
    register(node, "web", 8080, 21000)
    made = json.loads(node.cli("connect", "envoy", "-sidecar-for=web",
                               "-bootstrap", "-admin-bind=127.0.0.1:19001").ok()
                      .out)
    equal(made["node"], {"cluster": "web", "id": "web-sidecar-proxy"})
    wrong = node.cli("connect", "envoy", "-sidecar-for=db", "-bootstrap")
    contains(wrong.err, "No sidecar proxy registered for db")
    wrong = node.cli("connect", "envoy", "-sidecar-for=web",
                     "-envoy-binary=/none")
    contains(wrong.err, "Couldn't start envoy binary /none: No such file")
    contains(node.cli("connect", "envoy", "-sidecar-for=web",
                      "-envoy-version=1.20.1").err, "versions, 1.34 to 1.40")
    register(node, "web", 8080, 21000, proxy={"Config": {
        "envoy_bootstrap_json_tpl": '{"node": {"id": "{{ .ProxyID }}"}}'}})
    equal(json.loads(node.cli("connect", "envoy", "-sidecar-for=web",
                              "-bootstrap").ok().out),
          {"node": {"id": "web-sidecar-proxy"}})
    off = Node(binary, "-grpc-port=-1").start()
    register(off, "web", 8080, 21000)
    contains(off.cli("connect", "envoy", "-sidecar-for=web", "-bootstrap").err,
             "set ports.grpc")


@test("a new root and new certificates fail no request")
def rotation(binary):
    node = Node(binary).start()
    register(node, "db", 8080, 21000)
    register(node, "web", 8081, 21001, [("db", 9191)])
    with Service(node, "db", 8080), Sidecar(node, "db", 0) as db, \
            Sidecar(node, "web", 1) as web:
        until("an answer", lambda: answers(node, 9191))
        with Traffic(node, 9191) as traffic:
            for updates in 2, 3:
                rotate_root(node)
                until("both have a new certificate", lambda: all(
                    one.count("sds.leaf.update_success") >= updates
                    for one in (db, web)))
                sent = traffic.good
                until("more requests", lambda: traffic.good > sent + 30)
        equal(traffic.bad, 0, "failed requests")


@test("instances are chosen by subset, by a hash and by their answers, and "
      "failed requests are tried again")
def balancing(binary):
    node = Node(binary).start()
    define(node, "proxy-defaults", "global", Config={"protocol": "http"})
    register(node, "db", 8080, 21000, ID="good", Meta={"version": "1"})
    register(node, "db", 8081, 21001, ID="bad", Meta={"version": "2"})
    register(node, "web", 8082, 21002, [("db", 9191)])

    def reached(**headers):
        return set(ask_often(node, 9191, 8, **headers))

    def passive(failures):
        define(node, "service-defaults", "web", UpstreamConfig={"Defaults": {
            "PassiveHealthCheck": {"MaxFailures": failures}}})

    passive(1_000_000)
    with Service(node, "good", 8080), Service(node, "bad", 8081, 500), \
            Sidecar(node, "good", 0), Sidecar(node, "bad", 1), \
            Sidecar(node, "web", 2) as web:
        both = {"good /", "bad /"}
        until("both", lambda: answers(node, 9191) and reached() == both)
        define(node, "service-resolver", "db", DefaultSubset="v2",
               Subsets={"v2": {"Filter": "Service.Meta.version == 2"}})
        until("the subset", lambda: reached() == {"bad /"})
        define(node, "service-resolver", "db", LoadBalancer={
            "Policy": "maglev",
            "HashPolicies": [{"Field": "header", "FieldValue": "user"}]})
        until("each user stays with one", lambda: {
            "|".join(reached(user=str(one))) for one in range(30)} == both)
        define(node, "service-resolver", "db")
        until("both again", lambda: reached(user="1") == both)
        define(node, "service-router", "db", Routes=[{"Destination": {
            "NumRetries": 2, "RetryOn": ["5xx"], "RequestTimeout": "7s"}}])
        until("a second try", lambda: reached() == {"good /"})
        contains(web.ask_admin("/config_dump"), '"timeout": "7s"')
        define(node, "service-router", "db")
        until("no second try", lambda: reached() == both)
        define(node, "service-defaults", "web", UpstreamConfig={
            "Defaults": {"PassiveHealthCheck": {
                "Consecutive5xx": 71, "ConsecutiveGatewayFailure": 72,
                "EnforcingConsecutiveGatewayFailure": 73}}})
        for setting in ('"consecutive_5xx": 71',
                        '"consecutive_gateway_failure": 72',
                        '"enforcing_consecutive_gateway_failure": 73'):
            until(setting,
                  lambda text=setting: text in web.ask_admin("/config_dump"))
        passive(2)
        until("the bad one is left out", lambda: reached() == {"good /"})
        node.put("/v1/agent/maintenance?enable=true")
        until("none in maintenance",
              lambda: reached() == {"no healthy upstream"})


@test("gRPC goes through sidecars on two agents")
def grpc_calls(binary, home):
    server = Node(binary, "-node=server").start()
    client = Node(binary, f"-retry-join={server.address}", "-node=client",
                  config=MESH, data_dir=home).start()
    define(server, "service-defaults", "db", Protocol="grpc")
    register(server, "db", 8080, 21000)
    register(client, "web", 8080, 21000, [("db", 9191)])
    program = f"""if True:
        import concurrent.futures, grpc
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(), [
            grpc.method_handlers_generic_handler("Db", {{
                "Shout": grpc.unary_unary_rpc_method_handler(
                    lambda text, _: text.upper())}})])
        server.add_insecure_port("{server.address}:8080")
        server.start()
        channel = grpc.insecure_channel("{client.address}:9191",
                                        [("grpc.enable_http_proxy", 0)])
        print(channel.unary_unary("/Db/Shout")(b"hello", 5).decode())"""
    with_grpc = clean_environment(PYTHONPATH=str(from_pypi("grpcio")))
    with Sidecar(server, "db", 0), Sidecar(client, "web", 0):
        until("an answer", lambda: subprocess.run(
            [sys.executable, "-c", program], env=with_grpc, check=False,
            capture_output=True, text=True).stdout == "HELLO\n", seconds=60)


@test("a sidecar writes access logs, offers and sends statistics, exposes "
      "paths and checks, and follows a prepared query")
def observed(binary, home):
    node = Node(binary).start()
    log = home / "access.log"
    node.http("POST", "/v1/query",
              {"Name": "near", "Service": {"Service": "db"}}).ok()
    define(node, "proxy-defaults", "global", AccessLogs={
        "Enabled": True, "Type": "file", "Path": str(log)}, Config={
        "envoy_prometheus_bind_addr": f"{node.address}:9102",
        "envoy_statsd_url": f"udp://{node.address}:8125",
        "envoy_stats_flush_interval": "0.2s"})
    register(node, "db", 8080, 21000, [
        ("near", 9191, {"DestinationType": "prepared_query"})],
        {"Expose": {"Checks": True, "Paths": [
            {"Path": "/open", "LocalPathPort": 8080, "ListenerPort": 21600}]}},
        Check={"HTTP": f"http://{node.address}:8080/up", "Interval": "1s"})
    with Service(node, "db", 8080), \
            socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as statsd, \
            Sidecar(node, "db", 0):
        statsd.bind((node.address, 8125))
        statsd.settimeout(20)
        contains(node.until_check("service:db", "passing")["Output"],
                 ":21500/up")
        equal(ask(node, 21600, "/open"), (200, "db /open"))
        equal(ask(node, 21600, "/other")[0], 404)
        until("the query's instance", lambda: answers(node, 9191) == "db /")
        contains(ask(node, 9102, "/metrics")[1], 'local_cluster="db"')
        contains(statsd.recv(2000).decode(), "envoy.")
        until("a line", lambda: '"path":"/open"' in log.read_text(), 30)


def listener_json(node, port, cluster):
    return json.dumps({
        "@type": "type.googleapis.com/envoy.config.listener.v3.Listener",
        "name": f"mine-{port}", "address": {"socketAddress": {
            "address": node.address, "portValue": port}},
        "filter_chains": [{"filters": [{"name": "tcp", "typed_config": {
            "@type": "type.googleapis.com/envoy.extensions.filters.network."
                     "tcp_proxy.v3.TcpProxy",
            "stat_prefix": "mine", "cluster": cluster}}]}]})


def cluster_json(node, port):
    return json.dumps({
        "name": "mine", "type": "STATIC", "connect_timeout": "1.5s",
        "load_assignment": {"cluster_name": "mine", "endpoints": [{
            "lb_endpoints": [{"endpoint": {"address": {"socket_address": {
                "address": node.address, "port_value": port}}}}]}]}})


@test("listeners and clusters of the user's keep TLS and intentions, and what "
      "is wrong with them is shown")
def escape_hatches(binary):
    node = Node(binary).start()
    register(node, "db", 1, 2, proxy={"Config": {
        "envoy_public_listener_json": listener_json(node, 21005, "local_app"),
        "envoy_local_cluster_json": cluster_json(node, 8080)}})
    register(node, "web", 8081, 21001, [("db", 3, {"Config": {
        "envoy_listener_json": listener_json(node, 9191, "mine"),
        "envoy_cluster_json": cluster_json(node, 21005)}})])
    equal(state_of(node, "db-sidecar-proxy")["Status"], "disconnected")
    with Service(node, "db", 8080), Sidecar(node, "db", 0), \
            Sidecar(node, "web", 1):
        until("an answer", lambda: answers(node, 9191) == "db /")
        equal(answers(node, 21005), "", "an answer without TLS")
        intend(node, "web", "db", "deny")
        until("it is denied", lambda: not answers(node, 9191))
        until("all is taken", lambda: {one["Status"] for one in node.get(
            "/v1/connect/proxies")} == {"up-to-date"})
        register(node, "db", 8080, 21000, proxy={"Config": {
            "envoy_local_cluster_json": '{"connect_timeout": "0s"}'}})
        until("the rejection", lambda: "ConnectTimeout" in state_of(
            node, "db-sidecar-proxy")["Error"])
        equal(state_of(node, "db-sidecar-proxy")["Status"], "refused")
        node.until_log("ConnectTimeout")


@test("a proxy gets its configuration over mutual TLS")
def over_tls(binary, home):
    files = certificates(binary, home)
    own = {key: files["server"][key]
           for key in ("ca_file", "cert_file", "key_file")}
    node = Node(binary, config={
        "ports": {"grpc": -1, "grpc_tls": 8503},
        "tls": {"defaults": own, "grpc": {"verify_incoming": True}}}).start()
    register(node, "web", 8080, 21000)
    contains(node.cli("connect", "envoy", "-sidecar-for=web", "-bootstrap").err,
             "-grpc-ca-file")
    trust = f"-grpc-ca-file={own['ca_file']}"
    with Sidecar(node, "web", 0, trust) as web:
        until("it is sent away", lambda: web.count(
            "cluster.local_agent.upstream_cx_destroy") > 0)
        equal(web.count("listener_manager.total_listeners_active"), 0)
    with Sidecar(node, "web", 1, trust,
                 f"-client-cert={files['client']['cert_file']}",
                 f"-client-key={files['client']['key_file']}") as web:
        until("it listens", lambda: web.count(
            "listener_manager.total_listeners_active") == 1)


if __name__ == "__main__":
    main()
