// The mailbox of `peering_manager`.

#include "actors/peering/host.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/runtime/caf/tell.hpp"
#include "actors/writes/submit.hpp"

namespace praetor::actors {

/// A socket's event, to be handled within the actor.
struct peering_event {
  std::function<void()> handle;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::peering_event)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::peering_host>)

namespace praetor::actors {
namespace {

using peering_manager_actor =
    peering_actor::extend<caf::reacts_to<at::lead, bool>,
                          /// The state has changed; true if it was replaced.
                          caf::reacts_to<at::update, bool>,
                          caf::reacts_to<at::execute, peering_event>,
                          caf::reacts_to<at::tick>>;

struct peering_manager_state {
  peering_manager_state() = default;
  static inline const char* name = "peering_manager";
};

peering_manager_actor::behavior_type peering_behavior(
    io::pinned_ptr<peering_manager_actor, peering_manager_state> self,
    const std::shared_ptr<peering_host>& host) {
  host->start(self);
  return {
      [=](at::call, const peering_request& call) {
        auto promise = self->make_response_promise<peering_reply>();
        host->manager.execute(call, [promise](const auto& token) mutable {
          promise.deliver(token ? peering_reply{.token = *token}
                                : peering_reply{token.failure(), {}});
        });
        host->refresh();
        return promise;
      },
      [=](at::report) { return host->manager.report(); },
      [=](at::lead, bool) {
        host->manager.on_leadership();
        host->refresh();
      },
      [=](at::update, bool is_restored) {
        host->manager.on_state(is_restored);
        host->refresh();
      },
      [](at::execute, const peering_event& event) { event.handle(); },
      [=](at::tick) { host->on_tick(); },
  };
}

struct peering_filter_state {
  peering_filter_state() = default;
  static inline const char* name = "peering_filter";
};

// Runs beside the state applier, so that KV writes and clusters without
// peerings do not wake another thread.
state_listener_actor::behavior_type
peering_filter(io::pinned_ptr<state_listener_actor, peering_filter_state>,
               const peering_manager_actor& manager) {
  return {[=](at::publish, const state_update& update) {
    auto& changes = *update.changes;
    if (changes.everything ||
        (update.state->peerings && !changes.topics.empty()))
      io::tell(manager, at::update::value, changes.everything);
  }};
}

} // namespace

void peering_host::post(std::function<void()> work) {
  io::tell(self_, at::execute::value, peering_event{std::move(work)});
}

// Proposes to this server's own Raft peer. Forwarding to a new leader could
// store an import after that leader has taken its inventory.
void peering_host::propose(const model::command& command, handler done) {
  submit(
      self_, core_.raft,
      admit(command, command_origin::replication, *core_.readers),
      [done](const model::outcome& outcome) {
        if (outcome.failure.code != errc::ok)
          return done(outcome.failure);
        done(outcome.accepted
                 ? status()
                 : fail(errc::conflict, "the peering changed concurrently"));
      },
      [done](caf::error&) {
        done(fail(errc::unavailable, "the server is shutting down"));
      });
}

void peering_host::confirm_leadership(handler done) {
  request(self_, core_.cluster, at::read::value, read_mode::quorum)
      .then(
          [done](const read_index_reply& reply) {
            done(reply.failure.code == errc::ok ? status() : reply.failure);
          },
          [done](caf::error&) {
            done(fail(errc::unavailable, "the server is shutting down"));
          });
}

peering_actor spawn_peering(caf::actor_system& system, io::loop& on,
                            io::loop& apply_loop, const server& core,
                            std::shared_ptr<peering_host> host) {
  auto actor = io::spawn_on(system, &on, peering_behavior, std::move(host));
  io::tell(core.keeper, at::watch::value,
           io::spawn_on(system, &apply_loop, peering_filter, actor));
  io::tell(core.raft, at::subscribe::value,
           caf::actor_cast<leadership_listener_actor>(actor));
  return actor;
}

} // namespace praetor::actors
