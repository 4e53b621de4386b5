#pragma once

// The order in which a list of listen addresses is bound.

#include "actors/config/config.hpp"

#include <algorithm>

namespace praetor::actors {

/// 0.0.0.0 comes last: it takes the port of all IPv6 addresses too, unless one
/// of them is bound already.
inline std::vector<endpoint> in_bind_order(std::vector<endpoint> addresses) {
  std::stable_partition(addresses.begin(), addresses.end(), [](auto& address) {
    return address.host != "0.0.0.0";
  });
  return addresses;
}

} // namespace praetor::actors
