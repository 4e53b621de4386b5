#!/usr/bin/env python3
"""The web view shows what changed and undoes it, acts on any node, and shows
clients, the mesh and backups. PRAETOR_PICTURES names a folder for pictures of
the pages."""

import os
import time

from browser import ENTER
from node import Node, check, contains, equal, main, test, text64, until
from proxies import Sidecar, define, intend
from proxies import register as register_with_sidecar
from ui_pages import in_transactions, look_at, register, see, type_in

# How long a page stays open while its memory is watched.
OPEN_SECONDS = float(os.environ.get("PRAETOR_UI_SECONDS", "0"))


def stored(node, key):
    return node.http("GET", f"/v1/kv/{key}?raw").text


@test("changes appear as they happen, are filtered, and stand on their pages")
def changes(binary):
    node = Node(binary, "-node=one").start()
    tab = see(node, "dc1/services", "consul")
    tab.press("g", "h")
    tab.until_text("elected leader in term")
    for value in "25", "<b>0</b>":
        node.put("/v1/kv/app/limit", value)
    register(node, "host", "web", "passing")
    register(node, "host", "web", "critical")
    node.put("/v1/session/create", {"Name": "nightly"})
    for words in ("“25” → “<b>0</b>”", "passing → critical: it is critical",
                  "registered: web", "created: nightly", "127.0.0.1 at one"):
        tab.until_text(words)
    look_at(tab, "changes")
    type_in(tab, ".filter", "limit")
    until("two rows", lambda: tab.count("tbody tr") == 2)
    tab.click_text("60 minutes")
    until("the same two", lambda: tab.count("tbody tr") == 2)
    for place, words in (("services/web", "passing → critical"),
                         ("nodes/host", "joined"), ("kv/app/limit", "“25” →")):
        see(node, f"dc1/{place}", "Change history").until_text(words, ".strip")
    off = Node(binary, config={"journal": {"enabled": False}}).start()
    see(off, "dc1/changes", "journal.enabled")


@test("a config entry goes back as its preview shows, or not at all")
def revert_entry(binary):
    node = Node(binary).start()
    entry = {"Kind": "service-defaults", "Name": "web"}
    for protocol in "http", "tcp":
        node.put("/v1/config", entry | {"Protocol": protocol})
    tab = see(node, "dc1/changes?kind=config", "Revert")
    tab.click("td.action button")
    tab.until_text('"Protocol": "http"', "dialog")
    look_at(tab, "revert")
    node.put("/v1/config", entry | {"Protocol": "grpc"})
    tab.click("dialog .danger")
    tab.until_text("Another client changed", "dialog")
    tab.click("dialog .danger")
    tab.until_text("grpc → http")


@test("a key and a folder go back as their preview shows, or not at all")
def history(binary):
    node = Node(binary).start()
    node.put("/v1/kv/app/a", "pool = 5\nname = x")
    node.put("/v1/kv/app/b", "kept")
    node.put("/v1/kv/app/a", "pool = 0\nname = x")
    tab = see(node, "dc1/kv/app/a", "Revert")
    contains(tab.text(".strip"), "one line: “pool = 5” → “pool = 0”")
    look_at(tab, "key")
    tab.click(".strip button")
    tab.until_text("+ pool = 5", "dialog")
    node.put("/v1/kv/app/a", "pool = 7\nname = x")
    tab.click_text("Restore 1 key")
    tab.until_text("− pool = 7", "dialog")
    contains(tab.text("dialog"), "Another client changed these keys")
    look_at(tab, "restore")
    tab.click_text("Restore 1 key")
    until("it is back", lambda: stored(node, "app/a").startswith("pool = 5"))
    node.http("DELETE", "/v1/kv/app/?recurse").ok()
    see(node, "dc1/kv/app/", "No keys here").click_text("History")
    tab.until_text("deleted, was “kept”")
    look_at(tab, "history")
    tab.click("tbody button")
    tab.click_text("Restore 2 keys")
    until("both are back", lambda: stored(node, "app/b") == "kept")


@test("versions, keys, folders and datacenters are compared")
def compare(binary):
    far = Node(binary, "-datacenter=dc2").start()
    node = Node(binary, f"-retry-join-wan={far.address}").start()
    until("both", lambda: len(node.get("/v1/catalog/datacenters")) == 2)
    for where, key, value in ((node, "app/a", "old"), (node, "app/a", "new"),
                              (node, "app/b", "same"), (far, "web/b", "same"),
                              (far, "web/a", "far"), (far, "web/c", b"\0\1")):
        where.put(f"/v1/kv/{key}", value)
    tab = see(node, "dc1/kv/app/a?history", "“old” → “new”")
    tab.press("j", ENTER)
    tab.until_text("− old\n+ new")
    see(node, "dc1/kv/app/a?compare=app/b", "− new\n+ same")
    see(node, "dc1/kv/app/", "2 entries").click_text("Compare …")
    tab.until_text("No difference")
    tab.fill("input[name=compare]", "web")
    tab.fill("input[name=other-dc]", "dc2")
    tab.click_text("Compare")
    tab.until_text("Different: 2 of 3 keys")
    contains(tab.text(), "c only in the second")
    look_at(tab, "compare")


@test("an instance of another agent is changed from its page, which shows who "
      "waits for it")
def orders(binary, home):
    node = Node(binary, "-node=one").start()
    other = Node(binary, "-node=two", f"-retry-join={node.address}",
                 data_dir=home).start()
    until("it is a member", lambda: node.get("/v1/health/node/two"))
    other.put("/v1/agent/service/register", {"Name": "web"})
    until("it is known", lambda: node.get("/v1/health/service/web"))
    index = node.http("GET", "/v1/health/service/web").index
    with other.connect() as client:
        client.sendall(f"GET /v1/health/service/web?index={index}&client=shop "
                       "HTTP/1.1\r\nHost: a\r\n\r\n".encode())
        until("it waits", lambda: node.get(
            "/v1/operator/watchers?service=web")[0]["Report"])
        tab = see(node, "dc1/services/web", "up to date, 1 open query")
        tab.click_text("Weights …")
        tab.fill("input[name=if-passing]", "9")
        tab.click_text("Set weights")
        tab.until_text("9 passing, 1 warning")
        tab.until_gone("dialog")
        tab.click_text("Start maintenance …")
        tab.fill("input[name=reason]", "new disk")
        tab.click_text("Start maintenance")
        tab.until_text("maintenance enabled: new disk")
        tab.until_gone("dialog")
        tab.click_text("Refresh")
        tab.until_text("out of date", ".watchers")
        equal(tab.count(".watchers tbody tr"), 1, "clients but the view")
    look_at(tab, "service")
    tab.click_text("Deregister …")
    tab.click_text("Deregister")
    tab.until_text("No instances")
    equal(other.get("/v1/agent/services"), {})


@test("a lock is released after a look at all that its session holds")
def locks(binary):
    node = Node(binary).start()
    node.until_check("serfHealth", "passing")
    session = node.put("/v1/session/create", {"Name": "job"}).json()["ID"]
    for key in "first", "second":
        node.put(f"/v1/kv/{key}?acquire={session}&flags=7", "mine")
    tab = see(node, "dc1/kv/first", "job")
    tab.click_text("Release the lock …")
    tab.until_text("first\nsecond", "dialog")
    contains(tab.text("dialog"), "lock delay of 15 s")
    look_at(tab, "release")
    tab.click_text("Release only this key")
    tab.until_text("Lock held by\nnone")
    equal([(one.get("Session"), one["Flags"], one["Value"])
           for one in node.get("/v1/kv/?recurse")],
          [(None, 7, text64("mine")), (session, 7, text64("mine"))])


@test("an entry is edited in its form and as text, and keeps what neither "
      "touched")
def forms(binary):
    node = Node(binary).start()
    define(node, "proxy-defaults", "global", Config={"protocol": "http"})
    define(node, "service-splitter", "web", Meta={"by": "me"},
           Splits=[{"Weight": 100}])
    tab = see(node, "dc1/access/configuration/service-splitter/web", "Split 1")
    tab.click_text("Add a split")
    tab.fill("fieldset:nth-of-type(1) [name=Weight]", "80")
    tab.fill("fieldset:nth-of-type(2) [name=Weight]", "20")
    tab.fill("fieldset:nth-of-type(2) [name=Service]", "next")
    look_at(tab, "form")
    tab.click_text("Edit as text")
    tab.click_text("Nodes")
    until("a question", tab.question)
    tab.call("POST", "/alert/dismiss")
    tab.click_text("Edit in the form")
    tab.click_text("Save")
    tab.until_text("Saved.", ".said")
    entry = node.get("/v1/config/service-splitter/web")
    equal((entry["Splits"], entry["Meta"]), (
        [{"Weight": 80}, {"Weight": 20, "Service": "next"}], {"by": "me"}))


@test("the mesh shows calls, intentions and refusals; the cluster its backup")
def mesh(binary, home):
    node = Node(binary, "-node=one", config={
        "snapshot": {"path": str(home), "interval": "1h"}}).start()
    register_with_sidecar(node, "db", 8080, 21000)
    register_with_sidecar(
        node, "web", 8081, 21001, [("db", 9191), ("cache", 9192)],
        {"Config": {"envoy_local_cluster_json": '{"connect_timeout": "0s"}'}})
    with Sidecar(node, "web", 0):
        node.until_log("ConnectTimeout")
        tab = see(node, "dc1/mesh", "ConnectTimeout")
        intend(node, "*", "db", "deny")
        tab.until_text("* => db")
        contains(tab.text("tbody tr"), "deny")
        contains(tab.js("return document.title"), "1 rejected")
        look_at(tab, "mesh")
    until("a backup", lambda: node.get("/v1/snapshot/backups")["Last"], 60)
    see(node, "dc1/cluster", "Last successful backup")


@test("the page of changes does not grow on a busy cluster")
def stays_small(binary):
    node = Node(binary).start()
    tab = see(node, "dc1/changes", "elected leader in term")

    def heap_after(seconds):
        end, rounds = time.monotonic() + seconds, 0
        while rounds < 12 or time.monotonic() < end:
            rounds += 1
            mark = str(time.monotonic_ns())
            in_transactions(node, [
                {"KV": {"Verb": "set", "Key": f"k{i}", "Value": text64(mark)}}
                for i in range(512 if rounds <= 12 else 25)])
            until("it is shown", lambda it=mark: it in tab.text("tbody tr"),
                  every=0.2)
        # An answer that is still being read takes a megabyte for a moment.
        sizes = []
        for _ in range(4):
            tab.devtools("HeapProfiler.collectGarbage")
            sizes.append(tab.devtools("Runtime.getHeapUsage")["usedSize"])
            time.sleep(0.5)
        return min(sizes)

    full, later = heap_after(0), heap_after(OPEN_SECONDS)
    print(f"heap: {full} bytes when the page is full, {later} later")
    check(later < full * 1.25, "the page grows")


if __name__ == "__main__":
    main()
