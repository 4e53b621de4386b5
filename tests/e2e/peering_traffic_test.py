#!/usr/bin/env python3
"""Mesh traffic between peers whose networks share one port."""

import contextlib
import json

from networks import Network, PortForward
from node import check, equal, main, test, until
from peered import Side
from peered_mesh import GATEWAY_PORT, XDS, Host, source
from proxies import Traffic, define, envoy, rotate_root

PUBLIC = {"Address": "127.1.1.1", "Port": 443}
TCP_PORT, HTTP_PORT = 9000, 9001


def start_side(stack, binary, home, name, **gateway_fields):
    side = Side(binary, home, name, size=3, acl=True,
                config={"performance": {"raft_multiplier": 1}})
    host = Host(stack, side, side.add_client(config=XDS))
    define(side, "mesh", "mesh", Peering={"PeerThroughMeshGateways": True})
    host.add_gateway(**gateway_fields)
    until("the gateway is in the catalog",
          lambda: side.get("/v1/health/service/mesh-gateway"))
    return host


def replace_leader(side):
    side.leader().kill()
    side.leader(side.running())


def until_secret(proxy, pem):
    """Waits until Envoy has the first certificate of the PEM text."""
    signature = pem.split("-----END")[0].splitlines()[-2]
    until("Envoy has the new certificate", lambda: signature in proxy.ask_admin(
        "/config_dump?resource=dynamic_active_secrets"), every=0.1)


def rotate(host):
    """Returns the new root, once all proxies have certificates from it."""
    def leaves(proxy):
        dump = proxy.ask_admin("/config_dump?resource=dynamic_active_secrets")
        return {item["secret"]["tls_certificate"]["certificate_chain"][
            "inline_string"] for item in json.loads(dump).get("configs", [])
            if item["name"].startswith("leaf")}

    def all_leaves():
        return set().union(*map(leaves, host.envoys.values()))

    before = all_leaves()
    rotate_root(host.side)
    until("all leaf certificates are new",
          lambda: not before & all_leaves(), every=0.1)
    return next(root["RootCert"] for root in host.side.get(
        "/v1/connect/ca/roots")["Roots"] if root["Active"])


def check_flowing(flows):
    goal = max(flow.good for flow in flows) + 20
    until("more requests are sent",
          lambda: all(flow.good + flow.bad > goal for flow in flows))
    equal([flow.bad for flow in flows], [0, 0], "failed requests")


@test("no request between peers fails while both sides lose their leader and "
      "rotate their root")
def survives_leaders_and_roots(binary, home):
    envoy()  # a download needs the original network
    east_network, west_network = Network(), Network()
    with contextlib.ExitStack() as stack:
        with west_network.entered():
            west = start_side(stack, binary, home, "west")
            west.add_service("web", 8000, [
                ("db", TCP_PORT, {"DestinationPeer": "east",
                                  "MeshGateway": {"Mode": "local"}}),
                # As TCP, each request needs a new TLS handshake.
                ("api", HTTP_PORT, {"DestinationPeer": "east",
                                    "Config": {"protocol": "tcp"}})])
        with east_network.entered():
            east = start_side(stack, binary, home, "east",
                              TaggedAddresses={"wan": PUBLIC})
            define(east, "service-defaults", "api", Protocol="http")
            for name, port in (("db", 8000), ("api", 8010)):
                east.add_service(name, port)
                define(east, "service-intentions", name,
                       Sources=[source("web")])
            east.side.export(west.side, "db", "api")
            token = east.side.generate_token(west.side)
        PortForward(west_network, tuple(PUBLIC.values()),
                    east_network, (east.address, GATEWAY_PORT))
        stack.enter_context(west_network.entered())
        until("both gateways listen", lambda: west.side.establish(
            east.side, token).status == 200, every=0.5)
        west.until_reply(TCP_PORT, "east-db")
        west.until_reply(HTTP_PORT, "east-api")
        flows = [stack.enter_context(Traffic(west, port))
                 for port in (TCP_PORT, HTTP_PORT)]
        replace_leader(west.side)
        check_flowing(flows)
        with east_network.entered():
            replace_leader(east.side)
            east_root = rotate(east)
        until_secret(west.envoys["web"], east_root)
        check_flowing(flows)
        west_root = rotate(west)
        with east_network.entered():
            until_secret(east.envoys["db"], west_root)
            until_secret(east.envoys["mesh-gateway"], west_root)
        check_flowing(flows)
        check(west.envoys["mesh-gateway"].count(
            "cluster.mesh_gateway_remote_peering_servers.east."
            "upstream_cx_total"), "the dialer uses its own gateway")


if __name__ == "__main__":
    main()
