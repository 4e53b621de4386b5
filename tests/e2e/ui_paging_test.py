#!/usr/bin/env python3
"""The paged lists of the web UI."""

from node import Node, check, equal, main, test, until
from ui_pages import register, see, select, type_in

# One of the 5,000 hosts has failed.
MANY_HOSTS = """const fetch_real = window.fetch;
  const names = Array.from({ length: 5000 }, (_, i) => `host-${i}`);
  window.fetch = async (path, how) =>
    path.includes('agent/members') ? Response.json(names.map((Name, i) => ({
      Name, Addr: '10.0.0.1', Port: 8301, Tags: {}, Status: i == 4321 ? 4 : 1
    }))) : path.includes('operator/cluster') ? Response.json({
      Enabled: true, Hosts: names.map(Node => ({
        Node, ID: Node, Role: 'client', EnrolledAt: '2026-01-01T00:00:00Z' }))
    }) : fetch_real(path, how);"""


def start_agent(binary):
    node = Node(binary, "-node=own").start()
    for i in range(120):
        register(node, f"host-{i:03}", f"app-{i:03}",
                 "critical" if i >= 110 else "passing", Tags=[f"v{i % 2}"])
    node.put("/v1/agent/maintenance?enable=true&reason=disks")
    node.until_check("_node_maintenance", "critical")
    node.put("/v1/kv/menu", "CAF\u00c9 NOIR".encode())
    node.put("/v1/kv/wine", b"pinot noir")
    return node


def until_rows(tab, first, count):
    until(f"{count} rows, starting with {first}", lambda: (
        tab.text("tbody a"), tab.count("tbody tr")) == (first, count))


def browse(node):
    tab = see(node, "nodes", "121 nodes")
    until_rows(tab, "own", 100)
    tab.keep_picture("paged-nodes")
    tab.click_text("Next")
    until_rows(tab, "host-089", 21)
    equal(tab.path(), "/ui/dc1/nodes?page=2")
    type_in(tab, ".filter", "APP-11")
    until_rows(tab, "host-110", 10)
    equal(tab.path(), "/ui/dc1/nodes?q=APP-11")
    see(node, "services?by-services=-Service&page=9", "11 without a healthy")
    until_rows(tab, "app-020", 21)
    select(tab, "status", "Critical")
    select(tab, "tag", "v0")
    until_rows(tab, "app-118", 5)
    see(node, "kv/?find=caf%C3%A9+noir", "1 key found")
    until_rows(tab, "menu", 1)
    see(node, "overview", "110 of 121 services healthy, 11 down")
    for text in "On host-110", "in maintenance: disks":
        tab.until_text(text)
    tab.keep_picture("paged-overview")
    return tab


@test("lists are paged, searched and sorted by the server")
def current_server(binary):
    sizes = browse(start_agent(binary)).js("""
      return performance.getEntriesByType('resource')
        .filter(read => /internal.ui|health.state/.test(read.name))
        .map(read => read.decodedBodySize)""")
    check(max(sizes) < 8000, f"the overview read {sizes} bytes")


@test("the cluster page stays short, and shows failed hosts first")
def large_cluster(binary):
    tab = see(Node(binary).start(), "cluster", "1 member")
    tab.js(MANY_HOSTS)
    tab.click_text("Refresh")
    for table in ".of-members", ".of-hosts":
        tab.until_text("host-4321", f"{table} tbody tr")
    height = "return document.documentElement.scrollHeight"
    check(tab.js(height) < 4000, f"{tab.js(height)} pixels")
    tab.keep_picture("large-cluster")
    tab.click("main button[aria-expanded=false]")
    until("all hosts", lambda: tab.js(height) > 100000)


if __name__ == "__main__":
    main()
