#include "storage/state/catalog/instance_census.hpp"

namespace praetor::storage {
namespace {

std::string sortable_create_index(modify_index index) {
  std::string bytes(sizeof index, '\0');
  for (auto byte = bytes.rbegin(); index > 0; ++byte, index >>= 8U)
    *byte = static_cast<char>(index);
  return bytes;
}

} // namespace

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
  const auto* old = services_.find(name);
  PRAETOR_ASSERT(old || change == count_change::add);
  auto counts = old ? *old : service_counts();
  // Without this second reference, unshared counts change in place.
  services_.put(name, {});
  if (owner) {
    counts.sidecars.update(instance.name, change);
  } else {
    nodes_.update(model::fold(instance.node), change);
    counts.kinds.update(instance.kind, change);
    if (instance.kind.empty())
      counts.create_indexes.update(sortable_create_index(instance.created),
                                   change);
    for (const auto& tag : instance.tags)
      counts.tags.update(tag, change);
    for (const auto& check : checks)
      counts.check_types.update(check->type, change);
  }
  if (counts.kinds.size() + counts.sidecars.size() > 0)
    services_.put(name, std::move(counts));
  else
    services_.erase(name);
}

void instance_census::update(const model::service& instance,
                             const model::check& check, count_change change) {
  PRAETOR_ASSERT(check.service_id == instance.id);
  const auto* old = services_.find(instance.name);
  PRAETOR_ASSERT(old);
  auto counts = *old;
  counts.check_types.update(check.type, change);
  services_.put(instance.name, std::move(counts));
}

} // namespace praetor::storage
