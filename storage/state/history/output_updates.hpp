#pragma once

// Updates of checks that changed only the output. They have their own budget,
// so that they never evict other changes. The budget drops an update only after
// a later change of the same check has superseded it. A subscriber that lags
// may therefore skip outputs, but always ends up with the current one.

#include "protocol/model/change.hpp"
#include "storage/state/radix_tree.hpp"

namespace praetor::storage {

class output_updates {
public:
  /// The memory of the superseded updates.
  std::uint64_t memory() const { return superseded_bytes_; }

  void add(model::change update);
  /// Notes that this version of a check was replaced or deleted.
  void supersede(const model::check& previous, std::uint64_t memory_max);
  bool is_superseded(const model::change& update) const;
  void drop_through(modify_index index);

  /// The matching updates after an index, oldest first.
  std::vector<const model::change*>
  find_after(modify_index index, const model::change_filter& filter) const;
  /// Null if there is none.
  const model::change* oldest() const;

private:
  void erase(const std::string& key);

  radix_tree<std::shared_ptr<const model::change>> updates_; // by index
  radix_tree<std::uint64_t> superseded_; // the same keys, with their memory
  std::uint64_t superseded_bytes_ = 0;
};

} // namespace praetor::storage
