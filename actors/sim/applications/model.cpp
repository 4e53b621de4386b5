#include "actors/sim/applications/model.hpp"

#include <algorithm>

namespace praetor::actors::sim::apps {
namespace {

struct web_counts {
  int registered = 0;
  int passing = 0;
  int held = 0;
};

web_counts count_web(const stored_data& data) {
  web_counts counts;
  for (const auto& [key, instance] : data.instances)
    if (instance.service == web) {
      ++counts.registered;
      counts.passing += instance.is_passing ? 1 : 0;
      counts.held += instance.is_held ? 1 : 0;
    }
  return counts;
}

int floor_of_count(const stored_data& data, int instances) {
  return ((instances * data.floor_percent) + 99) / 100;
}

} // namespace

std::string describe(const instance_key& key) {
  return key.second + " on node " + std::to_string(key.first);
}

bool world_model::is_serving(const instance_key& key) const {
  const auto& running = processes.at(key);
  const auto& host = hosts.at(key.first);
  return running.is_registered && running.is_healthy &&
         !running.is_in_maintenance && !host.is_in_maintenance &&
         !host.is_disk_full;
}

std::set<std::string>
world_model::serving_addresses(const lookup& query) const {
  std::set<std::string> addresses;
  for (const auto& [key, running] : processes)
    if (running.service == query.name &&
        (query.tag.empty() || running.tag == query.tag) && is_serving(key))
      addresses.insert(running.address);
  return addresses;
}

std::vector<finding> world_model::compare(const stored_data& data,
                                          const token_rights& rights) const {
  std::vector<finding> findings;
  for (const auto& entry : processes) {
    const auto& [key, running] = entry;
    auto add = [&](const char* rule) {
      findings.push_back({rule, describe(entry.first)});
    };
    auto found = data.instances.find(key);
    const auto* listed =
        found == data.instances.end() ? nullptr : &found->second;
    // Without its token, only an instance's health and removal are synced.
    const bool can_register = rights.contains(running.token);
    if (!running.is_registered) {
      if (listed != nullptr)
        add("the catalog has a deregistered instance");
    } else if (listed == nullptr || listed->address != running.address) {
      if (can_register && (listed != nullptr || running.is_healthy))
        add("the catalog lacks a registration");
    } else if (listed->is_passing && !is_serving(key)) {
      add("a failed instance passes");
    } else if (!listed->is_passing && is_serving(key)) {
      add("a healthy instance does not pass");
    } else if (can_register && listed->tag != running.tag &&
               !running.has_restored_tag) {
      add("an instance has its former role");
    } else if (!listed->has_zone) {
      add("a host lacks its zone");
    }
  }
  if (auto counts = count_web(data); counts.passing > 0 && counts.held > 0)
    findings.push_back(
        {"a floor holds dead instances beside healthy ones", web, true});
  return findings;
}

std::optional<finding>
world_model::check_change(const stored_data& before,
                          const stored_data& after) const {
  const auto counts = count_web(after);
  if (counts.held > 0 &&
      counts.passing + counts.held > floor_of_count(after, counts.registered))
    return finding{"a floor holds more than its percentage", web};
  for (const auto& [key, listed] : after.instances) {
    auto running = processes.find(key);
    if (running == processes.end())
      return finding{"the catalog has an invented instance", describe(key)};
    if (listed.is_held && (listed.is_in_maintenance || listed.service != web))
      return finding{"a floor holds what it must not", describe(key)};
    auto earlier = before.instances.find(key);
    if (earlier == before.instances.end() || !earlier->second.is_passing ||
        !listed.fails_own_check)
      continue;
    if (listed.service == web && after.floor_percent > 0 &&
        !listed.is_in_maintenance && counts.passing + counts.held == 0)
      return finding{"a floor lets the last instance go", describe(key)};
    if (running->second.has_always_passed || running->second.failed_for_outage)
      return finding{"the check of a working instance became critical",
                     describe(key)};
  }
  return std::nullopt;
}

} // namespace praetor::actors::sim::apps
