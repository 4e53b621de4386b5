#pragma once

// Restores a part of an archived state: one tree of keys, one service, or the
// records of one kind. The part becomes what it was in the archive, and all
// else stays. It goes through the log as the commands that clients send.

#include "storage/state/store.hpp"

namespace praetor::storage {

struct state_part {
  enum class kind_of : std::uint8_t {
    keys,       // "kv/app/": those that begin with "app/"
    service,    // "service/web": its instances, with their checks
    queries,    // "queries": prepared queries
    entries,    // "config": configuration entries
    intentions, // "intentions"
    access,     // "acl": policies, roles, tokens, auth methods, binding rules
  };
  kind_of kind = kind_of::keys;
  std::string name;
  friend bool operator==(const state_part&, const state_part&) = default;
};

/// The part that the text names, as above.
result<state_part> parse_state_part(std::string_view text);

/// What a restore has to change. `restore_rehearsal` validates and orders the
/// commands.
struct restore_plan {
  std::vector<model::command> commands;
  std::uint64_t written = 0; // records
  std::uint64_t removed = 0; // that were made since
  std::uint64_t unchanged = 0;
  /// The first of the records that the commands delete, such as "policy web".
  std::vector<std::string> deleted = {};
  std::uint64_t deleted_unnamed = 0;
  /// Likewise for the records that a whole restore overwrites.
  std::vector<std::string> overwritten = {};
  std::uint64_t overwritten_unnamed = 0;

  void name_deleted(const std::string& record);
  void name_overwritten(const std::string& record);
};

/// Who asks, and when.
struct restore_request {
  std::string secret; // of a token that must not change
  wall_ns now = 0;
};

restore_plan plan_restore(const state& archived, const state& now,
                          const state_part& part, const restore_request& by);

/// The part "acl".
restore_plan plan_acl_restore(const acl_table& archived,
                              const acl_table& current,
                              const restore_request& by);

} // namespace praetor::storage
