#include "actors/sim/applications/lookup.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace praetor::actors::sim::apps {
namespace {

constexpr std::size_t addresses_without_edns = 3;

enum scope : std::uint8_t { same_zone, same_region, everywhere };

scope scope_of(const lookup& query, const instance_key& key,
               const listed_instance& instance) {
  if (!instance.has_zone)
    return everywhere;
  return zone_of_host(key.first) == zone_of_host(query.host) ? same_zone
                                                             : same_region;
}

// Each scope adds one zone.
scope widest_scope(const lookup& query, const stored_data& data) {
  if (query.kind != endpoint::dns || query.name != web || !data.prefers_zone)
    return everywhere;
  int registered[3] = {};
  int healthy[3] = {};
  for (const auto& [key, instance] : data.instances)
    if (instance.service == web) {
      ++registered[scope_of(query, key, instance)];
      healthy[scope_of(query, key, instance)] += instance.is_passing ? 1 : 0;
    }
  const auto [own, nearby, distant] = healthy;
  const int other_zones = nearby > 0 && distant > 0 ? 2 : 1;
  if (2 * own > registered[same_zone] &&
      3 * own * other_zones >= nearby + distant)
    return same_zone;
  const bool has_enough = 2 * nearby > registered[same_region] &&
                          2 * (own + nearby) > registered[same_zone] &&
                          3 * (own + nearby) >= distant;
  return has_enough ? same_region : everywhere;
}

std::set<std::string> addresses_for(const lookup& query,
                                    const stored_data& data) {
  std::set<std::string> addresses;
  const auto widest = widest_scope(query, data);
  for (const auto& [key, instance] : data.instances)
    if (instance.service == query.name &&
        (query.tag.empty() || instance.tag == query.tag) &&
        (query.kind == endpoint::catalog || instance.is_passing ||
         instance.is_held) &&
        scope_of(query, key, instance) <= widest)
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
  return fmt::format("{} on node {} with token {}{}", target(), host,
                     token.substr(0, 8), is_for_proxy ? " for a proxy" : "");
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
