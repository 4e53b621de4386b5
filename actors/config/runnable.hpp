#pragma once

// Whether the definitions of the configuration files can be carried out here.
// The agent does not start, and does not reload, on one that cannot.

#include "actors/config/config.hpp"
#include "protocol/model/local_state.hpp"

namespace praetor::actors {

/// The permit that `enable_script_checks` and `enable_local_script_checks`
/// give.
model::script_permit script_permit_of(const agent_config& config);

/// `health::validate`, and whether the pattern of ExpectBody compiles.
status validate_check(const model::check_definition& definition);

/// The kinds of checks that this version probes.
bool is_known_check_kind(std::string_view kind);

/// Whether the policies of access control are known.
status check_access(const agent_config& config);

/// Names the first definition that cannot be, and why.
status check_definitions(const agent_config& config);

using optional_definition = std::optional<model::service_definition>;

/// The definition as it was given; nothing when there is none. A fault is
/// worded as clients of Consul know it.
result<optional_definition>
read_sidecar(const model::service_definition& owner);

/// The services of the files, followed by their sidecars. A sidecar that cannot
/// be built adds a line to `warnings` instead.
std::vector<model::service_definition>
with_sidecars(const agent_config& config, model::local_state known,
              std::vector<model::service_definition> services,
              std::vector<std::string>& warnings);

/// Applies the definitions as a new agent would, and returns its warnings. They
/// must have passed `check_definitions`.
std::vector<std::string> definition_warnings(const agent_config& config);

} // namespace praetor::actors
