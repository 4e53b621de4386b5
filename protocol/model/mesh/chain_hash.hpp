#pragma once

// The hash by which clients recognize a customized discovery chain. It equals
// Consul's.

#include "protocol/base/time.hpp"

#include <string>

namespace praetor::model {

/// The changes that a client's request made to a chain; other fields are empty.
struct chain_customization {
  std::string mesh_gateway_mode;
  std::string protocol;
  span connect_timeout{};
  bool is_any = false;

  /// Eight hexadecimal digits; empty if nothing was changed.
  std::string hash() const;
};

} // namespace praetor::model
