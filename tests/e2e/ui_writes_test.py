#!/usr/bin/env python3
"""An action of the web UI changes only what it names, happens once, and
reports what really happened."""

import json

from browser import ESCAPE, check_console
from cluster import Cluster
from node import Node, check, contains, equal, main, test, text64, until
from proxies import define
from proxies import register as register_with_sidecar
from ui_pages import (
    ROOT,
    SlowNetwork,
    double_click,
    look_at,
    secure_node,
    see,
    see_with,
    stored_keys,
    value_of,
)

EXACT = "/v1/connect/intentions/exact?destination=db&source="


def put_keys(node, keys):
    for key, value in keys.items():
        node.put(f"/v1/kv/{key}", value)


def delete_folder(node, folder, count):
    tab = see(node, f"dc1/kv/{folder}", "in this folder")
    tab.click_text("Delete all …")
    tab.click_text(f"Delete {count} keys")
    tab.until_text(f"{count} keys deleted", ".said")
    return tab


def edit(node, key, text):
    tab = see(node, f"dc1/kv/{key}", "Modified at index")
    tab.click_text("Edit")
    tab.fill("textarea", text)
    return tab


def import_file(tab, path, entries):
    path.write_text(json.dumps([{"key": key, "value": text64(value)}
                                for key, value in entries.items()]))
    tab.click_text("Import …")
    tab.attach("dialog input[type=file]", path)


def intentions(node):
    return {one["SourceName"]: one["Action"]
            for one in node.get("/v1/connect/intentions")}


def set_intention(tab, source, action):
    tab.fill("input[name=source]", source)
    tab.fill("input[name=destination]", "db")
    tab.click_text(action, "select[name=action] option")
    tab.click_text("Set")


@test("reverting a deletion returns its keys, and leaves later writes alone")
def revert_deletion(binary):
    node = Node(binary).start()
    put_keys(node, {"billing/a": "1", "billing/b": "2", "billing/c": "3"})
    tab = delete_folder(node, "billing/", 3)
    put_keys(node, {"shop/x": "new", "billing/c": "newer", "billing/d": "4"})
    tab.click_text("History")
    tab.until_text("deleted, was “1”")
    tab.js("[...document.querySelectorAll('tbody tr')].find(row =>"
           "row.innerText.includes('deleted')).querySelector('button').click()")
    tab.until_text("2 keys will be created, 0 changed and 0 deleted", "dialog")
    contains(tab.text("dialog [aria-label='Skipped keys']"), "billing/c")
    look_at(tab, "revert-deletion")
    tab.click_text("Restore 2 keys")
    tab.until_text("Restored 2 keys. Skipped 1 key", ".said")
    equal(stored_keys(node), {
        "billing/a": "1", "billing/b": "2", "shop/x": "new",
        "billing/c": "newer", "billing/d": "4"})


@test("reverting an older change says that later ones go too")
def later_changes(binary):
    node = Node(binary).start()
    for number in range(3):
        node.put("/v1/kv/a", str(number))
        define(node, "service-defaults", "web", MaxInboundConnections=number)
        node.put(EXACT + "web", {"Action": "allow", "Description": f"{number}"})
    node.put(EXACT + "other", {"Action": "allow"})
    for kind, newest in ("key", 1), ("config&q=defaults", 1), ("intention", 2):
        tab = see(node, f"dc1/changes?kind={kind}", "Revert")
        for row, warns in (newest, False), (newest + 1, True):
            tab.click(f"tbody tr:nth-child({row}) button")
            tab.until_text("1 changed", "dialog")
            equal("changed again later" in tab.text("dialog"), warns, kind)
            tab.click_text("Cancel")


@test("an export names lost TTLs, and is imported into a folder of any depth")
def other_depth(binary):
    node = Node(binary).start()
    put_keys(node, {"app/prod/db/host?ttl=1h": "h", "staging/": ""})
    tab = see(node, "dc1/kv/app/prod/", "in this folder")
    for step in "Export …", "Prepare export", "Save the file":
        tab.click_text(step)
    contains(tab.text("dialog"), "The file has no TTLs")
    until("the file", (tab.downloads / "app-prod.json").exists)
    see(node, "dc1/kv/staging/").click_text("Import …")
    tab.attach("dialog input[type=file]", tab.downloads / "app-prod.json")
    tab.until_text("staging/db/host will be created", "dialog")
    tab.click_text("Import")
    tab.until_text("1 key imported", "dialog")


@test("Undo returns exactly what was deleted, with its flags and TTL")
def undo(binary):
    node = Node(binary).start()
    large = "x" * 500_000
    put_keys(node, {"a/gone": "0", "a/ttl?ttl=1h&flags=7": "1", "a/big": large,
                    "a/%FF?literal": "2", "a/again": "3", "a/twice": "4"})
    node.http("DELETE", "/v1/kv/a/gone").ok()
    tab = delete_folder(node, "a/", 5)
    put_keys(node, {"a/again": "theirs", "a/twice": "theirs"})
    node.http("DELETE", "/v1/kv/a/twice").ok()
    look_at(tab, "undo")
    double_click(tab, "Undo")
    tab.until_text("Restored 3 keys. Skipped 2 keys", ".said")
    equal(stored_keys(node), {"a/ttl": "1", "a/big": large, "a/\ufffd": "2",
                              "a/again": "theirs"})
    equal(node.http("GET", "/v1/kv/a/%FF?literal&raw").text, "2")
    entry, = node.get("/v1/kv/a/ttl")
    equal((entry["Flags"], entry["ExpirationTTL"]), (7, "1h0m0s"))


@test("a deletion says beforehand that the history cannot hold it")
def no_history(binary):
    for journal, reason in (({"enabled": False}, "journal.enabled"),
                            ({"max_bytes": 1 << 20}, "holds only 768.0 KiB")):
        node = Node(binary, config={"journal": journal}).start()
        put_keys(node, {f"a/{n}": "x" * 400_000 for n in range(2)})
        tab = see(node, "dc1/kv/a/", "in this folder")
        tab.click_text("Delete all …")
        tab.until_text("This cannot be undone", "dialog")
        contains(tab.text("dialog"), reason)
        tab.click_text("Delete 2 keys")
        tab.until_text("2 keys deleted", ".said")
        check(not tab.has(".said button"), "Undo is offered")


@test("an intention is changed, reverted and deleted without its neighbours")
def one_intention(binary):
    node = Node(binary).start()
    node.put(EXACT + "web", {"Action": "allow", "Description": "the shop",
                             "Meta": {"team": "a"}})
    tab = see(node, "dc1/access/intentions", "the shop")
    set_intention(tab, "web", "deny")
    tab.click_text("Change to deny")
    tab.until_text("Saved.", ".said")
    changed = node.get(EXACT + "web")
    equal([changed[name] for name in ("Action", "Description", "Meta")],
          ["deny", "the shop", {"team": "a"}])
    node.put(EXACT + "api", {"Action": "allow"})
    node.put(EXACT + "bot", {"Action": "deny"})
    see(node, "dc1/changes?kind=intention", "allow → deny")
    tab.click("tbody tr:nth-child(3) button")
    tab.until_text("0 records will be created, 1 changed", "dialog")
    tab.click_text("Restore")
    everything = {"web": "allow", "api": "allow", "bot": "deny"}
    until("one has changed", lambda: intentions(node) == everything)
    see(node, "dc1/access/intentions", "the shop")
    tab.click("[aria-label='Delete bot to db']")
    tab.until_text("“bot” to “db” (deny)", "dialog")
    tab.click_text("Delete")
    tab.click_text("Undo")
    tab.until_text("Restored the intention", ".said")
    equal(intentions(node), everything)


@test("L7 rules survive an action, and a JWT requirement an Undo")
def rules_stay(binary):
    node = Node(binary).start()
    define(node, "service-defaults", "db", Protocol="http")
    define(node, "jwt-provider", "idp",
           JSONWebKeySet={"Local": {"Filename": "/keys"}})
    define(node, "service-intentions", "db",
           JWT={"Providers": [{"Name": "idp"}]},
           Sources=[{"Name": "web", "Permissions": [
               {"Action": "allow", "HTTP": {"PathPrefix": "/read"}}]}])

    def contents():
        entry = node.get("/v1/config/service-intentions/db")
        return entry["Sources"], entry["JWT"]

    before = contents()
    tab = see(node, "dc1/access/intentions", "per request")
    set_intention(tab, "web", "allow")
    tab.until_text("This intention has L7 rules", "dialog")
    tab.click_text("Cancel")
    equal(contents(), before)
    tab.click_text("Delete …")
    tab.click_text("Delete")
    tab.click_text("Undo")
    tab.until_text("Restored", ".said")
    equal(contents(), before)
    see(node, "dc1/config/service-intentions/db").click_text("Delete …")
    tab.until_text("deleted with it: web (L7 rules)", "dialog")


@test("an import goes to the open folder, and never over a newer value")
def import_elsewhere(binary, home):
    node = Node(binary).start()
    put_keys(node, {"app/prod/a": "live", "app/staging/a?ttl=1h": "old",
                    "app/staging/b": "old", "app/staging/same": "="})
    tab = see(node, "dc1/kv/app/staging/", "in this folder")
    import_file(tab, home / "prod.json", {
        f"app/prod/{name}": value for name, value
        in {"a": "1", "b": "2", "db/c": "3", "same": "="}.items()})
    tab.until_text("1 key will be created, 2 changed and 0 deleted", "dialog")
    for part in "Destination: app/staging/", "app/staging/db/c":
        contains(tab.text("dialog"), part)
    look_at(tab, "import")
    put_keys(node, {"app/staging/b": "theirs"})
    double_click(tab, "Import")
    tab.until_text("2 keys imported", "dialog")
    contains(tab.text("dialog [aria-label='Skipped keys']"), "app/staging/b")
    equal(stored_keys(node), {
        "app/prod/a": "live", "app/staging/a": "1", "app/staging/b": "theirs",
        "app/staging/db/c": "3", "app/staging/same": "="})
    equal(node.get("/v1/kv/app/staging/a")[0]["ExpirationTTL"], "1h0m0s")


@test("the largest values are imported as they were exported")
def round_trip(binary):
    node = Node(binary).start()
    keys = {"a/1": "s", "a/2": "x" * 400 * 1024, "a/3": "y" * 512 * 1024,
            "a/4": ""}
    put_keys(node, keys)
    tab = see(node, "dc1/kv/a/", "in this folder")
    for step in "Export …", "Prepare export", "Save the file", "Close":
        tab.click_text(step)
    until("the file", (tab.downloads / "a.json").exists)
    node.http("DELETE", "/v1/kv/?recurse").ok()
    tab.click_text("Import …")
    tab.attach("dialog input[type=file]", tab.downloads / "a.json")
    tab.until_text("4 keys will be created", "dialog")
    tab.click_text("Import")
    tab.until_text("4 keys imported", "dialog")
    equal(stored_keys(node), keys)


@test("a TTL is shown, and outlasts an edit and the release of a lock")
def ttl_stays(binary):
    node = Node(binary).start()
    node.until_check("serfHealth", "passing")
    session = node.put("/v1/session/create", {"Name": "job"}).json()["ID"]
    node.put(f"/v1/kv/lease?acquire={session}&ttl=1h", "one")
    tab = edit(node, "lease", "two")
    contains(tab.text(), "keeps its TTL of 1h0m0s")
    tab.click_text("Save")
    tab.until_text("1h0m0s after each write")
    tab.click_text("Delete …")
    tab.until_text("The key is locked\nIts holder is job", "dialog")
    for step in "Cancel", "Release the lock …", "Release only this key":
        tab.click_text(step)
    tab.until_text("The lock is released", ".said")
    entry, = node.get("/v1/kv/lease")
    equal((entry["Value"], entry.get("Session"), entry["ExpirationTTL"]),
          (text64("two"), None, "1h0m0s"))


@test("another client's change of the line endings is a conflict")
def line_endings(binary):
    node = Node(binary).start()
    node.put("/v1/kv/conf", b"a\nb\n")
    tab = edit(node, "conf", "a\nB\n")
    node.put("/v1/kv/conf", b"a\r\nb\r\n")
    tab.click_text("Save")
    tab.until_text("They changed the line endings to CRLF")
    tab.click_text("Merge both changes")
    tab.click_text("Save")
    until("both", lambda: stored_keys(node) == {"conf": "a\r\nB\r\n"})


@test("a record keeps the fields that another client changed, and returns "
      "after an Undo")
def record_fields(binary):
    node = secure_node(binary)
    policy = node.put("/v1/acl/policy",
                      {"Name": "web", "Rules": 'acl = "deny"'},
                      headers=ROOT).json()
    path = f"/v1/acl/policy/{policy['ID']}"
    tab = see_with("root", node, f"dc1/access/policies/{policy['ID']}", "Clone")
    tab.fill("input[name=Description]", "mine")
    node.put(path, policy | {"Rules": 'acl = "read"'}, headers=ROOT)
    tab.until_text("Another client changed this policy")
    tab.click_text("Save")
    until("their rules", lambda: value_of(tab) == 'acl = "read"')
    tab.click_text("Delete …")
    tab.until_text("web (", "dialog")
    tab.click_text("Delete")
    tab.click_text("Undo")
    tab.until_text("Restored the policy “web”", ".said")
    saved = node.get(path, headers=ROOT)
    equal((saved["Description"], saved["Rules"]), ("mine", 'acl = "read"'))


@test("deleting the token in use says so")
def own_token(binary):
    node = secure_node(binary)
    own = node.get("/v1/acl/token/self", headers=ROOT)["AccessorID"]
    tab = see_with("root", node, f"dc1/access/tokens/{own}", "Clone")
    tab.until_text("Management", ".account")
    tab.click_text("Delete …")
    tab.until_text("This is your own token", "dialog")
    contains(tab.text("dialog"), "This cannot be undone")
    look_at(tab, "own-token")


@test("a double click, or a second try after a lost response, makes one token")
def one_token(binary):
    node = secure_node(binary)
    tab = see_with("root", node, "dc1/access/tokens?new", "Expires after")
    tab.fill("input[name=Description]", "once")
    network = SlowNetwork(tab, loses_response=True)
    double_click(tab, "Create")
    network.release()
    tab.until_text("may or may not have been applied")
    check("retries" not in tab.text(), "the page claims to retry the write")
    double_click(tab, "Create")
    tab.until_text("Accessor ID")
    equal([token["Description"] for token in node.get(
        "/v1/acl/tokens", headers=ROOT)].count("once"), 1)


@test("a dialog stays until its write has an outcome")
def no_false_cancel(binary):
    node = Node(binary).start()
    node.put("/v1/agent/service/register", {"Name": "web"})
    tab = see(node, "dc1/services/web", "Deregister")
    tab.click_text("Deregister …")
    network = SlowNetwork(tab)
    tab.click_text("Deregister")
    tab.until_text("Waiting for the cluster", "dialog")
    tab.click_text("Cancel")
    tab.press(ESCAPE, ESCAPE, ESCAPE)
    until("it stays open", lambda: tab.has("dialog[open]"))
    network.release()
    tab.until_text("is deregistered", ".said")
    tab.until_gone("dialog")
    check_console(tab)


@test("what is typed during a slow save stays in the editor")
def typing_on(binary):
    node = secure_node(binary)
    node.put("/v1/kv/a", "0", headers=ROOT)
    tab = see_with("root", node, "dc1/kv/a", "Modified at index")
    tab.click_text("Edit")

    def type_during(button, selector):
        tab.fill(selector, "sent")
        network = SlowNetwork(tab)
        tab.click_text(button)
        network.await_write()
        tab.fill(selector, "later")
        network.release()
        tab.until_text("except for what you have typed since", ".said")
        equal(value_of(tab, selector), "later")
        tab.click_text("Save")
        until("it is saved", lambda: tab.text(".said") == "Saved.")

    type_during("Save", "textarea")
    equal(stored_keys(node), {"a": "later"})
    see(node, "dc1/access/roles?new", "Policies")
    type_during("Create", "input[name=Name]")
    equal([role["Name"] for role in node.get("/v1/acl/roles", headers=ROOT)],
          ["later"])


@test("weights reach the sidecar")
def weights(binary):
    node = Node(binary).start()
    register_with_sidecar(node, "web", 8080, 21000)
    tab = see(node, "dc1/services/web", "web-sidecar-proxy")
    tab.click_text("Weights …")
    tab.fill("input[name=if-passing]", "9")
    tab.click_text("Set weights")
    tab.until_text("and its sidecar “web-sidecar-proxy” are set", ".said")
    for route in "service", "connect":
        entry, = node.get(f"/v1/health/{route}/web")
        equal(entry["Service"]["Weights"]["Passing"], 9, route)


@test("deregistering an instance of a stopped agent says that it will return")
def returns(binary, home):
    node = Node(binary).start()
    other = Node(binary, "-node=two", f"-retry-join={node.address}",
                 data_dir=home).start()
    other.put("/v1/agent/service/register", {"Name": "web"})
    until("it is known", lambda: node.get("/v1/health/service/web?passing"))
    other.kill()
    tab = see(node, "dc1/services/web", "Serf Health Status")
    tab.until_text("0 of 1 healthy")
    tab.click_text("Deregister …")
    tab.until_text("registers it again when it returns", "dialog")
    tab.click_text("Deregister")
    tab.until_text("registers it again when it returns", ".said")


@test("a save during a change of leader is stored once, or keeps its text")
def new_leader(binary, home):
    three = Cluster(binary, home, config={"ui": True})
    leader = three.leader()
    node = three.others(leader)[0]
    node.put("/v1/kv/a", "old")
    tab = edit(node, "a", "new")
    network = SlowNetwork(tab)
    tab.click_text("Save")
    network.await_write()
    leader.kill()
    network.release()
    tab.until_has("main[aria-busy=false]")
    if tab.text(".said") != "Saved.":
        equal(value_of(tab), "new", "the text")
        three.leader(three.others(leader))
        tab.click_text("Save")
    tab.until_text("new", "pre.value")
    equal(len(node.get("/v1/kv/a?history")), 2, "versions")


@test("errors of the API's parsers are put into plain words")
def plain_errors(binary):
    node = secure_node(binary)
    tab = see_with("root", node, "dc1/access/tokens?new", "Expires after")
    tab.fill("input[name=ExpirationTTL]", "7d")
    tab.click_text("Create")
    tab.until_text("“7d” is not a duration. Use the units h, m, s and ms")
    look_at(tab, "failed-save")
    tab.fill("input[name=ExpirationTTL]", "1h")
    tab.click_text("Create")
    tab.until_text("Accessor ID")
    see(node, "dc1/kv/?new", "Keys")
    tab.fill("dialog input[name=key]", "a")
    tab.fill("dialog input[name=flags]", "9" * 21)
    tab.click_text("Create")
    tab.until_text(f"“{'9' * 21}” is too large", "dialog")
    for selector in "key", "flags":
        tab.fill(f"dialog input[name={selector}]", "")


if __name__ == "__main__":
    main()
