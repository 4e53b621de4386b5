#!/usr/bin/env python3
"""A page of the web UI shows what is true now, only while its token may see
it, and lets things be found."""

import signal

from browser import check_console
from cluster import Cluster
from node import Node, check, contains, equal, main, test, until
from ui_pages import (
    ROOT,
    in_transactions,
    look_at,
    register,
    secure_node,
    see,
    see_with,
    value_of,
)

KEY_LINE = "MIIEvQIBADANBgkqhkiG9w0BAQEFAASC"


def make_token(node, rules, **fields):
    policy = node.put("/v1/acl/policy", {
        "Name": f"p{len(node.get('/v1/acl/policies', headers=ROOT))}",
        "Rules": rules}, headers=ROOT).json()
    return policy, node.put("/v1/acl/token", {
        "Policies": [{"ID": policy["ID"]}], **fields}, headers=ROOT).json()


def rows(tab, table):
    return tab.js("return [...document.querySelectorAll(arguments[0])].map("
                  "row => [...row.children].map(cell => cell.innerText))",
                  f".of-{table} tbody tr:not(.details, .gap)")


def whole_page(tab):
    return tab.js("return document.documentElement.outerHTML + [...document"
                  ".querySelectorAll('input, textarea')].map(one => one.value)")


@test("a logout with unsaved input keeps the input, and no secret")
def logout(binary):
    node = secure_node(binary)
    _, token = make_token(node, 'acl = "write"')
    tab = see_with("root", node, f"dc1/access/tokens/{token['AccessorID']}",
                   "Clone")
    tab.click_text("Show")
    tab.until_text(token["SecretID"])
    tab.fill("input[name=Description]", "unsaved")
    tab.click(".account")
    tab.click_text("Log out")
    tab.until_text("Access denied")
    check(token["SecretID"] not in whole_page(tab), "the secret is there")
    check("Show" not in tab.text() and "Copy" not in tab.text(),
          "the secret can be revealed")
    equal(value_of(tab, "input[name=Description]"), "unsaved")
    tab.fill("input[name=Description]", "")
    check_console(tab)


@test("a value leaves the page with the token, or with its rule")
def revoked(binary):
    node = secure_node(binary)
    node.put("/v1/kv/secret", "hunter2", headers=ROOT)

    def delete(_, token):
        node.http("DELETE", f"/v1/acl/token/{token['AccessorID']}",
                  headers=ROOT).ok()

    def restrict(policy, _):
        node.put(f"/v1/acl/policy/{policy['ID']}", policy | {"Rules": ""},
                 headers=ROOT)

    for page in "kv/secret", "kv/?find=hunter", "kv/secret?history":
        for revoke in delete, restrict:
            policy, token = make_token(
                node, 'key_prefix "" { policy = "read" }')
            tab = see_with(token["SecretID"], node, f"dc1/{page}", "hunter2")
            tab.until_has("main[aria-busy=false]")
            revoke(policy, token)
            until(f"{page} forgets the value",
                  lambda tab=tab: "hunter2" not in tab.text(), 8)
            check("Download" not in tab.text(), "it can be downloaded")


@test("a value leaves the page when the token expires")
def expired(binary):
    node = secure_node(binary)
    node.put("/v1/kv/secret", "hunter2", headers=ROOT)
    _, token = make_token(node, 'key "secret" { policy = "read" }',
                          ExpirationTTL="1m")
    tab = see_with(token["SecretID"], node, "dc1/kv/secret", "hunter2")
    tab.until_text("ACL token not found", seconds=75)
    check("hunter2" not in whole_page(tab), "the value is there")


@test("search excerpts show no part of a private key")
def excerpts(binary):
    node = Node(binary).start()
    node.put("/v1/kv/tls", f"-----BEGIN PRIVATE KEY-----\n{KEY_LINE}\n"
             "-----END PRIVATE KEY-----\nafterwards")
    for text, place in ("BADAN", "in a private key"), ("after", "afterwards"):
        tab = see(node, f"dc1/kv/?find={text}", place)
        check(KEY_LINE[-6:] not in tab.text(), tab.text())
    contains(tab.text(".live"), "as of")


@test("the tables of the cluster page agree, in an outage and after it")
def cluster_page(binary, home):
    three = Cluster(binary, home, config={"ui": True})
    node = three.leader()
    tab = see(node, "dc1/cluster", "Raft state")

    def states(table):
        return sorted(row[1].split()[-1] for row in rows(tab, table))

    for other in three.others(node):
        other.send(signal.SIGSTOP)
    until("two are missing", lambda: states("servers").count("alive") == 1, 60)
    until("the tables agree", lambda: states("members") == states("servers"), 1)
    look_at(tab, "silent-servers")
    for other in three.others(node):
        other.send(signal.SIGCONT)
    until("all are back", lambda: states("members") == ["alive"] * 3, 60)
    Node(binary, "-server", "-node=s3", f"-retry-join={node.address}",
         data_dir=home / "s3").start()
    until("the new server votes", lambda: states("raft")
          == ["follower"] * 3 + ["leader"], 60)


@test("a page that cannot be refreshed shows its age")
def agent_down(binary):
    node = Node(binary).start()
    tab = see(node, "dc1/services", "consul")
    tab.until_text("live", ".live")
    node.kill()
    tab.until_text("It shows the state of")
    equal(tab.text(".live"), "retrying")


@test("a token's page and the test of its permissions follow other clients")
def permissions(binary):
    node = secure_node(binary)
    policy, token = make_token(node, 'key "a" { policy = "read" }')
    tab = see_with("root", node, f"dc1/access/tokens/{token['AccessorID']}",
                   policy["Name"])
    tab.fill("input[name=Segment]", "a")
    tab.click_text("Test")
    tab.until_text("allow read key a")
    node.put(f"/v1/acl/token/{token['AccessorID']}", {"Description": "bare"},
             headers=ROOT)
    tab.until_text("deny read key a")
    tab.until_text("Policies and identities\nnone")
    check(not tab.has("input[name=Policies]:checked"), "the policy is ticked")


@test("the locks tab follows a lock from one holder to the next")
def locks(binary):
    node = Node(binary).start()
    node.until_check("serfHealth", "passing")
    sessions = {name: node.put("/v1/session/create", {"Name": name})
                .json()["ID"] for name in ("first", "second")}
    node.put(f"/v1/kv/job?acquire={sessions['first']}")
    tab = see(node, "dc1/coordination/locks", "first")
    node.put(f"/v1/kv/job?release={sessions['first']}")
    node.put(f"/v1/kv/job?acquire={sessions['second']}")
    until("one row with the new holder", lambda: [
        row[:2] for row in rows(tab, "locks")] == [["job", "second"]])


@test("a service with only warnings is a problem on the overview")
def only_warnings(binary):
    node = Node(binary).start()
    register(node, "a", "web", "warning")
    register(node, "b", "web", "passing")
    tab = see(node, "dc1/overview", "doctor ran")
    before = tab.text(".verdict")
    register(node, "b", "web", "warning")
    tab.until_text("web has no passing instance (2 of 2 with warnings)")
    check(tab.text(".verdict") != before, "the verdict ignores the service")


@test("a lookup names its datacenter, in any case, and goes back with its name")
def datacenters(binary):
    far = Node(binary, "-datacenter=dc2").start()
    node = Node(binary, f"-retry-join-wan={far.address}").start()
    until("both", lambda: len(node.get("/v1/catalog/datacenters")) == 2)
    register(node, "here", "web")
    register(far, "there", "web")
    for page, name, datacenter, host in (
            ("dc1", "web.service.DC1.consul", "dc1", "here"),
            ("dc1", "web.service.dc2.consul", "dc2", "there"),
            ("dc2", "web.service.consul", "dc1", "here"),
            ("DC2", "web", "dc2", "there")):
        tab = see(node, f"{page}/lookup?ask={name}",
                  f"Datacenter\n{datacenter}")
        equal([(row[2], row[4]) for row in rows(tab, "instances")],
              [("✓ yes", host)], name)
        check(tab.has(f"td a[href='/ui/{datacenter}/nodes/{host}']"), "no link")
    see(node, "dc1/lookup?ask=web.service.dc3.consul", "no server in “dc3”")
    tab.fill("input[name=ask]", "consul")
    tab.click_text("Look up", "button")
    tab.until_text("Service\nconsul")
    tab.back()
    tab.until_text("no server in “dc3”")
    equal(value_of(tab, "input[name=ask]"), "web.service.dc3.consul")


@test("instances are in DNS whatever the size of the answer or their spelling")
def in_dns(binary):
    node = Node(binary).start()
    register(node, "host", "six", Address="2001:DB8:0:0::0001", Port=80)
    in_transactions(node, [{"Service": {
        "Verb": "set", "Node": "host", "Service": {
            "ID": f"many-{n}", "Service": "many", "Port": 1 + n}}}
        for n in range(1100)])
    for name, count in ("six", 1), ("many", 1100):
        tab = see(node, f"dc1/lookup?ask={name}", "Reason")
        equal([row[2] for row in rows(tab, "instances")], ["✓ yes"] * count)
    contains(tab.text(), "A DNS response holds only")


@test("eight open pages all stay live, and leave connections for a write")
def many_pages(binary):
    node = Node(binary).start()
    register(node, "host", "web")
    tab = see(node, "dc1/services/web", "1 instance")
    windows = [tab.call("GET", "/window")]
    for _ in range(7):
        windows.append(tab.call("POST", "/window/new",
                                {"type": "window"})["handle"])
        tab.call("POST", "/window", {"handle": windows[-1]})
        tab.open(f"http://{node.address}:8500/ui/dc1/services/web")
        tab.until_text("1 instance")
    until("only one page blocks", lambda: sum(
        client["Waiting"] for client in node.get(
            "/v1/operator/watchers?service=web")[0]["Report"] or []) in (1, 2))
    tab.click_text("Start maintenance …")
    tab.click_text("Start maintenance")
    for window in reversed(windows):
        tab.call("POST", "/window", {"handle": window})
        tab.until_text("1 in maintenance")
        if window != windows[0]:
            tab.call("DELETE", "/window")


@test("names that differ at their end can be told apart on a phone")
def narrow_names(binary):
    node = Node(binary).start()
    for name in "prod-worker-01", "prod-worker-02":
        register(node, name, f"{name}-payments-service")
    for page in "nodes", "services", "services/prod-worker-01-payments-service":
        tab = see(node, f"dc1/{page}", "prod-worker-01")
        tab.resize(390, 800)
        tab.keep_picture(f"narrow-{page[:9].strip('/')}")
        equal(tab.js("""
          return [...document.querySelectorAll('tbody a')].filter(link =>
            link.innerText.startsWith('prod')
            && link.getBoundingClientRect().right
              > link.closest('td, th').getBoundingClientRect().right)
            .map(link => link.innerText)"""), [], f"names cut off in {page}")


@test("/ on the start page searches instances, nodes, addresses and metadata")
def search(binary):
    node = Node(binary).start()
    register(node, "other-host", "other")
    node.put("/v1/catalog/register", {
        "Node": "host-7", "Address": "10.1.2.3", "NodeMeta": {"rack": "r3"},
        "Service": {"Service": "web", "ID": "blue-42", "Port": 8080,
                    "Meta": {"version": "2"}}})
    tab = see(node, "dc1/overview", "Servers")
    tab.press("/")
    tab.press(*"blue-42")

    def names(table):
        return [row[0].strip() for row in rows(tab, table)]

    until("the instance's service", lambda: names("services") == ["web"])
    for text in "blue-42", "host-7", "10.1.2.3:8080", "rack=r3", "version=2":
        for page, found in ("services", "web"), ("nodes", "host-7"):
            see(node, f"dc1/{page}?q={text}", found)
            equal(names(page), [found], text)
        see(node, f"dc1/services/web?q={text}", "blue-42")


@test("the intention matrix and the tag menu say where they stop")
def limits(binary):
    node = Node(binary).start()
    for number in range(20):
        node.put(f"/v1/connect/intentions/exact?source=s{number:02}"
                 "&destination=db", {"Action": "allow"})
    tab = see(node, "dc1/access/intentions", "shows 16 of 20 sources")
    tab.fill(".filter", "s19")
    tab.until_text("s19", "table.matrix")
    register(node, "host", "web", Tags=[f"t{n}" for n in range(201)])
    see(node, "dc1/services", "the 200 most common tags")


@test("the servers' own service offers no action")
def consul_service(binary):
    node = Node(binary).start()
    tab = see(node, "dc1/services/consul", "Returned by DNS")
    tab.until_has("main[aria-busy=false]")
    for action in "maintenance", "Weights …", "Deregister":
        check(action not in tab.text(".details"), f"{action} is offered")


if __name__ == "__main__":
    main()
