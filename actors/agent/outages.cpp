// Connects `agent::failure_holds` with the checkers and the agent's core.

#include "actors/agent/agent.hpp"
#include "actors/runtime/caf/ask.hpp"

namespace praetor::actors {
namespace {

// A tag that outlives its check could give a service two primaries.
bool can_hold(const agent_state& state, const model::local_check& check) {
  return !check.is_tag_check() && state.checkers.contains(check.record.id);
}

bool has_own_failure(const agent_state& state,
                     const model::local_check& check) {
  return check.record.status != model::check_status::passing &&
         can_hold(state, check) && state.core.has_result(check);
}

void hold_failure(agent_state& state, const model::local_check& check) {
  const auto now = state.context->time->now();
  if (check.definition.kind() == "ttl")
    state.holds.await_heartbeat(check.record.id, now);
  else
    state.holds.recheck(check.record.id, now);
}

// The request waits while there is no leader, so only its duration matters.
void test_leader(agent_ptr self, const std::string& id) {
  const auto& context = *self->state.context;
  auto done = [self, id, sent_at = context.time->now(),
               since_outage = context.since_outage()] {
    self->state.holds.on_leader_test(
        id, sent_at, self->state.context->time->now(), since_outage);
    apply_holds(self);
    carry_out(self);
  };
  request(self, context.cluster, at::read::value, read_mode::lease)
      .then([done](const read_index_reply&) { done(); },
            [done](caf::error&) { done(); });
}

} // namespace

void apply_holds(agent_ptr self) {
  auto& state = self->state;
  const auto output = state.holds.take_output();
  for (const auto& [id, kind] : output.changes)
    state.core.set_held(id, kind);
  for (const auto& id : output.rechecks)
    if (auto checker = state.checkers.find(id); checker != state.checkers.end())
      self->send(checker->second.actor, at::check::value);
  for (const auto& id : output.leader_tests)
    test_leader(self, id);
  if (const auto due = state.holds.take_timer()) {
    auto& time = *state.context->time;
    time.cancel(state.hold_timer);
    state.hold_timer =
        time.remind(self, std::max(*due - time.now(), span{}), at::tick::value);
  }
}

void on_hold_timer(agent_ptr self) {
  self->state.holds.on_timer(self->state.context->time->now());
  apply_holds(self);
  carry_out(self);
}

void on_lead(agent_ptr self, bool has_leader) {
  auto& state = self->state;
  state.core.on_leader(has_leader);
  if (state.holds.on_leader(has_leader, state.context->time->now()))
    for (const auto& [id, check] : state.local.checks)
      if (has_own_failure(state, check) && state.core.is_unsynced(check.record))
        hold_failure(state, check);
  apply_holds(self);
  if (has_leader)
    propose_defaults(self);
  state.components.on_leader(has_leader);
  carry_out(self);
}

void hold_unlisted_failures(agent_ptr self,
                            const agent::check_lookup& in_catalog) {
  auto& state = self->state;
  // After the first comparison, a missing check suggests an empty cluster.
  const bool may_be_restored =
      state.core.has_compared() ||
      state.holds.is_recovering(state.context->time->now());
  for (const auto& [id, check] : state.local.checks)
    if (has_own_failure(state, check) && !state.core.is_syncing(check.record))
      // A restore may list the check before a result from an outage, or from
      // before the agent's restart, arrives.
      if (auto listed = in_catalog(id);
          listed ? listed->status == model::check_status::passing
                 : may_be_restored || !check.has_result)
        hold_failure(state, check);
  apply_holds(self);
}

void review_report(agent_ptr self, const model::local_check& check,
                   const check_report& report) {
  using namespace model::check_status;
  auto& state = self->state;
  const auto now = state.context->time->now();
  const auto& before = check.record.status;
  const bool is_worse = report.status != passing &&
                        (state.core.is_resuming(report.id) ||
                         (before != critical && before != report.status));
  if (check.definition.kind() == "ttl")
    state.holds.forget(report.id);
  else if (can_hold(state, check))
    state.holds.on_probe(report.id,
                         {.began = now - span(report.probe_ns),
                          .is_passing = report.status == passing,
                          .is_worse = is_worse,
                          .is_refused = report.is_refused},
                         now);
  apply_holds(self);
}

void review_heartbeat(agent_ptr self, const std::string& id,
                      const std::string& status) {
  auto& state = self->state;
  auto check = state.local.checks.find(id);
  if (check == state.local.checks.end() || !can_hold(state, check->second))
    return;
  state.holds.on_heartbeat(id, check->second.record.status, status,
                           state.context->time->now());
  apply_holds(self);
}

} // namespace praetor::actors
