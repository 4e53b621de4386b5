// A health checker decides nothing: `health::check` and its schedule do. It
// starts probes, keeps the time, and passes changes on to the agent.

#include "actors/agent/health_checker.hpp"

#include "actors/base/sender.hpp"
#include "actors/runtime/client_turns.hpp"
#include "protocol/base/ascii.hpp"

namespace praetor::actors {
namespace {

// How soon a check asks again for its service to go, at the earliest.
constexpr span deregister_look = std::chrono::seconds(1);

// The number of the tick that follows an eviction. Deadlines start at 1.
constexpr std::uint64_t eviction_tick = 0;

// The memory of a probe before it has a response.
std::size_t probe_bytes(const model::check_definition& definition) {
  constexpr std::size_t socket_bytes = 12U << 10; // with the tail of its output
  constexpr std::size_t curl_bytes = 24U << 10;
  constexpr std::size_t tls_bytes = 48U << 10;
  constexpr std::size_t pattern_bytes = 64U << 10;
  constexpr std::size_t process_bytes = 256U << 10;
  constexpr std::size_t header_line_bytes = 96;
  const bool has_tls =
      equals_ignoring_case(definition.http.substr(0, 5), "https") ||
      definition.tcp_use_tls || definition.grpc_use_tls ||
      (!definition.h2ping.empty() && definition.h2ping_use_tls);
  auto request = definition.http.size() + definition.body.size();
  for (const auto& [name, values] : definition.header)
    for (const auto& value : values)
      request += header_line_bytes + name.size() + value.size();
  return socket_bytes + (3 * request) + (has_tls ? tls_bytes : 0) +
         (definition.http.empty() ? 0 : curl_bytes) +
         (definition.grpc.empty() ? 0 : 3 * curl_bytes) +
         (definition.expect_body.empty() ? 0 : pattern_bytes) +
         (definition.args.empty() && definition.os_service.empty()
              ? 0
              : process_bytes);
}

void pass_on(health_checker_ptr self,
             const std::optional<health::change>& news) {
  auto& state = self->state;
  if (news)
    self->send(
        state.means->agent, at::report::value,
        check_report{state.definition->open().id, news->status, news->output});
}

template <class... Ts>
void later(health_checker_ptr self, span delay, const Ts&... what) {
  self->state.means->time->cancel(self->state.timer);
  self->state.timer = self->state.means->time->remind(self, delay, what...);
}

// One timer for whichever comes first: the end of the TTL or the wish to be
// deregistered.
void arm_deadline(health_checker_ptr self) {
  auto& state = self->state;
  auto& check = *state.check;
  auto number = ++state.deadline;
  auto now = state.means->time->now();
  std::optional<span> wait;
  if (auto end = check.next_deadline())
    wait = *end - now;
  auto due = check.deregistration_due();
  if (due && !state.definition->open().service_id.empty()) {
    auto until = std::max(*due + span(1) - now, deregister_look);
    wait = wait ? std::min(*wait, until) : until;
  }
  state.means->time->cancel(state.deadline_timer);
  if (wait)
    state.deadline_timer =
        state.means->time->remind(self, *wait, at::tick::value, number);
}

// A run that is over is not worth its memory.
void drop_probe(health_checker_state& state) {
  state.probe = {};
  state.charge = {};
  ++state.probe_number; // its result may be in the mailbox
}

void plan_probe(health_checker_ptr self) {
  const auto now = self->state.means->time->now();
  if (const auto due = self->state.schedule.due(); due && *due > now)
    later(self, *due - now, at::probe::value);
  else if (due)
    sender_to(self)(at::probe::value);
}

// A lack of memory is no evidence about the service, so the status stays. The
// delay varies, so that the same checks do not lose every time.
void postpone_probe(health_checker_ptr self) {
  auto& state = self->state;
  drop_probe(state);
  state.schedule.on_abort();
  later(self, state.check->prompt_first_delay(0) + health::probe_slot_max,
        at::probe::value);
}

void on_tick(health_checker_ptr self, std::uint64_t number) {
  auto& state = self->state;
  if (number == eviction_tick && state.charge.is_evicted())
    return postpone_probe(self);
  if (number != state.deadline)
    return;
  auto now = state.means->time->now();
  pass_on(self, state.check->on_tick(now));
  if (state.check->wants_deregistration(now))
    self->send(state.means->agent, at::retire::value,
               state.definition->open().service_id);
  arm_deadline(self);
}

void begin_probe(health_checker_ptr self) {
  auto& state = self->state;
  const auto now = state.means->time->now();
  const bool has_turn = std::exchange(state.has_turn, false);
  if (const auto due = state.schedule.due(); !due || *due > now)
    return plan_probe(self);
  if (!has_turn && io::is_contended()) {
    state.has_turn = true;
    return io::queue_turn(state.client,
                          std::bind_front(sender_to(self), at::probe::value));
  }
  state.schedule.on_start(now);
  auto definition = state.definition->open();
  state.charge = {
      *state.means->memory, memory_use::probe,
      std::bind_front(sender_to(self), at::tick::value, eviction_tick)};
  auto charge = [&state,
                 fixed = probe_bytes(definition)](std::size_t buffered) {
    state.buffered_bytes = std::max(state.buffered_bytes, buffered);
    return state.charge.update({state.client, fixed + state.buffered_bytes});
  };
  if (!charge(0))
    return;
  state.probe = state.means->start_probe(
      definition, state.check->rules(),
      [send = sender_to(self),
       number = state.probe_number](health::probe_result found) {
        send(at::report::value, number, std::move(found));
      });
  state.probe.observe(
      {charge,
       [client = state.client](span time) { io::bill_time(client, time); },
       state.client});
}

// The probe has resolved the target's name, and so knows what to watch.
void watch_target(health_checker_ptr self,
                  const health::tcp_addresses& dialed) {
  auto& state = self->state;
  if (!state.means->listeners || dialed.empty() || dialed == state.watched ||
      state.definition->kind() == "docker")
    return;
  state.watched = dialed;
  state.schedule.set_listening(state.means->listeners->watch(
      self->id(), dialed, std::bind_front(sender_to(self), at::watch::value)));
}

void on_result(health_checker_ptr self, std::uint32_t number,
               const health::probe_result& found) {
  auto& state = self->state;
  if (number != state.probe_number)
    return;
  auto now = state.means->time->now();
  auto& check = *state.check;
  drop_probe(state);
  state.buffered_bytes = 0;
  watch_target(self, found.dialed);
  const bool was_recheck = state.schedule.is_rechecking();
  const auto news = state.schedule.on_result(check, found, now);
  if (news || was_recheck)
    self->send(state.means->agent, at::report::value,
               check_report{
                   state.definition->open().id, check.status(), check.output(),
                   (now - state.schedule.started_at()).count(),
                   health::is_refused(found), !news, check.is_unconfirmed()});
  if (check.rules().deregister_after > span{})
    arm_deadline(self);
  plan_probe(self);
}

void on_recheck(health_checker_ptr self) {
  drop_probe(self->state);
  self->state.schedule.recheck(self->state.means->time->now());
  plan_probe(self);
}

void on_listener(health_checker_ptr self, bool is_listening) {
  auto& state = self->state;
  state.schedule.on_listener(*state.check, is_listening,
                             state.means->time->now());
  plan_probe(self);
}

caf::result<std::string, std::string> on_update(health_checker_ptr self,
                                                const std::string& status,
                                                const std::string& output) {
  auto& check = *self->state.check;
  // Whoever asked passes it on.
  check.on_ttl_update(status, output, self->state.means->time->now());
  arm_deadline(self);
  return {check.status(), check.output()};
}

} // namespace

void health_checker(health_checker_ptr self,
                    const health_checker_parts& parts) {
  auto& state = self->state;
  state.means = parts.means;
  state.client = parts.client;
  state.definition = parts.definition;
  auto rules =
      health::make_settings(parts.definition.open(), parts.means->most);
  rules.may_call_metadata = parts.is_from_files;
  state.check.emplace(rules, parts.status, prng(parts.seed),
                      parts.means->time->now());
  if (!parts.output.empty() && !parts.status.empty())
    state.check->restore(parts.status, parts.output);
  if (parts.ttl_left)
    state.check->resume_ttl(parts.means->time->now() + *parts.ttl_left);
  arm_deadline(self);
  if (state.check->rules().interval <= span{})
    return;
  const auto now = parts.means->time->now();
  state.schedule = health::probe_schedule(
      now + (parts.prompt_among
                 ? state.check->prompt_first_delay(*parts.prompt_among)
                 : state.check->first_delay()));
  if (parts.probes_at_once)
    state.schedule.probe_at_once(now);
  plan_probe(self);
}

health_checker_actor::behavior_type
health_checker_state::handlers(health_checker_ptr self) {
  return {
      [=](at::probe) { begin_probe(self); },
      [=](at::report, std::uint32_t number, const health::probe_result& found) {
        on_result(self, number, found);
      },
      [=](at::check) { on_recheck(self); },
      [=](at::watch, bool is_listening) { on_listener(self, is_listening); },
      [=](at::update, const std::string& status, const std::string& output) {
        return on_update(self, status, output);
      },
      [=](at::tick, std::uint64_t number) { on_tick(self, number); },
      [=](at::stop) {
        self->state.means->time->cancel(self->state.timer);
        self->state.means->time->cancel(self->state.deadline_timer);
        if (const auto& listeners = self->state.means->listeners)
          listeners->unwatch(self->id());
        self->quit();
      },
  };
}

} // namespace praetor::actors
