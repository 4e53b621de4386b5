"""The entries of API gateways, their routes and their certificates."""

import base64

from gateway_support import Certificate, sds_server

from mesh_fields import Adds, Invalid, NotForEnvoy, Rejected, Removes, Warned
from mesh_fields.gateways import (
    gateway,
    header_rows,
    limit_rows,
    sds_rows,
    tls_rows,
    version_rows,
)


def prepare(node):
    sds_server(node, "a.test", "b.test")
    variables = {}
    for name in "old", "new":
        certificate = Certificate(node.home, name)
        for field, path in certificate.files.items():
            variables[f"${name}-file-{field}"] = path
            variables[f"${name}-inline-{field}"] = certificate.inline[field]
    # Envoy shows the content of a certificate file, not its path.
    content = base64.b64encode(variables["$new-inline-Certificate"].encode())
    return {**variables, "$CONTENT": content.decode().replace("+", ".")}


def key_pair(name):
    return {field: f"${name}-{field}"
            for field in ("Certificate", "PrivateKey")}


PROXY = "edge"
SCENE = {
    "registration/edge": gateway("api", 0),
    "service-defaults/cache.Protocol": "tcp",
    "service-defaults/queue.Protocol": "tcp",
    "inline-certificate/site": key_pair("old-inline"),
    "file-system-certificate/site": key_pair("old-file"),
    "api-gateway/edge.Listeners": [
        {"Name": "http", "Port": 9000, "Protocol": "http"},
        {"Name": "tcp", "Port": 9001, "Protocol": "tcp"}],
    "http-route/pages": {"Parents": [{"Name": "edge", "SectionName": "http"}],
                         "Rules": [{"Services": [{"Name": "db"}]}]},
    "tcp-route/bytes": {"Parents": [{"Name": "edge"}],
                        "Services": [{"Name": "cache"}]}}

LISTENER = "api-gateway.Listeners[]"
REFERENCE = f"{LISTENER}.TLS.Certificates[]"
INLINE = {REFERENCE: {"Name": "site"}}
FILES = {REFERENCE: {"Name": "site", "Kind": "file-system-certificate"}}
RULE = "http-route.Rules[]"
MATCH = f"{RULE}.Matches[]"
SERVICE = f"{RULE}.Services[]"
JWT = {"Providers": [{"Name": "login"}]}


def certificate_rows(kind, source, pattern, given):
    # Envoy does not show private keys, but rejects one of another certificate.
    changes = {f"{kind}.{field}": value
               for field, value in key_pair(source).items()}
    return [Adds(field, value, pattern, given, along=changes)
            for field, value in changes.items()]


def route_rows(kind, port):
    return [
        Removes(f"{kind}.Parents[].Name", "other", f"port_value:{port}"),
        Removes(f"{kind}.Parents[].SectionName", "other", f"port_value:{port}"),
        Rejected(f"{kind}.Parents[].Kind", "mesh", "unsupported parent kind"),
        NotForEnvoy(f"{kind}.Status", "is reported by the servers")]


def field_match_rows(path):
    given = {path: {"Match": "exact", "Name": "a", "Value": "b"}}
    return [Adds(f"{path}.Match", "present", "name:a,present_match", given),
            Adds(f"{path}.Name", "c", "name:c,string_match", given),
            Adds(f"{path}.Value", "c", "string_match:{exact:c}", given),
            Invalid(path, {"Match": "regex", "Name": "a", "Value": "("},
                    "invalid regular expression")]


def filter_rows(owner):
    path = f"{owner}.Filters"
    return [
        *header_rows(f"{path}.Headers[]", "request"),
        *header_rows(f"{owner}.ResponseFilters.Headers[]", "response"),
        Adds(f"{path}.URLRewrite.Path", "/a", "prefix_rewrite:/a"),
        Invalid(f"{path}.URLRewrite.Path", "/a\n"),
        Adds(f"{path}.RetryFilter.NumRetries", 7, "num_retries:7"),
        Adds(f"{path}.RetryFilter.RetryOn", ["reset"], "retry_on:reset"),
        Adds(f"{path}.RetryFilter.RetryOnStatusCodes", [503], r"codes:\[503"),
        Adds(f"{path}.RetryFilter.RetryOnConnectFailure", True,
             "retry_on:connect-failure"),
        Adds(f"{path}.TimeoutFilter.RequestTimeout", "7s", ",timeout:7s",
             {"service-resolver.RequestTimeout": "1500ms"}),
        Adds(f"{path}.TimeoutFilter.IdleTimeout", "7s", "idle_timeout:7s"),
        Rejected(f"{path}.JWT", JWT)]


PATH = {f"{MATCH}.Path": {"Match": "prefix", "Value": "/a"}}
ROWS = [
    *tls_rows("api-gateway.TLS"),
    *limit_rows("api-gateway.Defaults"),
    NotForEnvoy("api-gateway.Status", "is reported by the servers"),
    Removes(f"{LISTENER}.Name", "other", "port_value:9000"),
    Adds(f"{LISTENER}.Hostname", "a.test", r"domains:\[a.test"),
    Adds(f"{LISTENER}.Port", 9002, "port_value:9002"),
    Removes(f"{LISTENER}.Protocol", "tcp", "HttpConnectionManager"),
    Adds(f"{LISTENER}.MaxRequestHeadersKB", 96, "headers_kb:96",
         {"proxy-defaults.Config.max_request_headers_kb": 80}),
    Warned(f"{LISTENER}.MaxRequestHeadersKB", 9000),
    Rejected(f"{LISTENER}.Default.JWT", JWT),
    Rejected(f"{LISTENER}.Override.JWT", JWT),
    *version_rows(f"{LISTENER}.TLS", "", {}),
    *sds_rows(f"{LISTENER}.TLS"),
    Adds(f"{REFERENCE}.Name", "site", "inline-certificate/site,sds_config"),
    Adds(f"{REFERENCE}.Kind", "file-system-certificate",
         "file-system-certificate/site,sds_config", INLINE),
    NotForEnvoy(f"{REFERENCE}.SectionName", "belongs to references to parents"),
    *certificate_rows(
        "inline-certificate", "new-inline", r"server_names:\[new",
        {**FILES, f"{LISTENER}.TLS.Certificates[1].Name": "site"}),
    *certificate_rows("file-system-certificate", "new-file", "$CONTENT", FILES),
    *route_rows("http-route", 9000),
    Adds("http-route.Hostnames", ["a.test"], r"domains:\[a.test"),
    Adds(f"{MATCH}.Method", "put", "regex:PUT"),
    Adds(f"{MATCH}.Path.Match", "exact", "match:{path:/a", PATH),
    Adds(f"{MATCH}.Path.Value", "/b", "match:{prefix:/b", PATH),
    *field_match_rows(f"{MATCH}.Headers[]"),
    *field_match_rows(f"{MATCH}.Query[]"),
    *filter_rows(RULE),
    *filter_rows(SERVICE),
    Adds(f"{SERVICE}.Name", "web", "cluster:web"),
    Adds(f"{SERVICE}.Weight", 3, "numerator:750000",
         {f"{RULE}.Services[1].Name": "web"}),
    *limit_rows(f"{SERVICE}.Limits"),
    *route_rows("tcp-route", 9001),
    Adds("tcp-route.Services[].Name", "queue", "cluster:queue"),
    *limit_rows("tcp-route.Services[].Limits"),
    # A route may leave the cluster to its listener.
    *(row for path in (SERVICE, "tcp-route.Services[]")
      for row in sds_rows(f"{path}.TLS")
      if row.value or not row.field.endswith("ClusterName")),
]
