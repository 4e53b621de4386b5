#pragma once

// Decides which parts of a changed configuration a running agent applies.

#include "actors/config/draft.hpp"

namespace praetor::actors {

/// Computes `agent_config::setting_values`. Of several names for one setting,
/// it lists the first that is not deprecated.
model::string_map collect_setting_values(config_draft& finished);

enum class reload_trigger : std::uint8_t { operator_request, file_change };

struct reload_plan {
  /// The running configuration with the changes that the reload applies.
  agent_config config;
  /// The keys of the changed settings that only a restart applies.
  std::vector<std::string> needs_restart;
  /// The keys of the changed TLS settings that a file change does not apply,
  /// because a half-written or missing file must not turn verification off.
  std::vector<std::string> needs_operator;
};

reload_plan plan_reload(const agent_config& running, agent_config fresh,
                        reload_trigger trigger);

/// The paths of the agent's certificates and private keys.
std::vector<std::string> certificate_paths(const agent_config& config);

} // namespace praetor::actors
