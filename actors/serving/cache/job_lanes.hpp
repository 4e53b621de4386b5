#pragma once

// Decides which queued job runs next. Each size of job has a lane, in which
// clients take turns. A lane may always run one job, so a job never waits for
// one of another size. Further jobs start only while a core is free.

#include "actors/messages/read_interfaces.hpp"
#include "protocol/base/fair/fair_queue.hpp"
#include "protocol/base/fair/fair_quota.hpp"
#include "protocol/base/time.hpp"

#include <array>
#include <optional>
#include <set>
#include <utility>

namespace praetor::actors {

/// A lane is congested while a job has been queued in it for longer than this.
inline constexpr span lane_wait_max = std::chrono::seconds(2);

/// The jobs that may join the queue of a congested lane.
inline constexpr std::size_t congested_jobs_max = 64;

template <class Job>
class job_lanes {
public:
  explicit job_lanes(unsigned cores = 1) : cores_(cores) {}

  /// Returns false if the job is rejected, which a required one never is.
  bool push(job_size size, client_id client, Job job, instant now,
            bool is_required) {
    auto& own = lane_of(size);
    quota_lease lease;
    if (!is_required && !own.queue.empty() &&
        now - *own.arrivals.begin() > lane_wait_max) {
      lease = own.congested.acquire(client);
      if (!lease)
        return false;
    }
    own.arrivals.insert(now);
    own.queue.push_back(client, {std::move(job), now, std::move(lease)});
    return true;
  }

  /// Takes a job that may start now. It counts as running until `finish`.
  std::optional<Job> start() {
    lane* chosen = nullptr;
    for (auto& candidate : lanes_)
      if (may_start(candidate) &&
          (chosen == nullptr || candidate.running < chosen->running))
        chosen = &candidate;
    if (chosen == nullptr)
      return std::nullopt;
    auto next = chosen->queue.pop();
    chosen->arrivals.erase(chosen->arrivals.find(next.arrival));
    ++chosen->running;
    ++running_;
    return std::move(next.job);
  }

  void finish(job_size size) {
    PRAETOR_ASSERT(lane_of(size).running > 0);
    --lane_of(size).running;
    --running_;
  }

private:
  struct entry {
    Job job;
    instant arrival;
    quota_lease lease;
  };
  struct lane {
    fair_queue<entry> queue;
    std::multiset<instant> arrivals; // of the queued jobs
    fair_quota congested{congested_jobs_max};
    unsigned running = 0;
  };

  lane& lane_of(job_size size) {
    return lanes_.at(static_cast<std::size_t>(size));
  }

  bool may_start(const lane& candidate) {
    // Each huge job may hold hundreds of megabytes.
    auto limit = &candidate == &lane_of(job_size::huge) ? cores_ / 2 : cores_;
    return !candidate.queue.empty() &&
           (candidate.running == 0 ||
            (candidate.running < limit && running_ < cores_));
  }

  unsigned cores_;
  unsigned running_ = 0;
  std::array<lane, job_sizes> lanes_;
};

} // namespace praetor::actors
