#include "actors/enrollment/rotation/driver.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/enrollment/absence_tracker.hpp"
#include "actors/enrollment/rotation/survey.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/writes/submit.hpp"
#include "http/pki/generated_tokens.hpp"
#include "http/pki/host_certificates.hpp"
#include "storage/state/enrollment/table.hpp"

#include <algorithm>

namespace praetor::actors {

struct rotation_driver_state : rotation_driver_deps {
  rotation_driver_state() = default;
  static inline const char* name = "rotation_driver";

  clock* time = nullptr;
  bool is_busy = false;
  std::uint64_t generation = 0; // the latest that it has seen as the leader
  instant generation_seen_at;
  instant next_survey_at;
  std::int64_t ca_due_at = 0; // seconds since 1970
  model::rotated_keys due;    // for an automatic rotation
  absence_tracker absences;
  instant next_absence_review_at;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::rotation_driver_state>)

namespace praetor::actors {
namespace {

using rotation_driver_actor = caf::typed_actor<caf::reacts_to<at::tick>>;
using rotation_driver_ptr =
    io::pinned_ptr<rotation_driver_actor, rotation_driver_state>;

constexpr span rotation_tick = std::chrono::milliseconds(250);
/// Without enrollment, and between the surveys of a stalled rotation.
constexpr span rotation_slow_tick = std::chrono::seconds(2);
constexpr span rotation_stall_time = std::chrono::minutes(2);

constexpr job_kind rotation_job{
    .name = "key-rotation",
    .problem = "A key rotation or a revocation cannot finish",
    .advice =
        "Check the logs of the named hosts. The leader continues by itself "
        "once the cause is removed; see reference/enrollment.md in the manual.",
    .is_leader_only = true};

result<std::string> make_rotated_gossip_key() {
  constexpr std::size_t key_bytes = 32;
  return make_secret_bytes(key_bytes);
}

void finish_rotation_step(rotation_driver_ptr self, const error& outcome) {
  auto& state = self->state;
  state.is_busy = false;
  if (outcome.code == errc::ok)
    state.shared->jobs.succeed(rotation_job);
  else
    state.shared->jobs.fail(rotation_job, outcome.text);
}

void execute_rotation_step(rotation_driver_ptr self,
                           const model::rotation_step& step) {
  using kind = model::rotation_step::kind;
  auto& state = self->state;
  auto done = [self](const error& outcome) {
    finish_rotation_step(self, outcome);
  };
  auto lost = [self](caf::error&) { self->state.is_busy = false; };
  if (step.action == kind::transfer_to)
    request(self, state.raft, at::transfer::value, step.raft_id)
        .then(done, lost);
  else if (step.action == kind::remove_server)
    request(self, state.raft, at::remove::value, step.raft_id).then(done, lost);
  else
    submit(self, state.raft,
           admit(model::to_command(step.change), command_origin::server,
                 *state.shared),
           [done](const model::outcome& outcome) { done(outcome.failure); });
}

// Fails if the work is stalled.
result<model::rotation_step>
plan_rotation_step(const rotation_driver_state& state,
                   const storage::enrollment_table& table,
                   const model::rotation_survey& survey) {
  const auto& trust = *table.trust;
  using kind = model::rotation_step::kind;
  auto progress = model::rotation_of(trust);
  if (progress.is_done()) {
    auto next = model::request_rotation(trust, survey, state.due, false);
    if (!next)
      return fail(errc::conflict,
                  "a rotation is due, but " + next.failure().text);
    return model::rotation_step{
        kind::propose, {}, model::trust_update{*std::move(next)}};
  }
  // With a clock that is behind, the new CA would expire early.
  auto now =
      std::max(wall_now(), state.shared->enrollment.witnessed_time.load());
  auto activate = [&](model::cluster_trust& next, std::string_view pin) {
    auto ok = http::activate_agent_ca(next, pin);
    return ok ? http::retain_token_root(next, table.tokens.values("")) : ok;
  };
  auto step = model::next_rotation_step(
      trust, survey,
      {[now] { return http::make_agent_ca(now / std::nano::den); }, activate,
       make_rotated_gossip_key});
  if (!step || step->action != kind::wait)
    return step;
  if (auto blocker = model::rotation_blocker(progress, survey);
      !blocker.empty())
    return fail(errc::conflict, blocker);
  if (survey.waited < rotation_stall_time)
    return step;
  return fail(errc::timed_out,
              "no confirmation from " +
                  model::abbreviate_hosts(
                      model::find_unconfirmed(progress, survey).awaited));
}

void drive_rotation(rotation_driver_ptr self, const cluster_view& raft) {
  auto& state = self->state;
  auto newest = state.shared->state.newest();
  const auto* trust = storage::trust_of(*newest);
  if (raft.failure.code != errc::ok || trust == nullptr ||
      trust->generation != state.generation) {
    state.is_busy = false;
    return;
  }
  auto survey = survey_rotation(*newest, raft, *state.shared);
  survey.waited = state.time->now() - state.generation_seen_at;
  auto step = plan_rotation_step(state, *newest->enrollment, survey);
  if (!step) {
    state.next_survey_at = state.time->now() + rotation_slow_tick;
    finish_rotation_step(self, step.failure());
  } else if (step->action == model::rotation_step::kind::wait) {
    finish_rotation_step(self, {errc::ok, {}});
  } else {
    execute_rotation_step(self, *step);
  }
}

void observe_generation(rotation_driver_state& state,
                        const model::cluster_trust& trust,
                        const model::rotation_progress& progress) {
  if (std::exchange(state.generation, trust.generation) == trust.generation)
    return;
  state.next_survey_at = state.generation_seen_at = state.time->now();
  state.shared->jobs.succeed(rotation_job);
  auto chain = http::parse_certificates(trust.authorities.front().certificate);
  auto validity =
      chain.empty() ? http::validity{} : http::validity_of(*chain.front());
  state.ca_due_at = model::ca_rotation_time(validity.after, validity.before);
  if (progress.running.any())
    log::info("agent.server.rotation: rotating keys: phase={} ca={} gossip={}",
              model::to_text(progress.phase), progress.running.ca,
              progress.running.gossip);
}

bool is_rotation_due(rotation_driver_state& state,
                     const storage::enrollment_table& table) {
  const auto now = state.time->now();
  model::rotation_triggers triggers{.ca_due_at = state.ca_due_at,
                                    .own_clock = wall_seconds(),
                                    .waited = now - state.generation_seen_at};
  if (triggers.own_clock >= state.ca_due_at ||
      table.trust->authorities.size() > 1)
    survey_triggers(table, state.shared->enrollment.witnessed_time, triggers);
  auto keys = model::automatic_rotation(*table.trust, triggers);
  state.due = keys ? *keys : model::rotated_keys();
  if (state.due.any())
    return true;
  state.shared->jobs.report(rotation_job, keys);
  state.next_survey_at = now + rotation_slow_tick;
  return false;
}

void forget_absent_hosts(rotation_driver_ptr self) {
  auto& state = self->state;
  auto current = state.shared->state.newest().shared();
  if (state.time->now() < state.next_absence_review_at || !current->enrollment)
    return;
  state.next_absence_review_at = state.time->now() + rotation_slow_tick;
  auto report = [self](const model::outcome& outcome) {
    if (outcome.failure.code != errc::ok)
      self->state.shared->jobs.fail(leader_write_job,
                                    "ephemeral hosts: " + outcome.failure.text,
                                    "ephemeral-hosts");
  };
  for (const auto& change :
       state.absences.review(*current, rotation_slow_tick, wall_now(),
                             state.shared->enrollment.witnessed_time)) {
    if (const auto* gone = std::get_if<model::host_forget>(&change))
      log::info("agent.enrollment: forgetting an ephemeral host: node={}",
                storage::find_host(*current, gone->id)->node);
    submit(self, state.raft,
           admit(to_command(change), command_origin::server, *state.shared),
           report);
  }
}

void follow_enrollment(rotation_driver_ptr self,
                       const storage::enrollment_table& table) {
  auto& state = self->state;
  state.links->set_revoked_hosts(
      [revoked = table.revoked,
       forgotten = table.forgotten](std::string_view id) {
        return revoked.find(id) != nullptr || forgotten.find(id) != nullptr;
      });
  state.links->set_enrolled_hosts([hosts = table.hosts](std::string_view id) {
    return hosts.find(id) != nullptr;
  });
  auto progress = model::rotation_of(*table.trust);
  if (std::ranges::count(progress.revoking, state.host_id) > 0 &&
      !state.shared->shutdown.is_draining()) {
    log::warn("agent.server.rotation: this server is being revoked, and "
              "redirects client agents to the other servers");
    state.shared->shutdown.set_draining();
  }
  if (!state.shared->raft.current_leadership()->is_leader) {
    state.generation = 0;
    state.absences = {};
    return;
  }
  forget_absent_hosts(self);
  if (state.is_busy)
    return;
  observe_generation(state, *table.trust, progress);
  if (state.time->now() < state.next_survey_at ||
      (progress.is_done() && !is_rotation_due(state, table)))
    return;
  state.is_busy = true;
  request(self, state.raft, at::members::value, false)
      .then([self](const cluster_view& raft) { drive_rotation(self, raft); },
            [self](caf::error&) { self->state.is_busy = false; });
}

rotation_driver_actor::behavior_type
rotation_driver(rotation_driver_ptr self,
                const std::shared_ptr<rotation_driver_state>& initial) {
  self->state = std::move(*initial);
  self->send(self, at::tick::value);
  return {[self](at::tick) {
    auto table = self->state.shared->state.newest().shared()->enrollment;
    if (table)
      follow_enrollment(self, *table);
    self->state.time->remind(self, table ? rotation_tick : rotation_slow_tick,
                             at::tick::value);
  }};
}

} // namespace

void spawn_rotation_driver(caf::actor_system& system, io::loop& loop,
                           rotation_driver_deps deps) {
  auto initial = std::make_shared<rotation_driver_state>();
  static_cast<rotation_driver_deps&>(*initial) = std::move(deps);
  initial->time = &loop;
  io::spawn_main(system, &loop, rotation_driver, std::move(initial));
}

} // namespace praetor::actors
