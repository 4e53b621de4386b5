#pragma once

// The sidecars of one service usually differ only in ID, address and node. A
// server plans them once without these, and then inserts each address.

#include "http/xds/configure.hpp"

namespace praetor::http::xds {

/// The fields of a sidecar that its replicas have in common. Nothing for a
/// gateway, or if the address is not an IP address.
std::optional<model::service> common_part(const model::service& proxy);
/// Equal only for equal results of `common_part`.
std::string sharing_key(const model::service& common);

/// Turns the plan for a `common_part` into the resources of one sidecar. Only
/// its inbound listeners are encoded again.
resource_set with_address(const configuration& common,
                          const std::string& address);

/// Whether all tokens that may read every service and node get the same
/// response. Other datacenters may grant these tokens different permissions.
bool is_common_query(std::string_view query, const std::string& datacenter);

} // namespace praetor::http::xds
