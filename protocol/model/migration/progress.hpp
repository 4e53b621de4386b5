#pragma once

// What the leader knows about a live migration. It is not replicated, so a new
// leader starts with the default values.

#include "protocol/base/time.hpp"

#include <optional>
#include <string>
#include <vector>

namespace praetor::model {

/// The health of one continuous copy between the two sides.
struct sync_progress {
  /// When the copy was last known to be current. It is renewed every few
  /// seconds even if nothing changes.
  std::optional<instant> current_at;
  std::string error; // empty while the copy works
  std::uint64_t error_count = 0;
};

struct migration_progress {
  // Written by the catalog mirror. Node names are sorted, and are valid once
  // `from_consul.current_at` is set.
  sync_progress from_consul;
  sync_progress to_consul;
  std::vector<std::string> consul_hosts; // live client agents
  std::vector<std::string> consul_servers;
  std::vector<std::string> praetor_hosts; // live client agents
  std::vector<std::string> praetor_servers;

  // Written by the replica of ACLs and configuration, and by the cut-over.
  sync_progress replica;
  /// Sentences for the operator, such as direct writes to Consul after the
  /// cut-over.
  std::vector<std::string> warnings;
};

} // namespace praetor::model
