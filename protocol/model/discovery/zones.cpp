#include "protocol/model/discovery/zones.hpp"

#include "protocol/model/stored_types.hpp"

#include <algorithm>

namespace praetor::model {

proximity proximity_of(const locality& target, const locality& caller) {
  if (target.region != caller.region)
    return proximity::anywhere;
  if (!caller.zone.empty() && target.zone == caller.zone)
    return proximity::zone;
  return caller.region.empty() ? proximity::anywhere : proximity::region;
}

locality locality_of(const node& host) {
  if (host.later_json.empty())
    return {};
  return host.later_json.decode().locality.value_or(locality());
}

locality locality_of(const service& instance, const locality& host) {
  if (instance.later_json.empty())
    return host;
  auto own = instance.later_json.decode().locality;
  return own && !own->empty() ? *own : host;
}

const locality& locality_of(const service_entry& entry) {
  static const locality unknown;
  return entry.location ? *entry.location : unknown;
}

std::uint8_t priority_of(proximity distance, proximity reach) {
  return static_cast<std::uint8_t>(
      std::max(static_cast<int>(distance) - static_cast<int>(reach), 0));
}

zone_counts counts_of(const service_entry& entry) {
  const std::string_view worst = worst_status(entry.checks);
  return {1, worst == check_status::passing ? 1 : 0,
          worst == check_status::warning ? 1 : 0};
}

void zone_census::add(const locality& zone, const zone_counts& counts) {
  auto& sum = zones_[zone];
  sum.registered += counts.registered;
  sum.passing += counts.passing;
  sum.warning += counts.warning;
  if (sum.registered == 0)
    zones_.erase(zone);
}

void zone_census::remove(const locality& zone, const zone_counts& counts) {
  add(zone, {-counts.registered, -counts.passing, -counts.warning});
}

proximity zone_census::reach(const locality& caller, bool only_passing) const {
  // Failed instances may have been deregistered, so a scope is also compared
  // with the average zone outside it.
  constexpr std::int64_t imbalance_max = 3;
  struct totals {
    std::int64_t registered = 0;
    std::int64_t healthy = 0;
    std::int64_t zones = 0; // with a healthy instance
  };
  for (auto scope : {proximity::zone, proximity::region}) {
    totals nearer;
    totals added;
    totals farther;
    for (const auto& [zone, counts] : zones_) {
      auto distance = proximity_of(zone, caller);
      auto& inside = distance == scope ? added : nearer;
      auto& sum = distance > scope ? farther : inside;
      auto healthy = counts.passing + (only_passing ? 0 : counts.warning);
      sum.registered += counts.registered;
      sum.healthy += healthy;
      sum.zones += healthy > 0 ? 1 : 0;
    }
    auto healthy = nearer.healthy + added.healthy;
    if (2 * added.healthy > added.registered &&
        2 * healthy > nearer.registered &&
        imbalance_max * healthy * farther.zones >= farther.healthy)
      return scope;
  }
  return proximity::anywhere;
}

} // namespace praetor::model
