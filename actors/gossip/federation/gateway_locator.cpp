#include "actors/gossip/federation/gateway_locator.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/auto_join.hpp"
#include "actors/messages/replication_job.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/submit.hpp"
#include "protocol/gossip/federation_plan.hpp"
#include "protocol/gossip/gateway_address.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::actors {

/// Unlike an atom, this message cannot come from another node.
struct locator_tick {};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::locator_tick)

namespace praetor::actors {
namespace {

constexpr span locator_interval = std::chrono::seconds(1);
constexpr int default_mesh_gateway_port = 8443;
constexpr const char* federation_metric = "federation-state";

using gateway_locator_actor = caf::typed_actor<
    // From a secondary's leader: an encoded list with its own state if that has
    // changed, and the checksum of its copy. If the copy is outdated, the only
    // entry of the reply is the primary's encoded list.
    caf::replies_to<at::sync, std::string, std::uint64_t>::with<remote_entries>,
    // From the primary's leader: its encoded list. The reply is the checksum of
    // the secondary's copy.
    caf::replies_to<at::update, std::string>::with<std::uint64_t>,
    caf::reacts_to<at::tick, locator_tick>>;

struct gateway_locator_state : gateway_locator_parts {
  gateway_locator_state() = default;
  static constexpr const char* name = "gateway_locator";

  auto_join discovery;
  instant next_discovery;
  std::vector<std::string> discovered; // `primary_gateways` as "host:port"
  gossip::federation_pruner pruner;
  std::set<std::string> joining; // datacenters
  bool is_syncing = false;
  std::string sync_address; // of a server in the primary datacenter
  std::map<std::string, std::set<std::string>> logged_failures; // by action
  /// By secondary: the checksum that it has confirmed, or is being sent.
  std::map<std::string, std::uint64_t> pushed;

  [[nodiscard]] storage::federation_table stored() const {
    auto snapshot = readers->state.newest();
    return storage::mesh_of(*snapshot).federation;
  }
  [[nodiscard]] gateway_locator_actor reach(const std::string& address) const {
    return caf::actor_cast<gateway_locator_actor>(
        carrier->reach(address, gateway_locator_name, io::priority::control));
  }
  [[nodiscard]] metrics_recorder metrics() const {
    return {readers->metrics.get(), loop};
  }
  /// Logs a failure once, not for each retry. An empty cause means success.
  void note_result(const std::string& action, const std::string& cause) {
    if (cause.empty())
      logged_failures.erase(action);
    else if (logged_failures[action].insert(cause).second)
      log::warn("agent.server.gateway_locator: failed to {}, will retry: {}",
                action, cause);
  }
};

using gateway_locator_ptr =
    io::pinned_ptr<gateway_locator_actor, gateway_locator_state>;
using federation_callback = std::function<void(const error&)>;

auto fail_federation_call(gateway_locator_ptr self,
                          const federation_callback& done) {
  return [self, done](caf::error& cause) {
    done(fail(errc::unavailable, self->system().render(cause)));
  };
}

model::federation_state own_federation_state(gateway_locator_state& state) {
  auto snapshot = state.readers->state.newest();
  const auto& catalog = snapshot->catalog;
  model::federation_state own{.datacenter = state.datacenter,
                              .updated_at = wall_now()};
  for (const auto& service : catalog.instances_of_kind("mesh-gateway"))
    own.gateways.push_back(catalog.entry_of(service));
  return own;
}

// A write that loses its check-and-set is repeated in the next round.
void store_federation(gateway_locator_ptr self,
                      const model::federation_states_set& command,
                      const federation_callback& done) {
  if (auto states = model::decode_federation(command.encoded_states); !states) {
    done(states.failure());
    return;
  }
  submit(
      self, self->state.cluster,
      admit(model::mesh_command{model::encode_change(command)},
            command_origin::replication, *self->state.readers),
      [done](const model::outcome& outcome) { done(outcome.failure); },
      fail_federation_call(self, done));
}

// -- the primary datacenter ---------------------------------------------------

// Pass `members` to also remove the datacenters that have left.
void update_federation(gateway_locator_ptr self,
                       const model::federation_state_list& updates,
                       const gossip_members* members,
                       const federation_callback& done) {
  auto table = self->state.stored();
  auto states = table.states();
  bool has_changed =
      members != nullptr && self->state.pruner.prune(states, members->members,
                                                     self->state.loop->now());
  for (const auto& update : updates)
    if (!is_up_to_date(states, update)) {
      put_state(states, update);
      has_changed = true;
    }
  if (has_changed)
    store_federation(
        self,
        {.encoded_states = encode_federation(states), .index = table.changed()},
        done);
  else
    done({.code = errc::ok});
}

result<model::federation_state_list>
read_secondary_state(const gateway_locator_state& state,
                     const std::string& bytes) {
  if (state.datacenter != state.primary)
    return bad_input(
        state.datacenter +
        " is not the primary datacenter; check primary_datacenter");
  if (bytes.size() > model::federation_state_bytes_max)
    return bad_input(
        "the mesh gateways of the datacenter exceed the limit of " +
        std::to_string(model::federation_state_bytes_max) + " bytes");
  auto updates = model::decode_federation(bytes);
  if (updates &&
      (updates->size() > 1 || find_state(*updates, state.primary) != nullptr))
    return bad_input("a secondary datacenter can update only its own state");
  return updates;
}

caf::typed_response_promise<remote_entries>
serve_secondary(gateway_locator_ptr self, const std::string& bytes,
                std::uint64_t checksum) {
  auto promise = self->make_response_promise<remote_entries>();
  const federation_callback respond = [self, promise,
                                       checksum](const error& failure) mutable {
    remote_entries reply{.failure = failure};
    auto table = self->state.stored();
    if (failure.code == errc::ok && table.changed() > 0 &&
        table.checksum() != checksum)
      reply.entries = {encode_federation(table.states())};
    promise.deliver(std::move(reply));
  };
  auto updates = read_secondary_state(self->state, bytes);
  if (!updates) {
    respond(updates.failure());
    return promise;
  }
  // The read index keeps an isolated server from handing out old states.
  request(self, self->state.cluster, at::read::value, read_mode::lease)
      .then(
          [self, respond, updates = *updates](const read_index_reply& reply) {
            if (reply.failure.code == errc::ok)
              update_federation(self, updates, nullptr, respond);
            else
              respond(reply.failure);
          },
          fail_federation_call(self, respond));
  return promise;
}

// A secondary cannot fetch the states if all the gateways that it knows are
// gone.
void push_to_secondary(gateway_locator_ptr self,
                       const std::string& datacenter) {
  auto& state = self->state;
  auto table = state.stored();
  if (std::exchange(state.pushed[datacenter], table.checksum()) ==
      table.checksum())
    return;
  request(
      self,
      state.reach(to_text(gossip::gateway_address{.datacenter = datacenter})),
      at::update::value, encode_federation(table.states()))
      .then(
          [&state, datacenter](std::uint64_t checksum) {
            state.pushed[datacenter] = checksum;
          },
          [&state, datacenter](caf::error&) {
            // The carrier logs the cause, and the next round tries again.
            state.pushed.erase(datacenter);
          });
}

// -- secondary datacenters ----------------------------------------------------

caf::typed_response_promise<std::uint64_t>
store_pushed_states(gateway_locator_ptr self, const std::string& bytes) {
  auto& state = self->state;
  auto promise = self->make_response_promise<std::uint64_t>();
  auto table = state.stored();
  if (state.datacenter == state.primary ||
      encode_federation(table.states()) == bytes)
    promise.deliver(table.checksum());
  else
    store_federation(self, {.encoded_states = bytes, .index = table.changed()},
                     [&state, promise](const error& failure) mutable {
                       state.note_result("store the federation states",
                                         failure.text);
                       promise.deliver(state.stored().checksum());
                     });
  return promise;
}

void sync_with_primary(gateway_locator_ptr self,
                       const model::federation_state& own,
                       const federation_callback& done) {
  auto& state = self->state;
  auto table = state.stored();
  model::federation_state_list updates;
  if (!is_up_to_date(table.states(), own))
    updates.push_back(own);
  request(self, state.reach(state.sync_address), at::sync::value,
          encode_federation(updates), table.checksum())
      .then(
          [self, done, index = table.changed()](const remote_entries& reply) {
            if (reply.entries.empty())
              done(reply.failure);
            else
              store_federation(
                  self,
                  {.encoded_states = reply.entries.front(), .index = index},
                  done);
          },
          fail_federation_call(self, done));
}

// Takes turns among the primary's servers, since one may be cut off from its
// leader. The gateway's choice has a turn too: the members may be outdated.
void choose_primary_server(gateway_locator_state& state,
                           const gossip_members& pool) {
  std::set<std::string> addresses{
      to_text(gossip::gateway_address{.datacenter = state.primary})};
  for (const auto& [name, server] : pool.members)
    if (auto address = gateway_address_of(server, state.datacenter);
        address && address->datacenter == state.primary && is_present(server))
      addresses.insert(to_text(*address));
  auto next = addresses.upper_bound(state.sync_address);
  state.sync_address = next == addresses.end() ? *addresses.begin() : *next;
}

void report_federation_replication(const gateway_locator_state& state,
                                   bool has_succeeded) {
  auto table = state.stored();
  modify_index newest = 0;
  for (const auto& stored : table.states())
    newest = std::max(newest, stored.modified);
  state.metrics().set_replication(
      federation_metric, has_succeeded ? std::optional(newest) : std::nullopt);
}

void discover_primary_gateways(gateway_locator_ptr self) {
  auto& state = self->state;
  if (state.loop->now() < state.next_discovery)
    return;
  state.next_discovery = instant::max();
  state.discovery.resolve(
      self, state.primary_gateways, "primary_gateways",
      [&state](const std::vector<std::string>& addresses) {
        constexpr span interval_max = std::chrono::hours(24);
        state.next_discovery = state.loop->now() +
                               std::min(state.discovery_interval, interval_max);
        if (!addresses.empty())
          state.discovered =
              join_addresses(addresses, default_mesh_gateway_port);
      });
}

// -- all datacenters ----------------------------------------------------------

void sync_federation(gateway_locator_ptr self,
                     const model::federation_state& own,
                     const gossip_members_ptr& pool) {
  auto& state = self->state;
  if (std::exchange(state.is_syncing, true))
    return;
  const bool is_primary = state.datacenter == state.primary;
  auto done = [&state, pool, is_primary](const error& failure) {
    state.is_syncing = false;
    state.note_result("synchronize the federation states", failure.text);
    report_replication(state.readers->jobs, "replication-federation-states",
                       "Failed to synchronize the federation states", failure);
    if (is_primary)
      return;
    report_federation_replication(state, failure.code == errc::ok);
    if (failure.code != errc::ok)
      choose_primary_server(state, *pool);
  };
  if (is_primary)
    update_federation(self, {own}, pool.get(), done);
  else
    sync_with_primary(self, own, done);
}

void join_through_gateway(gateway_locator_ptr self,
                          const std::string& datacenter) {
  if (!self->state.joining.insert(datacenter).second)
    return;
  auto address = to_text(gossip::gateway_address{.datacenter = datacenter});
  request(self, self->state.wan, at::join::value, gossip_join{{address}})
      .then(
          [self, datacenter](const gossip_joined& joined) {
            self->state.joining.erase(datacenter);
            self->state.note_result(
                "join datacenter " + datacenter,
                joined.failures.empty() ? "" : joined.failures.front());
          },
          [](caf::error&) {
            // The prober has stopped because the node is shutting down.
          });
}

void locate_gateways(gateway_locator_ptr self, const gossip_members_ptr& pool) {
  auto& state = self->state;
  discover_primary_gateways(self);
  auto own = own_federation_state(state);
  auto routes =
      gossip::plan_gateway_routes({.datacenter = state.datacenter,
                                   .primary = state.primary,
                                   .primary_gateways = state.discovered},
                                  own.gateways, state.stored().states());
  state.carrier->set_gateways(routes);
  for (const auto& [datacenter, gateways] : routes)
    if (!statuses_in(pool->members, datacenter)
             .contains(gossip::member_status::alive))
      join_through_gateway(self, datacenter);
  if (state.readers->raft.is_leader()) {
    sync_federation(self, own, pool);
    if (state.datacenter == state.primary)
      for (const auto& [datacenter, gateways] : routes)
        push_to_secondary(self, datacenter);
  } else {
    state.pruner = {};
    state.metrics().drop_replication(federation_metric);
  }
  state.loop->remind(self, locator_interval, at::tick::value, locator_tick{});
}

gateway_locator_actor::behavior_type
gateway_locator(gateway_locator_ptr self, gateway_locator_parts parts) {
  static_cast<gateway_locator_parts&>(self->state) = std::move(parts);
  choose_primary_server(self->state, {});
  self->set_default_handler(caf::drop);
  self->send(self, at::tick::value, locator_tick{});
  return {
      [self](at::sync, const std::string& bytes, std::uint64_t checksum) {
        return serve_secondary(self, bytes, checksum);
      },
      [self](at::update, const std::string& bytes) {
        return store_pushed_states(self, bytes);
      },
      [self](at::tick, locator_tick) {
        request(self, self->state.wan, at::read::value)
            .then(
                [self](const gossip_members_ptr& pool) {
                  locate_gateways(self, pool);
                },
                [](caf::error&) {
                  // The prober has stopped because the node is shutting down.
                });
      },
  };
}

} // namespace

void spawn_gateway_locator(caf::actor_system& system,
                           const gateway_locator_parts& parts) {
  auto locator = io::spawn_main(system, parts.loop, gateway_locator, parts);
  parts.carrier->offer(gateway_locator_name,
                       caf::actor_cast<caf::actor>(locator));
}

} // namespace praetor::actors
