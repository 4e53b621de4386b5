#include "http/xds/zones.hpp"

#include "http/json/members.hpp"

#include <algorithm>

namespace praetor::http::xds {

void read_discovery_rules(const boost::json::value& json,
                          model::service_entry& entry) {
  entry.is_held = truth_of(json, "HeldByFloor");
  if (const auto& zone = member_of(json, "Locality"); zone.is_object())
    entry.location = std::make_shared<model::locality>(
        model::locality{text_of(zone, "Region"), text_of(zone, "Zone")});
}

model::zone_counts counts_of(const instance& endpoint) {
  const bool is_up =
      endpoint.is_healthy && !endpoint.is_unproven && !endpoint.needs_floor;
  return {.registered = 1, .passing = is_up ? 1 : 0};
}

zone_priorities::zone_priorities(const std::vector<const instances*>& targets,
                                 const model::locality& caller) {
  for (const auto* target : targets) {
    if (std::ranges::all_of(*target, &model::locality::empty,
                            &instance::location)) {
      lists_.push_back(target);
      continue;
    }
    model::zone_census census;
    for (const auto& endpoint : *target)
      census.add(endpoint.location, counts_of(endpoint));
    auto reach = census.reach(caller);
    std::map<std::uint8_t, instances> by_priority;
    for (const auto& endpoint : *target)
      by_priority[priority_of(proximity_of(endpoint.location, caller), reach)]
          .push_back(endpoint);
    for (auto& [priority, part] : by_priority) {
      std::ranges::stable_sort(part, {}, &instance::location);
      lists_.push_back(&parts_.emplace_front(std::move(part)));
    }
  }
}

std::vector<std::string>
encoded_zones::priorities(const model::locality& caller) const {
  auto reach = census.reach(caller);
  // Priorities must have no gaps, and a cluster without endpoints has one.
  std::map<std::uint8_t, std::string> by_priority{{0, ""}};
  for (const auto& [zone, encoded] : endpoints)
    by_priority[priority_of(proximity_of(zone, caller), reach)] += encoded;
  std::vector<std::string> parts;
  parts.reserve(by_priority.size());
  for (auto& [priority, part] : by_priority)
    parts.push_back(std::move(part));
  return parts;
}

} // namespace praetor::http::xds
