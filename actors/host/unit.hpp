#pragma once

// The installed systemd unit of the agent, and the file that configures it.

#include "actors/config/unit_file.hpp"
#include "actors/migration/host/unit_account.hpp"
#include "protocol/base/result.hpp"

#include <boost/json/object.hpp>

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace praetor::actors {

inline constexpr const char* agent_unit_name = "praetor.service";

struct agent_unit {
  std::vector<std::string> flags; // of `praetor agent`
  std::string config_dir;
  host_move::unit_account account;
  host_move::unit_properties properties;

  /// Sorts after other files, so that it overrides the package's defaults
  /// without modifying a file that the package upgrades.
  std::string settings_path() const { return config_dir + unit_file_name; }
};

/// Reads the property ExecStart as `systemctl show` prints it.
result<agent_unit> parse_unit_command(const std::string& exec_start);
/// Also locks the unit's configuration until this process exits.
result<agent_unit> open_agent_unit();

/// The variables of `Environment=` and `EnvironmentFile=`, and `HOME`. Only
/// root can usually read those files.
std::map<std::string, std::string> unit_environment(const agent_unit& unit);

/// Empty settings correspond to no file.
result<boost::json::object> read_unit_settings(const agent_unit& unit);
status write_unit_settings(const agent_unit& unit,
                           const boost::json::object& settings);
/// Merges blocks, and replaces all other values.
void merge_unit_settings(boost::json::object& into,
                         const boost::json::object& changes);

/// Runs `work` in a child process, so that root never writes to a directory
/// that the agent controls. Forwards a request to stop. Returns the exit code.
result<int> run_as_unit_user(const agent_unit& unit,
                             const std::function<int()>& work);

} // namespace praetor::actors
