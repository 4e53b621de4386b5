#pragma once

// Detects changed files for `auto_reload_config`. It polls, because inotify
// misses network file systems and the symbolic links that Kubernetes swaps.

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace praetor::actors {

class file_watch {
public:
  /// Watches the files that -config-file, -config-dir and -config-format
  /// select. Call it before reading them, so that no change is missed.
  void watch_config(std::vector<std::string> paths, std::string format);

  /// Replaces the set of watched certificates and keys.
  void watch_certificates(std::vector<std::string> paths);

  /// Returns true once for each change, when two calls in a row have seen the
  /// same files. A certificate and its key are thus reloaded together.
  bool poll();

private:
  /// The inode, size and change time by path. Missing files have no entry.
  using file_versions = std::map<std::string, std::array<std::int64_t, 4>>;

  static void add_version(file_versions& versions, const std::string& path);
  file_versions scan() const;

  std::vector<std::string> config_paths_;
  std::string format_;
  std::vector<std::string> certificates_;
  file_versions last_scan_;
  bool has_unreported_change_ = false;
};

} // namespace praetor::actors
