#pragma once

#include "protocol/base/ids.hpp"
#include "protocol/base/wall_time.hpp"

namespace praetor::http {

/// How far a secondary datacenter has copied the primary's records. Indexes are
/// those of the primary, times are nanoseconds since 1970; 0: never.
struct acl_replication {
  bool enabled = false;
  bool running = false;
  std::string source; // the primary datacenter
  modify_index policies = 0;
  modify_index roles = 0;
  modify_index tokens = 0;
  wall_ns last_success = 0;
  wall_ns last_error = 0;
  std::string last_error_message = {};
};

} // namespace praetor::http
