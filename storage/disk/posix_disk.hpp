#pragma once

// The disk of the operating system. No other file in storage/ makes system
// calls.

#include "storage/disk/disk.hpp"

#include <map>

namespace praetor::storage {

class posix_disk : public disk {
public:
  result<std::unique_ptr<file>> open(const std::string& path,
                                     open_mode mode) override;
  result<std::string> read_all(const std::string& path,
                               std::size_t size_max) override;
  status rename(const std::string& from, const std::string& to) override;
  status remove(const std::string& path) override;
  result<std::vector<std::string>> list(const std::string& directory) override;
  status create_directory(const std::string& directory) override;
  status sync_directory(const std::string& directory) override;
  result<disk_space> space(const std::string& directory) override;
  status hold_directory(const std::string& directory) override;

private:
  struct held_directory;
  std::map<std::string, std::shared_ptr<const held_directory>> held_;
};

/// Locks a directory for this process, through a lock on a file in it. The lock
/// ends with this object or with the process, however that ends.
class directory_lock {
public:
  directory_lock(directory_lock&& other) noexcept;
  directory_lock& operator=(directory_lock&&) = delete;
  ~directory_lock();

  /// errc::conflict if another process has the lock.
  static result<directory_lock> take(const std::string& directory);

private:
  explicit directory_lock(int descriptor) : descriptor_(descriptor) {}
  int descriptor_;
};

} // namespace praetor::storage
