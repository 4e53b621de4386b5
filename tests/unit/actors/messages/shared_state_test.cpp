#include "actors/messages/shared_state.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace shared_state_test {

leadership led_by(const node_id& leader, bool is_this_node = false) {
  leadership current;
  current.leader = leader;
  current.leader_known = !leader.empty();
  current.is_leader = is_this_node;
  return current;
}

TEST_CASE("a leaving follower retains its last known leader") {
  shared_state shared;
  shared.update_leadership(led_by("b"));
  CHECK_FALSE(shared.is_lagging_follower());
  shared.shutdown.set_leaving();
  CHECK(shared.is_lagging_follower());
  shared.update_leadership(led_by(""));
  CHECK(shared.raft.current_leadership()->leader == "b");
  CHECK(shared.is_lagging_follower());
  shared.update_leadership(led_by("c"));
  CHECK(shared.raft.current_leadership()->leader == "c");
}

TEST_CASE("a leaving leader does not retain itself as the leader") {
  shared_state shared;
  shared.update_leadership(led_by("a", true));
  shared.shutdown.set_leaving();
  CHECK_FALSE(shared.is_lagging_follower());
  shared.update_leadership(led_by(""));
  CHECK_FALSE(shared.raft.current_leadership()->leader_known);
}

TEST_CASE("a follower lags while its disk is full or stalled") {
  shared_state shared;
  shared.disk.set_full(true);
  CHECK_FALSE(shared.is_lagging_follower()); // no leader to forward to
  shared.update_leadership(led_by("b"));
  CHECK(shared.is_lagging_follower());
  shared.disk.set_full(false);
  CHECK_FALSE(shared.is_lagging_follower());
  shared.disk.set_stalled(true);
  CHECK(shared.is_lagging_follower());
}

TEST_CASE("stale reads need a caught-up state, or any state without a leader") {
  shared_state shared;
  CHECK_FALSE(shared.can_serve_stale_reads());
  auto recovered = std::make_shared<storage::state>();
  recovered->applied = 5;
  shared.state.publish(recovered);
  CHECK(shared.can_serve_stale_reads());
  shared.update_leadership(led_by("b"));
  CHECK_FALSE(shared.can_serve_stale_reads());
  shared.raft.set_caught_up();
  CHECK(shared.can_serve_stale_reads());
}

TEST_CASE("a restarted server serves stale reads once it has applied its log") {
  shared_state shared;
  shared.raft.set_recovered_index(9);
  auto apply = [&](modify_index index) {
    auto state = std::make_shared<storage::state>();
    state->applied = index;
    shared.state.publish(state);
  };
  apply(8);
  CHECK_FALSE(shared.can_serve_stale_reads());
  SUBCASE("by replaying it") {
    apply(9);
  }
  SUBCASE("or the part that the leader confirms") {
    shared.raft.set_caught_up();
  }
  CHECK(shared.can_serve_stale_reads());
}

TEST_CASE("a lease covers reads at the commit index until it expires") {
  raft_status status;
  const instant end{std::chrono::seconds(10)};
  const instant before_end = end - span{1};
  CHECK_FALSE(status.lease_covers(before_end, 7));
  status.set_lease(end, log_index{7});
  CHECK(status.lease_covers(before_end, 7));
  CHECK_FALSE(status.lease_covers(before_end, 6));
  CHECK_FALSE(status.lease_covers(end, 7));
  CHECK_FALSE(status.permanent_lease_covers(7));
  status.set_lease(instant::max(), log_index{7});
  CHECK(status.permanent_lease_covers(7));
}

TEST_CASE("a leader's state has no age if it is current and has a lease") {
  using std::chrono::seconds;
  raft_status status;
  const instant now{seconds(10)};
  status.set_last_contact(now - seconds(5));
  status.set_complete_at(now - seconds(3), seconds(1));
  CHECK(status.age(now) == seconds(5));
  status.set_leadership(led_by("self", true));
  status.set_lease(instant::max(), log_index{7});
  CHECK(status.age(now) == seconds(3));
  status.set_complete_at(now - seconds(1), seconds(2));
  CHECK(status.age(now) == span{});
  status.set_lease(std::nullopt, log_index{7});
  CHECK(status.age(now) == seconds(1));
}

} // namespace shared_state_test
} // namespace praetor::actors
