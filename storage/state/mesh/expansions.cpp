#include "storage/state/mesh/expansions.hpp"

#include "protocol/model/mesh/chain_budget.hpp"
#include "storage/state/mesh/mesh_links.hpp"

namespace praetor::storage {
namespace {

// Checks of an instance below these sizes take a small multiple of the request
// that writes them, so the common writes need not count the stored checks.
bool has_large_fields(const model::service& instance) {
  constexpr std::size_t usual_name_bytes_max = 1024;
  constexpr std::size_t usual_tag_bytes_max = 8192;
  return stored_name_bytes(instance) > usual_name_bytes_max ||
         stored_tag_bytes(instance) > usual_tag_bytes_max;
}

// Counts the fields that the checks of one command copy.
class copy_meter {
public:
  copy_meter(const catalog_table& catalog, const model::command& command)
      : catalog_(catalog) {
    if (const auto* write = std::get_if<model::catalog_register>(&command)) {
      if (write->service)
        add_service(write->node.name, *write->service);
      for (const auto& check : write->checks)
        add_check(write->node.name, check);
    } else if (const auto* all = std::get_if<model::transaction>(&command)) {
      for (const auto& operation : all->operations)
        add_operation(operation);
    }
  }

  bool can_race() const { return has_large_instance_ || stored_owners_ > 1; }

  status check() const {
    for (const auto* budget : {&names_, &tags_})
      if (auto ok = budget->check("Checks"); !ok)
        return ok;
    for (const auto& [key, instance] : instances_)
      if (auto ok = check_instance(key, instance); !ok)
        return ok;
    return {};
  }

private:
  using instance_key = std::pair<std::string, std::string>; // node, ID
  struct instance_copies {
    const model::service* written = nullptr; // by the command
    const model::service* large = nullptr;   // the source of `growing`
    std::set<std::string_view> growing;      // checks that get new large fields
  };

  void add_operation(const model::operation& operation) {
    auto is_write = [](const auto* step) {
      return step && (step->verb == model::record_verb::set ||
                      step->verb == model::record_verb::cas);
    };
    if (const auto* step = std::get_if<model::service_operation>(&operation);
        is_write(step))
      add_service(step->service.node, step->service);
    if (const auto* step = std::get_if<model::check_operation>(&operation);
        is_write(step))
      add_check(step->check.node, step->check);
  }

  void add_service(const std::string& node, const model::service& instance) {
    instances_[{model::fold(node), instance.id}].written = &instance;
    has_large_instance_ = has_large_instance_ || has_large_fields(instance);
  }

  void add_check(const std::string& node, const model::check& check) {
    if (!names_.spend(node.size()) || tags_.is_exceeded() ||
        check.service_id.empty())
      return;
    auto& instance = instances_[{model::fold(node), check.service_id}];
    const auto* owner = instance.written;
    if (owner == nullptr) {
      ++stored_owners_;
      owner = catalog_.service(node, check.service_id).get();
    }
    if (owner == nullptr)
      return;
    names_.spend(stored_name_bytes(*owner));
    tags_.spend(stored_tag_bytes(*owner));
    if (!has_large_fields(*owner))
      return;
    has_large_instance_ = true;
    // Status updates must work even if the instance is above the limit.
    auto old = catalog_.check(node, check.id);
    if (old && old->service_id == owner->id &&
        old->service_name == owner->name && old->service_tags == owner->tags)
      return;
    instance.large = owner;
    instance.growing.insert(check.id);
  }

  status check_instance(const instance_key& key,
                        const instance_copies& instance) const {
    PRAETOR_ASSERT(instance.growing.empty() == (instance.large == nullptr));
    if (instance.large == nullptr)
      return {};
    PRAETOR_ASSERT(has_large_instance_);
    auto count = instance.growing.size();
    if (auto stored = catalog_.service(key.first, key.second))
      for (const auto& check : catalog_.entry_of(stored).checks)
        if (!check->service_id.empty() && !instance.growing.contains(check->id))
          ++count;
    return check_copied_fields(*instance.large, count);
  }

  const catalog_table& catalog_;
  std::map<instance_key, instance_copies> instances_;
  model::expansion_budget names_{model::limit_on::copied_name_bytes};
  model::expansion_budget tags_{model::limit_on::copied_tag_bytes};
  std::size_t stored_owners_ = 0; // checks whose service is not in the command
  bool has_large_instance_ = false;
};

template <class Item>
std::size_t count_or_one(const std::optional<std::vector<Item>>& list) {
  return list && !list->empty() ? list->size() : 1;
}

// Each combination of a hostname, a match and a service is a route in Envoy.
// The status has a condition with the entry's name for each parent or listener.
status check_gateway_routes(const model::config_entry& entry) {
  constexpr std::size_t envoy_route_bytes = 128;
  model::expansion_budget budget(model::limit_on::route_bytes);
  if (const auto* gateway = std::get_if<model::api_gateway>(&entry.body))
    budget.spend(entry.name.size(), 2 * count_or_one(gateway->listeners));
  if (const auto* route = std::get_if<model::tcp_route>(&entry.body))
    budget.spend(entry.name.size(), count_or_one(route->parents));
  if (const auto* route = std::get_if<model::http_route>(&entry.body)) {
    budget.spend(entry.name.size(), count_or_one(route->parents));
    for (const auto& rule : model::or_empty(route->rules))
      budget.spend(envoy_route_bytes * count_or_one(route->hostnames),
                   count_or_one(rule.matches) * count_or_one(rule.services));
  }
  return budget.check(name_of(kind_of(entry)));
}

status check_chain_expansions(const state& current,
                              const model::mesh_change& change) {
  const auto& mesh = mesh_of(current);
  if (const auto* removal = std::get_if<model::config_remove>(&change))
    return check_chain_sizes(mesh, removal->kind, removal->name, nullptr);
  if (const auto* removal = std::get_if<model::config_remove_if>(&change))
    return check_chain_sizes(mesh, removal->kind, removal->name, nullptr);
  const auto* put = std::get_if<model::config_put>(&change);
  if (put == nullptr)
    return {};
  auto entry = std::make_shared<model::config_entry>(put->entry);
  normalize(*entry);
  auto ok = check_entry(*entry); // the compiler relies on it
  return ok ? check_chain_sizes(mesh, kind_of(*entry), entry->name, entry) : ok;
}

} // namespace

status check_apply_cost(const state& current, const model::command& command) {
  if (const auto* put = std::get_if<model::query_put>(&command))
    return check_template_size(put->query, put->query.name);
  const auto* mesh = std::get_if<model::mesh_command>(&command);
  if (mesh == nullptr)
    return copy_meter(current.catalog, command).check();
  auto change = model::decode_change(mesh->change);
  return change ? check_chain_expansions(current, *change) : change.failure();
}

status check_expansions(const state& current, const model::command& command) {
  auto ok = check_apply_cost(current, command);
  const auto* mesh = std::get_if<model::mesh_command>(&command);
  if (!ok || mesh == nullptr)
    return ok;
  auto change = model::decode_change(mesh->change);
  PRAETOR_ASSERT(change);
  const auto* put = std::get_if<model::config_put>(&*change);
  if (put == nullptr)
    return {};
  ok = check_gateway_routes(put->entry);
  return ok ? check_link_sizes(current, put->entry) : ok;
}

bool needs_serial_check(const state& current, const model::command& command) {
  // Intentions take this path too, so that they stay in order with the entries
  // that set their protocol.
  return std::holds_alternative<model::mesh_command>(command) ||
         copy_meter(current.catalog, command).can_race();
}

} // namespace praetor::storage
