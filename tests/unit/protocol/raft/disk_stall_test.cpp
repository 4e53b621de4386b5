// A leader with a bad disk transfers leadership, but only if that helps.

#include "tests/unit/protocol/raft/lab.hpp"

#include <doctest/doctest.h>

namespace disk_stall_test {

using namespace praetor;
using namespace std::chrono_literals;

/// A leader with one entry that its disk has not saved.
struct stalled_leader {
  tests::lab server{tests::lab_settings({"a", "b", "c"})};
  log_index followers_saved{1};
  bool has_transferred = false;

  stalled_leader() {
    server.lead();
    server.propose("x");
  }

  void note_transfer() {
    has_transferred =
        has_transferred || !server.all<raft::timeout_now>().empty();
  }

  void run_for(span duration, bool follower_disks_work) {
    for (auto end = server.now + duration; server.now < end;) {
      if (follower_disks_work)
        followers_saved = server.core.last_index();
      for (const auto* follower : {"b", "c"}) {
        server.acknowledge(follower, followers_saved);
        note_transfer();
      }
      server.tick(20ms);
      note_transfer();
    }
  }

  /// Saves the entries that were there when the sync began.
  void sync(span duration, bool follower_disks_work) {
    run_for(20ms, follower_disks_work);
    const auto batch_end = server.core.last_index();
    run_for(duration - 20ms, follower_disks_work);
    server.step(
        [&](raft::core& core) { core.saved(batch_end, core.current_term()); });
  }
};

TEST_CASE_FIXTURE(stalled_leader, "a leader whose disk hangs transfers") {
  run_for(raft::disk_stall_max, true);
  CHECK_FALSE(has_transferred);
  run_for(200ms, true);
  CHECK(has_transferred);
}

TEST_CASE_FIXTURE(stalled_leader,
                  "a leader with single stalls of 1.5 s stays") {
  for (int i = 0; i < 4; ++i) {
    sync(1500ms, true);
    sync(20ms, true);
    server.propose("next");
  }
  CHECK_FALSE(has_transferred);
}

TEST_CASE_FIXTURE(stalled_leader,
                  "a leader whose every sync is slow transfers") {
  for (int i = 0; i < 7; ++i)
    sync(300ms, true);
  CHECK(has_transferred);
}

TEST_CASE_FIXTURE(stalled_leader, "a leader stays beside disks that are not "
                                  "much faster") {
  for (int i = 0; i < 20; ++i) {
    run_for(400ms, false);
    followers_saved = server.core.last_index();
    sync(600ms, false);
  }
  CHECK(server.core.last_index().value < 8); // the no-ops have ended
  CHECK_FALSE(has_transferred);
}

TEST_CASE_FIXTURE(stalled_leader, "a leader stays while all disks hang") {
  SUBCASE("from the start") {}
  SUBCASE("its own first") {
    run_for(1s, true);
  }
  run_for(10s, false);
  run_for(raft::disk_resume_skew / 2, true);
  server.save();
  run_for(1s, true);
  CHECK_FALSE(has_transferred);
  CHECK(server.core.is_leader());
}

} // namespace disk_stall_test
