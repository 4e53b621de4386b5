#include "http/routes/acl_row.hpp"

#include "http/routes/routes.hpp"

namespace praetor::http::routes {
namespace {

constexpr route acl_table[] = {
    acl_row("/v1/acl/auth-method", acl_auth_method, "PUT",
            "Create an auth method"),
    acl_row("/v1/acl/auth-method/", acl_auth_method, "GET,PUT,DELETE",
            "One auth method"),
    acl_row("/v1/acl/auth-methods", acl_auth_methods, "GET",
            "List auth methods", "array"),
    acl_row("/v1/acl/binding-rule", acl_binding_rule, "PUT",
            "Create a binding rule"),
    acl_row("/v1/acl/binding-rule/", acl_binding_rule, "GET,PUT,DELETE",
            "One binding rule"),
    acl_row("/v1/acl/binding-rules", acl_binding_rules, "GET",
            "List binding rules", "array"),
    acl_row("/v1/acl/bootstrap", acl_bootstrap, "PUT",
            "Create the first token"),
    acl_row("/v1/acl/clone/", acl_legacy_clone, "PUT", "Copy an old token"),
    acl_row("/v1/acl/create", acl_legacy_put, "PUT", "Create an old token"),
    acl_row("/v1/acl/destroy/", acl_legacy_destroy, "PUT",
            "Delete an old token", "boolean"),
    acl_row("/v1/acl/info/", acl_legacy_info, "GET", "Read an old token",
            "array"),
    acl_row("/v1/acl/list", acl_legacy_list, "GET", "List old tokens", "array"),
    acl_row("/v1/acl/login", acl_login, "POST",
            "Exchange credentials for a token"),
    acl_row("/v1/acl/logout", acl_logout, "POST", "Give back such a token",
            "boolean"),
    acl_row("/v1/acl/policies", acl_policies, "GET", "List policies", "array"),
    acl_row("/v1/acl/policy", acl_policy, "PUT", "Create a policy"),
    acl_row("/v1/acl/policy/", acl_policy, "GET,PUT,DELETE", "One policy"),
    acl_row("/v1/acl/policy/name/", acl_policy_named, "GET",
            "Read a policy by its name"),
    acl_row("/v1/acl/replication", acl_replication, "GET",
            "Read how tokens are replicated"),
    acl_row("/v1/acl/role", acl_role, "PUT", "Create a role"),
    acl_row("/v1/acl/role/", acl_role, "GET,PUT,DELETE", "One role"),
    acl_row("/v1/acl/role/name/", acl_role_named, "GET",
            "Read a role by its name"),
    acl_row("/v1/acl/roles", acl_roles, "GET", "List roles", "array"),
    acl_row("/v1/acl/rules/translate", acl_translate, "POST",
            "Write old rules in the current syntax", "text"),
    acl_row("/v1/acl/rules/translate/", acl_translate_token, "GET",
            "Read an old token's rules in the current syntax", "text"),
    acl_row("/v1/acl/templated-policies", acl_templates, "GET",
            "List templated policies"),
    acl_row("/v1/acl/templated-policy/name/", acl_template_named, "GET",
            "Read a templated policy"),
    acl_row("/v1/acl/templated-policy/preview/", acl_template_preview, "POST",
            "Read the policy that a template makes"),
    acl_row("/v1/acl/token", acl_token, "PUT", "Create a token"),
    acl_row("/v1/acl/token/", acl_token, "GET,PUT,DELETE", "One token"),
    acl_row("/v1/acl/token/self", acl_own_token, "GET", "Read one's own token"),
    acl_row("/v1/acl/tokens", acl_tokens, "GET", "List tokens", "array"),
    acl_row("/v1/acl/update", acl_legacy_put, "PUT", "Change an old token"),
};

} // namespace

std::span<const route> acl_routes() {
  return acl_table;
}

} // namespace praetor::http::routes
