#pragma once

// Config entries return to Consul through its HTTP API, which rejects what the
// release does not support. In a snapshot, an unknown field would be dropped
// silently, and an unknown kind would crash Consul's servers.

#include "actors/migration/mover/round.hpp"

namespace praetor::actors {

/// An entry whose content differs between the sides.
struct config_difference {
  std::string path;              // "KIND/NAME"
  std::string local_json;        // empty: only Consul has the entry
  std::string consul_json;       // empty: only praetor has it
  modify_index local_index = 0;  // 0: absent
  modify_index consul_index = 0; // 0: absent
};

/// Includes intentions, as `service-intentions` entries.
std::vector<config_difference> config_differences(const storage::state& local,
                                                  const storage::state& consul);

/// Writes the local versions to Consul. Returns the entries that it rejects,
/// each with the reason.
result<std::vector<std::string>>
export_config_entries(const mover_round& round,
                      std::vector<config_difference> pending);

} // namespace praetor::actors
