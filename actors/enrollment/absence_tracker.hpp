#pragma once

// Decides when the leader forgets an ephemeral host. No I/O.
//
// A host that is cut off looks like one that is gone. So forgetting deletes
// everything that grants access, but the host's credential can undo it.

#include "storage/state/enrollment/table.hpp"

#include <map>

namespace praetor::actors {

/// For this long, a forgotten host can return.
inline constexpr span forgotten_host_retention = std::chrono::hours(30 * 24);

class absence_tracker {
public:
  /// Returns the changes to propose. `elapsed` is the time for which this
  /// server has led since the last call, so that an outage does not count.
  /// `witnessed` comes from `model::clock_witnesses`.
  std::vector<model::enrollment_change> review(const storage::state& state,
                                               span elapsed, wall_ns now,
                                               wall_ns witnessed);

private:
  std::map<std::string, span> absences_; // by host ID
};

} // namespace praetor::actors
