"""The settings of a sidecar, in its registration and in the defaults."""

import re

from packages import SOURCES
from proxies import http_listener_json

from mesh_fields import Adds, Invalid, NotForEnvoy, Rejected, Warned

OWN = "registration.Proxy"
CONFIG = f"{OWN}.Config"
CHECKED = {f"{OWN}.DestinationServiceID": "web", "registration/web.Check": {
    "HTTP": "http://$ADDRESS:8080/up", "Interval": "1h"}}
# The key, its field in service-defaults, a value, its effect, an invalid value.
SETTINGS = [
    ("protocol", "Protocol", "http2", "http2_protocol_options", "udp"),
    ("local_connect_timeout_ms", "LocalConnectTimeoutMs", 7000,
     "connect_timeout:7s", -1),
    ("local_request_timeout_ms", "LocalRequestTimeoutMs", 7000, ",timeout:7s",
     "7s"),
    ("max_inbound_connections", "MaxInboundConnections", 7,
     "ConnectionLimit[^}]*max_connections:7", -1),
    ("max_request_headers_kb", "MaxRequestHeadersKB", 96, "headers_kb:96", -1),
    ("balance_inbound_connections", "BalanceInboundConnections",
     "exact_balance", "exact_balance", "even"),
    ("local_idle_timeout_ms", "", "7000", "idle_timeout:7s", "7s"),
    ("xds_fetch_timeout_ms", "", 7000, "(initial_fetch_timeout:7s.*){3}", -1),
    ("bind_address", "", "127.0.0.9", "address:127.0.0.9,", "web.example"),
    ("bind_port", "", 21009, "port_value:21009", 65536),
    ("envoy_public_listener_json", "", http_listener_json("$ADDRESS", 21000),
     "stat_prefix:custom", "{"),
    ("envoy_local_cluster_json", "", '{"connect_timeout": "9s"}',
     "connect_timeout:9s", '{"colour": 1}'),
    ("envoy_listener_tracing_json", "", '{"verbose": true}', "verbose:true",
     {"verbose": True}),
]


def setting_rows():
    for key, field, value, pattern, invalid in SETTINGS:
        for config in CONFIG, "proxy-defaults.Config":
            yield Adds(f"{config}.{key}", value, pattern)
            row = Invalid if key == "envoy_public_listener_json" else Warned
            yield row(f"{config}.{key}", invalid)
        if field:
            yield Adds(f"service-defaults.{field}", value, pattern)


def expose_rows(owner):
    path = f"{owner}.Expose.Paths[]"
    given = {path: {"Path": "/a", "ListenerPort": 21600, "LocalPathPort": 81}}
    return [
        Adds(f"{path}.Path", "/b", "path:/b", given),
        Adds(f"{path}.ListenerPort", 21601, "port_value:21601", given),
        Adds(f"{owner}.Expose.Paths[1]", {"Path": "/a", "ListenerPort": 21602},
             "port_value:21602", given),
        Adds(f"{path}.LocalPathPort", 82, "port_value:82}", given),
        Warned(f"{path}.LocalPathPort", 65536, given=given),
        Adds(f"{path}.Protocol", "http2", "http2_protocol_options", given),
        (Invalid if owner == OWN else Warned)(
            f"{path}.Protocol", "tcp", "http2", given),
        Adds(f"{path}.ParsedFromCheck", True, "source_prefix_ranges", given),
        Adds(f"{owner}.Expose.Checks", True, "^(?=.*path:/up).*path:/a",
             CHECKED | given)]


def all_format_commands():
    """A format with each command without arguments that praetor accepts."""
    source = (SOURCES / "http" / "xds" / "format_string.cpp").read_text()
    table = source.split("format_commands =")[1].split(";")[0]
    return " ".join(f"%{name}%" for name in re.findall(r"(\w+) ", table))


def access_log_rows(logs):
    enabled = {f"{logs}.Enabled": True}
    mistake = Warned if logs.startswith(OWN) else Invalid
    return [
        Adds(f"{logs}.Enabled", True, "StdoutAccessLog"),
        Adds(f"{logs}.DisableListenerLogs", True,
             "^(?!.*response_flag_filter).*StdoutAccessLog", enabled),
        Adds(f"{logs}.Type", "stderr", "StderrAccessLog", enabled),
        mistake(f"{logs}.Type", "syslog"),
        mistake(f"{logs}.Type", "file", "Path"),
        Adds(f"{logs}.Path", "$HOME/log", "path:$HOME/log", enabled,
             along={f"{logs}.Type": "file"}),
        Adds(f"{logs}.JSONFormat", '{"a": "%REQ(:PATH):9%"}', "{a:%", enabled),
        mistake(f"{logs}.JSONFormat", "{"),
        Warned(f"{logs}.JSONFormat", '{"a": ["%RESPONSE_COD%"]}'),
        Adds(f"{logs}.TextFormat", "all " + all_format_commands(),
             "inline_string:all", enabled),
        Warned(f"{logs}.TextFormat", "%START_TIME"),
        Warned(f"{logs}.TextFormat", "%REQ%")]


ROWS = [
    Adds(f"{OWN}.DestinationServiceName", "api", "svc/shop", {
        "service-intentions/api.Sources[]": {"Name": "shop",
                                             "Action": "deny"}}),
    Adds(f"{OWN}.DestinationServiceID", "web", "path:/up", {
        **CHECKED, f"{OWN}.DestinationServiceID": "",
        f"{OWN}.Expose.Checks": True}),
    Adds(f"{OWN}.LocalServiceAddress", "127.0.0.9", "address:127.0.0.9,"),
    Adds(f"{OWN}.LocalServiceAddress", "localhost", "STRICT_DNS"),
    Adds(f"{OWN}.LocalServicePort", 8089, "port_value:8089",
         {f"{OWN}.LocalServicePort": 0}),
    Warned(f"{OWN}.LocalServicePort", 65536),
    Adds(f"{OWN}.LocalServiceSocketPath", "web.sock", "path:./web.sock"),
    NotForEnvoy(f"{CONFIG}.handshake_timeout_ms",
                "Only the built-in proxy reads it."),
    *setting_rows(),
    Warned("service-defaults.MaxInboundConnections", -1),
    Adds("service-defaults/db.ExternalSNI", "db.example", "sni:db.example"),
    Warned("service-defaults.ExternalSNI", "a" * 256),
    Rejected("proxy-defaults.FailoverPolicy", {"Mode": "sequential"}),
    *expose_rows(OWN),
    *expose_rows("service-defaults"),
    *expose_rows("proxy-defaults"),
    Adds("proxy-defaults.Expose.Checks", True, "path:/up", {
        **CHECKED, f"{OWN}.Expose.Paths[]": {"Path": "/a",
                                             "ListenerPort": 21600}}),
    *access_log_rows(f"{OWN}.AccessLogs"),
    *access_log_rows("proxy-defaults.AccessLogs"),
]
