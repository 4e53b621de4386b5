#pragma once

#include "protocol/base/result.hpp"

#include <string>
#include <string_view>

namespace praetor::http::cli {

/// Writes a snapshot under another name, reads it again and renames it, so that
/// an incomplete one never has the name that was asked for. Nothing is left of
/// one that fails.
status write_snapshot(const std::string& name, const std::string& unverified,
                      std::string_view bytes);

} // namespace praetor::http::cli
