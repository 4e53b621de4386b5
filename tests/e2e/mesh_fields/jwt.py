"""`jwt-provider` entries, and the JWT requirements of intentions."""

import base64

from jwt_issuer import Issuer
from mesh_fields import Adds, Invalid, Rejected
from node import until

KEYS = "jwt-provider.JSONWebKeySet"
REMOTE = f"{KEYS}.Remote"
CLUSTER = f"{REMOTE}.JWKSCluster"
CA = f"{CLUSTER}.TLSCertificates.TrustedCA"
BACK_OFF = f"{REMOTE}.RetryPolicy.RetryPolicyBackOff"
HEADER = "jwt-provider.Locations[].Header"
SCENE = {
    "jwt-provider/idp": {},
    f"{REMOTE}.URI": "https://$ADDRESS:1/keys",
    f"{CA}.InlineString": "$CA_PEM",
    "jwt-provider/other.JSONWebKeySet.Local.JWKS": "$KEYS_BASE64",
    "service-intentions/web": {
        "JWT": {"Providers": [{"Name": "idp"}]},
        "Sources": [{"Name": "db", "Permissions": [
            {"Action": "allow", "HTTP": {"PathPrefix": "/"}}]}]}}


def prepare(node):
    keys = Issuer(node.home, "idp").key_set()
    pem = until("the CA", lambda: node.get(
        "/v1/connect/ca/roots")["Roots"])[0]["RootCert"]
    (node.home / "keys").write_bytes(keys)
    (node.home / "ca").write_text(pem)
    node.environment["JWKS_CA"] = pem
    return {"$FILES": str(node.home), "$CA_PEM": pem,
            "$CA_BASE64": base64.b64encode(pem.encode()).decode(),
            "$KEYS_BASE64": base64.b64encode(keys).decode()}


def requirement_rows(owner):
    provider = f"{owner}.JWT.Providers[]"
    claim = f"{provider}.VerifyClaims[]"
    named = {f"{provider}.Name": "idp", f"{claim}.Path": ["sub"]}
    return [
        Adds(f"{provider}.Name", "other", "key:jwt_payload_other"),
        Adds(f"{claim}.Path", ["a", "b"], "{key:a},{key:b}", named),
        Adds(f"{claim}.Value", "admin", "exact:admin", named),
        Invalid(f"{provider}.Name", "missing", "Provider does not exist"),
        Invalid(f"{provider}.Name", ""),
        Invalid(f"{claim}.Path", [""], given=named)]


ROWS = [
    Adds(f"{KEYS}.Local.JWKS", "$KEYS_BASE64", "local_jwks:{inline_bytes",
         along={KEYS: {}}),
    Adds(f"{KEYS}.Local.Filename", "$FILES/keys", "local_jwks:{filename",
         along={KEYS: {}}),
    Adds(f"{REMOTE}.URI", "https://$ADDRESS:2/new", "uri:https://[^,]*:2/new"),
    Invalid(f"{REMOTE}.URI", "/keys"),
    Invalid(f"{REMOTE}.URI", "http://$ADDRESS:1", "TLSCertificates"),
    Adds(f"{REMOTE}.RequestTimeoutMs", 1500, "timeout:1.500s"),
    Adds(f"{REMOTE}.CacheDuration", "7m", "cache_duration:420s"),
    Adds(f"{REMOTE}.FetchAsynchronously", True, "fast_listener:true"),
    Adds(f"{REMOTE}.UseSNI", True, "sni:$ADDRESS"),
    Adds(f"{REMOTE}.RetryPolicy.NumRetries", 2, "num_retries:2",
         {f"{BACK_OFF}.BaseInterval": "1ms"}),
    Adds(f"{BACK_OFF}.BaseInterval", "2s", "base_interval:2s"),
    Adds(f"{BACK_OFF}.MaxInterval", "20ms", "max_interval:0.020s"),
    Adds(f"{CLUSTER}.DiscoveryType", "LOGICAL_DNS", "type:LOGICAL_DNS"),
    Adds(f"{CLUSTER}.DiscoveryType", "STATIC", "jwks_cluster_idp,type:STATIC"),
    Invalid(f"{CLUSTER}.DiscoveryType", "EDS"),
    Adds(f"{CLUSTER}.ConnectTimeout", "9s", "connect_timeout:9s"),
    Rejected(f"{CLUSTER}.TLSCertificates.CaCertificateProviderInstance",
             {"InstanceName": "a"}, "does not implement", {CA: None}),
    Adds(f"{CA}.Filename", "$FILES/ca", "trusted_ca:{filename", along={CA: {}}),
    Adds(f"{CA}.EnvironmentVariable", "JWKS_CA", "variable:JWKS_CA",
         along={CA: {}}),
    Adds(f"{CA}.InlineString", "mine\n$CA_PEM", "inline_string:mine"),
    Adds(f"{CA}.InlineBytes", "$CA_BASE64", "trusted_ca:{inline_bytes",
         along={CA: {}}),
    Adds("jwt-provider.Issuer", "me", "issuer:me"),
    Adds("jwt-provider.Audiences", ["shop"], "audiences:.shop"),
    Adds(f"{HEADER}.Name", "x-jwt", "from_headers:.{name:x-jwt"),
    Invalid(f"{HEADER}.Name", "x\n"),
    Adds(f"{HEADER}.ValuePrefix", "Key", "value_prefix:Key",
         {f"{HEADER}.Name": "x"}),
    Adds(f"{HEADER}.Forward", True, "forward:true", {f"{HEADER}.Name": "x"}),
    Adds("jwt-provider.Locations[].QueryParam.Name", "q", "from_params:.q"),
    Adds("jwt-provider.Locations[].Cookie.Name", "c", "from_cookies:.c"),
    Adds("jwt-provider.Forwarding.HeaderName", "x-who", "payload_header:x-who"),
    Adds("jwt-provider.Forwarding.PadForwardPayloadHeader", True,
         "pad_forward", {"jwt-provider.Forwarding.HeaderName": "x"}),
    Adds("jwt-provider.ClockSkewSeconds", 7, "clock_skew_seconds:7"),
    Invalid("jwt-provider.ClockSkewSeconds", -1),
    Adds("jwt-provider.CacheConfig.Size", 9, "jwt_cache_size:9"),
    *requirement_rows("service-intentions"),
    *requirement_rows("service-intentions.Sources[].Permissions[]"),
]
