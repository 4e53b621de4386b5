#include "storage/state/quota/owners.hpp"

#include "storage/state/quota/growth.hpp"

#include <doctest/doctest.h>

#include <functional>

namespace praetor::storage::owners_test {

constexpr std::uint64_t quota = 4U << 20;

std::string uuid_of(int number) {
  return std::to_string(10'000'000 + number) + "-2222-3333-4444-555555555555";
}

// A unique name that has no pattern.
std::string letters_of(int number) {
  auto name = std::to_string(number);
  for (auto& digit : name)
    digit = static_cast<char>(digit - '0' + 'k');
  return name;
}

model::command key(const std::string& name) {
  return model::kv_operation{.key = name, .value = std::string(500, 'x')};
}

model::command instance(const std::string& name, int number) {
  const auto id = std::to_string(number);
  return model::catalog_register{{.name = "n"},
                                 false,
                                 model::service{.id = id, .name = name},
                                 {{.id = id, .service_id = id}}};
}

model::command session(const std::string& name, int number) {
  return model::session_create{
      {.id = uuid_of(number), .name = name, .node = "n"}};
}

using writer = std::function<model::command(int)>;

// Each has the description of its owner.
std::vector<std::pair<std::string, writer>> leaks() {
  return {
      {R"(keys under "apps/job/")",
       [](int n) { return key("apps/job/" + uuid_of(n)); }},
      {R"(keys under "*/")", [](int n) { return key(uuid_of(n) + "/a"); }},
      {R"(keys under "job/")",
       [](int n) {
         return key("job/" + letters_of(n % 500) + "/" + uuid_of(n));
       }},
      {R"(instances and checks of service "job")",
       [](int n) { return instance("job", n); }},
      {R"(instances and checks of service "job-*")",
       [](int n) { return instance("job-" + uuid_of(n), n); }},
      {R"(sessions named "job*" on node "n")",
       [](int n) { return session("job" + std::to_string(n), n); }},
      {R"(nodes and node checks of "vm-*")",
       [](int n) {
         return model::catalog_register{{.name = "vm-" + uuid_of(n)}};
       }},
      {R"(prepared queries for service "job")",
       [](int n) {
         return model::query_put{{.id = uuid_of(n),
                                  .name = letters_of(n),
                                  .wanted = {.service = "job"}}};
       }},
  };
}

struct shared_store {
  state current;
  quota_ledger ledger;
  int serial = 0;

  shared_store() {
    ledger.set_quota(quota);
    check_neighbours();
  }
  bool write(const model::command& command) {
    if (!ledger.admits(growth_of(current, command)))
      return false;
    model::change_set changes;
    REQUIRE(
        apply(current, current.applied + 1, command, changes).failure.text ==
        "");
    ledger.settle({current.applied}, state_memory(current));
    return true;
  }
  void leak(const writer& next) {
    while (write(next(++serial)))
      REQUIRE(state_memory(current) <= quota / 8 * 9);
  }
  void check_neighbours() {
    CHECK(write(instance("shop", ++serial)));
    CHECK(write(session("shop", ++serial)));
    CHECK(write(key("apps/shop/" + uuid_of(++serial))));
  }
};

TEST_CASE("a leak stops at the quota, is named, and leaves room") {
  for (const auto& [description, next] : leaks()) {
    shared_store store;
    store.leak(next);
    CHECK(state_memory(store.current) > quota - 4096);
    CHECK(state_memory(store.current) < quota + (quota / 100));
    CHECK(largest_owners(store.current, 1).at(0).description == description);
    store.check_neighbours();
    CHECK(store.write(instance("new", 0)));
  }
}

TEST_CASE_FIXTURE(shared_store, "room remains after one leak of each kind") {
  for (const auto& [description, next] : leaks())
    leak(next);
  check_neighbours();
}

TEST_CASE_FIXTURE(shared_store, "a leak of unrelated names leaves room") {
  leak([](int n) { return instance(letters_of(n), n); });
  CHECK(state_memory(current) < quota + (quota / 100));
  check_neighbours();
}

TEST_CASE_FIXTURE(shared_store, "a large owner can grow beside a larger one") {
  while (state_memory(current) < quota / 3)
    REQUIRE(write(instance("shop", ++serial)));
  leak([](int n) { return session("job", n); });
  check_neighbours();
}

TEST_CASE_FIXTURE(shared_store, "numbered teams are separate owners") {
  leak([](int n) { return key("teams/team1/" + uuid_of(n)); });
  CHECK(write(key("teams/team2/" + uuid_of(1))));
}

TEST_CASE_FIXTURE(shared_store, "a renamed instance moves to its new owner") {
  REQUIRE(write(instance("store", 1)));
  for (const auto& owner : largest_owners(current, 10))
    if (owner.kind == "service")
      CHECK(owner.description == R"(instances and checks of service "store")");
}

} // namespace praetor::storage::owners_test
