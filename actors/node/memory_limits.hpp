#pragma once

#include "actors/config/config.hpp"

namespace praetor::actors {

/// Applies the settings to `client_memory()`, and reports its rejections to the
/// log and to `doctor`.
void limit_client_memory(const limit_settings& settings);

} // namespace praetor::actors
