#pragma once

// Limits the names and tags that the checks of a local service copy, over all
// of its registrations.

#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/local_state.hpp"

namespace praetor::actors {

/// The checks that the service has already get its new name and tags.
inline status check_local_copies(const model::local_state& local,
                                 const model::service_definition& definition,
                                 bool replaces_checks) {
  const auto& service = definition.service;
  auto count = definition.checks.size();
  if (auto ok = check_copied_fields(service, count); !ok || replaces_checks)
    return ok;
  const auto& id = service.id.empty() ? service.name : service.id;
  std::set<std::string> ids;
  for (const auto* check : local.checks_of(id))
    ids.insert(check->record.id);
  for (std::size_t i = 0; i < count; ++i)
    ids.erase(model::check_id_of(definition, i));
  return check_copied_fields(service, count + ids.size());
}

inline status check_local_copies(const model::local_state& local,
                                 const model::check_definition& definition) {
  auto owner = local.services.find(definition.service_id);
  auto old = local.checks.find(definition.id.empty() ? definition.name
                                                     : definition.id);
  if (owner == local.services.end() ||
      (old != local.checks.end() &&
       old->second.record.service_id == owner->first))
    return {};
  return check_copied_fields(owner->second.definition.service,
                             local.checks_of(owner->first).size() + 1);
}

} // namespace praetor::actors
