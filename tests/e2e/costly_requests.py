"""The costliest known requests of each kind, for request_cost_test.py.

A scenario yields requests as (METHOD, PATH, BODY). A fourth item is a text that
the response must contain; without it, the request must succeed. Each scenario
has an agent of its own, with the node "n" and HTTP as the default protocol."""

import base64
import json
import urllib.parse

from node import contains, until

SETTINGS = {"acl": {"enabled": True,
                    "tokens": {"master": "root", "default": "root"}}}
SCENARIOS = []
LONG = "x" * 400_000
ANY = ""  # the request may be rejected
FLOOD = [{}] * 170_000  # the most objects that a body can have
REGISTER = "/v1/agent/service/register"


def scenario(function):
    SCENARIOS.append(function)
    return function


def names(count, prefix="n"):
    return [f"{prefix}{number}" for number in range(count)]


def get(path, *expected):
    return "GET", path, None, *expected


def catalog(*expected, **fields):
    return "PUT", "/v1/catalog/register", {
        "Node": "n", "Address": "127.0.0.9", "SkipNodeUpdate": True,
        **fields}, *expected


def checks(count, service="s", prefix="c", **fields):
    return [{"CheckID": name, "ServiceID": service, **fields}
            for name in names(count, prefix)]


def entry(kind, name, *expected, **fields):
    body = {"Kind": kind, "Name": name, **fields}
    return "PUT", "/v1/config", body, *expected


def resolver(name, datacenters, *expected):
    return entry("service-resolver", name, *expected,
                 Subsets={subset: {} for subset in names(1000)},
                 Failover={"*": {"Datacenters": names(datacenters)}})


def splitter(name, *expected):
    return entry("service-splitter", name, *expected, Splits=[
        {"Weight": 0.1, "ServiceSubset": subset} for subset in names(1000)])


def txn(operations, *expected):
    return "PUT", "/v1/txn", operations, *expected


def instances(count, fields):
    for start in range(0, count, 100):
        yield txn([{"Service": {"Verb": "set", "Node": "n", "Service": {
            "ID": f"i{number}", **fields(number)}}}
            for number in range(start, start + 100)])


ALL_HTTP = entry("proxy-defaults", "global", Config={"protocol": "http"})


def send(node, method, path, body, expected=None):
    if not isinstance(body, (str, type(None))):
        body = json.dumps(body, separators=(",", ":"))
    response = node.http(method, path, body, seconds=300)
    if expected is None:
        return response.ok()
    contains(response.text[:2000], expected, f"the response to {path[:60]}")
    return response


def prepare(node):
    until("the CA",
          lambda: node.http("GET", "/v1/discovery-chain/a").status == 200)
    send(node, *ALL_HTTP)
    send(node, *catalog())
    return node


@scenario
def subsets_and_failover():
    yield resolver("web", 12)
    yield splitter("web")
    yield get("/v1/discovery-chain/web?pretty")
    yield get("/v1/discovery-chain/web?compile-dc=" + "d" * 7000, ANY)
    yield resolver("web", 1024, "(chain_bytes)")
    yield resolver(LONG, 1)
    yield splitter(LONG, "(chain_bytes)")


@scenario
def routes_and_splits():
    yield resolver("web", 1)
    yield splitter("web")
    yield entry("service-splitter", "outer", "(chain_bytes)", Splits=[
        {"Weight": 0.04, "Service": "web", "RequestHeaders": {}}] * 2500)
    yield entry("service-router", "web", "(chain_bytes)", Routes=[{}] * 4096)
    yield entry("service-router", "db", Routes=[{}] * 4096)
    yield entry("service-resolver", "db", "(chain_bytes)",
                Redirect={"Service": LONG})


@scenario
def dependent_chains():
    for name in names(300):
        yield entry("service-router", name,
                    Routes=[{"Destination": {"Service": "web"}}])
    yield resolver("web", 12)
    yield splitter("web", "(compiled_bytes)")


@scenario
def gateway_wildcards():
    listeners = [{"Port": port, "Protocol": "http", "Services": [{"Name": "*"}]}
                 for port in range(1, 1025)]
    yield entry("ingress-gateway", "in", Listeners=listeners)
    yield from instances(2000, lambda number: {"Service": f"s{number}"})
    yield get("/v1/catalog/gateway-services/in", "(link_bytes)")
    yield get("/v1/internal/ui/gateway-services-nodes/in", "(link_bytes)")
    yield catalog(Service={"Service": "in", "Kind": "ingress-gateway"})
    yield get("/v1/connect/topology")
    yield entry("ingress-gateway", "in", "(link_bytes)", Listeners=listeners)
    yield entry("terminating-gateway", LONG, "(link_bytes)",
                Services=[{"Name": name} for name in names(5000)])
    yield entry("exported-services", "default", "(link_bytes)", Services=[
        {"Name": "*", "Consumers": [{"Peer": name} for name in names(9000)]}])


@scenario
def gateway_routes():
    yield entry("http-route", "r", "(route_bytes)", Hostnames=names(1000),
                Rules=[{"Matches": [{}] * 100,
                        "Services": [{"Name": "web"}] * 100}])
    yield entry("api-gateway", LONG, "(route_bytes)", Listeners=[
        {"Name": f"n{port}", "Port": port, "Protocol": "http"}
        for port in range(1, 1025)])
    yield entry("tcp-route", LONG, "(route_bytes)", Parents=[
        {"Name": "g", "SectionName": name} for name in names(3000)])


@scenario
def intentions():
    def sources(length):
        return [{"Name": "a", "Permissions": [
            {"Action": action, "HTTP": {"PathExact": "/" * length}}
            for action in ["allow", "deny"] * 512]}]

    yield entry("service-intentions", "db", Sources=sources(40))
    yield entry("service-intentions", "db", "(rbac_bytes)",
                Sources=sources(450))
    yield entry("service-intentions", "*", Sources=[
        {"Name": name, "Action": "deny"} for name in names(10_000)])
    match = "/v1/connect/intentions/match?by=destination&name="
    yield get(match + "db")
    yield get(match + "&name=".join(names(256)), "(repeated_bytes)")


@scenario
def names_in_checks():
    limit = "(copied_name_bytes)"
    service = {"ID": "s", "Service": LONG}
    yield catalog(limit, Service=service, Checks=checks(3000))
    yield catalog(limit, Node=LONG, Checks=checks(3000, ""))
    yield txn([{"Service": {"Verb": "set", "Node": "n", "Service": service}}]
              + [{"Check": {"Verb": "set", "Check": {"Node": "n", **check}}}
                 for check in checks(100)], limit)
    yield catalog(Service=service, Checks=checks(5))
    yield catalog(Checks=checks(5, Status="passing"))
    yield catalog(limit, Checks=checks(1, prefix="more"))


@scenario
def tags_in_checks():
    yield catalog(Service={"Service": "s", "Tags": names(10_000)},
                  Checks=checks(40))
    yield catalog("(copied_tag_bytes)", Checks=checks(40, prefix="more"))
    yield get("/v1/health/service/s?pretty")
    yield get("/v1/changes?last=100")
    yield get("/v1/snapshot")


@scenario
def removal_of_checks():
    yield catalog(Service={"Service": "s"}, Checks=checks(4096))
    yield catalog(Service={"Service": "s", "Kind": "connect-proxy", "Port": 1,
                           "Proxy": {"DestinationServiceName": LONG}})
    yield "PUT", "/v1/catalog/deregister", {"Node": "n"}


@scenario
def checks_of_an_agent():
    limit = "(copied_name_bytes)"
    many = {"Checks": [{"TTL": "1h"}] * 1000}
    yield "PUT", REGISTER, {"Name": LONG, **many}, limit
    yield "PUT", REGISTER, {"Name": "a", "ID": LONG, **many}, limit
    yield "PUT", REGISTER, {"Name": LONG, "Port": 1, "Connect": {
        "SidecarService": many}}, limit
    yield "PUT", REGISTER, {"Name": "a", **many}
    yield "PUT", REGISTER, {"Name": LONG, "ID": "a"}, limit
    yield "PUT", REGISTER, {"Name": LONG, "ID": "b"}
    for number in range(6):
        yield "PUT", "/v1/agent/check/register", {
            "Name": f"c{number}", "ServiceID": "b", "TTL": "1h"
        }, limit if number == 5 else ANY


@scenario
def nodes_in_responses():
    yield from instances(1000, lambda _: {"Service": "web"})
    yield catalog(Checks=checks(1, "", Notes=LONG, Status="passing"))
    yield get("/v1/health/service/web", "(repeated_bytes)")
    yield get("/v1/catalog/service/web")
    yield get("/v1/internal/ui/services")
    yield "POST", "/v1/query", {"Name": "q", "Service": {"Service": "web"}}
    yield get("/v1/query/q/execute", "(repeated_bytes)")
    yield catalog(SkipNodeUpdate=False, TaggedAddresses={"a": LONG})
    yield get("/v1/catalog/service/web", "(repeated_bytes)")


@scenario
def defaults_in_responses():
    yield from instances(1000, lambda _: {
        "Service": "p", "Kind": "connect-proxy", "Port": 1,
        "Proxy": {"DestinationServiceName": "web"}})
    yield entry("service-defaults", "web", Expose={"Paths": [{"Path": LONG}]})
    yield get("/v1/health/service/p?merge-central-config", "(repeated_bytes)")
    yield entry("service-defaults", "db", ANY, Protocol=LONG)
    yield catalog(Service={
        "Service": "q", "Kind": "connect-proxy", "Port": 1, "Proxy": {
            "DestinationServiceName": "a", "Upstreams": [
                {"DestinationName": "db", "Datacenter": f"d{port}",
                 "LocalBindPort": port} for port in range(1, 4097)]}})
    yield get("/v1/health/service/q?merge-central-config", ANY)


@scenario
def transactions_on_keys():
    yield "PUT", "/v1/kv/k", "x" * (512 << 10)
    read = {"KV": {"Verb": "get", "Key": "k"}}
    write = {"KV": {"Verb": "set", "Key": "k",
                    "Value": base64.b64encode(bytes(380_000)).decode()}}
    yield txn([read] * 60 + [write])
    yield txn([read] * 128, "(txn_result_bytes)")
    yield "DELETE", "/v1/kv/?recurse", None
    yield txn([write] + [read] * 127, "(txn_result_bytes)")


@scenario
def transactions_on_the_catalog():
    # JSON has six bytes for each of these characters.
    yield catalog(Service={"Service": "s", "Tags": ["<" * 200_000]})
    yield txn([{"Service": {"Verb": "get", "Node": "n", "Service": {
        "ID": "s"}}}] * 128, "(txn_result_bytes)")


@scenario
def sessions():
    yield catalog(Checks=checks(1024, "", Status="passing"))
    for _ in range(100):
        yield "PUT", "/v1/session/create", {
            "Node": "n", "NodeChecks": names(1024, "c")}
    yield catalog(Checks=checks(4096, "", "d"))
    yield get("/v1/session/list")


@scenario
def query_templates():
    yield "POST", "/v1/query", {
        "Name": "", "Template": {"Type": "name_prefix_match"}, "Service": {
            "Service": "web", "Tags": ["${name.full}" * 150] * 256}}
    yield get(f"/v1/query/{'q' * 7000}/explain", "(template_bytes)")
    yield get(f"/v1/query/{'q' * 100}/execute")
    yield "POST", "/v1/query", {
        "Name": LONG, "Template": {"Type": "name_prefix_match"},
        "Service": {"Service": "${name.full}" * 9000}}, "(template_bytes)"


@scenario
def acls():
    secret = "0c0c0c0c-1111-4222-8333-0b0b0b0b0b0b"
    yield "PUT", "/v1/acl/policy", {"Name": "p", "Rules": "".join(
        f'key "{name}" {{policy="read"}}\n' for name in names(15_000))}
    yield "PUT", "/v1/acl/token", {
        "SecretID": secret, "Policies": [{"Name": "p"}] * 4096,
        "ServiceIdentities": [{"ServiceName": name} for name in names(4096)]}
    yield get(f"/v1/catalog/services?token={secret}")
    yield "POST", "/v1/acl/rules/translate", "a{" * 250_000, ANY


@scenario
def filters_and_events():
    yield catalog(Service={"Service": "s", "Tags": names(10_000)})
    yield get("/v1/catalog/service/s?filter=" + urllib.parse.quote(
        " or ".join(["x in ServiceTags"] * 400)))
    yield get("/v1/health/service/s?" + "&tag=n9999" * 256)
    yield "PUT", "/v1/event/fire/e", LONG, ANY


@scenario
def indented_responses():
    nested = [[0] * 10_000] * 25
    for _ in range(55):
        nested = [nested]
    yield entry("proxy-defaults", "global", ANY, Config={"a": nested})
    yield get("/v1/config/proxy-defaults/global?pretty")


@scenario
def errors_that_repeat_names():
    yield entry("service-intentions", "db", ANY, Sources=[
        {"Name": LONG, "Permissions": [{}] * 1024}])
    yield entry("service-defaults", "db", ANY, EnvoyExtensions=[{
        "Name": "builtin/otel-access-logging", "Arguments": {
            "Config": {"Attributes": {LONG: [{"a": 1}] * 9000}}}}])
    yield "PUT", "/v1/acl/policy", {"Name": "p", "Rules": json.dumps(
        {"key": {LONG: [{"policy": "read"}] * 5000}})}, ANY
    yield "PUT", "/v1/acl/policy", {"Name": "q", "Rules": json.dumps(
        {LONG: {name: {"a": 1} for name in names(5000)}})}, ANY


@scenario
def other_writes():
    for method, path, field in [
            ("PUT", "/v1/acl/role", "ServiceIdentities"),
            ("PUT", "/v1/acl/auth-method", "Config"),
            ("PUT", "/v1/acl/binding-rule", "Selector"),
            ("POST", "/v1/acl/login", "Meta"),
            ("PUT", "/v1/connect/ca/configuration", "Config"),
            ("POST", "/v1/connect/intentions", "Permissions"),
            ("POST", "/v1/discovery-chain/web", "OverrideProtocol"),
            ("PUT", "/v1/coordinate/update", "Coord"),
            ("PUT", "/v1/session/create", "ServiceChecks"),
            ("PUT", "/v1/operator/autopilot/configuration", "MinQuorum"),
            ("POST", "/v1/peering/token", "Meta")]:
        # A login has a smaller body.
        size = 60_000 if "login" in path else len(LONG)
        for value in (FLOOD[:size // 3], LONG[:size],
                      dict.fromkeys(names(size // 12), "")):
            yield method, path, {field: value}, ANY


@scenario
def empty_items_in_entries():
    for kind, field in [
            ("service-router", "Routes"), ("service-splitter", "Splits"),
            ("service-intentions", "Sources"), ("http-route", "Rules"),
            ("ingress-gateway", "Listeners"), ("api-gateway", "Listeners")]:
        yield entry(kind, "web", ANY, **{field: FLOOD})
    yield entry("http-route", "web", ANY,
                Rules=[{"Services": [{}] * 10_000}] * 17)
    yield entry("service-resolver", "web", ANY,
                Failover={LONG: {"Targets": [{"a": 1}] * 9000}})


@scenario
def empty_items_in_registrations():
    for count in len(FLOOD), 65_536:
        yield catalog(ANY, Checks=FLOOD[:count])
        yield "PUT", REGISTER, {"Name": "s", "Checks": FLOOD[:count]}, ANY
        yield catalog(ANY, Service={"Service": "s", "Kind": "connect-proxy",
                                    "Proxy": {"Upstreams": FLOOD[:count]}})
    yield txn([{"Check": {}}] * 40_000, ANY)
    yield "PUT", "/v1/acl/token", {"TemplatedPolicies": FLOOD}, ANY
