// The actor that runs the rounds of `mover_core` on a worker thread, because
// decoding and comparing snapshots would stall a loop. The worker's requests
// pass through this actor, so they stop when it is killed.

#include "actors/base/log_line.hpp"
#include "actors/base/own_disk.hpp"
#include "actors/base/random.hpp"
#include "actors/config/config.hpp"
#include "actors/migration/bridge.hpp"
#include "actors/migration/mover/core.hpp"
#include "actors/runtime/blocking_worker.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/admit.hpp"

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include <filesystem>
#include <future>
#include <thread>

namespace praetor::actors {

struct mover_task {
  std::function<void(caf::scheduled_actor*)> run;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::mover_task)

namespace praetor::actors {
namespace {

constexpr span mover_poll_interval = std::chrono::milliseconds(400);
constexpr span mover_retry_interval = std::chrono::seconds(2);

constexpr job_kind fence_job{
    .name = "consul-fence",
    .problem = "Failed to fence Consul",
    .advice =
        "A host that returns to Consul may acquire a lock that is held "
        "here. Start no Consul client agent, and see: praetor migrate status",
    .level = health::severity::error,
    .expiry = std::chrono::seconds(30),
    .is_leader_only = true};

using state_mover_actor =
    bridge_actor::extend<caf::reacts_to<at::tick>, caf::reacts_to<mover_task>>;
using sync_promises = std::vector<caf::typed_response_promise<error>>;

struct state_mover_state {
  state_mover_state() = default;
  static inline const char* name = "state_mover";

  bridge_context context;
  rescue_directory rescue;
  blocking_worker worker;
  std::shared_ptr<mover_core> core = std::make_shared<mover_core>();
  sync_promises waiting; // for the next round
  model::migration_phase phase = model::migration_phase::coexisting;
  timer_id timer{};
  bool is_running = false;
  bool is_due = false; // the next round starts without a delay
};

using state_mover_ptr = io::pinned_ptr<state_mover_actor, state_mover_state>;

// Wakes the worker when it is destroyed, so that a killed actor also does.
template <class Reply>
struct worker_reply {
  worker_reply() {
    value.failure = fail(errc::in_doubt, "this server is no longer the leader");
  }
  worker_reply(const worker_reply&) = delete;
  worker_reply& operator=(const worker_reply&) = delete;
  ~worker_reply() { promise.set_value(std::move(value)); }

  Reply value;
  std::promise<Reply> promise;
};

template <class Reply, class Receiver, class... Message>
Reply request_from_worker(const state_mover_actor& mover,
                          const Receiver& receiver, const Message&... message) {
  auto reply = std::make_shared<worker_reply<Reply>>();
  auto future = reply->promise.get_future();
  caf::anon_send(
      mover, mover_task{[&, reply = std::move(reply)](auto* self) {
        request(self, receiver, message...)
            .then([reply](const Reply& value) { reply->value = value; },
                  [](caf::error&) {}); // `reply` already has a failure
      }});
  return future.get();
}

rescue_directory rescue_directory_of(const agent_config& config) {
  std::error_code ignored; // saving reports an unusable path
  bool is_temporary = config.data_dir.empty();
  auto path =
      is_temporary
          ? std::filesystem::temp_directory_path(ignored) /
                ("praetor-migration-" + make_uuid())
          : std::filesystem::absolute(config.data_dir, ignored) / "migration";
  return {make_own_disk(), path, config.node_name, is_temporary};
}

std::vector<std::string>
unmirrored_records(const model::migration_progress& progress) {
  auto labels = progress.from_consul.skipped;
  for (const auto& host : progress.consul_hosts)
    labels.push_back("the services and sessions of host " + host);
  return labels;
}

std::vector<std::string> hosts_to_store(const bridge_context& context) {
  const auto& hosts = context.progress->seen_hosts;
  return {hosts.begin(), hosts.end()};
}

mover_io worker_io(state_mover_ptr self) {
  auto mover = caf::actor_cast<state_mover_actor>(self);
  const auto& context = self->state.context;
  return {[mover, consul = context.consul](const consul_request& call) {
            return request_from_worker<consul_response>(mover, consul,
                                                        at::call::value, call);
          },
          [mover, cluster = context.cluster,
           shared = context.shared](const model::command& command) {
            auto write = admit(command, command_origin::migration, *shared);
            if (!write)
              return model::outcome{.failure = write.failure()};
            return request_from_worker<model::outcome>(
                mover, cluster, at::propose::value, *write);
          },
          [shared = context.shared] { return shared->state.newest().shared(); },
          io::steady_now,
          [](span time) { std::this_thread::sleep_for(time); },
          context.config->acl.default_policy == "allow",
          self->state.rescue,
          unmirrored_records(*context.progress),
          hosts_to_store(context)};
}

void report_mover_round(const bridge_context& context,
                        const result<std::vector<std::string>>& warnings) {
  auto& replica = context.progress->replica;
  if (warnings) {
    replica.current_at = context.loop->now();
    replica.error.clear();
    context.progress->warnings = *warnings;
    return;
  }
  ++replica.error_count;
  if (std::exchange(replica.error, warnings.failure().text).empty())
    log::warn("agent.migration: failed to replicate from Consul: {}",
              replica.error);
}

void report_fence(const bridge_context& context,
                  const model::fence_progress& fence) {
  context.progress->fence = fence;
  auto record = context.shared->state.newest().shared()->migration;
  if (!record || record->is_consul_home())
    context.shared->jobs.forget(fence_job);
  else if (fence.error.empty())
    context.shared->jobs.succeed(fence_job);
  else
    context.shared->jobs.fail(fence_job, fence.error);
}

void start_mover_round(state_mover_ptr self) {
  auto& state = self->state;
  state.is_due = std::exchange(state.is_running, true);
  if (state.is_due)
    return;
  state.context.loop->cancel(state.timer);
  auto fence = std::make_shared<model::fence_progress>();
  auto skipped = std::make_shared<std::vector<std::string>>();
  auto job = [core = state.core, io = worker_io(self), fence, skipped,
              is_awaited = !state.waiting.empty()] {
    // `migrate finish` must learn of every direct write.
    if (is_awaited)
      core->allow_scan_now();
    auto warnings = core->run_round(io);
    *fence = core->fence();
    *skipped = core->skipped();
    return warnings;
  };
  state.worker.run<std::vector<std::string>>(
      self, job,
      [self, &state, fence, skipped,
       waiting = std::exchange(state.waiting, {})](const auto& warnings) {
        state.is_running = false;
        report_mover_round(state.context, warnings);
        report_fence(state.context, *fence);
        state.context.progress->replica.skipped = *skipped;
        for (auto promise : waiting)
          promise.deliver(warnings ? error{errc::ok, {}} : warnings.failure());
        auto delay = warnings ? mover_poll_interval : mover_retry_interval;
        state.timer = state.context.loop->remind(
            self, state.is_due ? span{} : delay, at::tick::value);
      });
}

caf::typed_response_promise<error> rescue_on_worker(state_mover_ptr self) {
  auto promise = self->make_response_promise<error>();
  self->state.worker.run<std::string>(
      self,
      [core = self->state.core, io = worker_io(self)] {
        return core->prepare_forced_finish(io);
      },
      [self, promise](const result<std::string>& losses) mutable {
        self->state.context.progress->finish_losses = losses ? *losses : "";
        promise.deliver(losses ? error{errc::ok, {}} : losses.failure());
      });
  return promise;
}

state_mover_actor::behavior_type state_mover(state_mover_ptr self,
                                             const bridge_context& context) {
  self->state.context = context;
  self->state.rescue = rescue_directory_of(*context.config);
  start_mover_round(self);
  return {
      [=](at::publish, const state_update& update) {
        const auto& record = update.state->migration;
        if (!record || record->phase == self->state.phase)
          return;
        self->state.phase = record->phase;
        self->state.context.progress->warnings.clear();
        start_mover_round(self);
      },
      [=](at::sync) {
        auto promise = self->make_response_promise<error>();
        self->state.waiting.push_back(promise);
        start_mover_round(self);
        return promise;
      },
      [=](at::leave) { return rescue_on_worker(self); },
      [=](at::tick) { start_mover_round(self); },
      [=](const mover_task& task) { task.run(self); },
  };
}

} // namespace

bridge_actor spawn_state_mover(const bridge_context& context) {
  return io::spawn_on(
      *context.system, context.loop,
      [context](state_mover_ptr self) { return state_mover(self, context); });
}

} // namespace praetor::actors
