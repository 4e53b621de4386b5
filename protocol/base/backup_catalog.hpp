#pragma once

// Decides which backups exist and need a new join, from the file names of a
// directory or bucket.
//
// A backup of an enrolled cluster has an empty companion file, whose name is
// its label. One listing thus describes all backups, even encrypted ones, and
// the backups keep the names that Consul's tools know.

#include "protocol/base/backup_names.hpp"

namespace praetor {

struct stored_file {
  std::string name;
  std::uint64_t bytes = 0;
};

struct backup_label {
  std::string cluster;          // empty: the backup has no label
  std::uint64_t generation = 0; // of the cluster's keys
  std::string ca;               // the signing CA
  bool operator==(const backup_label&) const = default;
};

/// Shortens a cluster ID or a CA's pin to its form in a label.
std::string label_field(std::string_view id);

inline constexpr const char* no_backup_key = "none";

struct backup_entry {
  wall_ns created_at = 0;
  std::uint64_t bytes = 0;
  backup_label label = {};
  /// A fingerprint or `no_backup_key`; empty if no file names it.
  std::string key = {};
};

/// ".consul-TIME.snap.CLUSTER.GENERATION.CA"
std::string label_file_name(const backup_entry& backup);

/// ".consul-TIME.snap.encryption.key.FINGERPRINT", another empty companion.
std::string key_file_name(const backup_entry& backup);

/// The backups among the files, newest first.
std::vector<backup_entry> find_backups(const std::vector<stored_file>& files);

/// For each backup: whether hosts need `cluster join` after it is restored into
/// new servers, or nothing if it has no label. The hosts of a cluster that is
/// not the running one are assumed to have the CA of its last backup.
std::vector<std::optional<bool>>
needs_new_join(const std::vector<backup_entry>& backups,
               const backup_label& running);

} // namespace praetor
