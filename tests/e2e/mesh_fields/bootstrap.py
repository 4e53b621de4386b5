"""The keys of a proxy's Config that `connect envoy` puts into the bootstrap."""

import json

from mesh_fields import Adds, Bootstraps

KEY = "registration.Proxy.Config.envoy_"
TYPES = "type.googleapis.com/envoy.config."
ADDRESS = {"socket_address": {"address": "$ADDRESS", "port_value": 9100}}
ZIPKIN = json.dumps({"http": {"name": "zipkin", "typedConfig": {
    "@type": TYPES + "trace.v3.ZipkinConfig", "collector_cluster": "zipkin",
    "collector_endpoint": "/spans",
    "collector_endpoint_version": "HTTP_JSON"}}})

ROWS = [
    Bootstraps(KEY + "bootstrap_json_tpl",
               '{"node": {"id": "{{ .ProxyID }}-{{ .Datacenter }}"}}',
               "id:web-proxy-dc1"),
    Bootstraps(KEY + "statsd_url", "udp://$ADDRESS:8125", "v3.StatsdSink"),
    Bootstraps(KEY + "dogstatsd_url", "unix://$HOME/dog", "DogStatsd.*/dog"),
    Bootstraps(KEY + "extra_static_clusters_json",
               '{"name": "self_admin", "connect_timeout": "7s"}', "timeout:7s",
               {KEY + "stats_bind_addr": "$ADDRESS:9100"}),
    Bootstraps(KEY + "extra_static_listeners_json", json.dumps(
        {"name": "own", "address": ADDRESS, "filter_chains": [{}]}),
        "name:own"),
    Bootstraps(KEY + "extra_stats_sinks_json", json.dumps(
        {"name": "own", "typed_config": {
            "@type": TYPES + "metrics.v3.StatsdSink", "address": ADDRESS}}),
        "name:own"),
    Bootstraps(KEY + "prometheus_bind_addr", "$ADDRESS:9100", "path:/metrics"),
    Bootstraps(KEY + "ready_bind_addr", "$ADDRESS:9100", "path:/ready"),
    Bootstraps(KEY + "stats_bind_addr", "$ADDRESS:9100", "prefix:/stats"),
    Bootstraps(KEY + "stats_config_json", '{"use_all_default_tags": false}',
               "default_tags:false"),
    Bootstraps(KEY + "stats_flush_interval", "1m30s", "flush_interval:90"),
    Bootstraps(KEY + "stats_tags", ["Local_Cluster=own", "canary"],
               "local_cluster,fixed_value:own},{tag_name:canary,fixed_value:1"),
    Bootstraps(KEY + "tracing_json", ZIPKIN, "ZipkinConfig"),
    Bootstraps(KEY + "telemetry_collector_bind_socket_dir", "$HOME",
               r"path:$HOME/[\w-]{27}.sock.*MetricsServiceConfig"),
    Adds(KEY + "telemetry_collector_bind_socket_dir", "$HOME",
         r"name:consul-telemetry-collector:$HOME/[\w-]{27}.sock"),
]
