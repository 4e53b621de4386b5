#include "protocol/agent/failure_holds.hpp"

#include "protocol/model/records.hpp"

#include <algorithm>
#include <utility>

namespace praetor::agent {
namespace {

// The time to recover from an event whose length is unknown, such as a restore.
constexpr span recovery_time_min = std::chrono::seconds(1);
// A slower test has probably waited for an election.
constexpr span prompt_leader_test = std::chrono::milliseconds(50);
// A mistake costs a whole heartbeat, so a slow network must not be enough.
constexpr span prompt_heartbeat_test = std::chrono::seconds(1);
// By then the agent has found another server, or knows of the outage.
constexpr span leader_test_patience = std::chrono::seconds(4);
// Reports outside this range are no heartbeats, or not worth waiting for.
constexpr span heartbeat_gap_min = std::chrono::milliseconds(200);
constexpr span heartbeat_gap_max = std::chrono::seconds(30);
constexpr int heartbeat_repetitions_min = 2;

} // namespace

// The usual wait for the first leader is no outage.
failure_holds::failure_holds(bool is_client, instant now)
    : is_client_(is_client), outage_start_(now + recovery_time_max) {}

bool failure_holds::on_leader(bool has_leader, instant now) {
  if (has_leader) {
    const auto start = std::exchange(outage_start_, std::nullopt);
    if (start)
      recovered_at_ = now + std::clamp(now - *start, span{}, recovery_time_max);
    return start.has_value();
  }
  if (!outage_start_)
    outage_start_ = is_client_ ? now - recovery_time_max : now;
  // Nothing is sent without a leader, and no client should wait for a hold.
  for (const auto& [id, entry] : std::exchange(holds_, {})) {
    output_.changes.emplace_back(id, hold_kind::none);
    if (entry.is_testing_leader && heartbeats_.contains(id))
      heartbeats_[id].last = now; // its client has waited until now
  }
  return false;
}

void failure_holds::begin(const std::string& id, hold entry, hold_kind kind) {
  holds_.insert_or_assign(id, entry);
  output_.changes.emplace_back(id, kind);
  wake_at(entry.deadline);
}

void failure_holds::release(const std::string& id) {
  if (holds_.erase(id) > 0)
    output_.changes.emplace_back(id, hold_kind::none);
}

void failure_holds::forget(const std::string& id) {
  heartbeats_.erase(id);
  release(id);
}

void failure_holds::recheck_until(const std::string& id, instant trusted_from,
                                  instant now) {
  trusted_from = std::max(trusted_from, recovered_at_);
  begin(id, {trusted_from + recheck_patience, now, trusted_from});
  output_.rechecks.push_back(id);
}

void failure_holds::recheck(const std::string& id, instant now) {
  if (!outage_start_ && !holds_.contains(id))
    recheck_until(id, now + recovery_time_min, now);
}

void failure_holds::on_probe(const std::string& id, probe_outcome outcome,
                             instant now) {
  if (auto found = holds_.find(id); found != holds_.end()) {
    auto& entry = found->second;
    if (outcome.is_passing ||
        outcome.began >=
            (outcome.is_refused ? entry.since : entry.trusted_from)) {
      release(id);
    } else if (!entry.is_testing_leader) {
      entry.next_probe =
          std::clamp(entry.trusted_from, now, now + recheck_interval);
      wake_at(entry.next_probe);
    }
    return;
  }
  if (!outcome.is_worse || outcome.is_refused || outage_start_)
    return;
  if (outcome.began < recovered_at_)
    recheck_until(id, now, now);
  else
    test_leader(id, now);
}

void failure_holds::test_leader(const std::string& id, instant now) {
  if (!is_client_ || outage_start_)
    return;
  begin(id, {.deadline = now + leader_test_patience,
             .since = now,
             .is_testing_leader = true});
  output_.leader_tests.push_back(id);
}

void failure_holds::on_leader_test(const std::string& id, instant sent_at,
                                   instant now, span since_outage) {
  auto found = holds_.find(id);
  if (found == holds_.end() || !found->second.is_testing_leader ||
      sent_at < found->second.since)
    return;
  auto beat = heartbeats_.find(id);
  const bool is_probed = beat == heartbeats_.end();
  const bool has_timed_out = found->second.has_timed_out;
  // A probe that hangs may have spent most of its time in an outage.
  const bool blames_outage =
      is_probed && since_outage <= (has_timed_out ? recheck_patience : span{});
  const auto waited =
      std::max(now - sent_at, blames_outage ? recovery_time_min : span{});
  if (!blames_outage &&
      waited <= (is_probed && !has_timed_out ? prompt_leader_test
                                             : prompt_heartbeat_test)) {
    release(id);
  } else if (is_probed) {
    recheck_until(id, now + std::min(waited, recovery_time_min), now);
    holds_.at(id).has_timed_out = has_timed_out;
  } else {
    recovered_at_ = std::max(recovered_at_, now + recovery_time_min);
    beat->second.last = now; // its client has waited until now
    await_heartbeat(id, now);
  }
}

// A program that reports only changes will not take its failure back.
bool failure_holds::heartbeat::is_regular() const {
  return (test_interval || repetitions >= heartbeat_repetitions_min) &&
         period() >= heartbeat_gap_min && period() <= heartbeat_gap_max;
}

void failure_holds::await_heartbeat(const std::string& id, instant now) {
  auto found = heartbeats_.find(id);
  if (found == heartbeats_.end() || outage_start_)
    return;
  const auto& beat = found->second;
  const auto overdue = (beat.test_interval ? now : beat.last) + beat.period() +
                       (beat.period() / 4) + recheck_interval;
  if (beat.is_regular() && overdue > now)
    begin(id, {overdue}, hold_kind::heartbeat);
}

void failure_holds::on_heartbeat(const std::string& id,
                                 const std::string& before,
                                 const std::string& status, instant now) {
  auto [found, is_first] = heartbeats_.try_emplace(id, heartbeat{now});
  auto& beat = found->second;
  beat.previous_gap = std::exchange(beat.gap, now - beat.last);
  beat.last = now;
  if (!is_first && status == before &&
      beat.repetitions < heartbeat_repetitions_min)
    ++beat.repetitions;
  const auto held = holds_.find(id);
  const bool is_held = held != holds_.end();
  const bool was_passing = before == model::check_status::passing;
  if (status == model::check_status::passing ||
      (is_held && !held->second.is_testing_leader && !is_recovering(now)))
    release(id);
  else if (is_recovering(now) && (was_passing || is_held))
    await_heartbeat(id, now);
  else if (was_passing && beat.is_regular())
    test_leader(id, now);
}

void failure_holds::on_timer(instant now) {
  timer_ = instant::max();
  for (auto next = holds_.begin(); next != holds_.end();) {
    auto& [id, entry] = *next++;
    const bool has_second_chance = now >= entry.deadline && is_client_ &&
                                   !outage_start_ && !entry.has_timed_out;
    if (has_second_chance && entry.trusted_from != instant::max()) {
      // A probe also hangs in a further outage, of which a client learns late.
      test_leader(id, now);
      entry.has_timed_out = true;
    } else if (has_second_chance && entry.is_testing_leader &&
               !heartbeats_.contains(id)) {
      // What delays the test may also have failed the probe.
      recheck_until(id, now, now);
      entry.has_timed_out = true;
    } else if (now >= entry.deadline) {
      release(std::string(id));
      continue;
    }
    if (now >= entry.next_probe) {
      entry.next_probe = instant::max();
      output_.rechecks.push_back(id);
    }
    wake_at(std::min(entry.deadline, entry.next_probe));
  }
}

void failure_holds::wake_at(instant time) {
  is_timer_new_ = is_timer_new_ || time < timer_;
  timer_ = std::min(timer_, time);
}

std::optional<instant> failure_holds::take_timer() {
  if (!std::exchange(is_timer_new_, false))
    return std::nullopt;
  return timer_;
}

hold_output failure_holds::take_output() {
  return std::exchange(output_, {});
}

} // namespace praetor::agent
