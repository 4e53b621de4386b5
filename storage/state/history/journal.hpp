#pragma once

// The journal: the newest changes of the state, in the order of the log. It
// lies beside the state, so a copy of the state has the changes that led to it.
// The oldest changes leave it first; of each key, the last versions stay longer
// than that.

#include "storage/state/history/change_log.hpp"
#include "storage/state/history/key_versions.hpp"
#include "storage/state/history/output_updates.hpp"

namespace praetor::storage {

struct journal_bounds {
  /// The size without compression: an hour with 100 changes a second of values
  /// of 100 bytes. A quarter of it is for the older versions of keys.
  std::uint64_t bytes = std::uint64_t{200} << 20;
  span age = std::chrono::hours(24 * 7);
  /// How many versions of each key stay, whatever their age.
  std::uint64_t versions = 10;
  /// Whether blocks of changes move to files. If not, the memory of the journal
  /// limits its size as well.
  bool has_disk = false;
  std::uint64_t block_weight = block_weight_default;
  friend bool operator==(const journal_bounds&,
                         const journal_bounds&) = default;
};

class journal {
public:
  /// Whether changes are remembered, and since when: all after this index are
  /// here. 0: every change since the cluster began.
  bool is_kept() const { return is_kept_; }
  modify_index begins_after() const { return begins_after_; }
  /// Whether it began at a restore, and so says nothing of the state before.
  bool begins_with_restore() const;
  /// The number of changes, without output-only updates of checks.
  std::size_t size() const { return recent_.size(); }
  /// The size without compression, and without records that the state has too.
  std::uint64_t bytes() const { return recent_.bytes() + older_.bytes(); }
  /// At most 64 MiB with the default bounds. With a disk, that holds once the
  /// blocks are stored.
  std::uint64_t memory() const;
  /// The index of the newest change, or else `begins_after`.
  modify_index last_index() const { return last_index_; }
  /// The time of the newest change, or else 1, which stands for unknown.
  wall_ns last_time() const { return last_time_; }

  const journal_bounds& bounds() const { return bounds_; }
  /// The bytes of changes beyond which the oldest ones are dropped.
  std::uint64_t capacity() const;
  void set_bounds(const journal_bounds& chosen);

  /// Begins to remember what comes after an index, and nothing before it.
  void begin(modify_index after, key_versions older = {});
  /// Notes a command that was applied before the journal began.
  void skip() { has_skipped_ = true; }
  bool has_skipped() const { return has_skipped_; }
  /// Forgets everything, and remembers no more.
  void end();
  /// Changes come in the order of their indexes.
  void append(model::change one);

  /// Removes the values of a key's versions, except for `current`, which may be
  /// null. False if the journal has no version of the key.
  bool erase_values(const std::string& key, const model::kv_entry* current);

  /// Whether a read has met a damaged block; see `read_intact`.
  bool has_unreadable() const {
    return recent_.unreadable_through() > lost_through_;
  }
  void drop_unreadable();
  /// Begins after an index, because changes up to it are lost.
  void drop_lost(modify_index index);

  /// The servers as a leader told them last.
  const model::roster& roster() const;
  /// The same; null until one was told.
  const std::shared_ptr<const model::roster>& shared_roster() const {
    return roster_;
  }
  void set_roster(model::roster now);

  /// Visits the matching changes after an index, oldest first.
  void each_after(modify_index index, const model::change_filter& filter,
                  const change_visitor& visit) const;
  /// Like `each_after`, in reverse order.
  void each_newest_first(modify_index index, const model::change_filter& filter,
                         const change_visitor& visit) const;
  /// The index of the last change before a time. 0 if the journal has none:
  /// then it covers that time only if `begins_after` is 0, too.
  modify_index index_before(wall_ns time) const;

  const change_log& recent() const { return recent_; }
  const output_updates& outputs() const { return outputs_; }
  /// The versions of keys up to `begins_after`.
  const key_versions& older() const { return older_; }

  /// The last versions of the selected keys, including the recent ones.
  key_versions last_versions(
      const std::function<bool(const std::string&)>& is_selected) const;
  /// Before any change is appended.
  void restore_older(const model::change& version);
  void restore_block(block_ptr block);
  /// Notes that a change in a restored block has replaced this version.
  void restore_superseded(const model::check& version);

  void check_invariants() const;

private:
  void trim(std::uint64_t bytes_before, std::uint64_t memory_before);
  bool is_expired(std::size_t position) const;
  void drop_recent(std::size_t count);

  journal_bounds bounds_;
  std::shared_ptr<const model::roster> roster_; // null: nobody has told one
  bool is_kept_ = false;
  bool has_skipped_ = false;
  modify_index begins_after_ = 0;
  modify_index last_index_ = 0;
  modify_index lost_through_ = 0;
  wall_ns last_time_ = 1;
  change_log recent_;
  std::uint64_t dropped_bytes_ = 0; // that `recent_` may still hold
  output_updates outputs_;
  key_versions older_;
};

/// The approximate memory of both versions of the changed record.
std::uint64_t bytes_of(const model::change& one);

} // namespace praetor::storage
