#include "protocol/raft/generation.hpp"

#include "protocol/raft/core.hpp"

#include <doctest/doctest.h>

namespace generation_test {

using namespace praetor;
using namespace praetor::raft;
using namespace std::chrono_literals;
using model::cluster_identity;

generation_report report_of(const cluster_identity& identity) {
  return {"a", identity.id.generation, identity};
}

core blank_server() {
  settings chosen;
  chosen.self = "a";
  chosen.nonvoters = {"a"};
  chosen.election_timeout = 150ms;
  chosen.heartbeat = 40ms;
  chosen.uncommitted_bytes_max = 1 << 16;
  chosen.proposal_bytes_max = 1 << 10;
  return {chosen, {}, {}, {}, prng(1)};
}

TEST_CASE("a generation depends on its parent and its founders alone") {
  const configuration founders{{"a", "b"}, {}};
  const auto child = child_generation(0, founders);
  CHECK(child != 0);
  CHECK(child == child_generation(0, founders));
  CHECK(child != child_generation(child, founders));
  CHECK(child != child_generation(0, founders, "nonce"));
  CHECK(child != child_generation(0, {{"a"}, {}}));
}

TEST_CASE("a recipient carries the generation, if that is named") {
  node_id recipient = "a";
  append_generation(recipient, std::nullopt);
  CHECK(recipient == "a");
  append_generation(recipient, 0xab);
  CHECK(recipient == "a@00000000000000ab");
  CHECK(take_generation(recipient) == 0xab);
  CHECK(recipient == "a");
  for (node_id other : {"a", "a@0000000000000xyz", "a-00000000000000ab"}) {
    const auto before = other;
    CHECK_FALSE(take_generation(other));
    CHECK(other == before);
  }
}

TEST_CASE("only a recovery that has had a leader is later") {
  using enum log_relation;
  const cluster_identity original{{7, 10}};
  const auto own = report_of(original);
  const auto child = model::recovered(original, 11);
  const auto copy = model::restored({{8, 20}}, original);
  CHECK(relation_of({"b"}, own) == empty);
  CHECK(relation_of({"b", 10}, own) == same);
  CHECK(relation_of(report_of(child), own) == later);
  CHECK(relation_of(report_of(model::recovered(child, 12)), own) == later);
  CHECK(relation_of({"b", 11}, own) == unrelated);
  CHECK(relation_of(report_of(copy), own) == unrelated);
  CHECK(relation_of(own, report_of(child)) == earlier);
  CHECK(relation_of(own, report_of(copy)) == earlier);
  CHECK(relation_of(report_of(model::recovered(original, 13)),
                    report_of(child)) == unrelated);
}

TEST_CASE("in generation zero, the cluster's ID tells logs apart") {
  using enum log_relation;
  const auto own = report_of({{7, 0}});
  CHECK(relation_of(own, own) == same);
  CHECK(relation_of(report_of({{8, 0}}), own) == unrelated);
  CHECK(relation_of({"b", 0}, own) == unnamed);
  // The survivor may have missed the entry with the ID.
  CHECK(relation_of(report_of(model::recovered({}, 11)), own) == later);
  CHECK(relation_of(report_of(model::recovered({{8, 0}}, 11)), own) ==
        unrelated);
}

TEST_CASE("a report survives its encoding") {
  for (const auto& report : {generation_report{"a"}, generation_report{"a", 0},
                             report_of(model::recovered({{7, 10}}, 11))})
    CHECK(*decode_generation_report(encode(report)) == report);
  CHECK_FALSE(decode_generation_report(""));
  CHECK_FALSE(decode_generation_report(
      encode(generation_report{"a", 1, cluster_identity{{7, 2}}})));
}

TEST_CASE("a server adopts a generation only while its log is empty") {
  auto server = blank_server();
  CHECK_FALSE(server.admits("b", 5));
  REQUIRE(server.admits("a", 10));
  const entry first{{1}, {1}, entry_kind::noop, nullptr};
  server.step(append_entries{"b", "a", {2}, {}, {first}}, instant(1h));
  const auto output = server.take_output();
  REQUIRE(output.save_state);
  CHECK(output.save_state->generation == 10);
  CHECK(server.admits("a", 10));
  CHECK_FALSE(server.admits("a", 11));
  CHECK_FALSE(server.admits("a", 0));
}

TEST_CASE("the end of the rollback is saved with the first entry after it") {
  auto server = blank_server();
  REQUIRE(server.admits("a", std::nullopt));
  CHECK_FALSE(server.named_generation());
  REQUIRE(server.admits("a", 0));
  const entry first{{1}, {1}, entry_kind::noop, nullptr};
  server.step(append_entries{"b", "a", {2}, {}, {first}}, instant(1h));
  CHECK(server.take_output().save_state.value().is_past_rollback);
  CHECK(server.admits("a", std::nullopt));
  CHECK(server.named_generation() == 0U);
}

TEST_CASE("a halted leader gives up its lease, and is not elected again") {
  auto server = blank_server();
  REQUIRE(server.bootstrap({{"a"}, {}}, 10));
  server.tick(instant(1min)); // a server waits one timeout after its start
  server.tick(instant(1h));
  REQUIRE(server.is_leader());
  server.set_halted(true);
  server.tick(instant(2h));
  CHECK_FALSE(server.is_leader());
  CHECK_FALSE(server.lease_end());
  CHECK_FALSE(server.admits("a", 10));
  server.set_halted(false);
  server.tick(instant(3h));
  CHECK(server.is_leader());
}

} // namespace generation_test
