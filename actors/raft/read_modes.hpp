#pragma once

// Variants of `read_mode` that end a wait early. They are only for a server's
// own `leader_client`, and not part of the wire format.

#include "actors/messages/interfaces.hpp"

namespace praetor::actors {

inline constexpr unsigned ends_in_outage_bit = 2;
inline constexpr unsigned ends_in_lag_bit = 4;
inline constexpr unsigned ends_in_delay_bit = 8;

constexpr bool has_bit(read_mode mode, unsigned bit) {
  return (static_cast<unsigned>(mode) & bit) != 0;
}

/// Either `lease` or `quorum`, whatever byte a member has sent.
constexpr read_mode basic_mode(read_mode mode) {
  return has_bit(mode, static_cast<unsigned>(read_mode::quorum))
             ? read_mode::quorum
             : read_mode::lease;
}

/// Like `read_mode::lease`, but fails with `errc::no_leader` as soon as there
/// has been no leader for `replica_grace` and this server can serve stale
/// reads.
inline constexpr read_mode lease_unless_outage{ends_in_outage_bit};

/// Fails with `follower_lags` if this server becomes a lagging follower before
/// its state has the read index. The caller must then turn to the leader.
constexpr read_mode unless_lagging(read_mode mode) {
  return static_cast<read_mode>(static_cast<unsigned>(mode) | ends_in_lag_bit);
}

/// Like `unless_lagging(read_mode::lease)`, but also fails while a follower's
/// disk delays committed entries. It is for a reader that has other servers.
inline constexpr read_mode lease_unless_delayed{ends_in_lag_bit |
                                                ends_in_delay_bit};

inline error follower_lags() {
  return fail(errc::unavailable, "this server is behind the leader");
}

} // namespace praetor::actors
