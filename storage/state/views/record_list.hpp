#pragma once

// The only implementation of `record_set`. Copying it takes a snapshot.

#include "protocol/model/record_set.hpp"
#include "storage/state/radix_tree.hpp"

#include <deque>

namespace praetor::storage {

/// A record's own fields and its leaf in a list.
inline constexpr std::size_t listed_record_overhead = 512;

class record_list : public model::record_set {
public:
  std::size_t size() const override { return records_.size(); }
  void each(const visitor& visit) const override;
  void each_change_since(const model::record_set* earlier,
                         const change_visitor& visit) const override;

  const radix_tree<model::listed_record_ptr>& records() const {
    return records_;
  }
  /// Ignores a record that equals the present one.
  void put(const model::listed_record_ptr& record);
  void erase(const std::string& key);

  /// Its memory on a server, where the state owns the values.
  std::size_t cost() const {
    return encoded_size + (size() * listed_record_overhead);
  }
  /// The cost of the records that were added or removed between two versions.
  std::size_t distance_to(const record_list& other) const {
    return std::max(churn_, other.churn_) - std::min(churn_, other.churn_);
  }

private:
  void subtract(const model::listed_record& record);

  radix_tree<model::listed_record_ptr> records_;
  std::size_t churn_ = 0;
};

inline const record_list& as_list(const model::record_set& set) {
  return static_cast<const record_list&>(set);
}

/// The recent versions of one list. Any thread may use it.
class list_history {
public:
  static constexpr std::size_t versions_max = 1024;

  /// Drops the versions whose changes cost more than the list itself.
  void add(const record_list& version);
  /// A version with the same records, if there is one.
  std::optional<record_list> find(const model::list_identity& wanted) const;
  /// The last version up to an index. This server may not have seen the version
  /// at exactly that index.
  std::optional<record_list> find_at(modify_index index) const;
  /// The memory that only the earlier versions hold.
  std::size_t cost() const;

private:
  mutable std::mutex mutex_;
  std::deque<record_list> versions_; // the oldest first
};

} // namespace praetor::storage
