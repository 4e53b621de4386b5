#include "storage/state/catalog/agent_catalog.hpp"

#include "protocol/model/local_tags.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// The tags of a service with EnableTagOverride: the catalog decides, except for
// those that follow a check.
std::vector<std::string> overridden_tags(const model::local_service& local,
                                         const model::service& known,
                                         const catalog_table& catalog) {
  auto tags = known.tags;
  const auto& own = local.definition.service.tags;
  // A tag check may have been removed while the agent was stopped or cut off.
  auto checks = catalog.checks_of_instance(known);
  if (auto inherited = catalog.owner_of(known))
    std::ranges::copy(catalog.checks_of_instance(*inherited),
                      std::back_inserter(checks));
  for (const auto& check : checks)
    std::erase_if(tags, [&](const auto& tag) {
      return model::has_added_tag(*check, tag) &&
             std::ranges::find(own, tag) == own.end();
    });
  return model::with_check_tags(std::move(tags), local.check_tags);
}

} // namespace

agent::repairs repairs_of(const model::local_state& local,
                          const model::node& self,
                          const catalog_table& catalog) {
  PRAETOR_ASSERT(self.name == local.node);
  agent::repairs found;
  auto& node = local.node;
  auto known_node = catalog.node(node);
  found.node = !known_node || !is_same(self, *known_node);
  for (auto& [id, one] : local.services) {
    auto& own = one.definition.service;
    auto known = catalog.service(node, id);
    if (known && !agent::is_same_endpoint(own, *known))
      found.moved_services.push_back(id);
    if (known && own.enable_tag_override && known->tags != own.tags) {
      auto shown = own;
      shown.tags = found.tags[id] = overridden_tags(one, *known, catalog);
      if (is_same(std::move(shown), *known))
        continue;
    }
    if (!known || !is_same(own, *known))
      found.services.push_back(id);
  }
  for (auto& [id, one] : local.checks) {
    auto known = catalog.check(node, id);
    if (known && known->service_id.empty() &&
        known->status != model::check_status::passing)
      found.failing_node_checks.push_back(id);
    if (known && is_same(one.record, *known))
      continue;
    if (known && known->service_id != one.record.service_id &&
        id != alive_check)
      found.moved_checks.push_back(id);
    auto shown = one.record;
    if (known)
      shown.output = known->output;
    bool is_output = known && is_same(std::move(shown), *known);
    (is_output ? found.outputs : found.checks).push_back(id);
  }
  // The leader keeps these two of each member.
  for (auto& one : catalog.services_of_node(node))
    if (one->id != server_service && !local.services.contains(one->id))
      found.unknown_services.push_back(one->id);
  for (auto& one : catalog.checks_of_node(node))
    if (one->id != alive_check && !local.checks.contains(one->id))
      found.unknown_checks.push_back(one->id);
  return found;
}

} // namespace praetor::storage
