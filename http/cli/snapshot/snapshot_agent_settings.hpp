#pragma once

// What `snapshot agent` is told by flags and by files: those that scripts have
// for Consul's. A setting that cannot be followed is refused.

#include "http/cli/call.hpp"
#include "protocol/base/backup_retention.hpp"

namespace praetor::http::cli {

struct snapshot_agent_settings {
  static constexpr std::int64_t unset = INT64_MIN;

  span interval = std::chrono::hours(1); // 0: save once and end
  std::int64_t retain = unset;           // 0: all
  std::string path = ".";
  std::string lock_key = "consul-snapshot/lock";
  /// Failures in a row after which another agent has its turn.
  std::int64_t failures_max = 3;
  /// The service as which the agent registers itself; empty: none.
  std::string service = "consul-snapshot";
  span deregister_after = std::chrono::hours(72);
  std::vector<std::string> files;

  void declare(flag_set& to);
  backup_retention retention() const;
};

/// Reads the text of a file, in HCL or JSON, over the settings and those of the
/// connection. All of it may stand in a section `snapshot_agent`.
status read_agent_file(std::string_view text, snapshot_agent_settings& into,
                       client::overrides& how);

/// What is wrong with the values; empty: nothing.
std::string problem_with(const snapshot_agent_settings& given);

} // namespace praetor::http::cli
