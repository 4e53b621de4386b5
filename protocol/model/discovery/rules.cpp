#include "protocol/model/discovery/rules.hpp"

#include "protocol/model/discovery/floor.hpp"

#include <algorithm>

namespace praetor::model {

std::string_view locality_mode(const config_entry* entry) {
  if (entry == nullptr)
    return {};
  if (const auto* resolver = std::get_if<service_resolver>(&entry->body))
    return or_empty(resolver->by_locality).mode;
  if (const auto* defaults = std::get_if<proxy_defaults>(&entry->body))
    return or_empty(defaults->by_locality).mode;
  return {};
}

int floor_percent(const config_entry* entry) {
  if (entry != nullptr)
    if (const auto* defaults = std::get_if<service_defaults>(&entry->body))
      return std::clamp(defaults->min_healthy_percent, 0, floor_percent_max);
  return 0;
}

} // namespace praetor::model
