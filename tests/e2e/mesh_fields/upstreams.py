"""The upstreams of a registration, and `UpstreamConfig`."""

import json
import re

from proxies import http_listener_json

from mesh_fields import Adds, Invalid, NotForEnvoy, Rejected, Removes, Warned

UPSTREAM = "registration.Proxy.Upstreams[]"
DEFAULTS = "service-defaults.UpstreamConfig.Defaults"
OVERRIDE = "service-defaults.UpstreamConfig.Overrides[]"
NO_PORT = {f"{UPSTREAM}.LocalBindPort": 0}
SOCKET = {**NO_PORT, f"{UPSTREAM}.LocalBindSocketPath": "$HOME/db"}
CHECK = "PassiveHealthCheck"
# The field, a valid value, its effect, and an invalid value.
SETTINGS = [
    ("Protocol", "HTTP2", r"name:\w{8}~db.*http2_protocol_options", "udp"),
    ("ConnectTimeoutMs", 7000, "connect_timeout:7s", "soon"),
    ("BalanceOutboundConnections", "exact_balance", "exact_balance", "even"),
    ("EnvoyListenerJSON", http_listener_json("$ADDRESS", 9195),
     "port_value:9195", "{"),
    ("EnvoyClusterJSON", json.dumps({"connect_timeout": "9s"}),
     "connect_timeout:9s", '{"colour": 1}'),
    ("Limits.MaxConnections", 7, "max_connections:7", "many"),
    ("Limits.MaxPendingRequests", 7, "max_pending_requests:7", "many"),
    ("Limits.MaxConcurrentRequests", 7, "max_requests:7", "many"),
    (f"{CHECK}.Interval", "7s", "interval:7s", "often"),
    (f"{CHECK}.BaseEjectionTime", "700s", "ejection_time:700s", "-1s"),
    (f"{CHECK}.MaxFailures", 7, "{consecutive_5xx:7", "many"),
    (f"{CHECK}.Consecutive5xx", 8, "{consecutive_5xx:8", "many"),
    (f"{CHECK}.ConsecutiveGatewayFailure", 7, "gateway_failure:7", "many"),
    (f"{CHECK}.MaxEjectionPercent", 7, "max_ejection_percent:7", 101),
    (f"{CHECK}.EnforcingConsecutive5xx", 7, r"enforcing_\w+_5xx:7", 101),
    (f"{CHECK}.EnforcingConsecutiveGatewayFailure", 7,
     r"enforcing_\w+_failure:7", 101),
]
# For these, Consul's errors have the spelling of registrations.
SNAKE_CASE_ERRORS = "BalanceOutboundConnections", f"{CHECK}.BaseEjectionTime"


def prepare(node):
    node.http("POST", "/v1/query",
              {"Name": "db", "Service": {"Service": "db"}}).ok()


def setting_rows():
    for name, value, pattern, invalid in SETTINGS:
        key = re.sub("(?<=[a-z])(?=[A-Z5])", "_", name).lower()
        error = key.split(".")[-1] if name in SNAKE_CASE_ERRORS else ""
        for field, given in (
                (f"{UPSTREAM}.Config.{key}", {}), (f"{DEFAULTS}.{name}", {}),
                (f"{OVERRIDE}.{name}", {f"{OVERRIDE}.Name": "db"})):
            yield Adds(field, value, pattern, given)
            is_rejected = (invalid in ("soon", "many", "often", "even", "-1s")
                           and UPSTREAM not in field)
            row = Invalid if is_rejected else Warned
            yield row(field, invalid, error, given)


ROWS = [
    Adds(f"{UPSTREAM}.DestinationName", "api", "cluster:api.default"),
    Invalid(f"{UPSTREAM}.DestinationName", "*"),
    Adds(f"{UPSTREAM}.DestinationType", "prepared_query", "dc1.query"),
    *(Rejected(f"{UPSTREAM}.Destination{scope}", "east")
      for scope in ("Namespace", "Partition")),
    Adds(f"{UPSTREAM}.DestinationPeer", "east", "db.default.east.external"),
    Invalid(f"{UPSTREAM}.DestinationPeer", "*"),
    Adds(f"{UPSTREAM}.LocalBindAddress", "127.0.0.9", "address:127.0.0.9,"),
    Warned(f"{UPSTREAM}.LocalBindAddress", "db.example"),
    Adds(f"{UPSTREAM}.LocalBindPort", 9192, "port_value:9192"),
    Warned(f"{UPSTREAM}.LocalBindPort", 65536),
    Adds(f"{UPSTREAM}.LocalBindSocketPath", "$HOME/db", "path:$HOME/db",
         along=NO_PORT),
    Invalid(f"{UPSTREAM}.LocalBindSocketPath", "$HOME/db"),
    Warned(f"{UPSTREAM}.LocalBindSocketPath", "/a" * 60, given=NO_PORT),
    Adds(f"{UPSTREAM}.LocalBindSocketMode", "0600", "mode:384", SOCKET),
    Invalid(f"{UPSTREAM}.LocalBindSocketMode", "rw", given=SOCKET),
    Warned(f"{UPSTREAM}.LocalBindSocketMode", "0600"),
    Adds(f"{OVERRIDE}.Name", "db", "connect_timeout:7s",
         {OVERRIDE: {"Name": "api", "ConnectTimeoutMs": 7000}}),
    Removes(f"{OVERRIDE}.Peer", "east", "connect_timeout:7s",
            {OVERRIDE: {"Name": "db", "ConnectTimeoutMs": 7000}}),
    Invalid(f"{DEFAULTS}.Name", "db"),
    Warned(f"{DEFAULTS}.Peer", "east"),
    *(NotForEnvoy(f"{DEFAULTS}.{field}", "is only for overrides")
      for field in ("Name", "Peer")),
    # As in Consul, an upstream that is forced to TCP bypasses the router.
    Adds(f"{UPSTREAM}.Config.protocol", "tcp", r"TcpProxy[^}]*~db", {
        "service-router.Routes[].Destination.Service": "api"}),
    *setting_rows(),
]
