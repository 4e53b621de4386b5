#pragma once

// The keys that proxies read from the free-form Config of a proxy and of an
// upstream, with the values that a write may give them. Other keys are left to
// third-party proxies. Each key needs a row in tests/e2e/mesh_fields/.

#include <cstdint>

namespace praetor::http::entries {

enum class config_value : std::uint8_t {
  any,
  text,
  flag,
  number,
  percent,
  port,
  header_size,
  duration,
  address,
  protocol,
  balance,
  dns_type,
  listener,
  cluster,
  tracing,
};

struct config_key {
  const char* name; // a dot separates a block from its key
  config_value type;
};

inline constexpr config_key proxy_config_keys[] = {
    {"protocol", config_value::protocol},
    {"bind_address", config_value::address},
    {"bind_port", config_value::port},
    {"local_connect_timeout_ms", config_value::number},
    {"local_request_timeout_ms", config_value::number},
    {"local_idle_timeout_ms", config_value::number},
    {"max_inbound_connections", config_value::number},
    {"max_request_headers_kb", config_value::header_size},
    {"balance_inbound_connections", config_value::balance},
    {"xds_fetch_timeout_ms", config_value::number},
    {"handshake_timeout_ms", config_value::number},
    {"envoy_public_listener_json", config_value::listener},
    {"envoy_local_cluster_json", config_value::cluster},
    {"envoy_listener_tracing_json", config_value::tracing},
    {"envoy_dns_discovery_type", config_value::dns_type},
    // Gateways.
    {"connect_timeout_ms", config_value::number},
    {"envoy_gateway_bind_addresses", config_value::any},
    {"envoy_gateway_bind_tagged_addresses", config_value::flag},
    {"envoy_gateway_no_default_bind", config_value::flag},
    {"envoy_gateway_remote_tcp_enable_keepalive", config_value::flag},
    {"envoy_gateway_remote_tcp_keepalive_time", config_value::number},
    {"envoy_gateway_remote_tcp_keepalive_interval", config_value::number},
    {"envoy_gateway_remote_tcp_keepalive_probes", config_value::number},
    // The bootstrap. `connect envoy` checks the contents before Envoy starts.
    {"envoy_bootstrap_json_tpl", config_value::text},
    {"envoy_dogstatsd_url", config_value::text},
    {"envoy_extra_static_clusters_json", config_value::text},
    {"envoy_extra_static_listeners_json", config_value::text},
    {"envoy_extra_stats_sinks_json", config_value::text},
    {"envoy_prometheus_bind_addr", config_value::text},
    {"envoy_ready_bind_addr", config_value::text},
    {"envoy_stats_bind_addr", config_value::text},
    {"envoy_stats_config_json", config_value::text},
    {"envoy_stats_flush_interval", config_value::duration},
    {"envoy_stats_tags", config_value::any},
    {"envoy_statsd_url", config_value::text},
    {"envoy_telemetry_collector_bind_socket_dir", config_value::text},
    {"envoy_tracing_json", config_value::text},
};

inline constexpr config_key upstream_config_keys[] = {
    {"protocol", config_value::protocol},
    {"connect_timeout_ms", config_value::number},
    {"balance_outbound_connections", config_value::balance},
    {"envoy_listener_json", config_value::listener},
    {"envoy_cluster_json", config_value::cluster},
    {"limits.max_connections", config_value::number},
    {"limits.max_pending_requests", config_value::number},
    {"limits.max_concurrent_requests", config_value::number},
    {"passive_health_check.interval", config_value::duration},
    {"passive_health_check.base_ejection_time", config_value::duration},
    {"passive_health_check.max_failures", config_value::number},
    {"passive_health_check.consecutive_5xx", config_value::number},
    {"passive_health_check.consecutive_gateway_failure", config_value::number},
    {"passive_health_check.max_ejection_percent", config_value::percent},
    {"passive_health_check.enforcing_consecutive_5xx", config_value::percent},
    {"passive_health_check.enforcing_consecutive_gateway_failure",
     config_value::percent},
};

} // namespace praetor::http::entries
