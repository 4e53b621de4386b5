#!/usr/bin/env python3
"""Mistakes are errors, except mesh values that Consul accepts, which warn."""

import json

from costly_requests import REGISTER, catalog
from node import Node, contains, equal, main, run, test, until

# Each with a part of its warning.
ENTRIES = [
    ({"Kind": "terminating-gateway",
      "Services": [{"Name": "db", "SNI": "db.test"}]}, "requires CAFile"),
    ({"Kind": "jwt-provider", "JSONWebKeySet": {"Remote": {
        "URI": "http://idp.test", "JWKSCluster": {"DiscoveryType": "STATIC"}}}},
     "use STRICT_DNS"),
    ({"Kind": "tcp-route", "Services": [{"Name": ""}]}, "required Name"),
    ({"Kind": "proxy-defaults", "Name": "global",
      "Config": {"protocol": "udp"}}, "Config.protocol")]
REJECTED = [
    ({"Kind": "service-defaults", "Protocol": "udp"}, "protocol: udp"),
    ({"Kind": "service-defaults", "MutualTLSMode": "strcit"}, "MutualTLSMode"),
    ({"Kind": "service-resolver", "LoadBalancer": {"Policy": "fast"}},
     "is not supported"),
    ({"Kind": "service-router",
      "Routes": [{"Match": {"HTTP": {"Methods": ["GTE"]}}}]}, "invalid method"),
    ({"Kind": "ingress-gateway", "Listeners": [{
        "Port": 70000, "Services": [{"Name": "a"}]}]}, "Port must be"),
    ({"Kind": "mesh", "Name": "mesh", "TLS": {
        "Incoming": {"CipherSuites": ["RC4"]}}}, "CipherSuites")]
PROXY = {"Kind": "connect-proxy", "Port": 1, "Proxy": {
    "DestinationServiceName": "a", "Config": {"protocol": "udp"}}}


def bootstrap(entries):
    return {"config_entries": {"bootstrap": [
        {"Name": "a", **fields} for fields, _ in entries]}}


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
    for fields, error in REJECTED:
        contains(client.http("PUT", "/v1/config", {"Name": "a", **fields}).text,
                 error)
        equal(client.get(f"/v1/config/{fields['Kind']}"), [])
    response = client.http(*catalog(Service={"Service": "p", **PROXY})).ok()
    contains(response.headers["X-Praetor-Warning"], "Proxy.Config.protocol")
    client.put(REGISTER, {"Name": "p", **PROXY})
    client.until_log("Proxy.Config.protocol")
    equal(client.http(*catalog()).ok().headers.get("X-Praetor-Warning"), None)


@test("an agent starts with such input in its files")
def files(binary):
    node = Node(binary, config=bootstrap(ENTRIES)).start()
    until("all entries", lambda: len(node.get("/v1/config/")) == len(ENTRIES))
    for _, warning in ENTRIES:
        contains(node.log(), warning)


@test("validate and the agent reject a mistake in any block")
def blocks(binary):
    for config, error in (
            *((bootstrap([entry]), entry[1]) for entry in REJECTED),
            ({"service": {"name": "a", "port": 1, "connect": {
                "sidecar_service": {"proxy": {"config": {
                    "envoy_public_listener_json": "{"}}}}}},
             "envoy_public_listener_json"),
            ({"limits": {"request_limits": {"mode": "on"}}}, "mode"),
            ({"limits": {"request_limits": {"burst": 1}}}, "burst"),
            ({"connect": {"ca_config": {"root_cert_ttl": "10y"}}},
             "RootCertTTL"),
            ({"peering": {"colour": "red"}}, "colour"),
            ({"locality": {"zoen": "a"}}, "zoen"),
            ({"auto_config": {"intro_tokne": "a"}}, "intro_tokne"),
            ({"auto_config": {"enabled": True}}, "auto_config.enabled"),
            ({"auto_config": {"authorization": {"enabled": True}}}, "TLS"),
            ({"connect": {"enable_mesh_gateway_wan_federation": True}}, "TLS"),
            ({"dns_config": {"recursor_strategy": "fast"}}, "strategy"),
            ({"default_intention_policy": "deyn"}, "default_intention_policy"),
            ({"ports": {"http": 9500, "grpc": 9500}}, "already configured"),
            ({"node_id": "abc"}, "NodeID"),
            ({"tls": {"grpc": {"tls_min_version": "1.2"}}}, "tls.grpc"),
            ({"tls": {"defaults": {"tls_min_version": "1.2"}}}, "1.2")):
        node = Node(binary, config=config)
        output = run(binary, "validate", node.config_dir, "-dev")
        equal((output.code, node.launch().wait()), (1, 1), config)
        contains(output.err, error)
        contains(node.log(), error)


if __name__ == "__main__":
    main()
