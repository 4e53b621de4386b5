#!/usr/bin/env python3
"""Seeded tests of the whole web UI: open pages equal fresh ones, and its writes
equal those of the API. PRAETOR_SEED selects the seed."""

import difflib
import os
import random
import re

from browser import Browser, check_console
from node import check, equal, main, test, text64, until
from ui_pages import ROOT, SlowNetwork, double_click, secure_node, see_with

SEED = int(os.environ.get("PRAETOR_SEED", "1"))
EXACT = "connect/intentions/exact?destination=db&source="
TOKEN = "11111111-0000-4000-8000-000000000001"


class Site:
    """A node with one record of each kind, and another client's changes."""

    def __init__(self, binary):
        self.node = secure_node(binary)
        until("the node's check", lambda: self.get("health/node/one"))
        self.ids = {"policy": self.put("acl/policy", {"Name": "p"})["ID"],
                    "role": self.put("acl/role", {"Name": "r"})["ID"]}
        self.put("acl/token", {"AccessorID": TOKEN, "Description": "t"})
        self.sessions = [self.put("session/create", {"Name": name})["ID"]
                         for name in ("s0", "s1")]
        self.put("agent/token/default", {"Token": "root"})  # for DNS
        for change in self.changes():
            change(0)

    def get(self, path):
        found = self.node.http("GET", f"/v1/{path}", headers=ROOT)
        return [] if found.status == 404 else found.ok().json()

    def put(self, path, body=None, method="PUT"):
        done = self.node.http(method, f"/v1/{path}", body, ROOT).ok()
        return done.json() if done.body else None

    def delete(self, path):
        self.put(path, method="DELETE")

    def changes(self):
        """Each takes a number, and leaves a state that depends on it."""
        def instance(n):
            self.put("catalog/register", {
                "Node": "host", "Address": f"10.0.0.{1 + n}", "Service": {
                    "Service": "web", "Port": 80 + n, "Tags": [f"v{n}"]},
                "Check": {"CheckID": "c", "Name": "c", "ServiceID": "web",
                          "Status": ("passing", "warning")[n % 2]}})

        def lock(n):
            self.put(f"kv/lock?release={self.sessions[1 - n % 2]}")
            self.put(f"kv/lock?acquire={self.sessions[n % 2]}")

        def grants(n):
            links = {"Policies": [{"ID": self.ids["policy"]}] * (n % 2),
                     "Description": f"d{n}"}
            self.put(f"acl/policy/{self.ids['policy']}", {
                "Name": f"p{n}", "Rules": f'key "k{n}" {{ policy = "read" }}'})
            self.put(f"acl/role/{self.ids['role']}", {"Name": "r", **links})
            self.put(f"acl/token/{TOKEN}", links)

        return [
            instance, lock, grants,
            lambda n: self.put("kv/app/a", f"value {n}"),
            lambda n: self.put(f"kv/app/k{n}", "x"),
            lambda n: self.put(EXACT + f"from{n}", {"Action": "allow"}),
            lambda n: self.put("config", {
                "Kind": "service-defaults", "Name": "web",
                "MaxInboundConnections": 1 + n}),
            lambda n: self.put("config", {"Kind": "service-resolver",
                                          "Name": f"svc{n}"}),
            lambda n: self.put("session/create", {"Name": f"more{n}"}),
            lambda n: self.put(f"event/fire/e{n}", "x"),
            lambda n: self.put("query", {
                "Name": f"q{n}", "Service": {"Service": "web"}}, "POST"),
            lambda n: self.put("peering/token", {"PeerName": f"peer{n}"},
                               "POST"),
            lambda n: self.put("operator/autopilot/configuration",
                               {"MaxTrailingLogs": 300 + n}),
            lambda n: self.put("catalog/register", {
                "Node": "host", "SkipNodeUpdate": True, "Service": {
                    "Service": "web-proxy", "Kind": "connect-proxy", "Port": 1,
                    "Proxy": {"DestinationServiceName": "web", "Upstreams": [
                        {"DestinationName": f"up{n}", "LocalBindPort": 2}]}}})]


PAGES = """overview changes services services/web services/web?tab=topology
    nodes nodes/host nodes/one lookup?ask=web kv/ kv/app/ kv/app/a kv/lock
    kv/app/?history kv/app/a?history kv/app/a?compare=lock coordination
    coordination/locks coordination/queries coordination/events mesh peers
    peers/peer0 config config/service-defaults/web access/tokens
    access/tokens/{token} access/policies access/policies/{policy} access/roles
    access/roles/{role} access/templates access/auth-methods access/intentions
    cluster cluster/clients""".split()

# These parts are measurements, or say how old they are.
PAGE_TEXT = """
  const main = document.querySelector('main[aria-busy=false]');
  if (!main || main.querySelector('.loading')) return null;
  const skipped = [...main.querySelectorAll(
    '.watchers, .usage, .of-busy, .of-metrics, .of-raft')];
  for (const part of skipped) part.style.display = 'none';
  const fields = [...main.querySelectorAll('input, textarea, select')]
    .map(one => `${one.name} ${one.value} ${one.checked}`);
  const text = [main.innerText, ...fields].join('\\n');
  for (const part of skipped) part.style.display = '';
  return text;"""
VOLATILE = re.compile(
    r"since .*|\d+:\d\d:\d\d\s[AP]M|Measuring\n*|Show all [\d\u202f]+\n*"
    r"|(?<=Commit index\n)\d+|(?<=\(this agent\)\n)\d+")


def page_text(tab):
    text = tab.js(PAGE_TEXT)
    return text and re.sub(r"\n+", "\n", VOLATILE.sub("", text))


@test("after changes from outside, each open page equals a fresh one")
def open_pages(binary):
    chance, site, fresh = random.Random(SEED), Site(binary), Browser()
    base = f"http://{site.node.address}:8500/ui/"
    fresh.open(base)
    fresh.js("sessionStorage.setItem('token', 'root')")
    fresh.resize(1280, 900)
    for number, page in enumerate(chance.sample(PAGES, len(PAGES)), 1):
        page = "dc1/" + page.format(token=TOKEN, **site.ids)
        tab = see_with("root", site.node, page, None)
        until(f"{page} has loaded", lambda tab=tab: page_text(tab))
        changes = site.changes()
        for change in chance.sample(changes, len(changes)):
            change(number)
        fresh.open(base + page)
        texts = []

        def are_equal(tab=tab, texts=texts):
            texts[:] = page_text(tab) or "", page_text(fresh) or ""
            return texts[0] == texts[1] and texts[0]

        try:
            until("equal pages", are_equal)
        except AssertionError:
            check(False, f"seed {SEED}, {page}:\n" + "\n".join(
                difflib.unified_diff(*(text.split("\n") for text in texts))))
        check_console(tab)
    fresh.close()


def state_of(site):
    def fields(path, *names):
        return sorted(repr([one.get(name) for name in names])
                      for one in site.get(path))

    return {
        "keys": fields("kv/?recurse", "Key", "Value", "Flags", "ExpirationTTL"),
        "locks": [one["Key"] for one in site.get("kv/?recurse")
                  if one.get("Session")],
        "intentions": fields("connect/intentions", "SourceName", "Action",
                             "Description"),
        "entries": fields("config/service-defaults", "Name", "Protocol",
                          "MaxInboundConnections"),
        "policies": fields("acl/policies", "Name", "Description"),
        "roles": fields("acl/roles", "Name", "Description"),
        "tokens": fields("acl/tokens", "Description"),
        "instances": fields("catalog/service/db", "ServiceID",
                            "ServiceWeights"),
        "checks": fields("health/node/host", "CheckID", "Status", "Notes"),
        "sessions": fields("session/list", "Name"),
        "events": fields("event/list", "Name", "Payload"),
        "peerings": fields("peerings", "Name")}


def register_db(site):
    site.put("catalog/register", {"Node": "host", "SkipNodeUpdate": True,
                                  "Service": {"Service": "db"}})


def order(verb, query=""):
    return lambda site: site.put(
        f"operator/node/{verb}?node=host&service-id=db{query}")


def hold_lock(site):
    site.ids["session"] = site.put("session/create", {
        "Name": "a-holder", "LockDelay": "0s"})["ID"]
    site.put(f"kv/held?acquire={site.ids['session']}&ttl=1h", "x")


def create(kind, **record):
    def run(site):
        made = site.put(f"acl/{kind}", record)
        site.ids["made"] = made.get("ID") or made["AccessorID"]
    return run


def put_keys(*keys):
    return lambda site: [site.put(f"kv/{key}", "old") for key in keys]


def allow(source):
    return lambda site: site.put(EXACT + source,
                                 {"Action": "allow", "Description": "why"})


def define(name, protocol="tcp"):
    return lambda site: site.put("config", {
        "Kind": "service-defaults", "Name": name, "Protocol": protocol})


def writes(home):
    """Each has its preparation, its page, the user's steps, and the same write
    through the API. A step is a button's text, or a field and its content."""
    (home / "value").write_text("file")
    (home / "keys.json").write_text(
        f'[{{"key": "from/x", "value": "{text64("new")}"}}]')
    return [
        (None, "kv/",
         ["New key …", ("key", "made"), ("value", "new"), "Create"],
         lambda site: site.put("kv/made", "new")),
        (put_keys("edited?ttl=1h"), "kv/edited",
         ["Edit", ("value", "new"), "Save"],
         lambda site: site.put("kv/edited?ttl=1h", "new")),
        (put_keys("replaced?flags=3"), "kv/replaced",
         ["Replace with file …", ("file", home / "value"), "Replace"],
         lambda site: site.put("kv/replaced?flags=3", "file")),
        (put_keys("gone", "gone2"), "kv/gone", ["Delete …", "Delete"],
         lambda site: site.delete("kv/gone")),
        (put_keys("tree/a", "tree/b", "treetop"), "kv/tree/",
         ["Delete all …", "Delete 2 keys"],
         lambda site: site.delete("kv/tree/?recurse")),
        (put_keys("undone"), "kv/undone", ["Delete …", "Delete", "Undo"],
         lambda site: None),
        (put_keys("into/y"), "kv/into/",
         ["Import …", ("file", home / "keys.json"), "Import"],
         lambda site: site.put("kv/into/x", "new")),
        (put_keys("back/x"), "kv/back/?history", ["Revert …", "Delete 1 key"],
         lambda site: site.delete("kv/back/x")),
        (hold_lock, "kv/held", ["Release the lock …", "Release only this key"],
         lambda site: site.put(f"kv/held?release={site.ids['session']}&ttl=1h",
                               "x")),
        (hold_lock, "kv/held", ["Release the lock …", "Destroy the session"],
         lambda site: site.put(f"session/destroy/{site.ids['session']}")),
        (None, "coordination/events",
         [("name", "go"), ("payload", "x"), "Fire"],
         lambda site: site.put("event/fire/go", "x")),
        (None, "access/intentions",
         [("source", "new"), ("destination", "db"), "Set"],
         lambda site: site.put(EXACT + "new", {"Action": "allow"})),
        (allow("turned"), "access/intentions",
         [("source", "turned"), ("destination", "db"), ("action", "deny"),
          "Set", "Change to deny"],
         lambda site: site.put(EXACT + "turned",
                               {"Action": "deny", "Description": "why"})),
        (allow("ended"), "access/intentions?q=ended", ["Delete …", "Delete"],
         lambda site: site.delete(EXACT + "ended")),
        (None, "access/tokens?new", [("Description", "mine"), "Create"],
         create("token", Description="mine")),
        (None, "access/roles?new", [("Name", "mine"), "Create"],
         create("role", Name="mine")),
        (create("policy", Name="edited"), "access/policies/{made}",
         [("Description", "mine"), "Save"],
         lambda site: site.put(f"acl/policy/{site.ids['made']}",
                               {"Name": "edited", "Description": "mine"})),
        (create("token", Description="gone"), "access/tokens/{made}",
         ["Delete …", "Delete"],
         lambda site: site.delete(f"acl/token/{site.ids['made']}")),
        (define("edited"), "config/service-defaults/edited",
         [("Protocol", "http"), "Save"], define("edited", "http")),
        (define("gone"), "config/service-defaults/gone", ["Delete …", "Delete"],
         lambda site: site.delete("config/service-defaults/gone")),
        (register_db, "services/db",
         ["Weights …", ("if-passing", "5"), "Set weights"],
         order("weights", "&if-passing=5&if-warning=1")),
        (register_db, "services/db",
         ["Start maintenance …", ("reason", "disk"), "Start maintenance"],
         order("maintenance", "&enable=true&reason=disk")),
        (register_db, "services/db", ["Deregister …", "Deregister"],
         order("deregister")),
        (None, "peers", ["Generate token …", ("peer", "mine"), "Generate"],
         lambda site: site.put("peering/token", {"PeerName": "mine"}, "POST"))]


def take_step(tab, step):
    if isinstance(step, str):
        return tab.click_text(step, "button")
    name, content = step
    if name == "file":
        return tab.attach("[name=file]", content)
    if tab.has(f"select[name={name}]") or name == "Protocol":
        return tab.click_text(content, f"select[name={name}] option")
    return tab.fill(f"[name={name}]", content)


@test("each write, clicked twice and delayed beside another client, equals one "
      "call of the API")
def every_write(binary, home):
    chance, ours, twin = random.Random(SEED), Site(binary), Site(binary)
    rows = writes(home)
    chance.shuffle(rows)
    for number, (prepare, page, steps, expected) in enumerate(rows, 1):
        for site in ours, twin:
            site.delete("kv/held")
            if prepare:
                prepare(site)
        tab = see_with("root", ours.node, f"dc1/{page.format(**ours.ids)}",
                       None)
        for step in steps[:-1]:
            take_step(tab, step)
        if steps[-1] == "Undo":
            tab.until_has(".said button")
        network = SlowNetwork(tab)
        double_click(tab, steps[-1])
        network.await_write()
        others = chance.sample(range(len(ours.changes())), 4)
        for site in ours, twin:
            for change in others:
                site.changes()[change](number)
        network.release()
        tab.until_has("main[aria-busy=false]")
        check(not tab.has(".failure"), f"{steps}: {tab.text('.failure')}")
        expected(twin)
        equal(state_of(ours), state_of(twin), f"seed {SEED}, {steps}")
        check_console(tab)


if __name__ == "__main__":
    main()
