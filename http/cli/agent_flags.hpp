#pragma once

// The flags of `praetor agent`. One table serves the help, shell completion and
// the agent itself (actors/config/flags.hpp). Most flags stand for a setting,
// so their values are collected as JSON objects and read like configuration
// files.

#include "http/cli/flags.hpp"

#include <boost/json/object.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::cli {

struct agent_options {
  bool dev_mode = false;
  std::string config_format;
  std::vector<std::string> config_paths; // files and directories, in order
  std::vector<std::string> hcl;          // fragments, applied last of all
  /// List settings. They are applied before the files, because lists are
  /// concatenated and their first entries are tried first.
  boost::json::object lists;
  /// All other settings. They are applied after the files, to override them.
  boost::json::object values;
};

/// Adds the agent's flags to `flags`, which must not outlive `options`.
void declare_agent_flags(flag_set& flags, agent_options& options);

/// Returns the flag for a setting, such as "-bind" for "bind_addr", or an empty
/// string if the setting has no flag.
std::string agent_flag_for(std::string_view setting);

} // namespace praetor::http::cli
