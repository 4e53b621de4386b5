#pragma once

// The options of `migrate host`, which actors/migration/host/ executes.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

struct host_move_options {
  bool back = false;
  bool dry_run = false;
  bool strict = false;
  span timeout = std::chrono::minutes(2);
  std::string consul_unit; // empty: that of the last move, or consul.service
  std::string envoy_binary = "envoy";
  std::vector<std::string> servers;
  std::vector<std::string> skipped_checks;
  std::vector<std::string> agent_flags;
  client::settings api;
  bool has_address = false; // otherwise, the agent's configuration has it
};

int migrate_host(call& command);

} // namespace praetor::http::cli
