#pragma once

// How long a server may be silent before it passes for dead. A busy machine
// delays everybody's messages, and an election costs more than a little
// patience: writes fail, and every client looks for the new leader.

#include "protocol/base/recent_peak.hpp"

#include <chrono>
#include <cstdint>

namespace praetor::raft {

/// Patience never exceeds the configured election timeout times this.
inline constexpr int patience_growth_max = 10;
/// A silence is remembered for this time at least, and for twice as long at
/// most.
inline constexpr span patience_memory = std::chrono::seconds(30);

class patience {
public:
  explicit patience(span timeout);

  /// The other server speaks again after this silence, so it was alive.
  void outlasted(span silence, instant now);

  /// The election timeout, or twice the longest silence remembered; for each
  /// election that came to nothing, the same again: those who could have won
  /// may need longer to save and to send their votes.
  span limit(std::uint64_t elections_failed) const;

  /// Who is silent for longer is cut off or dead, not slow.
  span most() const { return patience_growth_max * timeout_; }

  friend bool operator==(const patience&, const patience&) = default;

private:
  span timeout_;
  recent_peak silences_{patience_memory};
};

} // namespace praetor::raft
