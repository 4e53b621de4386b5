#pragma once

// `?filter=` over the agent's own services and checks, of those that `who`
// may see; null: of all.

#include "http/pattern.hpp"
#include "protocol/model/filter/filter.hpp"
#include "protocol/model/local_state.hpp"
#include "protocol/model/acl/permitted.hpp"

namespace praetor::actors {

/// Those of a service go by its name, all others by the node's.
inline bool may_see_own(const model::authorizer& who, const model::check& one) {
  return one.service_name.empty()
             ? who.allows(model::resource::node, one.node, model::access::read)
             : who.allows(model::resource::service, one.service_name,
                          model::access::read);
}

inline result<std::vector<const model::service*>>
filtered_services(const model::local_state& local, const std::string& filter,
                  const model::rights& who = {}) {
  auto parsed = model::parse_filter(filter, model::record_kind::node_service,
                                    http::compile_pattern);
  if (!parsed)
    return parsed.failure();
  std::vector<const model::service*> kept;
  for (auto& [id, one] : local.services)
    if (model::matches(*parsed, one.definition.service) &&
        (!who || who->allows(model::resource::service,
                             one.definition.service.name, model::access::read)))
      kept.push_back(&one.definition.service);
  return kept;
}

inline result<std::vector<const model::check*>>
filtered_checks(const model::local_state& local, const std::string& filter,
                const model::rights& who = {}) {
  auto parsed = model::parse_filter(filter, model::record_kind::check,
                                    http::compile_pattern);
  if (!parsed)
    return parsed.failure();
  std::vector<const model::check*> kept;
  for (auto& [id, one] : local.checks)
    if (model::matches(*parsed, one.record) &&
        (!who || may_see_own(*who, one.record)))
      kept.push_back(&one.record);
  return kept;
}

} // namespace praetor::actors
