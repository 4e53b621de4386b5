#pragma once

// The last versions of each key among the changes that the journal has dropped.
// They are stored encoded. Copies share their memory.

#include "protocol/model/change.hpp"
#include "storage/state/radix_tree.hpp"

#include <functional>
#include <optional>

namespace praetor::storage {

class key_versions {
public:
  /// The memory that the versions would take if they were decoded.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t memory() const { return memory_; }

  /// Adds changes of one key, oldest first, and retains `count_max` of its
  /// versions.
  void add(std::span<const model::change* const> changes,
           std::uint64_t count_max);
  /// Drops the oldest version of all keys.
  void drop_oldest();

  /// Oldest first. Only a deletion has `before`, with nothing but the key.
  std::vector<model::change> find(const std::string& key) const;
  /// The first key that is not less than `from`.
  std::optional<std::string> first_key_from(std::string_view from) const;

  /// Visits each key with an object that is replaced whenever the key's
  /// versions change.
  void each_key(const std::function<void(const std::string&,
                                         const std::shared_ptr<const void>&)>&
                    visit) const;

  void check_invariants(modify_index index_max) const;

private:
  struct list;

  void replace(const std::string& key, const list* previous, list next);

  radix_tree<std::shared_ptr<const list>> by_key_;
  radix_tree<bool> by_oldest_index_;
  std::uint64_t bytes_ = 0;
  std::uint64_t memory_ = 0;
};

} // namespace praetor::storage
