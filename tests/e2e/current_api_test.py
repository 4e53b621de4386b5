#!/usr/bin/env python3
"""What Consul's HTTP API and DNS interface gained or changed after 1.8."""

from concurrent.futures import ThreadPoolExecutor
from urllib.parse import quote

from cluster import Cluster
from faults import paused
from node import Node, contains, equal, main, read_answer, run, test, until

MEMBER_FAILED = 4
NXDOMAIN = 3
ROOT = {"X-Consul-Token": "root"}
DENY = {"acl": {"enabled": True, "default_policy": "deny",
                "tokens": {"initial_management": "root"}}}


def register(node, host, service, **fields):
    node.put("/v1/catalog/register", {
        "Node": host, "Address": "127.0.0.9", "Service": service, **fields},
        headers=ROOT)


def server(binary, home, name, *flags):
    return Node(binary, "-server", "-bootstrap", f"-node={name}", *flags,
                config={"performance": {"raft_multiplier": 1}},
                data_dir=home / name).start()


def woken(node, path, change):
    """Returns the response to a blocking query that `change` must end."""
    index = node.http("GET", path, headers=ROOT).index
    path += f"&index={index}&wait="
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(node.http, "GET", path + "10m", headers=ROOT)
        node.http("GET", path + "200ms", headers=ROOT)  # lets the first arrive
        change()
        return waiting.result()


def rejected(response, status, reason):
    equal(response.status, status, response.text)
    contains(response.text, reason)


@test("the list of services is filtered by the instances that a token can read")
def services_filter(binary):
    node = Node(binary, config=DENY).start()
    for stage in "test", "live":
        register(node, stage, {"Service": "web", "Tags": [stage],
                               "Meta": {"team": "a"}},
                 NodeMeta={"stage": stage})
    by_team = "/v1/catalog/services?filter=" + quote("ServiceMeta.team == a")
    equal(node.get(by_team, headers=ROOT), {"web": ["live", "test"]})
    equal(node.get(by_team + "&node-meta=stage:test", headers=ROOT),
          {"web": ["test"]})
    token = node.put("/v1/acl/token", {"NodeIdentities": [
        {"NodeName": "live", "Datacenter": "dc1"}]}, headers=ROOT).json()
    equal(node.get(f"{by_team}&token={token['SecretID']}"), {"web": ["live"]})
    equal(node.get(by_team), {})
    for secret, flag in (token["SecretID"], "true"), ("anonymous", None):
        headers = node.http("GET", f"{by_team}&token={secret}").headers
        equal(headers.get("X-Consul-Results-Filtered-By-ACLs"), flag)
    by_stage = "/v1/catalog/services?filter=" + quote("NodeMeta.stage == new")
    equal(woken(node, by_stage, lambda: register(
        node, "test", None, NodeMeta={"stage": "new"})).json(),
        {"web": ["test"]})


@test("a query for an empty prefix returns when a neighbouring key changes")
def empty_prefix(binary):
    node = Node(binary).start()
    node.put("/v1/kv/config/web/port", "1")
    equal(woken(node, "/v1/kv/config/web,dev/?recurse",
                lambda: node.put("/v1/kv/config/web/port", "2")).status, 404)


@test("unknown services and checks get status 404, with and without ACLs")
def unknown_ids(binary):
    for config in None, DENY:
        node = Node(binary, config=config).start()
        for kind, verb in (("service", "deregister"), ("check", "deregister"),
                           ("check", "pass")):
            rejected(node.http("PUT", f"/v1/agent/{kind}/{verb}/x", None, ROOT),
                     404, f'Unknown {kind} ID "x"')
        node.put("/v1/agent/maintenance?enable=false", headers=ROOT)


@test("a follower takes 128 operations, and applies max_stale without a leader")
def follower(binary, home):
    cluster = Cluster(binary, home, size=2)
    leader = cluster.leader()
    node, = cluster.others(leader)
    writes = [{"KV": {"Verb": "set", "Key": f"k/{i}"}} for i in range(129)]
    rejected(node.http("PUT", "/v1/txn", writes), 413, "129 > 128")
    node.put("/v1/txn", writes[:128])
    equal(len(node.get("/v1/kv/k/?keys")), 128)
    leader.kill()
    until("a read that needs the leader", lambda: node.http(
        "GET", "/v1/catalog/nodes?max_stale=1ms").status == 500)
    node.get("/v1/catalog/nodes?max_stale=1h")


@test("max_stale counts from the end of a former leader's lease")
def former_leader(binary, home):
    cluster = Cluster(binary, home, size=2)
    leader = cluster.leader()
    leader.put("/v1/kv/key", "value")
    cluster.others(leader)[0].kill()
    until("the leader steps down", lambda: not leader.get("/v1/status/leader"))
    leader.get("/v1/catalog/nodes?max_stale=5m")


def until_failed(node, via):
    """Gossip takes several seconds for this, which exceeds `max_stale=1s`."""
    until("gossip reports the failure", lambda: any(
        member["Addr"] == node.address and member["Status"] == MEMBER_FAILED
        for member in via.get("/v1/agent/members")))


@test("max_stale holds on a paused leader that has not heard of its successor")
def deposed_leader(binary, home):
    cluster = Cluster(binary, home,
                      config={"autopilot": {"cleanup_dead_servers": False}})
    leader = cluster.leader()
    leader.put("/v1/kv/key", "old")
    request = b"GET /v1/kv/key?raw&max_stale=1s HTTP/1.1\r\nHost: a\r\n\r\n"
    with leader.connect() as client:
        client.sendall(request)
        equal(read_answer(client), (200, b"old"))
        with paused(leader):
            successor = cluster.leader(cluster.others(leader))
            successor.put("/v1/kv/key", "new")
            until_failed(leader, successor)
            client.sendall(request)
        equal(read_answer(client), (200, b"new"))


def consistency(node):
    found = node.http("GET", "/v1/catalog/nodes?max_stale=1s")
    return found.headers["X-Consul-Effective-Consistency"]


@test("max_stale is not exceeded on a sole server that is applying a write")
def sole_server(binary, home):
    node = server(binary, home, "sole")
    node.put("/v1/kv/key", "value")
    with ThreadPoolExecutor(4) as pool:
        writes = [pool.submit(node.put, "/v1/kv/key", f"{i}" * 100_000)
                  for i in range(200)]
        while not writes[-1].done():
            equal(consistency(node), "stale")


@test("max_stale is not exceeded on a leader whose transfer has failed")
def failed_transfer(binary, home):
    cluster = Cluster(binary, home,
                      config={"autopilot": {"cleanup_dead_servers": False}})
    leader = cluster.leader()
    leader.put("/v1/kv/key", "value")
    target = cluster.others(leader)[0]
    target_id = target.get("/v1/agent/self")["Config"]["NodeID"]
    with paused(target):
        leader.http("POST", f"/v1/operator/raft/transfer-leader?id={target_id}")
        until_failed(target, leader)
        until("a stale read", lambda: consistency(leader) == "stale")


@test("failover targets, global usage, ?datacenter, the dc label and "
      "force-leave ?wan reach another datacenter")
def datacenters(binary, home):
    east = server(binary, home, "east")
    west = server(binary, home, "west", "-datacenter=dc2")
    east.flags.append(f"-retry-join-wan={west.address}")
    register(west, "n", {"Service": "web", "Port": 80})
    targets = [{"Peer": "far", "Datacenter": ""},
               {"Peer": "", "Datacenter": "${name.suffix}"}]
    query = {"Name": "to-", "Template": {"Type": "name_prefix_match"},
             "Service": {"Service": "web", "Failover": {"Targets": targets}}}
    path = "/v1/query/" + east.http("POST", "/v1/query", query).json()["ID"]
    query["Service"]["Failover"]["NearestN"] = 1
    rejected(east.http("PUT", path, query), 500, "Targets cannot be populated")
    east.restart()
    client = Node(binary, "-node=c", f"-retry-join={east.address}",
                  data_dir=home / "c").start()
    until("a route to dc2", lambda: b'"n"' in client.http(
        "GET", "/v1/catalog/nodes?datacenter=dc2").body)
    for node in east, client:
        equal(node.get(path)[0]["Service"]["Failover"],
              {"NearestN": 0, "Datacenters": None, "Targets": targets})
        equal(node.get("/v1/query/to-dc2/execute")["Datacenter"], "dc2")
        for name in "_to-dc2._tcp.query.consul", "web.service.dc2.dc.consul":
            equal(node.dns(name, "SRV").data("SRV"),
                  [(80, "n.node.dc2.consul.")])
        usage = node.get("/v1/operator/usage?global")["Usage"]
        equal({name: counts["BillableServiceInstances"]
               for name, counts in usage.items()}, {"dc1": 0, "dc2": 1})
    leave = "/v1/agent/force-leave/west.dc2"
    rejected(client.http("PUT", leave + "?wan"), 500, "Must be a server")
    rejected(east.http("PUT", leave), 500, "No node found")
    east.put(leave + "?wan")


@test("node names compare without regard to case")
def node_case(binary, home):
    node = server(binary, home, "s")
    register(node, "Host", None, Check={"Node": "HOST", "Name": "disk"})
    equal(len(node.get("/v1/health/node/host")), 1)
    for host in "abcdefgh":
        register(node, host, {"Service": "web"})
    node.http("POST", "/v1/query", {"Name": "q", "Service": {"Service": "web"}})
    for host in "abc":
        nearest = node.get(f"/v1/query/q/execute?near={host.upper()}")["Nodes"]
        equal(nearest[0]["Node"]["Node"], host)

    def join(name):
        client = Node(binary, f"-node={name}", f"-retry-join={node.address}",
                      data_dir=home / name).start()
        until(f"the node {name}", lambda: client.address in node.http(
            "GET", f"/v1/catalog/node/{name}").text)
        return client

    join("web").cli("leave").ok()
    until("the departure", lambda: node.get("/v1/catalog/node/web") is None)
    join("WEB")
    created = node.get("/v1/catalog/node/web")["Node"]["CreateIndex"]
    node.cli("force-leave", "-prune", "web").ok()
    join("later")  # the leader has handled the departure by then
    equal(node.get("/v1/catalog/node/web")["Node"]["CreateIndex"], created)


@test("DNS answers in the domain of the question, and knows named ports")
def dns_names(binary):
    node = Node(binary, "-node=s", "-alt-domain=alt.example").start()
    register(node, "n", {"Service": "web", "Ports": [
        {"Name": "http", "Port": 80, "Default": True},
        {"Name": "admin", "Port": 81}]})
    for domain in "consul.", "alt.example.":
        for labels, port in ("", 80), ("admin.port.dc1.dc.", 81):
            equal(node.dns(f"web.service.{labels}{domain}", "SRV").data("SRV"),
                  [(port, "n.node.dc1." + domain)])
        equal(node.dns(domain, "SOA").records,
              [(domain, "SOA", "ns." + domain)])
    for labels in "none.port", "east.peer", "dc9.dc", "dc1.dc.x":
        equal(node.dns(f"web.service.{labels}.consul", "SRV").code, NXDOMAIN)
    equal(node.dns("7.0.9.10.in-addr.arpa", "PTR").code, NXDOMAIN)
    equal(node.dns("7f000009.addr.consul", "AAAA").records, [])


@test("all lists of instances can merge the central configuration")
def central_config(binary):
    node = Node(binary).start()
    register(node, "n", {"Service": "side", "Kind": "connect-proxy", "Port": 1,
                         "Proxy": {"DestinationServiceName": "web"}})
    for route in ("catalog/service/side", "catalog/connect/web",
                  "catalog/node-services/n", "health/connect/web"):
        entry = {"Kind": "proxy-defaults", "Name": "global",
                 "Config": {"route": route}}
        contains(woken(node, f"/v1/{route}?merge-central-config",
                       lambda entry=entry: node.put("/v1/config", entry)).text,
                 route)


@test("the agent shows the newer fields of services and checks")
def agent_fields(binary):
    node = Node(binary).start()
    node.put("/v1/agent/service/register", {
        "Name": "web", "Port": 80, "Partition": "default",
        "Check": {"HTTP": "http://127.0.0.1:1/", "Interval": "1h",
                  "Timeout": "2s"},
        "Connect": {"SidecarService": {"Proxy": {
            "Mode": "direct", "Expose": {"Checks": True}}}}})
    equal(node.get("/v1/agent/service/web")["Datacenter"], "dc1")
    shown = node.get("/v1/agent/checks")["service:web"]
    equal([shown["Interval"], shown["Timeout"], shown["ExposedPort"]],
          ["1h0m0s", "2s", 21500])
    direct = "/v1/agent/services?filter=" + quote("Proxy.Mode == direct")
    equal(list(node.get(direct)), ["web-sidecar-proxy"])


@test("external checks and discovery chains have their newer fields")
def server_fields(binary):
    node = Node(binary).start()
    definition = {"GRPC": "127.0.0.9:1", "GRPCUseTLS": True,
                  "TLSServerName": "web", "Interval": "1s"}
    register(node, "n", None, Check={"Name": "c", "Definition": definition})
    stored, = node.get("/v1/health/node/n")
    equal((stored["Type"], stored["Definition"]), ("grpc", definition))
    node.put("/v1/config", {"Kind": "service-defaults", "Name": "web",
                            "Meta": {"team": "a"}})
    node.put("/v1/config", {"Kind": "service-resolver", "Name": "old",
                            "Redirect": {"Service": "web"}})
    path = "/v1/discovery-chain/"
    until("the CA", lambda: node.http("GET", path + "web").status == 200)
    chain = node.get(path + "web")["Chain"]
    equal((chain["Default"], chain["ServiceMeta"]), (True, {"team": "a"}))
    equal(node.get(path + "old")["Chain"].get("Default"), None)


@test("unsupported routes and fields are rejected with the reason")
def unsupported(binary, home):
    node = Node(binary).start()
    for path in "/v1/operator/utilization", "/v1/internal/ui/metrics-proxy/":
        rejected(node.http("GET", path), 501, path)
    rejected(node.http("GET", "/v1/health/service/web?sg=all"), 400, "Sameness")
    rejected(node.http("POST", "/v1/query", {
        "Service": {"SamenessGroup": "a"}}), 400, "Enterprise")
    rejected(node.http("PUT", "/v1/catalog/register", {
        "Check": {"Definition": {"SessionName": "a"}}}), 400, "SessionName")
    for field, reason in (("destination_peer", "DestinationPeer"),
                          ("destination_partition", "Enterprise")):
        upstream = {"destination_name": "db", "local_bind_port": 1, field: "*"}
        service = {"name": "web", "port": 80, "connect": {
            "sidecar_service": {"proxy": {"upstreams": [upstream]}}}}
        rejected(node.http("PUT", "/v1/agent/service/register", service),
                 400, reason)
        node.define("web", {"service": service, "data_dir": str(home),
                            "bind_addr": node.address})
        contains(run(binary, "validate", str(node.config_dir)).err, reason)
    upstream["destination_partition"] = "default"
    node.put("/v1/agent/service/register", service)


@test("changing the locality of a node requires node:write")
def locality_permission(binary):
    node = Node(binary, config=DENY).start()
    register(node, "db", {"Service": "web"})
    token = node.put("/v1/acl/token", headers=ROOT, body={
        "ServiceIdentities": [{"ServiceName": "web"}]}).json()["SecretID"]
    path = f"/v1/catalog/register?token={token}"
    body = {"Node": "db", "Address": "127.0.0.9", "Service": {"Service": "web"}}
    node.put(path, body)
    rejected(node.http("PUT", path, {**body, "Locality": {"Region": "west"}}),
             403, "node:write")


@test("invalid ACL requests get the error texts of current Consul")
def acl_error_texts(binary):
    node = Node(binary, config=DENY).start()
    lowercase = "has an invalid name. Only lowercase alphanumeric characters"
    for request, body, status, text in (
            ("POST logout", None, 403,
             "Permission denied: token wasn't created via login"),
            ("PUT token", {"ServiceIdentities": [{"ServiceName": "Web"}]},
             500, lowercase),
            ("PUT role", {"Name": "r", "NodeIdentities": [
                {"NodeName": "Db", "Datacenter": "dc1"}]}, 500, lowercase),
            ("PUT policy", {"Name": "a b"}, 500, "characters, a single '/',")):
        method, path = request.split()
        rejected(node.http(method, f"/v1/acl/{path}", body, ROOT), status, text)
    node.put("/v1/acl/policy", {"Name": "a" * 127 + "/"}, headers=ROOT)


@test("a keyring denial has status 403, and both the current and the old text")
def keyring_denial(binary):
    node = Node(binary, config=DENY).start()
    for method, body, access, old_text in (
            ("GET", None, "read", "Reading keyring denied by ACLs"),
            ("POST", {"Key": "A" * 22 + "=="}, "write",
             "Modifying keyring denied due to ACLs")):
        response = node.http(method, "/v1/operator/keyring", body)
        rejected(response, 403, f"lacks permission 'keyring:{access}'")
        contains(response.text, old_text)


if __name__ == "__main__":
    main()
