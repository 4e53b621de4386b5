#include "actors/sim/applications/lookup.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace praetor::actors::sim::apps {
namespace {

constexpr std::size_t addresses_without_edns = 3;

bool stays_in_zone(const lookup& query, const stored_data& data) {
  if (query.kind != endpoint::dns || query.name != web || !data.prefers_zone)
    return false;
  int registered = 0;
  int healthy = 0;
  int healthy_elsewhere = 0;
  for (const auto& [key, instance] : data.instances) {
    if (instance.service != web)
      continue;
    const bool is_near = zone_of_host(key.first) == zone_of_host(query.host);
    registered += is_near ? 1 : 0;
    (is_near ? healthy : healthy_elsewhere) += instance.is_passing ? 1 : 0;
  }
  return 2 * healthy > registered && 3 * healthy >= healthy_elsewhere;
}

std::set<std::string> addresses_for(const lookup& query,
                                    const stored_data& data) {
  std::set<std::string> addresses;
  const bool is_zonal = stays_in_zone(query, data);
  for (const auto& [key, instance] : data.instances)
    if (instance.service == query.name &&
        (query.tag.empty() || instance.tag == query.tag) &&
        (query.kind == endpoint::catalog || instance.is_passing ||
         instance.is_held) &&
        (!is_zonal || zone_of_host(key.first) == zone_of_host(query.host)))
      addresses.insert(instance.address);
  return addresses;
}

} // namespace

std::string lookup::target() const {
  auto options = mode + (tag.empty() ? "" : "&tag=" + tag);
  switch (kind) {
  case endpoint::dns:
    return (tag.empty() ? "" : tag + ".") + name + ".service.consul";
  case endpoint::health:
    return "/v1/health/service/" + name + "?passing&" + options;
  case endpoint::catalog:
    return "/v1/catalog/service/" + name + "?" + options;
  case endpoint::service_list:
    return "/v1/catalog/services?" + options;
  case endpoint::key:
    break;
  }
  return "/v1/kv/" + name + "?raw&" + options;
}

std::string lookup::describe() const {
  return fmt::format("{} on node {} with token {}", target(), host,
                     token.substr(0, 8));
}

std::string picture::describe() const {
  return is_forbidden ? "status 403"
                      : fmt::format("[{}]", fmt::join(items, " "));
}

bool may_read(const token_rights& rights, const lookup& query) {
  auto token = rights.find(query.token);
  return token != rights.end() &&
         (query.kind == endpoint::key || token->second.contains(query.name));
}

picture right_answer(const lookup& query, const stored_data& data,
                     const token_rights& rights) {
  auto token = rights.find(query.token);
  if (token == rights.end())
    return {.is_forbidden = query.kind != endpoint::dns};
  picture right;
  if (query.kind == endpoint::service_list) {
    for (const auto& [key, instance] : data.instances)
      if (token->second.contains(instance.service))
        right.items.insert(instance.service);
  } else if (query.kind == endpoint::key) {
    if (auto value = data.keys.find(query.name); value != data.keys.end())
      right.items = {value->second};
  } else if (may_read(rights, query)) {
    right.items = addresses_for(query, data);
  }
  return right;
}

bool agrees(const lookup& query, const picture& answer, const picture& right) {
  return answer == right ||
         (!query.has_edns && answer.items.size() == addresses_without_edns &&
          std::ranges::includes(right.items, answer.items));
}

} // namespace praetor::actors::sim::apps
