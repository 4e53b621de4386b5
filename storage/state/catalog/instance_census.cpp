#include "storage/state/catalog/instance_census.hpp"

namespace praetor::storage {
namespace {

constexpr unsigned census_digit_bits = 3;

// A change copies a node with all its references to children. With whole bytes
// as digits, consecutive indexes would give each node 256 of them.
std::string octal_index_key(modify_index index) {
  constexpr std::size_t digit_count = 22;
  std::string digits(digit_count, '\0');
  for (auto digit = digits.rbegin(); index > 0;
       ++digit, index >>= census_digit_bits)
    *digit = static_cast<char>(index % (1U << census_digit_bits));
  return digits;
}

void reset_tag_order(auto& counts) {
  counts.tag_order = counts.tags.size() > 0
                         ? std::make_shared<instance_census::ordered_tags>()
                         : nullptr;
}

} // namespace

std::optional<modify_index>
instance_census::service_counts::first_created() const {
  if (create_indexes.size() == 0)
    return std::nullopt;
  modify_index index = 0;
  for (auto digit : create_indexes.first())
    index = index << census_digit_bits | static_cast<unsigned char>(digit);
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
    update_sidecar(instance, change);
  } else {
    nodes_.update(model::fold(instance.node), change);
    counts.kinds.update(instance.kind, change);
    if (instance.kind.empty())
      counts.create_indexes.update(octal_index_key(instance.created), change);
    for (const auto& tag : instance.tags)
      counts.tags.update(tag, change);
    reset_tag_order(counts);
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

void instance_census::update_sidecar(const model::service& sidecar,
                                     count_change change) {
  auto& counts = sidecars_.edit(sidecar.name);
  PRAETOR_ASSERT(counts.instances > 0 || change == count_change::add);
  for (const auto& tag : sidecar.tags)
    counts.tags.update(tag, change);
  reset_tag_order(counts);
  if (change == count_change::add)
    ++counts.instances;
  else if (--counts.instances == 0)
    sidecars_.erase(sidecar.name);
}

void instance_census::retag(const model::service& old,
                            const model::service& next,
                            const model::service* owner) {
  auto replace = [&](auto& counts) {
    counts.tags.replace(old.tags, next.tags);
    reset_tag_order(counts);
  };
  if (owner)
    replace(sidecars_.edit(old.name));
  else
    replace(services_.edit(old.name));
}

std::map<std::string, instance_census::name_totals>
instance_census::totals() const {
  std::map<std::string, name_totals> by_name;
  services_.each("", [&](const auto& name, const service_counts& counts) {
    auto& sum = by_name[name];
    sum.tags = counts.tags.size();
    sum.tag_order = counts.tag_order.get();
    counts.kinds.each([&](auto&, auto count) { sum.instances += count; });
    return true;
  });
  sidecars_.each("", [&](const auto& name, const sidecar_counts& counts) {
    const auto* namesakes = services_.find(name);
    auto& sum = by_name[name];
    sum.instances += counts.instances;
    sum.tags += counts.tags.size();
    sum.tag_order = namesakes == nullptr ? counts.tag_order.get() : nullptr;
    if (namesakes != nullptr)
      counts.tags.each([&](const auto& tag, auto) {
        sum.tags -= namesakes->tags.count(tag) > 0 ? 1 : 0;
      });
    return true;
  });
  return by_name;
}

} // namespace praetor::storage
