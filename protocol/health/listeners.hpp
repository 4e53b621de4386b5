#pragma once

// Finds the checks whose listener has appeared or disappeared, from successive
// lists of the host's listening TCP sockets.

#include "protocol/base/ip_address.hpp"
#include "protocol/base/time.hpp"

#include <map>
#include <vector>

namespace praetor::health {

struct tcp_address {
  ip_address host;
  std::uint16_t port = 0;
  friend bool operator==(const tcp_address&, const tcp_address&) = default;
};
using tcp_addresses = std::vector<tcp_address>;

inline constexpr span listener_poll_min = std::chrono::milliseconds(50);
/// A listener is gone if it is still missing after this time. That excludes a
/// quick handover, and a list that the kernel changed while it was read.
inline constexpr span listener_gap_max = std::chrono::milliseconds(12);
/// Polls slow down to use at most 1/400 of a core.
inline constexpr int listener_poll_cost_factor = 400;

class listener_table {
public:
  using watcher = std::uint64_t;
  struct event {
    watcher target = 0;
    bool is_listening = false;
    friend bool operator==(const event&, const event&) = default;
  };

  /// Returns whether the last list has a listener for one of the addresses.
  bool watch(watcher id, tcp_addresses addresses);
  void unwatch(watcher id) { watches_.erase(id); }

  /// `cost` is the CPU time that reading the list took.
  std::vector<event> update(tcp_addresses listeners, span cost);
  span next_poll() const;

private:
  struct entry {
    tcp_addresses addresses;
    bool is_listening = false;
    bool is_missing = false; // from one list so far
  };

  bool has_listener(const tcp_addresses& addresses) const;

  std::map<watcher, entry> watches_;
  tcp_addresses last_list_;
  tcp_addresses by_port_;
  span usual_cost_{};
  bool has_missing_ = false;
};

} // namespace praetor::health
