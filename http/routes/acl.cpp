// /v1/acl/: access control. Records are read and written like all others; what
// is wrong with them is told by their table.

#include "http/routes/acl.hpp"
#include "http/auth/credentials.hpp"
#include "http/routes/acl_row.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/acl/builtin_policies.hpp"

namespace praetor::http::routes {
namespace {

using model::acl_kind;
using model::acl_selector;

// The list of those that a parameter ties to another record.
action
read_linked(const call& c, acl_kind kind,
            std::initializer_list<std::pair<const char*, acl_selector>> by) {
  auto asked = read_list(c, kind);
  auto* out = std::get_if<read_action>(&asked);
  if (!out)
    return asked;
  for (auto& [name, selector] : by) {
    auto given = c.from.query_value(name);
    if (given.empty())
      continue;
    if (out->query.linked != acl_selector::any)
      return failed_read(
          error_reply(500, "can only filter by one of policy, role, or "
                           "methodName at a time"));
    out->query.linked = selector;
    out->query.name = given;
  }
  return asked;
}

// With all that the token is linked to, if the client wants that.
action expanded(const call& c, action asked) {
  auto* out = std::get_if<read_action>(&asked);
  if (!out || !c.from.has_query("expanded"))
    return asked;
  auto value = c.from.query_value("expanded");
  auto is_on = value.empty() ? std::optional(true) : parse_bool(value);
  if (!is_on)
    return bad_request("Invalid value for ?expanded: \"" + std::string(value) +
                       "\"");
  if (!*is_on)
    return asked;
  out->form = read_form::expanded;
  out->query.with_links = true;
  out->query.responder.set(
      {.node = c.node.node_name,
       .acl_default_policy = c.node.denies_by_default ? "deny" : "allow",
       .acl_down_policy = c.node.acl_down_policy});
  return asked;
}

// -- writes ------------------------------------------------------------------

// Takes the id of the path into a record that may name it, too; false when
// they differ.
bool take_id(const call& c, std::string& id) {
  if (!id.empty() && id != c.rest)
    return false;
  id = c.rest;
  return true;
}

action differs(const char* what) {
  return bad_request(std::string(what) + " in URL and payload do not match");
}

action put_token(const call& c) {
  auto given = read_acl_token(c.from.body);
  if (!given)
    return bad_request("Token decoding failed: " + given.failure().text);
  using kind = model::acl_token_put::kind;
  model::acl_token_put change;
  change.token = std::move(given->token);
  change.policies = std::move(given->policies);
  change.roles = std::move(given->roles);
  change.ttl = given->ttl;
  // An update may repeat the user that a read has returned.
  if (c.rest.empty() && !change.token.user.empty())
    return bad_request("User field is disallowed outside of an OIDC login");
  change.token.user.clear();
  change.now = c.node.wall_time();
  auto& token = change.token;
  if (auto ok = normalize_templates(token.grants.templates); !ok)
    return bad_request("Invalid TemplatedPolicies: " + ok.failure().text);
  if (!c.rest.empty()) {
    if (!take_id(c, token.accessor))
      return differs("Token Accessor ID");
    change.how = kind::update;
  } else {
    if (token.accessor.empty())
      token.accessor = c.node.make_id();
    if (token.secret.empty())
      token.secret = c.node.make_id();
  }
  auto id = token.accessor;
  return write_and_show(c, std::move(change), acl_kind::token, id);
}

action clone_token(const call& c, std::string_view source) {
  auto given = read_acl_token(c.from.body);
  if (!given)
    return bad_request("Token decoding failed: " + given.failure().text);
  model::acl_token_put change;
  change.how = model::acl_token_put::kind::clone;
  change.source = source;
  change.now = c.node.wall_time();
  change.token.accessor = c.node.make_id();
  change.token.secret = c.node.make_id();
  change.token.description = std::move(given->token.description);
  change.token.name = std::move(given->token.name);
  auto id = change.token.accessor;
  return write_and_show(c, std::move(change), acl_kind::token, id);
}

action acl_bootstrap(const call& c) {
  auto secret = read_bootstrap_secret(c.from.body);
  if (!secret)
    return bad_request("Request decoding failed: " + secret.failure().text);
  if (!secret->empty() && !is_uuid(*secret))
    return bad_request("Invalid BootstrapSecret: it must be a UUID");
  if (secret->starts_with(model::reserved_id_prefix))
    return bad_request("Invalid BootstrapSecret: this UUID is reserved");
  model::acl_token_put change;
  change.how = model::acl_token_put::kind::bootstrap;
  change.token.accessor = c.node.make_id();
  change.token.secret = secret->empty() ? c.node.make_id() : *secret;
  change.now = c.node.wall_time();
  if (c.node.bootstrap_reset)
    change.reset_index = c.node.bootstrap_reset();
  auto id = change.token.accessor;
  auto out = write_and_show(c, std::move(change), acl_kind::token, id);
  auto shown = *out.response.shows;
  shown.form = read_form::first_token;
  out.response.shows = std::make_shared<const read_action>(std::move(shown));
  return out;
}

// -- tokens ------------------------------------------------------------------

action acl_tokens(const call& c) {
  auto list = read_linked(c, acl_kind::token,
                          {{"policy", acl_selector::policy},
                           {"role", acl_selector::role},
                           {"authmethod", acl_selector::auth_method},
                           {"servicename", acl_selector::service}});
  if (auto* out = std::get_if<read_action>(&list);
      out && c.from.has_query("datacenters"))
    out->form = read_form::with_datacenters;
  return list;
}

action acl_token(const call& c) {
  constexpr std::string_view clone_suffix = "/clone";
  if (c.from.verb == method::get)
    return expanded(c,
                    read_one(c, acl_kind::token, c.rest, "Missing token ID"));
  if (c.from.verb == method::delete_)
    return remove(c, model::acl_remove::kind::token, "Missing token ID");
  if (c.rest.ends_with(clone_suffix))
    return clone_token(c,
                       c.rest.substr(0, c.rest.size() - clone_suffix.size()));
  return put_token(c);
}

// Whoever has a token may read it.
action acl_own_token(const call& c) {
  auto asked = read_one(c, acl_kind::token_of_secret, "self", "");
  if (auto* out = std::get_if<read_action>(&asked))
    out->query.name = c.token;
  return expanded(c, std::move(asked));
}

// -- policies and roles
// --------------------------------------------------------

// Secondary datacenters replicate custom templates with the policies.
acl_kind policy_kind(const call& c) {
  return c.from.has_query("templates") ? acl_kind::policy_or_template
                                       : acl_kind::policy;
}

action acl_policies(const call& c) {
  return read_list(c, policy_kind(c));
}

action acl_policy(const call& c) {
  if (c.from.verb == method::get)
    return read_one(c, policy_kind(c), c.rest, "Missing policy ID");
  if (c.from.verb == method::delete_)
    return remove(c, model::acl_remove::kind::policy, "Missing policy ID");
  auto given = read_acl_policy(c.from.body);
  if (!given)
    return bad_request("Policy decoding failed: " + given.failure().text);
  if (c.rest.empty() && !given->id.empty())
    return bad_request("Cannot specify the ID when creating a new policy");
  if (!take_id(c, given->id))
    return differs("Policy ID");
  auto change = model::put_policy(*std::move(given), !c.rest.empty());
  if (is_template_record(change.policy))
    change.policy.modified = 0; // so that the name is rejected
  if (c.rest.empty())
    change.policy.id = c.node.make_id();
  auto id = change.policy.id;
  return write_and_show(c, std::move(change), acl_kind::policy, id);
}

action acl_policy_named(const call& c) {
  // Consul's Go client escapes the name twice.
  constexpr std::string_view escaped_slash = "%2f";
  auto name = model::fold(c.rest);
  if (auto at = name.find(escaped_slash); at != name.npos)
    name.replace(at, escaped_slash.size(), "/");
  return read_one(c, acl_kind::policy_of_name, name, "Missing policy Name");
}

action acl_roles(const call& c) {
  return read_linked(c, acl_kind::role, {{"policy", acl_selector::policy}});
}

action acl_role(const call& c) {
  if (c.from.verb == method::get)
    return read_one(c, acl_kind::role, c.rest, "Missing role ID");
  if (c.from.verb == method::delete_)
    return remove(c, model::acl_remove::kind::role, "Missing role ID");
  auto given = read_acl_role(c.from.body);
  if (!given)
    return bad_request("Role decoding failed: " + given.failure().text);
  if (!take_id(c, given->role.id))
    return differs("Role ID");
  if (auto ok = normalize_templates(given->role.grants.templates); !ok)
    return bad_request("Invalid TemplatedPolicies: " + ok.failure().text);
  model::acl_role_put change{std::move(given->role), std::move(given->policies),
                             !c.rest.empty()};
  if (c.rest.empty())
    change.role.id = c.node.make_id();
  auto id = change.role.id;
  return write_and_show(c, std::move(change), acl_kind::role, id);
}

action acl_role_named(const call& c) {
  return read_one(c, acl_kind::role_of_name, c.rest, "Missing role Name");
}

// -- auth methods and binding rules ------------------------------------------

action acl_binding_rules(const call& c) {
  return read_linked(c, acl_kind::binding_rule,
                     {{"authmethod", acl_selector::auth_method}});
}

action acl_binding_rule(const call& c) {
  if (c.from.verb == method::get)
    return read_one(c, acl_kind::binding_rule, c.rest,
                    "Missing binding rule ID");
  if (c.from.verb == method::delete_)
    return remove(c, model::acl_remove::kind::binding_rule,
                  "Missing binding rule ID");
  auto given = read_binding_rule(c.from.body);
  if (!given)
    return bad_request("BindingRule decoding failed: " + given.failure().text);
  if (!take_id(c, given->id))
    return differs("BindingRule ID");
  model::acl_binding_rule_put change{*std::move(given), !c.rest.empty()};
  if (c.rest.empty())
    change.rule.id = c.node.make_id();
  auto id = change.rule.id;
  return write_and_show(c, std::move(change), acl_kind::binding_rule, id);
}

action acl_auth_methods(const call& c) {
  return read_list(c, acl_kind::auth_method);
}

action acl_auth_method(const call& c) {
  if (c.from.verb == method::get)
    return read_one(c, acl_kind::auth_method, c.rest,
                    "Missing auth method name");
  if (c.from.verb == method::delete_)
    return remove(c, model::acl_remove::kind::auth_method,
                  "Missing auth method name");
  auto given = read_auth_method(c.from.body);
  if (!given)
    return bad_request("AuthMethod decoding failed: " + given.failure().text);
  auto& name = given->name;
  if (!c.rest.empty() && !take_id(c, name))
    return differs("AuthMethod Name");
  model::acl_auth_method_put change{*given, {}};
  if (auto settings = check_method(*given); !settings)
    change.fault = settings.failure().text;
  return write_and_show(c, std::move(change), acl_kind::auth_method, name);
}

constexpr route with_acl_read_parameters(std::string_view parameters,
                                         route row) {
  for (auto& operation : row.operations)
    if (operation.method == "GET")
      operation.parameters = parameters;
  return row;
}

constexpr auto acl_rows = std::to_array({
    acl_row("/v1/acl/auth-method", acl_auth_method, preset::acl_api, "PUT",
            "Create an auth method"),
    acl_row("/v1/acl/auth-method/{name}", acl_auth_method, preset::acl_api,
            "GET,PUT,DELETE", "Read, update or delete an auth method"),
    acl_row("/v1/acl/auth-methods", acl_auth_methods, preset::acl_api, "GET",
            "List auth methods", "array"),
    acl_row("/v1/acl/binding-rule", acl_binding_rule, preset::acl_api, "PUT",
            "Create a binding rule"),
    acl_row("/v1/acl/binding-rule/{name}", acl_binding_rule, preset::acl_api,
            "GET,PUT,DELETE", "Read, update or delete a binding rule"),
    with_acl_read_parameters("+read,authmethod",
                             acl_row("/v1/acl/binding-rules", acl_binding_rules,
                                     preset::acl_api, "GET",
                                     "List binding rules", "array")),
    acl_row("/v1/acl/bootstrap", acl_bootstrap,
            preset::acl_api.with(body_class::credentials), "PUT",
            "Bootstrap the ACL system"),
    route(
        "/v1/acl/policies", acl_policies, preset::acl_api,
        {{"GET", "List policies", "array", "+read,templates", "", "401,404"}}),
    acl_row("/v1/acl/policy", acl_policy, preset::acl_api, "PUT",
            "Create a policy"),
    with_acl_read_parameters("+read,templates",
                             acl_row("/v1/acl/policy/{name}", acl_policy,
                                     preset::acl_api, "GET,PUT,DELETE",
                                     "Read, update or delete a policy")),
    acl_row("/v1/acl/policy/name/{name}", acl_policy_named,
            preset::acl_api.with(path_name::record), "GET",
            "Read a policy by name"),
    acl_row("/v1/acl/role", acl_role, preset::acl_api, "PUT", "Create a role"),
    acl_row("/v1/acl/role/{name}", acl_role, preset::acl_api, "GET,PUT,DELETE",
            "Read, update or delete a role"),
    acl_row("/v1/acl/role/name/{name}", acl_role_named, preset::acl_api, "GET",
            "Read a role by name"),
    with_acl_read_parameters("+read,policy", acl_row("/v1/acl/roles", acl_roles,
                                                     preset::acl_api, "GET",
                                                     "List roles", "array")),
    acl_row("/v1/acl/token", acl_token, preset::acl_api, "PUT",
            "Create a token"),
    with_acl_read_parameters("+read,expanded,user",
                             acl_row("/v1/acl/token/{name}", acl_token,
                                     preset::acl_api, "GET,PUT,DELETE",
                                     "Read, update or delete a token")),
    with_acl_read_parameters("+read,expanded",
                             acl_row("/v1/acl/token/self", acl_own_token,
                                     preset::acl_api, "GET",
                                     "Read the token of the request")),
    with_acl_read_parameters(
        "+read,policy,role,authmethod,servicename,datacenters",
        acl_row("/v1/acl/tokens", acl_tokens,
                preset::acl_api.with(trait::no_authmethod_ns), "GET",
                "List tokens", "array")),
});

} // namespace

const route_rows acl_routes = acl_rows;

} // namespace praetor::http::routes
