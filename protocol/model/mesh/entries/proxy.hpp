#pragma once

// The settings of proxies in defaults, resolvers and registrations.

#include "protocol/model/mesh/entries/common.hpp"

namespace praetor::model {

struct transparent_proxy_config {
  int outbound_listener_port = 0;
  bool dialed_directly = false;
  bool operator==(const transparent_proxy_config&) const = default;
};

struct envoy_extension {
  std::string name;
  bool required = false;
  free_object arguments;
  std::string consul_version;
  std::string envoy_version;
  bool operator==(const envoy_extension&) const = default;
};

struct access_logs_config {
  bool enabled = false;
  bool disable_listener_logs = false;
  std::string type;
  std::string path;
  std::string json_format;
  std::string text_format;
  bool operator==(const access_logs_config&) const = default;
};

/// Only an override has a name.
struct upstream_settings {
  std::string name;
  std::string peer;
  std::string envoy_listener_json;
  std::string envoy_cluster_json;
  std::string protocol;
  int connect_timeout_ms = 0;
  std::optional<upstream_limits> limits;
  std::optional<passive_health_check> passive_check;
  mesh_gateway_choice mesh_gateway;
  std::string balance_outbound_connections;
  bool operator==(const upstream_settings&) const = default;
};

struct upstream_config {
  std::vector<upstream_settings> overrides;
  std::optional<upstream_settings> defaults;
  bool operator==(const upstream_config&) const = default;
};

/// A service outside the catalog, behind a terminating gateway.
struct external_destination {
  std::vector<std::string> addresses;
  int port = 0;
  bool operator==(const external_destination&) const = default;
};

struct route_rate_limit {
  std::string path_exact;
  std::string path_prefix;
  std::string path_regex;
  int requests_per_second = 0;
  int requests_max_burst = 0;
  bool operator==(const route_rate_limit&) const = default;
};

struct instance_rate_limits {
  int requests_per_second = 0;
  int requests_max_burst = 0;
  std::optional<std::vector<route_rate_limit>> routes;
  bool operator==(const instance_rate_limits&) const = default;
};

/// Rejected when written, but stored and imported entries may have them.
struct service_rate_limits {
  instance_rate_limits instance_level;
  bool operator==(const service_rate_limits&) const = default;
};

struct hash_cookie {
  bool session = false;
  counted_span ttl;
  std::string path;
  bool operator==(const hash_cookie&) const = default;
};

struct hash_policy {
  std::string field;
  std::string field_value;
  std::optional<hash_cookie> cookie;
  bool source_ip = false;
  bool terminal = false;
  bool operator==(const hash_policy&) const = default;
};

struct ring_hash_config {
  std::uint64_t minimum_ring_size = 0;
  std::uint64_t maximum_ring_size = 0;
  bool operator==(const ring_hash_config&) const = default;
};

struct least_request_config {
  std::uint64_t choice_count = 0;
  bool operator==(const least_request_config&) const = default;
};

struct load_balancer_config {
  std::string policy;
  std::optional<ring_hash_config> ring_hash;
  std::optional<least_request_config> least_request;
  std::vector<hash_policy> hash_policies;
  bool is_hash_based() const {
    return policy == "ring_hash" || policy == "maglev";
  }
  bool operator==(const load_balancer_config&) const = default;
};

struct resolver_target {
  std::string service;
  std::string subset;
  std::string name_space;
  std::string datacenter;
  std::string peer;
  bool operator==(const resolver_target&) const = default;
};

} // namespace praetor::model
