#!/usr/bin/env python3
"""The status conditions of API gateways and routes, and who may read them."""

from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster
from gateway_support import Certificate, conditions, sds
from node import Node, check, contains, equal, main, test, until
from proxies import define

LISTENERS = [
    {"Name": "web", "Port": 80, "Protocol": "http", "Hostname": "*.shop.test"},
    {"Name": "raw", "Port": 81, "Protocol": "tcp"}]


def http_route(node, section="", service=None, **more):
    define(node, "http-route", "pages",
           Parents=[{"Name": "edge", "SectionName": section}],
           Rules=[{"Services": [service or {"Name": "web"}]}], **more)
    return conditions(node, "http-route/pages")


@test("conditions follow gateways, routes, services and certificates")
def derived(binary, home):
    node = Cluster(binary, home, size=1, config={
        "service": {"name": "edge", "kind": "api-gateway"}}).nodes[0]
    equal(node.get("/v1/agent/service/edge")["Kind"], "api-gateway")
    equal(http_route(node), ["Accepted False InvalidDiscoveryChain",
                             "Bound False GatewayNotFound"])
    define(node, "api-gateway", "edge", Listeners=LISTENERS)
    unbound, bound = "Bound False FailedToBind", "Bound True Bound"
    equal(conditions(node, "http-route/pages")[1], unbound)
    define(node, "service-defaults", "web", Protocol="http")
    equal(http_route(node), ["Accepted True Accepted", bound])
    equal(http_route(node, "raw")[1], unbound)
    equal(http_route(node, "none")[1], unbound)
    equal(http_route(node, Hostnames=["workshop.test"])[1], unbound)
    equal(http_route(node, "", {"Name": "web", "TLS": sds("a", "")})[1],
          unbound)
    equal(http_route(node, "web", Hostnames=["A.Shop.test"])[1], bound)
    define(node, "tcp-route", "empty", Parents=[{"Name": "edge"}])
    equal(conditions(node, "tcp-route/empty"),
          ["Accepted False NoUpstreamServicesTargeted", unbound])
    for name, conflict in ("a", "False NoConflict"), ("b", "True Route"):
        define(node, "tcp-route", name, Parents=[{"Name": "edge"}],
               Services=[{"Name": name}])
        contains(conditions(node, "api-gateway/edge")[3], conflict)
    define(node, "api-gateway", "edge", Listeners=[
        {**LISTENERS[0], "TLS": {"Certificates": [{"Name": "site"}]}}])
    equal(conditions(node, "api-gateway/edge"), [
        "Accepted False InvalidCertificates", "Conflicted False NoConflict",
        "ResolvedRefs False InvalidCertificateRef"])
    equal(conditions(node, "http-route/pages")[1], unbound)
    # A status that is written back is ignored.
    node.put("/v1/config", node.get("/v1/config/http-route/pages"))
    index = node.http("GET", "/v1/config/http-route/pages").index
    with ThreadPoolExecutor() as pool:
        watch = pool.submit(conditions, node, f"http-route/pages?index={index}")
        until("the query blocks", lambda: any(
            gauge["Name"].endswith("queries_blocking") and gauge["Value"]
            for gauge in node.get("/v1/agent/metrics")["Gauges"]))
        define(node, "inline-certificate", "site",
               **Certificate(home, "site").inline)
        equal(watch.result()[1], bound)
    listed = node.get("/v1/config/http-route")
    node.stop()
    equal([node.start().get("/v1/config/http-route/pages")], listed)


@test("a private key needs mesh:read, and is in no history or log")
def private_keys(binary, home):
    node = Node(binary, "-log-level=trace", config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"master": "root", "default": "root"}}}).start()
    until("ACLs work", lambda: node.http("GET", "/v1/acl/tokens").status == 200)
    pair = Certificate(home, "site").inline
    secret = pair["PrivateKey"].splitlines()[2]
    define(node, "inline-certificate", "site", **pair)
    token = {"X-Consul-Token": node.put("/v1/acl/token", {
        "ServiceIdentities": [{"ServiceName": "site"}]}).json()["SecretID"]}
    path = "/v1/config/inline-certificate"
    contains(node.get(f"{path}/site")["PrivateKey"], secret)
    equal(node.http("GET", f"{path}/site", headers=token).status, 403)
    for listing in path, "/v1/config/":
        equal(node.get(listing, headers=token), [])
    equal(node.http("PUT", "/v1/config", {"Kind": "tcp-route", "Name": "site"},
                    token).status, 403)
    error = node.http("PUT", "/v1/config", {
        "Kind": "inline-certificate", "Name": "site", **pair,
        "Certificate": Certificate(home, "other").inline["Certificate"]})
    check(error.status != 200, "a key of another certificate is rejected")
    node.http("DELETE", f"{path}/site").ok()
    history = node.http("GET", "/v1/changes?since=1h").ok().text
    contains(history, "inline-certificate")
    check(secret not in history + error.text + node.log(), "the key is hidden")


if __name__ == "__main__":
    main()
