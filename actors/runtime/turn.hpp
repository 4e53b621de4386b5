#pragma once

// The turns of a loop. One turn is an iteration of libuv: it runs timers, reads
// sockets and handles messages. A client that has just sent a request waits
// until the current turn ends, so each kind of work has a part of the turn, and
// what is left waits for the next one.

#include "actors/runtime/client_turns.hpp"
#include "actors/runtime/fair_poll.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/runtime/poll_window.hpp"

namespace praetor::actors::io {

/// The time for one kind of work: timers, sockets of clients, functions from
/// other threads.
inline constexpr span turn_part = turn_max / 8;

/// The most functions from other threads that run in one turn.
inline constexpr int posts_per_turn_max = 32;

/// Clients that have been told of a change ask again at once. Their requests
/// wait so long at most for those who have not been told yet.
inline constexpr span watchers_wait_max = std::chrono::milliseconds(100);

/// A part of each loop, which only the files that serve clients need to know.
/// On the loop's thread only.
struct turn_state {
  explicit turn_state(loop& on)
      : owner(&on), clients(std::make_shared<fair_poll>(on)),
        watchers(std::make_shared<fair_poll>(on)) {}

  loop* owner;
  std::uint64_t number = 0; // of the current turn
  /// The sockets of clients. Those that wait for changes are `watchers`,
  /// because they all send their next request at the same time.
  std::shared_ptr<fair_poll> clients;
  std::shared_ptr<fair_poll> watchers;
  /// The connections of client agents to a server; null on loops without any.
  std::shared_ptr<fair_poll> agents;
  /// Since when actors have had more messages than a turn has time for.
  std::optional<instant> behind_since;
  std::deque<std::function<void()>> posted; // functions from other threads
  client_turns fair_work;
  poll_window polling;
  bool has_worked = false; // in the current turn
};

/// Also for the loop of a libuv handle.
inline turn_state& turns_of(const uv_loop_t* of) {
  return *static_cast<turn_state*>(of->data);
}
inline turn_state& turns_of(loop& of) {
  return turns_of(of.raw());
}

} // namespace praetor::actors::io
