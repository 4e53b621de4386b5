#pragma once

// Which keys or sessions end by themselves, by name and by time. Most do not,
// and take no memory here. Copying it takes a snapshot.

#include "protocol/base/result.hpp"
#include "protocol/model/records.hpp"
#include "storage/state/quota/sized_tree.hpp"

namespace praetor::storage {

class limit_table {
public:
  bool empty() const { return by_name_.empty(); }
  std::size_t size() const { return by_name_.size(); }
  /// The estimated memory, for the storage quota.
  std::uint64_t bytes() const { return 2 * by_end_.bytes(); }
  /// Null if it lasts until it is removed. Valid until this table changes.
  const model::time_limit* find(std::string_view name) const {
    return by_name_.find(name);
  }
  /// The index of the last change of a limit that is still here.
  modify_index renewed() const { return renewed_; }

  void set(const std::string& name, const model::time_limit& limit);
  /// False if there was none.
  bool erase(const std::string& name);

  /// Visits (name, limit) of the names with that prefix, in order, until the
  /// visitor returns false.
  template <class Visitor>
  void each(std::string_view prefix, Visitor&& visit) const {
    by_name_.each(prefix, visit);
  }
  /// Visits the ends from the earliest until the visitor returns false.
  template <class Visitor>
  void each_end(Visitor&& visit) const {
    by_end_.each(
        "", [&](const std::string& key, bool) { return visit(end_in(key)); });
  }
  /// The names whose time is over by then, the earliest first.
  std::vector<std::string> over_by(wall_ns upto) const;

  // -- for snapshots ---------------------------------------------------------
  template <class Visitor>
  void each_from(std::string_view from, Visitor&& visit) const {
    by_name_.each_from(from, visit);
  }
  /// `errc::corrupt` for a limit that no table can contain.
  status restore(const std::string& name, const model::time_limit& limit,
                 modify_index newest);

  void check_invariants() const;

private:
  static wall_ns end_in(std::string_view key);

  radix_tree<model::time_limit> by_name_;
  /// The end as eight bytes, the highest first, then the name.
  sized_tree<bool> by_end_;
  modify_index renewed_ = 0;
};

} // namespace praetor::storage
