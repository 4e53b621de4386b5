#include "protocol/model/acl/acl_gate.hpp"

#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/command.hpp"

#include <algorithm>
#include <utility>

namespace praetor::model {
namespace {

error acl_gate_closed(const std::string& feature) {
  return fail(errc::unavailable,
              feature + " are not available until 24 hours after the last "
                        "server is upgraded (see 'praetor operator features')");
}

bool is_long_lived(const acl_token_put& put) {
  auto expires = span(put.token.expires);
  return put.ttl > token_ttl_max ||
         (put.how != acl_token_put::kind::update && expires > span{} &&
          expires - token_ttl_max > span(put.now));
}

} // namespace

bool writes_template(const acl_change& change) {
  const auto* put = std::get_if<acl_policy_put>(&change.what);
  return put && put->policy.modified == by_template_rules;
}

error template_gate_closed() {
  return acl_gate_closed("custom policy templates");
}

acl_grants* grants_of(acl_change& change) {
  if (auto* put = std::get_if<acl_token_put>(&change.what))
    return &put->token.grants;
  auto* put = std::get_if<acl_role_put>(&change.what);
  return put ? &put->role.grants : nullptr;
}

status pass_acl_gate(acl_change& change, bool is_open) {
  auto* token = std::get_if<acl_token_put>(&change.what);
  auto* method = std::get_if<acl_auth_method_put>(&change.what);
  auto* binding = std::get_if<acl_binding_rule_put>(&change.what);
  modify_index marker = is_open ? by_current_rules : 0;
  if (token)
    token->token.modified = marker;
  if (method)
    method->method.modified = marker;
  bool binds_template =
      binding && binding->rule.bind_type == template_bind_type;
  if (binds_template)
    binding->rule.modified = marker;
  if (is_open)
    return {};
  const auto* grants = grants_of(change);
  if (binds_template || (grants && !grants->templates.empty()))
    return acl_gate_closed("templated policies");
  if ((token && is_long_lived(*token)) ||
      (method && method->method.max_token_ttl > token_ttl_max))
    return acl_gate_closed("token lifetimes above 24 hours");
  return {};
}

status check_program_templates(acl_change& change, feature_set local,
                               feature_set remote) {
  const auto* grants = grants_of(change);
  const auto* binding = std::get_if<acl_binding_rule_put>(&change.what);
  const bool has_link =
      (grants && std::ranges::any_of(grants->templates, is_program_template,
                                     &templated_policy::name)) ||
      (binding && is_program_template(binding->rule.bind_name));
  if (!has_link)
    return {};
  const std::string names =
      "builtin/application, builtin/discovery and builtin/registrar";
  if (!local.allows(feature_id::program_templates))
    return acl_gate_closed(names);
  if (!remote.allows(feature_id::program_templates))
    return fail(errc::unavailable,
                names +
                    " are not available until the servers of all datacenters "
                    "are upgraded (see 'praetor members -wan')");
  return {};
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

status pass_sign_on_gate(acl_change& change, bool is_open) {
  if (is_open)
    return {};
  auto* token = std::get_if<acl_token_put>(&change.what);
  auto* method = std::get_if<acl_auth_method_put>(&change.what);
  if ((method && method->method.type == oidc_method_type) ||
      (token && token->how == acl_token_put::kind::login &&
       !token->source.empty()))
    return acl_gate_closed(
        "auth methods of type oidc (feature single-sign-on)");
  if (token)
    token->token.user.clear();
  return {};
}

void templates_to_identities(acl_grants& grants,
                             const std::string& datacenter) {
  for (auto& link : std::exchange(grants.templates, {})) {
    if (link.name == service_template) {
      grants.services.push_back({variable_of(link), link.datacenters});
    } else if (link.name == node_template) {
      if (link.datacenters.empty())
        link.datacenters.push_back(datacenter);
      for (const auto& scope : link.datacenters)
        grants.nodes.push_back({variable_of(link), scope});
    } else {
      grants.templates.push_back(std::move(link));
    }
  }
}

} // namespace praetor::model
