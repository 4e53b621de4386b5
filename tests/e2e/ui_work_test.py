#!/usr/bin/env python3
"""The web view at an operator's daily work: what was typed is never lost, a
page says what it cannot know, and old addresses lead on."""

import json

from browser import ENTER, ESCAPE, check_console
from cluster import Cluster
from node import Node, check, contains, equal, main, test, text64, until
from ui_pages import register, see, see_with, type_in

DENY = {"acl": {"enabled": True, "default_policy": "deny",
                "tokens": {"master": "root"}}}


def answer(tab, yes):
    """Waits for a question of the browser and answers it."""
    until("a question", tab.question)
    tab.call("POST", "/alert/accept" if yes else "/alert/dismiss")


def stored(node, key):
    return node.http("GET", f"/v1/kv/{key}?raw").text


def editor(node, key, before, after):
    """Opens a key's editor and types a text there."""
    node.put(f"/v1/kv/{key}", before.encode())
    tab = see(node, f"dc1/kv/{key}", before.splitlines()[-1])
    tab.press("e")
    tab.fill("textarea", after)
    return tab


def typed(tab, selector="textarea"):
    return tab.js("return document.querySelector(arguments[0])?.value",
                  selector)


# -- what somebody typed


@test("a text stays with its key when another datacenter or token is chosen")
def kept_texts(binary):
    node = Node(binary).start()
    tab = editor(node, "mine", "before", "after")
    tab.js("const s = document.querySelector('.datacenter select');"
           "s.append(new Option('dc2', 'dc2')); s.value = 'dc2';"
           "setTimeout(() => s.dispatchEvent(new Event('change')))")
    answer(tab, yes=False)
    until("the datacenter is the old one",
          lambda: typed(tab, ".datacenter select") == "dc1")
    tab.click_text("Token")
    tab.fill("dialog input", "a-token")
    tab.press(ESCAPE)
    answer(tab, yes=False)
    equal(typed(tab, "dialog input"), "a-token", "the token")
    tab.click("dialog button[type=submit]")
    tab.until_gone("dialog")
    equal(typed(tab), "after", "the text")
    tab.click_text("Save")
    until("it is saved", lambda: stored(node, "mine") == "after")
    until("the focus is on the page", lambda: tab.js(
        "return document.activeElement.innerText") == "Edit")
    tab.press("e")
    tab.fill("textarea", "again")
    tab.click_text("Cancel")
    answer(tab, yes=True)
    tab.until_text("after", "pre.value")
    tab.js("localStorage.clear()")
    check_console(tab)


@test("the dialog for a new key keeps its text, and doubts broken JSON")
def kept_dialogs(binary):
    node = Node(binary).start()
    tab = see(node, "dc1/kv/", "No keys here")
    tab.click_text("New key …")
    tab.fill("dialog input[name=key]", "settings")
    tab.fill("dialog textarea", '{"a": 1,}')
    for _ in range(2):  # a browser lets a page refuse its own way only once
        tab.press(ESCAPE)
        answer(tab, yes=False)
    tab.click_text("Create")
    answer(tab, yes=False)  # it is not JSON
    tab.fill("dialog textarea", '{"a": 1}')
    tab.click_text("Create")
    tab.until_text('"a": 1', "pre.value")
    tab.press("e")
    tab.fill("textarea", '{"a": 1')
    tab.click_text("Save")
    answer(tab, yes=False)
    equal(stored(node, "settings"), '{"a": 1}', "what is stored")
    tab.click_text("Save")
    answer(tab, yes=True)
    until("it is stored", lambda: stored(node, "settings") == '{"a": 1')
    check_console(tab)


@test("going on after a conflict loses no change of somebody else")
def conflicts(binary):
    node = Node(binary).start()
    tab = editor(node, "shared", "one\ntwo\nthree", "one\ntwo\nTHREE")
    node.put("/v1/kv/shared?flags=7", b"zero\none\ntwo\nthree")
    tab.click_text("Save")
    for _ in range(2):
        tab.click_text("Continue editing")
        tab.until_gone(".conflict")
        tab.click_text("Save")
        tab.until_text("+ zero", "[aria-label='Their changes']")
    equal(stored(node, "shared"), "zero\none\ntwo\nthree", "what is stored")
    # With their line taken over by hand there is nothing left to ask.
    tab.click_text("Continue editing")
    tab.fill("textarea", "zero\none\ntwo\nTHREE")
    tab.click_text("Save")
    until("both are stored",
          lambda: stored(node, "shared") == "zero\none\ntwo\nTHREE")
    equal(node.get("/v1/kv/shared")[0]["Flags"], 7, "their flags")
    check_console(tab)


# -- what is so


@test("what a token may not read is hidden, and no page says it is not there")
def rights(binary):
    node = Node(binary, "-node=one", config=DENY).start()
    as_root = {"headers": {"X-Consul-Token": "root"}}
    policy = node.put("/v1/acl/policy", {"Name": "web", "Rules":
                      'key_prefix "app/web/" { policy = "write" }'},
                      **as_root).json()["ID"]
    narrow = node.put("/v1/acl/token", {"Policies": [{"ID": policy}]},
                      **as_root).json()["SecretID"]
    node.put("/v1/kv/app/web/a", b"1", **as_root)
    node.put("/v1/kv/other/a", b"1", **as_root)
    places = {"services": "No services", "nodes": "No nodes",
              "services/consul": "No instances", "nodes/one": "No such node",
              "kv/other/": "No keys here", "coordination": "No sessions",
              "coordination/queries": "No prepared queries",
              "coordination/locks": "No locks"}
    for place, nothing in places.items():
        see_with(None, node, f"dc1/{place}",
                 f"{nothing} visible without a token")
    for place in ("services", "nodes", "services/consul", "nodes/one",
                  "kv/other/"):
        see_with(narrow, node, f"dc1/{place}",
                 f"{places[place]} visible to this token")
    tab = see_with(narrow, node, "dc1/kv/", "app/")
    contains(tab.text(), "Some results are hidden by ACLs")
    see_with("no-such", node, "dc1/services", "ACL token not found")
    tab = see_with("root", node, "dc1/services", "consul")
    check("hidden by ACLs" not in tab.text(), "something is hidden from root")
    tab.js("sessionStorage.clear()")
    check_console(tab)


@test("the cluster's page sees an election that nobody died for, and shows "
      "nothing of this datacenter as another's")
def elections(binary, home):
    three = Cluster(binary, home, config={"ui": True})
    old = three.leader()
    watched = three.others(old)[0]
    names = {one.address: f"s{i}" for i, one in enumerate(three.nodes)}
    west = Node(binary, "-server", "-bootstrap-expect=1", "-datacenter=west",
                "-node=w1", f"-retry-join-wan={watched.address}",
                data_dir=home / "west").start()
    tab = see(watched, "dc1/cluster", "Raft state")
    watched.http("POST", "/v1/operator/raft/transfer-leader").ok()

    def is_seen():
        leader = three.leader().address
        return leader != old.address and any(
            line.startswith("Leader") and line.endswith(names[leader])
            for line in " ".join(tab.text(".facts").split("\n"))
            .replace(" Term", "\nTerm").splitlines())

    until("the new leader is in sight", is_seen)
    until("the datacenters know of each other", lambda: sorted(
        watched.get("/v1/catalog/datacenters")) == ["dc1", "west"])
    tab = see(watched, "west/cluster", "w1")
    tab.until_text("1 server")
    text = tab.text()
    check(not any(part in text for part in ("Raft state", "s0", "s1", "s2")),
          f"something of dc1 is shown as of west: {text}")
    contains(text, f"{west.address}:8300")
    see(watched, "west/coordination/events", "only the events of its own")
    check_console(tab)


@test("addresses of Consul's own view lead to the same things")
def moved(binary):
    node = Node(binary, "-node=c1").start()
    register(node, "n1", "billing", "passing", ID="billing-1")
    register(node, "n1", "odd/instances")
    node.put("/v1/kv/app/a", b"of a")
    for old, new, wait in (
            ("services/billing/instances", "services/billing", "it is pass"),
            ("services/billing/instances/n1/billing-1/health-checks",
             "services/billing?q=billing-1", "it is passing"),
            ("services/odd/instances", "services/odd/instances", "1 instance"),
            ("nodes/c1/health-checks", "nodes/c1", "Serf Health Status"),
            ("kv/app/a/edit", "kv/app/a", "of a"),
            ("kv/app/create", "kv/app/", "Key name, under app/"),
            ("overview/server-status", "overview/server-status",
             "Autopilot")):
        tab = see(node, f"dc1/{old}")
        tab.until_text(wait, "#app")
        equal(tab.path(), f"/ui/dc1/{new}", f"where {old} leads")
    check_console(tab)


@test("a look-up says for each instance whether it is returned, and what "
      "decides")
def why_not(binary):
    node = Node(binary).start()
    for name, status, tag in (("a", "passing", "v1"), ("b", "critical", "v1"),
                              ("c", "warning", "v1"), ("d", "passing", "v2")):
        register(node, f"n-{name}", "web", status, ID=f"web-{name}",
                 Tags=[tag])
    node.http("POST", "/v1/query", {"Name": "near-web", "Service": {
        "Service": "web", "Tags": ["v2"]}}).ok()
    node.put("/v1/connect/intentions/exact?source=shop&destination=web",
             {"Action": "deny"})

    def decisions(asked, wait="Reason"):
        see(node, f"dc1/lookup?ask={asked}", wait)
        return {row[0]: row[1:] for row in tab.js(
            "return [...document.querySelectorAll('tbody tr')].map(row =>"
            "[...row.children].map(cell => cell.innerText))")}

    tab = see(node, "dc1/services/web", "4 instances")
    tab.click_text("Troubleshoot a lookup")
    tab.until_text("2 of 4 instances")
    rows = decisions("v1.web.service.consul")
    equal([rows[f"web-{name}"][:2] for name in "abcd"],
          [["✓ yes", "✓ yes"], ["✕ no", "✕ no"], ["✕ no", "✓ yes"],
           ["✕ no", "✕ no"]], "who is in")
    contains(rows["web-b"][2], "check “probe” is critical")
    contains(rows["web-d"][2], "it lacks the tag “v1”")
    equal(len(node.dns("v1.web.service.consul").data("A")), 1, "addresses")
    for asked in ("near-web", "near-web.query.consul"):
        rows = decisions(asked)
        equal([rows[f"web-{name}"][0] for name in "ad"], ["✕ no", "✓ yes"],
              "who is in the query")
    decisions("web&from=shop", "Intentions deny connections from “shop”")
    decisions("no-such", "No such service or prepared query")
    check_console(tab)


@test("access is given on the page: rules are checked, and rights asked for")
def access(binary):
    node = Node(binary, config=DENY).start()

    def get(path):
        return node.get(path, headers={"X-Consul-Token": "root"})

    tab = see_with("root", node, "dc1/access/policies", "global-management")
    tab.click_text("New policy …")
    tab.fill("input[name=Name]", "web")
    tab.fill("textarea", 'key_prefx "app/" {')
    tab.until_text("Line 1: “key_prefx” is not a valid resource")
    tab.click_text("Policies")
    answer(tab, yes=False)
    tab.fill("textarea", 'key_prefix "app/" { policy = "read" }')
    tab.until_text("No syntax errors")
    tab.click(".account")
    tab.click("dialog button[type=submit]")
    tab.until_gone("dialog")
    contains(typed(tab), "app/", "the rules")
    tab.click_text("Create")
    tab.until_text("Clone")
    tab.open(f"http://{node.address}:8500/ui/dc1/acls/tokens/create")
    tab.fill("input[name=Description]", "for the shop")
    tab.click("input[name=Policies][value=web]")
    tab.click_text("Create")
    tab.until_text("Test this token")
    for key, word in ("app/a", "allow"), ("other", "deny"):
        tab.fill("input[name=Segment]", key)
        tab.click_text("Test")
        tab.until_text(f"{word} read key {key}")
    tab.fill("input[name=Description]", "for the shops")
    tab.click_text("Save")
    until("it is saved", lambda: [
        one for one in get("/v1/acl/tokens")
        if one["Description"] == "for the shops"
        and one["Policies"][0]["Name"] == "web"])
    tab.open(f"http://{node.address}:8500/ui/dc1/intentions")
    tab.fill("input[name=source]", "shop")
    tab.fill("input[name=destination]", "*")
    tab.click_text("Set")
    tab.until_text("✓ allow", "table.matrix")
    tab.click_text("Config")
    tab.click_text("New configuration entry …")
    tab.js("const s = document.querySelector('main select');"
           "s.value = 'mesh'; s.dispatchEvent(new Event('change'));")
    until("it begins as one of its kind",
          lambda: '"Name": "mesh"' in (typed(tab) or ""))
    tab.click_text("Create")
    tab.until_text("Clone")
    equal(get("/v1/config/mesh/mesh")["Kind"], "mesh", "the entry")
    tab.js("localStorage.clear()")
    tab = see_with(None, node, "dc1/access", "No intentions visible")
    check("Tokens" not in tab.text(), "tokens are shown to everybody")
    check_console(tab)


# -- lists


@test("the worst come first, are counted in the title, and keep their order")
def lists(binary):
    node = Node(binary).start()
    register(node, "n1", "a-good", "passing")
    register(node, "n1", "z-bad", "critical")
    node.put("/v1/txn", [{"Check": {"Verb": "set", "Check": {
        "Node": "n1", "CheckID": f"{status}-{i}", "Name": "probe",
        "Status": status, "ServiceID": "z-bad"}}}
        for status in ("passing", "warning", "critical") for i in range(12)])
    tab = see(node, "services", "z-bad")
    contains(tab.text("tbody tr"), "z-bad")
    equal(tab.js("return document.title"), "1 down · Services · praetor",
          "the title")
    check(tab.js("const cell = document.querySelector('td.health');"
                 "return cell.scrollWidth <= cell.clientWidth"),
          "the counts of the worst service are cut off")
    type_in(tab, ".filter", "critical")
    until("one row", lambda: tab.count("tbody tr") == 1)
    contains(tab.text("tbody"), "z-bad")
    tab = see(node, "services", "z-bad")
    tab.click_text("Service", "button")
    until("sorted by name", lambda: "a-good" in tab.text("tbody tr"))
    tab.click_text("consul")
    tab.until_text("1 instance")
    tab.back()
    until("sorted as before", lambda: tab.has("tbody tr")
          and "a-good" in tab.text("tbody tr"))
    high = tab.js("return document.querySelector('tbody').offsetHeight")
    tab.click_text("Compact")
    until("the rows are lower", lambda: tab.js(
        "return document.querySelector('tbody').offsetHeight") < 0.7 * high)
    tab.click_text("Compact")
    check_console(tab)


@test("many instances, long keys and sessions of one name fit their page")
def long_lists(binary):
    node = Node(binary).start()
    for i in range(40):
        register(node, f"host-{i}", "web", "critical" if i == 7 else "passing",
                 ID=f"web-{i}")
    tab = see(node, "dc1/services/web", "40 instances")
    contains(tab.text("tbody tr"), "web-7")  # the worst, with the reason
    contains(tab.text(".cause"), "check “probe” is critical")
    check(tab.js("return document.documentElement.scrollHeight") < 3000,
          "forty instances are too high")
    tab.click(".expander")
    tab.until_text("it is critical", "tr.details .output")
    key = "teams/payments/services/billing/production/settings.json"
    node.put(f"/v1/kv/{key}", json.dumps({"a": 1, "b": "here"}, indent=2))
    tab = see(node, "dc1/kv/?find=here", "1 key found")
    contains(tab.text("tbody"), key)
    check("U+000A" not in tab.text("tbody"), "signs of line ends")
    check(tab.js("const at = document.querySelector('tbody a');"
                 "return at.offsetWidth <= at.parentElement.clientWidth"),
          "the key's name is cut off")
    ids = [node.put("/v1/session/create", {"Name": "a-common-name"})
           .json()["ID"] for _ in range(2)]
    tab.resize(360, 800)
    tab = see(node, "dc1/coordination", "a-common-name")
    tab.resize(360, 800)
    for one in ids:
        check(tab.js("""
          const at = [...document.querySelectorAll('tbody code')]
            .find(one => one.innerText === arguments[0]);
          const range = document.createRange();
          range.setStart(at.firstChild, 0);
          range.setEnd(at.firstChild, 8);
          return range.getBoundingClientRect().right
            <= at.closest('th').getBoundingClientRect().right;""", one),
              "the first digits of a session are cut off")
    check_console(tab)


if __name__ == "__main__":
    main()
