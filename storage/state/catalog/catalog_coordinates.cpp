// The network coordinates of the catalogue's nodes. They are removed with their
// nodes.

#include "storage/state/catalog/catalog_table.hpp"

namespace praetor::storage {

using model::fold;

namespace {

std::string key_of(const model::node_coordinate& one) {
  return record_key({fold(one.node), fold(one.segment)});
}

} // namespace

std::vector<catalog_table::coordinate_ptr> catalog_table::coordinates() const {
  return coordinates_.values("");
}

std::vector<catalog_table::coordinate_ptr>
catalog_table::coordinates_of_node(std::string_view node) const {
  return coordinates_.values(joined({fold(node)}));
}

void catalog_table::apply(modify_index at,
                          const model::coordinate_update& command,
                          model::change_set& changes) {
  bool changed = false;
  for (auto& one : command.updates) {
    if (!nodes_.find(fold(one.node)))
      continue;
    coordinates_.put(key_of(one),
                     std::make_shared<const model::node_coordinate>(one));
    changes.topics.push_back(model::topic::node_coordinates(fold(one.node)));
    changed = true;
  }
  if (!changed)
    return;
  PRAETOR_ASSERT(at >= indexes_.coordinates);
  indexes_.coordinates = at;
  changes.topics.push_back(model::topic::coordinates);
}

bool catalog_table::remove_coordinates(const std::string& folded_node) {
  auto gone = coordinates_of_node(folded_node);
  for (auto& one : gone)
    coordinates_.erase(key_of(*one));
  return !gone.empty();
}

status catalog_table::restore(model::node_coordinate record) {
  PRAETOR_ASSERT(model::is_valid(record.place));
  if (indexes_.coordinates == 0)
    return fail(errc::corrupt,
                "coordinate of \"" + record.node +
                    "\" exists, but the coordinate table has no index");
  if (!nodes_.find(fold(record.node)))
    return fail(errc::corrupt, "coordinate of \"" + record.node +
                                   "\" refers to a missing node");
  auto key = key_of(record);
  auto shared =
      std::make_shared<const model::node_coordinate>(std::move(record));
  if (!coordinates_.put(key, shared))
    return fail(errc::corrupt,
                "coordinate of \"" + shared->node + "\" occurs twice");
  return {};
}

} // namespace praetor::storage
