#include "protocol/model/enrollment/identity_refresh.hpp"

#include <doctest/doctest.h>

namespace praetor::model::identity_refresh_test {

using namespace std::chrono_literals;

constexpr span start = 20'000 * 24h;

struct connected_client {
  host_identity cluster;
  identity_refresh core;

  connected_client() {
    use_ca("first");
    cluster.trust.generation = 5;
    cluster.servers = {"a", "b"};
    core = {cluster, 1};
    core.choose_next_server();
    REQUIRE(plan().requests_certificate);
    REQUIRE(respond());
  }

  void use_ca(const std::string& pin) {
    cluster.trust.authorities = {{pin, pin, ""}};
    cluster.trust.lineage.insert(cluster.trust.lineage.begin(), pin);
  }

  refresh_attempt plan(span elapsed = {}, span skew = {}) const {
    return core.plan(instant() + elapsed, (start + elapsed + skew).count());
  }

  bool respond(bool is_outdated = false) {
    auto attempt = plan();
    if (!core.accept(attempt, cluster, is_outdated))
      return false;
    if (attempt.requests_certificate)
      core.set_certificate("certificate", "key", (start + 72h) / 1s, {});
    core.finish(is_outdated);
    return true;
  }

  span lose_responses(int count) {
    span delay{};
    for (; count > 0; --count)
      delay = std::max(delay, core.fail(fail(errc::timed_out, "lost")).delay);
    return delay;
  }
};

TEST_CASE_FIXTURE(connected_client, "an upgraded host learns its lifetime") {
  cluster.host.forget_after = 10min;
  REQUIRE(respond());
  CHECK(core.identity().host.forget_after == 10min);
}

TEST_CASE_FIXTURE(connected_client,
                  "a wrong clock neither delays renewals nor floods a server") {
  for (const span skew : {span(), -start}) {
    CHECK(!plan(35h, skew).requests_certificate);
    CHECK(plan(36h, skew).requests_certificate);
  }
  CHECK(plan({}, start).wait == host_wait_max);
  CHECK(plan(host_wait_max, start).requests_certificate);
  CHECK(!plan(host_wait_max, start).is_anonymous);
}

TEST_CASE_FIXTURE(
    connected_client,
    "a host whose certificate fails everywhere renews it anonymously") {
  for (const bool is_anonymous : {false, false, true}) {
    lose_responses(1);
    CHECK(plan().is_anonymous == is_anonymous);
  }
  use_ca("second");
  ++cluster.trust.generation;
  REQUIRE(respond());
  CHECK(plan().is_anonymous);
  CHECK(plan().generation == 5);
  REQUIRE(respond());
  CHECK(!plan().is_anonymous);
  CHECK(plan().generation == 6);
}

TEST_CASE_FIXTURE(connected_client,
                  "an election does not make hosts connect anonymously") {
  int attempts = 0;
  for (; !plan().is_anonymous; ++attempts) {
    REQUIRE(attempts < 20);
    if (plan().server == "a")
      REQUIRE(respond(true));
    else
      lose_responses(1);
  }
  CHECK(attempts > 12);
  CHECK(plan().server == "b");
}

TEST_CASE_FIXTURE(connected_client,
                  "a host backs off until gossip shows a replaced server") {
  auto delay = lose_responses(40);
  CHECK(delay >= refresh_pause_max / 2);
  CHECK(delay <= refresh_pause_max);
  CHECK(core.warning() == "lost");
  CHECK(core.observe_member("new", "c", server_sighting::claimed));
  CHECK(plan().server == "c");
  CHECK(core.must_join_gossip());
  REQUIRE(respond());
  CHECK(core.problem().empty());
  CHECK(!core.observe_member("new", "c", server_sighting::confirmed));
  CHECK(!core.must_join_gossip());
}

TEST_CASE_FIXTURE(connected_client, "a rejection outranks later failures") {
  core.fail(fail(errc::denied, "revoked"));
  lose_responses(20);
  REQUIRE(respond(true));
  CHECK(core.problem() == "revoked");
}

TEST_CASE_FIXTURE(connected_client,
                  "a host follows a restore, but not a lagging server") {
  const auto lagging = cluster;
  use_ca("second");
  cluster.trust.generation = 9;
  REQUIRE(respond());
  CHECK(!core.accept(plan(), lagging, false));
  use_ca("restored");
  cluster.trust.generation = 7;
  cluster.restored_cas = {"first", "second"};
  CHECK(!respond(true));
  REQUIRE(respond());
  CHECK(trusts_ca(core.identity().trust, "second"));
  CHECK(!trusts_ca(core.identity().trust, "first"));
}

TEST_CASE_FIXTURE(connected_client, "identities of earlier releases decode") {
  auto bytes = encode_host_identity(cluster);
  bytes.resize(bytes.size() - 2); // `forget_after` and `first_tokens`
  CHECK(*decode_host_identity(bytes) == cluster);
  bytes.pop_back(); // the length of `restored_cas`
  CHECK(*decode_host_identity(bytes) == cluster);
}

} // namespace praetor::model::identity_refresh_test
