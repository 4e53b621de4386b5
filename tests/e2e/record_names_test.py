#!/usr/bin/env python3
"""Every record is read, exported, deleted and imported under its own name."""

import json
import urllib.parse

from node import Node, contains, equal, main, test, text64, until
from stored_state import Server, escaped
from ui_pages import see

NAMES = ["shop/../ledger", "..", ".", "./ledger", "/ledger", "ledger/", "a//b",
         "///../", "default/ledger", "%6Cedger", "ledger?a#b", "led\1ger\n"]


def client_of(binary, home, server):
    return Node(binary, "-node=client", f"-retry-join={server.address}",
                data_dir=home / "client").start()


def set_keys(node, names):
    node.put("/v1/txn", [{"KV": {"Verb": "set", "Key": name,
                                 "Value": text64(name)}} for name in names])


def add_records(node, name):
    node.put("/v1/config", {"Kind": "service-defaults", "Name": name})
    node.http("POST", "/v1/connect/intentions", {
        "SourceName": "a/../b", "DestinationName": name, "Action": "deny"}).ok()
    node.put("/v1/catalog/register", {
        "Node": name, "Address": "127.0.0.9", "Service": {"Service": name}})


def entry_names(node, kind):
    return [entry["Name"] for entry in node.get(f"/v1/config/{kind}")]


@test("the CLI exports, deletes and imports any key through a client agent")
def keys(binary, home):
    node = client_of(binary, home, Node(binary).start())
    set_keys(node, [*NAMES, "ledger", "z\0"])
    node.put("/v1/kv/z%FF", "not UTF-8")
    exported = node.cli("kv", "export").ok().out
    for name in NAMES:
        equal(node.cli("kv", "get", "/" + name).ok().out, name + "\n")
        node.cli("kv", "history", "/" + name).ok()
        node.cli("kv", "delete", "/" + name).ok()
    equal(node.cli("kv", "put", "a/../b", "1").code, 1, "kv put")
    node.cli("kv", "delete", "-recurse", "z").ok()
    equal(node.get("/v1/kv/?keys"), ["ledger"])
    node.cli("kv", "import", "-", stdin=exported).ok()
    equal(node.cli("kv", "export").ok().out, exported)
    equal(node.http("GET", "/v1/kv/z%FF?raw").text, "not UTF-8")


@test("the CLI reads, deletes and rewrites any config entry or intention")
def entries(binary, home):
    node = client_of(binary, home, Node(binary).start())
    for name in [*NAMES, "ledger"]:
        add_records(node, name)
    for kind in ("service-defaults", "service-intentions"):
        names = entry_names(node, kind)
        equal(len(names), len(NAMES) + 1, kind)
        for name in names:
            flags = f"-kind={kind}", f"-name={name}"
            text = node.cli("config", "read", *flags).ok().out
            equal(json.loads(text)["Name"], name)
            node.cli("config", "delete", *flags).ok()
            equal(set(names) - set(entry_names(node, kind)), {name})
            node.cli("config", "write", "-", stdin=text).ok()
        equal(entry_names(node, kind), names)
    for name in NAMES:
        node.cli("intention", "delete", "default/a/../b",
                 f"default/{name}").ok()
    equal(entry_names(node, "service-intentions"), ["ledger"])


@test("names survive the agent cache and the way to another datacenter")
def forwarded(binary, home):
    far = Node(binary, "-datacenter=dc2").start()
    node = client_of(binary, home, Node(
        binary, f"-retry-join-wan={far.address}").start())
    until("a path to dc2",
          lambda: node.http("GET", "/v1/catalog/nodes?dc=dc2").status == 200)
    set_keys(far, NAMES)
    for name in NAMES:
        add_records(far, name)
        far.http("POST", "/v1/query",
                 {"Name": name, "Service": {"Service": name}}).ok()
        for path in ("catalog/node/{}?", "health/service/{}?cached",
                     "config/service-defaults/{}?", "query/{}/execute?cached",
                     "kv/{}?literal&index=1"):
            found = node.get(f"/v1/{path.format(escaped(name))}&dc=dc2")
            contains(json.dumps(found), json.dumps(name), path)


@test("an agent updates, aliases and removes services and checks with any ID")
def local(binary, home):
    node = client_of(binary, home, Node(binary).start())
    for name in NAMES:
        add_records(node, name)
        node.put("/v1/agent/service/register", {"ID": name, "Name": "shop"})
        node.put("/v1/agent/check/register", {"Name": name, "TTL": "1h"})
        node.put(f"/v1/agent/check/pass/{escaped(name)}")
        node.put("/v1/agent/check/register", {
            "Name": name, "AliasNode": name, "AliasService": name})
        until("the alias passes", lambda check=name: "No checks found"
              in node.get("/v1/agent/checks")[check]["Output"])
        node.put(f"/v1/agent/check/deregister/{escaped(name)}")
        node.cli("services", "deregister", f"-id={name}").ok()
    equal(node.get("/v1/agent/services") | node.get("/v1/agent/checks"), {})


@test("a name that no path can hold is rejected")
def long_names(binary):
    node = Node(binary).start()
    for path, body in (("config", {"Kind": "service-defaults"}),
                       ("agent/service/register", {}),
                       ("agent/check/register", {"TTL": "1h"})):
        response = node.http("PUT", f"/v1/{path}",
                             body | {"Name": "%" * 400000})
        contains(response.text, "percent-encoded", path)
    node.put("/v1/config", {"Kind": "service-defaults", "Name": "%" * 333333})
    node.http("DELETE", "/v1/config/service-defaults/" + "%25" * 333333).ok()


@test("another spelling gives a token no access to a stored config entry")
def spelling(binary, home):
    server = Server(binary, home)
    token = server.token("team", 'service "A" { policy = "write" }')["SecretID"]
    entry = {"Kind": "service-defaults", "Name": "A"}
    server.put("/v1/config", entry | {"Name": "a"})
    for method, path in (("PUT", ""), ("DELETE", "/service-defaults/A")):
        equal(server.send(method, "/v1/config" + path, entry, token).status,
              403)


@test("the web UI shows and deletes the record that it names", extended=True)
def web_ui(binary):
    node = Node(binary).start()
    add_records(node, "ledger")
    names = ["shop/../ledger", "..", "/ledger", "led\1ger\n"]
    set_keys(node, [*names, "ledger"])

    def visit(section, name, text, **query):
        query = urllib.parse.urlencode({"name": name, **query})
        return see(node, f"dc1/{section}?{query}", text)

    for name in names:
        add_records(node, name)
        node.put("/v1/catalog/register",
                 {"Node": name, "Address": "127.0.0.77"})
        visit("nodes", name, "127.0.0.77")
        visit("services", name, "127.0.0.77")
        visit("kv", name, "set to", history="", key="")
        for section, path in (("config", f"service-defaults/{name}"),
                              ("kv", name)):
            tab = visit(section, path, "Delete", key="")
            tab.click_text("Delete …")
            tab.click_text("Delete", "dialog button")
            tab.until_text("Deleted", ".said")
        equal(entry_names(node, "service-defaults"), ["ledger"])
        tab = see(node, "dc1/access/intentions", "Delete")
        tab.click("[aria-label^=Delete]:not([aria-label$=' to ledger'])")
        tab.click_text("Delete", "dialog button")
        tab.until_text("Deleted", ".said")
        equal(entry_names(node, "service-intentions"), ["ledger"])
    equal(node.get("/v1/kv/?keys"), ["ledger"])


if __name__ == "__main__":
    main()
