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

void subset_censuses::update(const service_entry& entry, bool is_added) {
  auto count_in = [&](zone_census& census) {
    if (is_added)
      census.add(entry);
    else
      census.remove(entry);
  };
  count_in(all_);
  for (auto& [key, subset] : subsets_) {
    ++subset.unused_changes;
    if (subset.contains(entry))
      count_in(subset.census);
  }
  std::erase_if(subsets_, [](const auto& keyed) {
    return keyed.second.unused_changes > unused_changes_max;
  });
}

std::optional<proximity>
subset_censuses::reach(const std::vector<service_entry>& entries,
                       const instance_subset& subset, const locality& caller,
                       bool only_passing) {
  // The censuses then need less memory than the instances.
  constexpr std::size_t entries_per_subset = 16;
  if (subset.key.empty())
    return all_.reach(caller, only_passing);
  auto found = subsets_.find(subset.key);
  if (found == subsets_.end()) {
    if (subsets_.size() >=
        std::min(subsets_max, entries.size() / entries_per_subset))
      return std::nullopt;
    found =
        subsets_.emplace(subset.key, counted_subset{subset.contains, {}}).first;
    for (const auto& entry : entries)
      if (subset.contains(entry))
        found->second.census.add(entry);
  }
  found->second.unused_changes = 0;
  return found->second.census.reach(caller, only_passing);
}

} // namespace praetor::model
