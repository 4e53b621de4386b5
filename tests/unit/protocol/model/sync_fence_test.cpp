#include "protocol/model/sync_fence.hpp"

#include "protocol/base/errors.hpp"
#include "protocol/model/stamp.hpp"

#include <doctest/doctest.h>

namespace praetor::model::sync_fence_test {

struct fenced_agent {
  // Returns the number of rejections before the leader accepts a command.
  int sync() {
    for (int rejections = 0;; ++rejections) {
      const auto verdict = leader.admit("n", agent.current(), raft_term);
      if (verdict)
        return rejections;
      REQUIRE(rejections < 2);
      REQUIRE(agent.on_failure(verdict.failure()));
    }
  }

  fence_issuer agent{1000};
  fence_table leader;
  std::uint64_t raft_term = 7;
};

TEST_CASE_FIXTURE(fenced_agent, "an agent learns each term once") {
  CHECK(sync() == 1);
  CHECK(sync() == 0);
  agent.set_term(++raft_term);
  CHECK(sync() == 0);
  CHECK(!agent.on_failure(write_overload()));
}

TEST_CASE_FIXTURE(fenced_agent, "an abandoned command cannot follow the next") {
  sync();
  const auto abandoned = agent.current();
  agent.on_abandoned(abandoned);
  CHECK(sync() == 0);
  CHECK(!leader.admit("n", abandoned, raft_term));
  CHECK(!fence_table().admit("n", abandoned, raft_term + 1));
  fence_table rebuilt_cluster;
  for (int i = 0; i < 2; ++i)
    CHECK(!rebuilt_cluster.admit("n", abandoned, raft_term));
  CHECK(!leader.admit("other", {}, raft_term));
  CHECK(leader.admit("other", abandoned, raft_term));
}

TEST_CASE_FIXTURE(fenced_agent, "a restart fences the previous run") {
  for (const std::uint64_t clock : {2000, 5}) {
    sync();
    const auto previous = agent.current();
    agent = fence_issuer(clock);
    CHECK(sync() == 1);
    CHECK(!leader.admit("n", previous, raft_term));
  }
}

TEST_CASE_FIXTURE(fenced_agent, "the highest epoch locks no agent out") {
  CHECK(!leader.admit("n", fence_issuer(UINT64_MAX).current(), raft_term));
  CHECK(sync() == 1);
}

TEST_CASE("a fence reaches the leader, but not the log") {
  constexpr wall_ns now = 1'800'000'000'000'000'000;
  const auto fence = encode_fence({3, 9});
  const auto by = std::make_shared<const author>(author{{}, "n", {}});
  const command removal = catalog_deregister{"n", "web", {}};
  const auto sent =
      std::make_shared<const std::string>(encode(stamp{fence, by}, removal));
  CHECK(decode_logged(*sent)->what.fence == fence);
  CHECK(stamped_node(*sent) == "n");
  CHECK(*stamped(sent, now) == encode(stamp{now, by}, removal));
  CHECK(*unstamped(sent) == encode(removal));
  CHECK(!decode_fence(now));
}

} // namespace praetor::model::sync_fence_test
