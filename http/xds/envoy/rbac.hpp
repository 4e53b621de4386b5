#pragma once

// Field numbers and enum values of Envoy's role-based access control (RBAC),
// which enforces intentions. The names are those of the .proto files in
// envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.config.rbac.v3.RBAC
namespace rbac {
inline constexpr int action = 1;
inline constexpr int policies = 2;
} // namespace rbac

/// Enum envoy.config.rbac.v3.RBAC.Action
namespace rbac_action {
inline constexpr unsigned allow = 0;
inline constexpr unsigned deny = 1;
} // namespace rbac_action

/// envoy.config.rbac.v3.Policy
namespace rbac_policy {
inline constexpr int permissions = 1;
inline constexpr int principals = 2;
} // namespace rbac_policy

/// envoy.config.rbac.v3.Permission
namespace permission {
inline constexpr int and_rules = 1;
inline constexpr int or_rules = 2;
inline constexpr int any = 3;
inline constexpr int header = 4;
inline constexpr int not_rule = 8;
inline constexpr int url_path = 10;
inline constexpr int sourced_metadata = 14;
} // namespace permission

/// envoy.config.rbac.v3.Permission.Set
namespace permission_set {
inline constexpr int rules = 1;
} // namespace permission_set

/// envoy.config.rbac.v3.Principal
namespace principal {
inline constexpr int and_ids = 1;
inline constexpr int or_ids = 2;
inline constexpr int any = 3;
inline constexpr int authenticated = 4;
inline constexpr int header = 6;
inline constexpr int not_id = 8;
} // namespace principal

/// envoy.config.rbac.v3.Principal.Set
namespace principal_set {
inline constexpr int ids = 1;
} // namespace principal_set

/// envoy.config.rbac.v3.Principal.Authenticated
namespace authenticated {
inline constexpr int principal_name = 2;
} // namespace authenticated

/// envoy.extensions.filters.network.rbac.v3.RBAC
namespace network_rbac_filter {
inline constexpr int rules = 1;
inline constexpr int stat_prefix = 3;
} // namespace network_rbac_filter

/// envoy.extensions.filters.http.rbac.v3.RBAC
namespace http_rbac_filter {
inline constexpr int rules = 1;
} // namespace http_rbac_filter

/// envoy.extensions.filters.http.rbac.v3.RBACPerRoute
namespace rbac_per_route {
inline constexpr int rbac = 2;
} // namespace rbac_per_route

} // namespace praetor::http::xds::envoy
