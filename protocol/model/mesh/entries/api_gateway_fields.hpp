#pragma once

// The fields of api_gateway.hpp, with Consul's names and order.

#include "protocol/model/mesh/entries/api_gateway.hpp"
#include "protocol/model/mesh/entries/common_fields.hpp"

namespace praetor::model {

/// Status is derived on each read (gateway_status.hpp). It is stored without
/// conditions, and the value in a request is ignored.
template <class V>
void derived_status(V& v) {
  if constexpr (requires { v.derived_status(); }) {
    v.derived_status();
  } else {
    free_object no_conditions{R"({"Conditions":null})"};
    v.field("Status", no_conditions, blank::shown);
  }
}

template <class V, is_a<resource_reference> T>
void describe(V& v, T& x) {
  auto& [kind, name, section_name] = x;
  v.field("Kind", kind, blank::shown);
  v.field("Name", name, blank::shown);
  v.field("SectionName", section_name, blank::shown);
  default_scope(v);
}

template <class V, is_a<api_listener_policy> T>
void describe(V& v, T& x) {
  auto& [jwt] = x;
  v.field("JWT", jwt, blank::left_out);
}

template <class V, is_a<api_listener_tls> T>
void describe(V& v, T& x) {
  auto& [certificates, sds, max_version, min_version, cipher_suites] = x;
  v.field("Certificates", certificates, blank::shown);
  v.field("SDS", sds, blank::left_out);
  v.field("MaxVersion", max_version, blank::shown);
  v.field("MinVersion", min_version, blank::shown);
  v.field("CipherSuites", cipher_suites, blank::shown);
}

template <class V, is_a<api_listener> T>
void describe(V& v, T& x) {
  auto& [name, hostname, port, protocol, tls, overrides, defaults,
         max_request_headers_kb] = x;
  v.field("Name", name, blank::shown);
  v.field("Hostname", hostname, blank::shown);
  v.field("Port", port, blank::shown);
  v.field("Protocol", protocol, blank::shown);
  v.field("TLS", tls, blank::shown);
  v.field("Override", overrides, blank::left_out);
  v.field("Default", defaults, blank::left_out);
  v.field("MaxRequestHeadersKB", max_request_headers_kb, blank::left_out);
}

template <class V, is_a<api_gateway> T>
void describe(V& v, T& x) {
  auto& [tls, listeners, defaults] = x;
  v.field("TLS", tls, blank::left_out);
  v.field("Listeners", listeners, blank::shown);
  v.field("Defaults", defaults, blank::left_out);
  derived_status(v);
}

template <class V, is_a<inline_certificate> T>
void describe(V& v, T& x) {
  auto& [certificate, private_key] = x;
  v.field("Certificate", certificate, blank::shown);
  v.field("PrivateKey", private_key, blank::shown);
}

template <class V, is_a<file_system_certificate> T>
void describe(V& v, T& x) {
  auto& [certificate, private_key] = x;
  v.field("Certificate", certificate, blank::shown);
  v.field("PrivateKey", private_key, blank::shown);
}

template <class V, is_a<http_field_match> T>
void describe(V& v, T& x) {
  auto& [match, name, value] = x;
  v.field("Match", match, blank::shown);
  v.field("Name", name, blank::shown);
  v.field("Value", value, blank::shown);
}

template <class V, is_a<http_path_match> T>
void describe(V& v, T& x) {
  auto& [match, value] = x;
  v.field("Match", match, blank::shown);
  v.field("Value", value, blank::shown);
}

template <class V, is_a<http_route_match> T>
void describe(V& v, T& x) {
  auto& [headers, method, path, query] = x;
  v.field("Headers", headers, blank::shown);
  v.field("Method", method, blank::shown);
  v.field("Path", path, blank::shown);
  v.field("Query", query, blank::shown);
}

template <class V, is_a<http_header_filter> T>
void describe(V& v, T& x) {
  auto& [add, remove, set] = x;
  v.field("Add", add, blank::shown);
  v.field("Remove", remove, blank::shown);
  v.field("Set", set, blank::shown);
}

template <class V, is_a<http_url_rewrite> T>
void describe(V& v, T& x) {
  auto& [path] = x;
  v.field("Path", path, blank::shown);
}

template <class V, is_a<http_retry_filter> T>
void describe(V& v, T& x) {
  auto& [num_retries, retry_on, retry_on_status_codes,
         retry_on_connect_failure] = x;
  v.field("NumRetries", num_retries, blank::shown);
  v.field("RetryOn", retry_on, blank::shown);
  v.field("RetryOnStatusCodes", retry_on_status_codes, blank::shown);
  v.field("RetryOnConnectFailure", retry_on_connect_failure, blank::shown);
}

template <class V, is_a<http_timeout_filter> T>
void describe(V& v, T& x) {
  auto& [request_timeout, idle_timeout] = x;
  v.field("RequestTimeout", request_timeout, blank::shown);
  v.field("IdleTimeout", idle_timeout, blank::shown);
}

template <class V, is_a<http_filters> T>
void describe(V& v, T& x) {
  auto& [headers, url_rewrite, retry_filter, timeout_filter, jwt] = x;
  v.field("Headers", headers, blank::shown);
  v.field("URLRewrite", url_rewrite, blank::shown);
  v.field("RetryFilter", retry_filter, blank::shown);
  v.field("TimeoutFilter", timeout_filter, blank::shown);
  v.field("JWT", jwt, blank::shown);
}

template <class V, is_a<http_response_filters> T>
void describe(V& v, T& x) {
  auto& [headers] = x;
  v.field("Headers", headers, blank::shown);
}

template <class V, is_a<http_route_service> T>
void describe(V& v, T& x) {
  auto& [name, weight, filters, response_filters, tls, limits] = x;
  v.field("Name", name, blank::shown);
  v.field("Weight", weight, blank::shown);
  v.field("Filters", filters, blank::shown);
  v.field("ResponseFilters", response_filters, blank::shown);
  v.field("TLS", tls, blank::left_out);
  v.field("Limits", limits, blank::left_out);
  default_scope(v);
}

template <class V, is_a<http_route_rule> T>
void describe(V& v, T& x) {
  auto& [filters, response_filters, matches, services] = x;
  v.field("Filters", filters, blank::shown);
  v.field("ResponseFilters", response_filters, blank::shown);
  v.field("Matches", matches, blank::shown);
  v.field("Services", services, blank::shown);
}

template <class V, is_a<http_route> T>
void describe(V& v, T& x) {
  auto& [parents, rules, hostnames] = x;
  v.field("Parents", parents, blank::shown);
  v.field("Rules", rules, blank::shown);
  v.field("Hostnames", hostnames, blank::shown);
  derived_status(v);
}

template <class V, is_a<tcp_route_service> T>
void describe(V& v, T& x) {
  auto& [name, tls, limits] = x;
  v.field("Name", name, blank::shown);
  v.field("TLS", tls, blank::left_out);
  v.field("Limits", limits, blank::left_out);
  default_scope(v);
}

template <class V, is_a<tcp_route> T>
void describe(V& v, T& x) {
  auto& [parents, services] = x;
  v.field("Parents", parents, blank::shown);
  v.field("Services", services, blank::shown);
  derived_status(v);
}

} // namespace praetor::model
