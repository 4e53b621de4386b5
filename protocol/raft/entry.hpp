#pragma once

// A log entry, and the rest of a server's persistent state (paper, figure 2).

#include "protocol/base/ids.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace praetor::raft {

enum class entry_kind : std::uint8_t {
  noop,          // a new leader's first entry (paper, section 8)
  command,       // for the state machine
  configuration, // the members; takes effect when appended
};

/// The number of kinds: a decoder refuses this value and all above.
inline constexpr std::uint8_t entry_kinds = 3;

/// Copies share the bytes, which never change, so they are cheap and may go to
/// other threads.
struct entry {
  log_index index;
  term in_term;
  entry_kind kind = entry_kind::noop;
  /// Null means no bytes.
  std::shared_ptr<const std::string> data;

  std::string_view bytes() const {
    return data ? std::string_view(*data) : std::string_view();
  }
  friend bool operator==(const entry& x, const entry& y) {
    return x.index == y.index && x.in_term == y.in_term && x.kind == y.kind &&
           (x.data == y.data || x.bytes() == y.bytes());
  }
};

/// Durable before any message that depends on it is sent (paper, figure 2).
struct hard_state {
  term current;
  /// The candidate that got this server's vote in that term; empty for none.
  node_id voted_for;
  /// Of the log (generation.hpp). It changes only while the log is empty, or in
  /// a recovery.
  std::uint64_t generation = 0;
  /// Set on the servers that a recovery has named.
  std::optional<std::uint64_t> parent = {};
  /// See `core::end_rollback`. It is false in every later generation.
  bool is_past_rollback = false;
  friend bool operator==(const hard_state&, const hard_state&) = default;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, entry& x) {
  auto& [index, in_term, kind, data] = x;
  if constexpr (Inspector::writes_state) {
    std::string bytes;
    auto outcome = f(index, in_term, kind, bytes);
    data = std::make_shared<const std::string>(std::move(bytes));
    return outcome;
  } else {
    // The inspector takes a mutable reference but only reads. A copy for each
    // follower would cost up to a megabyte.
    static const std::string none;
    return f(index, in_term, kind,
             const_cast<std::string&>(data ? *data : none));
  }
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, hard_state& x) {
  // The generation concerns only the server's own disk.
  auto& [current, voted_for, generation, parent, is_past_rollback] = x;
  return f(current, voted_for);
}

} // namespace praetor::raft
