#include "storage/state/enrollment/host_tokens.hpp"

#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::storage {
namespace {

status change_host_acl(acl_table& acl, modify_index at,
                       const model::acl_change& change) {
  model::change_set unused;
  return acl.apply(at, change, unused);
}

void remove_host_acl(acl_table& acl, modify_index at,
                     model::acl_remove::kind kind, const std::string& id) {
  model::acl_remove removal;
  removal.what = kind;
  removal.id = id;
  // It fails only for an ID that no host's record can have.
  static_cast<void>(change_host_acl(acl, at, {removal}));
}

model::acl_token_put host_token_put(const model::host_record& host,
                                    const model::host_token& ids,
                                    const std::string& purpose) {
  model::acl_token_put put;
  put.now = host.enrolled_at;
  put.token.accessor = ids.accessor;
  put.token.secret = ids.secret;
  put.token.description = purpose + " token of host " + host.node;
  return put;
}

// Host names may have dots and capitals, which a node identity does not allow.
status grant_own_node(acl_table& acl, modify_index at,
                      const model::host_record& host,
                      model::acl_token_put& agent) {
  if (model::is_identity_name(host.node)) {
    agent.token.grants.nodes.push_back({host.node, host.datacenter});
    return {};
  }
  model::acl_policy_put put;
  put.policy.id = host.agent_token.accessor;
  put.policy.name = "host-" + host.id;
  put.policy.description = "Agent policy of host " + host.node;
  put.policy.datacenters = {host.datacenter};
  put.policy.rules = "node \"" + host.node + "\" { policy = \"write\" }\n" +
                     "service_prefix \"\" { policy = \"read\" }\n";
  agent.policies.push_back({put.policy.id, {}});
  return acl.policy(put.policy.id) ? status() : change_host_acl(acl, at, {put});
}

} // namespace

status create_host_tokens(acl_table& acl, modify_index at,
                          const model::host_record& host) {
  if (auto ok = change_host_acl(acl, at,
                                {model::acl_begin{{}, {}, host.enrolled_at}});
      !ok)
    return ok;
  auto agent = host_token_put(host, host.agent_token, "Agent");
  if (auto ok = grant_own_node(acl, at, host, agent); !ok)
    return ok;
  auto dns = host_token_put(host, host.dns_token, "DNS");
  dns.token.grants.templates.push_back({.name = "builtin/dns"});
  if (auto ok = model::normalize_templates(dns.token.grants.templates); !ok)
    return ok;
  auto admin = host_token_put(host, host.admin_token, "Local administration");
  admin.policies.push_back({model::management_policy_id, {}});
  for (const auto* put : {&agent, &dns, &admin}) {
    if (put->token.secret.empty() || acl.token(put->token.accessor))
      continue;
    // The first server's secret may exist as the initial management token.
    if (auto initial = acl.token_of_secret(put->token.secret))
      remove_host_acl(acl, at, model::acl_remove::kind::token,
                      initial->accessor);
    if (auto ok = change_host_acl(acl, at, {*put}); !ok)
      return ok;
  }
  // Otherwise, anyone could still bootstrap a management token.
  if (auto indexes = acl.indexes();
      indexes.bootstrap == 0 && !host.admin_token.secret.empty()) {
    indexes.bootstrap = indexes.tokens;
    acl.restore(indexes);
  }
  return {};
}

void delete_host_tokens(acl_table& acl, modify_index at,
                        const model::host_record& host) {
  using kind = model::acl_remove::kind;
  for (const auto* ids :
       {&host.agent_token, &host.dns_token, &host.admin_token})
    if (auto token = acl.token_of_secret(ids->secret))
      remove_host_acl(acl, at, kind::token, token->accessor);
  remove_host_acl(acl, at, kind::policy, host.agent_token.accessor);
}

std::vector<std::string> host_acl_ids(const state& current) {
  std::vector<std::string> ids;
  if (current.enrollment)
    for (const auto& host : current.enrollment->hosts.values(""))
      for (const auto* token :
           {&host->agent_token, &host->dns_token, &host->admin_token})
        if (!token->accessor.empty())
          ids.push_back(token->accessor);
  return ids;
}

status check_host_tokens_remain(const state& current,
                                const model::acl_change& change) {
  const auto* removal = std::get_if<model::acl_remove>(&change.what);
  const auto* put = std::get_if<model::acl_token_put>(&change.what);
  const bool updates =
      put != nullptr && put->how == model::acl_token_put::kind::update;
  if (!current.enrollment || (removal == nullptr && !updates))
    return {};
  // A host's policy has the ID of its agent token.
  auto token = current.acl.token(updates ? put->token.accessor : removal->id);
  if (!updates && removal->what == model::acl_remove::kind::legacy_token)
    token = current.acl.token_of_secret(removal->id);
  if (!token || token->expires != 0 || !token->auth_method.empty())
    return {};
  for (const auto& host : current.enrollment->hosts.values(""))
    if (token->secret == host->admin_token.secret ||
        (!updates && (token->secret == host->agent_token.secret ||
                      token->secret == host->dns_token.secret)))
      return bad_input(
          "the enrolled host " + host->node +
          " depends on this ACL record; to remove the host and its "
          "tokens, run 'praetor cluster revoke " +
          host->node + "'");
  return {};
}

} // namespace praetor::storage
