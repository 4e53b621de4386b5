#pragma once

// The fields of proxy.hpp, with Consul's names and order.

#include "protocol/model/mesh/entries/common_fields.hpp"
#include "protocol/model/mesh/entries/proxy.hpp"

namespace praetor::model {

template <class V, is_a<transparent_proxy_config> T>
void describe(V& v, T& x) {
  auto& [outbound_listener_port, dialed_directly] = x;
  v.field("OutboundListenerPort", outbound_listener_port, blank::left_out);
  v.field("DialedDirectly", dialed_directly, blank::left_out);
}

template <class V, is_a<envoy_extension> T>
void describe(V& v, T& x) {
  auto& [name, required, arguments, consul_version, envoy_version] = x;
  v.field("Name", name, blank::shown);
  // Only input can omit a field. An authorization must not fail open then.
  if constexpr (requires { v.unsupported("", ""); })
    required = name == "builtin/ext-authz";
  v.field("Required", required, blank::shown);
  v.field("Arguments", arguments, blank::shown);
  v.field("ConsulVersion", consul_version, blank::shown);
  v.field("EnvoyVersion", envoy_version, blank::shown);
}

template <class V, is_a<access_logs_config> T>
void describe(V& v, T& x) {
  auto& [enabled, disable_listener_logs, type, path, json_format, text_format] =
      x;
  v.field("Enabled", enabled, blank::left_out);
  v.field("DisableListenerLogs", disable_listener_logs, blank::left_out);
  v.field("Type", type, blank::left_out);
  v.field("Path", path, blank::left_out);
  v.field("JSONFormat", json_format, blank::left_out);
  v.field("TextFormat", text_format, blank::left_out);
}

template <class V, is_a<upstream_settings> T>
void describe(V& v, T& x) {
  auto& [name, peer, envoy_listener_json, envoy_cluster_json, protocol,
         connect_timeout_ms, limits, passive_check, mesh_gateway,
         balance_outbound_connections] = x;
  v.field("Name", name, blank::left_out);
  v.field("Peer", peer, blank::left_out);
  v.field("EnvoyListenerJSON", envoy_listener_json, blank::left_out);
  v.field("EnvoyClusterJSON", envoy_cluster_json, blank::left_out);
  v.field("Protocol", protocol, blank::left_out);
  v.field("ConnectTimeoutMs", connect_timeout_ms, blank::left_out);
  v.field("Limits", limits, blank::left_out);
  v.field("PassiveHealthCheck", passive_check, blank::left_out);
  v.field("MeshGateway", mesh_gateway, blank::shown);
  v.field("BalanceOutboundConnections", balance_outbound_connections,
          blank::left_out);
  default_scope(v);
}

template <class V, is_a<upstream_config> T>
void describe(V& v, T& x) {
  auto& [overrides, defaults] = x;
  v.field("Overrides", overrides, blank::left_out);
  v.field("Defaults", defaults, blank::left_out);
}

template <class V, is_a<external_destination> T>
void describe(V& v, T& x) {
  auto& [addresses, port] = x;
  v.field("Addresses", addresses, blank::left_out);
  v.field("Port", port, blank::left_out);
}

template <class V, is_a<route_rate_limit> T>
void describe(V& v, T& x) {
  auto& [path_exact, path_prefix, path_regex, requests_per_second,
         requests_max_burst] = x;
  v.field("PathExact", path_exact, blank::shown);
  v.field("PathPrefix", path_prefix, blank::shown);
  v.field("PathRegex", path_regex, blank::shown);
  v.field("RequestsPerSecond", requests_per_second, blank::shown);
  v.field("RequestsMaxBurst", requests_max_burst, blank::shown);
}

template <class V, is_a<instance_rate_limits> T>
void describe(V& v, T& x) {
  auto& [requests_per_second, requests_max_burst, routes] = x;
  v.field("RequestsPerSecond", requests_per_second, blank::shown);
  v.field("RequestsMaxBurst", requests_max_burst, blank::shown);
  v.field("Routes", routes, blank::shown);
}

template <class V, is_a<service_rate_limits> T>
void describe(V& v, T& x) {
  auto& [instance_level] = x;
  v.field("InstanceLevel", instance_level, blank::shown);
}

template <class V, is_a<hash_cookie> T>
void describe(V& v, T& x) {
  auto& [session, ttl, path] = x;
  v.field("Session", session, blank::left_out);
  v.field("TTL", ttl, blank::left_out);
  v.field("Path", path, blank::left_out);
}

template <class V, is_a<hash_policy> T>
void describe(V& v, T& x) {
  auto& [field, field_value, cookie, source_ip, terminal] = x;
  v.field("Field", field, blank::left_out);
  v.field("FieldValue", field_value, blank::left_out);
  v.field("CookieConfig", cookie, blank::left_out);
  v.field("SourceIP", source_ip, blank::left_out);
  v.field("Terminal", terminal, blank::left_out);
}

template <class V, is_a<ring_hash_config> T>
void describe(V& v, T& x) {
  auto& [minimum_ring_size, maximum_ring_size] = x;
  v.field("MinimumRingSize", minimum_ring_size, blank::left_out);
  v.field("MaximumRingSize", maximum_ring_size, blank::left_out);
}

template <class V, is_a<least_request_config> T>
void describe(V& v, T& x) {
  auto& [choice_count] = x;
  v.field("ChoiceCount", choice_count, blank::left_out);
}

template <class V, is_a<load_balancer_config> T>
void describe(V& v, T& x) {
  auto& [policy, ring_hash, least_request, hash_policies] = x;
  v.field("Policy", policy, blank::left_out);
  v.field("RingHashConfig", ring_hash, blank::left_out);
  v.field("LeastRequestConfig", least_request, blank::left_out);
  v.field("HashPolicies", hash_policies, blank::left_out);
}

template <class V, is_a<resolver_target> T>
void describe(V& v, T& x) {
  auto& [service, subset, name_space, datacenter, peer] = x;
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
  v.field("Datacenter", datacenter, blank::left_out);
  v.field("Peer", peer, blank::left_out);
  default_scope(v);
}

} // namespace praetor::model
