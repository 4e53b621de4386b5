#include "protocol/health/probe_schedule.hpp"

#include <algorithm>
#include <utility>

namespace praetor::health {

bool probe_budget::take(probe_rate rate, instant now) {
  const auto full_at = std::max(full_at_, now) + rate.spacing;
  if (full_at > now + rate.spacing * rate.burst)
    return false;
  full_at_ = full_at;
  return true;
}

// Consul's texts (wording.hpp). A response may quote another refusal.
bool is_refused(const probe_result& found) {
  return !found.dialed.empty() &&
         found.output.find(" Output: ") == std::string::npos &&
         found.output.find("connect: connection refused") != std::string::npos;
}

void probe_schedule::probe_at_once(instant now) {
  early_due_ = now;
  retries_left_ = quick_retries;
}

void probe_schedule::recheck(instant now) {
  early_due_ = now;
  is_rechecking_ = true;
  is_running_ = false;
}

// Whether one such result sets the status, whatever preceded it.
bool probe_schedule::is_decisive(const check& subject, bool is_failure) const {
  const auto& rules = subject.rules();
  return is_failure ? has_result_ && rules.failures_before_critical <= 1
                    : !has_result_ || subject.is_unconfirmed() ||
                          rules.success_before_passing <= 1;
}

bool probe_schedule::awaits_success(const check& subject) const {
  return is_listening_ && subject.status() != model::check_status::passing &&
         is_decisive(subject, false);
}

void probe_schedule::on_listener(const check& subject, bool is_listening,
                                 instant now) {
  is_listening_ = is_listening;
  if (is_running_ || is_rechecking_)
    has_listener_changed_ = true;
  else
    follow_listener(subject, now);
}

void probe_schedule::follow_listener(const check& subject, instant now) {
  const bool may_return =
      awaits_success(subject) && returns_.take(early_return_rate, now);
  const bool may_fail = !is_listening_ && is_decisive(subject, true) &&
                        subject.status() != model::check_status::critical;
  retries_left_ = may_return ? quick_retries : 0;
  if (may_return || may_fail)
    early_due_ = now;
  else if (!subject.is_unconfirmed())
    early_due_ = instant::max();
}

std::optional<instant> probe_schedule::due() const {
  if (is_running_)
    return std::nullopt;
  return std::min(regular_due_, early_due_);
}

void probe_schedule::on_start(instant now) {
  is_running_ = true;
  started_at_ = now;
}

std::optional<change>
probe_schedule::on_result(check& subject, probe_result found, instant now) {
  const bool is_failure = found.status == model::check_status::critical;
  const bool was_recheck = std::exchange(is_rechecking_, false);
  // A first probe that hangs must not double the time until the first result.
  const bool is_regular = (has_result_ ? started_at_ : now) >= regular_due_;
  // The probe may have hit a gap in a handover that no poll has seen.
  if (is_listening_ && subject.status() == model::check_status::passing &&
      is_refused(found) && returns_.take(early_return_rate, now))
    retries_left_ = quick_retries;
  if (was_recheck && !is_failure)
    subject.excuse_failures();
  const bool is_first = !has_result_ && (!is_failure || was_recheck);
  std::optional<change> news;
  if (is_regular || is_first || (was_recheck && !is_failure)) {
    news = subject.on_result(std::move(found), now);
    if (!is_regular && !was_recheck)
      subject.keep_phase();
    if (is_regular || is_first)
      regular_due_ = subject.next_probe(now);
    has_result_ = true;
  } else if (is_decisive(subject, is_failure)) {
    news = subject.on_early_result(std::move(found));
  }
  is_running_ = false;
  early_due_ =
      subject.is_unconfirmed() ? now + return_probe_interval : instant::max();
  if (std::exchange(has_listener_changed_, false)) {
    follow_listener(subject, now);
  } else if (is_failure && retries_left_ > 0 && awaits_success(subject)) {
    const auto retries = static_cast<unsigned>(quick_retries - retries_left_--);
    early_due_ = std::min(early_due_, now + quick_retry_min * (1U << retries));
  } else {
    retries_left_ = 0;
  }
  return news;
}

} // namespace praetor::health
