#pragma once

// Asks a server what it can do for a client agent, and which cluster it belongs
// to. The probe is a request for /v1/status/leader with an additional header,
// so servers of earlier releases respond too, but without a history.

#include "actors/messages/remote.hpp"
#include "protocol/agent/cluster_history.hpp"
#include "protocol/agent/server_selector.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors {

struct server_status {
  agent::service_level level = agent::service_level::none;
  std::optional<agent::cluster_history> history = {};
  /// A server of an earlier release counts as current while it has a leader.
  bool is_current = false;
};

/// `known_index` is that of the agent's history. The response has a history
/// only if the probe is also given a minimum index.
remote_request make_status_probe(modify_index known_index);
/// Nothing if the request is not a probe.
std::optional<modify_index> known_index_in(const remote_request& request);

agent::cluster_history history_of(const storage::state& state);

remote_reply to_reply(const server_status& status);
server_status read_server_status(const remote_reply& reply);

} // namespace praetor::actors
