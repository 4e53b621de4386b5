"""EnvoyExtensions with their arguments, and RateLimits."""

from mesh_fields import Adds, Invalid, Removes

ITEM = "service-defaults.EnvoyExtensions[]"
LIMITS = "service-defaults.RateLimits.InstanceLevel"
ROUTE = f"{LIMITS}.Routes[]"
TARGET = {"Target": {"Service": {"Name": "db"}}}
PAIRS = [{"Key": "k", "Value": "v"}]
LUA = {"Name": "builtin/lua",
       "Arguments": {"Listener": "inbound", "Script": "-- first"}}


def calling(name, service):
    return {"Name": f"builtin/{name}",
            "Arguments": {"Config": {service: TARGET}}}


GRPC = calling("ext-authz", "GrpcService")
HTTP = calling("ext-authz", "HttpService")
OTEL = calling("otel-access-logging", "GrpcService")


def item_rows(owner):
    item = f"{owner}.EnvoyExtensions[]"
    return [
        Adds(f"{item}.Name", OTEL["Name"], "open_telemetry", {item: GRPC}),
        Invalid(f"{item}.Name", "builtin/wasm", "builtin/wasm",
                {f"{item}.Required": True}),
        Adds(f"{item}.Required", False, "failure_mode_allow", {item: GRPC}),
        Adds(f"{item}.Arguments.Script", "-- new", "-- new", {item: LUA}),
        Removes(f"{item}.ConsulVersion", "< 1.16", "-- first",
                {item: {**LUA, "ConsulVersion": ">= 1.16"}}),
        Removes(f"{item}.EnvoyVersion", "~> 1.26.0", "-- first",
                {item: {**LUA, "EnvoyVersion": "~> 1.26"}})]


def argument(row, extension, path, value, text=""):
    return row(f"{ITEM}.Arguments.{path}", value, text, {ITEM: extension})


def patch(row, resource, path, value, text, **selection):
    direction, resource_type = resource.split()
    return row(ITEM, {"Name": "builtin/property-override", "Arguments": {
        "Patches": [{
            "Op": "remove" if value is None else "add", "Path": path,
            "Value": value, "ResourceFilter": {
                "ResourceType": resource_type, "TrafficDirection": direction,
                **selection}}]}}, text)


ROWS = [
    *item_rows("service-defaults"),
    *item_rows("proxy-defaults"),
    *item_rows("registration.Proxy"),
    Invalid(f"{ITEM}.Name", "builtin/aws/lambda", "builtin/aws/lambda"),
    Invalid(f"{ITEM}.EnvoyVersion", "newest", given={ITEM: LUA}),
    argument(Invalid, LUA, "Listener", "both"),
    argument(Invalid, LUA, "Scirpt", "x"),
    argument(Invalid, LUA, "ProxyType", "mesh-gateway"),
    argument(Adds, GRPC, "ListenerType", "outbound",
             "route_config_name:db},http_filters:.{name:[a-z.]*ext_authz"),
    argument(Adds, GRPC, "InsertOptions.Location", "First",
             "http_filters:.{name:[a-z.]*ext_authz"),
    argument(Adds, GRPC, "InsertOptions.FilterName", "envoy.filters.http.rbac",
             "http_filters:.{name:[a-z.]*ext_authz"),
    argument(Adds, GRPC, "Config", {
        "GrpcService": {"Target": {"URI": "localhost:1", "Timeout": "3s"},
                        "Authority": "a", "InitialMetadata": PAIRS},
        "WithRequestBody": {"MaxRequestBytes": 9, "AllowPartialMessage": True,
                            "PackAsBytes": True},
        "ClearRouteCache": True, "StatusOnError": 417,
        "MetadataContextNamespaces": ["n"], "IncludePeerCertificate": True,
        "StatPrefix": "s", "BootstrapMetadataLabelsKey": "l"},
        "local_ext_authz,authority:a},timeout:3s,initial_metadata:.{key:k.*"
        "bytes:9,allow_partial_message:true,pack_as_bytes:true},clear_route_"
        "cache:true.*ExpectationFailed.*n,consul.,include_peer_certificate:"
        "true,stat_prefix:s,bootstrap_metadata_labels_key:l"),
    argument(Adds, HTTP, "Config.HttpService", {
        **TARGET, "PathPrefix": "/p",
        "AuthorizationRequest": {"HeadersToAdd": PAIRS, "AllowedHeaders": [
            {"Exact": "f", "IgnoreCase": True}]},
        "AuthorizationResponse": {
            "AllowedUpstreamHeaders": [{"Exact": "a"}],
            "AllowedClientHeaders": [{"Prefix": "b"}],
            "AllowedUpstreamHeadersToAppend": [{"Suffix": "c"}],
            "AllowedClientHeadersOnSuccess": [{"Contains": "d"}],
            "DynamicMetadataFromHeaders": [{"SafeRegex": "e"}]}},
        "cluster:db.default[^}]*},path_prefix:/p.*key:k.*exact:a.*prefix:b.*"
        "suffix:c.*contains:d.*regex:e.*exact:f,ignore_case:true"),
    argument(Invalid, GRPC, "Config.HttpService", TARGET),
    argument(Invalid, GRPC, "Config.StatusOnError", 499),
    argument(Invalid, GRPC, "Config.GrpcService.Target", {"URI": "$ADDRESS:1"}),
    argument(Adds, OTEL, "Config", {
        "LogName": "l", "GrpcService": TARGET, "BufferFlushInterval": "2s",
        "BufferSizeBytes": 9, "FilterStateObjectsToLog": ["o"],
        "RetryPolicy": {"NumRetries": 4, "RetryBackOff": {
            "BaseInterval": 3 * 10**9, "MaxInterval": "7s"}},
        "Body": "b", "Attributes": {"a": 1}, "ResourceAttributes": {"r": "x"}},
        "log_name:l,.*interval:2s,buffer_size_bytes:9.*to_log:.o.*3s,max_"
        "interval:7s},num_retries:4.*value:b.*key:a.*value:1.*key:r"),
    patch(Adds, "inbound listener", "/stat_prefix", "own", "stat_prefix:own"),
    patch(Adds, "inbound cluster", "/connect_timeout/seconds", 8,
          "name:local_app,connect_timeout:8s"),
    patch(Adds, "outbound cluster", "/upstream_connection_options/"
          "tcp_keepalive", {"keepalive_probes": 12}, "keepalive_probes:12"),
    patch(Adds, "outbound route", "/request_headers_to_remove", ["a", "b"],
          "to_remove:.a,b", Services=[{"Name": "db"}]),
    patch(Adds, "outbound cluster-load-assignment",
          "/policy/overprovisioning_factor", 123, "factor:123"),
    patch(Removes, "outbound cluster", "/outlier_detection", None,
          "outlier_detection", Services=[{"Name": "db"}]),
    patch(Invalid, "outbound cluster", "/none", 1, "no match for field 'none'"),
    patch(Invalid, "outbound cluster", "/lb_policy", "BEST", "enum"),
    patch(Invalid, "inbound listener", "/filter_chains/filters", None, "list"),
    patch(Invalid, "outbound cluster", "/transport_socket",
          {"typed_config": {"@type": "x"}}, "typed_config cannot be set"),
    Adds(f"{LIMITS}.RequestsPerSecond", 7, "max_tokens:7,tokens_per_fill:7"),
    Adds(f"{LIMITS}.RequestsMaxBurst", 9, "max_tokens:9",
         {f"{LIMITS}.RequestsPerSecond": 7}),
    Invalid(f"{LIMITS}.RequestsMaxBurst", 9, "RequestsPerSecond"),
    Invalid(f"{LIMITS}.RequestsPerSecond", -1),
    Invalid(f"{LIMITS}.RequestsPerSecond", 0.5),
    *(Adds(f"{ROUTE}.{field}", "/slow", f"{match}:/slow",
           along={f"{ROUTE}.RequestsPerSecond": 1})
      for field, match in (("PathExact", "path"), ("PathPrefix", "prefix"),
                           ("PathRegex", "regex"))),
    Invalid(f"{ROUTE}.PathRegex", "[", given={f"{ROUTE}.RequestsPerSecond": 1}),
    Adds(f"{ROUTE}.RequestsPerSecond", 3, "tokens_per_fill:3",
         along={f"{ROUTE}.PathExact": "/"}),
    Adds(f"{ROUTE}.RequestsMaxBurst", 4, "max_tokens:4",
         {ROUTE: {"PathExact": "/", "RequestsPerSecond": 1}}),
]
