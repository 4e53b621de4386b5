#!/usr/bin/env python3
"""An operator acts on any node from any agent, and sees who waits for what."""

from cluster import Cluster, certificates
from node import Node, contains, equal, main, read_answer, test, until

DENY = {"acl": {"enabled": True, "default_policy": "deny",
                "tokens": {"initial_management": "root", "agent": "root"}}}


def order(via, verb, query, token="root"):
    return via.http("PUT", f"/v1/operator/node/{verb}?{query}&token={token}")


def client_of(binary, home, server, name, config=None):
    node = Node(binary, f"-node={name}", f"-retry-join={server.address}",
                config=config, data_dir=home / name).start()
    until("it is a member", lambda: server.get(
        f"/v1/health/node/{name}?token=root"))
    until("it knows a server",
          lambda: node.http("GET", "/v1/catalog/nodes").status == 200)
    return node


def instances(node, query=""):
    return node.get(f"/v1/health/service/web?token=root&{query}")


@test("orders reach another client agent over TLS, as far as their token "
      "allows, and the journal says who gave them")
def with_agent(binary, home):
    files = certificates(binary, home / "tls")
    server = Cluster(binary, home, config={**DENY, **files["server"]}).leader()
    here, there = (client_of(binary, home, server, name,
                             {**DENY, **files["client"]})
                   for name in ("here", "there"))
    owner, colleague, other = (server.put("/v1/acl/token?token=root", {
        "ServiceIdentities": [{"ServiceName": name}]}).json()
        for name in ("web", "web", "db"))

    def last_author():
        return here.get("/v1/changes?service=web&last=1&token=root")[0]["By"]

    there.put(f"/v1/agent/service/register?token={owner['SecretID']}",
              {"Name": "web", "ID": "web/1"})
    equal(last_author(), {"AccessorID": owner["AccessorID"], "Node": "there",
                          "Address": "127.0.0.1"})
    which = "node=there&service-id=web/1"
    for verb in "deregister", "maintenance", "weights":
        equal(order(here, verb, f"{which}&enable=1&if-passing=1&if-warning=1",
                    other["SecretID"]).status, 403, verb)
    secret = colleague["SecretID"]
    equal(order(here, "maintenance", "node=there&enable=1", secret).status, 403)
    for whom, token in (which, secret), ("node=there", "root"):
        order(here, "maintenance", f"{whom}&enable=1&reason=a%26b", token).ok()
        equal(instances(here, "passing"), [])
        equal([one["Notes"] for one in there.get(
            "/v1/agent/checks?token=root").values()], ["a&b"])
        order(here, "maintenance", f"{whom}&enable=false", token).ok()
        equal(len(instances(here, "passing")), 1)
    order(here, "weights", f"{which}&if-passing=7&if-warning=0", secret).ok()
    equal(last_author(), {"AccessorID": colleague["AccessorID"], "Node": "here",
                          "Address": "127.0.0.1"})
    equal(instances(here)[0]["Service"]["Weights"]["Passing"], 7)
    there.restart()
    until("the weights are kept", lambda: there.http(
        "GET", "/v1/agent/services?token=root").text.count('"Passing":7'))
    until("it obeys again",
          lambda: order(here, "deregister", which, secret).status == 200, 40)
    equal(instances(here), [])
    equal(here.get("/v1/event/list?token=root"), [], "events that users see")
    equal(order(here, "deregister", "node=s0").status, 409, "a server")
    order(here, "deregister", "node=there").ok()
    equal(there.wait(), 0, "the agent has left")


@test("what has no agent is changed in the catalogue, in any datacenter")
def without_agent(binary):
    far = Node(binary, "-datacenter=dc2").start()
    node = Node(binary, f"-retry-join-wan={far.address}").start()
    until("both", lambda: len(node.get("/v1/catalog/datacenters")) == 2)
    far.put("/v1/catalog/register", {
        "Node": "old", "Address": "10.0.0.1", "Service": {"Service": "web"}})
    which = "dc=dc2&node=old&service-id=web"
    for whom in which, "dc=dc2&node=old":
        for enable, passing in ("true", 0), ("false", 1):
            order(node, "maintenance", f"{whom}&enable={enable}").ok()
            equal(len(instances(far, "passing")), passing)
    order(node, "weights", f"{which}&if-passing=3&if-warning=2").ok()
    equal(instances(far)[0]["Service"]["Weights"], {"Passing": 3, "Warning": 2})
    contains(order(node, "weights", f"{which}&if-passing=0&if-warning=2").text,
             "Passing must be greater than 0")
    equal(order(node, "deregister", "dc=dc2&node=old&service-id=").status, 400)
    order(node, "deregister", which).ok()
    equal(order(node, "deregister", which).status, 404)
    order(node, "deregister", "dc=dc2&node=old").ok()
    equal(far.get("/v1/catalog/node/old"), None)


@test("an agent may refuse orders, and one that is down can only be removed")
def refused(binary, home):
    server = Node(binary).start()
    node = client_of(binary, home, server, "shy", {
        "http_config": {"block_endpoints": ["/v1/operator/node/"]}})
    contains(order(server, "deregister", "node=shy").text, "blocked")
    node.kill()
    server.until_check("serfHealth", "critical", 60)
    contains(order(server, "maintenance", "node=shy&enable=1").text, "is down")
    order(server, "deregister", "node=shy").ok()
    until("it is gone", lambda: server.get("/v1/catalog/node/shy") is None)


@test("those who wait for a key are listed, and who does not come back falls "
      "behind")
def watchers(binary, home):
    server = Node(binary, config=DENY).start()
    node = client_of(binary, home, server, "app", DENY)
    server.put("/v1/kv/app/x?token=root", "1")
    index = server.http("GET", "/v1/kv/app/x?token=root").index

    def listed(query="key=app/x"):
        servers = node.get(f"/v1/operator/watchers?{query}&token=root")
        return [(one["Node"], one["Client"], one["Path"], one["Waiting"],
                 one["UpToDate"]) for each in servers for one in each["Report"]]

    with node.connect() as client:
        client.sendall(f"GET /v1/kv/app/?recurse&index={index}&client=shop"
                       "&token=root HTTP/1.1\r\nHost: a\r\n\r\n".encode())
        who = "app", "shop", "/v1/kv/app/"
        equal(until("it waits", listed), [(*who, 1, True)])
        equal(listed("key=other") + listed("service=app/x"), [])
        server.put("/v1/kv/app/x?token=root", "2")
        read_answer(client)
        equal(listed(), [(*who, 0, True)])
        server.put("/v1/kv/app/x?token=root", "3")
        equal(listed(), [(*who, 0, False)])
    equal(node.http("GET", "/v1/operator/watchers?key=app/x").status, 403)


if __name__ == "__main__":
    main()
