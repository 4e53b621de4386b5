#include "protocol/gossip/federation_plan.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>

namespace praetor::gossip {
namespace {

template <class Value>
Value value_under(const std::optional<std::map<std::string, Value>>& map,
                  const char* key) {
  return map && map->contains(key) ? map->at(key) : Value();
}

std::string dialed_address(const model::service_entry& gateway,
                           bool is_remote) {
  const auto& service = *gateway.service;
  model::service_address chosen{.address = service.address,
                                .port = service.port};
  auto wan = value_under(service.tagged_addresses, "wan");
  if (is_remote && !wan.address.empty())
    chosen.address = wan.address;
  if (is_remote && wan.port != 0)
    chosen.port = wan.port;
  if (is_remote && chosen.address.empty())
    chosen.address = value_under(gateway.node->tagged_addresses, "wan");
  if (chosen.address.empty())
    chosen.address = gateway.node->address;
  return to_text(endpoint{.host = chosen.address,
                          .port = static_cast<std::uint16_t>(chosen.port)});
}

bool is_failing_gateway(const model::service_entry& gateway) {
  return std::ranges::any_of(gateway.checks, [](const auto& check) {
    return check->status == model::check_status::critical;
  });
}

// Failing gateways come last rather than never: their status may be outdated.
std::vector<std::string>
ordered_gateways(const model::entry_list& local,
                 const model::entry_list& remote,
                 const std::vector<std::string>& configured) {
  std::vector<std::string> addresses;
  auto add = [&](const std::string& address) {
    if (std::ranges::count(addresses, address) == 0)
      addresses.push_back(address);
  };
  for (const bool is_failing : {false, true}) {
    for (const auto* gateways : {&local, &remote})
      for (const auto& gateway : *gateways)
        if (value_under(gateway.service->meta, model::wan_federation_meta) ==
                "1" &&
            is_failing_gateway(gateway) == is_failing)
          add(dialed_address(gateway, gateways == &remote));
    std::ranges::for_each(configured, add);
  }
  return addresses;
}

} // namespace

std::map<std::string, std::vector<std::string>>
plan_gateway_routes(const federation_settings& settings,
                    const model::entry_list& local_gateways,
                    const model::federation_state_list& states) {
  PRAETOR_ASSERT(!settings.datacenter.empty());
  PRAETOR_ASSERT(!settings.primary.empty());
  std::map<std::string, std::vector<std::string>> routes;
  routes[settings.primary] = settings.primary_gateways;
  for (const auto& state : states)
    if (state.datacenter == settings.primary)
      routes[state.datacenter] = ordered_gateways(
          local_gateways, state.gateways, settings.primary_gateways);
    else if (!state.gateways.empty())
      routes[state.datacenter] = ordered_gateways(local_gateways, {}, {});
  std::erase_if(routes, [&](const auto& route) {
    return route.first == settings.datacenter || route.second.empty();
  });
  return routes;
}

std::set<member_status>
statuses_in(const std::map<std::string, member>& members,
            std::string_view datacenter) {
  std::set<member_status> statuses;
  for (const auto& [name, server] : members)
    if (name.ends_with(datacenter) && tag_of(server.tags, "dc") == datacenter)
      statuses.insert(server.status);
  return statuses;
}

bool federation_pruner::prune(model::federation_state_list& states,
                              const std::map<std::string, member>& members,
                              instant now) {
  auto earlier = std::exchange(absent_since_, {});
  auto has_left = [&](const model::federation_state& state) {
    auto statuses = statuses_in(members, state.datacenter);
    if (!statuses.empty())
      return statuses == std::set{member_status::left};
    auto since = earlier.try_emplace(state.datacenter, now).first->second;
    PRAETOR_ASSERT(since <= now);
    absent_since_[state.datacenter] = since;
    return now - since >= federation_absence_max;
  };
  return std::erase_if(states, has_left) > 0;
}

} // namespace praetor::gossip
