#include "actors/serving/http/own_api.hpp"

#include "tests/unit/actors/serving/http/session_world.hpp"

namespace praetor::actors::own_api_test {

struct own_api_fixture : session_world::session_fixture {
  caf::scheduled_actor* self = nullptr;
  caf::actor owner = world.stand_in<caf::actor>([this](auto* spawned) {
    self = spawned;
    return caf::message_handler{[](at::tick) {}};
  });
  own_api api{20};
  std::vector<http::api_response> responses;

  void get(const std::string& target) {
    auto open_session = [this] {
      return open.emplace_back(world.spawn(
          http_session, static_cast<const http_services*>(&services)));
    };
    world.inside(owner, [&] {
      api.call(self, open_session, {.target = target, .token = {}},
               [this](const auto& response) { responses.push_back(response); });
    });
  }
  void put(const std::string& value) {
    auto writer = connect();
    send_put(writer, "/v1/kv/k", value);
  }
};

TEST_CASE_FIXTURE(own_api_fixture,
                  "own_api blocks, and cancels a replaced query") {
  put("old");
  get("/v1/kv/k?index=1");
  get("/v1/kv/k?raw&index=1");
  CHECK_FALSE(world.is_alive(open.at(1)));
  CHECK(api.is_pending());
  put("value");
  REQUIRE(responses.size() == 1);
  CHECK(responses[0].body == "value");
  CHECK(responses[0].index == raft.state().applied);
}

TEST_CASE_FIXTURE(own_api_fixture, "own_api reports each kind of failure") {
  get("/v1/kv/k?index=1");
  world.kill(open.at(0));
  CHECK(responses.at(0).failure().text == "EOF");
  get("/v1/kv/%zz");
  CHECK(responses.at(1).status == 400);
  put(std::string(21, 'x'));
  get("/v1/kv/k?raw");
  CHECK(responses.at(2).status == 0);
  CHECK(responses.at(2).body == "the response exceeds the limit of 20 bytes");
}

} // namespace praetor::actors::own_api_test
