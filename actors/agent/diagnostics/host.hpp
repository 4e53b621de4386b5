#pragma once

#include "http/records/agent/host.hpp"

namespace praetor::actors {

/// Reads the data of GET /v1/agent/host from /proc, /etc and system calls.
http::host_info read_host_info();

} // namespace praetor::actors
