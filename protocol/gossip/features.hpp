#pragma once

// What servers of earlier releases cannot read is used once all servers know
// it, and an operator has had a day to go back to the earlier release. Each
// server says by a tag since when that is so, as far as it has seen. All of
// them decide alike from these tags, whoever leads and whoever was restarted.

#include "protocol/gossip/messages.hpp"
#include "protocol/model/feature_set.hpp"

#include <array>
#include <cstdint>

namespace praetor::gossip {

struct feature {
  const char* name;
  const char*
      tag; // its value: seconds since 1970; a server without it lacks it
  /// The file in `DATA_DIR/serf` that persists the value of the tag.
  const char* file;
  const char* about;
};

using model::feature_id;

/// New formats on the disk and between nodes go here.
inline constexpr std::array features = {
    feature{"later-records", "ft_ce", "features_since",
            "configuration entries and fields of Consul 1.9 and later, "
            "intermediate certificates of secondary datacenters, and the "
            "change history"},
    feature{"current-api", "ft_ca", "current_api_since",
            "templated policies and other writes of the Consul 1.22 API, and "
            "Raft snapshots that refer to history files"},
    feature{"large-restores", "ft_lr", "large_restores_since",
            "restoring snapshots of more than 256 MiB, and the list of hosts "
            "in a live migration"},
    feature{"enrollment", "ft_en", "enrollment_since",
            "the agent CA, join tokens and hosts of `praetor cluster`"},
    feature{"policy-templates", "ft_pt", "policy_templates_since",
            "custom ACL policy templates"},
    feature{"single-sign-on", "ft_so", "single_sign_on_since",
            "auth methods of type oidc, and the users of tokens and changes"},
    feature{"client-limits", "ft_cl", "client_limits_since",
            "rate limits for tokens and hosts"},
    feature{"viewer-policy", "ft_vp", "viewer_policy_since",
            "the ACL policy builtin/viewer"},
    feature{"local-logins", "ft_ll", "local_logins_since",
            "auth methods and local tokens in secondary datacenters"},
    feature{"discovery-rules", "ft_dr", "discovery_rules_since",
            "PrioritizeByLocality and MinHealthyPercent in config entries"},
    feature{"floor-decay", "ft_fd", "floor_decay_since",
            "MinHealthyPercent forgets replaced and surplus instances"},
    feature{"ephemeral-hosts", "ft_eh", "ephemeral_hosts_since",
            "ephemeral join tokens, and reusing the names of lost hosts"},
    feature{"program-templates", "ft_pg", "program_templates_since",
            "the ACL templates builtin/application, builtin/discovery and "
            "builtin/registrar, and atomic restores of policies and roles"},
    feature{"backup-policy", "ft_bp", "backup_policy_since",
            "one location, schedule and key for the backups of all servers"},
    feature{"release-0.7", "ft_07", "release_0_7_since",
            "the cluster's ID, and everything else that only 0.7.0 and later "
            "can read"},
};

constexpr const char* tag_of_feature(feature_id id) {
  return features.at(static_cast<std::size_t>(id)).tag;
}

/// The value of a server that never ran an earlier release.
inline constexpr std::int64_t known_ever = 1;
/// How long an operator may go back.
inline constexpr std::int64_t way_back_seconds = 24 * 60 * 60;

struct feature_use {
  std::vector<std::string> without; // the servers that lack it
  std::int64_t from = 0; // when it is used, in seconds since 1970, if none does
  bool is_on(std::int64_t now) const { return without.empty() && now >= from; }
  friend bool operator==(const feature_use&, const feature_use&) = default;
};

/// Decides from the tags of all servers, by their names. `has_way_back` is
/// false where the operator does not want that day.
feature_use use_of(const feature& which,
                   const std::map<std::string, tag_map>& servers,
                   bool has_way_back);

/// Since when all servers know a feature, as one of them has seen it.
class feature_watch {
public:
  feature_watch() = default;
  explicit feature_watch(std::int64_t since) : since_(since) {}

  std::int64_t since() const { return since_; }
  /// Returns whether `since` has changed: the last server that lacked it was
  /// upgraded, or has left.
  bool observe(const feature_use& seen, std::int64_t now);

private:
  std::int64_t since_ = known_ever;
  bool is_lacking_ = false;
};

/// One for each of `features`.
using feature_watches = std::array<feature_watch, features.size()>;

/// Adds the tag of each feature.
void add_feature_tags(tag_map& tags, const feature_watches& watches);

/// The value of a feature's tag, and the content of its file.
std::string encode_since(std::int64_t since);
/// Nothing if the bytes are not such a content.
std::optional<std::int64_t> decode_since(std::string_view bytes);

} // namespace praetor::gossip
