#!/usr/bin/env python3
"""The web UI names the token's holder, and offers only what the token can do.
"""

import json

from enrolled import Host
from node import Node, contains, equal, main, test, until
from ui_pages import look_at, see_with

ORDERS = {"Start maintenance …", "Deregister …"}
KEY = {"Edit", "Replace with file …", "Delete …", "Revert …"}
FOLDER = {"New key …", "Import …"}
RECORD = {"Save", "Clone", "Delete …"}
# The page, a text to wait for, its actions, and those that the team may use.
PAGES = [
    ("kv/", "probe", FOLDER | {"Delete all …"}, FOLDER),
    ("kv/web/a", "Change history", KEY, KEY),
    ("kv/db/", "lock", FOLDER | {"Delete all …"}, set()),
    ("kv/db/lock", "Change history", KEY | {"Release the lock …"}, set()),
    ("nodes/h", "Node checks", ORDERS, set()),
    ("nodes/s1", "holder", {"Start maintenance …", "Destroy …"}, set()),
    ("services/web", "10.0.0.1", *[ORDERS | {"Weights …"}] * 2),
    ("coordination", "holder", {"Destroy …"}, set()),
    ("coordination/locks", "db/lock", {"Release …"}, set()),
    ("coordination/events", "No events", {"Fire"}, set()),
    ("peers", "No peers", {"Generate token …", "Establish peering …"}, set()),
    ("config", "service-defaults", *[{"New configuration entry …"}] * 2),
    ("config/service-defaults/web", "Protocol", RECORD, RECORD),
    ("config/service-defaults/db", "Protocol", RECORD, {"Clone"}),
    ("access/intentions", "matrix", {"Set", "Delete …"}, {"Set"}),
    ("access/policies", "team", {"New policy …"}, set()),
    ("access/policies/{policy}", "team", RECORD, set()),
]
ACTIONS = set().union(*(page[2] for page in PAGES))


def create_token(server, description, *policies):
    return json.loads(until("a token", lambda: server.as_owner(
        "acl", "token", "create", f"-description={description}", "-format=json",
        *(f"-policy-name={name}" for name in policies)).out))["SecretID"]


def start(binary):
    server = Host(binary, "s1", "-ui").start()
    server.until_writable(server)
    return server, server.add("web1", ui=True)


def fill(server):
    """Returns the ID of the team's policy."""
    def put(path, body):
        return server.admin("PUT", f"/v1/{path}", body).ok().json()

    session = put("session/create", {"Name": "holder"})["ID"]
    put(f"kv/db/lock?acquire={session}", "x")
    put("kv/web/a", "x")
    put("catalog/register", {"Node": "h", "Address": "10.0.0.1",
                             "Service": {"Service": "web"}})
    for name in "web", "db":
        put("config", {"Kind": "service-defaults", "Name": name,
                       "Protocol": "http"})
    put("connect/intentions/exact?source=web&destination=db",
        {"Action": "allow"})
    return put("acl/policy", {"Name": "team", "Rules": """
        key_prefix "web/" { policy = "write" }
        service "web" { policy = "write" intentions = "write" }"""})["ID"]


def expect_actions(tab, expected, what):
    def is_as_expected():
        return expected == ACTIONS & set(tab.js(
            "return [...document.querySelectorAll('main button, main .button')]"
            ".map(element => element.innerText.trim())"))

    until(what, lambda: tab.has("main[aria-busy=false]") and is_as_expected())


@test("each page offers exactly the actions that the token can use")
def actions(binary):
    server, client = start(binary)
    server.until_writable(client)
    policy = fill(server)
    reader = "builtin/global-read-only"
    for name, *policies in (("Admin", "global-management"), ("Reader", reader),
                            ("Team", reader, "team")):
        secret = create_token(server, name, *policies)
        for page, text, every, team in PAGES:
            tab = see_with(secret, client, f"dc1/{page.format(policy=policy)}",
                           text)
            tab.until_text(name, ".account")
            expect_actions(tab, {"Admin": every, "Team": team}.get(name, set()),
                           f"the actions of {name} on {page}")
            tab.keep_picture(f"{name}-{page.replace('/', '-')}")


@test("the datacenter that is shown decides the actions")
def datacenters(binary):
    root = {"X-Consul-Token": "root"}
    config = {"primary_datacenter": "dc1", "acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"initial_management": "root", "replication": "root"}}}
    node = Node(binary, config=config).start()
    Node(binary, "-datacenter=dc2", f"-retry-join-wan={node.address}",
         config=config).start()
    until("dc2", lambda: node.http(
        "PUT", "/v1/kv/a?dc=dc2", "x", root).status == 200)
    node.put("/v1/acl/policy", {
        "Name": "p", "Datacenters": ["dc2"],
        "Rules": 'key_prefix "web/" { policy = "write" }'}, headers=root)
    secret = node.put("/v1/acl/token", {"Policies": [{"Name": "p"}]},
                      headers=root).json()["SecretID"]
    until("the policy in dc2", lambda: node.http(
        "PUT", "/v1/kv/web/a?dc=dc2", "x",
        {"X-Consul-Token": secret}).status == 200)
    for datacenter, expected in ("dc1", set()), ("dc2", FOLDER):
        tab = see_with(secret, node, f"{datacenter}/kv/", "Export")
        expect_actions(tab, expected, f"the actions in {datacenter}")


@test("a viewer sees the hosts, backups and elections, and who is signed in")
def cluster_page(binary):
    server, _ = start(binary)
    backup = until("a backup", server.backups)[0]["Name"]
    tab = see_with(create_token(server, "On call", "builtin/viewer"), server,
                   "dc1/cluster", backup)
    tab.until_text("web1", ".of-hosts")
    contains(tab.text(".of-leaders"), "s1")
    equal(tab.count(".top nav ul"), 5)
    tab.complaints()  # a viewer is denied the ACL policies
    look_at(tab, "enrolled")
    tab.click_text("On call")
    tab.until_text("builtin/viewer", "dialog")
    look_at(tab, "identity")
    tab = see_with("unknown", server, "dc1/kv/", "ACL token not found")
    tab.until_text("Invalid token", ".account")


@test("the cluster page shows a new server whose node the token may not read")
def hidden_server(binary, home):
    root = {"X-Consul-Token": "root"}
    config = {"acl": {"enabled": True, "default_policy": "deny", "tokens": {
        "initial_management": "root", "agent": "root"}}}
    first = Node(binary, "-server", "-bootstrap", "-ui", "-node=first",
                 config=config, data_dir=home / "first").start()
    until("the policy", lambda: first.http("PUT", "/v1/acl/policy", {
        "Name": "p", "Rules": 'operator = "read"'}, root).status == 200)
    secret = first.put("/v1/acl/token", {"Policies": [{"Name": "p"}]},
                       headers=root).json()["SecretID"]
    until("a healthy cluster", lambda: first.http(
        "GET", "/v1/operator/autopilot/health", headers=root).status == 200)
    tab = see_with(secret, first, "dc1/cluster", f"{first.address}:8300")
    second = Node(binary, "-server", f"-retry-join={first.address}",
                  "-node=second", config=config,
                  data_dir=home / "second").start()
    tab.until_text(f"{second.address}:8300")
    tab.complaints()  # most of the page is denied


main()
