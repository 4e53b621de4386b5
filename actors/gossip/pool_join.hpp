#pragma once

// Joins a gossip pool by the addresses that the operator gave, again and again
// until one of them answers.

#include "actors/base/clock.hpp"
#include "actors/base/log_line.hpp"
#include "actors/gossip/auto_join.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/messages/gossip_interfaces.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/gossip/duplicates.hpp"
#include "protocol/gossip/memberlist.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

namespace praetor::actors {

/// Pause before the second attempt to join. It doubles each time, up to the
/// configured maximum.
inline constexpr span join_retry_least = std::chrono::milliseconds(100);

/// How long an agent is without servers before it repeats a successful join.
/// It outlasts an election, and doubles like the pause above.
inline constexpr span join_repeat_least = std::chrono::seconds(5);

/// An actor's data for joining a pool. The actor must handle `at::join` by
/// calling `join_pool` again.
struct pool_join {
  std::vector<std::string> at_start;  // one must answer at the first attempt
  std::vector<std::string> addresses; // tried until one answers
  span retry_max = std::chrono::seconds(30);
  int failures_max = 0;          // 0: no limit
  std::function<void()> give_up; // stops the node
  int failures = 0;
  span pause = join_retry_least;
  auto_join discovery = {};
  bool is_joining = false;
  std::optional<instant> repeat_due = {}; // set while servers are missing
  span repeat_pause = join_repeat_least;
};

/// Whether a failed join must not stop the node. Its name may be in use by its
/// own former address. If it has reached Consul, a migration will invite it.
inline bool may_join_later(const gossip_joined& attempt) {
  return std::ranges::any_of(attempt.failures, [](const std::string& failure) {
    return gossip::is_name_in_use(failure) ||
           gossip::has_reached_consul(failure);
  });
}

inline void report_join(const gossip_joined& attempt, const std::string& pool) {
  if (attempt.reached > 0)
    return process_jobs().succeed(retry_join_job, pool);
  process_jobs().fail(retry_join_job,
                      pool + ": " +
                          (attempt.failures.empty()
                               ? "no address was discovered"
                               : std::ranges::min(attempt.failures)),
                      pool);
}

/// Makes one attempt to join `at_start`; the node stops if it fails for good.
template <class Self>
void join_at_start(Self self, const gossip_prober_actor& prober,
                   pool_join& wanted, const char* pool) {
  auto whom = std::exchange(wanted.at_start, {});
  if (whom.empty())
    return;
  request(self, prober, at::join::value, gossip_join{whom})
      .then(
          [=, &wanted](const gossip_joined& done) {
            if (done.reached > 0)
              return log::info("agent: Join completed. Initial agents "
                               "synced with: cluster={} agent_count={}",
                               pool, done.reached);
            for (auto& why : done.failures)
              log::error("agent: {}", why);
            if (may_join_later(done)) {
              if (wanted.addresses.empty())
                self->send(self, at::join::value);
              wanted.addresses.insert(wanted.addresses.end(), whom.begin(),
                                      whom.end());
            } else if (wanted.give_up)
              wanted.give_up();
          },
          [](caf::error&) {
            // The prober has stopped because the node is shutting down.
          });
}

/// `wanted` must be part of the actor's state; `pool` names it in the log.
template <class Self>
void join_pool(Self self, const gossip_prober_actor& prober, pool_join& wanted,
               clock& time, const char* pool) {
  if (wanted.addresses.empty())
    return;
  wanted.is_joining = true;
  auto again = [=, &wanted, &time](bool counts = true) {
    if (counts && wanted.failures_max > 0 &&
        ++wanted.failures > wanted.failures_max) {
      log::error("agent: max join retry exhausted, exiting: cluster={}", pool);
      return wanted.give_up ? wanted.give_up() : void();
    }
    auto pause = wanted.pause;
    wanted.pause = std::min(pause * 2, wanted.retry_max);
    time.remind(self, pause, at::join::value);
  };
  auto join = [=, &wanted](const std::vector<std::string>& addresses) {
    request(self, prober, at::join::value, gossip_join{addresses})
        .then(
            [=, &wanted](const gossip_joined& done) {
              wanted.is_joining = done.reached == 0;
              report_join(done, pool);
              if (done.reached > 0)
                return log::info("agent: Join completed. Synced with initial "
                                 "agents: cluster={} num_agents={}",
                                 pool, done.reached);
              for (auto& why : done.failures)
                log::warn("agent: {}", why);
              log::warn("agent: Join failed, will retry: cluster={}", pool);
              again(!may_join_later(done));
            },
            [=](caf::error&) { again(); });
  };
  wanted.discovery.resolve(self, wanted.addresses, pool, join);
}

/// Repeats a join that has succeeded before, since its addresses may now lead
/// to other servers. The actor calls this periodically. Failures do not count
/// towards `failures_max`: an outage must not stop a running agent.
template <class Self>
void repeat_join(Self self, const gossip_prober_actor& prober,
                 pool_join& wanted, instant now, const char* pool,
                 bool lacks_servers) {
  if (!lacks_servers) {
    wanted.repeat_due.reset();
    wanted.repeat_pause = join_repeat_least;
    return;
  }
  if (!prober || wanted.addresses.empty() || wanted.is_joining)
    return;
  auto pause = std::min(wanted.repeat_pause, wanted.retry_max);
  wanted.repeat_due = wanted.repeat_due.value_or(now + pause);
  if (now < *wanted.repeat_due)
    return;
  if (wanted.repeat_pause == join_repeat_least)
    log::info("agent: servers are missing, repeating the join: cluster={}",
              pool);
  wanted.repeat_due.reset();
  wanted.repeat_pause = pause * 2;
  wanted.is_joining = true;
  auto join = [=, &wanted](const std::vector<std::string>& addresses) {
    request(self, prober, at::join::value, gossip_join{addresses})
        .then(
            [&wanted](const gossip_joined& done) {
              wanted.is_joining = false;
              for (auto& why : done.failures)
                log::warn("agent: {}", why);
            },
            [&wanted](caf::error&) { wanted.is_joining = false; });
  };
  wanted.discovery.resolve(self, wanted.addresses, pool, join);
}

} // namespace praetor::actors
