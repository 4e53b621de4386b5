#pragma once

// praetor's command line: every command but `agent` is a client of the HTTP
// API of a running agent.

#include "http/records/operator/snapshot_archive.hpp"
#include "protocol/base/result.hpp"

#include <boost/json/fwd.hpp>

#include <functional>
#include <iosfwd>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::cli {

struct streams {
  std::istream& in;
  std::ostream& out;
  std::ostream& err;
};

struct product {
  std::string name = "Praetor";    // in banners
  std::string command = "praetor"; // in usage lines
  std::string version;             // "1.2.3"
  /// The release of Consul whose interfaces it speaks, "1.8.7"; empty when the
  /// program presents itself as Consul.
  std::string consul_version;
  std::string commit; // likewise empty under the name of Consul
};

/// How the program presents itself when it is called by `path` (argv[0]). By
/// the name `consul`, which is a link as a rule, it presents itself as Consul,
/// since scripts compare its output line by line.
product product_called(std::string_view path, product own);

/// What `validate` is asked for.
struct validation {
  /// Files and directories, and from the first that opens with a dash the
  /// options of `agent`.
  std::vector<std::string> words;
  bool quiet = false;
  bool explain = false; // where each setting in force comes from
  std::string format;   // "json" or "hcl"; empty: by the files' names
  bool as_json = false; // of the output
};

/// What the configuration loader does for commands: it is in actors/, which
/// http/ does not include. Each prints the outcome and returns the exit code.
struct config_tools {
  /// Checks configuration files as the agent does.
  std::function<int(const validation&, const streams&)> validate;
  /// Explains the settings that the key names.
  std::function<int(const std::string& key, const std::string& format,
                    const streams&)>
      explain;
};

/// `migrate`: takes over the data folder of a Consul agent.
struct migration {
  std::string from;
  std::string to;            // empty: only say what is there
  bool is_first = false;     // of several servers: takes the state along
  bool joins_others = false; // leaves the state to the first one
};

/// `recover`: finds the way on after servers or their disks were lost.
struct recovery {
  std::vector<std::string> directories; // all that are left
  bool others_run = false;              // a majority that is elsewhere
  bool rejoins = false;                 // even with intact data
  bool is_agreed = false;               // asks no question
};

class call;
class proxy_engine;
struct host_setup;
struct host_move_options;

/// Receives a record of a snapshot. Only KV entries have a key.
using record_size_visitor = std::function<void(
    std::string_view type, std::size_t size, std::string_view key)>;

/// Passes the state of a snapshot file to the visitor, and verifies the file.
using snapshot_source = std::function<status(const state_visitor&)>;

/// Commands that do the work of a node themselves, and so are in actors/ as
/// well. The first two work on the data folder of an agent that is stopped, and
/// return the exit code.
struct node_commands {
  std::function<int(const migration&, const streams&)> migrate;
  std::function<int(const recovery&, const streams&)> recover;
  /// Starts what carries the connections of `connect proxy`.
  std::function<std::shared_ptr<proxy_engine>(const std::string& log_level,
                                              bool logs_json)>
      start_proxy = {};
  /// Replaces address templates, such as `{{ GetPrivateIP }}`.
  std::function<result<std::string>(const std::string&)> expand_address = {};
  /// Visits every record of a snapshot.
  std::function<status(const snapshot_source&, const record_size_visitor&)>
      measure_snapshot = {};
  /// Prints every record of a snapshot as a line of JSON.
  std::function<status(const snapshot_source&, const streams&)>
      decode_snapshot = {};
  /// Runs `cluster init` or `cluster join`, and returns the exit code.
  std::function<int(const host_setup&)> set_up_host = {};
  /// Executes `migrate host`, and returns the exit code.
  std::function<int(const host_move_options&, call&)> move_host = {};
  /// Reads the services of a file as an agent does, and returns its objection.
  std::function<status(const boost::json::object&)> check_services = {};
};

/// Runs the command that the arguments (without argv[0]) name, and returns
/// the exit code of the process.
int run(const std::vector<std::string>& arguments, const streams& to,
        const product& self, const config_tools& config = {},
        const node_commands& node = {});

} // namespace praetor::http::cli
