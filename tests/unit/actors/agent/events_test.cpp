#include "actors/agent/agent.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace events_test {

using namespace std::chrono_literals;

std::string id_of(char digit) {
  return digit + std::string("0000000-0000-0000-0000-000000000000");
}

/// An agent whose prober is recorded, or that is alone in its pool.
struct agent_fixture {
  tests::probe_log probes;
  tests::actor_world world;
  tests::fake_raft raft{world};
  std::vector<gossip_event> fired;
  std::vector<model::node_coordinate> told;
  std::shared_ptr<gossip_members> known = std::make_shared<gossip_members>();
  error outcome{errc::ok, {}};
  std::vector<gossip_listener_actor> listeners; // of the recorded prober
  gossip_prober_actor lan;
  agent_actor own;

  explicit agent_fixture(bool alone = true, bool server = true) {
    auto parts = std::make_shared<agent_context>();
    auto facts = std::make_shared<agent_info>();
    facts->node.name = "n";
    facts->node.meta.emplace();
    facts->config.server = server;
    facts->config.datacenter = "dc1";
    parts->info = facts;
    parts->cluster = raft.gate();
    parts->published = raft.readers;
    parts->time = &world.time;
    parts->start_probe = probes.starter();
    parts->lan = lan = alone ? tests::lone_prober(world, "n") : make_prober();
    parts->coordinates = world.stand_in<coordinate_batcher_actor>(
        [this](caf::event_based_actor*) {
          return caf::message_handler{
              [this](at::update, const model::node_coordinate& one) {
                told.push_back(one);
              }};
        });
    known->self = "n";
    own = world.spawn(agent, std::move(parts));
    world.tell(own, at::lead::value, true);
  }
  ~agent_fixture() { world.tell(own, at::stop::value); }

  gossip_prober_actor make_prober() {
    return world.stand_in<gossip_prober_actor>([this](caf::event_based_actor*) {
      return caf::message_handler{
          [this](at::subscribe, const gossip_listener_actor& listener) {
            listeners.push_back(listener);
          },
          [this](at::fire, const gossip_event& what) {
            fired.push_back(what);
            return outcome;
          },
          [this](at::read) { return gossip_members_ptr(known); }};
    });
  }

  tests::reply_ptr<http::rendered_ptr> ask(http::agent::request what) {
    http::agent_action asked;
    asked.request = std::move(what);
    return world.ask<http::rendered_ptr>(own, at::call::value,
                                         std::move(asked));
  }
  http::rendered_ptr call(http::agent::request what) {
    auto reply = ask(std::move(what));
    REQUIRE(reply->value);
    return *reply->value;
  }
  std::string list(const std::string& name = "") {
    return *call(http::agent::list_events{name, 0, 1s})->body;
  }
  static model::user_event make(const std::string& name, char id = '1') {
    model::user_event event;
    event.id = id_of(id);
    event.name = name;
    return event;
  }
  /// Delivers an event that another member has fired.
  void deliver(const gossip::user_event& event) {
    for (auto& listener : listeners)
      world.tell(listener, at::report::value, pool_event{"lan", event});
    if (listeners.empty()) // the lone prober echoes the events that it fires
      world.ask<error>(lan, at::fire::value,
                       gossip_event{event.name, event.payload});
  }
  void hear(const model::user_event& event) {
    deliver({event.time, event.name, model::encode_content(event)});
  }
  void fire(const std::string& name, char id = '1') {
    CHECK(call(http::agent::fire_event{make(name, id)})->status == 200);
  }
};

TEST_CASE_FIXTURE(agent_fixture, "who is alone hears its own events at once, "
                                 "each at a time of its own") {
  CHECK(list() == "[]");
  fire("a", '1');
  fire("b", '2');
  CHECK(list().find(R"("Name":"a","Payload":null)") != std::string::npos);
  CHECK(list().find(R"("LTime":1)") != std::string::npos);
  CHECK(list().find(R"("LTime":2)") != std::string::npos);
  CHECK(list("a").find(R"("Name":"b")") == std::string::npos);
}

TEST_CASE("a member spreads its event, and lists it when it has heard it") {
  agent_fixture fixture(false);
  auto answer = fixture.call(http::agent::fire_event{fixture.make("a")});
  CHECK(answer->body->find(R"("LTime":0)") != std::string::npos);
  REQUIRE(fixture.fired.size() == 1);
  CHECK(fixture.fired[0].name == "a");
  CHECK(fixture.list() == "[]");
  auto heard = fixture.make("a");
  heard.time = 7;
  fixture.hear(heard);
  CHECK(fixture.list().find(R"("LTime":7)") != std::string::npos);
  fixture.outcome = fail(errc::too_large, "too long");
  answer = fixture.call(http::agent::fire_event{fixture.make("b")});
  CHECK(answer->status == 413);
  CHECK(*answer->body == "too long");
}

TEST_CASE_FIXTURE(agent_fixture, "events for others, those of exec and broken "
                                 "ones are not listed") {
  auto other = make("a");
  other.node_filter = "other";
  hear(other);
  hear(make(model::remote_exec_event));
  deliver({1, "a", "\xff"});
  CHECK(list() == "[]");
  http::agent::register_service web;
  web.definition.service.name = "web";
  call(web);
  other.node_filter = "";
  other.service_filter = "web";
  hear(other);
  CHECK(list() != "[]");
}

TEST_CASE_FIXTURE(agent_fixture, "who waits is answered by the next event of "
                                 "that name, or after its time") {
  fire("a", '1');
  auto index = model::index_of_id(id_of('1'));
  auto named = ask(http::agent::list_events{"a", index, 10s});
  auto none = ask(http::agent::list_events{"none", 1, 10s});
  auto past = ask(http::agent::list_events{"a", index + 1, 10s});
  CHECK(past->value);
  CHECK(named->pending());
  fire("b", '2');
  CHECK(named->pending());
  fire("a", '3');
  REQUIRE(named->value);
  CHECK((*named->value)->headers.back().value ==
        std::to_string(model::index_of_id(id_of('3'))));
  CHECK(none->pending());
  world.pass(10s);
  REQUIRE(none->value);
  CHECK(*(*none->value)->body == "[]");
}

TEST_CASE("a server tells its keeper where it is, now and then") {
  agent_fixture fixture(false);
  fixture.known->coordinates["n"].vector[0] = 0.5;
  fixture.world.pass(coordinate_interval * 2);
  REQUIRE(!fixture.told.empty());
  CHECK(fixture.told[0].node == "n");
  CHECK(fixture.told[0].place.vector[0] == 0.5);
  auto before = fixture.told.size();
  fixture.world.pass(coordinate_interval * 10);
  CHECK(fixture.told.size() >= before + 5);
  CHECK(fixture.told.size() <= before + 10);
}

TEST_CASE("who is not led by anybody keeps its place to itself") {
  agent_fixture fixture(false);
  fixture.world.tell(fixture.own, at::lead::value, false);
  fixture.world.pass(coordinate_interval * 4);
  CHECK(fixture.told.empty());
}

TEST_CASE("the servers of each datacenter are told with where they are") {
  agent_fixture fixture(false);
  for (auto* name : {"n", "m.dc2"}) {
    auto& one = fixture.known->members[name];
    one.name = name;
    one.tags = gossip::pack_tags(
        {{"role", "consul"}, {"dc", one.name == "n" ? "dc1" : "dc2"}});
    fixture.known->coordinates[name];
  }
  auto& client = fixture.known->members["c"];
  client.tags = gossip::pack_tags({{"role", "node"}, {"dc", "dc1"}});
  auto body = *fixture.call(http::agent::datacenter_coordinates{})->body;
  CHECK(body.starts_with(R"([{"Datacenter":"dc1","AreaID":"wan",)"
                         R"("Coordinates":[{"Node":"n","Segment":"",)"));
  CHECK(body.find(R"({"Datacenter":"dc2","AreaID":"wan",)"
                  R"("Coordinates":[{"Node":"m",)") != std::string::npos);
}

} // namespace events_test
} // namespace praetor::actors
