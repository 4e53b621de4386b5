#pragma once

// The process of `praetor connect proxy`: loops like those of a node, with the
// listeners on the first and the connections dealt out over all.

#include "http/cli/cli.hpp"

namespace praetor::actors {

/// Null if there is no such level of the log.
std::shared_ptr<http::cli::proxy_engine>
start_builtin_proxy(const std::string& log_level, bool logs_json);

} // namespace praetor::actors
