#pragma once

// The fields of common.hpp, with Consul's names and order.

#include "protocol/model/fields.hpp"
#include "protocol/model/mesh/entries/common.hpp"

namespace praetor::model {

/// A field that the positional binary format of its struct has no place for.
/// It is stored by name (see entry_codec.hpp), and is an ordinary field in
/// every other format. New fields of the kinds up to `exported_services` must
/// use this.
template <class V, std::size_t N, class T>
void named_field(V& v, const char (&name)[N], T& x,
                 blank empty = blank::left_out) {
  if constexpr (requires { v.named(name, x); })
    v.named(name, x);
  else if constexpr (!requires { V::is_in_log_order; })
    v.field(name, x, empty);
}

/// Input may have Namespace and Partition here if they are "default".
template <class V>
void default_scope(V& v) {
  if constexpr (requires { v.default_scope(); })
    v.default_scope();
}

/// Input may have this field only if it is empty.
template <class V>
void unsupported_field(V& v, const char* name, const char* reason) {
  if constexpr (requires { v.unsupported(name, reason); })
    v.unsupported(name, reason);
}

inline constexpr const char* no_sameness_groups =
    "sameness groups are a consul enterprise feature";
inline constexpr const char* no_failover_policies =
    "failover policies are a consul enterprise feature";

template <class V, is_a<mesh_gateway_choice> T>
void describe(V& v, T& x) {
  auto& [mode] = x;
  v.field("Mode", mode, blank::left_out);
}

template <class V, is_a<header_modifiers> T>
void describe(V& v, T& x) {
  auto& [add, set, remove] = x;
  v.field("Add", add, blank::left_out);
  v.field("Set", set, blank::left_out);
  v.field("Remove", remove, blank::left_out);
}

template <class V, is_a<upstream_limits> T>
void describe(V& v, T& x) {
  auto& [max_connections, max_pending_requests, max_concurrent_requests] = x;
  v.field("MaxConnections", max_connections, blank::shown);
  v.field("MaxPendingRequests", max_pending_requests, blank::shown);
  v.field("MaxConcurrentRequests", max_concurrent_requests, blank::shown);
}

template <class V, is_a<passive_health_check> T>
void describe(V& v, T& x) {
  auto& [interval, max_failures, enforcing_consecutive_5xx,
         enforcing_consecutive_gateway_failure, consecutive_5xx,
         consecutive_gateway_failure, max_ejection_percent,
         base_ejection_time] = x;
  v.field("Interval", interval, blank::left_out);
  v.field("MaxFailures", max_failures, blank::shown);
  v.field("EnforcingConsecutive5xx", enforcing_consecutive_5xx,
          blank::left_out);
  v.field("EnforcingConsecutiveGatewayFailure",
          enforcing_consecutive_gateway_failure, blank::left_out);
  v.field("Consecutive5xx", consecutive_5xx, blank::left_out);
  v.field("ConsecutiveGatewayFailure", consecutive_gateway_failure,
          blank::left_out);
  v.field("MaxEjectionPercent", max_ejection_percent, blank::left_out);
  v.field("BaseEjectionTime", base_ejection_time, blank::left_out);
}

template <class V, is_a<ingress_defaults> T>
void describe(V& v, T& x) {
  auto& [max_connections, max_pending_requests, max_concurrent_requests,
         passive_check] = x;
  v.field("MaxConnections", max_connections, blank::shown);
  v.field("MaxPendingRequests", max_pending_requests, blank::shown);
  v.field("MaxConcurrentRequests", max_concurrent_requests, blank::shown);
  v.field("PassiveHealthCheck", passive_check, blank::left_out);
}

template <class V, is_a<sds_source> T>
void describe(V& v, T& x) {
  auto& [cluster_name, cert_resource] = x;
  v.field("ClusterName", cluster_name, blank::left_out);
  v.field("CertResource", cert_resource, blank::left_out);
}

template <class V, is_a<gateway_service_tls> T>
void describe(V& v, T& x) {
  auto& [sds] = x;
  v.field("SDS", sds, blank::left_out);
}

template <class V, is_a<gateway_tls> T>
void describe(V& v, T& x) {
  auto& [enabled, sds, min_version, max_version, cipher_suites] = x;
  v.field("Enabled", enabled, blank::shown);
  named_field(v, "SDS", sds);
  named_field(v, "TLSMinVersion", min_version);
  named_field(v, "TLSMaxVersion", max_version);
  named_field(v, "CipherSuites", cipher_suites);
}

template <class V, is_a<jwt_claim> T>
void describe(V& v, T& x) {
  auto& [path, value] = x;
  v.field("Path", path, blank::left_out);
  v.field("Value", value, blank::left_out);
}

template <class V, is_a<jwt_provider_reference> T>
void describe(V& v, T& x) {
  auto& [name, verify_claims] = x;
  v.field("Name", name, blank::left_out);
  v.field("VerifyClaims", verify_claims, blank::left_out);
}

template <class V, is_a<jwt_requirement> T>
void describe(V& v, T& x) {
  auto& [providers] = x;
  v.field("Providers", providers, blank::left_out);
}

} // namespace praetor::model
