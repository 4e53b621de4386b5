#pragma once

// The config entries of API gateways, their certificates and their routes.

#include "protocol/model/mesh/entries/common.hpp"

namespace praetor::model {

struct resource_reference {
  std::string kind;
  std::string name;
  std::string section_name;
  bool operator==(const resource_reference&) const = default;
};

struct api_listener_policy {
  std::optional<jwt_requirement> jwt;
  bool operator==(const api_listener_policy&) const = default;
};

struct api_listener_tls {
  std::optional<std::vector<resource_reference>> certificates;
  std::optional<sds_source> sds;
  std::string max_version;
  std::string min_version;
  std::optional<std::vector<std::string>> cipher_suites;
  bool operator==(const api_listener_tls&) const = default;
};

struct api_listener {
  std::string name;
  std::string hostname;
  int port = 0;
  std::string protocol;
  api_listener_tls tls;
  std::optional<api_listener_policy> overrides;
  std::optional<api_listener_policy> defaults;
  std::optional<std::uint64_t> max_request_headers_kb;
  bool operator==(const api_listener&) const = default;
};

struct api_gateway {
  std::optional<gateway_tls> tls;
  std::optional<std::vector<api_listener>> listeners;
  std::optional<upstream_limits> defaults;
  bool operator==(const api_gateway&) const = default;
};

/// Both fields are PEM text.
struct inline_certificate {
  std::string certificate;
  std::string private_key;
  bool operator==(const inline_certificate&) const = default;
};

/// Both fields are paths on the gateway's host.
struct file_system_certificate {
  std::string certificate;
  std::string private_key;
  bool operator==(const file_system_certificate&) const = default;
};

/// A condition on a header or a query parameter.
struct http_field_match {
  std::string match;
  std::string name;
  std::string value;
  bool operator==(const http_field_match&) const = default;
};

struct http_path_match {
  std::string match;
  std::string value;
  bool operator==(const http_path_match&) const = default;
};

struct http_route_match {
  std::optional<std::vector<http_field_match>> headers;
  std::string method;
  http_path_match path;
  std::optional<std::vector<http_field_match>> query;
  bool operator==(const http_route_match&) const = default;
};

struct http_header_filter {
  std::optional<string_map> add;
  std::optional<std::vector<std::string>> remove;
  std::optional<string_map> set;
  bool operator==(const http_header_filter&) const = default;
};

struct http_url_rewrite {
  std::string path;
  bool operator==(const http_url_rewrite&) const = default;
};

struct http_retry_filter {
  std::uint64_t num_retries = 0;
  std::optional<std::vector<std::string>> retry_on;
  std::optional<std::vector<std::uint64_t>> retry_on_status_codes;
  bool retry_on_connect_failure = false;
  bool operator==(const http_retry_filter&) const = default;
};

struct http_timeout_filter {
  counted_span request_timeout;
  counted_span idle_timeout;
  bool operator==(const http_timeout_filter&) const = default;
};

struct http_filters {
  std::optional<std::vector<http_header_filter>> headers;
  std::optional<http_url_rewrite> url_rewrite;
  std::optional<http_retry_filter> retry_filter;
  std::optional<http_timeout_filter> timeout_filter;
  std::optional<jwt_requirement> jwt;
  bool operator==(const http_filters&) const = default;
};

struct http_response_filters {
  std::optional<std::vector<http_header_filter>> headers;
  bool operator==(const http_response_filters&) const = default;
};

struct http_route_service {
  std::string name;
  int weight = 0;
  http_filters filters;
  http_response_filters response_filters;
  std::optional<gateway_service_tls> tls;
  std::optional<upstream_limits> limits;
  bool operator==(const http_route_service&) const = default;
};

struct http_route_rule {
  http_filters filters;
  http_response_filters response_filters;
  std::optional<std::vector<http_route_match>> matches;
  std::optional<std::vector<http_route_service>> services;
  bool operator==(const http_route_rule&) const = default;
};

struct http_route {
  std::optional<std::vector<resource_reference>> parents;
  std::optional<std::vector<http_route_rule>> rules;
  std::optional<std::vector<std::string>> hostnames;
  bool operator==(const http_route&) const = default;
};

struct tcp_route_service {
  std::string name;
  std::optional<gateway_service_tls> tls;
  std::optional<upstream_limits> limits;
  bool operator==(const tcp_route_service&) const = default;
};

struct tcp_route {
  std::optional<std::vector<resource_reference>> parents;
  std::optional<std::vector<tcp_route_service>> services;
  bool operator==(const tcp_route&) const = default;
};

} // namespace praetor::model
