#include "protocol/health/check.hpp"

#include "protocol/base/duration.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/stagger.hpp"
#include "protocol/health/expectations.hpp"
#include "protocol/model/local_tags.hpp"

#include <algorithm>
#include <utility>

namespace praetor::health {
namespace {

using namespace model::check_status;

bool is_alias(const model::check_definition& definition) {
  return !definition.alias_node.empty() || !definition.alias_service.empty();
}

// Whether the check is probed at an interval.
bool is_probed(const model::check_definition& definition) {
  return !definition.args.empty() || !definition.http.empty() ||
         !definition.tcp.empty() || !definition.udp.empty() ||
         !definition.grpc.empty() || !definition.h2ping.empty() ||
         !definition.os_service.empty();
}

span default_timeout(const model::check_definition& definition) {
  auto kind = std::string_view(model::kind_of(definition));
  bool runs = kind == "script" || kind == "docker" || kind == "os_service";
  return runs ? script_timeout_default : network_timeout_default;
}

int rank_of_status(std::string_view status) {
  PRAETOR_ASSERT(is_known(status));
  return status == passing ? 0 : status == warning ? 1 : 2;
}

} // namespace

status validate(const model::check_definition& definition) {
  bool probed = is_probed(definition);
  bool alias = is_alias(definition);
  if (definition.interval > span{} && definition.ttl > span{})
    return fail(errc::bad_input, "Interval and TTL cannot both be specified");
  if (probed && definition.interval <= span{})
    return fail(errc::bad_input,
                "Interval must be > 0 for Script, HTTP, or TCP checks");
  if (probed && alias)
    return fail(errc::bad_input, "Interval cannot be set for Alias checks");
  if (alias && definition.ttl > span{})
    return fail(errc::bad_input, "TTL must be not be set for Alias checks");
  if (!probed && !alias && definition.ttl <= span{})
    return fail(errc::bad_input, "TTL must be > 0 for TTL checks");
  if (definition.output_max_size < 0)
    return fail(errc::bad_input, "MaxOutputMaxSize must be positive");
  if (definition.failures_before_warning > definition.failures_before_critical)
    return fail(
        errc::bad_input,
        "FailuresBeforeWarning can't be higher than FailuresBeforeCritical");
  if (auto ok = model::validate_tag_check(definition); !ok)
    return ok;
  return validate_expectations(definition);
}

settings make_settings(const model::check_definition& definition,
                       const limits& most) {
  PRAETOR_ASSERT(most.output_max_size > 0);
  PRAETOR_ASSERT(most.flaps.limit >= 0);
  PRAETOR_ASSERT(most.flaps.limit <= flap_limit_max);
  settings out;
  if (is_probed(definition))
    out.interval = std::clamp(definition.interval, interval_min, wait_max);
  else if (!is_alias(definition))
    out.ttl = std::clamp(definition.ttl, span{}, wait_max);
  out.timeout = definition.timeout > span{} ? definition.timeout
                                            : default_timeout(definition);
  out.success_before_passing = std::max(definition.success_before_passing, 0);
  out.failures_before_critical =
      std::max(definition.failures_before_critical, 0);
  // Without a threshold for warnings, failures go straight to critical.
  out.failures_before_warning = definition.failures_before_warning > 0
                                    ? definition.failures_before_warning
                                    : out.failures_before_critical;
  out.flaps = most.flaps;
  out.output_max_size = most.output_max_size;
  if (definition.output_max_size > 0)
    out.output_max_size =
        std::min(most.output_max_size, definition.output_max_size);
  if (definition.deregister_after > span{})
    out.deregister_after =
        std::clamp(definition.deregister_after, deregister_after_min, wait_max);
  out.timeout = std::min(out.timeout, wait_max);
  PRAETOR_ASSERT(out.timeout > span{});
  PRAETOR_ASSERT(out.output_max_size > 0);
  PRAETOR_ASSERT(out.interval == span{} || out.ttl == span{});
  return out;
}

check::check(settings rules, std::string initial_status, prng chance,
             instant now)
    : settings_(rules),
      status_(initial_status.empty() ? critical : std::move(initial_status)),
      chance_(chance), successes_(rules.success_before_passing),
      failures_(rules.failures_before_critical) {
  // The counters start at their goals, so that the first result is reported at
  // once: it contradicts nothing that was observed before.
  PRAETOR_ASSERT(is_known(status_));
  PRAETOR_ASSERT(rules.success_before_passing >= 0);
  PRAETOR_ASSERT(rules.failures_before_critical >= 0);
  PRAETOR_ASSERT(rules.failures_before_warning >= 0);
  PRAETOR_ASSERT(rules.output_max_size > 0);
  found_.status = status_;
  if (rules.ttl > span{})
    ttl_end_ = now + rules.ttl;
}

void check::restore(std::string status, std::string output) {
  PRAETOR_ASSERT(is_known(status));
  PRAETOR_ASSERT(!critical_since_);
  status_ = std::move(status);
  output_ = public_output(output);
  found_ = {status_, output_};
}

span check::first_delay() {
  if (settings_.interval <= span{})
    return span{};
  auto bound = static_cast<std::uint64_t>(settings_.interval.count());
  return span{static_cast<span::rep>(chance_.below(bound))};
}

span check::prompt_first_delay(std::size_t checks) {
  auto bound =
      std::max(first_probe_delay_max,
               first_probe_delay_min +
                   first_probe_spacing * static_cast<span::rep>(checks));
  if (settings_.interval <= bound)
    return first_delay();
  needs_new_phase_ = true;
  return random_between(chance_, first_probe_delay_min, bound);
}

std::optional<change> check::on_result(probe_result found, instant now) {
  PRAETOR_ASSERT(is_known(found.status));
  bool failed = found.status == critical;
  auto goal = failed ? settings_.failures_before_critical
                     : settings_.success_before_passing;
  auto& counter = failed ? failures_ : successes_;
  auto& other = failed ? successes_ : failures_;
  // Stops at the goal: a check may run for years, and nothing needs more.
  counter = counter < goal ? counter + 1 : goal;
  // Only results in a row count, so this one resets the opposite counter, which
  // includes its initial credit.
  other = 0;
  if (counter < goal) {
    if (!failed || counter < settings_.failures_before_warning)
      return std::nullopt;
    found.status = warning;
  }
  return report(std::move(found.status), public_output(found.output), now);
}

std::optional<change> check::on_early_result(probe_result found) {
  PRAETOR_ASSERT(is_known(found.status));
  const bool is_failure = found.status == critical;
  // Flap damping keeps the worse status.
  if (is_held_ && !is_failure)
    found = {status_, output_};
  if (found.status == status())
    return std::nullopt;
  if (found.status != critical)
    critical_since_.reset();
  early_ = {std::move(found.status), public_output(found.output), is_failure};
  return early_;
}

std::optional<change> check::on_ttl_update(std::string status,
                                           std::string output, instant now) {
  PRAETOR_ASSERT(is_known(status));
  PRAETOR_ASSERT(settings_.ttl > span{});
  ttl_output_ =
      truncate_update(public_output(output), settings_.output_max_size);
  ttl_end_ = now + settings_.ttl;
  return report(std::move(status), ttl_output_, now);
}

std::optional<instant> check::next_deadline() const {
  if (!is_held_ || settings_.ttl <= span{})
    return ttl_end_;
  PRAETOR_ASSERT(!changes_.empty());
  auto settled = changes_.front() + settings_.flaps.window;
  return ttl_end_ ? std::min(*ttl_end_, settled) : settled;
}

std::optional<change> check::on_tick(instant now) {
  if (!ttl_end_ || now < *ttl_end_) {
    if (!is_held_ || is_flapping(now))
      return std::nullopt;
    return report(found_.status, found_.output, now);
  }
  ttl_end_.reset();
  std::string text = "TTL expired";
  if (!ttl_output_.empty())
    text += " (last output before timeout follows): " + ttl_output_;
  return report(critical, std::move(text), now);
}

instant check::next_probe(instant now) {
  PRAETOR_ASSERT(settings_.interval >= interval_min);
  auto delay = std::exchange(needs_new_phase_, false)
                   ? random_between(chance_, interval_min, settings_.interval)
                   : settings_.interval;
  auto slot = std::min(settings_.interval / 100, probe_slot_max);
  auto since_epoch = (now + delay + slot / 2).time_since_epoch();
  instant next{since_epoch - since_epoch % slot};
  PRAETOR_ASSERT(next > now);
  return next;
}

bool check::wants_deregistration(instant now) const {
  auto due = deregistration_due();
  return due && now > *due;
}

std::optional<instant> check::deregistration_due() const {
  if (settings_.deregister_after <= span{} || !critical_since_)
    return std::nullopt;
  return *critical_since_ + settings_.deregister_after;
}

std::optional<change> check::report(std::string status, std::string output,
                                    instant now) {
  PRAETOR_ASSERT(is_known(status));
  // The initial critical status was assumed. The first failure that is observed
  // has to be reported, even if the status stays the same.
  bool is_first_failure = status == critical && !critical_since_;
  if (status != critical)
    critical_since_.reset();
  else if (is_first_failure)
    critical_since_ = now;
  if (settings_.flaps.limit > 0) {
    count_change(status, now);
    found_ = {status, output};
    is_held_ = is_flapping(now);
    if (is_held_ && rank_of_status(status_) > rank_of_status(status))
      status = status_;
    if (is_held_)
      output = flap_text();
  }
  // The agent may have assumed another status than this check started with.
  const bool is_first = !std::exchange(has_reported_, true);
  const bool was_early = std::exchange(early_, std::nullopt).has_value();
  if (!is_first && !is_first_failure && !was_early && status == status_ &&
      output == output_)
    return std::nullopt;
  status_ = std::move(status);
  output_ = std::move(output);
  return change{status_, output_};
}

void check::count_change(const std::string& status, instant now) {
  PRAETOR_ASSERT(settings_.flaps.limit > 0);
  if (status == found_.status)
    return;
  auto most = static_cast<std::size_t>(settings_.flaps.limit) + 1;
  if (changes_.size() == most)
    changes_.erase(changes_.begin());
  changes_.push_back(now);
}

bool check::is_flapping(instant now) const {
  auto most = static_cast<std::size_t>(settings_.flaps.limit);
  return changes_.size() > most &&
         now - changes_.front() < settings_.flaps.window;
}

std::string check::flap_text() const {
  return "Flapping: more than " + std::to_string(settings_.flaps.limit) +
         " status changes within " + format_duration(settings_.flaps.window) +
         "; the check keeps its worse status until it is stable. Last "
         "result, " +
         found_.status + ": " + found_.output;
}

std::string truncate_update(std::string output, int output_max_size) {
  PRAETOR_ASSERT(output_max_size > 0);
  auto limit = static_cast<std::size_t>(output_max_size);
  auto total = output.size();
  if (total <= limit)
    return output;
  output.resize(limit);
  output += " ... (captured " + std::to_string(limit) + " of " +
            std::to_string(total) + " bytes)";
  return output;
}

std::string truncate_script(std::string_view tail, std::uint64_t total,
                            int output_max_size) {
  PRAETOR_ASSERT(output_max_size > 0);
  PRAETOR_ASSERT(tail.size() <= total);
  auto limit = static_cast<std::size_t>(output_max_size);
  if (tail.size() > limit)
    tail.remove_prefix(tail.size() - limit);
  if (total <= limit)
    return std::string(tail);
  return "Captured " + std::to_string(limit) + " of " + std::to_string(total) +
         " bytes\n...\n" + std::string(tail);
}

} // namespace praetor::health
