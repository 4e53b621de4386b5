#pragma once

// The special-purpose networks that RFCs reserve. Address templates select
// interfaces by them, as in `include "rfc" "1918"`.

#include "protocol/base/ip_network.hpp"

#include <span>
#include <string_view>

namespace praetor::actors {

/// A pseudo RFC number for the networks that routers do not forward.
inline constexpr int rfc_not_forwardable = -1;

/// The networks that the RFC reserves, in CIDR notation; empty if the RFC is
/// not supported.
std::span<const std::string_view> networks_of_rfc(int number);

/// Whether `network` lies within a network that the RFC reserves.
bool is_in_rfc(const ip_network& network, int number);

} // namespace praetor::actors
