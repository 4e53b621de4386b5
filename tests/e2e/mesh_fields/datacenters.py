"""The fields that send traffic to another datacenter."""

from node import Node, until

from mesh_fields import Adds, Warned

UPSTREAM = "registration/web-proxy.Proxy.Upstreams[]"
CENTRAL = "service-defaults.UpstreamConfig"
SCENE = {"registration/gateway": {"Kind": "mesh-gateway", "Port": 8443}}
REMOTE = {f"{UPSTREAM}.Datacenter": "dc2", f"{CENTRAL}.Overrides[].Name": "db"}
IDENTITY = "dc/dc2/svc/db"


def prepare(node):
    Node(node.binary, "-datacenter=dc2", f"-retry-join-wan={node.address}",
         config={"primary_datacenter": "dc1"}).start()
    until("dc2 responds",
          lambda: node.http("GET", "/v1/catalog/nodes?dc=dc2").status == 200)


ROWS = [
    Adds(f"{UPSTREAM}.Datacenter", "dc2", IDENTITY),
    Adds("service-resolver.Redirect.Datacenter", "dc2", IDENTITY),
    Adds("service-resolver.Failover{}.Datacenters", ["dc2"], IDENTITY),
    Adds("service-resolver.Failover{}.Targets[].Datacenter", "dc2", IDENTITY),
    *(Adds(f"{owner}.MeshGateway.Mode", "local", "port_value:8443", REMOTE)
      for owner in ("proxy-defaults", "service-defaults", "service-defaults/db",
                    f"{CENTRAL}.Defaults", f"{CENTRAL}.Overrides[]",
                    "registration/web-proxy.Proxy", UPSTREAM)),
    Warned(f"{UPSTREAM}.MeshGateway.Mode", "near"),
]
