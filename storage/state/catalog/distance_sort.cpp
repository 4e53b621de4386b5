#include "storage/state/catalog/distance_sort.hpp"

#include <limits>

namespace praetor::storage {
namespace {

using places = std::vector<catalog_table::coordinate_ptr>;

const model::coordinate* in_segment(const places& all,
                                    const std::string& segment) {
  auto found = std::find_if(all.begin(), all.end(),
                            [&](auto& one) { return one->segment == segment; });
  return found == all.end() ? nullptr : &(*found)->place;
}

} // namespace

// A node with a coordinate in one segment only is a client, and can be compared
// only with nodes in that segment. Servers are in all segments.
double nearness::seconds_to(std::string_view node) const {
  PRAETOR_ASSERT(is_known());
  // The estimate between a node and itself is twice the cost of its own link.
  // That can be more than the estimate to a neighbour with a better link.
  if (model::fold(node) == from_)
    return 0;
  auto theirs = in_.coordinates_of_node(node);
  std::string segment;
  if (own_.size() == 1)
    segment = own_.front()->segment;
  if (theirs.size() == 1)
    segment = theirs.front()->segment;
  auto* a = in_segment(own_, segment);
  auto* b = in_segment(theirs, segment);
  if (!a || !b)
    return std::numeric_limits<double>::infinity();
  return model::seconds_between(*a, *b);
}

} // namespace praetor::storage
