#pragma once

// Sends log lines to the machine's syslog daemon.

#include "actors/base/log_queue.hpp"

#include <string_view>

namespace praetor::actors {

/// The number of a facility by its name, "LOCAL0" or "daemon"; below 0: none.
int syslog_facility_number(std::string_view name);

/// The first byte of each queued line is its severity: 3 is an error, 7 for
/// debugging (RFC 3164).
result<std::unique_ptr<log_queue>> start_syslog(const std::string& facility);

} // namespace praetor::actors
