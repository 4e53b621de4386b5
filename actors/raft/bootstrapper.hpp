#pragma once

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"

#include <optional>

namespace praetor::actors {

/// Name under which carriers reach a server's bootstrapper.
inline constexpr auto bootstrapper_name = caf::atom("joiner");

/// How often the server list is exchanged with one of the other servers.
inline constexpr span server_list_exchange = std::chrono::seconds(1);

/// How long a server that has promised to bootstrap with certain servers
/// refuses any other set. The server that asked has bootstrapped by then, or is
/// gone.
inline constexpr span bootstrap_promise = std::chrono::seconds(10);

struct bootstrapper_parts {
  bootstrapper_parts() = default;
  server_record own;
  raft_peer_actor raft;
  cluster_client_actor cluster;
  clock* time = nullptr;
  io::carrier* carrier = nullptr;
};

/// Exchanges server lists with the other servers and passes the result to the
/// Raft peer and the leader client. Once `bootstrap_expect` servers know
/// exactly one another, the one with the lowest id bootstraps the cluster,
/// after all of them have promised to take part in no other. Gossip says which
/// servers to contact, but each server itself says whether it belongs to a
/// cluster already. Raft exchanges no messages with a server that responds as
/// an unsupported release.
struct bootstrapper_state : bootstrapper_parts {
  bootstrapper_state() = default;
  static inline const char* name = "bootstrapper";

  std::map<node_id, server_record> known; // ours included
  /// Servers that gossip sees, with their addresses. Without gossip no server
  /// is ruled out.
  std::optional<std::map<node_id, std::string>> seen; // with its address
  /// What the server link says about a release that gossip calls unsupported.
  struct release_check {
    std::optional<bool> is_supported; // nothing: no response yet
    instant due{};
  };
  std::map<node_id, release_check> release_checks;
  instant exchange_due{};
  node_id asked_last;
  bool asks_for_promises = false;
  std::vector<node_id> promised;
  instant promised_until{};
};

using bootstrapper_ptr = io::pinned_ptr<bootstrapper_actor, bootstrapper_state>;

bootstrapper_actor::behavior_type
bootstrapper(bootstrapper_ptr self, std::shared_ptr<bootstrapper_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::bootstrapper_parts>)
