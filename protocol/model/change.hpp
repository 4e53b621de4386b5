#pragma once

// Changes of the replicated state, as the journal remembers them: one for each
// record that a command created, replaced or removed. Both versions are shared
// with the state, so remembering them costs little.

#include "protocol/model/query.hpp"
#include "protocol/model/stamp.hpp"

namespace praetor::model {

class authorizer;

enum class change_kind : std::uint8_t {
  key,
  node,
  service,
  check,
  session,
  query, // prepared
  config_entry,
  intention,
  token,
  policy,
  role,
  binding_rule,
  auth_method,
  autopilot,
  leader,
  server,  // a member of Raft
  restore, // of the whole state: there are no records
  rate_limit,
};
inline constexpr auto change_kind_last = change_kind::rate_limit;

struct change {
  modify_index index = 0;
  wall_ns at = 0; // 0: unknown
  author_ptr by;  // null: unknown
  /// The record before and after, of the kind's type; null: there was none.
  std::shared_ptr<const void> before;
  std::shared_ptr<const void> after;
  change_kind kind = change_kind::key;

  template <class Record>
  const Record* old() const {
    return static_cast<const Record*>(before.get());
  }
  template <class Record>
  const Record* now() const {
    return static_cast<const Record*>(after.get());
  }
  /// The newer of the two: it names what changed. Not of a restore.
  template <class Record>
  const Record& any() const {
    PRAETOR_ASSERT(before || after);
    return *(after ? now<Record>() : old<Record>());
  }
};

/// Stands for a version of a key whose value was erased, or is hidden from the
/// reader. It is stored like any other entry.
std::shared_ptr<const kv_entry> without_value(const kv_entry& version);
bool has_hidden_value(const kv_entry& version);

/// The changes that somebody follows. Several selectors widen the choice, and
/// none mean all.
struct change_filter {
  std::optional<modify_index> since; // nothing: all that is known
  bool is_new = false;               // only what comes from now on
  wall_ns since_time = 0;            // in its place, unless 0
  std::vector<change_kind> kinds;
  std::vector<std::string> prefixes; // of keys
  std::vector<std::string> services;
  std::vector<std::string> nodes;
  /// Begin with a change for everything that there is.
  bool snapshot = false;
  /// Only so many of the newest changes; 0: all, from the oldest on.
  std::size_t last = 0;
  /// The state is as new as the leader's: a later index is of another history.
  bool is_fresh = false;
  modify_index before = UINT64_MAX; // only changes with a lower index
  bool hides_check_output = false;  // applied by the journal, not by `matches`
  /// Selects the changes of exactly this key, in place of all other selectors.
  std::optional<std::string> key;
  /// Selects the records imported from this peer, or local ones if it is empty.
  std::optional<std::string> peer;
  /// Lets the journal skip blocks that have nothing for this reader. `matches`
  /// ignores it, so the caller must still filter the changes.
  const authorizer* reader = nullptr;

  bool has_names() const {
    return !prefixes.empty() || !services.empty() || !nodes.empty();
  }
};

/// The most changes in one answer. A client asks again after it.
inline constexpr std::size_t answer_changes_max = 1000;

/// A response ends once its records take this much memory. The changes of one
/// index stay together, and a snapshot is never cut.
inline constexpr std::size_t answer_change_bytes_max = std::size_t{8} << 20;
/// The limit for one round of an event stream, which continues by itself.
inline constexpr std::size_t round_change_bytes_max = std::size_t{1} << 20;
/// The limit for the versions of one key; the newest are returned.
inline constexpr std::size_t history_bytes_max = std::size_t{32} << 20;

/// The header of a response that one of these limits has cut.
inline constexpr const char* truncated_header = "X-Consul-Results-Truncated";

/// The query's filter, restricted to the catalog that the query selects.
change_filter filter_of(const read_query& query);
bool matches(const change_filter& by, const change& one);

/// Whether this is an update of a check that changed nothing but its output.
bool is_output_only(const change& update);

/// The names by which a filter selects a change; null if it has no such name.
struct change_subjects {
  const std::string* node = nullptr;
  const std::string* service = nullptr;
  const std::string* old_service = nullptr; // an ID may pass to another service
};
change_subjects subjects_of(const change& one);

struct change_answer {
  std::vector<change> changes; // oldest first
  /// Some changes that were asked for are no longer known. Those after this
  /// index are.
  bool is_cut = false;
  modify_index begins_after = 0;
  bool is_kept = true;       // false: this cluster remembers no changes
  bool is_snapshot = false;  // what there is, in no order of indexes
  bool is_truncated = false; // more changes match than a response may have
  /// The descriptions of the authors' tokens, by accessor ID.
  std::map<std::string, std::string> token_descriptions;
  bool hides_users = false; // of the authors
  /// Refuses a read at an index, because this key's value there is hidden.
  std::string hidden_key;
};

struct failure_onset {
  wall_ns at = 0; // 0: the history does not have it
  /// The last change before it that concerns what fails.
  std::optional<change> preceding;
  std::string token_description; // of that change's author
};

/// Makes a list of keys or instances the difference to an earlier answer.
struct list_delta {
  /// The records that changed since. One that the list lacks is gone, or is no
  /// longer selected.
  std::vector<change> touched;
};

/// The name of a kind in the API, such as "key" and "config-entry".
const char* name_of(change_kind kind);
std::optional<change_kind> change_kind_named(std::string_view name);
/// All names, for an error.
std::string change_kinds();

/// What changed: a key, a node, or "node/id" of a service or check. ACL records
/// are named by their public id.
std::string name_of(const change& one);

} // namespace praetor::model
