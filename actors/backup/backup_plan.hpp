#pragma once

// Combines one server's settings for backups with the cluster's policy.

#include "actors/backup/backup_report.hpp"
#include "actors/config/backup_settings.hpp"
#include "http/records/operator/backup_cipher.hpp"
#include "protocol/base/backup_retention.hpp"
#include "protocol/model/backup_policy.hpp"

namespace praetor::actors {

/// What a server knows about its cluster.
struct backup_context {
  std::shared_ptr<const model::backup_policy> policy;
  backup_servers servers;
  bool leads = false;
  bool has_leader = false;
  bool operator==(const backup_context&) const = default;
};

struct backup_plan {
  backup_target target;
  /// This server's own location, in case it cannot use the cluster's.
  std::string fallback;
  /// The first is the target's key. After a failure, nothing may be saved.
  result<http::backup_keys> keys = http::backup_keys();
  std::string conflict;  // the settings that differ from the cluster's
  std::string rejection; // why a setting of this server cannot take effect
  std::optional<model::backup_policy> update; // to propose
};

/// Whether a server saves backups in its `own` location while it cannot write
/// to the cluster's. A bucket that the cluster left for another may be gone.
bool is_backup_fallback(const std::string& own, const std::string& shared);

using backup_key_reader =
    std::function<result<http::backup_keys>(const std::string& path)>;

/// Whether a location that the cluster does not use yet may get backups.
/// `has_key_choice` is true with a key, or with an explicit choice of none.
using location_check =
    std::function<status(const std::string& path, bool has_key_choice)>;

/// The policy only records a location that has passed `check_location`, so
/// every server may use its path.
backup_plan plan_backups(const std::string& server_id,
                         const backup_settings& own,
                         const backup_context& context,
                         const backup_key_reader& read_keys,
                         const location_check& check_location);

} // namespace praetor::actors
