#!/usr/bin/env python3
"""Blocking queries report their true index, and wake as in Consul."""

import concurrent.futures
import itertools
import time

from node import Node, check, equal, main, test, until

PATHS = ("/v1/catalog/node/mine", "/v1/catalog/node-services/mine",
         "/v1/health/node/mine", "/v1/catalog/services",
         "/v1/health/state/warning")


def register(server, name, port, status="passing"):
    server.put("/v1/catalog/register", {
        "Node": name, "Address": "127.0.0.9",
        "Service": {"Service": "web", "Port": port, "Tags": [status]},
        "Check": {"Name": "c", "Status": status, "Output": str(port)}})


def index_of(node, path, index=0, wait="300ms"):
    return node.http("GET", f"{path}?index={index}&wait={wait}").ok().index


def count_waiting(server):
    gauges = server.get("/v1/agent/metrics")["Gauges"]
    return sum(gauge["Value"] for gauge in gauges
               if gauge["Name"].endswith("rpc.queries_blocking"))


def start(binary, home, config=None, agent_binary=None):
    server = Node(binary, "-server", "-bootstrap", "-node=s", config=config,
                  data_dir=home / "s").start()
    agent = Node(agent_binary or binary, "-node=a",
                 f"-retry-join={server.address}", config=config,
                 data_dir=home / "a").start()
    until("the token exists",
          lambda: server.http("GET", "/v1/catalog/nodes").status == 200)
    for name in "sa":
        until("a member", lambda n=name: server.get(f"/v1/health/node/{n}"))
    register(server, "mine", 1)
    return server, agent


@test("a query waits through an earlier change of another node")
def other_node(binary, home):
    server, agent = start(binary, home)
    register(server, "other", 1)
    indexes = {path: index_of(server, path) for path in PATHS}
    register(server, "other", 2)
    for node in server, agent:
        for path, index in indexes.items():
            began = time.monotonic()
            equal(index_of(node, path, index), index_of(server, path), path)
            is_trigger = path == "/v1/catalog/services"
            check(is_trigger or time.monotonic() - began > 0.25,
                  f"{path} did not wait")
    register(server, "mine", 2, "warning")
    for path, index in indexes.items():
        check(index_of(agent, path, index, "5m") > index, path)


@test("a discovery chain waits through the entries of other services")
def chain(binary):
    def resolve(name, timeout):
        server.put("/v1/config", {"Kind": "service-resolver", "Name": name,
                                  "ConnectTimeout": timeout})

    server = Node(binary).start()
    path = "/v1/discovery-chain/web"
    server.get("/v1/agent/connect/ca/leaf/web")  # the chain names the CA
    resolve("web", "1s")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        watcher = pool.submit(server.http, "GET",
                              f"{path}?index={index_of(server, path)}")
        until("the query waits", lambda: count_waiting(server))
        for name in "api", "db", "web":
            resolve(name, "77s")
        check("1m17s" in watcher.result().text, "the wait ended too early")


@test("clients that share a wait never get an index below their own")
def shared(binary, home):
    server, agent = start(binary, home)
    indexes = []
    for port in range(1, 5):
        register(server, "other", port)
        indexes.append(index_of(server, PATHS[0]))
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        results = list(pool.map(
            lambda index, wait: index_of(agent, PATHS[0], index, wait),
            indexes, ("2s", "1s", "1s", "500ms")))
    for sent, received in zip(indexes, results, strict=True):
        check(received >= sent, f"index {sent} became {received}")


@test("a cached query never gets an index below its own")
def cached(binary, home):
    server, agent = start(binary, home)
    path = "/v1/catalog/services"
    agent.get(f"{path}?cached")
    register(server, "mine", 2)
    index = index_of(server, path)
    response = agent.http("GET", f"{path}?cached&index={index}&wait=2s").ok()
    check(response.index >= index, f"index {index} became {response.index}")


def check_triggers(nodes, paths, write, delay=0.9):
    """A write that leaves the results as they are ends the queries, but not
    before the delay."""
    def wait(node, path, first):
        began = time.monotonic()
        response = node.http("GET", f"{path}&index={first.index}").ok()
        check(time.monotonic() - began > delay, f"{path} returned at once")
        check(response.index > first.index, f"{path} repeated its index")
        equal(response.body, first.body, path)

    others = count_waiting(nodes[0])
    queries = [(node, path, node.http("GET", path).ok())
               for node in nodes for path in paths]
    with concurrent.futures.ThreadPoolExecutor(len(queries)) as pool:
        waits = [pool.submit(wait, *query) for query in queries]
        until("all queries wait",
              lambda: count_waiting(nodes[0]) >= others + len(queries))
        write()
        for query in waits:
            query.result()


@test("the list of services is a trigger for every change of an instance")
def service_list(binary, home):
    server, agent = nodes = start(binary, home)
    path = "/v1/catalog/services"
    for write in (lambda: register(server, "other", 1),
                  lambda: register(server, "other", 2),
                  lambda: server.put("/v1/catalog/deregister",
                                     {"Node": "other"})):
        check_triggers(nodes, [f"{path}?stale", f"{path}?filter=Node==mine"],
                       write, delay=0)
    for port, query in enumerate(("?stale", "?cached"), 2):
        index = agent.http("GET", path + query).ok().index
        register(server, "mine", port)
        check(agent.http("GET", f"{path}{query}&index={index}").index > index,
              "a change between two requests was missed")


@test("the list of services combines the changes of a second")
def service_list_pacing(binary, home):
    server, _ = nodes = start(binary, home)
    path = "/v1/catalog/services"
    ports = itertools.count(2)
    for node in nodes:
        index = node.http("GET", path).ok().index
        began = time.monotonic()
        for _ in range(3):
            register(server, "other", next(ports))
            index = node.http("GET", f"{path}?index={index}").ok().index
        check(time.monotonic() - began > 1.9, "three responses within 2 s")


@test("a query is a trigger for the records that it does not select")
def selected(binary, home):
    server, agent = nodes = start(binary, home)
    check_triggers(nodes, ("/v1/health/service/web?tag=warning",
                           "/v1/health/service/web?passing",
                           "/v1/health/service/web?filter=Node.Node==mine",
                           "/v1/catalog/service/web?filter=Node==mine"),
                   lambda: register(server, "other", 1, "critical"))
    path = "/v1/health/service/web?cached&tag=warning"
    index = agent.http("GET", path).ok().index
    with concurrent.futures.ThreadPoolExecutor() as pool:
        watcher = pool.submit(agent.http, "GET", f"{path}&index={index}")
        concurrent.futures.wait([watcher], 0.3)
        register(server, "other", 2)
        check(watcher.result().index > index, "the cached index stayed")


@test("records that a restore into new servers has lost get another index")
def restored(binary):
    def advance(server, count):
        for port in range(1, count):
            register(server, "other", port)
            server.put("/v1/kv/other", str(port))

    old = Node(binary).start()
    backup = old.http("GET", "/v1/snapshot").ok().body
    advance(old, 20)
    old.put("/v1/kv/lost", "1")
    register(old, "mine", 1, "warning")
    indexes = {path: index_of(old, path) for path in ("/v1/kv/lost", *PATHS)}
    new = Node(binary).start()
    new.http("PUT", "/v1/snapshot", backup).ok()
    advance(new, 40)
    for path, index in indexes.items():
        check(new.http("GET", f"{path}?index={index}").index > index, path)


def check_wakes(nodes, paths, unrelated, related):
    """The queries wait through the first write, and return after the second."""
    queries = [(node, path, node.http("GET", path).ok().index)
               for node in nodes for path in paths]
    others = count_waiting(nodes[0])
    with concurrent.futures.ThreadPoolExecutor(len(queries)) as pool:
        waits = {pool.submit(node.http, "GET", f"{path}&index={index}"): path
                 for node, path, index in queries}
        until("all queries wait",
              lambda: count_waiting(nodes[0]) >= others + len(queries))
        unrelated()
        early, _ = concurrent.futures.wait(waits, 0.5)
        related()
        equal([waits[wait] for wait in early], [], "early responses")
        for wait, path in waits.items():
            equal(wait.result().ok().json(), nodes[0].get(path), path)


@test("the catalog waits through checks")
def health_changes(binary, home):
    server, _ = nodes = start(binary, home)
    check_wakes(
        nodes, ["/v1/catalog/service/web?stale",
                "/v1/catalog/service/web?near=_zone"],
        lambda: server.put("/v1/catalog/register", {
            "Node": "mine", "SkipNodeUpdate": True,
            "Check": {"Name": "c", "Status": "passing", "Output": "new"}}),
        lambda: register(server, "other", 1, "critical"))


@test("a query for proxies waits through the gateways of other services")
def gateways(binary, home):
    server, _ = nodes = start(binary, home)

    def link(service):
        server.put("/v1/config", {"Kind": "terminating-gateway", "Name": "exit",
                                  "Services": [{"Name": service}]})

    server.put("/v1/catalog/register", {
        "Node": "mine", "SkipNodeUpdate": True, "Service": {
            "Kind": "terminating-gateway", "Service": "exit", "Port": 1}})
    link("api")
    check_wakes(nodes, [f"/v1/{kind}/connect/web?stale"
                        for kind in ("catalog", "health")],
                lambda: link("db"), lambda: link("web"))


@test("a change that the token cannot see is only a trigger")
def hidden(binary, home):
    root = "11111111-2222-4333-8444-555555555555"
    server, _ = nodes = start(binary, home, {"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": root, "default": root}}})
    policy = server.put("/v1/acl/policy", {"Name": "mine", "Rules": "\n".join(
        f'{resource} {{ policy = "read" }}' for resource in (
            'node "mine"', 'service "web"', 'key "app/mine"'))}).json()["ID"]

    def create_token(*policies):
        return server.put("/v1/acl/token", {
            "Policies": [{"ID": link} for link in policies]}).json()["SecretID"]

    def write(name):
        register(server, name, 2, "warning")
        server.put(f"/v1/kv/app/{name}", "new")

    server.put("/v1/kv/app/mine", "old")
    token = create_token(policy)
    # The first hidden record adds a header to the response.
    write("first")
    check_triggers(nodes, [f"/v1/{path}&token={token}" for path in (
        "health/service/web?stale", "health/state/any?stale",
        "kv/app/?recurse")], lambda: write("other"))
    check_wakes(nodes, [f"/v1/acl/tokens?policy={policy}"], create_token,
                lambda: create_token(policy))


def check_permissions(binary, home, agent_binary):
    root = "11111111-2222-4333-8444-555555555555"
    server, _ = nodes = start(binary, home, {"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": root, "default": root}}}, agent_binary)
    server.put("/v1/kv/app/mine", "1")
    policy = server.put("/v1/acl/policy", {"Name": "p"}).json()["ID"]
    token = server.put("/v1/acl/token",
                       {"Policies": [{"ID": policy}]}).json()["SecretID"]
    paths = ("health/service/web?stale", "health/service/web?cached",
             "catalog/services?stale", "kv/app/?recurse")
    queries = [(node, f"/v1/{path}&token={token}")
               for node in nodes for path in paths]
    unedited = index_of(server, "/v1/health/service/web")
    equal(server.http("GET", queries[0][1]).index, unedited, "a new token")

    def wait(node, path, first):
        return node.http("GET", f"{path}&index={first.index}")

    rules = "\n".join(f'{kind}_prefix "" {{ policy = "read" }}'
                      for kind in ("node", "service", "key"))
    for method, body in (("PUT", {"Name": "p", "Rules": rules}),
                         ("DELETE", None)):
        firsts = [(node, path, node.http("GET", path))
                  for node, path in queries]
        with concurrent.futures.ThreadPoolExecutor(len(queries)) as pool:
            waits = [pool.submit(wait, *query) for query in firsts]
            until("all wait", lambda: count_waiting(server) >= len(queries))
            server.http(method, f"/v1/acl/policy/{policy}", body).ok()
        for (node, path, first), ended in zip(firsts, waits, strict=True):
            for response in ended.result(), wait(node, path, first):
                check(response.index > first.index, f"the index of {path}")
                check(response.body != first.body, f"the body of {path}")
    equal(index_of(server, "/v1/health/service/web"), unedited, "other tokens")


@test("new permissions end a wait, with a new index for that token only")
def permissions(binary, home):
    check_permissions(binary, home, binary)


@test("new permissions end a wait through an agent of a release", extended=True)
def permissions_of_release(binary, home, released):
    check_permissions(binary, home, released)


if __name__ == "__main__":
    main()
