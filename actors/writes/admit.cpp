#include "actors/writes/admit.hpp"

#include "actors/writes/jwt_references.hpp"
#include "actors/writes/mesh_writes.hpp"
#include "http/pattern.hpp"
#include "protocol/health/external/definition.hpp"
#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_markers.hpp"
#include "protocol/model/command_traits.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/limit_checks.hpp"
#include "protocol/model/mesh/permissive_tls.hpp"
#include "storage/state/acl/acl_checks.hpp"
#include "storage/state/acl/template_writes.hpp"
#include "storage/state/enrollment/host_tokens.hpp"
#include "storage/state/mesh/expansions.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/migration/record.hpp"
#include "storage/state/name_checks.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// The feature gate is not among these, because no origin may skip it.
struct write_checks {
  bool limits = false;         // request limits, names, budgets and patterns
  bool external_nodes = false; // those with checks stay external
  bool acl_records = false;    // the rules for new ACL records
  bool jwt_providers = false;
  bool permissive_tls = false;
  bool fence = false;  // rejects early what applying the log would reject
  bool locks = false;  // the leader enforces lock delays and starts TTLs
  bool serial = false; // the leader checks budgets again, one write at a time
};

write_checks checks_for_origin(command_origin origin) {
  switch (origin) {
  case command_origin::api:
    return {.limits = true,
            .external_nodes = true,
            .acl_records = true,
            .jwt_providers = true,
            .permissive_tls = true,
            .fence = true,
            .locks = true,
            .serial = true};
  case command_origin::restore_plan:
    return {.limits = true,
            .jwt_providers = true,
            .permissive_tls = true,
            .fence = true};
  case command_origin::bootstrap:
    return {.jwt_providers = true, .permissive_tls = true, .serial = true};
  // The agent has checked the limits of its registrations.
  case command_origin::agent:
    return {.locks = true};
  // Data that was accepted once must not fail the rules for new input.
  case command_origin::restore:
  case command_origin::replication:
  case command_origin::migration:
  case command_origin::server:
    break;
  }
  return {};
}

// Checks a command's regular expressions before it enters the log. Applying
// the log never does: nodes may have different versions of the library.
status check_patterns(const model::command& command) {
  if (const auto* put = std::get_if<model::query_put>(&command)) {
    if (put->query.pattern.regexp.empty())
      return {};
    auto ok = model::check_template(put->query, http::compile_pattern);
    return ok ? ok
              : fail(ok.failure().code,
                     "failed compiling template: " + ok.failure().text);
  }
  const auto* change = std::get_if<model::acl_change>(&command);
  const auto* put =
      change ? std::get_if<model::acl_binding_rule_put>(&change->what)
             : nullptr;
  return put ? model::check_selector(put->rule.selector, http::compile_pattern)
             : status();
}

status check_command_limits(const model::command& command,
                            const storage::state& state) {
  auto ok = model::check_limits(command, [&](auto& node, auto& id) {
    return state.catalog.service(node, id);
  });
  if (ok)
    ok = storage::check_names(command, state.catalog);
  if (ok)
    ok = storage::check_expansions(state, command);
  return ok ? check_patterns(command) : ok;
}

void keep_nodes_external(model::command& command,
                         const storage::catalog_table& catalog) {
  auto keep = [&](model::node& update) {
    if (const auto stored = catalog.node(update.name);
        stored && health::external::is_external(*stored) &&
        !catalog.checks_of_node(update.name).empty())
      health::external::keep_external_marks(*stored, update);
  };
  if (auto* put = std::get_if<model::catalog_register>(&command)) {
    if (!put->skip_node_update)
      keep(put->node);
  } else if (auto* batch = std::get_if<model::transaction>(&command)) {
    for (auto& step : batch->operations)
      if (auto* operation = std::get_if<model::node_operation>(&step))
        keep(operation->node);
  }
}

status prepare_acl_record(model::acl_change& change,
                          const write_context& context) {
  if (auto ok = storage::check_host_tokens_remain(context.state, change); !ok)
    return ok;
  if (auto ok = storage::prepare_template_write(change, context.state.acl); !ok)
    return ok;
  mark_template_links(change);
  return storage::check_acl_change(change, context.state.acl);
}

status prepare_mesh_command(model::command& command, write_checks checks,
                            const write_context& context) {
  auto& bytes = std::get<model::mesh_command>(command).change;
  auto change = model::decode_change(bytes);
  if (!change)
    return change.failure();
  const auto& mesh = storage::mesh_of(context.state);
  if (checks.jwt_providers) {
    if (auto ok = prepare_jwt_references(*change, mesh); !ok)
      return ok;
    bytes = model::encode_change(*change);
  }
  const auto* put = std::get_if<model::config_put>(&*change);
  if (put && checks.permissive_tls)
    if (auto ok = check_permissive_tls(put->entry, mesh); !ok)
      return ok;
  return checks.limits ? check_rbac_size(*change, mesh) : status();
}

status prepare_command(model::command& command, write_checks checks,
                       const write_context& context) {
  if (checks.external_nodes)
    keep_nodes_external(command, context.state.catalog);
  // Servers without this feature reject the mark, or show it to clients.
  if (auto* put = std::get_if<model::catalog_register>(&command);
      put && !context.features.allows(model::feature_id::release_0_7))
    for (auto& check : put->checks)
      model::set_unconfirmed(check, false);
  if (checks.limits)
    if (auto ok = check_command_limits(command, context.state); !ok)
      return ok;
  if (std::holds_alternative<model::mesh_command>(command))
    return prepare_mesh_command(command, checks, context);
  auto* change = std::get_if<model::acl_change>(&command);
  if (change && checks.acl_records)
    if (auto ok = prepare_acl_record(*change, context); !ok)
      return ok;
  if (change)
    mark_current_rules(*change);
  return {};
}

bool takes_locks(const model::command& command) {
  auto is_lock = [](const auto& step) {
    const auto* key = std::get_if<model::kv_operation>(&step);
    return key && key->verb == model::kv_verb::lock;
  };
  const auto* batch = std::get_if<model::transaction>(&command);
  return batch ? std::ranges::any_of(batch->operations, is_lock)
               : is_lock(command);
}

// The leader finds an agent's fence in the stamp, and applies it to the node of
// the author, who must therefore be writing that node.
model::stamp stamp_with_fence(const model::command& command,
                              const write_context& context) {
  const auto* put = std::get_if<model::catalog_register>(&command);
  const auto* removal = std::get_if<model::catalog_deregister>(&command);
  if (command.fence == 0 || (put == nullptr && removal == nullptr))
    return context.stamp;
  const auto& node = put != nullptr ? put->node.name : removal->node;
  auto by = context.stamp.by;
  if (!by)
    by = std::make_shared<const model::author>(model::author{{}, node, {}});
  return by->node == node ? model::stamp{command.fence, by} : context.stamp;
}

} // namespace

result<proposal> admit(model::command& command, const write_context& context) {
  if (auto ok = traits_of(command).gate(context.features); !ok)
    return ok.failure();
  auto checks = checks_for_origin(context.origin);
  if (auto ok = prepare_command(command, checks, context); !ok)
    return ok.failure();
  if (checks.fence && is_fenced(context.state) && writes_homed_data(command))
    return storage::fenced_write();
  const auto stamp = stamp_with_fence(command, context);
  proposal admitted;
  admitted.data.bytes_ = std::make_shared<const std::string>(
      stamp ? model::encode(stamp, command) : model::encode(command));
  admitted.needs_leader_check =
      (checks.locks && (takes_locks(command) || begins_time(command))) ||
      (checks.serial && (model::is_slow_to_decode(*admitted.data) ||
                         storage::needs_serial_check(context.state, command)));
  return admitted;
}

result<proposal> admit(model::command command, command_origin origin,
                       const shared_state& node, model::stamp stamp) {
  auto newest = node.state.newest();
  return admit(command,
               {origin, *newest, node.gossip.features(), std::move(stamp)});
}

} // namespace praetor::actors
