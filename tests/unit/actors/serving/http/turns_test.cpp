// A loop is as quick as its longest message. These tests count what one message
// does, however much there is to do.

#include "actors/serving/blocking_queries.hpp"
#include "actors/serving/http/compression.hpp"
#include "actors/serving/http/http_session.hpp"
#include "http/gzip.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/read_cost.hpp"
#include "tests/support/fake_stream.hpp"
#include "tests/support/stand_ins.hpp"

#include <boost/json.hpp>
#include <doctest/doctest.h>

namespace praetor::actors {
namespace turns_test {

using model::query_kind;

// More than a loop may have in one answer.
constexpr std::size_t many = storage::quick_records_max + 100;

std::string id_of(std::size_t number) {
  auto digits = std::to_string(number);
  return "00000000-0000-0000-0000-" + std::string(12 - digits.size(), '0') +
         digits;
}

// Runs one actor for one message; false if none waits.
bool step(tests::actor_world& world) {
  auto& scheduler = dynamic_cast<caf::scheduler::test_coordinator&>(
      world.system().scheduler());
  if (!scheduler.has_job())
    return false;
  scheduler.run_once();
  return true;
}

// -- a crowd that is told -----------------------------------------------------

struct crowd_fixture {
  std::vector<watch_answer> heard;
  tests::actor_world world;
  tests::fake_raft raft{world};
  response_cache cache{raft.readers};
  watcher_actor session = tests::record_watch_answers(world, heard);
  blocking_queries_actor keeper =
      world.spawn(blocking_queries, &cache, static_cast<clock*>(&world.time),
                  std::uint64_t{7});

  const blocking_queries_state& state() const {
    return static_cast<blocking_queries_ptr>(
               caf::actor_cast<caf::abstract_actor*>(keeper))
        ->state;
  }
  void watch(std::uint64_t number, const std::string& key) {
    auto asked = std::make_shared<http::read_action>();
    asked->query.kind = query_kind::kv_get;
    asked->query.name = asked->cache_key = key;
    asked->options.wait = std::chrono::minutes(5);
    asked->options.index =
        storage::index_of(*raft.readers->state.newest().shared(), asked->query);
    world.tell(keeper, at::watch::value, watch_request{session, number, asked});
  }
  void publish(model::change_set changes) {
    world.post(
        keeper, at::publish::value,
        state_update{raft.readers->state.newest().shared(),
                     std::make_shared<model::change_set>(std::move(changes)),
                     {}});
  }
  struct work {
    std::size_t told = 0;
    std::size_t found = 0;
  };
  // The most that one message did.
  work most() {
    work most;
    for (bool goes_on = true; goes_on;) {
      auto watchers = state().watchers;
      auto groups = state().to_tell.size();
      goes_on = step(world);
      most.told = std::max(most.told, watchers - state().watchers);
      if (state().to_tell.size() > groups)
        most.found = std::max(most.found, state().to_tell.size() - groups);
    }
    return most;
  }
};

TEST_CASE_FIXTURE(crowd_fixture, "of a crowd, one message tells one") {
  raft.set_key("k", "1");
  for (std::size_t i = 1; i <= many; ++i)
    watch(i, "k");
  raft.set_key("k", "2");
  model::change_set changes;
  changes.keys = {"k"};
  publish(changes);
  CHECK(most().told == 1);
  CHECK(heard.size() == many);
}

TEST_CASE_FIXTURE(crowd_fixture, "a change of everything, such as a restored "
                                 "snapshot, is looked at group by group") {
  raft.set_key("first", "v");
  for (std::size_t i = 1; i <= many; ++i)
    watch(i, "k" + std::to_string(i));
  for (std::size_t i = 1; i <= many; ++i)
    raft.set_key("k" + std::to_string(i), "v");
  model::change_set changes;
  changes.everything = true;
  publish(changes);
  auto found = most();
  CHECK(found.told == 1);
  CHECK(found.found <= 64);
  CHECK(heard.size() == many);
}

// -- a client that asks on and on ---------------------------------------------

struct client_fixture {
  std::string date;
  http_services services;
  tests::actor_world world;
  tests::fake_raft raft{world};
  response_cache cache{raft.readers};
  std::shared_ptr<tests::client_side> client =
      std::make_shared<tests::client_side>();
  http_session_actor session;

  client_fixture() {
    services.readers = &cache;
    services.time = &world.time;
    services.date = &date;
    services.node_context = std::make_shared<http::node_context>();
    session =
        world.spawn(http_session, static_cast<const http_services*>(&services));
    auto stream = std::make_shared<std::unique_ptr<io::byte_stream>>(
        std::make_unique<tests::fake_stream>(client));
    world.tell(session, at::adopt::value, stream_handover{stream});
  }
  ~client_fixture() { world.kill(session); }
  void send(std::string requests) {
    world.post(session, at::received::value,
               received_bytes{
                   std::make_shared<const std::string>(std::move(requests))});
  }
};

TEST_CASE_FIXTURE(client_fixture, "of a thousand requests that come at once, "
                                  "one message answers few") {
  std::string requests;
  for (int i = 0; i < 1000; ++i)
    requests += "GET /v1/nothing HTTP/1.1\r\nHost: x\r\n\r\n";
  send(requests);
  std::size_t most = 0;
  for (std::size_t before = 0; step(world); before = client->got.size())
    most = std::max(most, client->got.size() - before);
  auto answer = client->got.size() / 1000;
  CHECK(answer > 0);
  CHECK(most <= 16 * answer);
}

TEST_CASE_FIXTURE(client_fixture,
                  "somebody else compresses a long answer, once "
                  "for all who ask") {
  http::rendered_ptr plain =
      http::text_reply(std::string(2 * quick_gzip_bytes_max, 'x'));
  services.agent = world.stand_in<agent_actor>([&](caf::event_based_actor*) {
    return caf::message_handler{
        [&](at::call, const http::agent_action&) { return plain; }};
  });
  auto packed = http::gzip(*plain->body);
  for (int i = 0; i < 2; ++i) {
    CHECK((find_compressed(*plain) != nullptr) == (i > 0));
    client->got.clear();
    send("GET /v1/agent/members HTTP/1.1\r\nHost: x\r\n"
         "Accept-Encoding: gzip\r\n\r\n");
    world.settle();
    CHECK(client->got.find("Content-Encoding: gzip\r\n") != std::string::npos);
    CHECK(client->got.ends_with("\r\n\r\n" + packed));
  }
}

// -- long answers -------------------------------------------------------------

struct answers_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  response_cache cache{raft.readers};

  void put(const model::command& command) {
    REQUIRE(raft.put(command).failure.text == "");
  }
  void mesh(const model::mesh_change& change) {
    put(model::mesh_command{model::encode_change(change)});
  }
  // Instances of one service on as many nodes, and on one node.
  void fill_catalog(std::size_t i) {
    auto number = std::to_string(i);
    for (auto& node : {std::string("n"), "n" + number}) {
      auto one = tests::register_node(node);
      one.service.emplace();
      one.service->id = "web" + number;
      one.service->name = "web";
      put(one);
    }
    put(tests::create_session(id_of(i)));
  }
  void fill_others(std::size_t i) {
    auto number = std::to_string(i);
    raft.set_key("k/" + number, "v");
    model::acl_policy policy;
    policy.id = id_of(i);
    policy.name = "p" + number;
    put(model::acl_change{model::acl_policy_put{policy, false}});
    model::query_put query;
    query.query.id = id_of(i);
    query.query.name = "q" + number;
    query.query.wanted.service = "web";
    put(query);
    model::intention allowed;
    allowed.id = id_of(i);
    allowed.source.name = "s" + number;
    allowed.destination.name = "web";
    allowed.action = "allow";
    mesh(model::intention_put{allowed, false});
    model::config_put entry;
    entry.entry.name = "s" + number;
    entry.entry.body = model::service_defaults{"grpc", {}, {}, {}};
    mesh(entry);
  }
  static std::string name_for(query_kind kind) {
    switch (kind) {
    case query_kind::kv_list:
    case query_kind::kv_keys:
      return "k/";
    case query_kind::catalog_node:
    case query_kind::health_node:
    case query_kind::node_info:
    case query_kind::session_node:
      return "n";
    case query_kind::health_state:
      return "any";
    case query_kind::config_entries:
      return "service-defaults";
    default:
      return "web";
    }
  }
  // Records in the longest list of the answer.
  static std::size_t records(const boost::json::value& in) {
    std::size_t most = 0;
    if (auto* list = in.if_array()) {
      most = list->size();
      for (auto& one : *list)
        most = std::max(most, records(one));
    } else if (auto* object = in.if_object()) {
      most = object->size();
      for (auto& [name, one] : *object)
        most = std::max(most, records(one));
    }
    return most;
  }
};

TEST_CASE_FIXTURE(answers_fixture, "no question has a loop write down more "
                                   "records than are quickly written") {
  for (std::size_t i = 0; i < many; ++i) {
    fill_catalog(i);
    fill_others(i);
  }
  auto now = raft.readers->state.newest().shared();
  auto ask = [&](int kind) {
    http::read_action asked;
    asked.query.kind = static_cast<query_kind>(kind);
    asked.query.name = name_for(asked.query.kind);
    asked.query.acl = model::acl_kind::policy;
    asked.query.intentions.set({.names = {"web"}});
    return cache.answer(asked, *now);
  };
  constexpr int last = static_cast<int>(model::query_kind_last);
  std::vector<int> long_ones;
  for (int kind = 0; kind <= last; ++kind) {
    auto whole = ask(kind);
    boost::system::error_code failed;
    auto value = boost::json::parse(whole->body ? *whole->body : "", failed);
    if (!failed && records(value) > storage::quick_records_max)
      long_ones.push_back(kind);
  }
  CHECK(long_ones.size() >= 12);
  cache.leave_long_to(world.stand_in<long_reader_actor>(
      [](auto*) { return caf::message_handler{}; }));
  for (auto kind : long_ones) {
    CAPTURE(kind);
    CHECK_FALSE(ask(kind));
  }
}

} // namespace turns_test
} // namespace praetor::actors
