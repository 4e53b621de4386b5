#pragma once

// How long a server may be silent before it passes for dead. A busy machine
// delays everybody's messages, and an election costs more than a little
// patience: writes fail, and every client looks for the new leader.

#include "protocol/base/recent_peak.hpp"

#include <array>
#include <chrono>
#include <cstdint>

namespace praetor::raft {

/// Patience never exceeds the configured election timeout times this.
inline constexpr int patience_growth_max = 10;
/// A silence is remembered for this time at least, and for twice as long at
/// most.
inline constexpr span patience_memory = std::chrono::seconds(30);
/// Only a delay that occurs this often raises the election timeout. An isolated
/// pause says little about the next one, and must not slow down a failover.
inline constexpr std::size_t patience_repeats = 3;

class patience {
public:
  explicit patience(span timeout);

  /// The other server speaks again after this silence, so it was alive.
  void outlasted(span silence, instant now);

  /// The election timeout, or twice the longest silence that has recurred. Each
  /// failed election adds the same again, because the candidates may need
  /// longer to save and send their votes.
  span limit(std::uint64_t elections_failed) const;

  /// Who is silent for longer is cut off or dead, not slow.
  span most() const { return patience_growth_max * timeout_; }

  friend bool operator==(const patience&, const patience&) = default;

private:
  span timeout_;
  /// The longest recent silences, in descending order.
  std::array<recent_peak, patience_repeats> silences_{
      recent_peak{patience_memory}, recent_peak{patience_memory},
      recent_peak{patience_memory}};
};

} // namespace praetor::raft
