#pragma once

// Writes backups into a folder and removes the oldest. A file has the name of a
// backup (backup_names.hpp) only once it is complete and has been read again.

#include "protocol/base/backup_names.hpp"
#include "storage/disk/disk.hpp"

#include <functional>
#include <optional>

namespace praetor::storage {

struct backup {
  wall_ns made = 0;
  std::uint64_t bytes = 0;
  friend bool operator==(const backup&, const backup&) = default;
};

/// The newest backup in the folder, which must exist; nothing if it has none.
result<std::optional<backup>> find_backup(disk& on, const std::string& folder);

/// Writes a backup into the folder, which must exist: a folder that is missing
/// may be a disk that is not mounted. `next_chunk` returns no bytes at the end.
/// `verify` reads the file again; if it fails, or anything else, no backup is
/// there.
result<backup> write_backup(disk& on, const std::string& folder, wall_ns now,
                            const std::function<std::string()>& next_chunk,
                            const std::function<status(const file&)>& verify);

/// Removes what `old_backups` names.
status remove_old_backups(disk& on, const std::string& folder,
                          std::size_t retain);

} // namespace praetor::storage
