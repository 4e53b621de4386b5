#pragma once

// One shard of the key/value store as a value: keys, the tombstones of deleted
// ones, and the keys that each session has locked. Copying it takes a snapshot.
// Every operation is applied at a Raft index and reports what it has changed.

#include "protocol/model/command.hpp"
#include "protocol/model/query.hpp"
#include "storage/state/limit_table.hpp"

namespace praetor::storage {

class kv_table {
public:
  using entry_ptr = std::shared_ptr<const model::kv_entry>;

  /// Null if there is no such key.
  entry_ptr get(std::string_view key) const;

  /// Visits the entries with that prefix in byte order.
  template <class Visitor>
  void each(std::string_view prefix, Visitor&& visit) const {
    entries_.each(prefix, [&](const std::string&, const entry_ptr& entry) {
      return visit(entry);
    });
  }

  /// Visits the keys with that prefix as `radix_tree::each_folded` does;
  /// without a separator each of them.
  template <class Visitor>
  void each_key(std::string_view prefix, std::string_view separator,
                Visitor&& visit) const {
    if (!separator.empty())
      return entries_.each_folded(prefix, separator, visit);
    entries_.each(prefix, [&](auto& key, auto&) { return visit(key); });
  }

  /// The index of the newest tombstone with that prefix, or 0.
  modify_index newest_tombstone(std::string_view prefix) const {
    return tombstones_.stamps(prefix).highest;
  }
  /// The same of the entries.
  modify_index newest_entry(std::string_view prefix) const {
    return entries_.stamps(prefix).highest;
  }

  /// The index of the last change of any key of this shard.
  modify_index last_changed() const { return last_changed_; }
  const auto& entries() const { return entries_; }
  std::size_t size() const { return entries_.size(); }
  /// The estimated memory, for the storage quota.
  std::uint64_t bytes() const {
    return entry_bytes_ + tombstone_bytes_ + limits_.bytes() +
           owners_.excess_bytes();
  }
  const owner_table& owners() const { return owners_; }
  std::uint64_t tombstone_bytes() const { return tombstone_bytes_; }
  std::size_t tombstones() const { return tombstones_.size(); }

  /// Applies a write; false if its condition did not hold. `session_lives` says
  /// whether the session of a lock exists at this index; if it does not,
  /// locking fails with an error.
  result<bool> apply(modify_index at, const model::kv_operation& operation,
                     bool session_lives, model::change_set& changes);

  /// Releases or removes the keys that the session has locked, and returns
  /// them.
  std::vector<std::string> end_session(modify_index at,
                                       const model::session& session,
                                       model::change_set& changes);

  /// The index of the oldest tombstone; the highest number if there is none.
  modify_index oldest_tombstone() const {
    return tombstones_.stamps("").lowest;
  }
  /// Visits the keys of the tombstones up to that index, until the visitor
  /// returns false.
  template <class Visitor>
  void each_tombstone_upto(modify_index upto, Visitor&& visit) const {
    tombstones_.each_upto(upto, visit);
  }
  void reap_tombstones(modify_index upto);

  /// The keys that end by themselves.
  const limit_table& limits() const { return limits_; }
  /// Removes the keys whose time was over by then.
  void end_overdue(modify_index at, wall_ns upto, model::change_set& changes);

  // -- for snapshots ---------------------------------------------------------
  /// Visits (key, entry) or (key, index), starting with the first key that is
  /// not before `from`, until the visitor returns false.
  template <class Visitor>
  void each_from(std::string_view from, Visitor&& visit) const {
    entries_.each_from(from, visit);
  }
  template <class Visitor>
  void each_tombstone_from(std::string_view from, Visitor&& visit) const {
    tombstones_.each_from(from, visit);
  }
  /// Fill an empty table: first the index of its last change, then the records.
  /// `errc::corrupt` for a record that no table can contain.
  void restore_last_changed(modify_index at);
  status restore(model::kv_entry entry);
  status restore_tombstone(const std::string& key, modify_index at);
  /// Of a key that is here.
  status restore_limit(const std::string& key, const model::time_limit& limit,
                       modify_index newest);

  // -- for copying Consul's keys; nothing is reported as a change -------------
  void raise_last_changed(modify_index at);
  /// Leaves no tombstone.
  void erase(const std::string& key);
  status replace_tombstone(const std::string& key, modify_index at);
  void clear_limits() { limits_ = {}; }

  void check_invariants() const;

private:
  result<bool> carry_out(modify_index at, const model::kv_operation& operation,
                         bool session_lives, model::change_set& changes);
  void limit(modify_index at, const model::kv_operation& operation);
  bool renew(modify_index at, const model::kv_operation& operation);
  void put(modify_index at, model::kv_entry&& entry,
           model::change_set& changes);
  void remove(modify_index at, const entry_ptr& entry,
              model::change_set& changes);
  /// Everything that a removal changes, except for `entries_`.
  void record_removal(modify_index at, const entry_ptr& entry,
                      model::change_set& changes);
  bool set(modify_index at, const model::kv_operation& operation,
           model::change_set& changes);
  bool lock(modify_index at, const model::kv_operation& operation,
            model::change_set& changes);
  bool unlock(modify_index at, const model::kv_operation& operation,
              model::change_set& changes);
  void remove_tree(modify_index at, const std::string& prefix,
                   model::change_set& changes);

  void count_bytes(std::string_view key, std::uint64_t before,
                   std::uint64_t after);

  struct last_change {
    modify_index operator()(const entry_ptr& of) const { return of->modified; }
    modify_index operator()(modify_index tombstone) const { return tombstone; }
  };

  radix_tree<entry_ptr, highest_stamp<last_change>> entries_;
  radix_tree<modify_index, stamp_range<last_change>> tombstones_;
  radix_tree<bool> held_; // "session\0key"
  limit_table limits_;
  owner_table owners_;
  modify_index last_changed_ = 0;
  std::uint64_t entry_bytes_ = 0;
  std::uint64_t tombstone_bytes_ = 0;
};

} // namespace praetor::storage
