#pragma once

// The files in a directory or below an s3:// URL, accessed without an agent.

#include "protocol/base/backup_catalog.hpp"
#include "protocol/base/result.hpp"

namespace praetor::http::cli {

result<std::vector<stored_file>> list_stored_files(const std::string& path);

status remove_stored_files(const std::string& path,
                           const std::vector<std::string>& names);

} // namespace praetor::http::cli
