#include "protocol/base/admission.hpp"

#include <algorithm>
#include <utility>

namespace praetor {

bool overload_episode::extend(instant now) {
  if (!is_open(now)) {
    began_ = now;
    requests_ = 0;
  }
  latest_ = now;
  return ++requests_ > overload_requests_min && now - began_ >= overload_grace;
}

// Rejecting a cheap request costs nearly as much as serving it, and its client
// may retry at once. Without a budget, the thread would do nothing else.
bool delay_gate::admit(span delay, instant now) {
  constexpr int serving_per_rejecting = 6;
  constexpr span budget_max = std::chrono::milliseconds(50);
  auto spent = now - std::exchange(previous_at_, now);
  rejection_budget_ += was_rejected_ ? -spent : spent / serving_per_rejecting;
  rejection_budget_ = std::clamp(rejection_budget_, -budget_max, budget_max);
  was_rejected_ = delay > queue_delay_target && episode_.extend(now) &&
                  (rejection_budget_ > span{} || delay > queue_delay_max);
  return !was_rejected_;
}

// By Little's law, the wait meets the target if no more work is pending than
// completes within that time.
bool backlog_gate::is_full(instant now) {
  const std::uint64_t finished = *finished_;
  if (auto elapsed = now - measured_at_; elapsed >= queue_delay_target) {
    auto recent = finished - std::exchange(finished_before_, finished);
    auto capacity =
        queue_delay_target * static_cast<span::rep>(recent) / elapsed;
    pending_max_ =
        std::max(overload_requests_min, static_cast<std::uint64_t>(capacity));
    measured_at_ = now;
  }
  return entered_ - finished >= pending_max_ && episode_.extend(now);
}

backlog_gate::lease backlog_gate::enter(instant now) {
  if (is_full(now))
    return nullptr;
  ++entered_;
  return {finished_.get(), [count = finished_](const void*) { ++*count; }};
}

} // namespace praetor
