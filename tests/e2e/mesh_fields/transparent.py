"""Transparent mode, permissive mutual TLS and external destinations."""

from mesh_fields import Adds, Invalid, NotForEnvoy, Removes, Warned

TRANSPARENT = {"registration.Proxy.Mode": "transparent"}
ALLOW_PERMISSIVE = "mesh.AllowEnablingPermissiveMutualTLS"
DESTINATION = "service-defaults/billing.Destination"
WITH_DESTINATION = {**TRANSPARENT,
                    DESTINATION: {"Addresses": ["127.0.0.8"], "Port": 80}}


def mode_rows(own, upstream):
    port = f"{own}.TransparentProxy.OutboundListenerPort"
    return [
        Adds(f"{own}.Mode", "transparent", "outbound_listener:127.0.0.1:15001"),
        Adds(port, 15004, "port_value:15004", given=TRANSPARENT),
        Warned(port, 65536),
        Adds(f"{upstream}.TransparentProxy.DialedDirectly", True,
             "passthrough~db", given=TRANSPARENT)]


def permissive_rows(field):
    return [
        Adds(field, "permissive", "destination_port:8080",
             given={**TRANSPARENT, ALLOW_PERMISSIVE: True}),
        Invalid(field, "lenient")]


ROWS = [
    *mode_rows("registration.Proxy", "registration/db-proxy.Proxy"),
    *mode_rows("service-defaults", "service-defaults/db"),
    *mode_rows("proxy-defaults", "proxy-defaults"),
    *permissive_rows("service-defaults.MutualTLSMode"),
    *permissive_rows("proxy-defaults.MutualTLSMode"),
    NotForEnvoy(ALLOW_PERMISSIVE, "It permits writes of MutualTLSMode."),
    Removes("mesh.TransparentProxy.MeshDestinationsOnly", True,
            "original-destination", given=TRANSPARENT),
    Adds("registration/db-proxy.TaggedAddresses{virtual}.Address", "127.0.0.7",
         "address_prefix:127.0.0.7,", given=TRANSPARENT),
    Adds("service-defaults.EnvoyExtensions", [{
        "Name": "builtin/lua", "Required": True, "Arguments": {
            "ProxyType": "connect-proxy", "Listener": "outbound",
            "Script": "function envoy_on_request(handle) end"}}],
        "envoy_on_request",
        given={**TRANSPARENT, "registration.Proxy.Upstreams": []}),
    Adds(f"{DESTINATION}.Addresses", ["a.b.test", "a-b.test", "A.b.test"],
         r"domains:\[a-b.test", given=WITH_DESTINATION),
    Adds(f"{DESTINATION}.Port", 81, "destination_port:81",
         given=WITH_DESTINATION),
    Invalid(f"{DESTINATION}.Port", 0, given=WITH_DESTINATION),
]
