#pragma once

// The flags of earlier runs of `cluster init` or `join` with -foreground.

#include "actors/config/draft.hpp"
#include "protocol/base/result.hpp"

#include <string>
#include <vector>

namespace praetor::actors {

/// What the flags, the configuration files and the environment say.
result<config_draft> read_given_settings(const std::vector<std::string>& flags);

/// Adds the saved flags for settings that `flags`, the configuration files and
/// the environment leave unset. Each flag has the form "-name=value".
result<std::vector<std::string>>
with_saved_flags(const std::vector<std::string>& flags);

/// Replaces the saved flags of the same names, unless an agent is running.
status save_flags(const std::string& data_dir,
                  const std::vector<std::string>& flags);

} // namespace praetor::actors
