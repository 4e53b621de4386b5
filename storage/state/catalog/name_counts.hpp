#pragma once

// A multiset of names, whose copies share their memory.

#include "storage/state/radix_tree.hpp"

namespace praetor::storage {

enum class count_change : std::uint8_t { add, remove };

class name_counts {
public:
  void update(std::string_view name, count_change change) {
    auto old = count(name);
    PRAETOR_ASSERT(old > 0 || change == count_change::add);
    if (auto next = change == count_change::add ? old + 1 : old - 1; next > 0)
      counts_.put(name, next);
    else
      counts_.erase(name);
  }

  /// Removes the names in `old` and adds those in `next`.
  void replace(const std::vector<std::string>& old,
               const std::vector<std::string>& next) {
    for (std::size_t i = 0; i < std::max(old.size(), next.size()); ++i) {
      if (i < old.size() && i < next.size() && old[i] == next[i])
        continue;
      if (i < next.size())
        update(next[i], count_change::add);
      if (i < old.size())
        update(old[i], count_change::remove);
    }
  }

  std::size_t count(std::string_view name) const {
    const auto* found = counts_.find(name);
    return found ? *found : 0;
  }

  /// The number of different names.
  std::size_t size() const { return counts_.size(); }

  /// The smallest name, or "" if there is none.
  std::string first() const {
    std::string found;
    counts_.each("", [&](const std::string& name, std::size_t) {
      found = name;
      return false;
    });
    return found;
  }

  /// Visits (name, count) in byte order.
  template <class Visitor>
  void each(Visitor&& visit) const {
    counts_.each("", [&](const std::string& name, std::size_t uses) {
      visit(name, uses);
      return true;
    });
  }

private:
  radix_tree<std::size_t> counts_;
};

} // namespace praetor::storage
