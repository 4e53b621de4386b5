#include "protocol/model/acl/acl_markers.hpp"

#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/command.hpp"

#include <algorithm>

namespace praetor::model {

acl_grants* grants_of(acl_change& change) {
  if (auto* put = std::get_if<acl_token_put>(&change.what))
    return &put->token.grants;
  auto* put = std::get_if<acl_role_put>(&change.what);
  return put ? &put->role.grants : nullptr;
}

void mark_current_rules(acl_change& change) {
  if (auto* token = std::get_if<acl_token_put>(&change.what))
    token->token.modified = by_current_rules;
  else if (auto* method = std::get_if<acl_auth_method_put>(&change.what))
    method->method.modified = by_current_rules;
  else if (auto* binding = std::get_if<acl_binding_rule_put>(&change.what);
           binding && binding->rule.bind_type == template_bind_type)
    binding->rule.modified = by_current_rules;
}

void mark_template_links(acl_change& change) {
  const auto* grants = grants_of(change);
  if (!grants || std::ranges::none_of(grants->templates, is_custom_template,
                                      &templated_policy::name))
    return;
  if (auto* put = std::get_if<acl_token_put>(&change.what))
    put->token.hash = resolve_templates_marker;
  else
    std::get<acl_role_put>(change.what).role.hash = resolve_templates_marker;
}

} // namespace praetor::model
