#include "actors/serving/secondary/acl_writes.hpp"

#include "actors/acl/ask_rights.hpp"
#include "actors/serving/execution.hpp"
#include "http/auth/method_config.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"
#include "protocol/model/acl/acl_templates.hpp"

namespace praetor::actors {
namespace {

// Covers one failed round of replication and its retry.
constexpr span replication_wait_max = std::chrono::seconds(8);
constexpr std::size_t parallel_revocations_max = 64;

// The links of a token, or those that a binding rule gives to every login.
model::acl_token_put links_of_change(const model::acl_change& change) {
  if (const auto* token = std::get_if<model::acl_token_put>(&change.what))
    return *token;
  model::acl_token_put links;
  const auto* put = std::get_if<model::acl_binding_rule_put>(&change.what);
  if (put == nullptr || put->rule.bind_name.find("${") != std::string::npos)
    return links;
  const auto& rule = put->rule;
  if (rule.bind_type == "policy")
    links.policies.push_back({"", rule.bind_name});
  else if (rule.bind_type == "role")
    links.roles.push_back({"", rule.bind_name});
  else if (rule.bind_type == model::template_bind_type)
    links.token.grants.templates.push_back({rule.bind_name});
  return links;
}

// The API path of a linked record that the table lacks, or an empty string.
std::string missing_link_path(const model::acl_change& change,
                              const storage::acl_table& table) {
  auto path = [](const std::string& kind, const model::acl_link& link) {
    return "/v1/acl/" + kind + (link.id.empty() ? "/name/" : "/") +
           http::encode_query(link.id.empty() ? link.name : link.id);
  };
  const auto links = links_of_change(change);
  for (const auto& link : links.policies)
    if (!table.linkable_policy(link))
      return path("policy", link);
  for (const auto& link : links.roles)
    if (!(link.id.empty() ? table.role_named(link.name) : table.role(link.id)))
      return path("role", link);
  for (const auto& link : links.token.grants.templates)
    if (model::is_custom_template(link.name) &&
        !table.custom_template(link.name))
      return path("templated-policy", {"", link.name});
  return {};
}

// The primary executes the logins of an inherited method with global tokens,
// so changes to the copy would have no effect.
bool changes_global_method(const model::acl_change& change,
                           const storage::acl_table& table) {
  if (const auto* put = std::get_if<model::acl_auth_method_put>(&change.what))
    return put->method.token_locality == "global";
  model::acl_binding_rule rule;
  if (const auto* put = std::get_if<model::acl_binding_rule_put>(&change.what))
    rule = put->rule;
  else if (const auto* removal = std::get_if<model::acl_remove>(&change.what))
    rule.id = removal->id;
  auto stored = table.binding_rule(rule.id);
  auto method = table.auth_method((stored ? *stored : rule).auth_method);
  return method && method->token_locality == "global";
}

bool has_logins_outside(const storage::acl_table& table,
                        const std::string& method,
                        const std::string& datacenter) {
  bool is_found = false;
  table.tokens().each("", [&](const auto& /*key*/, const auto& token) {
    is_found = model::equal_folded(token->auth_method, method) &&
               token->datacenter != datacenter;
    return !is_found;
  });
  return is_found;
}

// Installers create an auth method of the same name in every datacenter, which
// would lock out the workloads of another. Scripts also create their own method
// again in order to change it.
bool replaces_foreign_method(const http::write_action& write,
                             const storage::acl_table& table,
                             const std::string& datacenter) {
  const auto* put = std::get_if<model::acl_auth_method_put>(
      &std::get<model::acl_change>(write.command).what);
  if (put == nullptr || !write.origin ||
      write.origin->match.row->pattern != write.origin->path)
    return false;
  auto stored = table.auth_method(put->method.name);
  return stored && stored->config_json != put->method.config_json &&
         stored->config_json !=
             http::without_oidc_settings(put->method.config_json) &&
         has_logins_outside(table, stored->name, datacenter);
}

struct secondary_acl_write {
  open_request to;
  const serving_parts* with;
  std::shared_ptr<const http::write_action> write;
  std::function<void()> proceed;
  instant deadline = with->time->now() + replication_wait_max;

  void call_primary(std::string method, std::string target,
                    const api_callback& done) const {
    ask_keeper(to.actor(), {with->access, with->cluster, with->datacenters},
               {.method = std::move(method),
                .target = std::move(target),
                .token = replication_secret(*with->access->own())},
               if_awaited<http::api_response>(to, done));
  }

  // Clients link to a policy right after they have created it in the primary.
  void await_links(const std::string& confirmed = {},
                   modify_index index = 0) const {
    auto path = missing_link_path(std::get<model::acl_change>(write->command),
                                  with->readers->newest().shared()->acl);
    if (path.empty() || with->time->now() >= deadline)
      return proceed();
    // Once the record is known to exist, a blocking query paces the loop.
    call_primary("GET",
                 path != confirmed
                     ? path
                     : "/v1/acl/policy/" +
                           std::string(model::management_policy_id) +
                           "?wait=100ms&index=" + std::to_string(index),
                 [*this, path](const http::api_response& response) {
                   if (!response.is_ok())
                     return proceed();
                   await_links(path, response.index);
                 });
  }

  void revoke_in_primary(std::vector<std::string> accessors) const {
    if (accessors.empty())
      return proceed();
    const auto count = std::min(accessors.size(), parallel_revocations_max);
    auto pending = std::make_shared<std::size_t>(count);
    auto rest = std::make_shared<decltype(accessors)>(std::move(accessors));
    auto done = [*this, pending, rest](const http::api_response& response) {
      if (!response.is_ok())
        refuse(to, fail(errc::unavailable,
                        "failed to revoke the auth method's tokens that the "
                        "primary datacenter stores: " +
                            response.body));
      else if (--*pending == 0)
        revoke_in_primary(std::move(*rest));
    };
    for (std::size_t i = 0; i < count; ++i) {
      call_primary("DELETE", "/v1/acl/token/" + rest->back(), done);
      rest->pop_back();
    }
  }
};

// Logins from before a method was inherited have their tokens in the primary.
std::vector<std::string> inherited_logins(const storage::acl_table& table,
                                          const std::string& method) {
  std::vector<std::string> accessors;
  table.tokens().each("", [&](const auto& /*key*/, const auto& token) {
    if (token->local && !is_own_token(*token) &&
        model::equal_folded(token->auth_method, method))
      accessors.push_back(token->accessor);
    return true;
  });
  return accessors;
}

} // namespace

void prepare_federated_write(
    const open_request& to, const serving_parts& with,
    const std::shared_ptr<const http::write_action>& write,
    const std::function<void()>& proceed) {
  const auto& change = std::get<model::acl_change>(write->command);
  auto newest = with.readers->newest().shared();
  if (!to.acl_datacenter().empty() &&
      replaces_foreign_method(*write, newest->acl, to.acl_datacenter()))
    return to.answer(http::error_reply(
        409, "the primary datacenter has an auth method of this name, which "
             "this datacenter shares: update that one, or choose another name. "
             "Separate auth methods need acl.enable_token_replication"));
  if (!with.node_context->copies_acl)
    return proceed();
  if (changes_global_method(change, newest->acl))
    return refuse(to, bad_input("Invalid Auth Method: TokenLocality 'global' "
                                "requires the primary datacenter; add ?dc=" +
                                with.node_context->primary_datacenter));
  const secondary_acl_write steps{to, &with, write, proceed};
  const auto* removal = std::get_if<model::acl_remove>(&change.what);
  if (removal != nullptr &&
      removal->what == model::acl_remove::kind::auth_method)
    steps.revoke_in_primary(inherited_logins(newest->acl, removal->id));
  else
    steps.await_links();
}

} // namespace praetor::actors
