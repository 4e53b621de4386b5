#pragma once

// What the leader knows about a live migration. It is not replicated, so a new
// leader starts with the default values.

#include "protocol/base/time.hpp"

#include <optional>
#include <set>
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
  /// The records that the copy omits or cannot honor, each with the cause.
  std::vector<std::string> skipped;
};

/// The last attempt to fence Consul, which follows a cut-over.
struct fence_progress {
  std::uint64_t epoch = 0; // of the record; an outdated value means no attempt
  std::string error;
  /// Locks that are held here, and that a lock delay blocks in Consul.
  std::size_t delayed_locks = 0;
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
  std::vector<std::string> failed_praetor_hosts; // and not back on Consul
  std::set<std::string> seen_hosts;              // includes `migration::hosts`

  // Written by the replica of ACLs and configuration, and by the cut-over.
  sync_progress replica;
  fence_progress fence;
  std::string finish_losses; // what `migrate finish -force` has saved
  /// Sentences for the operator, such as direct writes to Consul after the
  /// cut-over.
  std::vector<std::string> warnings;

  std::vector<std::string> setting_differences; // between the servers

  /// Bounds the record if hosts are replaced constantly.
  static constexpr std::size_t seen_hosts_max = 10'000;
  void add_seen_host(const std::string& name);
  /// The hosts that were seen, and are now on neither side.
  std::vector<std::string> missing_hosts() const;
};

} // namespace praetor::model
