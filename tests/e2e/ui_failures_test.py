#!/usr/bin/env python3
"""The overview and `doctor` name what failures have in common."""

from node import Node, check, contains, equal, main, test, until
from ui_pages import look_at, see, see_with

ROOT = {"headers": {"X-Consul-Token": "root"}}
DENY = {"acl": {"enabled": True, "default_policy": "deny", "tokens": {
    "initial_management": "root", "agent": "root", "dns": "root"}}}
CAUSE = 'column "discount" does not exist'
OUTPUT = ("HTTP GET http://10.0.0.1/health: 503 Service Unavailable Output:\n"
          + "  at shop.db.Pool.query(Pool.java:120)\n" * 20 + CAUSE)


def put_host(node, number, **more):
    node.put("/v1/catalog/register", {
        "Node": f"host-{number:02}", "Address": f"10.0.0.{number + 1}",
        "NodeMeta": {"zone": f"eu-{'abc'[number % 3]}", "os": "linux"},
        **more}, **ROOT)


def deploy(node, number, service, version, output=""):
    put_host(node, number,
             Service={"Service": service, "Tags": ["http", version]},
             Check={"Name": service, "ServiceID": service, "Output": output,
                    "Status": "critical" if output else "passing"})


def start_fleet(binary):
    node = Node(binary, "-node=one", config=DENY).start()
    for number in range(12):
        for service in "cart", "checkout", "search":
            deploy(node, number, service, "v1")
    return node


def findings(node):
    return [finding for finding in node.get("/v1/agent/doctor", **ROOT)
            if finding["Check"] in {"services", "nodes"}]


@test("a lost zone is one problem that names the zone")
def lost_zone(binary):
    node = start_fleet(binary)
    equal(findings(node), [])
    for number in range(1, 12, 3):
        put_host(node, number, Check={
            "Name": "ping", "Status": "critical", "Output": "no route"})
    [finding] = findings(node)
    contains(finding["What"], "4 of 4 nodes with zone=eu-b are failing")
    tab = see_with("root", node, "", finding["What"])
    tab.until_text("doctor ran at")
    equal(tab.text(".problems").count("failing"), 1)
    look_at(tab, "lost-zone")


@test("doctor names a drained service, and services that ACLs hide")
def drained_and_hidden(binary):
    node = Node(binary, config=DENY).start()
    node.put("/v1/agent/service/register", {"Name": "web"}, **ROOT)
    node.put("/v1/agent/service/maintenance/web?enable=true", **ROOT)
    until("the finding", lambda: "maintenance: web." in str(findings(node)))
    node.put("/v1/acl/policy",
             {"Name": "operator", "Rules": 'operator = "read"'}, **ROOT)
    token = node.put("/v1/acl/token", {"Policies": [{"Name": "operator"}]},
                     **ROOT).json()["SecretID"]
    contains(str(node.get(f"/v1/agent/doctor?token={token}")), "some services")


@test("a bad deploy shows the version, the cause and the preceding change")
def bad_deploy(binary):
    node = start_fleet(binary)
    node.put("/v1/kv/config/cart/limit", "secret", **ROOT)
    deploy(node, 0, "cart", "v1", "timeout")
    for number in range(1, 12):
        deploy(node, number, "checkout", "v2", OUTPUT)
    worst, other = findings(node)
    equal(worst["Level"], "error")
    contains(worst["What"], "checkout has 1 of 12 instances healthy")
    contains(other["Advice"], "key config/cart/limit was created")
    tab = see_with("root", node, "", "2 of 4 services healthy, 2 degraded")
    for text in "with tag v2", "tag v1 -> tag v2", CAUSE:
        contains(worst["What"] + worst["Advice"], text)
        tab.until_text(text, ".problem")
    look_at(tab, "bad-deploy")
    see(node, "dc1/services/checkout", CAUSE).until_text("v2", "tbody tr")
    look_at(tab, "bad-deploy-instances")

    equal(node.get("/v1/internal/ui/failures")["Groups"], [])
    token = node.put("/v1/acl/token", {
        "ServiceIdentities": [{"ServiceName": "cart"}]},
        **ROOT).json()["SecretID"]
    report = str(node.get(f"/v1/internal/ui/failures?token={token}"))
    check("timeout" in report and "config/cart" not in report, report)


@test("private keys are hidden, and survive the saving of their entry")
def private_keys(binary):
    node = Node(binary).start()
    key = "-----BEGIN EC PRIVATE KEY-----\n{}\n-----END EC PRIVATE KEY-----\n"
    for body in "MHcCAQold", "MHcCAQnew":
        node.put("/v1/kv/tls", key.format(body))
    config = {"key": key.format("MHcCAQentry")}
    node.put("/v1/config", {"Kind": "proxy-defaults", "Name": "global",
                            "Config": config})
    for page, text in (("changes", "tls"), ("kv/tls?history&key", "tls"),
                       ("kv/tls", "[hidden ")):
        tab = see(node, f"dc1/{page}", text)
        check("MHcCAQ" not in tab.text("main"), f"{page} shows the key")
    tab.click_text("Show private keys")
    tab.until_text("MHcCAQnew")
    see(node, "dc1/config/proxy-defaults/global", "Edit as text")
    tab.click_text("Edit as text")
    tab.until_has("textarea")
    text = tab.js("return document.querySelector('textarea').value")
    check("[hidden " in text and "MHcCAQ" not in text, text)
    tab.click_text("Save")
    tab.until_text("Saved.", "body")
    equal(node.get("/v1/config/proxy-defaults/global")["Config"], config)


if __name__ == "__main__":
    main()
