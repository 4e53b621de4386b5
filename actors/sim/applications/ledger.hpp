#pragma once

// What the servers had committed at each time. It copies plain records from the
// log's state, and uses none of the product's queries or authorizers. The log
// also decides whether an order of the operator without a response took effect.

#include "actors/sim/applications/lookup.hpp"
#include "storage/state/store.hpp"

#include <algorithm>

namespace praetor::actors::sim::apps {

/// The successive values of something, numbered from 0.
template <class Value>
class revisions {
public:
  std::size_t size() const { return values_.size(); }
  const Value& operator[](std::size_t number) const { return values_[number]; }
  const Value& latest() const { return values_.back(); }
  /// The revision that was current just before that time.
  std::size_t at(instant time) const {
    return std::ranges::lower_bound(ends_, time) - ends_.begin();
  }
  /// When a revision other than the latest was replaced.
  instant end_of(std::size_t number) const { return ends_[number]; }
  /// False if the value is unchanged.
  bool append(instant now, Value value) {
    if (value == latest())
      return false;
    ends_.push_back(now);
    values_.push_back(std::move(value));
    return true;
  }

private:
  std::vector<Value> values_ = {Value()};
  std::vector<instant> ends_;
};

/// What the operator controls, by key, by the name or accessor of an ACL
/// record, and as "floor" and "zones".
using stored_settings = std::map<std::string, std::string>;

/// The setting of an ACL record: the services and other records that this text
/// names after a quotation mark.
std::string names_in(std::string_view text);

class ledger {
public:
  revisions<stored_data> data;
  revisions<token_rights> rights;
  revisions<stored_settings> settings;
  std::size_t restores = 0;    // also counts the losses of all servers
  modify_index lost_index = 0; // the highest one of servers that were lost
  std::uint64_t stored_bytes = 0;

  /// Call this for each entry. Returns whether `data` has a new revision.
  bool record(instant now, const storage::state& state);
  /// For how long a server that has applied this index has lacked an entry.
  span lag_of(modify_index applied, instant now) const;
  instant last_commit_time() const {
    return commit_times_.empty() ? instant{} : commit_times_.back();
  }
  /// Whether an entry with that index has written what the endpoint reads. Once
  /// the first log is lost, its entries do not count.
  bool was_written_at(modify_index index, endpoint kind) const;

private:
  std::vector<instant> commit_times_; // the first is that of index 1
  std::set<modify_index> key_writes_;
  std::set<modify_index> catalog_writes_;
  modify_index restored_ = 0;
  modify_index acl_changed_ = 0;
  stored_settings acl_settings_;
};

} // namespace praetor::actors::sim::apps
