// What a starting agent checks once its configuration is complete. `validate`
// makes the same checks, so that it says what the agent would do.

#include "actors/base/syslog.hpp"
#include "actors/config/draft.hpp"
#include "actors/config/runnable.hpp"
#include "actors/config/watch_definition.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>
#include <array>

namespace praetor::actors {

namespace {

status check_log_level(const std::string& level) {
  if (is_log_level(level))
    return {};
  return bad_input("Invalid log level: " + level +
                   ". Valid log levels are: [TRACE DEBUG INFO WARN ERR ERROR]");
}

status check_intention_policy(const std::string& policy) {
  if (policy.empty() || policy == "allow" || policy == "deny")
    return {};
  return bad_input(
      "default_intention_policy must be \"allow\" or \"deny\", not \"" +
      policy + "\"");
}

status check_node_id(const std::string& id) {
  auto fault = id.empty() ? "" : node_id_fault(id);
  if (fault.empty())
    return {};
  return bad_input("failed to setup node ID: specified NodeID is invalid: " +
                   fault);
}

} // namespace

bool is_log_level(std::string_view level) {
  constexpr std::array<std::string_view, 6> levels = {
      "TRACE", "DEBUG", "INFO", "WARN", "ERR", "ERROR"};
  return std::find(levels.begin(), levels.end(), level) != levels.end();
}

status check_startup(const agent_config& config) {
  if (auto done = check_log_level(config.log.level); !done)
    return done;
  if (config.log.syslog &&
      syslog_facility_number(config.log.syslog_facility) < 0)
    return bad_input("syslog_facility: invalid syslog facility: " +
                     config.log.syslog_facility);
  for (auto& watch : config.watches)
    if (auto done = parse_watch(watch); !done)
      return done.failure();
  return {};
}

status check_portable(const agent_config& config) {
  if (auto done = check_intention_policy(config.default_intention_policy);
      !done)
    return done;
  if (auto done = check_node_id(config.node_id); !done)
    return done;
  return check_tls_versions(config);
}

status check_host(const agent_config& config) {
  auto ok = check_portable(config);
  return ok ? check_tls(config) : ok;
}

status check_runnable(const agent_config& config) {
  auto access = check_access(config);
  return access ? check_definitions(config) : access;
}

} // namespace praetor::actors
