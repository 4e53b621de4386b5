#pragma once

// The actor of blocking queries, with stand-ins for Raft and for the session
// that waits.

#include "actors/serving/blocking_queries.hpp"
#include "tests/support/stand_ins.hpp"

namespace praetor::tests {

struct watch_fixture {
  static constexpr span wait = std::chrono::seconds(16);

  std::vector<actors::watch_answer> heard;
  actor_world world;
  fake_raft raft{world};
  actors::response_cache cache{raft.readers};
  actors::watcher_actor session = record_watch_answers(world, heard);
  actors::blocking_queries_actor keeper =
      world.spawn(actors::blocking_queries, &cache,
                  static_cast<actors::clock*>(&world.time), std::uint64_t{7});

  watch_fixture() {
    raft.listeners.push_back(
        caf::actor_cast<actors::state_listener_actor>(keeper));
    world.settle();
  }

  static std::shared_ptr<http::read_action> asks(model::query_kind kind,
                                                 const std::string& name) {
    auto made = std::make_shared<http::read_action>();
    made->query.kind = kind;
    made->query.name = name;
    made->options.wait = wait;
    made->cache_key = std::to_string(static_cast<int>(kind)) + name;
    return made;
  }
  void watch(std::uint64_t number, std::shared_ptr<http::read_action> asked,
             modify_index index) {
    asked->options.index = index;
    world.tell(keeper, actors::at::watch::value,
               actors::watch_request{session, number, std::move(asked)});
  }
  void watch(std::uint64_t number, model::query_kind kind,
             const std::string& name) {
    auto asked = asks(kind, name);
    auto index =
        storage::index_of(*raft.readers->state.newest().shared(), asked->query);
    watch(number, std::move(asked), index);
  }
  std::vector<std::uint64_t> answered() const {
    std::vector<std::uint64_t> numbers;
    for (auto& one : heard)
      numbers.push_back(one.number);
    return numbers;
  }
  using numbers = std::vector<std::uint64_t>;
};

} // namespace praetor::tests
