#pragma once

// Sorts lists by distance from a node, as estimated from network coordinates.
// Nodes without coordinates come last. If the reference node has none, the list
// keeps its order.

#include "storage/state/catalog/catalog_table.hpp"

#include <algorithm>

namespace praetor::storage {

class nearness {
public:
  nearness(const catalog_table& in, std::string_view from)
      : in_(in), from_(model::fold(from)), own_(in.coordinates_of_node(from)) {}

  bool is_known() const { return !own_.empty(); }
  /// Infinite if it cannot be estimated.
  double seconds_to(std::string_view node) const;

private:
  const catalog_table& in_;
  std::string from_; // folded
  std::vector<catalog_table::coordinate_ptr> own_;
};

/// `node_of(one)` returns the name of an item's node.
template <class T, class F>
void sort_by_distance(const catalog_table& in, std::string_view from,
                      std::vector<T>& list, F node_of) {
  nearness near(in, from);
  if (!near.is_known())
    return;
  std::vector<std::pair<double, T>> ranked;
  ranked.reserve(list.size());
  for (auto& one : list) {
    auto seconds = near.seconds_to(node_of(one));
    ranked.emplace_back(seconds, std::move(one));
  }
  std::stable_sort(ranked.begin(), ranked.end(),
                   [](auto& a, auto& b) { return a.first < b.first; });
  for (std::size_t i = 0; i < ranked.size(); ++i)
    list[i] = std::move(ranked[i].second);
}

} // namespace praetor::storage
