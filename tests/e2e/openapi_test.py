#!/usr/bin/env python3
"""Compares the OpenAPI description with a live agent: every route is called
with every method that it describes."""

import contextlib
import http.client
import json

from node import check, equal, HTTP_PORT, main, Node, test, until

# Called last, because it ends the agent.
LEAVE = "/v1/agent/leave"
# Called apart, because it streams for as long as the client listens.
MONITOR = "/v1/agent/monitor"
STREAMS = (MONITOR, "/v1/agent/metrics/stream")
TYPES = {"object": dict, "array": list, "boolean": bool, "string": str,
         "integer": int, "number": (int, float), "null": type(None)}
NAME = "x"  # the name of all records that `prepare` makes


def prepare(binary):
    node = Node(binary, "-ui", "-node=x", config={
        "enable_debug": True, "telemetry": {"prometheus_retention_time": "1m"},
    }).start()
    node.put("/v1/agent/service/register", {"Name": NAME, "Check": {
        "CheckID": NAME, "TTL": "600s", "Status": "passing"}})
    node.put("/v1/agent/service/register", {
        "Name": f"{NAME}-proxy", "Kind": "connect-proxy", "Port": 1,
        "Tags": ["a"], "Meta": {"a": "b"}, "EnableTagOverride": True,
        "TaggedAddresses": {"lan": {"Address": "10.0.0.1", "Port": 2}},
        "Proxy": {"DestinationServiceName": NAME, "LocalServicePort": 3,
                  "Config": {"a": 1}, "Upstreams": [
                      {"DestinationName": "y", "LocalBindPort": 4}]}})
    node.put("/v1/catalog/register", {
        "Node": "y", "Address": "10.0.0.2", "NodeMeta": {"a": "b"},
        "TaggedAddresses": {"wan": "10.0.0.3"},
        "Service": {"Service": NAME, "Connect": {"Native": True}},
        "Check": {"CheckID": "y", "ServiceID": NAME, "Definition": {
            "HTTP": "http://10.0.0.2/", "Header": {"a": ["b"]},
            "Interval": "1s"}}})
    node.put("/v1/session/create", {"NodeChecks": ["serfHealth"]})
    node.put(f"/v1/kv/{NAME}", b"1")
    node.http("POST", "/v1/query", {"Name": NAME, "Service": {
        "Service": NAME}}).ok()
    until("the service is known", lambda: node.get(
        f"/v1/catalog/service/{NAME}"))
    return node


def operations(document):
    """Yields path, method and description of each operation."""
    for path, item in document["paths"].items():
        for method, operation in item.items():
            yield path, method.upper(), operation


def resolve(document, item):
    """Follows a reference to its target; returns anything else unchanged."""
    while "$ref" in item:
        found = document
        for part in item["$ref"].removeprefix("#/").split("/"):
            found = found[part]
        item = found
    return item


def target(path, operation, document, with_query):
    for one in operation.get("parameters", []):
        one = resolve(document, one)
        if one["in"] == "path":
            path = path.replace("{" + one["name"] + "}", NAME)
    return path + ("?" + "&".join(with_query) if with_query else "")


def fault(document, schema, value, where):
    """Says why a value does not fit a schema; empty if it does."""
    schema = resolve(document, schema)
    if "anyOf" in schema:
        faults = [fault(document, one, value, where)
                  for one in schema["anyOf"]]
        return "" if "" in faults else " and ".join(faults)
    types = schema["type"]
    types = [types] if isinstance(types, str) else types
    if not any(isinstance(value, TYPES[one]) for one in types):
        return f"{where} is not of {types}: {value!r}"
    inner = []
    if isinstance(value, list) and "items" in schema:
        inner = [(schema["items"], one, f"{where}[]") for one in value]
    if isinstance(value, dict) and "additionalProperties" in schema:
        inner = [(schema["additionalProperties"], one, f"{where}.{name}")
                 for name, one in value.items()]
    if isinstance(value, dict) and "properties" in schema:
        lacking = set(schema.get("required", ())) - set(value)
        unknown = set(value) - set(schema["properties"])
        if lacking or unknown:
            return f"{where} lacks {lacking}, and nobody knows {unknown}"
        inner = [(schema["properties"][name], one, f"{where}.{name}")
                 for name, one in value.items()]
    return next(filter(None, (fault(document, *one) for one in inner)), "")


def check_body(document, answer, response, where):
    """Checks that a body has a described media type and fits its schema."""
    described = response.get("content", {})
    if not answer.body:
        return
    media = (answer.headers["Content-Type"] or "").split(";")[0]
    check(media in described, f"{where}: {media} is not among "
          f"{sorted(described)}: {answer.body[:200]}")
    if media == "application/json":
        found = fault(document, described[media]["schema"],
                      json.loads(answer.body), "it")
        check(not found, f"{where}: {found}")


def call(node, document, path, method, query=()):
    operation = document["paths"][path][method.lower()]
    where = target(path, operation, document, query)
    content = operation.get("requestBody", {}).get("content", {})
    body = b"[]" if "array" in str(content) else b"{}" if content else None
    answer = node.http(method, where, body)
    status = str(answer.status)
    check(status in operation["responses"],
          f"{method} {where}: {status} is not described: {answer.body[:200]}")
    response = resolve(document, operation["responses"][status])
    check_body(document, answer, response, f"{method} {where}")
    return answer.status


@test("every route answers each of its methods as /v1/openapi.json describes")
def _(binary):
    node = prepare(binary)
    document = node.get("/v1/openapi.json")
    equal(document["openapi"], "3.1.0", "version")
    statuses = {}
    for path, method, _ in operations(document):
        if path not in (LEAVE, *STREAMS):
            statuses[method, path] = call(node, document, path, method)
    good = [what for what, status in statuses.items() if status == 200]
    check(len(good) > 50, f"only {len(good)} of {len(statuses)} succeeded")
    node.check_alive()
    call(node, document, LEAVE, "PUT")
    node.wait()


@test("every described parameter of a read is understood")
def _(binary):
    node = prepare(binary)
    document = node.get("/v1/openapi.json")
    samples = {"boolean": "true", "integer": "1"}
    for path, method, operation in operations(document):
        if method != "GET" or path in STREAMS:
            continue
        for one in operation.get("parameters", []):
            one = resolve(document, one)
            if one["in"] == "query":
                value = {"wait": "10ms", "dc": "dc1"}.get(
                    one["name"], samples.get(one["schema"]["type"], ""))
                call(node, document, path, method,
                     [f"{one['name']}={value}", "wait=10ms"])
    node.check_alive()


@test("no parameter is unused, and routes list their filters and conditions")
def _(binary):
    document = Node(binary).start().get("/v1/openapi.json")
    described = {
        f"{method} {path}": {resolve(document, parameter)["name"]
                             for parameter in operation.get("parameters", [])}
        for path, method, operation in operations(document)}
    unused = set(document["components"]["parameters"]).difference(
        *described.values())
    equal(unused, set(), "parameters of no route")
    for route, names in {
            "GET /v1/acl/tokens": "policy role authmethod servicename",
            "GET /v1/acl/roles": "policy",
            "GET /v1/acl/binding-rules": "authmethod",
            "GET /v1/config/{kind}": "filter",
            "DELETE /v1/config/{kind}": "cas",
            "GET /v1/discovery-chain/{service}": "compile-dc",
            "GET /v1/health/service/{service}": "leader max_stale"}.items():
        equal(set(names.split()) - described[route], set(), route)


@test("methods that are not described are refused, and OPTIONS tells those "
      "that are")
def _(binary):
    node = prepare(binary)
    document = node.get("/v1/openapi.json")
    for path, item in document["paths"].items():
        where = target(path, next(iter(item.values())), document, ())
        allow = node.http("OPTIONS", where).ok().headers["Allow"]
        equal(set(allow.split(",")) - {"OPTIONS"},
              {method.upper() for method in item}, f"what {path} allows")
        for method in {"GET", "PUT", "POST", "DELETE"} - set(allow.split(",")):
            equal(node.http(method, where).status, 405, f"{method} {where}")


@test("the check of permissions is described with its datacenter")
def _(binary):
    paths = Node(binary).start().get("/v1/openapi.json")["paths"]
    parameters = paths["/v1/internal/acl/authorize"]["post"]["parameters"]
    check({"$ref": "#/components/parameters/dc"} in parameters, parameters)


@test("the log is followed as described")
def _(binary):
    node = prepare(binary)
    client = http.client.HTTPConnection(node.address, HTTP_PORT, timeout=20)
    with contextlib.closing(client):
        client.request("GET", MONITOR + "?loglevel=debug")
        answer = client.getresponse()
        equal(answer.status, 200, "status")
        equal(answer.headers["Content-Type"], "text/plain", "media type")
        node.get("/v1/agent/self")
        check(answer.readline(), "a line of the log")


if __name__ == "__main__":
    main()
