#pragma once

// The responses of GET /v1/snapshot/list.

#include "protocol/base/backup_catalog.hpp"

namespace praetor::http::cloud {

struct backup_location {
  std::string path; // empty: the server saves no backups
  std::vector<stored_file> files;
};

/// What one server finds.
struct backup_listing {
  backup_location current;
  backup_location fallback = {};       // its own, if the cluster has another
  backup_location before_restore = {}; // the states that restores replaced
  std::string failure = {};            // why `current` could not be listed
};

/// Omits the files that are neither backups nor their labels.
std::string encode_backup_listing(const backup_listing& listing);
result<backup_listing> decode_backup_listing(std::string_view json);

struct server_backups {
  std::string server; // empty if the CLI has read the location itself
  result<backup_listing> listing;
};

/// Lists each backup once, newest first, and the servers that failed.
std::string render_backup_list(const std::vector<server_backups>& servers,
                               const backup_label& running);

} // namespace praetor::http::cloud
