#include "http/routes/acl_home.hpp"

#include "http/options.hpp"

namespace praetor::http {
namespace {

bool is_global_acl_change(const model::acl_change& change) {
  using put = model::acl_token_put::kind;
  using removal = model::acl_remove::kind;
  if (const auto* token = std::get_if<model::acl_token_put>(&change.what))
    return token->how != put::clone && !token->token.local;
  if (const auto* remove = std::get_if<model::acl_remove>(&change.what))
    return remove->what == removal::policy || remove->what == removal::role ||
           remove->what == removal::legacy_token;
  return std::holds_alternative<model::acl_policy_put>(change.what) ||
         std::holds_alternative<model::acl_role_put>(change.what);
}

} // namespace

action route_acl_request(const route& row, const call& c) {
  auto primary = other_datacenter(c.node.primary_datacenter, c.node);
  if (primary && !c.node.copies_acl)
    return *primary;
  auto local = row.handle(c);
  if (std::holds_alternative<forward_action>(local))
    return local;
  const auto* write = std::get_if<write_action>(&local);
  if (write != nullptr &&
      is_global_acl_change(std::get<model::acl_change>(write->command)))
    return primary ? action(*primary) : local;
  // A secondary returns the requests for records that it does not store.
  auto named = other_datacenter(c.from, c.node);
  const auto* forwarder = c.from.find_header(datacenter_header);
  if (named && (forwarder == nullptr || *forwarder != named->datacenter))
    return *named;
  return local;
}

} // namespace praetor::http
