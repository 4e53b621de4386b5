#include "storage/state/store.hpp"

#include <doctest/doctest.h>

namespace login_home_test {

using namespace praetor;
using step = model::login_home_set::kind;

void commit(storage::state& state, const model::login_home_set& command) {
  auto decoded = model::decode_command(model::encode(command));
  REQUIRE(decoded);
  model::change_set changes;
  apply(state, state.applied + 1, *decoded, changes);
  state.acl.check_invariants();
}

model::login_home_set inheritance() {
  return {step::inherit,
          {{.name = "pods", .type = "jwt"}},
          {{.id = "1", .auth_method = "pods"},
           {.id = "2", .auth_method = "deleted"}}};
}

TEST_CASE("a new secondary never inherits auth methods") {
  storage::state state;
  commit(state, {step::start});
  commit(state, {step::use_primary});
  commit(state, inheritance());
  CHECK(state.acl.owns_logins());
  CHECK(state.acl.size() == 0);
}

TEST_CASE("a secondary that has used the primary inherits its auth methods") {
  storage::state state;
  commit(state, {step::use_primary});
  commit(state, {step::start});
  CHECK_FALSE(state.acl.owns_logins());
  commit(state, inheritance());
  storage::acl_table restored;
  state.acl.each_record_from("", [&](const auto& /*key*/, const auto& bytes) {
    return static_cast<bool>(restored.restore(bytes, state.applied));
  });
  CHECK(restored.owns_logins());
  CHECK(restored.rules_of("pods").size() == 1);
  CHECK(restored.size() == 2);
}

TEST_CASE("inheritance leaves an imported method of the same name alone") {
  storage::state state;
  REQUIRE(state.acl.restore(model::acl_auth_method{"pods", "kubernetes"}));
  commit(state, inheritance());
  CHECK(state.acl.auth_method("pods")->type == "kubernetes");
  CHECK(state.acl.rules_of("pods").empty());
}

} // namespace login_home_test
