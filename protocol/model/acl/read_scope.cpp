#include "protocol/model/acl/read_scope.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/model/acl/check_secrets.hpp"
#include "protocol/model/query_descriptor.hpp"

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
  switch (descriptor_of(query.kind).scope) {
  case hidden_by::nothing:
    return "";
  case hidden_by::key_rules:
    return who.allows_reading_tree(query.name) ? "" : scope_of_all_rules(who);
  case hidden_by::named_service_rules:
    return named_service_scope(who, query);
  case hidden_by::catalog_rules:
    return catalog_scope(who);
  case hidden_by::session_rules:
    return resource_scope(who, resource::session);
  case hidden_by::token:
    break;
  }
  return std::nullopt;
}

std::optional<std::string> response_scope(const authorizer& who,
                                          const read_query& query) {
  auto scope = read_scope(who, query);
  if (auto writes = credential_scope(who, query); scope && !writes.empty())
    scope->insert(0, 'w' + writes + ':');
  return scope;
}

} // namespace praetor::model
