#pragma once

// The fields of configuration entries, in the words of fields.hpp.

#include "protocol/model/fields.hpp"
#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/entries/api_gateway_fields.hpp"
#include "protocol/model/mesh/entries/jwt_provider_fields.hpp"
#include "protocol/model/mesh/entries/mesh_fields.hpp"
#include "protocol/model/mesh/entries/proxy_fields.hpp"

namespace praetor::model {

template <class V, is_a<exposed_path> T>
void describe(V& v, T& x) {
  auto& [listener_port, path, local_port, protocol, from_check] = x;
  v.field("ListenerPort", listener_port, blank::left_out);
  v.field("Path", path, blank::left_out);
  v.field("LocalPathPort", local_port, blank::left_out);
  v.field("Protocol", protocol, blank::left_out);
  v.field("ParsedFromCheck", from_check, blank::shown);
}

template <class V, is_a<exposure> T>
void describe(V& v, T& x) {
  auto& [checks, paths] = x;
  v.field("Checks", checks, blank::left_out);
  v.field("Paths", paths, blank::left_out);
}

template <class V, is_a<service_defaults> T>
void describe(V& v, T& x) {
  auto& [protocol, gateway, expose, sni, mode, transparent_proxy,
         mutual_tls_mode, upstreams, destination, max_inbound_connections,
         local_connect_timeout_ms, local_request_timeout_ms,
         balance_inbound_connections, rate_limits, extensions,
         max_request_headers_kb, min_healthy_percent] = x;
  v.field("Protocol", protocol, blank::shown);
  named_field(v, "Mode", mode);
  named_field(v, "TransparentProxy", transparent_proxy, blank::shown);
  named_field(v, "MutualTLSMode", mutual_tls_mode);
  v.field("MeshGateway", gateway, blank::shown);
  v.field("Expose", expose, blank::shown);
  v.field("ExternalSNI", sni, blank::left_out);
  named_field(v, "UpstreamConfig", upstreams);
  named_field(v, "Destination", destination);
  named_field(v, "MaxInboundConnections", max_inbound_connections);
  named_field(v, "LocalConnectTimeoutMs", local_connect_timeout_ms);
  named_field(v, "LocalRequestTimeoutMs", local_request_timeout_ms);
  named_field(v, "BalanceInboundConnections", balance_inbound_connections);
  named_field(v, "RateLimits", rate_limits);
  named_field(v, "EnvoyExtensions", extensions);
  named_field(v, "MaxRequestHeadersKB", max_request_headers_kb);
  named_field(v, "MinHealthyPercent", min_healthy_percent);
}

template <class V, is_a<locality_priority> T>
void describe(V& v, T& x) {
  auto& [mode] = x;
  v.field("Mode", mode, blank::left_out);
}

template <class V, is_a<proxy_defaults> T>
void describe(V& v, T& x) {
  auto& [config, gateway, expose, mode, transparent_proxy, mutual_tls_mode,
         access_logs, extensions, by_locality] = x;
  v.field("Config", config, blank::shown);
  named_field(v, "Mode", mode);
  named_field(v, "TransparentProxy", transparent_proxy, blank::shown);
  named_field(v, "MutualTLSMode", mutual_tls_mode);
  v.field("MeshGateway", gateway, blank::shown);
  v.field("Expose", expose, blank::shown);
  named_field(v, "AccessLogs", access_logs, blank::shown);
  named_field(v, "EnvoyExtensions", extensions);
  unsupported_field(v, "FailoverPolicy", no_failover_policies);
  named_field(v, "PrioritizeByLocality", by_locality);
}

template <class V, is_a<header_match> T>
void describe(V& v, T& x) {
  auto& [name, present, exact, prefix, suffix, regex, invert] = x;
  v.field("Name", name, blank::shown);
  v.field("Present", present, blank::left_out);
  v.field("Exact", exact, blank::left_out);
  v.field("Prefix", prefix, blank::left_out);
  v.field("Suffix", suffix, blank::left_out);
  v.field("Regex", regex, blank::left_out);
  v.field("Invert", invert, blank::left_out);
}

template <class V, is_a<parameter_match> T>
void describe(V& v, T& x) {
  auto& [name, present, exact, regex] = x;
  v.field("Name", name, blank::shown);
  v.field("Present", present, blank::left_out);
  v.field("Exact", exact, blank::left_out);
  v.field("Regex", regex, blank::left_out);
}

template <class V, is_a<http_match> T>
void describe(V& v, T& x) {
  auto& [exact, prefix, regex, headers, parameters, methods, case_insensitive] =
      x;
  v.field("PathExact", exact, blank::left_out);
  v.field("PathPrefix", prefix, blank::left_out);
  v.field("PathRegex", regex, blank::left_out);
  named_field(v, "CaseInsensitive", case_insensitive);
  v.field("Header", headers, blank::left_out);
  v.field("QueryParam", parameters, blank::left_out);
  v.field("Methods", methods, blank::left_out);
}

template <class V, is_a<route_match> T>
void describe(V& v, T& x) {
  auto& [http] = x;
  v.field("HTTP", http, blank::left_out);
}

template <class V, is_a<route_destination> T>
void describe(V& v, T& x) {
  auto& [timeout, service, subset, name_space, rewrite, retries, on_failure,
         on_codes, idle_timeout, partition, retry_on, request_headers,
         response_headers] = x;
  v.field("RequestTimeout", timeout, blank::left_out);
  named_field(v, "IdleTimeout", idle_timeout);
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
  named_field(v, "Partition", partition);
  v.field("PrefixRewrite", rewrite, blank::left_out);
  v.field("NumRetries", retries, blank::left_out);
  v.field("RetryOnConnectFailure", on_failure, blank::left_out);
  named_field(v, "RetryOn", retry_on);
  v.field("RetryOnStatusCodes", on_codes, blank::left_out);
  named_field(v, "RequestHeaders", request_headers);
  named_field(v, "ResponseHeaders", response_headers);
}

template <class V, is_a<service_route> T>
void describe(V& v, T& x) {
  auto& [match, destination] = x;
  v.field("Match", match, blank::left_out);
  v.field("Destination", destination, blank::left_out);
}

template <class V, is_a<service_router> T>
void describe(V& v, T& x) {
  auto& [routes] = x;
  v.field("Routes", routes, blank::shown);
}

template <class V, is_a<service_split> T>
void describe(V& v, T& x) {
  auto& [weight, service, subset, name_space, partition, request_headers,
         response_headers] = x;
  v.field("Weight", weight, blank::shown);
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
  named_field(v, "Partition", partition);
  named_field(v, "RequestHeaders", request_headers);
  named_field(v, "ResponseHeaders", response_headers);
}

template <class V, is_a<service_splitter> T>
void describe(V& v, T& x) {
  auto& [splits] = x;
  v.field("Splits", splits, blank::shown);
}

template <class V, is_a<service_subset> T>
void describe(V& v, T& x) {
  auto& [filter, only_passing] = x;
  v.field("Filter", filter, blank::left_out);
  v.field("OnlyPassing", only_passing, blank::left_out);
}

template <class V, is_a<service_redirect> T>
void describe(V& v, T& x) {
  auto& [service, subset, name_space, datacenter, peer] = x;
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
  v.field("Datacenter", datacenter, blank::left_out);
  named_field(v, "Peer", peer);
  default_scope(v);
  unsupported_field(v, "SamenessGroup", no_sameness_groups);
}

template <class V, is_a<service_failover> T>
void describe(V& v, T& x) {
  auto& [service, subset, name_space, datacenters, targets] = x;
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
  v.field("Datacenters", datacenters, blank::left_out);
  named_field(v, "Targets", targets);
  unsupported_field(v, "Policy", no_failover_policies);
  unsupported_field(v, "SamenessGroup", no_sameness_groups);
}

template <class V, is_a<service_resolver> T>
void describe(V& v, T& x) {
  auto& [default_subset, subsets, redirect, failover, timeout, request_timeout,
         load_balancer, by_locality] = x;
  v.field("DefaultSubset", default_subset, blank::left_out);
  v.field("Subsets", subsets, blank::left_out);
  v.field("Redirect", redirect, blank::left_out);
  v.field("Failover", failover, blank::left_out);
  v.field("ConnectTimeout", timeout, blank::left_out);
  named_field(v, "RequestTimeout", request_timeout);
  named_field(v, "LoadBalancer", load_balancer);
  named_field(v, "PrioritizeByLocality", by_locality);
}

template <class V, is_a<ingress_service> T>
void describe(V& v, T& x) {
  auto& [name, hosts, tls, request_headers, response_headers, max_connections,
         max_pending_requests, max_concurrent_requests, passive_check, meta] =
      x;
  v.field("Name", name, blank::shown);
  v.field("Hosts", hosts, blank::shown);
  named_field(v, "TLS", tls);
  named_field(v, "RequestHeaders", request_headers);
  named_field(v, "ResponseHeaders", response_headers);
  named_field(v, "MaxConnections", max_connections);
  named_field(v, "MaxPendingRequests", max_pending_requests);
  named_field(v, "MaxConcurrentRequests", max_concurrent_requests);
  named_field(v, "PassiveHealthCheck", passive_check);
  named_field(v, "Meta", meta);
  default_scope(v);
}

template <class V, is_a<ingress_listener> T>
void describe(V& v, T& x) {
  auto& [port, protocol, services, tls] = x;
  v.field("Port", port, blank::shown);
  v.field("Protocol", protocol, blank::shown);
  named_field(v, "TLS", tls);
  v.field("Services", services, blank::shown);
}

template <class V, is_a<ingress_gateway> T>
void describe(V& v, T& x) {
  auto& [tls, listeners, defaults] = x;
  v.field("TLS", tls, blank::shown);
  v.field("Listeners", listeners, blank::shown);
  named_field(v, "Defaults", defaults);
}

template <class V, is_a<linked_service> T>
void describe(V& v, T& x) {
  auto& [name, ca_file, cert_file, key_file, sni, disable_auto_host_rewrite] =
      x;
  v.field("Name", name, blank::left_out);
  v.field("CAFile", ca_file, blank::left_out);
  v.field("CertFile", cert_file, blank::left_out);
  v.field("KeyFile", key_file, blank::left_out);
  v.field("SNI", sni, blank::left_out);
  named_field(v, "DisableAutoHostRewrite", disable_auto_host_rewrite);
  default_scope(v);
}

template <class V, is_a<terminating_gateway> T>
void describe(V& v, T& x) {
  auto& [services] = x;
  v.field("Services", services, blank::shown);
}

template <class V, is_a<service_consumer> T>
void describe(V& v, T& x) {
  auto& [partition, peer, group] = x;
  v.field("Partition", partition, blank::left_out);
  v.field("Peer", peer, blank::left_out);
  if constexpr (requires { v.alias("peer_name", peer); })
    v.alias("peer_name", peer);
  v.field("SamenessGroup", group, blank::left_out);
}

template <class V, is_a<exported_service> T>
void describe(V& v, T& x) {
  auto& [name, name_space, consumers] = x;
  v.field("Name", name, blank::shown);
  v.field("Namespace", name_space, blank::left_out);
  v.field("Consumers", consumers, blank::shown);
}

template <class V, is_a<exported_services> T>
void describe(V& v, T& x) {
  auto& [services] = x;
  v.field("Services", services, blank::null_in_lists);
}

// Numbers and text with a type of their own, for JSON's sake.
template <class Archive, is_a<free_object> T>
void describe(archive::plain<Archive>& v, T& x) {
  v.a.text(x.json);
}

template <class Archive, is_a<traffic_share> T>
void describe(archive::plain<Archive>& v, T& x) {
  v.a.integer(x.hundredths);
}

} // namespace praetor::model
