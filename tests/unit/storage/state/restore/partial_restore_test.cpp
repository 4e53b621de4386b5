// A restored part is what it was, and everything else what it is.

#include "storage/state/restore/partial_restore.hpp"

#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/restore/restore_rehearsal.hpp"
#include "tests/support/seed.hpp"
#include "tests/support/state_world.hpp"

#include <doctest/doctest.h>

#include <set>

namespace partial_restore_test {

using namespace praetor;
using namespace praetor::storage;

struct world {
  state now;

  model::outcome run(const model::command& what) {
    model::change_set changes;
    return apply(now, now.applied + 1, what, changes);
  }
  void set(const std::string& key, const std::string& value) {
    REQUIRE(run(model::kv_operation{model::kv_verb::set, key, value})
                .failure.code == errc::ok);
  }
  std::string value(const std::string& key) {
    auto found = now.shards[shard_of(key, now.shards.size())].get(key);
    return found ? found->value : "none";
  }
  /// Carries out the plan as the archiver does; returns what it says.
  restore_plan restore(const state& archived, const std::string& part,
                       const std::string& secret = "") {
    auto plan =
        plan_restore(archived, now, *parse_state_part(part), {secret, 1'000});
    restore_rehearsal rehearsal(now, [](auto&, auto&) { return status(); });
    rehearsal.add(part, plan.commands);
    auto commands = std::move(rehearsal).finish();
    if (!commands)
      FAIL(commands.failure().text);
    for (auto& command : *commands)
      REQUIRE(status_of(run(command)));
    return plan;
  }
};

std::string counts(const restore_plan& plan) {
  return std::to_string(plan.written) + " " + std::to_string(plan.removed) +
         " " + std::to_string(plan.unchanged);
}

TEST_CASE_FIXTURE(world, "a tree of keys is what it was") {
  for (int i = 0; i < 200; ++i)
    set("app/" + std::to_string(i), "old");
  set("application", "old");
  auto archived = now;
  set("app/7", "new");
  set("app/new", "new");
  set("application", "new");
  run(model::kv_operation{model::kv_verb::remove, "app/8"});
  CHECK(counts(restore(archived, "kv/app/")) == "2 1 198");
  CHECK(value("app/7") == "old");
  CHECK(value("app/8") == "old");
  CHECK(value("app/new") == "none");
  CHECK(value("application") == "new");
  run(model::kv_operation{model::kv_verb::remove_tree, "app/"});
  auto plan = restore(archived, "kv/app/");
  CHECK(plan.commands.size() == 2); // 128 keys each
  CHECK(counts(restore(archived, "kv")) == "1 0 200");
}

TEST_CASE_FIXTURE(world, "a service comes back with node and checks") {
  model::catalog_register all;
  all.node.name = "n";
  all.node.address = "10.0.0.1";
  all.service.emplace();
  all.service->id = "web1";
  all.service->name = "web";
  all.checks.resize(1);
  all.checks[0].id = "up";
  all.checks[0].service_id = "web1";
  all.checks[0].status = "passing";
  REQUIRE(run(all).failure.code == errc::ok);
  auto archived = now;
  CHECK(counts(restore(archived, "service/web")) == "0 0 1");
  run(model::catalog_deregister{"n", "", ""});
  CHECK(counts(restore(archived, "service/WEB")) == "1 0 0");
  CHECK(now.catalog.instances("web").size() == 1);
  CHECK(now.catalog.check("n", "up")->status == "passing");
  all.service->id = "web2";
  all.checks.clear();
  run(all);
  CHECK(counts(restore(archived, "service/web")) == "0 1 1");
}

TEST_CASE_FIXTURE(world, "restoring a service preserves its renamed node") {
  model::catalog_register registration;
  registration.node.id = "11111111-1111-1111-1111-111111111111";
  registration.node.name = "old";
  registration.service.emplace();
  registration.service->id = registration.service->name = "web";
  run(registration);
  auto archived = now;
  registration.node.name = "new";
  registration.service->id = registration.service->name = "db";
  run(registration);
  CHECK(counts(restore(archived, "service/web")) == "1 0 0");
  CHECK(now.catalog.service("old", "web"));
  CHECK(now.catalog.service("new", "db"));
}

TEST_CASE("whatever has happened, each part is restored, and twice is once") {
  const std::set<std::string> parts = {"kv",         "queries", "config",
                                       "intentions", "acl",     "service/web"};
  for (auto& part : parts)
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      INFO(part, " ", seed);
      prng random(seed);
      world one;
      for (int i = 0; i < 200; ++i)
        one.run(test::random_command(random, one.now, one.now.applied + 1));
      auto archived = one.now;
      for (int i = 0; i < 200; ++i)
        one.run(test::random_command(random, one.now, one.now.applied + 1));
      // Sessions and the checks of other owners can be conflicts.
      if (part == "service/web") {
        for (auto& check : one.now.catalog.checks_in_state(""))
          if (auto owner =
                  one.now.catalog.service(check->node, check->service_id);
              !owner || model::fold(owner->name) != "web")
            one.run(model::catalog_deregister{check->node, "", check->id});
        for (auto& session : one.now.catalog.sessions())
          one.run(model::session_destroy{session->id});
      }
      one.restore(archived, part);
      auto again = plan_restore(archived, one.now, *parse_state_part(part), {});
      CHECK(again.written == 0);
      CHECK(again.removed == 0);
    }
}

TEST_CASE_FIXTURE(world, "the token of who restores is not removed") {
  run(model::acl_change{model::acl_begin{"root", std::string(36, '1'), 1}});
  auto archived = now;
  for (char digit : {'2', '3'}) {
    model::acl_token_put put;
    put.token.accessor =
        "aaaaaaaa-0000-0000-0000-00000000000" + std::string(1, digit);
    put.token.secret =
        "bbbbbbbb-0000-0000-0000-00000000000" + std::string(1, digit);
    auto done = run(model::acl_change{put});
    REQUIRE_MESSAGE(done.failure.code == errc::ok, done.failure.text);
  }
  auto own = "bbbbbbbb-0000-0000-0000-000000000002";
  CHECK(restore(archived, "acl", own).removed == 1);
  CHECK(now.acl.token_of_secret(own));
}

TEST_CASE("parts have names") {
  CHECK(parse_state_part("kv/")->name == "");
  CHECK(parse_state_part("kv/a/b")->name == "a/b");
  CHECK(parse_state_part("service/a/b")->name == "a/b");
  for (auto* bad : {"", "kva", "service", "service/", "acl/x", "sessions"})
    CHECK_MESSAGE(!parse_state_part(bad), bad);
}

} // namespace partial_restore_test
