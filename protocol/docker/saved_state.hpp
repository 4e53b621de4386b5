#pragma once

// What the agent knows about containers that neither the engine nor its own
// services would tell it after a restart.

#include "protocol/base/result.hpp"
#include "protocol/model/records.hpp"

namespace praetor::docker {

/// The agent does not hear of every container's deletion, so the oldest record
/// gives way.
inline constexpr std::size_t maintenance_records_max = 1024;
inline constexpr std::size_t maintenance_reason_bytes_max = 4096;

/// A service that was in maintenance mode when its container stopped.
struct maintenance_record {
  std::string container_id;
  std::string service_id;
  std::string reason;
  bool operator==(const maintenance_record&) const = default;
};

struct saved_state {
  /// `started_at` by container ID. The engine keeps only its last 256 events.
  model::string_map stopping;
  std::vector<maintenance_record> maintenance; // the oldest first
  bool operator==(const saved_state&) const = default;
};

std::string encode(const saved_state& state);
result<saved_state> decode_saved_state(std::string_view bytes);

} // namespace praetor::docker
