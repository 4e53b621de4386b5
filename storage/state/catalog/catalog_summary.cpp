#include "storage/state/catalog/catalog_summary.hpp"

#include "protocol/model/acl/permitted.hpp"
#include "protocol/model/migration/mirror_plan.hpp"
#include "storage/state/catalog/distance_sort.hpp"
#include "storage/state/migration/mirrored_hosts.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

namespace praetor::storage {
namespace {

std::vector<std::string> counted_names(const name_counts& counts) {
  std::vector<std::string> names;
  names.reserve(counts.size());
  counts.each([&](auto& name, auto) { names.push_back(name); });
  return names;
}

// A service's own checks explain its failure better than those of nodes.
bool is_better_cause(const model::check& a, const model::check& b) {
  return std::forward_as_tuple(a.service_id.empty(), a.node, a.id) <
         std::forward_as_tuple(b.service_id.empty(), b.node, b.id);
}

} // namespace

bool reads_whole_catalog(const model::authorizer* who) {
  return !who || (who->allows_reading_all(model::resource::node) &&
                  who->allows_reading_all(model::resource::service));
}

catalog_summary::catalog_summary(const catalog_table& catalog,
                                 const model::authorizer* who,
                                 const instance_filter& is_wanted)
    : catalog_(catalog), who_(reads_whole_catalog(who) ? nullptr : who),
      census_(catalog.instance_counts()) {
  if (who_ || is_wanted) {
    std::vector<const model::service*> visible;
    catalog.node_records().each_from("", [&](auto& name, auto& node) {
      for (const auto& instance : catalog.services_of_node(name)) {
        const bool is_denied =
            who_ &&
            !model::may_see(*who_, model::service_entry{node, instance, {}});
        acls_hide_instances_ |= is_denied;
        if (is_denied || (is_wanted && !is_wanted(instance)))
          hidden_.insert(instance.get());
        else
          visible.push_back(instance.get());
      }
      return true;
    });
    recount(visible);
  }
  find_failures();
}

// Adds up the visible instances or subtracts the hidden ones, whichever are
// fewer.
void catalog_summary::recount(
    const std::vector<const model::service*>& visible) {
  auto update = [&](auto* instance, const model::service* owner, auto change) {
    census_.update(*instance, owner, catalog_.checks_of_instance(*instance),
                   change);
  };
  if (visible.size() < hidden_.size()) {
    census_ = {};
    for (const auto* instance : visible)
      update(instance, visible_owner(*instance), count_change::add);
    return;
  }
  for (const auto* instance : hidden_)
    update(instance, catalog_.owner_of(*instance).get(), count_change::remove);
  for (const auto* instance : visible)
    if (auto owner = catalog_.owner_of(*instance);
        hidden_.contains(owner.get())) {
      update(instance, owner.get(), count_change::remove);
      update(instance, nullptr, count_change::add);
    }
}

void catalog_summary::failure::add(const catalog_table::check_ptr& check) {
  if (auto next = health_level_of(*check); next > level) {
    level = next;
    cause = check;
  }
  PRAETOR_ASSERT(cause);
}

void catalog_summary::find_failures() {
  // As in health queries, all checks of a node apply to a visible instance.
  std::unordered_map<std::string, failure> hosts;
  for (const auto& check : catalog_.failing_checks()) {
    if (check->service_id.empty()) {
      hosts[model::fold(check->node)].add(check);
      if (may_see(*check))
        failing_nodes_[model::fold(check->node)].add(check);
      continue;
    }
    auto instance = catalog_.service(check->node, check->service_id);
    PRAETOR_ASSERT(instance);
    if (hidden_.contains(instance.get()))
      continue;
    const auto* owner = visible_owner(*instance);
    failing_instances_[owner ? owner : instance.get()].add(check);
  }
  for (const auto& [node, worst] : hosts)
    for (const auto& instance : catalog_.services_of_node(node))
      if (is_counted(*instance))
        failing_instances_[instance.get()].add(worst.cause);
}

const model::service*
catalog_summary::visible_owner(const model::service& instance) const {
  auto owner = catalog_.owner_of(instance);
  return hidden_.contains(owner.get()) ? nullptr : owner.get();
}

bool catalog_summary::is_counted(const model::service& instance) const {
  return !hidden_.contains(&instance) && !visible_owner(instance);
}

bool catalog_summary::may_see(const model::check& check) const {
  return !who_ || model::may_see(*who_, check);
}

std::string catalog_summary::last_kind(const std::string& name) const {
  std::string kind;
  for (const auto& instance : catalog_.instances(name))
    if (instance->name == name && is_counted(*instance))
      kind = instance->kind;
  return kind;
}

std::vector<model::service_summary>
catalog_summary::services(bool with_instances) const {
  std::vector<model::service_summary> rows;
  rows.reserve(census_.services().size());
  census_.services().each("", [&](auto& name, auto& counts) {
    auto& row = rows.emplace_back();
    row.name = name;
    counts.kinds.each([&](auto&, auto count) { row.passing += count; });
    row.kind = counts.kinds.size() > 1 ? last_kind(name) : counts.kinds.first();
    row.tags = counted_names(counts.tags);
    row.check_types = counted_names(counts.check_types);
    row.sidecars = counted_names(counts.sidecars);
    if (with_instances)
      for (const auto& instance : catalog_.instances(name))
        if (instance->name == name && is_counted(*instance))
          row.instances.push_back(
              {catalog_.node(instance->node).get(), instance.get()});
    return true;
  });
  for (const auto& [instance, worst] : failing_instances_) {
    auto row = std::ranges::lower_bound(rows, instance->name, {},
                                        &model::service_summary::name);
    PRAETOR_ASSERT(row != rows.end() && row->name == instance->name);
    row->demote(worst.level);
    if (worst.level == model::health_level::critical && may_see(*worst.cause) &&
        (!row->cause || is_better_cause(*worst.cause, *row->cause)))
      row->cause = worst.cause;
  }
  return rows;
}

std::vector<model::node_summary>
catalog_summary::nodes(const std::string& near, bool with_instances) const {
  std::unordered_map<std::string, std::vector<model::health_level>> levels;
  for (const auto& [instance, worst] : failing_instances_)
    levels[model::fold(instance->node)].push_back(worst.level);
  const nearness distances(catalog_, near);
  const bool has_distances =
      distances.is_known() &&
      (!who_ || may_see_result(*who_, *catalog_.node(near)));
  std::vector<model::node_summary> rows;
  bool is_migrating = false; // then at least Consul's servers are mirrored
  catalog_.node_records().each_from("", [&](auto& name, auto& node) {
    is_migrating |= is_copy_from(model::mirror_side::consul, *node);
    if (who_ && !may_see_result(*who_, *node))
      return true;
    auto& row = rows.emplace_back();
    row.name = node->name;
    row.node = node;
    row.passing = census_.instances_on(name);
    if (auto found = levels.find(name); found != levels.end())
      for (auto level : found->second)
        row.demote(level);
    if (auto found = failing_nodes_.find(name); found != failing_nodes_.end()) {
      row.level = found->second.level;
      row.cause = found->second.cause;
    }
    if (has_distances)
      if (auto seconds = distances.seconds_to(name); std::isfinite(seconds))
        row.round_trip = seconds;
    if (with_instances)
      for (const auto& instance : catalog_.services_of_node(name))
        if (!hidden_.contains(instance.get()))
          row.instances.push_back(instance.get());
    return true;
  });
  if (is_migrating)
    for (auto& row : rows)
      row.side = migration_side(catalog_, row.name);
  return rows;
}

std::vector<model::health_subject> catalog_summary::subjects() const {
  using model::health_level;
  std::vector<model::health_subject> subjects;
  auto is_critical = [](const auto& entry) {
    return entry.second.level == health_level::critical;
  };
  if (std::ranges::none_of(failing_nodes_, is_critical) &&
      std::ranges::none_of(failing_instances_, is_critical))
    return subjects;
  auto add = [&](model::health_subject subject, auto& failures,
                 const auto& key) {
    if (auto found = failures.find(key); found != failures.end()) {
      if (found->second.level == health_level::maintenance)
        return;
      if (is_critical(*found))
        subject.cause = found->second.cause.get();
    } else if (subject.instance) {
      subject.has_checks =
          !catalog_.checks_of_instance(*subject.instance).empty();
    }
    subjects.push_back(subject);
  };
  catalog_.node_records().each_from("", [&](auto& name, auto& node) {
    if (who_ && !may_see_result(*who_, *node))
      return true;
    add({node.get()}, failing_nodes_, name);
    // The health of the servers is a matter of quorum, not of instances.
    for (const auto& instance : catalog_.services_of_node(name))
      if (is_counted(*instance) && instance->name != "consul")
        add({node.get(), instance.get()}, failing_instances_, instance.get());
    return true;
  });
  return subjects;
}

model::catalog_totals totals_of(const catalog_table& catalog) {
  model::catalog_totals totals;
  totals.nodes = catalog.records().nodes.size();
  for (const auto& [name, counts] : catalog.instance_counts().totals())
    totals.services.emplace_back(name, counts.instances);
  catalog.check_names().each(
      [&](auto& name, auto count) { totals.checks.emplace_back(name, count); });
  return totals;
}

model::node_info_list nodes_with_failures(const catalog_table& catalog) {
  std::map<std::string, model::check_list> by_node;
  for (const auto& check : catalog.failing_checks())
    by_node[model::fold(check->node)].push_back(check);
  model::node_info_list nodes;
  for (auto& [name, checks] : by_node)
    nodes.push_back({catalog.node(name), catalog.services_of_node(name),
                     std::move(checks)});
  return nodes;
}

} // namespace praetor::storage
