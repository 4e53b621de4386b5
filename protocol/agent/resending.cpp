// A change stays marked until a server has acknowledged or denied it. A retry
// carries the current record, so it does no harm after an unknown outcome.

#include "protocol/agent/core.hpp"
#include "protocol/base/stagger.hpp"

#include <algorithm>

namespace praetor::agent {
namespace {

constexpr span retry_delay_min = std::chrono::milliseconds(100);
constexpr span retry_delay_max = std::chrono::seconds(2);
// The longest delay grows with the load that the retries can cause.
constexpr span retry_delay_per_member = std::chrono::milliseconds(2);
constexpr span retry_delay_per_record = std::chrono::milliseconds(50);

// An agent cannot tell a lasting rejection, such as for the storage quota, from
// an outage. After this many failures it retries about once a minute.
constexpr unsigned quick_retries_max = 32;
// A fallback usually fails because its service was never registered.
constexpr unsigned fallback_retries_max = 3;

} // namespace

span core::retry_delay(unsigned failures) {
  const auto members = static_cast<span::rep>(cluster_size_);
  const auto records = static_cast<span::rep>(failed_.size());
  const auto limit =
      std::min(sync_interval,
               std::max(retry_delay_max, retry_delay_per_member * members) +
                   retry_delay_per_record * records);
  const int factor = cluster_size_ > small_cluster_members ? 4 : 2;
  auto delay = retry_delay_min;
  for (unsigned i = 1; i < failures; ++i)
    delay = std::min(delay * factor, limit);
  if (failures > quick_retries_max)
    delay = sync_interval;
  return random_between(chance_, delay / 2, delay);
}

std::uint64_t core::start_pause(span delay) {
  out_.pauses.push_back({chance_.next() | 1U, delay});
  return out_.pauses.back().ticket;
}

core::failed_task& core::mark_failed(task work) {
  auto& failed = failed_[{work.what, work.id}];
  work.waiters.clear();
  if (work.by.node.empty())
    work.by = failed.work.by;
  failed.work = std::move(work);
  failed.is_waiting = true;
  return failed;
}

// Each record counts its own failures, so that a rejected one does not delay
// the first retries of another.
void core::retry_later(task work, sync_outcome outcome, bool is_fallback) {
  const task_key key{work.what, work.id};
  auto& failed = mark_failed(std::move(work));
  failed.failures = std::min(failed.failures, quick_retries_max) + 1;
  if (is_fallback && outcome == sync_outcome::unknown &&
      failed.failures > fallback_retries_max)
    failed_.erase(key);
  else if (!retry_tickets_.contains(failed.failures))
    retry_tickets_[failed.failures] = start_pause(retry_delay(failed.failures));
}

void core::resend(failed_task& failed) {
  if (std::exchange(failed.is_waiting, false))
    due_.push_back(failed.work);
}

void core::verify_later() {
  if (verification_ticket_ == 0)
    verification_ticket_ = start_pause(retry_delay(quick_retries_max));
}

void core::on_comparison_failure() {
  has_unsent_changes_ = true;
  if (comparison_ticket_ != 0)
    return;
  comparison_failures_ = std::min(comparison_failures_, quick_retries_max) + 1;
  comparison_ticket_ = start_pause(retry_delay(comparison_failures_));
}

bool core::end_sync_pause(std::uint64_t ticket) {
  if (ticket == comparison_ticket_) {
    comparison_ticket_ = 0;
    compare();
    return true;
  }
  if (ticket == verification_ticket_) {
    verification_ticket_ = 0;
    out_.compares |= has_leader_;
    return true;
  }
  auto ended = std::ranges::find_if(retry_tickets_, [&](const auto& entry) {
    return entry.second == ticket;
  });
  if (ended == retry_tickets_.end())
    return false;
  for (auto& [key, failed] : failed_)
    if (failed.failures == ended->first)
      resend(failed);
  retry_tickets_.erase(ended);
  return true;
}

void core::on_outcome(std::uint64_t number, sync_outcome outcome) {
  auto entry = sent_.extract(number);
  PRAETOR_ASSERT(!entry.empty());
  auto& sent = entry.mapped();
  const bool has_failed =
      outcome == sync_outcome::failed || outcome == sync_outcome::unknown;
  for (const auto& held : sent.locks)
    locks_.erase(held);
  // Also if it was refused: the servers know the node by its membership.
  if (number == node_command_) {
    node_ = progress::done;
    if (has_failed)
      on_comparison_failure();
  }
  on_tags_outcome(number, sent, outcome);
  if (has_failed && !sent.tasks.empty())
    retry_later(sent.tasks.front(), outcome, sent.is_fallback);
  for (auto& work : sent.tasks) {
    settle(std::exchange(work.waiters, {}));
    const bool is_check = work.what == task_kind::check;
    const bool has_fallback =
        is_check && lock_holder(lock_kind::check, work.id) != 0;
    // The servers may reject a service and still accept its checks' results.
    if (has_failed && is_check && !sent.service.empty())
      due_.push_back(work);
    else if (!has_failed && !has_fallback)
      failed_.erase({work.what, work.id});
  }
  for (auto& [key, work] : sent.next)
    due_.push_back(std::move(work));
}

} // namespace praetor::agent
