#pragma once

// A feature gate holds back what the previous release cannot read, until all
// servers are upgraded and an operator has had a day to roll them back. Each
// server says in a tag since when it has seen only upgraded servers. All of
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

/// One for each release with new formats, because a member's tags have only 512
/// bytes. A gate goes when no supported server lacks its feature.
inline constexpr std::array features = {
    feature{"release-0.7", "ft_07", "release_0_7_since",
            "the cluster's ID, and everything else that only 0.7.0 and later "
            "can read"},
};

/// The gates of 0.6.0, which every supported server has. A server of that
/// release closes one for a day if a tag is missing, or its own file after a
/// rollback.
inline constexpr auto retired_features =
    std::to_array<feature>({{.tag = "ft_ce", .file = "features_since"},
                            {.tag = "ft_ca", .file = "current_api_since"},
                            {.tag = "ft_lr", .file = "large_restores_since"},
                            {.tag = "ft_en", .file = "enrollment_since"},
                            {.tag = "ft_pt", .file = "policy_templates_since"},
                            {.tag = "ft_so", .file = "single_sign_on_since"},
                            {.tag = "ft_cl", .file = "client_limits_since"},
                            {.tag = "ft_vp", .file = "viewer_policy_since"},
                            {.tag = "ft_ll", .file = "local_logins_since"},
                            {.tag = "ft_dr", .file = "discovery_rules_since"},
                            {.tag = "ft_fd", .file = "floor_decay_since"},
                            {.tag = "ft_eh", .file = "ephemeral_hosts_since"},
                            {.tag = "ft_pg", .file = "program_templates_since"},
                            {.tag = "ft_bp", .file = "backup_policy_since"}});

/// A server has this tag once its cluster has an ID or was recovered. Either
/// shuts 0.6.0 out, so the gate `release-0.7` then stays open.
inline constexpr const char* generation_tag = "gen";

/// The value of a server whose data began with the feature.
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
  /// For a gate that cannot close again: ends the time for a rollback. Returns
  /// whether `since` has changed.
  bool end_way_back(std::int64_t now);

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
