#pragma once

// Advice that depends on the error, and on how the cluster was set up.

#include "protocol/doctor/agent_report.hpp"

namespace praetor::health {

/// Whether `praetor cluster` manages a host's certificate, keys and tokens.
enum class host_setup : std::uint8_t { unknown, manual, enrolled };

/// For a connection to a server that has failed with this error.
std::string connection_advice(std::string_view error_text, host_setup setup);

/// The command that removes a host for good.
const char* removal_command(host_setup setup, bool prunes = false);

/// Replaces advice that does not apply to this host or this error.
void fit_advice(agent_problem& problem, host_setup setup);

} // namespace praetor::health
