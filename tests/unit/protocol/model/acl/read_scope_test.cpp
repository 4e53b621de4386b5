#include "protocol/model/acl/read_scope.hpp"

#include "protocol/base/prng.hpp"

#include <doctest/doctest.h>

namespace praetor::model::read_scope_test {
namespace {

constexpr std::array names{"", "w", "W", "web", "Web", "WEB", "web2", "db"};

authorizer random_token(prng& chance, resource what) {
  constexpr std::array levels{access::deny, access::read, access::write};
  acl_rules rules;
  if (chance.below(4) > 0)
    rules.of(resource::node).prefixes[""] = access::read;
  for (auto count = chance.below(4); count > 0; --count) {
    auto& named = rules.of(what);
    auto& kind = chance.below(2) == 0 ? named.exact : named.prefixes;
    const auto level = levels.at(chance.below(levels.size()));
    kind[names.at(chance.below(names.size()))] = level;
  }
  return {rules, chance.below(2) == 0};
}

void check_scopes(query_kind kind, resource what,
                  const std::vector<std::string>& records) {
  constexpr std::size_t tokens = 400;
  prng chance(1);
  read_query query;
  query.kind = kind;
  query.name = "web";
  std::map<std::optional<std::string>, std::string> visible_by_scope{
      {"", std::string(records.size(), 'y')}};
  for (std::size_t i = 0; i < tokens; ++i) {
    const auto who = random_token(chance, what);
    const bool sees_node =
        what == resource::key || who.allows(resource::node, "n", access::read);
    std::string visible;
    for (const auto& name : records)
      visible += sees_node && who.allows(what, name, access::read) ? 'y' : 'n';
    CHECK(visible_by_scope.emplace(read_scope(who, query), visible)
              .first->second == visible);
  }
  CHECK(visible_by_scope.size() < tokens * 3 / 4);
}

} // namespace

TEST_CASE("tokens with equal scopes see the same records") {
  check_scopes(query_kind::kv_list, resource::key, {"web", "web2", "web/a"});
  check_scopes(query_kind::health_service, resource::service,
               {"web", "Web", "WEB", "wEb"});
  check_scopes(query_kind::health_state, resource::service,
               {"web", "Web", "db", "other"});
}

} // namespace praetor::model::read_scope_test
