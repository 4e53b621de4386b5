#pragma once

// The commands that run a live migration from Consul.

#include "http/cli/call.hpp"
#include "protocol/health/diagnosis.hpp"

#include <span>

namespace praetor::http::cli {

inline constexpr const char* migration_path = "/v1/operator/migration";

/// The subcommands of `migrate`.
std::span<const command> migrate_commands();

/// What `doctor` reports about this response of `migration_path`.
std::vector<health::finding>
migration_findings(const boost::json::value& report);

} // namespace praetor::http::cli
