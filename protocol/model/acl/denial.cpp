#include "protocol/model/acl/denial.hpp"

#include "protocol/model/acl/acl.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

// In the order of `resource`.
constexpr std::array<std::string_view, resources> resource_names = {
    "agent",   "event", "intention", "key",      "node", "query",  "service",
    "session", "acl",   "keyring",   "operator", "mesh", "peering"};

std::string permission_name(resource what, access wanted) {
  PRAETOR_ASSERT(wanted >= access::read);
  return std::string(resource_names[static_cast<std::size_t>(what)]) +
         (wanted == access::read   ? ":read"
          : wanted == access::list ? ":list"
                                   : ":write");
}

} // namespace

std::optional<resource> resource_named(std::string_view name) {
  auto found = std::ranges::find(resource_names, name);
  if (found == resource_names.end())
    return std::nullopt;
  return static_cast<resource>(found - resource_names.begin());
}

error token_lacks(const authorizer& who, const std::string& missing) {
  auto& accessor = who.accessor();
  if (accessor == anonymous_token_id)
    return permission_denied("anonymous token lacks " + missing +
                             ". The anonymous token is used implicitly when a "
                             "request does not specify a token.");
  return accessor_lacks(accessor, missing);
}

error lacks_permission(const authorizer& who, resource what, access wanted,
                       std::string_view target) {
  auto missing = "permission '" + permission_name(what, wanted) + "'";
  if (!target.empty())
    missing.append(" on ").append(target);
  return token_lacks(who, missing);
}

status require(const authorizer& who, resource what, access wanted) {
  PRAETOR_ASSERT(static_cast<std::size_t>(what) >= named_resources);
  if (who.allows(what, wanted))
    return {};
  return lacks_permission(who, what, wanted);
}

status require(const authorizer& who, resource what, std::string_view name,
               access wanted) {
  if (who.allows(what, name, wanted))
    return {};
  return lacks_permission(who, what, wanted, quoted(name));
}

status require_stored(const authorizer& who, resource what,
                      std::string_view name, access wanted,
                      std::string_view description) {
  if (who.allows(what, name, wanted))
    return {};
  // Rules for agents and sessions go by the name of a node.
  bool is_node = what == resource::agent || what == resource::session;
  if (who.allows(what, name, access::read) ||
      (is_node && who.allows(resource::node, name, access::read)))
    return lacks_permission(who, what, wanted, quoted(name));
  return lacks_permission(who, what, wanted, description);
}

status require_tree(const authorizer& who, std::string_view prefix) {
  if (who.allows_tree(prefix))
    return {};
  return lacks_permission(who, resource::key, access::write,
                          "all keys with the prefix " + quoted(prefix));
}

status require_all(std::initializer_list<status> checks) {
  for (auto& check : checks)
    if (!check)
      return check.failure();
  return {};
}

} // namespace praetor::model
