#!/usr/bin/env python3
"""Mistakes that a release has accepted cause a warning, not an error."""

import json

from costly_requests import REGISTER, catalog
from node import Node, contains, equal, main, test, until

# Each with a part of its warning.
ENTRIES = [
    ({"Kind": "service-defaults", "Protocol": "udp"}, "protocol: udp"),
    ({"Kind": "terminating-gateway",
      "Services": [{"Name": "db", "SNI": "db.test"}]}, "requires CAFile"),
    ({"Kind": "service-resolver", "LoadBalancer": {"Policy": "a\r\nb: c"}},
     "is not supported"),
    ({"Kind": "jwt-provider", "JSONWebKeySet": {"Remote": {
        "URI": "http://idp.test", "JWKSCluster": {"DiscoveryType": "STATIC"}}}},
     "use STRICT_DNS"),
    ({"Kind": "tcp-route", "Services": [{"Name": ""}]}, "required Name"),
    ({"Kind": "proxy-defaults", "Name": "global",
      "Config": {"protocol": "udp"}}, "Config.protocol")]
PROXY = {"Kind": "connect-proxy", "Port": 1, "Proxy": {
    "DestinationServiceName": "a", "Config": {"protocol": "udp"}}}


@test("the API stores such input, and warns in the response, log and CLI")
def api(binary, home):
    server = Node(binary, "-node=server").start()
    client = Node(binary, f"-retry-join={server.address}", "-node=client",
                  data_dir=home).start()
    for fields, warning in ENTRIES:
        written = client.cli("config", "write", "-",
                             stdin=json.dumps({"Name": "a", **fields})).ok()
        contains(written.err, warning)
        server.until_log(warning)
        equal(len(client.get(f"/v1/config/{fields['Kind']}")), 1)
    response = client.http(*catalog(Service={"Service": "p", **PROXY})).ok()
    contains(response.headers["X-Praetor-Warning"], "Proxy.Config.protocol")
    client.put(REGISTER, {"Name": "p", **PROXY})
    client.until_log("Proxy.Config.protocol")
    equal(client.http(*catalog()).ok().headers.get("X-Praetor-Warning"), None)


@test("an agent starts with such input in its files")
def files(binary):
    entries = [*ENTRIES, ({"Kind": "mesh", "Name": "mesh", "TLS": {
        "Incoming": {"CipherSuites": ["RC4"]}}}, "CipherSuites")]
    node = Node(binary, config={
        "config_entries": {"bootstrap": [
            {"Name": "a", **fields} for fields, _ in entries]},
        "service": {"name": "a", "port": 1, "connect": {"sidecar_service": {
            "proxy": {"config": {"envoy_public_listener_json": "{"}}}}},
        "limits": {"request_limits": {"mode": "on", "burst": 1}},
        "connect": {"ca_config": {"root_cert_ttl": "10y"}},
        "peering": {"colour": "red"},
        "auto_config": {"enabled": True, "authorization": {"enabled": True}}})
    node.start()
    until("all entries", lambda: len(node.get("/v1/config/")) == len(entries))
    for warning in [*(warning for _, warning in entries), "peering.colour",
                    "envoy_public_listener_json", "request_limits.mode",
                    "request_limits.burst", "auto_config.enabled",
                    "no intro token is accepted", "root_cert_ttl"]:
        contains(node.log(), warning)


if __name__ == "__main__":
    main()
