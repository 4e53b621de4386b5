"""The entries of ingress and terminating gateways, and the proxy Config of
gateways."""

from gateway_support import Certificate, sds, sds_clusters, sds_server

from mesh_fields import Adds, Invalid, NotForEnvoy, Removes, Warned

CIPHER = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"


def gateway(kind, port):
    return {"Kind": f"{kind}-gateway", "Address": "$ADDRESS", "Port": port,
            "Proxy": {"Config": sds_clusters("$ADDRESS", "sds", "vault")}}


def prepare(node):
    sds_server(node, "a.test", "b.test")
    certificate = Certificate(node.home, "c.test")
    return {"$CERT": certificate.files["Certificate"],
            "$KEY": certificate.files["PrivateKey"]}


def sds_rows(path, given=None):
    given = {**(given or {}), path: sds("a.test")}
    return [Adds(f"{path}.SDS.ClusterName", "vault",
                 "envoy_grpc:{cluster_name:vault", given),
            Adds(f"{path}.SDS.CertResource", "b.test", "name:b.test,sds_config",
                 given),
            Invalid(f"{path}.SDS.ClusterName", "", given=given),
            Invalid(f"{path}.SDS.CertResource", "", given=given)]


def version_rows(path, prefix, given):
    return [Adds(f"{path}.{prefix}MinVersion", "TLSv1_3",
                 "tls_minimum_protocol_version:TLSv1_3", given),
            Adds(f"{path}.{prefix}MaxVersion", "TLSv1_2",
                 "tls_maximum_protocol_version:TLSv1_2", given),
            Adds(f"{path}.CipherSuites", [CIPHER], "ECDSA-AES256-GCM", given),
            Invalid(f"{path}.{prefix}MinVersion", "1.3", "1.3", given)]


def tls_rows(path):
    return [Adds(f"{path}.Enabled", True, "DownstreamTlsContext"),
            *version_rows(path, "TLS", {f"{path}.Enabled": True}),
            *sds_rows(path)]


def limit_rows(path):
    return [Adds(f"{path}.MaxConnections", 7, "max_connections:7"),
            Adds(f"{path}.MaxPendingRequests", 7, "max_pending_requests:7"),
            Adds(f"{path}.MaxConcurrentRequests", 7, "max_requests:7")]


def header_rows(path, side):
    added = side + r"_headers_to_add:\[{header:{key:a,value:b}"
    return [Adds(f"{path}.Add", {"a": "b"}, added + "}"),
            Adds(f"{path}.Set", {"a": "b"}, added + ",append_action:OVERWRITE"),
            Adds(f"{path}.Remove", ["a"], side + r"_headers_to_remove:\[a"),
            (Invalid if path.startswith("ingress") else Warned)(
                f"{path}.Set", {":path": "/"}, ":path")]


def passive_rows(path):
    return [Adds(f"{path}.PassiveHealthCheck.{field}", value, pattern)
            for field, value, pattern in (
                ("Interval", "7s", "interval:7s"),
                ("BaseEjectionTime", "7s", "base_ejection_time:7s"),
                ("MaxFailures", 7, "consecutive_5xx:7"),
                ("Consecutive5xx", 7, "consecutive_5xx:7"),
                ("ConsecutiveGatewayFailure", 7, "gateway_failure:7"),
                ("MaxEjectionPercent", 7, "max_ejection_percent:7"),
                ("EnforcingConsecutive5xx", 7, "enforcing_consecutive_5xx:7"),
                ("EnforcingConsecutiveGatewayFailure", 7,
                 "enforcing_consecutive_gateway_failure:7"))]


def on(proxy, *rows):
    for row in rows:
        row.proxy = proxy
    return rows


PROXY = "in"
SCENE = {
    "registration/out": gateway("terminating", 8444),
    "registration/in": gateway("ingress", 8443),
    "registration/across": gateway("mesh", 8445),
    "registration/mail": {"Address": "$ADDRESS", "Port": 8025},
    "service-defaults/mail.Protocol": "http",
    "service-defaults/cache.Protocol": "tcp",
    "ingress-gateway/in.Listeners": [
        {"Port": 9000, "Protocol": "http", "Services": [{"Name": "db"}]}],
    "terminating-gateway/out.Services": [{"Name": "mail"}]}

LISTENER = "ingress-gateway.Listeners[]"
SERVICE = f"{LISTENER}.Services[]"
LINK = "terminating-gateway.Services[]"
WITH_CA = {f"{LINK}.CAFile": "$CERT"}
CONFIG = "registration.Proxy.Config"
KEEPALIVE = f"{CONFIG}.envoy_gateway_remote_tcp_enable_keepalive"
OTHER_ADDRESS = {"wan": {"Address": "$ADDRESS", "Port": 8599}}

ROWS = [
    Adds("mesh.Peering.PeerThroughMeshGateways", True, "server.dc1.peering",
         proxy="across"),
    *tls_rows("ingress-gateway.TLS"),
    *tls_rows(f"{LISTENER}.TLS"),
    Adds(f"{LISTENER}.Port", 9001, "port_value:9001"),
    Adds(f"{LISTENER}.Protocol", "tcp", "TcpProxy",
         along={f"{SERVICE}.Name": "cache"}),
    Adds(f"{SERVICE}.Name", "web", r"domains:\[web.ingress"),
    Adds(f"{SERVICE}.Hosts", ["a.test"], r"domains:\[a.test,a.test:9000"),
    *sds_rows(f"{SERVICE}.TLS", {f"{SERVICE}.Hosts": ["a.test"]}),
    Invalid(f"{SERVICE}.TLS", sds("a.test"), "Hosts"),
    *header_rows(f"{SERVICE}.RequestHeaders", "request"),
    *header_rows(f"{SERVICE}.ResponseHeaders", "response"),
    *limit_rows(SERVICE),
    *passive_rows(SERVICE),
    NotForEnvoy(f"{SERVICE}.Meta", "annotates the service"),
    *limit_rows("ingress-gateway.Defaults"),
    *passive_rows("ingress-gateway.Defaults"),
    Adds("ingress-gateway.Defaults.PassiveHealthCheck.MaxFailures", 7,
         "consecutive_5xx:7", {f"{SERVICE}.PassiveHealthCheck.Interval": "1s"}),
    Invalid(f"{LISTENER}.Port", 70000),
    *on("out",
        Adds(f"{LINK}.Name", "news", r"server_names:\[news"),
        Adds(f"{LINK}.CAFile", "$CERT", "trusted_ca:{filename:$CERT"),
        Adds(f"{LINK}.CertFile", "$CERT", "certificate_chain:{filename:$CERT",
             WITH_CA, along={f"{LINK}.KeyFile": "$KEY"}),
        Adds(f"{LINK}.KeyFile", "$KEY", r"tls_certificates:[^\]]*private_key",
             WITH_CA, along={f"{LINK}.CertFile": "$CERT"}),
        Adds(f"{LINK}.SNI", "c.test", "sni:c.test", WITH_CA),
        Removes(f"{LINK}.DisableAutoHostRewrite", True,
                "auto_host_rewrite:true"),
        Adds("service-defaults.Protocol", "grpc", "http2_protocol_options"),
        Adds("service-defaults.MaxRequestHeadersKB", 96, "headers_kb:96",
             {f"{CONFIG}.max_request_headers_kb": 80}),
        Adds("service-defaults.MaxInboundConnections", 7, "max_connections:7"),
        Adds("service-defaults.LocalRequestTimeoutMs", 7000, ",timeout:7s"),
        Adds("service-defaults.LocalConnectTimeoutMs", 7000,
             "connect_timeout:7s"),
        Adds("service-resolver/mail.ConnectTimeout", "7s", "connect_timeout:7s",
             {f"{CONFIG}.connect_timeout_ms": 1000}),
        Adds("service-resolver/mail.RequestTimeout", "7s", ",timeout:7s"),
        Adds("service-resolver/mail.LoadBalancer.Policy", "random", "RANDOM"),
        Adds(f"{CONFIG}.connect_timeout_ms", 7000, "connect_timeout:7s"),
        Adds(f"{CONFIG}.envoy_dns_discovery_type", "logical_dns", "LOGICAL_DNS",
             {"registration/mail.Address": "localhost"}),
        Adds(f"{CONFIG}.envoy_gateway_bind_addresses", OTHER_ADDRESS,
             "port_value:8599"),
        Adds(f"{CONFIG}.envoy_gateway_bind_tagged_addresses", True,
             "port_value:8599",
             {"registration.TaggedAddresses": OTHER_ADDRESS}),
        Removes(f"{CONFIG}.envoy_gateway_no_default_bind", True,
                "port_value:8444"),
        Adds(KEEPALIVE, True, "tcp_keepalive"),
        *(Adds(f"{CONFIG}.envoy_gateway_remote_tcp_keepalive_{key}", 7,
               f"keepalive_{key}:7", {KEEPALIVE: True})
          for key in ("time", "interval", "probes"))),
    *on("across",
        *limit_rows("service-defaults/across.UpstreamConfig.Defaults.Limits"),
        Adds("service-resolver/mail.LoadBalancer.Policy", "random", "RANDOM")),
]
