#pragma once

// Asks a server what it can do for a client agent, and which cluster it belongs
// to.

#include "actors/messages/status_request.hpp"
#include "protocol/agent/cluster_choice.hpp"
#include "protocol/lookups/server_selector.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors {

struct server_status {
  agent::service_level level = agent::service_level::none;
  bool is_current = false;
  bool is_superseded = false;
  /// Empty in the response to a ping, and until the server's state has reached
  /// its generation.
  std::optional<agent::shown_cluster> cluster = {};
  modify_index applied = 0; // of the state that names the cluster
};

/// The index that the sender wants a server to reach before it names its
/// cluster. Nothing if the request is not a probe.
std::optional<modify_index> known_index_in(const remote_request& request);

/// `state` must be the one that `status.cluster` is from.
remote_reply to_reply(const server_status& status, const storage::state& state);
server_status read_server_status(const remote_reply& reply);

} // namespace praetor::actors
