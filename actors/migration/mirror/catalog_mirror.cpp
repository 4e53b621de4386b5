// The catalog mirror's actor: follows the local catalog, shows the age of the
// copies, and serves the requests of `migrate cutover` and `migrate finish`.

#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/config.hpp"
#include "actors/migration/mirror/mirror_state.hpp"

namespace praetor::actors::mirror {
namespace {

// Also limits how often the lists are fetched from a busy Consul.
constexpr span tick_interval = std::chrono::milliseconds(100);
constexpr span survey_interval = std::chrono::milliseconds(500);
constexpr span heartbeat_interval = std::chrono::seconds(10);
constexpr span stale_age = std::chrono::seconds(5);
constexpr span wait_time_max = std::chrono::seconds(30); // without progress
constexpr span record_removal_time = std::chrono::seconds(15);

void warn_on_failure(const status& ok) {
  if (!ok)
    log::warn("agent.server.migration: {}", ok.failure().text);
}

std::string time_ago(span age) {
  auto time = std::chrono::nanoseconds(wall_now()) - age;
  return format_time(std::chrono::floor<std::chrono::seconds>(time).count());
}

void queue_local_changes(mirror_state& state) {
  auto newest = state.shared->state.newest();
  auto records = newest->catalog.records();
  auto queue_owner = [&](const auto&, const auto* old, const auto* next) {
    queue_node(state, (next ? *next : *old)->node);
  };
  state.seen_records.nodes.each_change(
      records.nodes, [&](const std::string& name, const auto*, const auto*) {
        queue_node(state, name);
      });
  state.seen_records.services.each_change(records.services, queue_owner);
  state.seen_records.checks.each_change(records.checks, queue_owner);
  state.seen_records = std::move(records);
  if (!newest->migration)
    return;
  // The home owns external nodes, and a rollback rewinds Consul's catalog.
  auto before = std::exchange(state.phase, newest->migration->phase);
  auto epoch = std::exchange(state.epoch, newest->migration->epoch);
  if (epoch != state.epoch ||
      (before != state.phase && before == model::migration_phase::rolling_back))
    for (const auto& [name, tracked] : state.nodes)
      queue_node(state, name);
}

// The change queues the nodes, so their next sync removes the note.
void mark_stale_copies(mirror_ptr self) {
  auto& state = self->state;
  auto age = state.loop->now() - state.contact_at;
  bool is_stale = age > stale_age && !state.is_cleaning_up();
  if (std::exchange(state.has_marked_stale, is_stale) || !is_stale)
    return;
  auto newest = state.shared->state.newest();
  for (const auto& [name, tracked] : state.nodes) {
    auto check = newest->catalog.check(name, model::consul_health_check);
    if (!check || check->output.starts_with(model::stale_note))
      continue;
    model::catalog_register note{
        *newest->catalog.node(name), true, {}, {*check}};
    note.checks.front().output = std::string(model::stale_note) + time_ago(age);
    write_locally(self, note, warn_on_failure);
  }
}

void report_direction(const mirror_state& state, model::mirror_side target,
                      model::sync_progress& progress) {
  auto failure = connection_error(state);
  auto current_at = std::min(state.contact_at, state.compared_at);
  for (const auto& [name, tracked] : state.nodes) {
    if (!tracked.error.empty() && tracked.error_target != target)
      continue;
    if (!tracked.is_rejected)
      current_at =
          std::min(current_at, tracked.outdated_since.value_or(current_at));
    if (failure.empty())
      failure = tracked.error;
  }
  // The lists of hosts count as valid once this time is set.
  if (!state.progress->consul_servers.empty())
    progress.current_at = current_at;
  if (!failure.empty() && progress.error.empty() &&
      failure != state.progress->from_consul.error)
    warn_on_failure(fail(errc::unavailable, failure));
  progress.error = std::move(failure);
}

void fail_overdue_waiters(mirror_state& state) {
  if (state.loop->now() < state.waiters_deadline)
    return;
  std::vector<std::pair<std::string, on_status>> overdue;
  for (auto& [name, tracked] : state.nodes)
    for (auto& waiter : std::exchange(tracked.waiters, {}))
      overdue.emplace_back(name, std::move(waiter));
  for (const auto& [name, waiter] : overdue)
    waiter(fail(errc::timed_out,
                "failed to mirror node \"" + name +
                    "\": timed out; see 'praetor migrate status'"));
}

void on_tick(mirror_ptr self) {
  auto& state = self->state;
  auto now = state.loop->now();
  if (now >= state.heartbeat_due) {
    state.heartbeat_due = now + heartbeat_interval;
    state.heartbeat = "Mirrored from praetor at " + time_ago({});
    queue_node(state, state.config->node_name);
    if (connection_error(state).empty())
      refresh_consul_sessions(self, warn_on_failure);
  }
  if (now >= state.members_due) {
    state.members_due = now + survey_interval;
    survey_hosts(self, warn_on_failure);
    report_jobs(state);
  }
  if (state.cleanup_end && now >= *state.cleanup_end) {
    state.cleanup_end.reset();
    for (const auto& [name, tracked] : state.nodes)
      queue_node(state, name);
  }
  watch_consul(self);
  start_due_syncs(self);
  mark_stale_copies(self);
  fail_overdue_waiters(state);
  report_direction(state, model::mirror_side::praetor,
                   state.progress->from_consul);
  report_direction(state, model::mirror_side::consul,
                   state.progress->to_consul);
  state.loop->remind(self, tick_interval, at::tick::value);
}

// Waits for the nodes that are queued or being synced.
void await_syncs(mirror_ptr self, const on_status& done) {
  auto& state = self->state;
  queue_local_changes(state);
  auto remaining = std::make_shared<std::size_t>(1);
  auto outcome = std::make_shared<status>();
  auto waiter = [=](const status& ok) {
    self->state.waiters_deadline = self->state.loop->now() + wait_time_max;
    if (!ok)
      *outcome = ok;
    if (--*remaining == 0)
      done(*outcome);
  };
  for (auto& [name, tracked] : state.nodes) {
    if (!tracked.due && !tracked.is_syncing)
      continue;
    if (tracked.due)
      queue_node(state, name); // ends the pause after a failure
    (tracked.due ? tracked.waiters : tracked.current_waiters)
        .emplace_back(waiter);
    ++*remaining;
  }
  self->send(self, at::flush::value);
  waiter({});
}

void catch_up(mirror_ptr self, const on_status& done, std::size_t step = 0) {
  constexpr std::array steps = {
      refresh_consul_nodes, refresh_consul_checks,   refresh_consul_services,
      await_syncs,          refresh_consul_sessions, refresh_consul_members,
      survey_hosts};
  if (step == steps.size()) {
    report_jobs(self->state);
    return done({});
  }
  steps[step](self, [=](const status& ok) {
    ok ? catch_up(self, done, step + 1) : done(ok);
  });
}

void clean_up(mirror_ptr self, const on_status& done) {
  self->state.cleanup_end = instant::max();
  for (const auto& [name, tracked] : self->state.nodes)
    queue_node(self->state, name);
  await_syncs(self, [=](const status& ok) {
    self->state.cleanup_end =
        self->state.loop->now() + (ok ? record_removal_time : span{});
    done(ok);
  });
}

on_status deliver_to(caf::typed_response_promise<error> promise) {
  return [promise = std::move(promise)](const status& ok) mutable {
    promise.deliver(ok ? error{errc::ok, {}} : ok.failure());
  };
}

mirror_actor::behavior_type catalog_mirror(mirror_ptr self) {
  auto& state = self->state;
  state.compared_at = state.contact_at = state.loop->now();
  // Our own copy goes first: it shows later that Consul still has its catalog.
  state.next_turn = model::fold(state.config->node_name);
  queue_local_changes(state);
  on_tick(self);
  return {
      [=](at::publish, const state_update&) {
        const auto before = self->state.seen_records.checks;
        queue_local_changes(self->state);
        // Other changes wait for the tick; most updates only concern keys.
        if (!before.same(self->state.seen_records.checks))
          start_due_syncs(self);
      },
      [=](at::sync) {
        auto promise = self->make_response_promise<error>();
        catch_up(self, deliver_to(promise));
        return promise;
      },
      [=](at::leave) {
        auto promise = self->make_response_promise<error>();
        clean_up(self, deliver_to(promise));
        return promise;
      },
      [=](at::tick) { on_tick(self); },
      [=](at::flush) { start_due_syncs(self); },
  };
}

} // namespace
} // namespace praetor::actors::mirror

namespace praetor::actors {

catalog_mirror_actor spawn_catalog_mirror(const bridge_context& context) {
  return io::spawn_on(*context.system, context.loop,
                      [context](mirror::mirror_ptr self) {
                        static_cast<bridge_context&>(self->state) = context;
                        return mirror::catalog_mirror(self);
                      });
}

} // namespace praetor::actors
