#pragma once

// File descriptors: each connection takes one, and the system limits how many a
// process may have. Without a free one nobody new is answered.

#include <atomic>
#include <cstdint>
#include <limits>
#include <string>

namespace praetor::actors {

/// How many this process may have.
std::uint64_t descriptors_max();

/// Raises the soft limit towards the hard one, as far as the system allows.
void raise_descriptors_max();

/// Whether a new descriptor is among the last ones, which Raft, gossip and the
/// HTTP API need. The system always assigns the lowest free number.
bool is_reserved_descriptor(int descriptor);

/// What to say of that limit when the agent starts; empty: it is enough.
std::string few_descriptors(std::uint64_t there,
                            std::uint64_t connections_per_client);

/// Lets a message pass at most once a minute, on any thread.
class once_a_minute {
public:
  /// The time of a clock that never goes back.
  bool passes(std::uint64_t now_ms);

private:
  static constexpr auto never = std::numeric_limits<std::uint64_t>::max();
  std::atomic<std::uint64_t> last_{never};
};

} // namespace praetor::actors
