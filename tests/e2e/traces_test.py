#!/usr/bin/env python3
"""Traces of slow requests: the test is the collector that gets them."""

import contextlib
import http.server
import json
import threading

from cluster import Cluster
from node import (check, contains, equal, main, Node, random_address, test,
                  until)

PORT = 4318  # as collectors have it
CLIENT = "00-000102030405060708090a0b0c0d0e0f-0102030405060708-01"


class Collector:
    """Keeps the spans that it is sent, each with its resource."""

    def __init__(self, status=200):
        self.address = random_address()
        self.status = status
        self.refused = 0
        self.headers = []
        self.spans = []
        self.bodies = []
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                equal(self.path, "/v1/traces", "path")
                equal(self.headers["Content-Type"], "application/json", "type")
                status = outer.status
                if status == 200:
                    outer.take(self.headers, body)
                else:
                    outer.refused += 1
                self.send_response(status)
                self.send_header("Content-Length", "2")
                self.end_headers()
                self.wfile.write(b"{}")

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(
            (self.address, PORT), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def take(self, headers, body):
        self.headers.append(headers)
        self.bodies.append(body.decode())
        for group in json.loads(body)["resourceSpans"]:
            about = attributes(group["resource"])
            for scope in group["scopeSpans"]:
                for one in scope["spans"]:
                    self.spans.append({**one, "resource": about})

    def settings(self, **more):
        return {"telemetry": {"otlp_endpoint": f"http://{self.address}:{PORT}",
                              "trace_slower_than": "0s", **more}}

    def find(self, name, **wanted):
        """Waits for a span of this name; returns it with its children."""
        def found():
            for one in list(self.spans):
                if one["name"] == name and wanted.items() <= one.items():
                    return one
            return None
        whole = until(f"the span {name!r} {wanted}", found)
        return whole, [one for one in self.spans
                       if one.get("parentSpanId") == whole["spanId"]
                       and one["resource"] == whole["resource"]]

    def close(self):
        self.server.shutdown()
        self.server.server_close()


def attributes(of):
    return {one["key"]: next(iter(one["value"].values()))
            for one in of["attributes"]}


def nanoseconds(one):
    return int(one["endTimeUnixNano"]) - int(one["startTimeUnixNano"])


def names(parts):
    return [one["name"] for one in parts]


@test("a slow write becomes a trace whose parts add up to it")
def parts(binary, home):
    with contextlib.closing(Collector()) as collector:
        node = Node(binary, "-server", "-bootstrap-expect=1", "-node=one",
                    data_dir=home, config=collector.settings(
                        otlp_headers={"Api-Key": "known"},
                        otlp_service_name="store")).start()
        node.put("/v1/kv/secret-key?token=secret-token", b"secret-value",
                 headers={"traceparent": CLIENT})
        whole, parts = collector.find("PUT /v1/kv/{key}")
        equal(whole["traceId"], CLIENT.split("-")[1], "the client's trace")
        equal(whole["parentSpanId"], CLIENT.split("-")[2], "the client's span")
        equal(attributes(whole), {
            "http.request.method": "PUT", "http.route": "/v1/kv/{key}",
            "http.response.status_code": "200",
            "praetor.datacenter": "dc1"}, "attributes")
        equal(whole["resource"]["service.name"], "store", "service")
        equal(collector.headers[0]["Api-Key"], "known", "the header")
        check(set(names(parts)) >= {"disk", "apply"}, f"{names(parts)}")
        equal(sum(map(nanoseconds, parts)), nanoseconds(whole), "the sum")
        check(0 < nanoseconds(whole) < 20e9, "the time")
        check("secret" not in "".join(collector.bodies), "no secret is told")
        until("spans are counted", lambda: any(
            one["Name"] == "consul.traces.sent_spans" and one["Count"] > 0
            for one in node.get("/v1/agent/metrics")["Counters"]))


@test("a write by way of other nodes is one trace, to which each adds its part")
def cluster(binary, home):
    with contextlib.closing(Collector()) as collector:
        all = Cluster(binary, home, config=collector.settings())
        client = Node(binary, "-node=client", data_dir=home / "client",
                      config=collector.settings())
        client.flags.append(f"-retry-join={all.nodes[0].address}")
        client.start()
        leader = all.leader()
        follower = all.others(leader)[0]
        # Once the catalogue has the client agent.
        session = until("a session", lambda: client.http(
            "PUT", "/v1/session/create", {}).status == 200 and client.put(
                "/v1/session/create", {}).json()["ID"])
        leader_name = f"s{all.nodes.index(leader)}"
        for number, (via, options) in enumerate([
                (follower, ""), (follower, f"?acquire={session}"),
                (client, "")]):
            trace = f"{number + 1:032x}"
            # The leader may have changed just now: then that one tells it.
            via.put(f"/v1/kv/a{options}", b"1", headers={
                "traceparent": f"00-{trace}-0102030405060708-01"})
            whole, parts = collector.find(
                "PUT /v1/kv/{key}", traceId=trace,
                parentSpanId="0102030405060708")
            if via is client:
                forward = next(one for one in parts
                               if one["name"] == "forward")
                whole, parts = collector.find(
                    "PUT /v1/kv/{key}", traceId=trace,
                    parentSpanId=forward["spanId"])
                check(whole["resource"]["host.name"] != "client", "a server")
                if whole["resource"]["host.name"] == leader_name:
                    check("disk" in names(parts), f"{names(parts)}")
                    continue
            asked = next(one for one in parts if one["name"] == "leader")
            write, steps = collector.find("write", traceId=trace,
                                          parentSpanId=asked["spanId"])
            equal(write["resource"]["host.name"], leader_name, "who tells it")
            # Followers that are faster than its disk leave no "quorum".
            check("disk" in names(steps), f"{names(steps)}")
            equal(sum(map(nanoseconds, steps)), nanoseconds(write), "the sum")
            check(nanoseconds(write) <= nanoseconds(asked), "it is a part")


@test("a collector that is away is named once, and gets the spans when it is "
      "back")
def away(binary):
    with contextlib.closing(Collector(status=503)) as collector:
        node = Node(binary, config=collector.settings()).start()
        node.put("/v1/kv/a", b"1")
        until("it is asked again", lambda: collector.refused > 1)
        equal(node.log().count("failed to export traces"), 1,
              "lines of the log")
        collector.status = 200
        collector.find("PUT /v1/kv/{key}")
        node.until_log("exporting traces works again")


@test("without a collector there are no traces, and an odd URL is refused")
def off(binary):
    node = Node(binary).start()
    check(not any("traces" in one["Name"] for one in
                  node.get("/v1/agent/metrics")["Counters"]), "no counters")
    odd = Node(binary, config={"telemetry": {"otlp_endpoint": "localhost"}})
    odd.launch()
    equal(odd.wait(), 1, "exit code")
    contains(odd.log(), "telemetry.otlp_endpoint: ")


main()
