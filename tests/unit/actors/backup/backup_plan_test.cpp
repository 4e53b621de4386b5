#include "actors/backup/backup_plan.hpp"

#include "storage/state/codec.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::backup_plan_test {

struct three_servers {
  struct host {
    backup_settings settings{.path = "/default", .encryption_key_file = ""};
    http::backup_keys keys;
  };
  std::map<std::string, host> hosts{{"a", {}}, {"b", {}}, {"c", {}}};
  std::string leader = "a";
  bool is_gate_open = true;
  std::set<std::string> new_locations; // outside the servers
  storage::state state;

  void set_path(const std::string& id, const std::string& path) {
    hosts[id].settings.path = path;
    hosts[id].settings.has_path = true;
  }
  void set_keys(const std::string& id, const http::backup_keys& keys) {
    hosts[id].keys = keys;
    hosts[id].settings.encryption_key_file = keys.empty() ? "" : "/key";
    hosts[id].settings.has_key_file = true;
  }
  backup_plan plan(const std::string& id) {
    backup_context context{state.backup_policy, {}, id == leader, is_gate_open};
    for (const auto& server : hosts)
      context.servers[server.first] = "address";
    return plan_backups(
        id, hosts[id].settings, context,
        [&](const std::string& path) -> result<http::backup_keys> {
          if (!path.empty() && hosts[id].keys.empty())
            return fail(errc::not_found, "no file");
          return path.empty() ? http::backup_keys() : hosts[id].keys;
        },
        [&](const std::string& path, bool has_key_choice) {
          return new_locations.contains(path) && !has_key_choice
                     ? fail(errc::denied, "is new")
                     : status();
        });
  }
  bool commit(const model::backup_policy& policy) {
    model::change_set changes;
    return storage::apply(
               state, state.applied + 1,
               model::backup_policy_set{encode_backup_policy(policy)}, changes)
               .failure.code == errc::ok;
  }
  /// The leader's plan, once no server proposes anything.
  backup_plan settle() {
    for (int round = 0; round < 5; ++round)
      for (const auto& server : hosts)
        if (auto update = plan(server.first).update)
          REQUIRE((round < 4 && commit(*update)));
    return plan(leader);
  }
};

TEST_CASE_FIXTURE(three_servers, "defaults and closed gates store no policy") {
  CHECK(settle().target.path == "/default");
  is_gate_open = false;
  set_path("a", "s3://one");
  CHECK(settle().target.path == "s3://one");
  CHECK_FALSE(state.backup_policy);
}

TEST_CASE_FIXTURE(three_servers,
                  "the location outlives the server that set it") {
  set_path("a", "s3://one");
  set_path("b", "/local");
  settle();
  CHECK(plan("b").conflict == "snapshot.path is /local instead of s3://one");
  hosts.erase("a");
  leader = "b";
  CHECK(settle().target.path == "s3://one");
  CHECK(plan("c").fallback == "/default");
  set_path("c", "/local");
  CHECK(settle().target.path == "/local");
  CHECK(plan("b").conflict == "");
}

TEST_CASE_FIXTURE(three_servers,
                  "a follower edits and removes its own setting") {
  hosts["a"].settings.has_retain = true;
  settle();
  leader = "b";
  hosts["a"].settings.retain = 168;
  CHECK(settle().target.retention.newest == 168);
  hosts["a"] = {};
  CHECK(settle().target.retention.newest == 30);
}

TEST_CASE_FIXTURE(three_servers, "only the default retention thins") {
  CHECK(settle().target.retention.thins);
  hosts["b"].settings.has_retain = true;
  CHECK(settle().target.retention.thins);
  CHECK(plan("b").conflict == "snapshot.retain is 30 instead of unset");
  hosts["a"].settings.has_retain = true;
  CHECK_FALSE(settle().target.retention.thins);
  CHECK_FALSE(plan("c").target.retention.thins);
}

TEST_CASE_FIXTURE(three_servers, "an election expires no backup early") {
  set_path("a", "s3://one");
  set_path("c", "/local");
  hosts["c"].settings.has_retain = true;
  hosts["c"].settings.retain = 3;
  settle();
  leader = "c";
  CHECK(settle().target.path == "s3://one");
  CHECK(settle().target.retention.newest == 30);
  leader = "a";
  CHECK(settle().target.retention.newest == 30);
  hosts["c"].settings.retain = 0;
  leader = "c";
  CHECK(settle().target.retention.newest == 0);
}

TEST_CASE_FIXTURE(three_servers, "a directory does not displace a bucket") {
  set_path("a", "/local");
  set_path("b", "s3://one");
  hosts["c"].settings.path = "s3://one"; // inherited when it joined
  settle();
  leader = "b";
  CHECK(settle().target.path == "s3://one");
  CHECK(plan("b").conflict == "snapshot.path is s3://one instead of /local");
  CHECK(plan("c").fallback == "s3://one");
}

TEST_CASE_FIXTURE(three_servers,
                  "a new bucket needs a key or a choice of none") {
  new_locations = {"s3://one"};
  set_path("a", "s3://one");
  hosts["b"].settings.path = "s3://one"; // inherited when it joined
  for (const auto* id : {"a", "b"}) {
    leader = id;
    CHECK_FALSE(settle().keys);
    CHECK(plan(id).rejection == "is new");
  }
  leader = "c";
  CHECK(settle().target.path == "/default");
  hosts["a"].settings.encryption_key_file = "/mistyped";
  CHECK(plan("a").rejection == "no file");
  CHECK(settle().target.path == "/default");
  set_keys("a", {});
  leader = "a";
  CHECK(settle().keys);
  leader = "b";
  CHECK(settle().keys);
}

TEST_CASE_FIXTURE(three_servers, "uploads to the cluster's bucket never stop") {
  set_path("a", "s3://one");
  settle();
  new_locations = {"s3://one", "s3://two"}; // a script has emptied the first
  CHECK(settle().keys);
  set_path("a", "s3://two");
  CHECK(settle().keys);
  CHECK(plan("a").target.path == "s3://one");
  CHECK(plan("a").rejection == "is new");
  set_keys("a", {"key"});
  CHECK(settle().target.path == "s3://two");
}

TEST_CASE("a bucket is no fallback for another bucket") {
  CHECK(is_backup_fallback("/local", "s3://one"));
  CHECK(is_backup_fallback("s3://one", "/shared"));
  CHECK_FALSE(is_backup_fallback("s3://one", "s3://two"));
  CHECK_FALSE(is_backup_fallback("/shared", "/shared"));
  CHECK_FALSE(is_backup_fallback("", "/shared"));
}

TEST_CASE_FIXTURE(three_servers, "no leader saves without the cluster's key") {
  set_path("a", "s3://one");
  set_keys("b", {"one"});
  CHECK_FALSE(settle().keys);
  set_keys("a", {"two"});
  CHECK_FALSE(settle().keys);
  hosts["b"] = {};
  leader = "b";
  CHECK_FALSE(settle().keys);
  for (const auto* id : {"a", "b", "c"})
    set_keys(id, {});
  CHECK(settle().keys->empty());
}

TEST_CASE_FIXTURE(three_servers, "a new key is used once all servers have it") {
  for (const auto* id : {"a", "b", "c"})
    set_keys(id, {"old"});
  for (const auto* id : {"a", "b", "c"}) {
    CHECK(settle().keys->front() == "old");
    set_keys(id, {"new", "old"});
  }
  CHECK(settle().keys->front() == "new");
}

TEST_CASE_FIXTURE(three_servers,
                  "a Raft snapshot has the policy, but a restore ignores it") {
  set_path("a", "s3://one");
  set_keys("a", {"one"});
  settle();
  CHECK_FALSE(commit(*state.backup_policy));
  const auto bytes = storage::state_encoder(state).next();
  storage::state_decoder decoder;
  REQUIRE(decoder.feed(bytes));
  CHECK(*std::move(decoder).finish()->backup_policy == *state.backup_policy);
  model::restore_part part;
  part.bytes = storage::compress_state(bytes);
  part.last = true;
  storage::state copy;
  model::change_set changes;
  REQUIRE(storage::apply_restore(copy, 1, part, changes));
  CHECK_FALSE(copy.backup_policy);
}

} // namespace praetor::actors::backup_plan_test
