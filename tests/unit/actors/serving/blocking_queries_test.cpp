#include "actors/serving/blocking_queries.hpp"

#include "tests/support/watch_fixture.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace blocking_queries_test {

using namespace std::chrono_literals;
using model::query_kind;
using tests::actor_world;
using tests::register_node;
using tests::set_operation;
using tests::watch_fixture;

constexpr span wait = watch_fixture::wait;
constexpr span wait_with_jitter = 17s; // one sixteenth more

TEST_CASE_FIXTURE(watch_fixture, "a write wakes who watches its key, and "
                                 "nobody else") {
  raft.set_key("mine", "1");
  raft.set_key("other", "1");
  watch(1, query_kind::kv_get, "mine");
  watch(2, query_kind::kv_get, "other");
  watch(3, query_kind::kv_get, "min");
  raft.set_key("mine", "2");
  REQUIRE(answered() == numbers{1});
  CHECK(heard[0].answer->index == 3);
}

TEST_CASE_FIXTURE(watch_fixture,
                  "a prefix is woken by keys below it, at any depth, and by "
                  "no sibling") {
  raft.set_key("a/x", "1");
  raft.set_key("b/x", "1");
  watch(1, query_kind::kv_list, "a/");
  watch(2, query_kind::kv_list, "b/");
  watch(3, query_kind::kv_keys, "a/x");
  watch(4, query_kind::kv_list, "");
  raft.set_key("a/y/z", "1");
  CHECK(answered() == numbers{1, 4});
}

TEST_CASE_FIXTURE(
    watch_fixture,
    "an empty prefix is woken from the nearest folder with keys") {
  raft.set_key("config/web/port", "1");
  watch(1, query_kind::kv_list, "config/web,dev/");
  watch(2, query_kind::kv_keys, "config/none/deeper/");
  watch(3, query_kind::kv_list, "none/");
  watch(4, query_kind::kv_list, "config/web/");
  raft.set_key("other", "1");
  CHECK(answered() == numbers{3});
  heard.clear();
  raft.set_key("config/db/port", "1");
  CHECK(answered() == numbers{1, 2});
}

TEST_CASE_FIXTURE(watch_fixture, "a deletion wakes who watches the prefix") {
  raft.set_key("a/x", "1");
  watch(1, query_kind::kv_list, "a/");
  auto remove = set_operation("a/x", "");
  remove.verb = model::kv_verb::remove;
  raft.put(remove);
  REQUIRE(answered() == numbers{1});
  CHECK(heard[0].answer->status == 404);
  CHECK(heard[0].answer->index == 2);
}

TEST_CASE_FIXTURE(watch_fixture,
                  "a service wakes who watches it, not who watches another") {
  auto web = register_node("n");
  web.service.emplace();
  web.service->id = web.service->name = "web";
  auto api = register_node("n");
  api.service.emplace();
  api.service->id = api.service->name = "api";
  raft.put(web);
  raft.put(api);
  watch(1, query_kind::health_service, "web");
  watch(2, query_kind::health_service, "api");
  watch(3, query_kind::catalog_services, "");
  web.service->port = 80;
  raft.put(web);
  CHECK(answered() == numbers{1});
  web.service->tags = {"new"};
  raft.put(web);
  CHECK(answered() == numbers{1, 3});
}

struct trigger_fixture : watch_fixture {
  std::uint16_t port = 0;

  // The fake log records no topics, so the list counts as unchanged from here.
  trigger_fixture() {
    change_instance();
    change_instance();
    raft.readers->state.topics.reset(*raft.readers->state.newest().shared());
  }

  void change_instance() {
    auto web = register_node("n");
    web.service.emplace();
    web.service->id = web.service->name = "web";
    web.service->port = ++port;
    raft.put(web);
  }
  void watch_from(std::uint64_t number, modify_index index) {
    watch(number, asks(query_kind::catalog_services, ""), index);
    world.pass(20ms);
  }
  // Requests the list with its current index, and then changes an instance.
  void watch_change(std::uint64_t number) {
    watch(number, query_kind::catalog_services, "");
    change_instance();
    world.pass(20ms);
  }
};

TEST_CASE_FIXTURE(trigger_fixture,
                  "an unchanged list of services wakes once a second") {
  watch_change(1);
  REQUIRE(answered() == numbers{1});
  watch_change(2);
  world.pass(900ms);
  change_instance();
  CHECK(answered() == numbers{1});
  world.pass(100ms);
  CHECK(answered() == numbers{1, 2});
}

TEST_CASE_FIXTURE(trigger_fixture,
                  "a client that pauses between requests is not delayed") {
  watch_change(1);
  world.pass(1s);
  REQUIRE(answered() == numbers{1});
  SUBCASE("by a change during its next request") {
    watch_change(2);
  }
  SUBCASE("by a change during the pause") {
    change_instance();
    watch_from(2, heard[0].answer->index);
  }
  CHECK(answered() == numbers{1, 2});
}

TEST_CASE_FIXTURE(trigger_fixture,
                  "programs on one host do not delay each other's triggers") {
  const auto first_index =
      storage::index_of(*raft.readers->state.newest().shared(),
                        asks(query_kind::catalog_services, "")->query);
  watch_change(1);
  world.pass(600ms);
  SUBCASE("with the same index") {}
  SUBCASE("with a later index") {
    change_instance();
  }
  watch_from(2, first_index);
  REQUIRE(answered() == numbers{1, 2});
  change_instance();
  world.pass(400ms);
  watch_from(3, heard[0].answer->index);
  CHECK(answered() == numbers{1, 2, 3});
}

TEST_CASE_FIXTURE(trigger_fixture, "a wait that expires delays no trigger") {
  watch(1, query_kind::catalog_services, "");
  while (heard.empty())
    world.pass(100ms);
  watch(2, query_kind::catalog_services, "");
  change_instance();
  world.pass(20ms);
  CHECK(answered() == numbers{1, 2});
}

TEST_CASE_FIXTURE(watch_fixture, "a key does not wake the catalogue's "
                                 "watchers") {
  raft.put(register_node("n"));
  watch(1, query_kind::catalog_nodes, "");
  watch(2, query_kind::session_list, "");
  raft.set_key("k", "v");
  CHECK(heard.empty());
}

TEST_CASE_FIXTURE(watch_fixture,
                  "who has not seen the newest state is answered at once") {
  raft.set_key("k", "1");
  raft.set_key("k", "2");
  watch(1, asks(query_kind::kv_get, "k"), 1);
  REQUIRE(answered() == numbers{1});
  CHECK(heard[0].answer->index == 2);
  CHECK(world.time.timers() == 0);
}

TEST_CASE_FIXTURE(watch_fixture,
                  "an index from the future waits until its time is over") {
  raft.set_key("k", "1");
  watch(1, asks(query_kind::kv_get, "k"), 1000);
  raft.set_key("k", "2");
  CHECK(heard.empty());
  world.pass(wait_with_jitter);
  REQUIRE(answered() == numbers{1});
  CHECK(heard[0].answer->index == 2);
}

TEST_CASE_FIXTURE(watch_fixture,
                  "a wait that ends answers with the state of now, between "
                  "its time and a sixteenth more") {
  raft.set_key("k", "1");
  for (std::uint64_t i = 1; i <= 50; ++i)
    watch(i, query_kind::kv_get, "k");
  world.pass(wait - 4ms);
  CHECK(heard.empty());
  world.pass(500ms);
  CHECK(heard.size() > 0);
  CHECK(heard.size() < 50); // not all together
  world.pass(500ms + 8ms);
  CHECK(heard.size() == 50);
  CHECK(heard[0].answer->index == 1);
  CHECK(heard[0].answer->status == 200);
  CHECK(world.time.timers() == 0);
}

TEST_CASE_FIXTURE(watch_fixture, "nobody is answered twice") {
  raft.set_key("k", "1");
  watch(1, query_kind::kv_get, "k");
  raft.set_key("k", "2");
  raft.set_key("k", "3");
  world.pass(wait_with_jitter);
  CHECK(answered() == numbers{1});
}

TEST_CASE_FIXTURE(watch_fixture, "who does not wait any more is left alone") {
  raft.set_key("k", "1");
  watch(1, query_kind::kv_get, "k");
  watch(2, query_kind::kv_get, "k");
  world.tell(keeper, at::unwatch::value, session, std::uint64_t{1});
  world.tell(keeper, at::unwatch::value, session, std::uint64_t{77});
  CHECK(world.time.timers() == 1);
  raft.set_key("k", "2");
  CHECK(answered() == numbers{2});
  world.tell(keeper, at::unwatch::value, session, std::uint64_t{2});
}

TEST_CASE_FIXTURE(watch_fixture,
                  "all who asked the same get the very same answer") {
  std::vector<watch_answer> others;
  raft.set_key("k/1", "1");
  watch(1, query_kind::kv_list, "k/");
  watch(2, query_kind::kv_list, "k/");
  watch(3, query_kind::kv_list, "k/");
  raft.set_key("k/2", "2");
  REQUIRE(answered() == numbers{1, 2, 3});
  CHECK(heard[0].answer.get() == heard[1].answer.get());
  CHECK(heard[0].answer.get() == heard[2].answer.get());
}

TEST_CASE_FIXTURE(
    watch_fixture,
    "a crowd is told in several turns, so that others get theirs") {
  constexpr std::uint64_t crowd = 1000;
  raft.set_key("k", "1");
  for (std::uint64_t i = 1; i <= crowd; ++i)
    watch(i, query_kind::kv_get, "k");
  std::size_t told_before = crowd;
  auto other = world.stand_in<watcher_actor>([&](caf::event_based_actor*) {
    return caf::message_handler{
        [&](at::watch, const watch_answer&) { told_before = heard.size(); }};
  });
  // It hears of the change after the keeper, and tells somebody at once.
  auto listener =
      world.stand_in<state_listener_actor>([&](caf::event_based_actor* self) {
        return caf::message_handler{
            [&, self](at::publish, const state_update&) {
              self->send(other, at::watch::value, watch_answer{1, nullptr});
            }};
      });
  raft.listeners.push_back(listener);
  raft.set_key("k", "2");
  CHECK(heard.size() == crowd);
  CHECK(told_before < crowd / 2);
}

TEST_CASE_FIXTURE(watch_fixture, "who comes back while the others are being "
                                 "told hears of the next change") {
  raft.set_key("k/1", "1");
  for (std::uint64_t i = 1; i <= 3; ++i)
    watch(i, query_kind::kv_list, "k/");
  auto changes = std::make_shared<model::change_set>();
  changes->keys = {"k/1"};
  raft.listeners.clear(); // the test tells the keeper
  std::vector<state_ptr> states;
  for (auto* value : {"2", "3"}) {
    raft.set_key("k/1", value);
    states.push_back(raft.readers->state.newest().shared());
  }
  for (auto& one : states)
    world.post(keeper, at::publish::value, state_update{one, changes, {}});
  world.post(keeper, at::watch::value,
             watch_request{session, 4, asks(query_kind::kv_list, "k/")});
  world.settle();
  CHECK(answered().size() == 4);
  CHECK(heard.back().answer->index >= 2);
}

TEST_CASE_FIXTURE(watch_fixture,
                  "of one group, those who saw less are woken first") {
  raft.set_key("k", "1");
  watch(1, asks(query_kind::kv_get, "k"), 1);
  watch(2, asks(query_kind::kv_get, "k"), 2); // a later index, same question
  raft.set_key("k", "2");
  CHECK(answered() == numbers{1});
  raft.set_key("k", "3");
  CHECK(answered() == numbers{1, 2});
}

TEST_CASE_FIXTURE(watch_fixture,
                  "watchers of many groups are answered in the order of "
                  "their coming") {
  raft.set_key("k", "1");
  watch(1, query_kind::kv_list, "");
  watch(2, query_kind::kv_get, "k");
  watch(3, query_kind::kv_keys, "k");
  raft.set_key("k", "2");
  CHECK(answered() == numbers{1, 2, 3});
}

TEST_CASE_FIXTURE(watch_fixture, "5,000 hosts can hold 41 watches each") {
  constexpr std::uint64_t watchers = 205'000;
  raft.set_key("k", "1");
  auto asked = asks(query_kind::kv_get, "k");
  asked->options.index = 1;
  for (std::uint64_t i = 1; i <= watchers; ++i)
    world.post(keeper, at::watch::value, watch_request{session, i, asked});
  world.settle();
  CHECK(heard.empty());
  raft.set_key("k", "2");
  CHECK(heard.size() == watchers);
}

TEST_CASE_FIXTURE(watch_fixture, "what nobody waits for is forgotten") {
  raft.set_key("k", "1");
  for (std::uint64_t i = 1; i <= 100; ++i)
    watch(i, query_kind::kv_list, "p" + std::to_string(i));
  for (std::uint64_t i = 1; i <= 50; ++i)
    world.tell(keeper, at::unwatch::value, session, i);
  world.pass(wait_with_jitter);
  CHECK(heard.size() == 50);
  auto& state = static_cast<blocking_queries_ptr>(
                    caf::actor_cast<caf::abstract_actor*>(keeper))
                    ->state;
  CHECK(state.watchers == 0);
  CHECK(state.groups.empty());
  CHECK(state.by_prefix.empty());
  CHECK(state.prefix_lengths.empty());
  CHECK(state.tickets.empty());
  CHECK(state.numbers.empty());
}

TEST_CASE_FIXTURE(tests::watch_fixture, "updates are asked for only while "
                                        "somebody has waited of late") {
  std::string asked;
  auto applier = world.stand_in<state_applier_actor>([&](auto*) {
    return caf::message_handler{
        [&](at::watch, const state_listener_actor&) { asked += "+"; },
        [&](at::unwatch, const state_listener_actor&) { asked += "-"; }};
  });
  auto update = [&](int times) {
    for (int i = 0; i < times; ++i)
      world.tell(keeper, at::publish::value,
                 state_update{raft.readers->state.newest().shared(),
                              std::make_shared<model::change_set>()});
  };
  world.tell(keeper, at::subscribe::value, applier);
  CHECK(asked == "");
  watch(1, model::query_kind::kv_get, "a");
  update(100);
  world.tell(keeper, at::unwatch::value, session, std::uint64_t{1});
  update(1);
  CHECK(asked == "+");
  update(100);
  CHECK(asked == "+-");
  watch(2, model::query_kind::kv_get, "a");
  CHECK(asked == "+-+");
}

} // namespace blocking_queries_test
} // namespace praetor::actors
