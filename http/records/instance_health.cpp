#include "http/records/instance_health.hpp"

#include "protocol/model/local_state.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace praetor::http {
namespace {

// Later states take precedence: checks are expected to fail in maintenance.
enum class instance_state : std::uint8_t {
  passing,
  warning,
  critical,
  maintenance
};

instance_state state_of_check(const model::check& check) {
  if (check.id == model::node_maintenance_id ||
      check.id.starts_with(model::service_maintenance_prefix))
    return instance_state::maintenance;
  if (check.status == model::check_status::passing)
    return instance_state::passing;
  return check.status == model::check_status::warning
             ? instance_state::warning
             : instance_state::critical;
}

// An instance, followed by its sidecars.
using instance_group = std::vector<const model::service_entry*>;
using node_and_id = std::pair<std::string_view, std::string_view>;

std::map<node_and_id, instance_group>
group_with_sidecars(const model::entry_list& entries) {
  std::map<node_and_id, instance_group> groups;
  instance_group proxies;
  for (const auto& entry : entries)
    if (entry.service->kind == "connect-proxy")
      proxies.push_back(&entry);
    else
      groups[{entry.node->name, entry.service->id}] = {&entry};
  for (const auto* proxy : proxies) {
    auto owner =
        groups.find({proxy->node->name, proxy->service->proxy->destination_id});
    if (owner != groups.end() && owner->second.front()->service->kind.empty())
      owner->second.push_back(proxy);
    else
      groups[{proxy->node->name, proxy->service->id}] = {proxy};
  }
  return groups;
}

struct service_health_row {
  std::string_view kind;
  std::set<std::string_view> tags;
  std::set<std::string_view> check_types;
  std::set<std::string_view> sidecars;
  std::map<instance_state, std::uint64_t> instances;

  void add(const instance_group& group) {
    const auto& service = *group.front()->service;
    kind = service.kind;
    tags.insert(service.tags.begin(), service.tags.end());
    auto state = instance_state::passing;
    for (const auto* entry : group) {
      if (entry != group.front())
        sidecars.insert(entry->service->name);
      for (const auto& check : entry->checks) {
        state = std::max(state, state_of_check(*check));
        if (check->service_id == service.id)
          check_types.insert(check->type);
      }
    }
    ++instances[state];
  }
};

} // namespace

void write_instance_health(json_writer& json,
                           const model::entry_list& entries) {
  std::map<std::string_view, service_health_row> rows;
  for (const auto& [key, group] : group_with_sidecars(entries))
    rows[group.front()->service->name].add(group);
  auto write_set = [&](const std::set<std::string_view>& texts) {
    json.begin_array();
    for (auto text : texts)
      json.string(text);
    json.end_array();
  };
  json.begin_array();
  for (auto& [name, row] : rows) {
    json.begin_object();
    json.field("Name", name);
    json.field("Kind", row.kind);
    json.key("Tags");
    write_set(row.tags);
    json.key("CheckTypes");
    write_set(row.check_types);
    json.key("Sidecars");
    write_set(row.sidecars);
    json.field("Passing", row.instances[instance_state::passing]);
    json.field("Warning", row.instances[instance_state::warning]);
    json.field("Critical", row.instances[instance_state::critical]);
    json.field("Maintenance", row.instances[instance_state::maintenance]);
    json.end_object();
  }
  json.end_array();
}

} // namespace praetor::http
