#include "storage/state/restore/record_restore.hpp"

#include "protocol/model/command_traits.hpp"

#include <doctest/doctest.h>

namespace praetor::storage::record_restore_test {

TEST_CASE("a conditional ACL change yields to a concurrent write") {
  const std::string id = "50000000-0000-4000-8000-000000000001";
  state now;
  auto run = [&](const model::acl_change& change) {
    model::change_set changes;
    const auto logged = model::decode_command(encode(model::command(change)));
    REQUIRE(logged);
    const auto outcome = apply(now, now.applied + 1, *logged, changes);
    REQUIRE(outcome.failure.code == errc::ok);
    return outcome.accepted;
  };
  using kind = model::acl_remove::kind;
  for (auto [create, update, removal] :
       {std::array<model::acl_change, 3>{
            {{model::acl_policy_put{{id, "a"}}},
             {model::acl_policy_put{{id, "b"}, true}},
             {model::acl_remove{kind::policy, id}}}},
        std::array<model::acl_change, 3>{
            {{model::acl_role_put{{id, "a"}}},
             {model::acl_role_put{{id, "b"}, {}, true}},
             {model::acl_remove{kind::role, id}}}}}) {
    REQUIRE(run(create));
    update.cas = removal.cas = now.applied;
    CHECK(run(update));
    const auto updated_at = now.applied;
    CHECK_FALSE(run(update));
    CHECK_FALSE(run(removal));
    removal.cas = updated_at;
    CHECK(run(removal));
  }
  CHECK_FALSE(now.acl.policy(id));
  CHECK_FALSE(now.acl.role(id));
}

} // namespace praetor::storage::record_restore_test
