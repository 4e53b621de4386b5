#pragma once

// What the leader tells about its backups: to its metrics, and over the API.

#include "actors/base/shared_cell.hpp"
#include "protocol/base/backup_retention.hpp"

#include <algorithm>
#include <optional>
#include <string>

namespace praetor::actors {

/// The settings that a server applies: the cluster's, or else its own.
struct backup_target {
  std::string path; // empty: no backups are saved
  span interval{};
  backup_retention retention;
  std::string key; // its fingerprint; empty: no encryption
  std::string key_file;
};

struct backup_report {
  bool makes_backups = false; // this node leads, and has a folder for them
  std::optional<backup_entry> last;
  std::string last_file;
  /// Why the latest attempt failed, and when; empty: it did not.
  std::string failure;
  wall_ns failed_at = 0;
  std::optional<backup_target> target; // also on followers, once it is known
  std::string warning;                 // about the backups that exist
};

inline std::uint64_t age_in_seconds(const backup_entry& of, wall_ns now) {
  auto age =
      std::chrono::floor<std::chrono::seconds>(span(now - of.created_at));
  return static_cast<std::uint64_t>(std::max(age.count(), std::int64_t{0}));
}

using backup_reports = shared_cell<backup_report>;

inline std::shared_ptr<backup_reports> no_backups() {
  return std::make_shared<backup_reports>(
      std::make_shared<const backup_report>());
}

} // namespace praetor::actors
