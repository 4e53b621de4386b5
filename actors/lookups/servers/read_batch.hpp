#pragma once

// Identical reads that reach a client agent at the same time share one RPC.
//
// A read joins only an RPC that has not been sent yet. The server therefore
// executes it after each of the reads began, so every consistency mode holds.

#include "actors/messages/remote.hpp"

#include <caf/response_promise.hpp>

#include <utility>

namespace praetor::actors {

/// Whether one response is right for all clients that send this request. It is
/// not for a prepared query, whose instances are shuffled for each client.
bool can_share_response(const remote_request& request);

/// The reads that are waiting to be sent.
class read_batch {
public:
  struct group {
    remote_request request;
    std::vector<caf::response_promise> clients;
    std::size_t target_hash = 0;
  };

  bool empty() const { return groups_.empty(); }
  /// The batch is searched linearly, so it has to stay short.
  bool is_full() const { return groups_.size() >= groups_max; }
  void add(remote_request&& request, caf::response_promise client);
  std::vector<group> take() { return std::exchange(groups_, {}); }

private:
  static constexpr std::size_t groups_max = 32;

  std::vector<group> groups_;
};

} // namespace praetor::actors
