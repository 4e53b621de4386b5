#pragma once

// Which node executes a request. This depends on the action and not only on the
// route, because parameters such as `?stale` change it.

#include <cstdint>

namespace praetor::http {

struct action;

enum class runs_on : std::uint8_t {
  local_agent, // never on behalf of another node
  any_agent,   // the one that has the request, even if it was forwarded
  /// Any agent, by gossip. If the servers enforce ACLs, client agents forward
  /// it.
  gossip_member,
  // All of the following are servers.
  server,           // one whose state is current
  addressed_server, // the one that it was forwarded to, even if that lags
  transfer_owner,   // the one that began the snapshot transfer
  leader,
};

struct request_placement {
  runs_on node = runs_on::any_agent;
  /// Consul would forward it to the leader, which shows in the text of errors.
  bool consults_leader = false;

  bool needs_server() const { return node >= runs_on::server; }
};

request_placement placement_of(const action& request);

} // namespace praetor::http
