#pragma once

// Reads the data folder of a Consul agent that is stopped, and changes nothing
// in it: the newest snapshot, the log behind it, and what the agent itself had
// (its id, its services and checks).

#include "protocol/base/result.hpp"
#include "protocol/model/local_codec.hpp"
#include "storage/consul/raft_log.hpp"
#include "storage/consul/state.hpp"

#include <string>
#include <vector>

namespace praetor::actors {

/// Takes over the directory of a Consul client agent. Fails for that of a
/// Consul server, because the agent would start without its replicated state.
status claim_data_dir(const std::string& data_dir);

/// Whether it has a part in the cluster's state, as servers do.
bool is_consul_server(const std::string& folder);

struct consul_server {
  storage::consul_state state;
  /// The last entry, which may be the snapshot's.
  log_index last;
  term last_term;
  term current; // that the server knew
  log_index snapshot;
  std::size_t voters = 0; // 0: unknown
  /// Snapshots that could not be read, and why.
  std::vector<std::string> damaged;
};

/// `errc::conflict` while Consul runs there.
result<consul_server> read_consul_server(const std::string& folder);

struct consul_agent {
  std::string node_id; // empty when there is none
  std::vector<model::service_definition> services;
  std::vector<model::kept_check> checks;
  /// Files that could not be read, and why.
  std::vector<std::string> damaged;
};

result<consul_agent> read_consul_agent(const std::string& folder);

} // namespace praetor::actors
