#include "protocol/model/acl/read_scope.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/model/peering/peering.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

// Every request computes its scope, so longer lists of rules are not searched.
constexpr std::size_t scope_rules_max = 128;

std::string scope_of_all_rules(const authorizer& who) {
  return 'r' + std::to_string(who.id());
}

std::string resource_scope(const authorizer& who, resource what) {
  return who.allows_reading_all(what) ? "" : scope_of_all_rules(who);
}

std::string catalog_scope(const authorizer& who) {
  return who.allows_reading_all(resource::node)
             ? resource_scope(who, resource::service)
             : scope_of_all_rules(who);
}

// Instances may spell their service's name in any letter case, so the scope
// lists the rules that match some spelling.
std::string named_service_scope(const authorizer& who,
                                const read_query& query) {
  if (who.allows_reading_all(resource::service) ||
      !who.allows_reading_all(resource::node) || query.delta_after ||
      !query.peer.empty())
    return catalog_scope(who);
  const std::string_view service = query.name;
  std::string scope = who.allows_by_default() ? "+" : "-";
  std::size_t searched = 0;
  for (auto kind : {&acl_rules::named::exact, &acl_rules::named::prefixes}) {
    const bool is_exact = kind == &acl_rules::named::exact;
    auto add_rule = [&](const std::string& name, access level) {
      if (equal_folded(name,
                       is_exact ? service : service.substr(0, name.size()))) {
        scope += is_exact ? 'e' : 'p';
        scope += static_cast<char>(std::min(level, access::read));
        byte_writer(scope).bytes(name);
      }
      return ++searched > scope_rules_max;
    };
    if (who.has_rule(resource::service, kind, add_rule))
      return scope_of_all_rules(who);
  }
  return scope;
}

} // namespace

std::optional<std::string> read_scope(const authorizer& who,
                                      const read_query& query) {
  switch (query.kind) {
  case query_kind::kv_get:
    return ""; // `may_ask` has checked the only record
  case query_kind::kv_list:
  case query_kind::kv_keys:
    return who.allows_reading_tree(query.name) ? "" : scope_of_all_rules(who);
  case query_kind::catalog_service:
  case query_kind::health_service:
    return named_service_scope(who, query);
  case query_kind::catalog_nodes:
  case query_kind::catalog_services:
  case query_kind::catalog_connect:
  case query_kind::catalog_node:
  case query_kind::health_node:
  case query_kind::health_checks:
  case query_kind::health_connect:
  case query_kind::health_state:
  case query_kind::ingress_service:
  case query_kind::node_dump:
  case query_kind::node_info:
  case query_kind::service_dump:
  case query_kind::coordinate_list:
    return catalog_scope(who);
  case query_kind::session_info:
  case query_kind::session_list:
  case query_kind::session_node:
    return resource_scope(who, resource::session);
  default:
    return std::nullopt;
  }
}

} // namespace praetor::model
