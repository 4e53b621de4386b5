#pragma once

// The file DATA_DIR/running records when the agent last ran: the host's boot
// ID, the seconds since that boot and the word "results", separated by spaces.
// It decides whether the last results of the agent's checks are still recent at
// the next start.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

namespace praetor::actors {

inline constexpr span run_marker_interval = std::chrono::seconds(5);

struct host_uptime {
  std::string boot_id;      // empty: unknown
  std::int64_t seconds = 0; // since the boot, including suspension
};

host_uptime read_host_uptime();

/// Does not sync the file, which is of no use after a reboot.
status write_run_marker(const std::string& data_dir, const host_uptime& now);

/// Call this before the agent writes to the directory.
bool has_run_recently(const std::string& data_dir, const host_uptime& now,
                      span max_age);

/// Call this before the agent writes to the directory, too.
bool has_rebooted(const std::string& data_dir, const host_uptime& now);

} // namespace praetor::actors
