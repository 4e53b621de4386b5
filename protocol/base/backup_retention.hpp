#pragma once

// Decides which backups in a location a cluster wrote itself, and may expire.
//
// A restore copies the whole state, but not the Raft configuration. So each
// backup has an empty marker file that names a writer ID and the servers of
// that time, and a cluster continues with the ID of a marker that names one of
// its servers. A marker without a backup records a change of the servers.

#include "protocol/base/backup_catalog.hpp"
#include "protocol/base/result.hpp"

#include <functional>
#include <map>
#include <set>

namespace praetor {

/// Stands for the writer of the backups without a marker.
inline constexpr const char* unknown_backup_writer = "unknown";

/// The addresses of the servers in the Raft configuration, by node ID.
using backup_servers = std::map<std::string, std::string>;

/// Backups, by the times in their names.
using backup_times = std::set<wall_ns>;

struct backup_retention {
  std::size_t newest = 0; // 0: all
  /// Also keeps the first backup of each recent hour, day and week.
  bool thins = false;
};

inline constexpr backup_retention default_backup_retention{30, true};

/// The backups that expire once the one of `saved_at` exists. Those with later
/// times neither expire nor count, so that a wrong clock cannot displace new
/// backups. Only periods that have a backup count, so an outage expires none.
backup_times expired_backups(backup_times backups, wall_ns saved_at,
                             const backup_retention& retention);

std::string new_backup_writer(const backup_servers& servers, wall_ns now);

/// ".consul-TIME.snap.by.WRITER.servers.SERVER-SERVER"
std::string marker_file_name(wall_ns time, const std::string& writer,
                             const backup_servers& servers);

/// Continues after a backup that cannot be removed, which keeps its marker and
/// label. Returns the first failure.
status remove_backups(const std::vector<std::string>& names,
                      const std::function<status(const std::string&)>& remove);

/// The files of one directory or bucket.
class backup_inventory {
public:
  explicit backup_inventory(const std::vector<stored_file>& files);

  /// Empty if none of these servers has written here. Configured node IDs can
  /// repeat in another cluster, so only random ones count at a new address.
  std::string writer_of(const backup_servers& servers,
                        bool has_random_ids = false) const;
  /// Whether the writer has markers, but none that names exactly these servers.
  bool needs_marker(const std::string& writer,
                    const backup_servers& servers) const;
  /// Attributes to `writer` the backups without a marker that have this label
  /// or an earlier one. The label must not stem from a restore. Those of copies
  /// stay apart, because a restore raises the generation.
  void adopt(const std::string& writer, const backup_label& label);

  /// The backups of each writer, oldest first.
  std::map<std::string, std::vector<backup_entry>> by_writer() const;
  /// The backup from which a writer continues its schedule. Ignores those after
  /// `time_max`, which a wrong clock has named.
  std::optional<backup_entry> latest(const std::string& writer,
                                     wall_ns time_max) const;
  /// The files to delete, in order, after the backup of `saved_at` was
  /// verified.
  std::vector<std::string>
  expired_files(const std::string& writer, wall_ns saved_at,
                const backup_retention& retention) const;
  /// The files of these backups, in the order of their deletion, and the
  /// writer's markers that have no backup. Only those before `saved_at`.
  std::vector<std::string> files_of(const std::string& writer, wall_ns saved_at,
                                    const backup_times& backups) const;
  /// Names the other writers that have a backup in (after, until].
  std::vector<std::string> other_writers(const std::string& writer,
                                         wall_ns after = 0,
                                         wall_ns until = INT64_MAX) const;
  /// Counts the backups of other writers, and names the command that deletes
  /// them. Empty if there are none.
  std::string describe_others(const std::string& writer,
                              const std::string& location) const;

private:
  struct file_group {
    std::optional<backup_entry> backup;
    std::string writer = unknown_backup_writer;
    std::string servers;                 // as in the marker
    std::vector<std::string> companions; // the label and the marker
  };

  std::map<wall_ns, file_group> groups_;
};

} // namespace praetor
