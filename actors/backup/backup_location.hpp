#pragma once

// What kind of place a `snapshot.path` is, and whether backups may go there.
// Every call can block.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>

namespace praetor::actors {

/// True for a bucket, and for a directory on a network file system other than
/// that of the data directory.
bool is_outside_servers(const std::string& path, const std::string& data_dir);

/// Whether backups may go there unencrypted although nobody has chosen that.
/// Outside the servers, the newest backup there must be unencrypted too.
/// `errc::denied` if it has no backup, `errc::conflict` if the newest is
/// encrypted, and `errc::io` if it cannot be listed.
status check_unencrypted_backups(const std::string& path,
                                 const std::string& data_dir);

/// Fails for a bucket whose AWS settings cannot be honoured.
status check_bucket_settings(const std::string& path);

/// Fails if the copy does not fit, or would leave the disk nearly full.
status check_space_for_copy(const std::string& path, std::uint64_t bytes);

} // namespace praetor::actors
