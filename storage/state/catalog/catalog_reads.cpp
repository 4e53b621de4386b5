// The read functions of the catalogue table.

#include "storage/state/catalog/catalog_table.hpp"

#include "storage/state/catalog/member_catalog.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {

using model::fold;

namespace {

// Counts what is below the prefix until there is more than the limit.
template <class... Trees>
bool has_more_below(const std::string& prefix, std::size_t limit,
                    const Trees&... trees) {
  std::size_t count = 0;
  auto add = [&](auto&, auto&) { return ++count <= limit; };
  (trees.each(prefix, add), ...);
  return count > limit;
}

// `seen` has the tags of `to`, as views into the records of the table.
void add_new_tags(const model::service& of, std::set<std::string_view>& seen,
                  std::vector<std::string>& to) {
  for (auto& tag : of.tags)
    if (seen.insert(tag).second)
      to.push_back(tag);
}

bool is_indexed_status(std::string_view state) {
  return !state.empty() && state != model::check_status::passing;
}

} // namespace

bool has_meta(const model::node& node,
              const std::vector<std::pair<std::string, std::string>>& wanted);

catalog_table::node_ptr catalog_table::node(std::string_view name) const {
  return nodes_.get(fold(name));
}

catalog_table::node_ptr catalog_table::node_by_id(std::string_view id) const {
  auto* name = node_ids_.find(fold(id));
  return name ? nodes_.get(*name) : nullptr;
}

bool catalog_table::has_more_instances(std::string_view name,
                                       std::size_t limit) const {
  return has_more_below(name_prefix(name), limit, by_name_, by_connect_);
}

bool catalog_table::has_more_on_node(std::string_view node,
                                     std::size_t limit) const {
  return has_more_below(name_prefix(node), limit, services_, checks_);
}

bool catalog_table::has_more_sessions(std::string_view node,
                                      std::size_t limit) const {
  return has_more_below(name_prefix(node), limit, node_sessions_);
}

bool catalog_table::has_more_in_state(std::string_view state,
                                      std::size_t limit) const {
  if (!is_indexed_status(state))
    return checks_.size() > limit;
  return has_more_below(joined({state}), limit, failing_checks_.entries());
}

model::usage_counts catalog_table::usage() const {
  model::usage_counts found;
  found.nodes = nodes_.size();
  found.names = service_names_.size();
  found.instances = services_.size();
  found.billable = billable_;
  mesh_kinds_.each(
      [&](auto& kind, auto count) { found.mesh_instances[kind] = count; });
  return found;
}

model::node_list catalog_table::nodes_at(std::string_view address) const {
  auto found = node_addresses_.find(nodes_, address_prefix(address));
  // A new host may have the address of one that has failed.
  auto live = std::ranges::find_if(found, [&](const node_ptr& candidate) {
    auto health = check(candidate->name, alive_check);
    return !health || health->status != model::check_status::critical;
  });
  if (live != found.end())
    std::rotate(found.begin(), live, live + 1);
  return found;
}

std::vector<catalog_table::service_ptr>
catalog_table::instances_of_kind(std::string_view kind) const {
  PRAETOR_ASSERT(!kind.empty());
  return by_kind_.find(services_, joined({kind}));
}

std::vector<catalog_table::service_ptr> catalog_table::proxies() const {
  return by_kind_.find(services_, "");
}

model::check_list catalog_table::failing_checks() const {
  return failing_checks_.find(checks_, "");
}

model::check_list
catalog_table::checks_of_instance(const model::service& instance) const {
  if (instance.id.empty()) // only in a damaged snapshot
    return {};
  return service_checks_.values(joined({fold(instance.node), instance.id}));
}

catalog_table::service_ptr
catalog_table::owner_of(const model::service& instance) const {
  if (instance.kind != "connect-proxy")
    return nullptr;
  auto owner = service(instance.node, instance.proxy->destination_id);
  return owner && owner->kind.empty() ? owner : nullptr;
}

std::vector<catalog_table::service_ptr>
catalog_table::sidecars_of(const model::service& instance) const {
  return by_destination_.find(services_,
                              joined({fold(instance.node), instance.id}));
}

catalog_table::node_ptr
catalog_table::node_by_id_prefix(std::string_view prefix) const {
  auto digits =
      prefix.size() -
      static_cast<std::size_t>(std::count(prefix.begin(), prefix.end(), '-'));
  if (digits < 2 || digits % 2 != 0)
    return nullptr;
  node_ptr found;
  std::size_t count = 0;
  node_ids_.each(fold(prefix), [&](auto&, auto& name) {
    found = nodes_.get(name);
    PRAETOR_ASSERT(found);
    return ++count < 2;
  });
  return count == 1 ? found : nullptr;
}

catalog_table::service_ptr catalog_table::service(std::string_view node,
                                                  std::string_view id) const {
  return services_.get(record_key({fold(node), id}));
}

catalog_table::check_ptr catalog_table::check(std::string_view node,
                                              std::string_view id) const {
  return checks_.get(record_key({fold(node), id}));
}

catalog_table::session_ptr catalog_table::session(std::string_view id) const {
  return sessions_.get(id);
}

model::node_list catalog_table::nodes() const {
  return nodes_.values("");
}

std::vector<catalog_table::service_ptr>
catalog_table::services_of_node(std::string_view node) const {
  return services_.values(joined({fold(node)}));
}

std::vector<catalog_table::service_ptr>
catalog_table::instances(std::string_view name) const {
  return by_name_.values(joined({fold(name)}));
}

std::vector<catalog_table::service_ptr>
catalog_table::connect_instances(std::string_view name) const {
  return by_connect_.values(joined({fold(name)}));
}

model::check_list catalog_table::checks_of_node(std::string_view node) const {
  return checks_.values(joined({fold(node)}));
}

model::check_list
catalog_table::checks_of_service(std::string_view name) const {
  return named_checks_.find(checks_, joined({fold(name)}));
}

model::check_list catalog_table::checks_in_state(std::string_view state) const {
  if (is_indexed_status(state))
    return failing_checks_.find(checks_, joined({state}));
  model::check_list found;
  checks_.each("", [&](const std::string&, const check_ptr& one) {
    if (state.empty() || one->status == state)
      found.push_back(one);
    return true;
  });
  return found;
}

model::session_list catalog_table::sessions() const {
  return sessions_.values("");
}

model::session_list
catalog_table::sessions_of_node(std::string_view node) const {
  return node_sessions_.values(joined({fold(node)}));
}

std::vector<std::string> catalog_table::tags_of(const std::string& name,
                                                std::size_t count) const {
  std::vector<std::string> tags;
  std::set<std::string_view> seen;
  by_name_.each(joined({fold(name)}), [&](auto&, const service_ptr& one) {
    if (one->name == name)
      add_new_tags(*one, seen, tags);
    return tags.size() < count;
  });
  return tags;
}

// Tags are listed as they first occur, so an instance adds nothing if an
// earlier one, or the next one, has the same name and tags.
bool catalog_table::affects_service_list(const model::service& instance) const {
  constexpr int compared_max = 16; // bounds the cost of a registration
  auto prefix = name_prefix(instance.name);
  auto own_key = prefix + record_key({fold(instance.node), instance.id});
  bool has_twin = false;
  int compared = 0;
  by_name_.each(prefix, [&](const std::string& key, const service_ptr& other) {
    has_twin = key != own_key && other->tags == instance.tags &&
               other->name == instance.name;
    return !has_twin && key <= own_key && ++compared < compared_max;
  });
  return !has_twin;
}

model::tags_by_service catalog_table::service_tags(
    const std::vector<std::pair<std::string, std::string>>& node_meta) const {
  model::tags_by_service found;
  if (node_meta.empty()) {
    for (const auto& service : instance_census_.totals()) {
      auto walk = [&] { return tags_of(service.first, service.second.tags); };
      auto* order = service.second.tag_order;
      if (order != nullptr)
        std::call_once(order->filled, [&] { order->tags = walk(); });
      found.emplace_hint(found.end(), service.first,
                         order != nullptr ? order->tags : walk());
    }
    return found;
  }
  std::map<std::string_view, std::set<std::string_view>> seen;
  nodes_.each("", [&](const std::string& name, const node_ptr& owner) {
    if (has_meta(*owner, node_meta))
      for (auto& one : services_of_node(name))
        add_new_tags(*one, seen[one->name], found[one->name]);
    return true;
  });
  return found;
}

model::service_entry
catalog_table::entry_of(const service_ptr& instance) const {
  model::service_entry entry;
  auto folded = fold(instance->node);
  entry.node = nodes_.get(folded);
  PRAETOR_ASSERT(entry.node);
  entry.service = instance;
  entry.checks = service_checks_.values(joined({folded, ""}));
  auto own = service_checks_.values(joined({folded, instance->id}));
  entry.checks.insert(entry.checks.end(), own.begin(), own.end());
  return entry;
}

modify_index catalog_table::service_changed(std::string_view name,
                                            bool with_checks) const {
  auto folded = fold(name);
  if (auto* changed = service_changed_.find(folded))
    return *changed;
  // A service without instances gets the index at which any service lost its
  // last one. So the index does not go back when a service disappears, and
  // blocking queries notice it.
  if (indexes_.last_extinction > 0)
    return indexes_.last_extinction;
  auto newest = std::max(indexes_.nodes, indexes_.services);
  return with_checks ? std::max(newest, indexes_.checks) : newest;
}

modify_index catalog_table::connect_changed(std::string_view name) const {
  if (auto* changed = connect_changed_.find(fold(name)))
    return *changed;
  return std::max({indexes_.nodes, indexes_.services, indexes_.checks});
}

void catalog_table::check_invariants() const {
  PRAETOR_ASSERT(services_.size() == by_name_.size());
  PRAETOR_ASSERT(checks_.size() == service_checks_.size());
  PRAETOR_ASSERT(named_checks_.entries().size() <= checks_.size());
  PRAETOR_ASSERT(sessions_.size() == node_sessions_.size());
  PRAETOR_ASSERT(node_addresses_.entries().size() == nodes_.size());
  PRAETOR_ASSERT(node_ids_.size() <= nodes_.size());
  services_.each("", [&](const std::string&, const service_ptr& one) {
    PRAETOR_ASSERT(node(one->node));
    PRAETOR_ASSERT(service_changed_.find(fold(one->name)));
    PRAETOR_ASSERT(one->created <= one->modified);
    return true;
  });
  checks_.each("", [&](const std::string&, const check_ptr& one) {
    PRAETOR_ASSERT(node(one->node));
    PRAETOR_ASSERT(one->service_id.empty() ||
                   service(one->node, one->service_id));
    return true;
  });
  coordinates_.each("", [&](const std::string&, const coordinate_ptr& one) {
    PRAETOR_ASSERT(node(one->node));
    return true;
  });
}

} // namespace praetor::storage
