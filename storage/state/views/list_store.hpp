#pragma once

// The lists that a server maintains for views. A list is updated when it is
// read, from the records that have changed since its last read. Any thread may
// use the store; no lock is held during an update.

#include "protocol/base/fair/fair_cache.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/discovery/zones.hpp"
#include "protocol/model/text_pattern.hpp"
#include "storage/state/views/list_source.hpp"

namespace praetor::storage {

/// Longer than the default of `max_query_time` with its jitter.
inline constexpr span list_idle_max = std::chrono::minutes(11);

struct stored_list final : record_list {
  std::shared_ptr<list_history> history = std::make_shared<list_history>();
};

struct list_request {
  const model::read_query& query; // must be listable
  /// Identifies the query and the form, in the same way on every server.
  std::string key;
  model::list_form form = {};
  const model::authorizer* reader = nullptr; // null: ACLs are disabled
  client_id client{};
  bool is_quick = false;
  model::locality caller = {}; // for `?near=_zone`; must be a part of `key`
};

struct list_result {
  list_outcome outcome = list_outcome::current;
  std::shared_ptr<const stored_list> list = {};
  bool hides_records = false; // because of ACLs
};

class list_store {
public:
  list_store(std::size_t bytes_max, model::pattern_compiler compile)
      : bytes_max_(bytes_max), compile_(compile) {}

  list_result read(const state& from, const list_request& request, instant now);
  /// Selects from a source that the caller has. Null if the filter is invalid.
  model::record_set_ptr select_from(const record_list& source,
                                    const list_request& request) const;
  /// Drops idle lists.
  void expire(instant now);
  std::size_t bytes() const;

private:
  struct entry {
    std::shared_ptr<const stored_list> list; // null: it is unlistable
    modify_index checked = 0;   // the state in which it was current
    modify_index version = 0;   // of a source: see `version_of`
    bool was_migrating = false; // of a source; the journal lacks the copies
    model::list_identity source = {}; // of a selection
    std::size_t hidden = 0;           // of a selection
    instant used_at = {};
    model::zone_census zones = {}; // of a selection with `?near=_zone`
  };

  list_result read_source(const state& from, const list_request& request,
                          instant now);
  list_outcome select(entry& selection, const stored_list& source,
                      const list_request& request) const;
  entry load(const std::string& key, instant now);
  void save(const std::string& key, const entry& updated, client_id client);

  std::size_t bytes_max_;
  model::pattern_compiler compile_;
  mutable std::mutex mutex_;
  fair_cache<std::string, entry> entries_;
};

} // namespace praetor::storage
