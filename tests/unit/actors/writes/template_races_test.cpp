// A restore or another write can change the templates between the admission of
// a link and its application.

#include "actors/writes/admit.hpp"
#include "protocol/model/acl/acl_markers.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace template_races_test {

constexpr const char* first_id = "11111111-0000-0000-0000-000000000000";
constexpr const char* second_id = "22222222-0000-0000-0000-000000000000";
constexpr const char* record_id = "33333333-0000-0000-0000-000000000000";
constexpr const char* secret = "44444444-0000-0000-0000-000000000000";

storage::state with_template(const char* id,
                             const char* name = "template:app") {
  storage::state state;
  REQUIRE(state.acl.restore(model::acl_policy{
      id, name, "", R"(key "{{.Name}}" { policy = "read" })"}));
  return state;
}

struct linked_write {
  bool is_role = false;

  model::command command(bool is_update = false) const {
    using kind = model::acl_token_put::kind;
    model::acl_grants grants;
    grants.templates = {{"app", model::template_variables{"web"}}};
    if (is_role)
      return model::acl_change{model::acl_role_put{
          {.id = record_id, .name = "web", .grants = grants}, {}, is_update}};
    return model::acl_change{model::acl_token_put{
        {.accessor = record_id, .secret = secret, .grants = grants},
        is_update ? kind::update : kind::create}};
  }

  // The ID in the stored link, or empty if the record does not exist.
  std::string linked_id(const storage::state& state) const {
    auto id_in = [](const auto& record) {
      return record ? record->grants.templates.at(0).id : std::string();
    };
    return is_role ? id_in(state.acl.role(record_id))
                   : id_in(state.acl.token(record_id));
  }
};

constexpr std::array token_and_role{linked_write{false}, linked_write{true}};

model::command log_entry(model::command command, const storage::state& state,
                         command_origin origin = command_origin::api) {
  auto write = admit(command, {origin, state, {}});
  REQUIRE(write);
  return model::decode_logged(*write->data)->what;
}

// Returns the error's text.
std::string apply_entry(storage::state& state, const model::command& entry) {
  model::change_set changes;
  return storage::apply(state, state.applied + 1, entry, changes).failure.text;
}

TEST_CASE("a link gets the template that has its name when it is applied") {
  for (auto write : token_and_role) {
    auto entry = log_entry(write.command(), with_template(first_id));
    auto restored = with_template(second_id);
    CHECK(apply_entry(restored, entry) == "");
    CHECK(write.linked_id(restored) == second_id);
  }
}

TEST_CASE("a link is rejected if its template is gone by then") {
  for (auto write : token_and_role) {
    auto entry = log_entry(write.command(), with_template(first_id));
    storage::state empty;
    CHECK(apply_entry(empty, entry) == R"(unknown templated policy "app")");
    CHECK(write.linked_id(empty) == "");
  }
}

TEST_CASE("an update that crosses a restore does not revive a broken link") {
  for (auto write : token_and_role) {
    auto before = with_template(first_id);
    auto copy = write.command();
    grants_of(std::get<model::acl_change>(copy))->templates[0].id = first_id;
    copy = log_entry(copy, before, command_origin::replication);
    auto restored = with_template(second_id, "template:App");
    REQUIRE(apply_entry(before, copy) == "");
    // A copy may arrive before its template, and so retains the ID.
    REQUIRE(apply_entry(restored, copy) == "");
    CHECK(apply_entry(restored, log_entry(write.command(true), before)) == "");
    CHECK(write.linked_id(restored) == first_id);
  }
}

} // namespace template_races_test
} // namespace praetor::actors
