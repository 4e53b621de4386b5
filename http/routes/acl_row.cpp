#include "http/routes/acl_row.hpp"

#include "http/routes/routes.hpp"

namespace praetor::http::routes {
namespace {

constexpr route acl_table[] = {
    acl_row("/v1/acl/auth-method", acl_auth_method, "PUT",
            "Create an auth method"),
    acl_row("/v1/acl/auth-method/", acl_auth_method, "GET,PUT,DELETE",
            "Read, update or delete an auth method"),
    acl_row("/v1/acl/auth-methods", acl_auth_methods, "GET",
            "List auth methods", "array"),
    acl_row("/v1/acl/binding-rule", acl_binding_rule, "PUT",
            "Create a binding rule"),
    acl_row("/v1/acl/binding-rule/", acl_binding_rule, "GET,PUT,DELETE",
            "Read, update or delete a binding rule"),
    acl_row("/v1/acl/binding-rules", acl_binding_rules, "GET",
            "List binding rules", "array"),
    acl_row("/v1/acl/bootstrap", acl_bootstrap, "PUT",
            "Bootstrap the ACL system"),
    acl_row("/v1/acl/clone/", acl_legacy_clone, "PUT", "Clone a legacy token"),
    acl_row("/v1/acl/create", acl_legacy_put, "PUT", "Create a legacy token"),
    acl_row("/v1/acl/destroy/", acl_legacy_destroy, "PUT",
            "Delete a legacy token", "boolean"),
    acl_row("/v1/acl/info/", acl_legacy_info, "GET", "Read a legacy token",
            "array"),
    acl_row("/v1/acl/list", acl_legacy_list, "GET", "List legacy tokens",
            "array"),
    acl_row("/v1/acl/login", acl_login, "POST", "Log in with an auth method"),
    acl_row("/v1/acl/logout", acl_logout, "POST",
            "Log out and revoke the login token", "boolean"),
    acl_row("/v1/acl/policies", acl_policies, "GET", "List policies", "array"),
    acl_row("/v1/acl/policy", acl_policy, "PUT", "Create a policy"),
    acl_row("/v1/acl/policy/", acl_policy, "GET,PUT,DELETE",
            "Read, update or delete a policy"),
    acl_row("/v1/acl/policy/name/", acl_policy_named, "GET",
            "Read a policy by name"),
    acl_row("/v1/acl/replication", acl_replication, "GET",
            "Read the ACL replication status"),
    acl_row("/v1/acl/role", acl_role, "PUT", "Create a role"),
    acl_row("/v1/acl/role/", acl_role, "GET,PUT,DELETE",
            "Read, update or delete a role"),
    acl_row("/v1/acl/role/name/", acl_role_named, "GET", "Read a role by name"),
    acl_row("/v1/acl/roles", acl_roles, "GET", "List roles", "array"),
    acl_row("/v1/acl/rules/translate", acl_translate, "POST",
            "Translate legacy rules to the current syntax", "text"),
    acl_row("/v1/acl/rules/translate/", acl_translate_token, "GET",
            "Translate a legacy token's rules to the current syntax", "text"),
    acl_row("/v1/acl/templated-policies", acl_templates, "GET",
            "List templated policies"),
    acl_row("/v1/acl/templated-policy/name/", acl_template_named, "GET",
            "Read a templated policy"),
    acl_row("/v1/acl/templated-policy/preview/", acl_template_preview, "POST",
            "Preview the rules of a templated policy"),
    acl_row("/v1/acl/token", acl_token, "PUT", "Create a token"),
    acl_row("/v1/acl/token/", acl_token, "GET,PUT,DELETE",
            "Read, update or delete a token"),
    acl_row("/v1/acl/token/self", acl_own_token, "GET",
            "Read the token of the request"),
    acl_row("/v1/acl/tokens", acl_tokens, "GET", "List tokens", "array"),
    acl_row("/v1/acl/update", acl_legacy_put, "PUT", "Update a legacy token"),
};

} // namespace

std::span<const route> acl_routes() {
  return acl_table;
}

} // namespace praetor::http::routes
