#include "storage/state/acl/acl_checks.hpp"

#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/later_fields.hpp"

namespace praetor::storage {
namespace {

struct acl_proposal_check {
  const acl_table& table;

  status operator()(const model::acl_token_put& put) const {
    // A bootstrap needs no token, so a spent one must not reveal which IDs
    // exist.
    auto spent_at = table.indexes().bootstrap;
    if (put.how != model::acl_token_put::kind::bootstrap ||
        (spent_at != 0 && spent_at != put.reset_index))
      return {};
    if (table.token_of_secret(put.token.secret) ||
        table.token(put.token.secret))
      return bad_input(
          "Invalid BootstrapSecret: a token with that ID already exists");
    return {};
  }

  // A stored policy can be renamed without correcting its rules.
  status operator()(const model::acl_policy_put& put) const {
    auto stored = table.policy(put.policy.id);
    if (stored && stored->rules == put.policy.rules)
      return {};
    return model::check_new_rules(put.policy.rules);
  }

  status operator()(const model::acl_binding_rule_put& put) const {
    const auto& rule = put.rule;
    auto variable = packed_variables(rule.bind_variables);
    if (rule.bind_type != model::template_bind_type) {
      if (variable.empty())
        return {};
      return bad_input(
          "Invalid Binding Rule: BindVars cannot be set when bind type "
          "is not templated-policy");
    }
    if (variable.find(model::later::mark) != std::string::npos)
      return bad_input(
          "Invalid Binding Rule: BindVars contains a control character");
    auto stored = table.binding_rule(rule.id);
    const auto& name = stored ? stored->auth_method : rule.auth_method;
    auto method = table.auth_method(name);
    PRAETOR_ASSERT(method || !stored);
    if (!method)
      return bad_input("cannot find auth method with name \"" + name + "\"");
    return check_template_binding(rule, blank_identity(*method));
  }

  status operator()(const model::acl_auth_method_put& put) const {
    if (put.method.type != "aws-iam")
      return {};
    return bad_input(
        "Invalid Auth Method: Type should be one of: [jwt kubernetes]: aws-iam "
        "is not supported, because praetor cannot verify AWS identities");
  }

  // Unlike in Consul, deleting a missing record succeeds: with status 404,
  // Vault cannot revoke the lease of a token that is already gone.
  status operator()(const model::acl_remove&) const { return {}; }
  status operator()(const model::acl_role_put&) const { return {}; }
  status operator()(const model::acl_begin&) const { return {}; }
};

} // namespace

status check_acl_change(const model::acl_change& change,
                        const acl_table& table) {
  return std::visit(acl_proposal_check{table}, change.what);
}

} // namespace praetor::storage
