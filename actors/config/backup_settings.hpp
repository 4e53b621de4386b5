#pragma once

#include "protocol/base/time.hpp"

#include <string>

namespace praetor::actors {

/// One server's settings for the backups that the leader saves.
struct backup_settings {
  std::string path; // a directory or an S3 URL; empty: none are made
  span interval = std::chrono::hours(1); // what a disaster loses at most
  int retain = 30; // as Consul's snapshot agent; 0: all are kept
  std::string encryption_key_file;
  /// Which of these the operator has set. The cluster's values replace the
  /// others, which are defaults.
  bool has_path = false;
  bool has_interval = false;
  bool has_retain = false;
  bool has_key_file = false;
  bool operator==(const backup_settings&) const = default;
};

} // namespace praetor::actors
