#include "actors/serving/cache/long_reader.hpp"

#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/cache/response_cache.hpp"
#include "http/replies.hpp"
#include "storage/state/read_cost.hpp"
#include "tests/support/stand_ins.hpp"
#include "tests/unit/actors/serving/http/session_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace long_reader_test {

using tests::actor_world;

struct long_fixture {
  memory_ledger ledger{client_memory_limits({.total_bytes = 1U << 30})};
  actor_world world;
  tests::fake_raft raft{world};
  unsent_answers unsent{ledger};
  long_reader_actor reader = spawn_long_reader(world.system(), &unsent, 1);
  response_cache cache{raft.readers};
  state_listener_actor client = world.stand_in<state_listener_actor>(
      [](auto*) { return caf::message_handler{}; });
  caf::scheduled_actor* self = caf::actor_cast<caf::scheduled_actor*>(client);
  std::string executed;
  std::vector<int> statuses;

  long_fixture() { cache.leave_long_to(reader); }

  static std::shared_ptr<http::read_action> asks(const std::string& prefix) {
    auto asked = std::make_shared<http::read_action>();
    asked->query.kind = model::query_kind::kv_list;
    asked->query.name = prefix;
    asked->cache_key = prefix;
    return asked;
  }
  // Each read has the cache of another loop.
  http::rendered_ptr read(const std::string& prefix) {
    response_cache own{raft.readers};
    own.leave_long_to(reader);
    http::rendered_ptr response;
    world.inside(client, [&] {
      own.answer_later(self, asks(prefix), own.newest().shared(),
                       [&](auto& made) { response = made; });
    });
    REQUIRE(response);
    return response;
  }
  void submit(long_read job) {
    cache.run_job(self, std::move(job), [this](auto& response) {
      statuses.push_back(response->status);
    });
  }
  void submit(char token, const std::string& key,
              std::optional<presence_ref> presence = {}) {
    auto run = [this, key](const cancel_check&) {
      executed += key;
      return http::empty_reply(200);
    };
    submit({.run = run,
            .key = key,
            .client = static_cast<client_id>(token),
            .presence = std::move(presence)});
  }
};

TEST_CASE_FIXTURE(session_world::access_fixture,
                  "a queued read hides what is written after a revocation") {
  response_cache guarded(raft.readers, &access);
  guarded.leave_long_to(spawn_long_reader(world.system(), nullptr, 1));
  auto read = long_fixture::asks("web/");
  read->options.token = "10000000-0000-4000-8000-000000000004";
  auto when_queued = guarded.newest().shared();
  change(model::acl_remove{model::acl_remove::kind::token,
                           "10000000-0000-4000-8000-000000000003"});
  raft.set_key("web/password", "new");
  auto client = world.stand_in<state_listener_actor>(
      [](auto*) { return caf::message_handler{}; });
  int status = 0;
  world.inside(client, [&] {
    guarded.answer_later(caf::actor_cast<caf::scheduled_actor*>(client), read,
                         when_queued,
                         [&](auto& response) { status = response->status; });
  });
  CHECK(status == 403);
}

TEST_CASE_FIXTURE(long_fixture, "a large answer is shared as long as somebody "
                                "reads it, and counted") {
  raft.set_key("k/1", std::string(large_answer_bytes, 'x'));
  auto first = read("k/");
  CHECK(read("k/")->body == first->body);
  CHECK(ledger.total() >= large_answer_bytes);
  raft.set_key("k/2", "v");
  CHECK(read("k/")->body != first->body);
  std::weak_ptr<const std::string> held = first->body;
  first = nullptr;
  CHECK(held.expired());
  CHECK(ledger.total() == 0);
}

TEST_CASE_FIXTURE(long_fixture,
                  "a shared job is charged to a client with room") {
  auto large = http::text_reply(std::string(1U << 20, 'x'));
  std::vector<http::rendered_ptr> unread;
  while (unread.emplace_back(unsent.count(large, client_id{1}))->status ==
         200) {
  }
  auto run = [&](const cancel_check&) { return large; };
  world.inside(client, [&] {
    submit({.run = run, .key = "same", .client = client_id{1}});
    submit({.run = run, .key = "same", .client = client_id{2}});
  });
  CHECK(statuses == std::vector{200, 200});
}

TEST_CASE_FIXTURE(long_fixture, "who may see nothing is told so") {
  reader_rights denied{fail(errc::denied, "Permission denied"), false};
  CHECK(encode_read(*asks("k/"), raft.state(), denied)->status == 403);
}

TEST_CASE_FIXTURE(long_fixture, "a cache leaves to others what takes long, "
                                "until the answer is at hand") {
  auto asked = asks("k/");
  for (std::size_t i = 0; i <= storage::quick_records_max; ++i)
    raft.set_key("k/" + std::to_string(i), "v");
  auto now = raft.readers->state.newest();
  response_cache alone{raft.readers};
  CHECK(alone.answer(*asked, *now)); // there is nobody else
  std::vector<http::rendered_ptr> heard;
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
    "a shared job runs once, in the turn of its first free client") {
  world.inside(client, [&] {
    for (const auto* key : {"1", "2", "3", "4"})
      submit('a', key);
    submit('b', "4");
    submit('b', "1");
  });
  CHECK(executed == "1243");
  CHECK(statuses == std::vector(6, 200));
}

TEST_CASE_FIXTURE(long_fixture,
                  "a queued job is dropped only if all its clients have gone") {
  auto present = std::make_shared<client_presence>();
  world.inside(client, [&] {
    submit('a', "1");
    submit('a', "2", presence_ref());
    submit('a', "3", presence_ref());
    submit('a', "3", present);
  });
  CHECK(executed == "13");
  CHECK(statuses == std::vector{200, 503, 200, 200});
}

TEST_CASE_FIXTURE(long_fixture,
                  "a running read stops when its client has gone") {
  auto present = std::make_shared<client_presence>();
  auto run = [&](const cancel_check& is_canceled) {
    CHECK_FALSE(is_canceled());
    present.reset();
    return encode_read(*asks("k/"), raft.state(), {}, is_canceled);
  };
  world.inside(client, [&] { submit({.run = run, .presence = present}); });
  CHECK(statuses == std::vector{503});
}

TEST_CASE_FIXTURE(long_fixture, "a queued read does not retain its state") {
  raft.set_key("k/a", "v");
  http::rendered_ptr response;
  world.inside(client, [&] {
    auto state = std::make_shared<const storage::state>();
    cache.answer_later(self, asks("k/"), state,
                       [&](auto& encoded) { response = encoded; });
    CHECK(state.use_count() == 1);
  });
  REQUIRE(response);
  CHECK(response->status == 200);
}

} // namespace long_reader_test
} // namespace praetor::actors
