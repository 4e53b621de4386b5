"""`service-router`, `service-splitter` and `service-resolver`."""

from mesh_fields import Adds, Invalid, Rejected, Removes, Warned, sidecar

MATCH = "service-router.Routes[].Match.HTTP"
ROUTE = "service-router.Routes[].Destination"
SPLIT = "service-splitter.Splits[]"
REDIRECT = "service-resolver.Redirect"
FAILOVER = "service-resolver.Failover{}"
TARGET = f"{FAILOVER}.Targets[]"
BALANCER = "service-resolver.LoadBalancer"
HASH = f"{BALANCER}.HashPolicies[]"

SCENE = {"registration/api-proxy": sidecar("api", 21002)}
SUBSET = {"service-resolver.Subsets{v1}": {}}
DEFAULT_SUBSET = {**SUBSET, "service-resolver.DefaultSubset": "v1"}
WARNING = {"registration/db-proxy.Check": {"TTL": "1h", "Status": "warning"}}
ZONES = {"registration/far-proxy": sidecar("db", 21003),
         **{f"registration/{name}-proxy.Locality": {"Region": "r", "Zone": "a"}
            for name in ("web", "db")}}
ONE_SPLIT = {f"{SPLIT}.Weight": 100}
RING = {f"{BALANCER}.Policy": "ring_hash"}
LEAST_REQUEST = {f"{BALANCER}.Policy": "least_request"}
COOKIE = {**RING, HASH: {"Field": "cookie", "FieldValue": "user"}}


def header_rows(owner, given):
    for side in "Request", "Response":
        field, name = f"{owner}.{side}Headers", f"{side.lower()}_headers_to_"
        yield Adds(f"{field}.Add", {"x-a": "%HOSTNAME% 5%%"},
                   name + r"add:\[{header:{key:x-a,[^}]*}}", given)
        yield Adds(f"{field}.Set", {"x-b": "1"},
                   name + r"add:\[{header:{key:x-b,value:1},\w+:OVERW", given)
        yield Adds(f"{field}.Remove", ["x-c"], name + r"remove:\[x-c", given)
        for changes in ({"Set": {"Host": "a"}}, {"Add": {"a b": "c"}},
                        {"Add": {"a": "b\r\n"}}, {"Set": {"a": "100%"}},
                        {"Set": {"a": "%NOTHING%"}}, {"Remove": [":path"]}):
            yield Warned(field, changes, given=given)


def condition_rows(field, *forms, given=None):
    """The conditions on a header or on a query parameter."""
    given, name = given or {}, {f"{field}.Name": "x-a"}
    yield Adds(f"{field}.Name", "x-b", "name:x-b", given,
               along={f"{field}.Present": True})
    yield Adds(f"{field}.Present", True, "present_match:true", given,
               along=name)
    for form in forms:
        yield Adds(f"{field}.{form}", "abc", f"{form.lower()}:abc", given,
                   along=name)
    row = Warned if field.startswith("service-router") else Invalid
    yield row(f"{field}.Regex", "(", given=given | name)


ROUTER_ROWS = [
    Adds(f"{MATCH}.PathExact", "/a", "path:/a"),
    Adds(f"{MATCH}.PathPrefix", "/a", "prefix:/a"),
    Adds(f"{MATCH}.PathRegex", "/a[0-9a-f-]{36}", "regex:/a"),
    Warned(f"{MATCH}.PathRegex", "(?=a)"),
    Adds(f"{MATCH}.CaseInsensitive", True, "case_sensitive:false",
         {f"{MATCH}.PathPrefix": "/a"}),
    Adds(f"{MATCH}.CaseInsensitive", True, r"regex:\(\?i\)/a",
         {f"{MATCH}.PathRegex": "/a"}),
    Adds(f"{MATCH}.Methods", ["put"], "regex:PUT"),
    *condition_rows(f"{MATCH}.Header[]", "Exact", "Prefix", "Suffix", "Regex"),
    *condition_rows(f"{MATCH}.QueryParam[]", "Exact", "Regex"),
    Warned(f"{MATCH}.QueryParam[]", {"Name": "a" * 1025, "Present": True}),
    Adds(f"{MATCH}.Header[].Invert", True, "invert_match:true",
         {f"{MATCH}.Header[]": {"Name": "x-a", "Present": True}}),
    Adds(f"{ROUTE}.Service", "api", "cluster:api.default"),
    Adds(f"{ROUTE}.ServiceSubset", "v1", "cluster:v1.db", SUBSET),
    Rejected(f"{ROUTE}.Namespace", "team"),
    Rejected(f"{ROUTE}.Partition", "team"),
    Adds(f"{ROUTE}.PrefixRewrite", "/b", "prefix_rewrite:/b",
         {f"{MATCH}.PathPrefix": "/a"}),
    Warned(f"{ROUTE}.PrefixRewrite", "/\n",
           given={f"{MATCH}.PathPrefix": "/a"}),
    Adds(f"{ROUTE}.RequestTimeout", "7s", ",timeout:7s"),
    Adds(f"{ROUTE}.RequestTimeout", "-1s", ",timeout:0s"),
    Adds(f"{ROUTE}.IdleTimeout", "7s", "idle_timeout:7s"),
    Adds(f"{ROUTE}.IdleTimeout", "-1s", "idle_timeout:0s"),
    Adds(f"{ROUTE}.NumRetries", 7, "num_retries:7"),
    Adds(f"{ROUTE}.RetryOnConnectFailure", True, "retry_on:connect-failure"),
    Adds(f"{ROUTE}.RetryOn", ["reset"], "retry_on:reset"),
    Adds(f"{ROUTE}.RetryOnStatusCodes", [502], r"status_codes:\[502"),
    *header_rows(ROUTE, {}),
]

SPLITTER_ROWS = [
    Adds(f"{SPLIT}.Weight", 12.5, "weight:1250", along={
        "service-splitter.Splits[1]": {"Weight": 87.5, "Service": "api"}}),
    Adds(f"{SPLIT}.Service", "api", r"clusters:\[{name:api", ONE_SPLIT),
    Adds(f"{SPLIT}.ServiceSubset", "v1", r"clusters:\[{name:v1.db",
         SUBSET | ONE_SPLIT),
    Rejected(f"{SPLIT}.Namespace", "team", given=ONE_SPLIT),
    Rejected(f"{SPLIT}.Partition", "team", given=ONE_SPLIT),
    *header_rows(SPLIT, ONE_SPLIT),
]

RESOLVER_ROWS = [
    Adds("service-resolver.DefaultSubset", "v1", "cluster:v1.db", SUBSET),
    Removes("service-resolver.Subsets{v1}.Filter", "Service.Port == 1",
            "port_value:21001", DEFAULT_SUBSET),
    Adds("service-resolver.Subsets{v1}.OnlyPassing", True, "UNHEALTHY",
         DEFAULT_SUBSET | WARNING),
    Adds("registration/db-proxy.Weights.Warning", 0, "UNHEALTHY", {
        **WARNING,
        "registration/db-proxy.Weights": {"Passing": 1, "Warning": 1}}),
    Adds("registration/api-proxy.Weights.Passing", 7, "balancing_weight:7",
         {f"{REDIRECT}.Service": "api"}),
    Adds("service-resolver.ConnectTimeout", "7s", "connect_timeout:7s"),
    Adds("service-resolver.RequestTimeout", "7s", ",timeout:7s"),
    Invalid("service-resolver.ConnectTimeout", "-1s"),
    Adds(f"{REDIRECT}.Service", "api", "cluster:api.default"),
    Adds(f"{REDIRECT}.ServiceSubset", "v1", "cluster:v1.db",
         {**SUBSET, f"{REDIRECT}.Service": "db"}),
    *(Rejected(f"{owner}.{field}", "east", given={f"{owner}.Service": "api"})
      for owner, fields in ((REDIRECT, ("Namespace", "SamenessGroup")),
                            (FAILOVER, ("Namespace", "SamenessGroup")),
                            (TARGET, ("Namespace",)))
      for field in fields),
    # No peer exists, and its services are not the local ones of those names.
    Removes(f"{REDIRECT}.Peer", "east", "port_value:2100[12]",
            {f"{REDIRECT}.Service": "api"}),
    Removes(f"{TARGET}.Peer", "east", "port_value:21002",
            {f"{TARGET}.Service": "api"}),
    *(row for owner in (FAILOVER, TARGET) for row in (
        Adds(f"{owner}.Service", "api", "port_value:21002.*priority:1"),
        Adds(f"{owner}.ServiceSubset", "v1", "svc/db.{,200}svc/db", SUBSET))),
    Rejected(f"{FAILOVER}.Policy", {"Mode": "sequential"}),
    *(row for kind in ("service-resolver", "proxy-defaults") for row in (
        Adds(f"{kind}.PrioritizeByLocality.Mode", "failover",
             "port_value:21003.*priority:1", ZONES),
        Invalid(f"{kind}.PrioritizeByLocality.Mode", "nearest"))),
    Removes("service-defaults/db.MinHealthyPercent", 50, "UNHEALTHY", {
        **DEFAULT_SUBSET, **WARNING,
        "service-resolver.Subsets{v1}.OnlyPassing": True}),
    Invalid("service-defaults.MinHealthyPercent", 101),
    Invalid("service-defaults.MinHealthyPercent", -1),
    *(Adds(f"{BALANCER}.Policy", policy, f"lb_policy:{policy.upper()}")
      for policy in ("random", "least_request", "ring_hash", "maglev")),
    Adds(f"{BALANCER}.RingHashConfig.MinimumRingSize", 7,
         "minimum_ring_size:7", RING),
    Adds(f"{BALANCER}.RingHashConfig.MaximumRingSize", 7,
         "maximum_ring_size:7", RING),
    Invalid(f"{BALANCER}.RingHashConfig.MinimumRingSize", 1 << 24, given=RING),
    Invalid(f"{BALANCER}.RingHashConfig",
            {"MinimumRingSize": 2, "MaximumRingSize": 1}, "RingSize", RING),
    Adds(f"{BALANCER}.LeastRequestConfig.ChoiceCount", 7, "choice_count:7",
         LEAST_REQUEST),
    Invalid(f"{BALANCER}.LeastRequestConfig.ChoiceCount", 1,
            given=LEAST_REQUEST),
    Adds(f"{HASH}.Field", "header", "header_name:user", COOKIE),
    Adds(f"{HASH}.Field", "query_parameter", "parameter:{name:user", COOKIE),
    Adds(f"{HASH}.FieldValue", "team", "cookie:{name:team", COOKIE),
    Invalid(f"{HASH}.FieldValue", "a\n", given=COOKIE),
    Adds(f"{HASH}.CookieConfig.Session", True, "ttl:0s", COOKIE),
    Adds(f"{HASH}.CookieConfig.TTL", "7s", "ttl:7s", COOKIE),
    Invalid(f"{HASH}.CookieConfig.TTL", "-7s", given=COOKIE),
    Adds(f"{HASH}.CookieConfig.Path", "/a", "path:/a", COOKIE),
    Adds(f"{HASH}.SourceIP", True, "source_ip:true", {**RING, HASH: {}}),
    Adds(f"{HASH}.Terminal", True, "terminal:true", COOKIE),
]

ROWS = ROUTER_ROWS + SPLITTER_ROWS + RESOLVER_ROWS
