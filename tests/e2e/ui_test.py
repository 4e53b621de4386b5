#!/usr/bin/env python3
"""The web view in a real browser, as a cluster's operator uses it."""

import json
import re
import zlib

import axe
from browser import CONTROL, ENTER, ESCAPE, check_console
from cluster import Cluster
from node import (Node, Skipped, check, contains, equal, main, test, text64,
                  until)
from ui_checks import check_accessible, check_by_axe
from ui_pages import browser, in_transactions, register, see, type_in

# -- delivery of the page


@test("the view's files are compressed, kept, guarded, and found from any "
      "path")
def served(binary):
    node = Node(binary, "-ui-content-path=/console/").start()
    shell = node.http("GET", "/console/").ok()
    policy = shell.headers["Content-Security-Policy"]
    contains(policy, "default-src 'none'; script-src 'self'")
    contains(policy, "frame-ancestors 'none'")
    check("unsafe" not in policy, policy)
    equal(shell.headers["Cache-Control"], "no-cache", "how to keep the shell")
    equal(node.http("GET", "/console/dc1/kv/a/b").ok().body,
          shell.body.replace(b'"./', b'"../../../'), "a deep link's page")
    names = ["/console/" + name for name in
             re.findall(r'(?:src|href)="\./([^"]+)"', shell.text)]
    equal(sorted(name.rsplit(".", 1)[1] for name in names), ["css", "js"],
          "files of the shell")
    weight = len(zlib.compress(shell.body))
    for name in names:
        plain = node.http("GET", name).ok()
        packed = node.http("GET", name, headers={"Accept-Encoding": "gzip"})
        equal(packed.headers["Content-Encoding"], "gzip", "the coding")
        equal(zlib.decompress(packed.body, 31), plain.body, "what is packed")
        contains(plain.headers["Cache-Control"], "immutable")
        equal(plain.headers["X-Content-Type-Options"], "nosniff", "sniffing")
        contains(plain.headers["Content-Type"],
                 "text/css" if name.endswith("css") else "text/javascript")
        again = node.http("GET", name, headers={
            "If-None-Match": plain.headers["ETag"]})
        equal((again.status, again.body), (304, b""), "a file known already")
        weight += len(packed.body)
    check(weight <= 150_000, f"{weight} bytes compressed")
    equal(node.http("PUT", "/console/", b"x").status, 405, "a PUT of a page")


# -- services


@test("services are listed with their health and filtered as one types")
def list_of_services(binary):
    node = Node(binary).start()
    register(node, "n1", "web", "passing", Tags=["rails"])
    register(node, "n2", "db", "critical", Tags=["primary"])
    tab = see(node, "services", "3 services, 1 without a healthy")
    equal(tab.path(), "/ui/dc1/services", "the address")
    type_in(tab, ".filter", "rails")
    until("one row", lambda: tab.count("tbody tr") == 1)
    contains(tab.text("tbody"), "web")
    equal(tab.path(), "/ui/dc1/services?q=rails", "the address")
    tab.click_text("web")
    tab.until_text("it is passing")
    tab.back()
    until("the filter is back",
          lambda: tab.js("return document.querySelector('.filter')?.value")
          == "rails")
    check_console(tab)


@test("a check that turns critical is shown without reloading")
def live(binary):
    node = Node(binary, config={"service": {
        "name": "web", "port": 80, "check": {"id": "alive", "name": "alive",
                                             "ttl": "60m"}}}).start()
    node.put("/v1/agent/check/pass/alive?note=fine")
    node.until_check("alive", "passing")
    tab = see(node, "dc1/services/web", "fine")
    tab.until_text("live", ".live")
    tab.js("window.same_page = true")
    node.put("/v1/agent/check/fail/alive?note=broken")
    began = tab.js("return performance.now()")
    tab.until_text("broken")
    took = tab.js("return performance.now()") - began
    print(f"a critical check was in sight after {took:.0f} ms")
    contains(tab.text(), "(was passing)")
    check(tab.js("return window.same_page"), "the page was loaded again")
    check_console(tab)


@test("an instance says whether DNS and ?passing return it, and why")
def why_returned(binary):
    node = Node(binary).start()
    for status in ("passing", "warning", "critical"):
        register(node, f"n-{status}", status, status)
    reasons = {"passing": ("yes", "yes", "all its checks are passing"),
               "warning": ("yes", "no", "check “probe” is warning"),
               "critical": ("no", "no", "check “probe” is critical")}
    for name, (by_dns, by_passing, why) in reasons.items():
        tab = see(node, f"dc1/services/{name}", "Returned by ?passing")
        tab.until_text(f"{name}.service.consul")  # DNS has responded
        text = " ".join(tab.text().split())
        check(re.search(f"Returned by DNS: . {by_dns}, because", text), text)
        check(re.search(rf"Returned by \?passing: . {by_passing}, because "
                        f"{why}", text), text)
        found = node.dns(f"{name}.service.consul").data("A")
        equal(bool(found), by_dns == "yes", f"DNS's answer for {name}")
        found = node.get(f"/v1/health/service/{name}?passing")
        equal(bool(found), by_passing == "yes", f"?passing for {name}")
    check_console(tab)


@test("a thousand services of ten instances are listed soon and updated in "
      "place")
def many_services(binary):
    node = Node(binary).start()
    hosts = [f"host-{i}" for i in range(10)]
    in_transactions(node, [{"Node": {"Verb": "set", "Node": {
        "Node": host, "Address": "10.0.0.1"}}} for host in hosts])
    names = [f"service-{i:04}" for i in range(1000)]
    in_transactions(node, [
        {"Service": {"Verb": "set", "Node": host, "Service": {
            "ID": name, "Service": name, "Port": 80}}}
        for name in names for host in hosts])
    in_transactions(node, [{"Check": {"Verb": "set", "Check": {
        "Node": "host-0", "CheckID": name, "Name": "probe",
        "Status": "passing", "ServiceID": name}}} for name in names])
    tab = browser()
    tab.devtools("Page.enable")
    script = tab.devtools("Page.addScriptToEvaluateOnNewDocument", source="""
      new MutationObserver(() => {
        if (!window.listed && document.querySelector('tbody tr'))
          window.listed = performance.now();
      }).observe(document, { childList: true, subtree: true });""")
    times = []
    for _ in range(3):
        tab = see(node, "services", "service-0000")
        times.append(tab.js("return window.listed"))
    print(f"the list was there after {min(times):.0f} ms")
    equal(tab.count("tbody tr"), 100, "rows in the page")
    tab.devtools("Page.removeScriptToEvaluateOnNewDocument", **script)
    tab.until_text("untyped", "tbody")
    tab.js("""window.changes = [];
      window.rows = [...document.querySelectorAll('tbody tr')];
      new MutationObserver(list => window.changes.push(...list)).observe(
        document.querySelector('main'),
        { childList: true, subtree: true, characterData: true });""")
    in_transactions(node, [{"Check": {"Verb": "set", "Check": {
        "Node": "host-0", "CheckID": names[3], "Name": "probe",
        "Status": "critical", "ServiceID": names[3]}}}])
    tab.until_text("1 critical", "tbody")
    changed = tab.js("return window.changes.length")
    check(0 < changed < 20, f"{changed} changes of the page for one check")
    check(tab.js("return window.rows.every(row => row.isConnected)"),
          "rows were replaced")
    tab.click_text("Next")
    tab.until_text("service-0150", "tbody")
    type_in(tab, ".filter", "0777")
    until("one row", lambda: tab.count("tbody tr") == 1)
    contains(tab.text("tbody"), "service-0777")
    check_console(tab)


# -- nodes


@test("a node shows what is on it and goes in and out of maintenance")
def nodes(binary):
    node = Node(binary, "-node=one", config={"service": {
        "name": "web", "port": 80, "tags": ["rails"]}}).start()
    until("the service is known",
          lambda: node.get("/v1/catalog/service/web"))
    node.put("/v1/session/create", {"Name": "my-session"})
    tab = see(node, "dc1/nodes", "one")
    tab.click_text("one")
    for part in ("rails", "my-session", "Serf Health Status",
                 node.address):
        tab.until_text(part)
    node.put("/v1/session/create", {"Name": "a-later-session"})
    tab.until_text("a-later-session")
    tab.click_text("Start maintenance …")
    tab.fill("dialog input[name=reason]", "new disks")
    tab.click("dialog button[type=submit]")
    tab.until_text("new disks")
    until("the node is in maintenance", lambda: [
        one for one in node.get("/v1/health/node/one")
        if one["CheckID"] == "_node_maintenance"])
    tab.click_text("End maintenance")
    tab.until_has("main")
    until("maintenance has ended", lambda: not [
        one for one in node.get("/v1/health/node/one")
        if one["CheckID"] == "_node_maintenance"])
    tab.until_text("Start maintenance")
    check_console(tab)


# -- keys


@test("a key is created, looked at, edited, and deleted with all around it")
def keys(binary):
    node = Node(binary).start()
    tab = see(node, "dc1/kv/", "No keys here")
    tab.click_text("New key …")
    tab.fill("dialog input[name=key]", "app/config")
    tab.fill("dialog textarea", '{"port": 1, "big": 12345678901234567890}')
    tab.fill("dialog input[name=flags]", "42")
    tab.click_text("Create")
    tab.until_text('"port": 1')
    contains(tab.text(), '"big": 12345678901234567890\n', "set out JSON")
    contains(tab.text(), "42", "flags")
    tab.press("e")
    tab.fill("textarea", "plain")
    tab.press(CONTROL, ENTER)
    tab.until_text("plain", "pre.value")
    entry = node.get("/v1/kv/app/config")[0]
    equal((entry["Value"], entry["Flags"]), (text64("plain"), 42), "stored")
    # Creating a key must not overwrite one that exists.
    tab.open(f"http://{node.address}:8500/ui/dc1/kv/app/")
    tab.click_text("New key …")
    tab.fill("dialog input[name=key]", "config")
    tab.click_text("Create")
    tab.until_text("A key with this name already", "dialog")
    tab.click_text("Cancel")
    until("a question", tab.question)
    tab.call("POST", "/alert/accept")
    node.put("/v1/kv/app/other", b"1")
    node.put("/v1/kv/apple", b"1")
    tab.until_text("other")
    tab.click_text("Delete all …")
    tab.until_text("2 keys will be deleted", "dialog")
    contains(tab.text("dialog"), "app/other", "the preview")
    node.put("/v1/kv/app/third", b"1")  # after the preview was shown
    tab.click("dialog button.danger")
    tab.until_text("The keys have changed", "dialog")
    tab.click("dialog button.danger")
    until("the keys are gone",
          lambda: node.get("/v1/kv/?keys") == ["apple"])
    tab.until_text("apple")
    check_console(tab)


def conflict(node, tab, mine):
    """Leaves an editor open whose save met another change of the key."""
    node.put("/v1/kv/shared", b"one\ntwo\nthree\nfour\n")
    tab.open(f"http://{node.address}:8500/ui/dc1/kv/shared")
    tab.until_text("four", "pre.value")
    tab.press("e")
    tab.fill("textarea", mine)
    node.put("/v1/kv/shared", b"ONE\ntwo\nthree\nfour\n")
    tab.until_text("The key has changed since you started editing")
    tab.click_text("Save")
    tab.until_text("Another client changed this key")
    equal(node.http("GET", "/v1/kv/shared?raw").text,
          "ONE\ntwo\nthree\nfour\n", "what is stored")


@test("changes at both ends of a long text are compared line by line")
def long_difference(binary):
    node = Node(binary).start()
    lines = [f"line {number}" for number in range(5000)]
    node.put("/v1/kv/shared", "\n".join(lines))
    tab = see(node, "dc1/kv/shared", "line 1")
    tab.press("e")
    tab.fill("textarea", "mine")
    node.put("/v1/kv/shared", "\n".join(["first", *lines[1:-1], "last"]))
    tab.until_text("The key has changed since you started editing")
    tab.click_text("Save")
    tab.until_text("unchanged lines: 4994", "[aria-label='Their changes']")


@test("a save that conflicts shows both changes and loses neither")
def conflicts(binary):
    node = Node(binary).start()
    tab = browser()

    def stored():
        return node.http("GET", "/v1/kv/shared?raw").text

    conflict(node, tab, "one\ntwo\nthree\nFOUR\n")
    contains(tab.text("[aria-label='Their changes']"), "+ ONE")
    contains(tab.text("[aria-label='Your changes']"), "+ FOUR")
    tab.click_text("Merge both changes")
    tab.until_gone(".conflict")
    tab.click_text("Save")
    until("both are stored", lambda: stored() == "ONE\ntwo\nthree\nFOUR\n")
    conflict(node, tab, "uno\ntwo\nthree\nfour\n")
    check("Merge both" not in tab.text(), "changes of one line are merged")
    tab.click_text("Overwrite theirs with mine")
    until("mine is stored", lambda: stored() == "uno\ntwo\nthree\nfour\n")
    conflict(node, tab, "mine")
    tab.click_text("Discard my changes")
    tab.until_text("ONE", "pre.value")
    # Deleting the key while it is edited is a conflict, too.
    tab.press("e")
    tab.fill("textarea", "again")
    node.http("DELETE", "/v1/kv/shared")
    tab.click_text("Save")
    tab.until_text("Another client deleted this key")
    tab.click_text("Recreate the key with my value")
    until("it is stored again", lambda: stored() == "again")
    check_console(tab)


@test("work that is not saved is not lost by leaving, nor flags by their size")
def unsaved(binary):
    node = Node(binary).start()
    flags = 2**63 + 1  # a number of JavaScript cannot hold it
    node.put(f"/v1/kv/mine?flags={flags}", b"before")
    tab = see(node, "dc1/kv/", "mine")
    tab.click_text("mine")
    tab.until_text(str(flags))
    tab.press("e")
    tab.fill("textarea", "after")
    for leave in (lambda: tab.click_text("Services"),
                  lambda: tab.js("setTimeout(() => history.back())")):
        leave()
        until("a question", tab.question)
        tab.call("POST", "/alert/dismiss")
        equal(tab.path(), "/ui/dc1/kv/mine", "the address")
        equal(tab.js("return document.querySelector('textarea').value"),
              "after", "the text")
    tab.click_text("Save")
    until("it is saved", lambda: node.http("GET", "/v1/kv/mine?raw").text
          == "after")
    equal(node.get("/v1/kv/mine")[0]["Flags"], flags, "flags")
    tab.click_text("Services")
    until("the list", lambda: tab.text("h1") == "Services")
    check_console(tab)


@test("ten thousand keys are listed, filtered, searched, and the search "
      "stopped")
def many_keys(binary):
    node = Node(binary).start()
    in_transactions(node, [{"KV": {
        "Verb": "set", "Key": f"many/key-{i:05}",
        "Value": text64(f"value number {i}")}} for i in range(10_000)])
    tab = see(node, "dc1/kv/many/", "key-00000")
    check(tab.count("tbody tr") < 100, "all rows are in the page")
    type_in(tab, ".filter", "07777")
    until("one row", lambda: tab.count("tbody tr") == 1)
    tab.fill("input[name=find]", "NUMBER 4242")
    tab.press(ENTER)
    tab.until_text("1 key found")
    contains(tab.text("tbody"), "key-04242")
    contains(tab.text("tbody mark"), "number 4242")
    tab.fill("input[name=find]", "value")
    tab.press(ENTER)
    tab.until_text("The search stopped")
    # Stops a search by hand, long before its end: answers are held back.
    tab.js("""const fetch_now = window.fetch;
      window.fetch = async (...of) => {
        if (String(of[0]).includes('/txn')) await new Promise(go =>
          { window.let_go = go; });
        return fetch_now(...of);
      };""")
    tab.fill("input[name=find]", "number 1")
    tab.press(ENTER)
    until("a read is held", lambda: tab.js("return !!window.let_go"))
    tab.click_text("Stop")
    tab.js("window.let_go()")
    tab.until_text("stopped")
    check_console(tab)


@test("keys are imported from a file and exported to one")
def transfer(binary, home):
    node = Node(binary).start()
    node.put("/v1/kv/in/a", b"old")
    (home / "keys.json").write_text(json.dumps([
        {"key": "in/a", "flags": 3, "value": text64("new")},
        {"key": "in/<b>", "flags": 0, "value": text64("bold")}]))
    (home / "bad.json").write_text('[{"key": "x", "value": "%"}]')
    tab = see(node, "dc1/kv/", "in/")
    tab.click_text("Import …")
    tab.attach("dialog input[type=file]", home / "bad.json")
    tab.until_text("is not base64", "dialog")
    tab.attach("dialog input[type=file]", home / "keys.json")
    tab.until_text("1 key will be created, 1 changed and 0 deleted", "dialog")
    tab.click("dialog button[type=submit]")
    tab.until_text("2 keys imported", "dialog")
    tab.click_text("Close")
    equal(node.http("GET", "/v1/kv/in/a?raw").text, "new", "a value")
    tab.click_text("Export …")
    tab.click_text("Prepare export")
    tab.until_text("2 keys ready", "dialog")
    tab.click_text("Save the file")
    file = tab.downloads / "keys.json"
    until("the file is there", file.exists)
    equal(json.loads(file.read_text())[1],
          {"key": "in/a", "flags": 3, "value": text64("new")}, "an entry")
    check_console(tab)


# -- coordination and the cluster


@test("sessions, locks, prepared queries and events have a tab each")
def coordination(binary):
    node = Node(binary).start()
    register(node, "n1", "web", "passing", Port=8080)
    session = node.put("/v1/session/create", {"Name": "holder"}).json()["ID"]
    node.put(f"/v1/kv/the/lock?acquire={session}", b"mine")
    node.http("POST", "/v1/query", {"Name": "near-web", "Service": {
        "Service": "web"}}).ok()
    tab = see(node, "dc1/coordination", "holder")
    tab.click_text("Locks")
    tab.until_text("the/lock")
    contains(tab.text("tbody"), "holder")
    tab.click_text("the/lock")
    tab.until_text("holder on")
    tab.open(f"http://{node.address}:8500/ui/dc1/coordination/queries")
    tab.until_text("near-web")
    tab.click_text("Run")
    tab.until_text("10.0.0.1:8080")
    tab.click_text("Events")
    if node.http("GET", "/v1/event/list").status == 200:
        tab.until_text("No events yet")
        tab.fill("input[name=name]", "deploy")
        tab.fill("input[name=payload]", "v<2>")
        tab.click_text("Fire")
        tab.until_text("v<2>", "tbody")
    else:
        tab.until_text("Not available")
    tab.click_text("Sessions")
    tab.click_text("Destroy …")
    tab.click("dialog button.danger")
    tab.until_text("No sessions.")
    equal(node.get("/v1/session/list"), [], "sessions")
    check_console(tab)


@test("the cluster shows Raft, autopilot, members and metrics")
def cluster(binary):
    node = Node(binary, "-node=one").start()
    tab = see(node, "dc1/cluster?all-busy=1&all-metrics=1", "Raft")
    for part in ("leader", "healthy", "1 member", "alive",
                 f"{node.address}:8300", "consul.raft.applied_index",
                 "loop 0", "raft_peer", "Queued messages"):
        tab.until_text(part)
    # Fakes two nodes with coordinates, as this agent may have none.
    tab.js("""const fetch_now = window.fetch;
      const at = (Node, x) => ({ Node, Coord: {
        Vec: [x, 0], Height: 0.001, Adjustment: 0, Error: 1 } });
      window.fetch = (path, how) => path.startsWith('/v1/coordinate/nodes')
        ? Promise.resolve(new Response(JSON.stringify(
          [at('one', 0), at('two', 0.04)]))) : fetch_now(path, how);""")
    tab.click_text("Refresh")
    tab.until_text("42 ms", "table.matrix")
    tab = see(node, "nowhere/services", "No path to this datacenter")
    tab.js("const s = document.querySelector('.datacenter select');"
           "s.value = 'dc1'; s.dispatchEvent(new Event('change'));")
    tab.until_text("1 service")
    equal(tab.path(), "/ui/dc1/services", "the address")
    check_console(tab)


@test("the switch shows another datacenter, and its address stays with it")
def datacenters(binary, home):
    east = Node(binary, "-dev", "-datacenter=east").start()
    west = Node(binary, "-server", "-bootstrap-expect=1", "-datacenter=west",
                f"-retry-join-wan={east.address}",
                data_dir=home / "west").start()
    register(west, "n1", "of-the-west", "passing")
    until("they know of each other", lambda: sorted(
        east.get("/v1/catalog/datacenters")) == ["east", "west"])
    tab = see(east, "services", "consul")
    check("of-the-west" not in tab.text(), "a service of elsewhere")
    tab.until_text("west", ".datacenter")
    tab.js("const s = document.querySelector('.datacenter select');"
           "s.value = 'west'; s.dispatchEvent(new Event('change'));")
    tab.until_text("of-the-west")
    equal(tab.path(), "/ui/west/services", "the address")
    tab.click_text("of-the-west")
    tab.until_text("it is passing")
    register(west, "n1", "of-the-west", "critical")
    tab.until_text("it is critical")  # live updates work across datacenters
    check_console(tab)


@test("the cluster's page shows a member that joins")
def member_joins(binary, home):
    server = Node(binary).start()
    tab = see(server, "dc1/cluster", "1 member")
    tab.until_text("%", "main")  # the second measurement of the loops
    tab.js("""const real_fetch = window.fetch;
      window.health_reads = 0;
      window.fetch = (path, options) =>
        path.includes('autopilot/health') && ++window.health_reads < 4
          ? Promise.resolve(new Response('{"Healthy":false,"Servers":[]}'))
          : real_fetch(path, options);""")
    Node(binary, "-node=newcomer", f"-retry-join={server.address}",
         data_dir=home / "client").start()
    tab.until_text("2 members")
    until("the page polls until the cluster is healthy",
          lambda: tab.js("return window.health_reads") >= 4)
    check_console(tab)


@test("the death of a leader is seen on the cluster's page as it happens")
def leader_dies(binary, home):
    three = Cluster(binary, home, config={"ui": True})
    first = three.leader()
    watched = three.others(first)[0]
    names = {one.address: f"s{i}" for i, one in enumerate(three.nodes)}
    until("three members are known", lambda: len(
        watched.get("/v1/health/service/consul")) == 3)
    tab = see(watched, "dc1/cluster", "3 members")
    tab.until_text(names[first.address], ".of-leaders")
    tab.js("window.same_page = true")
    first.kill()
    tab.until_text("✕ failed")

    def last_seen():
        leader = three.leader(three.others(first))
        return names[leader.address] == tab.text(".of-leaders tbody td")

    until("the last leader seen is the one there is", last_seen)
    check(tab.js("return window.same_page"), "the page was loaded again")


# -- behaviour


@test("the keyboard alone reaches every section, opens rows and goes back")
def keyboard(binary):
    node = Node(binary).start()
    register(node, "n1", "alpha", "passing")
    tab = see(node, "services", "alpha")
    for key, title in (("n", "Nodes"), ("k", "Keys"), ("c", "Cluster"),
                       ("v", "Overview"), ("f", "Configuration entries"),
                       ("o", "Coordination"), ("s", "Services")):
        tab.press("g", key)
        until(f"the heading is {title}", lambda: tab.text("h1") == title)
        equal(tab.js("return document.activeElement.tagName"), "H1", "focus")
    tab.until_text("alpha")
    tab.press("/")
    tab.press(*"alph", ESCAPE)
    until("one row", lambda: tab.count("tbody tr") == 1)
    tab.press("j")
    tab.press(ENTER)
    until("the service", lambda: tab.text("h1") == "alpha")
    tab.back()
    until("the list", lambda: tab.text("h1") == "Services")
    tab.press("?")
    tab.until_has("dialog[open]")
    contains(tab.text("dialog"), "search or filter")
    tab.press(ESCAPE)
    tab.until_gone("dialog")
    check_console(tab)


@test("a hidden page asks for nothing and catches up when it is seen")
def hidden(binary):
    node = Node(binary).start()
    register(node, "n1", "first")
    tab = see(node, "services", "first")
    tab.js("""window.asked = 0;
      const fetch_now = window.fetch;
      window.fetch = (...of) => { window.asked++; return fetch_now(...of); };
      Object.defineProperty(document, 'hidden',
        { get: () => window.is_hidden, configurable: true });
      window.is_hidden = true;
      document.dispatchEvent(new Event('visibilitychange'));""")
    tab.until_text("paused", ".live")
    register(node, "n2", "second")
    equal(tab.js("return window.asked"), 0, "requests of a hidden page")
    check("second" not in tab.text(), "a hidden page was updated")
    tab.js("window.is_hidden = false;"
           "document.dispatchEvent(new Event('visibilitychange'));")
    tab.until_text("second")
    check_console(tab)


@test("an agent that stops, a missing leader and a missing thing are told")
def states(binary):
    node = Node(binary).start()
    tab = see(node, "dc1/services/nothing", "No instances")
    tab = see(node, "dc1/kv/nothing", "No such key")
    tab = see(node, "dc1/nodes/nobody", "No such node")
    tab = see(node, "dc1/elsewhere", "no such page")
    tab = see(node, "services", "consul")
    node.kill()
    tab.until_text("The agent cannot be reached")
    contains(tab.text(), "consul", "what was known")
    node.restart()
    until("the notice is gone",
          lambda: "cannot be reached" not in tab.text())
    alone = Node(binary, "-server", "-ui", "-bootstrap-expect=3")
    alone.flags = [f"-data-dir={alone.home}/data", *alone.flags[:-1]]
    alone.launch()

    def answers():
        try:
            return alone.http("GET", "/ui/").status == 200
        except OSError:
            return False

    until("the page is there", answers)
    tab = see(alone, "", "The cluster has no leader")


@test("a token is sent with every request and can be limited to its tab")
def tokens(binary):
    node = Node(binary).start()
    tab = see(node, "services", "consul")
    tab.js("""window.tokens = [];
      const fetch_now = window.fetch;
      window.fetch = (path, how) => {
        window.tokens.push(how?.headers?.['X-Consul-Token']);
        return fetch_now(path, how);
      };""")
    tab.click_text("Token")
    tab.fill("dialog input[name=token]", "secret")
    tab.click("dialog input[name=remember]")
    tab.click("dialog button[type=submit]")
    until("it is used", lambda: "secret" in tab.js("return window.tokens"))
    equal(tab.js("return sessionStorage.getItem('token')"), "secret", "token")
    equal(tab.js("return localStorage.length"), 0, "kept for longer")
    check("secret" not in tab.path(), "the address tells the token")
    tab.js("sessionStorage.clear()")


# -- safety

HOSTILE = ("<script>window.pwned=1</script>", '"><img src=x onerror=pwned=1>',
           "javascript:window.pwned=1", "a\u202egnp.exe", "../../etc",
           "{{constructor}}", "ünïcödé 日本", "a b\tc", "%00%2e%2e")


@test("hostile names and values are text and nothing else")
def hostile(binary):
    node = Node(binary).start()
    for i, name in enumerate(HOSTILE):
        register(node, f"h{i} {name}", name, "warning", Tags=[name],
                 Meta={"note": name})
    in_transactions(node, [{"KV": {
        "Verb": "set", "Key": f"{i}{name}", "Value": text64(f"of {name}")}}
        for i, name in enumerate(HOSTILE)])
    tab = see(node, "services", "window.pwned=1")
    contains(tab.text(), "aU+202Egnp.exe", "a name with a mark of direction")
    equal(tab.count("tbody tr"), len(HOSTILE) + 1, "rows")
    for place, wait in (("nodes", "pwned"), ("kv/?find=pwned", "3 keys"),
                        ("nodes/h0", "No such node")):
        see(node, f"dc1/{place}", wait)
    for i, name in enumerate(HOSTILE):
        see(node, "dc1/kv/", "ünïcödé")
        steps = re.findall("[^/]+/?", f"{i}{name}")
        for step in steps:
            until(f"a link {step!r}", lambda: tab.js(
                "const a = [...document.querySelectorAll('tbody a')].find(a =>"
                " a.innerText.replace('U+202E', '\u202e')"
                ".replace('U+0009', '\t') === arguments[0]);"
                "a?.click(); return !!a", step))
        tab.until_text("of " + name.replace("\u202e", "U+202E")
                       .split("\t")[0], "pre.value")
    seen = tab.js("return [window.pwned, document.scripts.length,"
                  "document.images.length]")
    equal(seen, [None, 1, 0], "what ran, scripts, images")
    check_console(tab)


@test("large and binary values are shown, and a text keeps its line ends")
def values(binary):
    node = Node(binary).start()
    node.put("/v1/kv/large", b"x" * 512 * 1024)
    node.put("/v1/kv/binary", bytes(range(256)))
    node.put("/v1/kv/lines", b"one\r\ntwo\r\n")
    node.put("/v1/kv/marks", "a\u202eb\u200bc".encode())
    tab = see(node, "dc1/kv/large", "512.0 KiB")
    tab.click_text("Show all 512.0 KiB")
    until("all of it", lambda: tab.js(
        "return document.querySelector('pre.value').textContent.length")
        == 512 * 1024)
    tab = see(node, "dc1/kv/binary", "00000000  00 01 02 03")
    contains(tab.text(), "binary", "the kind")
    check("Edit" not in tab.text(), "bytes can be edited as text")
    tab = see(node, "dc1/kv/marks", "aU+202EbU+200Bc")
    tab = see(node, "dc1/kv/lines", "two")
    tab.press("e")
    tab.fill("textarea", "one\nthree\n")
    tab.click_text("Save")
    until("it is stored", lambda: node.http("GET", "/v1/kv/lines?raw").body
          == b"one\r\nthree\r\n")
    check_console(tab)


@test("every view can be read, named and reached, light, dark and narrow")
def accessible(binary):
    node = Node(binary, "-node=one").start()
    for status in ("passing", "warning", "critical"):
        register(node, f"n-{status}", "web", status, ID=f"web-{status}",
                 Tags=["a-tag"], Meta={"k": "v"})
    session = node.put("/v1/session/create", {"Name": "holder"}).json()["ID"]
    node.put(f"/v1/kv/lock?acquire={session}", b'{"a": [1, "b", null]}')
    node.put("/v1/kv/dir/key", bytes(range(256)))
    places = {"dc1/services": "web", "dc1/services/web": "web-passing",
              "dc1/config": "No configuration",
              "dc1/nodes": "n-passing", "dc1/nodes/one": "Round-trip times",
              "dc1/kv/": "dir/", "dc1/kv/lock": "holder",
              "dc1/kv/dir/key": "00000000", "dc1/kv/?find=1": "keys found",
              "dc1/lookup?ask=web": "Reason",
              "dc1/coordination": "holder", "dc1/coordination/locks": "lock",
              "dc1/coordination/queries": "No prepared",
              "dc1/cluster": "Metrics of this agent"}
    tab = browser()
    for place, wait in places.items():
        tab = see(node, place, wait)
        for width, dark in ((1280, False), (360, True)):
            tab.resize(width, 800)
            tab.prefer_dark(dark)
            check_accessible(tab, f"{place}, {width} wide")
        check_by_axe(tab, place)  # narrow and dark, where texts are hardest to
                                  # read
    tab.prefer_dark(False)
    tab = see(node, "dc1/kv/lock", "holder")
    tab.press("e")
    tab.until_has("textarea")
    check_accessible(tab, "the editor")
    tab = see(node, "dc1/kv/", "dir/")
    tab.click_text("New key …")
    tab.until_has("dialog[open]")
    check_accessible(tab, "a dialog")
    check_by_axe(tab, "a dialog")
    check_console(tab)
    if axe.source() is None:
        raise Skipped("axe-core is not available")


if __name__ == "__main__":
    main()
