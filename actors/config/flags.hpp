#pragma once

// The agent's command line, together with the settings that the environment
// adds to it. http/cli/agent_flags.cpp has the table of flags.

#include "http/cli/agent_flags.hpp"
#include "protocol/base/result.hpp"

#include <boost/json.hpp>

#include <map>
#include <string>
#include <vector>

namespace praetor::actors {

struct agent_flags : http::cli::agent_options {
  bool help_requested = false;
  /// Configuration from the environment, applied right after the files.
  std::string local_config;
  /// The settings from auto_config, which every other source overrides.
  boost::json::object auto_config;
  /// For each setting in `lists` or `values` that came from the environment,
  /// the name of the variable.
  std::map<std::string, std::string> variables;
  /// From OTEL_EXPORTER_OTLP_TRACES_ENDPOINT, which is used as it is.
  std::string exact_otlp_endpoint;
  /// The variable that turns traces off, whatever files say; empty: none.
  std::string traces_disabled_by;
  /// Warnings about environment variables that are ignored.
  std::vector<std::string> warnings;
};

/// An invalid flag yields the code `unsupported`, and a positional argument
/// yields `bad_input`. Errors after -h are ignored.
result<agent_flags> parse_agent_flags(const std::vector<std::string>& args);

} // namespace praetor::actors
