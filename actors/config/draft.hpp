#pragma once

// A configuration under way: files and flags have been read into it one after
// another, and what depends on several of them is still open.

#include "actors/config/config.hpp"
#include "actors/config/reader.hpp"
#include "actors/config/tls_blocks.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace praetor::actors {

/// Texts as given, before templates are expanded and defaults applied.
struct address_texts {
  std::string bind = "0.0.0.0";     // all interfaces: a cluster is the point
  std::string client = "127.0.0.1"; // nobody from outside unless wanted
  std::string advertise;
  std::string advertise_ipv4;
  std::string advertise_ipv6;
  std::string advertise_wan;
  std::string advertise_wan_ipv4;
  std::string advertise_wan_ipv6;
  std::string serf_lan;
  std::string serf_wan;
  std::string dns;
  std::string http;
  std::string https;
  std::string grpc;
  std::string grpc_tls;
};

struct setting;

struct config_draft {
  /// Sets the defaults that only agents with a loaded configuration have.
  /// Simulated nodes run without a CA, whose keys would not be reproducible.
  config_draft() { config.connect.enabled = true; }

  agent_config config;
  address_texts addresses;
  std::optional<bool> leave_on_terminate;
  std::optional<bool> skip_leave_on_interrupt;
  tls_blocks tls;
  std::string acl_datacenter; // the retired name of primary_datacenter
  std::vector<std::string> prefix_filter;
  model::string_map tagged_addresses;
  std::vector<std::string> segments;
  int cache_entry_fetch_max_burst = 2; // as Consul; no such cache here
  double cache_entry_fetch_rate = 1;   // the same
  std::set<const setting*> idle_keys;  // set, and nothing acts on them
  std::vector<const setting*> named;   // by the sources, in their order
  std::vector<std::string> bad_values; // found while reading, told at the end
};

struct agent_flags;
class setting_origins;

/// The first step of `build_draft`, without checks or derived values.
result<config_draft> read_sources(const agent_flags& flags,
                                  setting_origins* origins = nullptr);

/// Files and flags to one configuration, its values judged. `origins`, unless
/// null, is told which source sets what.
result<config_draft> build_draft(const agent_flags& flags,
                                 setting_origins* origins = nullptr);

/// Reads one file's object over what is there. The error names what does not
/// belong, without naming the file.
status read_settings(const boost::json::object& from, config_draft& into);

/// What -dev presets, before any file is read.
void preset_dev_mode(config_draft& draft);

/// The rest of the decisions: addresses, derived defaults, and the checks on
/// values.
status finish_config(config_draft& draft);

/// The checks on single values, in Consul's order; a part of the above.
status check_settings_of(config_draft& draft);

/// One of the levels, in capitals.
bool is_log_level(std::string_view level);

/// Checks the settled configuration: log level, syslog, watches.
status check_startup(const agent_config& config);

} // namespace praetor::actors
