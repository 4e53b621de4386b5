#include "actors/migration/server_context.hpp"

#include "actors/base/log_line.hpp"
#include "actors/config/config.hpp"
#include "actors/migration/preconditions.hpp"
#include "actors/raft/leader_requests.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/submit.hpp"
#include "http/records/migration/operator_records.hpp"
#include "http/replies.hpp"
#include "storage/state/migration/commands.hpp"

#include <caf/typed_response_promise.hpp>

namespace praetor::actors {
namespace {

constexpr span migration_tick = std::chrono::seconds(1);
constexpr span settings_check_interval = std::chrono::minutes(1);
// The replica's writes also change the record, and can win the check-and-set.
constexpr int record_write_attempts = 10;

std::map<std::string, std::uint64_t>
migration_gauges(const http::migration_report& report) {
  const auto& progress = report.progress;
  auto lag = [&](const model::sync_progress& copy) {
    return static_cast<std::uint64_t>(report.lag(copy) /
                                      std::chrono::milliseconds(1));
  };
  return {{"migration.cut_over", report.record.is_consul_home() ? 0 : 1},
          {"migration.hosts.consul", progress.consul_hosts.size()},
          {"migration.hosts.praetor", progress.praetor_hosts.size()},
          {"migration.lag_ms.from_consul", lag(progress.from_consul)},
          {"migration.lag_ms.to_consul", lag(progress.to_consul)},
          {"migration.lag_ms.replica", lag(progress.replica)},
          {"migration.errors", progress.from_consul.error_count +
                                   progress.to_consul.error_count +
                                   progress.replica.error_count}};
}

struct migration_order {
  http::migration_action action;
  caf::typed_response_promise<http::rendered_ptr> promise;
  int attempts = 0;
  /// For `finish`: the record that it has checked, and what it has saved.
  std::shared_ptr<const model::migration> finished;
  std::string losses;
  std::string join_warning; // for `start`

  void reject(const error& failure) {
    bool is_refused =
        failure.code == errc::conflict || failure.code == errc::bad_input;
    promise.deliver(http::error_reply(is_refused ? 409 : 500, failure.text));
  }
};

using migration_operator_handle =
    migration_operator_actor::extend<caf::reacts_to<at::lead, bool>,
                                     caf::reacts_to<at::publish, state_update>,
                                     caf::reacts_to<at::tick>>;

class migration_operator {
public:
  migration_operator() = default;
  static inline const char* name = "migration_operator";
  using self_ptr =
      io::pinned_ptr<migration_operator_handle, migration_operator>;

  static migration_operator_handle::behavior_type
  run(self_ptr self, migration_server_context context);

private:
  using order_ptr = std::shared_ptr<migration_order>;
  using verb = http::migration_action::verb_of;
  using error_handler = std::function<void(const error&)>;
  using next_step = std::function<void()>;

  void catch_up(const error_handler& then);
  void update_bridge();
  void stop_bridge();
  void tick();
  void schedule_tick();
  void ask_bridge(const bridge_actor& part, caf::atom_value message,
                  const error_handler& then);
  on_failure as_error(const error_handler& handler);

  void execute(const order_ptr& order);
  void start(const order_ptr& order);
  void move_home(const order_ptr& order);
  error_handler if_synced(const order_ptr& order, const next_step& then) const;
  void finish(const order_ptr& order);
  result<model::migration_command> plan(const migration_order& order) const;
  void propose(const order_ptr& order);
  void on_committed(const order_ptr& order);
  void respond(const order_ptr& order) const;

  /// Continues after a success, and otherwise rejects the order.
  static error_handler if_ok(const order_ptr& order, const next_step& then) {
    return [=](const error& failure) {
      failure.code == errc::ok ? then() : order->reject(failure);
    };
  }

  self_ptr self_ = nullptr;
  migration_server_context context_;
  bool leads_ = false;
  bool has_caught_up_ = false;
  bool has_tick_ = false;
  catalog_mirror_actor mirror_; // null unless the bridge runs
  bridge_actor mover_;
  instant bridge_started_;
  instant settings_due_;
  /// Requests to the bridge, to which a killed actor would never respond.
  std::map<std::uint64_t, error_handler> awaited_;
  std::uint64_t last_awaited_ = 0;
};

// -- the bridge ---------------------------------------------------------------

on_failure migration_operator::as_error(const error_handler& handler) {
  return [this, handler](caf::error& failure) {
    handler(fail(errc::internal, self_->system().render(failure)));
  };
}

// A new leader may not have applied the newest record yet.
void migration_operator::catch_up(const error_handler& then) {
  request(self_, context_.cluster, at::read::value, read_mode::lease)
      .then(
          [this, then](const read_index_reply& reply) {
            has_caught_up_ |= leads_ && reply.failure.code == errc::ok;
            update_bridge();
            then(leads_ ? reply.failure : no_leader());
          },
          as_error(then));
}

void migration_operator::update_bridge() {
  if (!has_caught_up_ || !context_.record())
    return stop_bridge();
  if (mirror_)
    return;
  log::info("agent.server.migration: starting the bridge to Consul");
  // `migrate start` has just compared the settings, and prints the result.
  auto differences = context_.progress->setting_differences;
  context_.progress = std::make_shared<model::migration_progress>();
  context_.progress->setting_differences = std::move(differences);
  settings_due_ = bridge_started_ = context_.loop->now();
  mirror_ = spawn_catalog_mirror(context_);
  mover_ = spawn_state_mover(context_);
  self_->send(context_.applier, at::watch::value,
              caf::actor_cast<state_listener_actor>(self_));
  schedule_tick();
}

void migration_operator::stop_bridge() {
  if (!mirror_)
    return;
  log::info("agent.server.migration: stopping the bridge to Consul");
  self_->send_exit(std::exchange(mirror_, nullptr), caf::exit_reason::kill);
  self_->send_exit(std::exchange(mover_, nullptr), caf::exit_reason::kill);
  self_->send(context_.consul, at::retire::value);
  self_->send(context_.applier, at::unwatch::value,
              caf::actor_cast<state_listener_actor>(self_));
  for (const auto& [gauge, value] : context_.metrics->held())
    if (gauge.starts_with("migration."))
      context_.metrics->drop(gauge);
  for (const auto& [id, handler] : std::exchange(awaited_, {}))
    handler(no_leader());
}

void migration_operator::schedule_tick() {
  if (!std::exchange(has_tick_, true))
    context_.loop->remind(self_, migration_tick, at::tick::value);
}

void migration_operator::tick() {
  if (leads_ && !has_caught_up_)
    return catch_up([this](const error& failure) {
      if (failure.code != errc::ok)
        schedule_tick();
    });
  auto record = context_.record();
  if (!mirror_ || !record)
    return;
  for (const auto& [gauge, value] :
       migration_gauges({*record, *context_.progress, bridge_started_,
                         context_.loop->now()}))
    context_.metrics->hold(gauge, value);
  if (record->is_consul_home() && context_.loop->now() >= settings_due_) {
    settings_due_ = context_.loop->now() + settings_check_interval;
    check_server_settings(self_, context_, record->consul, [](const error&) {});
  }
  schedule_tick();
}

void migration_operator::ask_bridge(const bridge_actor& part,
                                    caf::atom_value message,
                                    const error_handler& then) {
  if (!part)
    return then(no_leader());
  auto id = ++last_awaited_;
  awaited_[id] = then;
  error_handler done = [this, id](const error& outcome) {
    if (auto entry = awaited_.extract(id))
      entry.mapped()(outcome);
  };
  request_kept<error>(self_, part, caf::make_message(message))
      .then(done, as_error(done));
}

// -- commands -----------------------------------------------------------------

void migration_operator::execute(const order_ptr& order) {
  auto wanted = order->action.verb;
  if (wanted == verb::status)
    return respond(order);
  if (wanted == verb::start) {
    if (auto command = plan(*order); !command)
      return order->reject(command.failure());
    return check_start_preconditions(
        self_, context_, order->action,
        if_ok(order, [this, order] { start(order); }));
  }
  if (!mirror_)
    return order->reject(storage::no_migration());
  if (wanted == verb::finish)
    return finish(order);
  auto acknowledge =
      if_ok(order, [order] { order->promise.deliver(http::empty_reply(200)); });
  if (wanted == verb::sync_replica)
    return ask_bridge(mover_, at::sync::value, acknowledge);
  if (wanted == verb::sync_catalog)
    return ask_bridge(mirror_, at::sync::value, acknowledge);
  move_home(order);
}

// An obstacle is no error, because hosts can get new settings as they move.
void migration_operator::start(const order_ptr& order) {
  if (order->action.force || context_.record())
    return propose(order);
  find_join_obstacle(self_, context_, *order->action.consul,
                     [this, order](const error& obstacle) {
                       order->join_warning = obstacle.text;
                       if (obstacle.code != errc::ok)
                         log::warn("agent.server.migration: {}", obstacle.text);
                       propose(order);
                     });
}

migration_operator::error_handler
migration_operator::if_synced(const order_ptr& order,
                              const next_step& then) const {
  return [this, order, then](error failure) {
    if (failure.code == errc::ok)
      return then();
    if (failure.cause == error_cause::two_agents)
      failure.text += "; stop one of the two agents, or, if one has just "
                      "stopped, wait until its cluster reports it as failed";
    else if (auto record = context_.record();
             record && failure.code != errc::no_leader)
      failure.text += storage::unreachable_consul_advice(*record);
    order->reject(failure);
  };
}

void migration_operator::move_home(const order_ptr& order) {
  using enum model::migration_phase;
  auto record = context_.record();
  bool is_cutover = order->action.verb == verb::cutover;
  if (!record || record->phase != (is_cutover ? coexisting : cut_over))
    return propose(order);
  // Sessions can move only if the other side has their nodes and checks.
  auto sync = [this, order] {
    ask_bridge(mirror_, at::sync::value,
               if_synced(order, [this, order] { propose(order); }));
  };
  if (!is_cutover || order->action.force)
    return sync();
  check_server_settings(self_, context_, record->consul, if_ok(order, sync));
}

void migration_operator::finish(const order_ptr& order) {
  order->finished = context_.record();
  if (!order->finished)
    return order->reject(storage::no_migration());
  if (auto command = storage::plan_finish(*order->finished, {}, true); !command)
    return order->reject(command.failure());
  // With `force`, the bridge still cleans up as far as it can.
  auto unless_failed = [this, order](const next_step& then) -> error_handler {
    if (order->action.force)
      return [then](const error&) { then(); };
    return if_synced(order, then);
  };
  auto remove = unless_failed([this, order] { propose(order); });
  auto leave_mirror = [this, order, remove] {
    order->losses = std::exchange(context_.progress->finish_losses, {});
    ask_bridge(mirror_, at::leave::value, remove);
  };
  auto save = unless_failed([this, order, leave_mirror] {
    if (auto command = plan(*order); !command)
      return order->reject(command.failure());
    if (!order->action.force)
      return leave_mirror();
    ask_bridge(mover_, at::leave::value, if_ok(order, leave_mirror));
  });
  // The plan needs the current hosts, and the writes that only Consul has.
  ask_bridge(mirror_, at::sync::value, unless_failed([this, save] {
               ask_bridge(mover_, at::sync::value, save);
             }));
}

result<model::migration_command>
migration_operator::plan(const migration_order& order) const {
  const auto& action = order.action;
  auto newest = context_.shared->state.newest();
  if (action.verb == verb::start)
    return storage::plan_start(*newest, *action.consul, action.force);
  if (!newest->migration)
    return storage::no_migration();
  const auto& record = *newest->migration;
  if (action.verb == verb::cutover)
    return storage::plan_cutover(record, *context_.progress, action.force);
  if (action.verb == verb::rollback)
    return storage::plan_rollback(record, action.force);
  if (record.epoch != order.finished->epoch)
    return fail(errc::conflict,
                "the home has changed meanwhile; see 'praetor migrate status'");
  return storage::plan_finish(record, *context_.progress, action.force);
}

void migration_operator::propose(const order_ptr& order) {
  auto command = plan(*order);
  if (!command)
    return order->reject(command.failure());
  // Repeating a command must not disturb the step that is in progress.
  if (auto record = context_.record();
      record && *command == put_migration(*record))
    return on_committed(order);
  if (++order->attempts > record_write_attempts)
    return order->reject(
        fail(errc::conflict, "the migration record keeps changing; retry"));
  auto committed = if_ok(order, [this, order] { on_committed(order); });
  submit(
      self_, context_.raft,
      admit(*std::move(command), command_origin::migration, *context_.shared),
      [this, order, committed](const model::outcome& outcome) {
        if (outcome.failure.code == errc::ok && !outcome.accepted)
          propose(order);
        else
          committed(outcome.failure);
      },
      as_error(committed));
}

void migration_operator::on_committed(const order_ptr& order) {
  update_bridge();
  if (order->action.verb != verb::start)
    return respond(order);
  // The first host may move as soon as the command returns.
  auto copied = [this, order](const error& failure) {
    if (failure.code == errc::ok)
      return respond(order);
    order->reject(
        fail(errc::unavailable,
             "the migration has started, but its first copy failed: " +
                 failure.text + "; move no host until this command succeeds"));
  };
  ask_bridge(mover_, at::sync::value, [this, copied](const error& failure) {
    if (failure.code != errc::ok)
      return copied(failure);
    ask_bridge(mirror_, at::sync::value, copied);
  });
}

void migration_operator::respond(const order_ptr& order) const {
  auto record = context_.record();
  bool pretty = order->action.pretty;
  auto progress = *context_.progress;
  if (!order->join_warning.empty())
    progress.setting_differences.push_back(order->join_warning);
  order->promise.deliver(
      record ? http::render_migration(
                   {*record, progress, bridge_started_, context_.loop->now()},
                   pretty)
             : http::render_no_migration(order->finished.get(), order->losses,
                                         pretty));
}

migration_operator_handle::behavior_type
migration_operator::run(self_ptr self, migration_server_context context) {
  auto* state = &self->state;
  state->self_ = self;
  state->context_ = std::move(context);
  state->context_.progress = std::make_shared<model::migration_progress>();
  self->send(state->context_.raft, at::subscribe::value,
             caf::actor_cast<leadership_listener_actor>(self));
  return {
      [=](at::call, const http::migration_action& action) {
        auto promise = self->make_response_promise<http::rendered_ptr>();
        auto order =
            std::make_shared<migration_order>(migration_order{action, promise});
        state->catch_up(if_ok(order, [=] { state->execute(order); }));
        return promise;
      },
      [=](at::lead, bool leads) {
        state->leads_ = leads;
        state->has_caught_up_ &= leads;
        state->update_bridge();
        state->tick();
      },
      [=](at::publish, const state_update& update) {
        state->update_bridge();
        if (!state->mirror_)
          return;
        self->send(state->mirror_, at::publish::value, update);
        self->send(state->mover_, at::publish::value, update);
      },
      [=](at::tick) {
        state->has_tick_ = false;
        state->tick();
      },
  };
}

} // namespace

migration_operator_actor
spawn_migration_operator(const migration_server_context& context) {
  return io::spawn_on(*context.system, context.loop, migration_operator::run,
                      context);
}

} // namespace praetor::actors
