#include "actors/leader/coordinate_batcher.hpp"

#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace coordinate_batcher_test {

struct keeper_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  coordinate_batcher_actor keeper;

  keeper_fixture() {
    auto parts = std::make_shared<coordinate_batcher_parts>();
    parts->cluster = raft.gate();
    parts->readers = raft.readers;
    parts->time = &world.time;
    keeper = world.spawn(coordinate_batcher, std::move(parts));
  }
  void put(const std::string& node, double x = 0) {
    model::node_coordinate one{node, "", {}};
    one.place.vector[0] = x;
    world.tell(keeper, at::update::value, one);
  }
  std::size_t size_of(std::size_t which) {
    return std::get<model::coordinate_update>(raft.commands.at(which))
        .updates.size();
  }
};

TEST_CASE_FIXTURE(keeper_fixture, "what comes in a period is one command") {
  put("a", 1);
  put("b");
  put("a", 2);
  CHECK(raft.commands.empty());
  world.pass(coordinate_period);
  REQUIRE(raft.commands.size() == 1);
  auto& sent = std::get<model::coordinate_update>(raft.commands[0]);
  REQUIRE(sent.updates.size() == 2);
  CHECK(sent.updates[0].place.vector[0] == 2); // the newest
  world.pass(coordinate_period * 3);
  CHECK(raft.commands.size() == 1);
}

TEST_CASE_FIXTURE(keeper_fixture, "commands have at most 64 coordinates, and "
                                  "no more wait than are allowed") {
  for (std::size_t i = 0; i < coordinates_waiting_max + 10; ++i)
    put("n" + std::to_string(i));
  world.pass(coordinate_period);
  CHECK(raft.commands.size() ==
        coordinates_waiting_max / model::coordinate_batch_max);
  for (std::size_t i = 0; i < raft.commands.size(); ++i)
    CHECK(size_of(i) == model::coordinate_batch_max);
}

TEST_CASE_FIXTURE(keeper_fixture, "what nobody takes is dropped, and what "
                                  "comes later is sent") {
  raft.refusal = fail(errc::no_leader, "No cluster leader");
  put("a");
  world.pass(coordinate_period);
  raft.refusal = {errc::ok, {}};
  raft.commands.clear();
  put("b");
  world.pass(coordinate_period);
  REQUIRE(raft.commands.size() == 1);
  CHECK(size_of(0) == 1);
}

} // namespace coordinate_batcher_test
} // namespace praetor::actors
