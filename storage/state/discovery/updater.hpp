#pragma once

// Updates the floors after a command, and advances the indexes of the services
// whose answers have changed with a floor or with PrioritizeByLocality.

#include "storage/state/store.hpp"

namespace praetor::storage {

class discovery_updater {
public:
  explicit discovery_updater(const state& before);
  void update(state& after, modify_index at, const catalog_edits& edits,
              model::change_set& changes) const;

private:
  std::shared_ptr<const mesh_table> mesh_;
  bool has_floors_;
  modify_index restored_;
};

void expire_floors(state& on, modify_index at,
                   const model::floor_expire& command,
                   model::change_set& changes);
void shrink_floor(state& on, modify_index at,
                  const model::floor_shrink& command,
                  model::change_set& changes);

} // namespace praetor::storage
