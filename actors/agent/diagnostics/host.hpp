#pragma once

#include "http/records/agent/host.hpp"

namespace praetor::actors {

/// Reads the data of GET /v1/agent/host from /proc, /etc and system calls.
http::host_info read_host_info();

/// The fields of /proc/meminfo by name, with sizes converted to bytes.
std::map<std::string, std::uint64_t> read_meminfo();
/// The file system that contains the path; all zero if it cannot be read.
http::host_disk read_disk_usage(const std::string& path);

} // namespace praetor::actors
