#!/usr/bin/env python3
"""The limits of docs/reference/limits.md on a running agent, and the CPU time
of large requests within them."""

import itertools
import pathlib
import re
import urllib.parse

from node import Node, check, contains, equal, main, test, until

PAGE = pathlib.Path(__file__).parents[2] / "docs/reference/limits.md"
LIMITS = {name: int(value) for name, value in
          re.findall(r"^\| `(\w+)` \| (\d+) ", PAGE.read_text(), re.MULTILINE)}
ROOT = "0a0a0a0a-1111-4222-8333-0b0b0b0b0b0b"
SETTINGS = {"acl": {"enabled": True,
                    "tokens": {"master": ROOT, "default": ROOT}}}
REGISTER = "/v1/agent/service/register"


def names(count):
    return [f"n{number}" for number in range(count)]


def catalog(**fields):
    return "PUT", "/v1/catalog/register", {
        "Node": "n", "Address": "127.0.0.9", **fields}


def service(**fields):
    return "PUT", REGISTER, {"Name": "web", **fields}


def entry(kind, name="web", **fields):
    return "PUT", "/v1/config", {"Kind": kind, "Name": name, **fields}


def sources(count, name="web", **fields):
    return entry("service-intentions", name, **fields, Sources=[
        {"Name": source, "Action": "allow"} for source in names(count)])


def query(name, **fields):
    return "POST", "/v1/query", {"Name": name,
                                 "Service": {"Service": "web", **fields}}


def upstreams(count):
    return {"Upstreams": [{"DestinationName": name, "LocalBindPort": port}
                          for port, name in enumerate(names(count), 1)]}


# The limit, the field that its error names, and a request of a given size.
REQUESTS = [
    ("service_tags", "Tags", lambda n: service(Tags=names(n))),
    ("service_tags", "Tags",
     lambda n: catalog(Service={"Service": "a", "Tags": names(n)})),
    ("service_tags", "Tags", lambda n: ("PUT", "/v1/txn", [{"Service": {
        "Verb": "set", "Node": "n", "Service": {
            "ID": "b", "Service": "b", "Tags": names(n)}}}])),
    ("registered_checks", "Checks",
     lambda n: catalog(Checks=[{"Name": "c", "Status": "passing"}] * n)),
    ("alias_checks", "Checks",
     lambda n: service(Checks=[{"AliasService": "a"}] * n)),
    ("map_entries", "NodeMeta",
     lambda n: catalog(NodeMeta=dict.fromkeys(names(n), ""))),
    ("check_arguments", "Header", lambda n: (
        "PUT", "/v1/agent/check/register",
        {"Name": "c", "TTL": "1h", "Header": {"a": names(n)}})),
    ("upstreams", "Upstreams", lambda n: service(
        Port=1, Connect={"SidecarService": {"Proxy": upstreams(n)}})),
    ("session_checks", "NodeChecks", lambda n: (
        "PUT", "/v1/session/create", {"Node": "n", "NodeChecks": ["c"] * n})),
    ("query_conditions", "Tags", lambda n: query("a", Tags=names(n))),
    ("datacenters", "Failover.Datacenters",
     lambda n: query("b", Failover={"Datacenters": names(n)})),
    ("acl_links", "ServiceIdentities", lambda n: ("PUT", "/v1/acl/token", {
        "ServiceIdentities": [{"ServiceName": name} for name in names(n)]})),
    ("intention_sources", "Sources", sources),
    ("permissions", "Permissions", lambda n: entry(
        "service-intentions", "db", Sources=[{"Name": "a", "Permissions": [
            {"Action": "allow", "HTTP": {"PathExact": "/"}}] * n}])),
    ("routes", "Routes", lambda n: entry("service-router", Routes=[{}] * n)),
    ("subsets", "Subsets", lambda n: entry(
        "service-resolver", Subsets={name: {} for name in names(n)})),
    ("listeners", "Listeners", lambda n: entry("ingress-gateway", Listeners=[
        {"Port": port + 1, "Protocol": "http", "Services": [{"Name": "a"}]}
        for port in range(n)])),
    ("other_items", "Services", lambda n: entry(
        "terminating-gateway", "out",
        Services=[{"Name": name} for name in names(n)])),
    ("parameter_values", 'Query parameter "tag"',
     lambda n: ("GET", "/v1/health/service/a?" + "&tag=a" * n, None)),
    ("query_parameters", "The query",
     lambda n: ("GET", "/v1/status/leader?" + "&".join(names(n)), None))]


def start(binary):
    node = Node(binary, config=SETTINGS).start()
    defaults = entry("proxy-defaults", "global", Config={"protocol": "http"})
    until("a write", lambda: node.http(*defaults).status == 200)
    return node


@test("a request at a limit works; one above it is rejected by name")
def at_and_above(binary):
    node = start(binary)
    for limit, field, request in REQUESTS:
        size = LIMITS[limit]
        response = node.http(*request(size + 1))
        equal(response.status, 413, f"{limit}: {response.text[:200]}")
        contains(response.text, f"{field} has {size + 1} ")
        contains(response.text, f"; the limit is {size} ({limit})")
        node.http(*request(size)).ok()


@test("a small request cannot multiply into a large state")
def copies(binary):
    node = start(binary)
    node.http(*catalog(Service={"Service": "a", "Tags": names(5000)})).ok()
    checks = [{"Name": name, "ServiceID": "a"} for name in names(200)]
    contains(node.http(*catalog(Checks=checks)).text, "(copied_tag_bytes)")
    node.http(*catalog(Checks=checks[:10])).ok()
    meta = dict.fromkeys(names(64), "x" * 500)
    contains(node.http(*sources(1000, Meta=meta)).text, "(copied_source_bytes)")
    node.http(*sources(10, Meta=meta)).ok()


@test("a service of a file has the same limits")
def files(binary):
    tags = names(LIMITS["service_tags"] + 1)
    node = Node(binary, config={"service": {"name": "web", "tags": tags}})
    check(node.launch().wait() != 0, "the agent does not start")
    contains(node.log(), "(service_tags)")


@test("the regular expressions of a filter or an event share one budget")
def patterns(binary):
    node = start(binary)

    def filtered(pattern, count):
        text = " or ".join([f"Node matches `{pattern}`"] * count)
        return node.http("GET", "/v1/catalog/nodes?filter="
                         + urllib.parse.quote(text))

    filtered("^web-[0-9]+$", 250).ok()
    filtered(r"\pL{9}", 2).ok()
    for pattern, count in (r"\pL{9}", 280), (r"\pL{0}", 280):
        contains(filtered(pattern, count).text, "(pattern_cost)")
    costly = urllib.parse.quote(r"\pL{12}")
    contains(node.http("PUT", f"/v1/event/fire/e?node={costly}&service="
                       f"{costly}&tag={costly}").text, "(pattern_cost)")


def check_linear(node, request, size):
    """Four times the size takes sixteen times the CPU if that is quadratic."""
    def cost(count):
        prepared = request(count)
        before = node.cpu_seconds()
        node.http(*prepared).ok()
        return node.cpu_seconds() - before

    small, large = (min(cost(count) for _ in range(3))
                    for count in (size, 4 * size))
    check(large < 8 * small, f"{small:.3f} s of CPU grew to {large:.3f} s")


@test("the CPU time of an entry is linear in its sources")
def linear_sources(binary):
    check_linear(start(binary), sources, 2000)


@test("the CPU time of the list of services is linear in their tags")
def linear_tags(binary):
    node = start(binary)
    rounds = itertools.count()

    def listing(count):
        # A new name and index, so that the response is not cached.
        name = f"s{next(rounds)}"
        node.http("PUT", "/v1/catalog/deregister", {"Node": "n"}).ok()
        for instance in "abcd":
            node.http(*catalog(Service={
                "ID": instance, "Service": name,
                "Tags": [instance + tag for tag in names(count)]})).ok()
        return "GET", "/v1/catalog/services", None

    check_linear(node, listing, 1500)


if __name__ == "__main__":
    main()
