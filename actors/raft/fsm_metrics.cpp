#include "actors/raft/fsm_metrics.hpp"

#include "protocol/model/mesh/mesh_change.hpp"

namespace praetor::actors {
namespace {

template <class... Types, class Variant>
bool holds_any_of(const Variant& variant) {
  return (std::holds_alternative<Types>(variant) || ...);
}

const char* first_matching_timer(
    std::initializer_list<std::pair<bool, const char*>> timers) {
  for (auto [matches, name] : timers)
    if (matches)
      return name;
  return nullptr;
}

const char* acl_fsm_timer(const model::acl_change& command) {
  using kind = model::acl_remove::kind;
  const auto& change = command.what;
  const auto* removal = std::get_if<model::acl_remove>(&change);
  auto removed = removal != nullptr ? removal->what : kind::token;
  return first_matching_timer({
      {holds_any_of<model::acl_policy_put>(change) || removed == kind::policy,
       "fsm.acl.policy"},
      {holds_any_of<model::acl_role_put>(change) || removed == kind::role,
       "fsm.acl.role"},
      {holds_any_of<model::acl_binding_rule_put>(change) ||
           removed == kind::binding_rule,
       "fsm.acl.bindingrule"},
      {holds_any_of<model::acl_auth_method_put>(change) ||
           removed == kind::auth_method,
       "fsm.acl.authmethod"},
      {true, "fsm.acl.token"},
  });
}

const char* mesh_fsm_timer(const model::mesh_change& change) {
  return first_matching_timer({
      {holds_any_of<model::config_put, model::config_remove,
                    model::config_remove_if>(change),
       "fsm.config_entry"},
      {holds_any_of<model::intention_put, model::intention_remove,
                    model::intentions_set>(change),
       "fsm.intention"},
      {holds_any_of<model::authority_set, model::roots_remove>(change),
       "fsm.ca"},
  });
}

const char* fsm_timer(const model::command& change) {
  if (const auto* acl = std::get_if<model::acl_change>(&change))
    return acl_fsm_timer(*acl);
  if (const auto* mesh = std::get_if<model::mesh_command>(&change)) {
    auto decoded = model::decode_change(mesh->change);
    return decoded ? mesh_fsm_timer(*decoded) : nullptr;
  }
  return first_matching_timer({
      {holds_any_of<model::kv_operation, model::keys_restore>(change),
       "fsm.kvs"},
      {holds_any_of<model::transaction>(change), "fsm.txn"},
      {holds_any_of<model::catalog_register>(change), "fsm.register"},
      {holds_any_of<model::catalog_deregister>(change), "fsm.deregister"},
      {holds_any_of<model::session_create, model::session_destroy>(change),
       "fsm.session"},
      {holds_any_of<model::reap_tombstones>(change), "fsm.tombstone"},
      {holds_any_of<model::autopilot_set>(change), "fsm.autopilot"},
      {holds_any_of<model::query_put, model::query_remove>(change),
       "fsm.prepared-query"},
      {holds_any_of<model::coordinate_update>(change),
       "fsm.coordinate.batch-update"},
  });
}

} // namespace

void measure_command(const metrics_recorder& metrics,
                     const model::command& command, span duration) {
  if (const auto* name = fsm_timer(command))
    metrics.time(name, duration);
  // Earlier parts of a snapshot are only collected.
  const auto* part = std::get_if<model::restore_part>(&command);
  if (part != nullptr && part->last) {
    metrics.count("raft.restore");
    metrics.time("raft.restoreUserSnapshot", duration);
  }
}

} // namespace praetor::actors
