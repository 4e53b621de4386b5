#pragma once

// Reads an agent's files as its user, because root could read any of them.

#include "actors/config/config.hpp"
#include "actors/migration/host/units.hpp"
#include "protocol/gossip/keyring.hpp"

#include <set>

namespace praetor::actors::host_move {

struct agent_files {
  agent_config config;
  gossip::keyring gossip_keys;
  std::string agent_token;
  std::set<std::string> service_ids;
  /// The checks that have fields which Consul rejects.
  std::vector<std::string> extended_checks;
  /// Files that the agent could not read, write or decode.
  std::vector<std::string> problems;
};

/// Changes to the agent's working directory. No other thread may be running.
result<agent_files> read_agent_files(const unit_properties& unit,
                                     const move_record& record);

} // namespace praetor::actors::host_move
