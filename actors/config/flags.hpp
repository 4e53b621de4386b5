#pragma once

// The flags of "agent", in Go's manner: one dash or two, "-x=v" or "-x v",
// booleans without a value. A flag is the short form of a key in a file, so
// the outcome is again JSON objects, to be read like files.

#include "protocol/base/result.hpp"

#include <boost/json.hpp>

#include <iosfwd>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::actors {

struct agent_flags {
  bool dev_mode = false;
  bool help_requested = false;
  std::string config_format;
  std::vector<std::string> config_paths; // files and directories, in order
  std::string local_config;              // text of a file that is read next
  std::vector<std::string> hcl;          // fragments, read last of all
  /// Lists go before the files, because lists grow and the first entries are
  /// tried first; single values go after them, because the last one wins.
  boost::json::object lists;
  boost::json::object values;
  /// Keys in both that the environment has set, and the variable's name.
  std::map<std::string, std::string> variables;
  /// From OTEL_EXPORTER_OTLP_TRACES_ENDPOINT, which is used as it is.
  std::string exact_otlp_endpoint;
  /// The variable that turns traces off, whatever files say; empty: none.
  std::string traces_disabled_by;
  /// About variables that are ignored.
  std::vector<std::string> warnings;
};

/// Errors begin as those of Go's flag package; code `unsupported`.
result<agent_flags> parse_agent_flags(const std::vector<std::string>& args);

/// The flag that sets the key of a file: "-bind"; empty: none does.
std::string flag_for(std::string_view key);

/// "Usage: praetor agent [options]" and every flag with a line about it.
void write_agent_usage(std::ostream& out);

} // namespace praetor::actors
