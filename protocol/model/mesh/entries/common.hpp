#pragma once

// The parts that several kinds of config entries share.

#include "protocol/base/time.hpp"
#include "protocol/model/records.hpp"

namespace praetor::model {

/// The value, or an empty one that lives as long as the program.
template <class T>
const T& or_empty(const std::optional<T>& value) {
  static const T empty{};
  return value ? *value : empty;
}

/// Any JSON object, as compact text; empty: none.
struct free_object {
  std::string json;
  friend bool operator==(const free_object&, const free_object&) = default;
};

/// A duration that JSON shows in nanoseconds. A plain `span` is shown as "5s".
struct counted_span {
  span time{};
  bool operator==(const counted_span&) const = default;
};

/// How traffic to other datacenters is routed: "local", "remote" or "none";
/// empty: the default.
struct mesh_gateway_choice {
  std::string mode;
  friend bool operator==(const mesh_gateway_choice&,
                         const mesh_gateway_choice&) = default;
};
inline bool is_gateway_mode(std::string_view mode) {
  return mode.empty() || mode == "none" || mode == "local" || mode == "remote";
}

struct header_modifiers {
  string_map add;
  string_map set;
  std::vector<std::string> remove;
  bool operator==(const header_modifiers&) const = default;
};

struct upstream_limits {
  std::optional<int> max_connections;
  std::optional<int> max_pending_requests;
  std::optional<int> max_concurrent_requests;
  bool operator==(const upstream_limits&) const = default;
};

/// Envoy's outlier detection.
struct passive_health_check {
  counted_span interval;
  std::uint64_t max_failures = 0;
  std::optional<std::uint64_t> enforcing_consecutive_5xx;
  std::optional<std::uint64_t> enforcing_consecutive_gateway_failure;
  std::optional<std::uint64_t> consecutive_5xx;
  std::optional<std::uint64_t> consecutive_gateway_failure;
  std::optional<std::uint64_t> max_ejection_percent;
  std::optional<counted_span> base_ejection_time;
  bool operator==(const passive_health_check&) const = default;
};

/// The limits for services of an ingress gateway that set none themselves.
struct ingress_defaults {
  std::uint64_t max_connections = 0;
  std::uint64_t max_pending_requests = 0;
  std::uint64_t max_concurrent_requests = 0;
  std::optional<passive_health_check> passive_check;
  bool operator==(const ingress_defaults&) const = default;
};

/// Where a gateway fetches a certificate with Envoy's secret discovery service.
struct sds_source {
  std::string cluster_name;
  std::string cert_resource;
  bool operator==(const sds_source&) const = default;
};

struct gateway_service_tls {
  std::optional<sds_source> sds;
  bool operator==(const gateway_service_tls&) const = default;
};

struct gateway_tls {
  bool enabled = false;
  std::optional<sds_source> sds;
  std::string min_version;
  std::string max_version;
  std::vector<std::string> cipher_suites;
  bool operator==(const gateway_tls&) const = default;
};

struct jwt_claim {
  std::vector<std::string> path;
  std::string value;
  bool operator==(const jwt_claim&) const = default;
};

struct jwt_provider_reference {
  std::string name;
  std::vector<jwt_claim> verify_claims;
  bool operator==(const jwt_provider_reference&) const = default;
};

struct jwt_requirement {
  std::vector<jwt_provider_reference> providers;
  bool operator==(const jwt_requirement&) const = default;
};

} // namespace praetor::model
