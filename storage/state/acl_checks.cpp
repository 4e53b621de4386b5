#include "storage/state/acl_checks.hpp"

#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_rules.hpp"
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
      return fail(
          errc::bad_input,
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
    auto variable = rule.bind_variables ? rule.bind_variables->name : "";
    if (rule.bind_type != model::template_bind_type) {
      if (variable.empty())
        return {};
      return fail(errc::bad_input,
                  "Invalid Binding Rule: BindVars cannot be set when bind type "
                  "is not templated-policy");
    }
    if (variable.find(model::later::mark) != std::string::npos)
      return fail(
          errc::bad_input,
          "Invalid Binding Rule: BindVars contains a control character");
    auto stored = table.binding_rule(rule.id);
    const auto& name = stored ? stored->auth_method : rule.auth_method;
    auto method = table.auth_method(name);
    PRAETOR_ASSERT(method || !stored);
    if (!method)
      return fail(errc::bad_input,
                  "cannot find auth method with name \"" + name + "\"");
    return check_template_binding(rule, blank_identity(*method));
  }

  status operator()(const model::acl_auth_method_put& put) const {
    const auto& type = put.method.type;
    if (type != "aws-iam" && type != "oidc")
      return {};
    return fail(
        errc::bad_input,
        "Invalid Auth Method: Type should be one of: [jwt kubernetes]: " +
            type +
            (type == "oidc" ? " is a Consul Enterprise feature"
                            : " is not supported, because praetor cannot "
                              "verify AWS identities"));
  }

  status operator()(const model::acl_remove& removal) const {
    using kind = model::acl_remove::kind;
    const auto& id = removal.id;
    // Applying the command reports a malformed ID.
    if (removal.what != kind::auth_method && !is_uuid(id))
      return {};
    switch (removal.what) {
    case kind::token:
      return deletable(table.token(id).get(), "token");
    case kind::policy:
      return deletable(table.policy(id).get(), "policy");
    case kind::role:
      return deletable(table.role(id).get(), "role");
    case kind::binding_rule:
      return deletable(table.binding_rule(id).get(), "binding rule");
    case kind::auth_method:
      return deletable(table.auth_method(id).get(), "auth method");
    default:
      return {};
    }
  }

  status operator()(const model::acl_role_put&) const { return {}; }
  status operator()(const model::acl_begin&) const { return {}; }

  static status deletable(const void* record, const std::string& noun) {
    if (record)
      return {};
    return fail(errc::not_found, "Cannot find " + noun + " to delete");
  }
};

} // namespace

status check_acl_change(const model::acl_change& change,
                        const acl_table& table) {
  PRAETOR_ASSERT(!change.what.valueless_by_exception());
  return std::visit(acl_proposal_check{table}, change.what);
}

} // namespace praetor::storage
