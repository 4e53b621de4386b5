#include "storage/state/catalog/instance_census.hpp"

#include "storage/state/catalog/catalog_table.hpp"

namespace praetor::storage {

std::optional<modify_index>
instance_census::service_counts::first_created() const {
  if (create_indexes.size() == 0)
    return std::nullopt;
  modify_index index = 0;
  for (auto byte : create_indexes.first())
    index = index << 8U | static_cast<unsigned char>(byte);
  return index;
}

void instance_census::update(const model::service& instance,
                             const model::service* owner,
                             const model::check_list& checks,
                             count_change change) {
  const auto& name = owner ? owner->name : instance.name;
  auto& counts = services_.edit(name);
  if (owner) {
    counts.sidecars.update(instance.name, change);
  } else {
    nodes_.update(model::fold(instance.node), change);
    counts.kinds.update(instance.kind, change);
    if (instance.kind.empty())
      counts.create_indexes.update(index_key(instance.created), change);
    for (const auto& tag : instance.tags)
      counts.tags.update(tag, change);
    for (const auto& check : checks)
      counts.check_types.update(check->type, change);
  }
  if (counts.kinds.size() + counts.sidecars.size() == 0)
    services_.erase(name);
}

void instance_census::update(const model::service& instance,
                             const model::check& check, count_change change) {
  PRAETOR_ASSERT(check.service_id == instance.id);
  auto& counts = services_.edit(instance.name);
  PRAETOR_ASSERT(counts.kinds.size() > 0);
  counts.check_types.update(check.type, change);
}

void instance_census::retag(const model::service& old,
                            const model::service& next) {
  services_.edit(old.name).tags.replace(old.tags, next.tags);
}

} // namespace praetor::storage
