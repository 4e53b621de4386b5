#include "actors/serving/cache/response_cache.hpp"

#include "http/replies.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace response_cache_test {

using model::query_kind;

struct answers_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  response_cache cache{raft.readers};

  static http::read_action asks(query_kind kind, const std::string& name) {
    http::read_action made;
    made.query.kind = kind;
    made.query.name = name;
    made.cache_key = std::to_string(static_cast<int>(kind)) + name;
    return made;
  }
  http::rendered_ptr answer(query_kind kind, const std::string& name = "") {
    return cache.answer(asks(kind, name), *cache.newest().shared());
  }
  // Kept, because it was asked for twice.
  http::rendered_ptr twice(const http::read_action& asked) {
    cache.answer(asked, *cache.newest().shared());
    return cache.answer(asked, *cache.newest().shared());
  }
};

TEST_CASE_FIXTURE(answers_fixture, "an answer is encoded once while nothing "
                                   "changes under it") {
  raft.put(tests::register_node("n"));
  auto first = twice(asks(query_kind::catalog_nodes, ""));
  CHECK(first->body->find("\"n\"") != std::string::npos);
  raft.set_key("k", "v"); // elsewhere
  CHECK(answer(query_kind::catalog_nodes).get() == first.get());
}

TEST_CASE_FIXTURE(answers_fixture, "an answer that is asked for once is not "
                                   "kept") {
  for (int i = 0; i < 100; ++i)
    answer(query_kind::health_service, "s" + std::to_string(i));
  CHECK(cache.cached_bytes() == 0);
  answer(query_kind::health_service, "s99");
  CHECK(cache.cached_bytes() > 0);
}

TEST_CASE_FIXTURE(answers_fixture, "a change brings a new answer") {
  raft.put(tests::register_node("n"));
  auto first = answer(query_kind::catalog_nodes);
  raft.put(tests::register_node("m"));
  auto second = answer(query_kind::catalog_nodes);
  CHECK(second.get() != first.get());
  CHECK(second->body->find("\"m\"") != std::string::npos);
  CHECK(second->index == 2);
}

TEST_CASE_FIXTURE(answers_fixture, "answers of other keys are kept apart") {
  raft.set_key("a/1", "v");
  raft.set_key("b/1", "v");
  CHECK(answer(query_kind::kv_list, "a/")->body->find("a/1") !=
        std::string::npos);
  CHECK(answer(query_kind::kv_list, "b/")->body->find("b/1") !=
        std::string::npos);
}

TEST_CASE_FIXTURE(answers_fixture, "a key that is asked for again is encoded "
                                   "once, and pushes out no list") {
  raft.set_key("k", "v");
  auto first = twice(asks(query_kind::kv_get, "k"));
  raft.set_key("other", "v");
  CHECK(answer(query_kind::kv_get, "k") == first);
  CHECK(cache.cached_bytes() == 0);
  raft.set_key("k", "w");
  CHECK(answer(query_kind::kv_get, "k")->index == 3);
}

TEST_CASE_FIXTURE(answers_fixture, "the answer of a key follows its making, "
                                   "its renewal and its removal") {
  raft.set_key("other", "v"); // a server's first entry is no key, either
  auto asked = asks(query_kind::kv_get, "k");
  CHECK(twice(asked)->status == 404);
  auto operation = tests::set_operation("k", "v");
  operation.ttl = std::chrono::seconds(10);
  raft.put(operation);
  auto made = twice(asked);
  CHECK(made->status == 200);
  operation.verb = model::kv_verb::renew;
  operation.ttl = std::chrono::seconds(20);
  raft.put(operation);
  auto renewed = twice(asked);
  CHECK(renewed->index == made->index);
  CHECK(renewed->body->find("20s") != std::string::npos);
  operation = tests::set_operation("k", "");
  operation.verb = model::kv_verb::remove;
  raft.put(operation);
  CHECK(answer(query_kind::kv_get, "k")->status == 404);
}

TEST_CASE("hot keys that share a place do not share an answer, and a large "
          "one has no place") {
  hot_keys keys;
  std::size_t made = 0;
  auto ask = [&](const std::string& name, const std::string& value) {
    return keys.answer(name, 7, [&] {
      ++made;
      return http::text_reply(value);
    });
  };
  for (std::size_t i = 0; i < 2 * hot_keys::slots; ++i)
    for (int times = 0; times < 3; ++times)
      CHECK(*ask(std::to_string(i), std::to_string(i))->body ==
            std::to_string(i));
  CHECK(std::exchange(made, 0) == 2 * 2 * hot_keys::slots);
  for (int times = 0; times < 3; ++times)
    ask("large", std::string(hot_keys::answer_bytes_max, 'x'));
  CHECK(made == 3);
}

TEST_CASE_FIXTURE(answers_fixture, "a bad filter is told, not kept from the "
                                   "client") {
  auto asked = asks(query_kind::catalog_nodes, "");
  asked.query.filter = "nonsense ==";
  CHECK(cache.answer(asked, *cache.newest().shared())->status == 500);
}

TEST_CASE_FIXTURE(answers_fixture, "the cache stays within its bytes, and "
                                   "keeps what was used last") {
  // Each listing is about one and a third mebibytes of JSON.
  raft.set_key("k", std::string(1u << 20, 'x'));
  auto first = twice(asks(query_kind::kv_list, "k"));
  std::vector<http::rendered_ptr> held;
  for (int i = 0; i < 40; ++i) {
    auto asked = asks(query_kind::kv_list, "k");
    asked.cache_key += "?" + std::to_string(i);
    held.push_back(twice(asked));
    CHECK(cache.cached_bytes() <= answer_cache_bytes_max);
    CHECK(answer(query_kind::kv_list, "k").get() == first.get());
  }
  auto again = asks(query_kind::kv_list, "k");
  again.cache_key += "?39";
  CHECK(cache.answer(again, *cache.newest().shared()).get() == held[39].get());
  again = asks(query_kind::kv_list, "k");
  again.cache_key += "?0";
  CHECK(cache.answer(again, *cache.newest().shared()).get() != held[0].get());
}

TEST_CASE_FIXTURE(answers_fixture, "a single answer that is too large is not "
                                   "kept, nor what was there before it") {
  raft.set_key("k/1", "small");
  twice(asks(query_kind::kv_list, "k/"));
  auto small = cache.cached_bytes();
  CHECK(small > 0);
  raft.set_key("k/1", std::string(answer_cache_item_bytes_max, 'x'));
  auto first = answer(query_kind::kv_list, "k/");
  CHECK(cache.cached_bytes() == 0);
  CHECK(answer(query_kind::kv_list, "k/").get() != first.get());
}

TEST_CASE_FIXTURE(answers_fixture, "proxies are shown with what entries say, "
                                   "where that is wanted") {
  auto node = tests::register_node("n");
  auto& proxy = node.service.emplace();
  proxy.id = proxy.name = "web-proxy";
  proxy.kind = "connect-proxy";
  proxy.port = 1;
  proxy.proxy.edit()->destination_name = "web";
  raft.put(node);
  auto asked = asks(query_kind::health_service, "web-proxy");
  asked.query.merge_central_config = true;
  auto shows_protocol = [&] {
    auto found = cache.answer(asked, *cache.newest().shared());
    return found->body->find("\"protocol\":\"grpc\"") != std::string::npos;
  };
  CHECK_FALSE(shows_protocol());
  model::config_put change;
  change.entry.name = "web";
  change.entry.body = model::service_defaults{"grpc", {}, {}, {}};
  raft.put(model::mesh_command{model::encode_change(change)});
  CHECK(shows_protocol());
  asked = asks(query_kind::health_service, "web-proxy");
  CHECK_FALSE(shows_protocol());
}

TEST_CASE("a reader that saw a state once sees every later one") {
  auto from = std::make_shared<published_state>();
  state_reader reader(from);
  CHECK(reader.newest().shared()->applied == 0);
  auto first = reader.newest();
  CHECK(reader.newest().shared() == first.shared());
  auto next = std::make_shared<storage::state>();
  next->applied = 5;
  from->publish(next);
  CHECK(reader.newest().shared()->applied == 5);
}

// With its journal, an old state may be as large as the newest.
TEST_CASE("a reader that nobody asks keeps no old state alive") {
  auto from = std::make_shared<published_state>();
  std::weak_ptr<const storage::state> first = from->newest().shared();
  state_reader idle(from), busy(from);
  idle.newest();
  auto in_use = busy.newest().shared();
  from->publish(std::make_shared<storage::state>());
  CHECK_FALSE(first.expired());
  CHECK(busy.newest().shared() != in_use);
  in_use.reset();
  CHECK(first.expired());
}

TEST_CASE_FIXTURE(answers_fixture,
                  "tokens share a body while they see the same records") {
  access_rules rules;
  rules.allows_by_default = false;
  rules.asks_others = true;
  access_control access(rules, std::make_shared<token_store>(own_tokens{}),
                        &world.time);
  response_cache guarded{raft.readers, &access};
  auto allow = [&](const std::string& token, const std::string& prefix) {
    access.learn(token, "key_prefix \"" + prefix + R"(" { policy = "read" })");
  };
  auto list = [&](const std::string& token) {
    auto read = asks(query_kind::kv_keys, "k/");
    read.options.token = token;
    read.cache_key += std::string(1, '\0') + "token=" + token;
    return guarded.answer(read, raft.state())->body;
  };
  raft.set_key("k/1", "v");
  raft.set_key("k/2", "v");
  allow("a", "");
  list("a");
  auto shared = list("a");
  allow("b", "k/");
  CHECK(list("b") == shared);
  allow("b", "k/1");
  CHECK(*list("b") == R"(["k/1"])");
  CHECK(list("a") == shared);
}

} // namespace response_cache_test
} // namespace praetor::actors
