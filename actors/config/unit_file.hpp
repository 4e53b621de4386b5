#pragma once

// zz-cluster.json, in which `cluster init` and `join` save their flags.

#include "actors/config/draft.hpp"

namespace praetor::actors {

inline constexpr const char* unit_file_name = "/zz-cluster.json";

/// As `snapshot.path` in that file, this is only a default. An operator's
/// choice of the same directory is saved with a final slash.
inline constexpr const char* packaged_backup_dir = "/var/backups/praetor";

/// Like `read_settings`, but the default for backups yields to earlier files,
/// and overriding one of `user_settings` causes a warning.
status read_unit_file(boost::json::object settings,
                      const std::set<const setting*>& user_settings,
                      config_draft& draft);

} // namespace praetor::actors
