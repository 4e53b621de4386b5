#include "protocol/model/command_traits.hpp"

#include "protocol/model/mesh/mesh_change.hpp"

#include <algorithm>

namespace praetor::model::traits {
namespace {

// The part of a row that depends on the kind of an ACL or mesh change.
struct change_row {
  command_fence fence;
  const char* apply_timer;
};

// Each side of a migration creates its initial tokens, deletes expired ones,
// maintains its CA and assigns virtual IPs by itself.
template <class Change>
change_row row_of_change(const Change& /*change*/) {
  if constexpr (among<Change, acl_token_put>)
    return {fenced, "fsm.acl.token"};
  else if constexpr (among<Change, acl_begin>)
    return {unfenced, "fsm.acl.token"};
  else if constexpr (among<Change, acl_policy_put>)
    return {fenced, "fsm.acl.policy"};
  else if constexpr (among<Change, acl_role_put>)
    return {fenced, "fsm.acl.role"};
  else if constexpr (among<Change, acl_binding_rule_put>)
    return {fenced, "fsm.acl.bindingrule"};
  else if constexpr (among<Change, acl_auth_method_put>)
    return {fenced, "fsm.acl.authmethod"};
  else if constexpr (among<Change, config_put, config_remove, config_remove_if>)
    return {fenced, "fsm.config_entry"};
  else if constexpr (among<Change, intention_put, intention_remove,
                           intentions_set>)
    return {fenced, "fsm.intention"};
  else if constexpr (among<Change, authority_set, roots_remove>)
    return {unfenced, "fsm.ca"};
  else if constexpr (among<Change, virtual_ips_enable, manual_virtual_ips_set>)
    return {unfenced, untimed};
  else if constexpr (among<Change, federation_states_set>)
    return {fenced, untimed};
  else
    static_assert(among<Change>, "declare the change's fence and timer");
}

change_row row_of_change(const acl_remove& removal) {
  switch (removal.what) {
  case acl_remove::kind::policy:
    return {fenced, "fsm.acl.policy"};
  case acl_remove::kind::role:
    return {fenced, "fsm.acl.role"};
  case acl_remove::kind::binding_rule:
    return {fenced, "fsm.acl.bindingrule"};
  case acl_remove::kind::auth_method:
    return {fenced, "fsm.acl.authmethod"};
  case acl_remove::kind::expired_tokens:
    return {unfenced, "fsm.acl.token"};
  case acl_remove::kind::token:
  case acl_remove::kind::login_token:
  case acl_remove::kind::legacy_token:
    break;
  }
  return {fenced, "fsm.acl.token"};
}

change_row row_of_content(const command& proposed) {
  auto row = [](const auto& change) { return row_of_change(change); };
  if (const auto* acl = std::get_if<acl_change>(&proposed))
    return std::visit(row, acl->what);
  auto change = decode_change(std::get<mesh_command>(proposed).change);
  return change ? std::visit(row, *change) : change_row{unfenced, untimed};
}

} // namespace

error closed_gate_error() {
  return fail(errc::unavailable,
              "this write is not available until 24 hours after the last "
              "server is upgraded (see 'praetor operator features')");
}

status ungated(feature_set /*enabled*/) {
  return {};
}

bool fenced(const command& /*proposed*/) {
  return true;
}

bool unfenced(const command& /*proposed*/) {
  return false;
}

bool txn_fence(const command& proposed) {
  return std::ranges::any_of(
      std::get<transaction>(proposed).operations, [](const auto& step) {
        return std::holds_alternative<kv_operation>(step);
      });
}

bool change_fence(const command& proposed) {
  return row_of_content(proposed).fence(proposed);
}

const char* change_timer(const command& proposed) {
  return row_of_content(proposed).apply_timer;
}

} // namespace praetor::model::traits
