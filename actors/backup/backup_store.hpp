#pragma once

// The directory or bucket of `snapshot.path`. Every call blocks, and a store
// belongs to one thread.

#include "http/records/operator/backup_cipher.hpp"
#include "protocol/base/backup_catalog.hpp"
#include "storage/disk/disk.hpp"

namespace praetor::actors {

class backup_store {
public:
  using verifier = std::function<status(const http::range_source&)>;

  virtual ~backup_store() = default;

  virtual result<std::vector<stored_file>> list() = 0;
  virtual result<std::string> read(const std::string& name,
                                   std::uint64_t offset, std::size_t size) = 0;
  /// Returns the size. Removes the backup if `verify` rejects what was stored.
  virtual result<std::uint64_t> write(wall_ns created_at,
                                      const chunk_source& next,
                                      const verifier& verify) = 0;
  virtual status create_empty(const std::string& name) = 0;
  virtual status remove(const std::string& name) = 0;
};

/// `path` has passed the checks of the configuration.
std::unique_ptr<backup_store> open_backup_store(const std::string& path);

std::unique_ptr<backup_store>
open_backup_directory(std::shared_ptr<storage::disk> disk, std::string path);

} // namespace praetor::actors
