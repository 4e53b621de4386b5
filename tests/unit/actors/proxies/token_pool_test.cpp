#include "actors/proxies/token_pool.hpp"

#include "actors/proxies/plan_groups.hpp"
#include "tests/support/fake_api.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::token_pool_test {
namespace {

struct pool_fixture {
  tests::actor_world world;
  storage::state state;
  std::shared_ptr<published_state> published =
      std::make_shared<published_state>();
  access_control access{{.allows_by_default = false, .datacenter = "dc1"},
                        std::make_shared<token_store>(own_tokens{}),
                        &world.time};
  std::shared_ptr<token_pool> pool =
      std::make_shared<token_pool>(&access, published);
  int logins = 0;

  void apply(const model::acl_change& change) {
    model::change_set changes;
    REQUIRE(storage::apply(state, state.applied + 1, change, changes)
                .failure.text == "");
    published->publish(std::make_shared<const storage::state>(state));
  }
  scoped_token_ptr login(const model::service_identity& identity) {
    auto suffix =
        "0000000-0000-4000-8000-00000000000" + std::to_string(++logins);
    model::acl_token_put put;
    put.token.accessor = "2" + suffix;
    put.token.secret = "3" + suffix;
    put.token.description = suffix;
    put.token.grants.services = {identity};
    apply({put});
    return *pool->add(put.token.secret);
  }
};

} // namespace

TEST_CASE_FIXTURE(pool_fixture,
                  "a scope has the tokens that are equal in every datacenter") {
  auto first = login({"web", {}});
  CHECK(login({"web", {}})->scope == first->scope);
  CHECK(login({"db", {}})->scope != first->scope);
  CHECK(login({"web", {"dc1"}})->scope != first->scope);
  CHECK(first->reads_catalog);
  CHECK(!login({"web", {"dc2"}})->reads_catalog);
}

TEST_CASE_FIXTURE(
    pool_fixture,
    "a shared query hides a logout and a rate limit from its readers") {
  auto first = login({"web", {}});
  auto second = login({"web", {}});
  tests::fake_api api{world};
  std::string received;
  auto reader = world.stand_in<feed_reader_actor>([&](caf::event_based_actor*) {
    return caf::message_handler{[&](at::report, const feed_news& news) {
      received += news.answer->body();
    }};
  });
  auto feeds = world.spawn(
      proxy_feeds, std::make_shared<const proxy_feeds_parts>(proxy_feeds_parts{
                       &world.time, [&] { return api.open(); }, pool}));
  const std::string query = "/v1/health/connect/db";
  caf::anon_send(feeds, at::watch::value,
                 feed_wishes{reader, 1, first->scope, {query}, {}});
  world.settle();
  apply({model::acl_remove{.id = first->record->accessor}});
  api.respond(query, 200, "outdated", 5);
  CHECK(api.requests.back().headers.back().value == second->secret);
  for (std::uint64_t i = 0; i < http::xds::failures_borne; ++i) {
    api.respond(query, 429, "rate limit exceeded", 0);
    world.pass(http::xds::retry_max);
  }
  api.respond(query, 200, "current", 5);
  CHECK(received == "current");
  world.kill(feeds);
}

TEST_CASE_FIXTURE(pool_fixture, "a group's queries end with its last member") {
  int queries = 0;
  plan_groups groups(
      [&](auto&, auto&, auto&, bool follows) { queries += follows ? 1 : -1; });
  const model::service gateway{.kind = "mesh-gateway", .name = "web"};
  auto& group = groups.join({1, 1}, *login({"web", {}}), "key", gateway, {});
  CHECK(&groups.join({2, 1}, *login({"web", {}}), "key", gateway, {}) ==
        &group);
  CHECK(groups.plan_next() == &group);
  CHECK(!groups.has_queued());
  groups.leave({1, 1}, group);
  CHECK(queries == 2);
  groups.leave({2, 1}, group);
  CHECK(queries == 0);
  CHECK(groups.size() == 0);
}

} // namespace praetor::actors::token_pool_test
