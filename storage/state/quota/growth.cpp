#include "storage/state/quota/growth.hpp"

#include "protocol/model/local_state.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/quota/owners.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// A larger write could use up the reserves in a few requests.
constexpr std::uint64_t reserved_write_bytes_max = 8192;

std::size_t free_output_bytes(const model::check& stored) {
  return std::max(stored.output.size(), guaranteed_output_bytes);
}

class growth_counter {
public:
  explicit growth_counter(const state& current) : state_(current) {}

  growth total() const {
    auto sum = total_;
    if (sum.bytes > reserved_write_bytes_max)
      sum.kind = ordinary;
    return sum;
  }

  void operator()(const model::kv_operation& write) {
    using verb = model::kv_verb;
    const bool locks = write.verb == verb::lock;
    const bool unlocks = write.verb == verb::unlock;
    if (!locks && !unlocks && write.verb != verb::set &&
        write.verb != verb::cas)
      return;
    const auto& shard = state_.shard_for(write.key);
    auto old = shard.get(write.key);
    auto bytes = key_bytes(write.key.size(), write.value.size(),
                           locks || (!unlocks && old && old->session));
    if (write.ttl > span{} && shard.limits().find(write.key) == nullptr)
      bytes += expiry_bytes(write.key.size());
    // Semaphores update their list of holders with check-and-set.
    auto kind = locks || (old && write.verb == verb::cas) ? upkeep : ordinary;
    add(owner_of_key(write.key), bytes, size_of(old),
        unlocks || (locks && old) ? essential : kind);
  }
  void operator()(const model::keys_restore& restore) {
    for (const auto& entry : restore.there)
      add(owner_of_key(entry.key),
          key_bytes(entry.key.size(), entry.value.size(), false),
          size_of(state_.shard_for(entry.key).get(entry.key)), ordinary);
  }
  void operator()(const model::transaction& batch) {
    for (const model::any_operation& step : batch.operations)
      std::visit(*this, step);
  }

  void operator()(const model::catalog_register& write) {
    const auto& name = write.node.name;
    is_member_ = std::ranges::any_of(write.checks, is_member_check);
    if (!write.skip_node_update || !state_.catalog.node(name))
      put_node(write.node);
    if (write.service)
      put_service(name, *write.service);
    for (const auto& check : write.checks)
      put_check(name, check);
  }
  void operator()(const model::node_operation& step) {
    if (is_put(step.verb))
      put_node(step.node);
  }
  void operator()(const model::service_operation& step) {
    if (is_put(step.verb))
      put_service(step.service.node, step.service);
  }
  void operator()(const model::check_operation& step) {
    if (is_put(step.verb))
      put_check(step.check.node, step.check);
  }
  void operator()(const model::session_create& write) {
    put(write.session, 0, upkeep);
  }
  // A node has one coordinate without a segment, but any number with one.
  void operator()(const model::coordinate_update& batch) {
    for (const auto& update : batch.updates)
      if (!update.segment.empty())
        put(update, 0, upkeep);
  }
  void operator()(const model::query_put& write) {
    replace(write.query, state_.queries.get(write.query.id));
  }

  void operator()(const model::acl_change& change) {
    std::visit(*this, change.what);
  }
  // Operators need a token to delete data, and workloads to stay registered.
  void operator()(const model::acl_token_put& write) {
    using kind = model::acl_token_put::kind;
    const auto& acl = state_.acl;
    auto old = write.how == kind::legacy
                   ? acl.token_of_secret(write.token.secret)
                   : acl.token(write.token.accessor);
    auto bytes = record_bytes(write.token) +
                 link_bytes * (write.policies.size() + write.roles.size());
    if (write.how == kind::clone)
      bytes += size_of(acl.token(write.source));
    add(old ? owner_of_record(*old) : owner_of_new_token(write), bytes,
        size_of(old), write.how == kind::bootstrap ? essential : upkeep);
  }
  // An update may revoke a permission.
  void operator()(const model::acl_policy_put& write) {
    auto old = state_.acl.policy(write.policy.id);
    put(write.policy, size_of(old), old ? essential : ordinary);
  }
  void operator()(const model::acl_role_put& write) {
    auto old = state_.acl.role(write.role.id);
    add(owner_of_record(write.role),
        record_bytes(write.role) + link_bytes * write.policies.size(),
        size_of(old), old ? essential : ordinary);
  }
  void operator()(const model::acl_binding_rule_put& write) {
    replace(write.rule, state_.acl.binding_rule(write.rule.id));
  }
  void operator()(const model::acl_auth_method_put& write) {
    replace(write.method, state_.acl.auth_method(write.method.name));
  }

  void operator()(const model::mesh_command& command) {
    if (auto change = model::decode_change(command.change))
      std::visit(*this, std::as_const(*change));
  }
  void operator()(const model::config_put& write) {
    replace(write.entry,
            mesh_of(state_).find(kind_of(write.entry), write.entry.name));
  }
  // Operators must be able to close access, so denials may use the reserves.
  void operator()(const model::intention_put& write) {
    auto old = mesh_of(state_).intention(write.what.id);
    if (denies(write.what))
      put(write.what, size_of(old), essential);
    else
      replace(write.what, old);
  }
  void operator()(const model::intentions_set& write) {
    std::uint64_t before = 0;
    std::uint64_t after = 0;
    std::uint64_t allowing_before = 0;
    std::uint64_t allowing_after = 0;
    for (const auto& old :
         mesh_of(state_).intentions_for(write.destination, write.source)) {
      before += size_of(old);
      allowing_before += denies(*old) ? 0 : size_of(old);
    }
    for (const auto& record : write.all) {
      after += record_bytes(record);
      allowing_after += denies(record) ? 0 : record_bytes(record);
    }
    // Timestamps vary in length, so an unchanged record can grow a little.
    const auto slack = allowing_before / 16;
    auto kind = before > 0 ? upkeep : ordinary;
    model::intention sample;
    sample.destination = write.destination;
    add(owner_of_record(sample), after, before,
        allowing_after <= allowing_before + slack &&
                after - allowing_after > before - allowing_before
            ? essential
            : kind);
  }

  // The other commands delete records, or are built by servers and have their
  // own limits.
  template <class Other>
  void operator()(const Other&) {}

private:
  static constexpr auto ordinary = growth_kind::ordinary;
  static constexpr auto upkeep = growth_kind::upkeep;
  static constexpr auto essential = growth_kind::essential;
  static constexpr std::uint64_t link_bytes = 92; // a UUID in a list

  static bool denies(const model::intention& record) {
    return record.action == "deny";
  }
  static bool is_put(model::record_verb verb) {
    return verb == model::record_verb::set || verb == model::record_verb::cas;
  }
  template <class Pointer>
  static std::uint64_t size_of(const Pointer& record) {
    return record ? record_bytes(*record) : 0;
  }

  // Completes the token as applying the command will.
  record_owner owner_of_new_token(const model::acl_token_put& write) const {
    const auto& acl = state_.acl;
    auto token = write.token;
    if (write.how == model::acl_token_put::kind::clone &&
        token.description.empty())
      if (auto source = acl.token(write.source))
        token.description = source->description;
    for (const auto& link : write.roles)
      if (auto role =
              link.id.empty() ? acl.role_named(link.name) : acl.role(link.id))
        token.roles.push_back(role->id);
    for (const auto& link : write.policies)
      if (auto policy = acl.linkable_policy(link))
        token.grants.policies.push_back(policy->id);
    return owner_of_record(token);
  }

  void add(const record_owner& owner, std::uint64_t after, std::uint64_t before,
           growth_kind kind) {
    if (after <= before)
      return;
    total_.bytes += after - before;
    total_.kind = std::min(total_.kind, is_member_ ? essential : kind);
    total_.adds_records = total_.adds_records || before == 0;
    // A fleet's nodes are a large group, but new hosts must be able to join.
    if (is_member_ && owner.kind == record_kind::node)
      return;
    if (auto held = attributed_bytes(state_, owner, total_.bytes);
        held > total_.owner_bytes) {
      total_.owner_bytes = held;
      total_.owner = describe_owner(owner);
    }
  }
  template <class Record>
  void put(const Record& record, std::uint64_t before, growth_kind kind) {
    add(owner_of_record(record), record_bytes(record), before, kind);
  }
  template <class Record, class Pointer>
  void replace(const Record& record, const Pointer& old) {
    put(record, size_of(old), old ? upkeep : ordinary);
  }

  void put_node(const model::node& node) {
    replace(node, state_.catalog.node(node.name));
  }
  void put_service(const std::string& node, model::service instance) {
    instance.node = node;
    replace(instance, state_.catalog.service(node, instance.id));
    auto key = record_key({model::fold(node), instance.id});
    services_[key] = std::make_shared<model::service>(std::move(instance));
  }
  void put_check(const std::string& node, model::check check) {
    check.node = node;
    auto written =
        services_.find(record_key({model::fold(node), check.service_id}));
    if (auto owner = written != services_.end()
                         ? written->second
                         : state_.catalog.service(node, check.service_id)) {
      check.service_name = owner->name;
      check.service_tags = owner->tags;
    }
    auto old = state_.catalog.check(node, check.id);
    if (old && check.output.size() <= free_output_bytes(*old))
      check.output = old->output;
    const bool is_maintenance =
        check.id == model::node_maintenance_id ||
        check.id == model::service_maintenance_prefix + check.service_id;
    const auto kind = old ? upkeep : ordinary;
    put(check, size_of(old), is_maintenance ? essential : kind);
  }

  const state& state_;
  growth total_{.kind = essential, .adds_records = false};
  bool is_member_ = false;
  // The services that the command has written. Checks copy their tags.
  std::map<std::string, catalog_table::service_ptr> services_;
};

bool truncate_output(const catalog_table& catalog, const std::string& node,
                     model::check& check) {
  constexpr std::string_view note = " ... (truncated: storage quota)";
  auto old = catalog.check(node, check.id);
  if (!old || check.output.size() <= free_output_bytes(*old))
    return false;
  auto size = free_output_bytes(*old) - note.size();
  // Do not split a UTF-8 sequence.
  while (size > 0 && static_cast<unsigned char>(check.output[size]) >> 6U == 2)
    --size;
  check.output.resize(size);
  check.output += note;
  return true;
}

} // namespace

std::uint64_t tombstone_bytes(const state& current) {
  std::uint64_t bytes = 0;
  for (const auto& shard : current.shards)
    bytes += shard.tombstone_bytes();
  return bytes;
}

std::uint64_t state_memory(const state& current) {
  auto bytes = current.catalog.bytes() + current.queries.bytes() +
               current.acl.bytes() + mesh_of(current).bytes();
  for (const auto& shard : current.shards)
    bytes += shard.bytes();
  peerings_of(current).peers.each("", [&](const auto&, const auto& peer) {
    bytes += peer->catalog.bytes();
    return true;
  });
  return bytes;
}

growth growth_of(const state& current, const model::command& command) {
  growth_counter counter(current);
  std::visit(counter, static_cast<const model::any_command&>(command));
  return counter.total();
}

bool truncate_outputs(const state& current, model::command& command) {
  bool has_changed = false;
  if (auto* write = std::get_if<model::catalog_register>(&command))
    for (auto& check : write->checks)
      has_changed |= truncate_output(current.catalog, write->node.name, check);
  if (auto* batch = std::get_if<model::transaction>(&command))
    for (auto& step : batch->operations)
      if (auto* write = std::get_if<model::check_operation>(&step))
        has_changed |=
            truncate_output(current.catalog, write->check.node, write->check);
  return has_changed;
}

} // namespace praetor::storage
