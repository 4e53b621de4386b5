#pragma once

// Writes backups into a folder and lists them. A file has the name of a
// backup (backup_names.hpp) only once it is complete and has been read again.

#include "protocol/base/backup_catalog.hpp"
#include "protocol/base/chunk_source.hpp"
#include "storage/disk/disk.hpp"

#include <functional>

namespace praetor::storage {

/// All files of the folder. Only the backups that can be opened have a size.
result<std::vector<stored_file>> list_backup_files(disk& on,
                                                   const std::string& folder);

/// Writes a backup into the folder, which must exist: a folder that is missing
/// may be a disk that is not mounted. Returns the size of the file.
/// `verify` reads the file again; if it fails, or anything else, no backup is
/// there.
result<std::uint64_t>
write_backup(disk& on, const std::string& folder, wall_ns now,
             const chunk_source& next_chunk,
             const std::function<status(const file&)>& verify);

} // namespace praetor::storage
