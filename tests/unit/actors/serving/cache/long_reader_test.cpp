#include "actors/serving/cache/long_reader.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/cache/response_cache.hpp"
#include "storage/state/read_cost.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace long_reader_test {

using tests::actor_world;

struct long_fixture {
  actor_world world;
  tests::fake_raft raft{world};
  unsent_answers unsent;
  long_reader_actor reader = world.spawn(long_reader, &unsent);

  long_read asks(const std::string& prefix) {
    auto asked = std::make_shared<http::read_action>();
    asked->query.kind = model::query_kind::kv_list;
    asked->query.name = asked->cache_key = prefix;
    auto now = raft.readers->state.newest();
    return {asked, now.shared(), now->applied, std::nullopt};
  }
  http::rendered_ptr read(const std::string& prefix) {
    auto done =
        world.ask<http::rendered_ptr>(reader, at::read::value, asks(prefix));
    REQUIRE(done->value);
    return *done->value;
  }
};

TEST_CASE_FIXTURE(long_fixture, "a large answer is shared as long as somebody "
                                "reads it, and counted") {
  raft.set_key("k/1", std::string(large_answer_bytes, 'x'));
  auto first = read("k/");
  CHECK(read("k/")->body == first->body);
  CHECK(unsent.bytes() >= large_answer_bytes);
  raft.set_key("k/2", "v");
  CHECK(read("k/")->body != first->body);
  std::weak_ptr<const std::string> held = first->body;
  first = nullptr;
  CHECK(held.expired());
  CHECK(unsent.bytes() == 0);
}

TEST_CASE_FIXTURE(long_fixture, "who may see nothing is told so") {
  auto asked = asks("k/");
  asked.from = reader_rights{fail(errc::denied, "Permission denied"), false};
  auto done = world.ask<http::rendered_ptr>(reader, at::read::value, asked);
  REQUIRE(done->value);
  CHECK((*done->value)->status == 403);
}

TEST_CASE_FIXTURE(long_fixture, "a cache leaves to others what takes long, "
                                "until the answer is at hand") {
  response_cache cache{raft.readers};
  auto asked = asks("k/").asked;
  for (std::size_t i = 0; i <= storage::quick_records_max; ++i)
    raft.set_key("k/" + std::to_string(i), "v");
  auto now = raft.readers->state.newest();
  response_cache alone{raft.readers};
  CHECK(alone.answer(*asked, *now)); // there is nobody else
  cache.leave_long_to(reader);
  std::vector<http::rendered_ptr> heard;
  auto client = world.stand_in<state_listener_actor>(
      [](auto*) { return caf::message_handler{}; });
  auto* self = caf::actor_cast<caf::scheduled_actor*>(client);
  for (std::size_t round = 1; round <= 2; ++round) {
    CHECK_FALSE(cache.answer(*asked, *now));
    world.inside(client, [&] {
      cache.answer_later(self, asked, now.shared(),
                         [&](auto& made) { heard.push_back(made); });
      CHECK(heard.size() < round);
    });
    CHECK(heard.size() == round);
  }
  auto known = cache.answer(*asked, *now);
  REQUIRE(known);
  CHECK(known->body == heard.back()->body);
}

TEST_CASE_FIXTURE(
    long_fixture,
    "queued reads alternate between clients, and abandoned ones are dropped") {
  auto half_closed = std::make_shared<client_presence>();
  half_closed->is_half_closed = true;
  auto history = std::make_shared<http::read_action>();
  history->query.kind = model::query_kind::changes;
  auto sender = world.stand_in<state_listener_actor>(
      [](auto*) { return caf::message_handler{}; });
  std::string outcomes;
  auto send = [&](char client, std::optional<presence_ref> presence) {
    auto job = asks("");
    job.asked = history;
    job.client = static_cast<client_id>(client);
    job.presence = std::move(presence);
    request(caf::actor_cast<caf::scheduled_actor*>(sender), reader,
            at::read::value, job)
        .then(
            [&, client](const http::rendered_ptr& response) {
              outcomes += client;
              outcomes += response->body->find("canceled") == std::string::npos
                              ? '+'
                              : '-';
            },
            [](caf::error&) { FAIL("the reader has stopped"); });
  };
  world.inside(sender, [&] {
    for (int i = 0; i < 3; ++i)
      send('a', half_closed);
    send('b', std::nullopt);
    send('c', presence_ref());
  });
  CHECK(outcomes == "a-b+c-a-a+");
}

} // namespace long_reader_test
} // namespace praetor::actors
