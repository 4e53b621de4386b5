#pragma once

// Two clusters whose leaders run `peering_manager` in virtual time. A cluster's
// log is one state, and a connection is a pair of ordered byte streams.

#include "actors/peering/manager.hpp"
#include "tests/support/fault_plan.hpp"

#include <list>

namespace handshake_simulation {

using namespace praetor;
using namespace std::chrono_literals;
using tests::step_fault;

inline constexpr span stall_time = 12s;

struct timeline {
  tests::fault_plan* plan = nullptr; // null: no faults
  instant now{1h};
  std::multimap<instant, std::function<void()>> events;

  void after(span delay, std::function<void()> event) {
    events.emplace(now + delay, std::move(event));
  }
};

/// One end of a connection.
struct endpoint {
  std::function<void(const result<std::string>&)> on_input;
  std::weak_ptr<endpoint> other;
  instant last_arrival; // of its output
  bool is_closed = false;

  void send(timeline& time, const result<std::string>& output,
            span delay = 1ms) {
    if (is_closed)
      return;
    is_closed = !output;
    last_arrival = std::max(last_arrival, time.now + delay);
    time.events.emplace(last_arrival, [to = other, output] {
      if (auto receiver = to.lock(); receiver && !receiver->is_closed)
        receiver->on_input(output);
    });
  }
};

struct server;

struct cluster {
  timeline& time;
  cluster* other = nullptr;
  actors::agent_config config;
  storage::state state{};
  std::list<server> servers; // one per term; the last one leads
  std::optional<model::command> late_proposal; // in the log, but not applied

  server& leader();
  void elect();
  void commit_late_proposal();
  status commit(const model::command& command);
};

struct server final : actors::peering_io {
  cluster& home;
  timeline& time = home.time;
  actors::shared_state shared;
  actors::peering_manager manager{*this, home.config, shared};
  std::map<connection_id, std::shared_ptr<endpoint>> sockets;
  bool has_crashed = false;

  explicit server(cluster& owner) : home(owner) {}

  static error injected() { return fail(errc::unavailable, "injected fault"); }

  void after(span delay, std::function<void()> work) {
    time.after(delay, [this, work = std::move(work)] {
      if (!has_crashed)
        work();
    });
  }
  void tick() {
    manager.on_tick();
    after(200ms, [this] { tick(); });
  }
  void publish() {
    shared.state.publish(std::make_shared<const storage::state>(home.state));
    post([this] { manager.on_state(false); });
  }
  void reset(connection_id id) {
    sockets.at(id)->send(time, injected());
    post([this, id] { manager.on_input(id, injected()); });
  }
  void reset_all() {
    for (const auto& [id, socket] : sockets)
      reset(id);
  }
  std::shared_ptr<endpoint> open(connection_id id) {
    return sockets[id] = std::make_shared<endpoint>(endpoint{
               [this, id](const auto& input) { manager.on_input(id, input); }});
  }
  void accept(const std::shared_ptr<endpoint>& dialer) {
    auto accepted = open(manager.on_accepted());
    accepted->other = dialer;
    dialer->other = accepted;
  }

  step_fault next_fault(const std::string& label) {
    if (has_crashed)
      return step_fault::fails_before;
    return time.plan ? time.plan->next(home.config.datacenter + " " + label)
                     : step_fault::none;
  }
  static bool prevents_effect(step_fault fault) {
    return fault == step_fault::fails_before ||
           fault == step_fault::crash_before;
  }
  static bool reports_failure(step_fault fault) {
    return fault == step_fault::fails_before ||
           fault == step_fault::fails_after ||
           fault == step_fault::arrives_late;
  }
  void change_leader_if(step_fault fault) {
    if (fault == step_fault::crash_before || fault == step_fault::crash_after) {
      has_crashed = true;
      reset_all();
    }
    if (this != &home.leader() ||
        (!has_crashed && fault != step_fault::leader_change))
      return;
    home.elect();
    // Until then, this server believes that it leads, with an outdated state.
    after(1s, [this] {
      shared.raft.set_leadership({});
      manager.on_leadership();
    });
  }

  // Without a command, this only confirms the leadership.
  void reach_quorum(const std::optional<model::command>& command,
                    const handler& done) {
    auto fault = next_fault(command ? "proposes" : "confirms its leadership");
    after(fault == step_fault::stalls ? stall_time : 1ms, [=, this] {
      status outcome = injected();
      if (this == &home.leader() && !prevents_effect(fault)) {
        home.commit_late_proposal();
        if (fault == step_fault::arrives_late) {
          home.late_proposal = command;
          after(300ms, [this] { home.commit_late_proposal(); });
        } else {
          outcome = command ? home.commit(*command) : status();
        }
      }
      change_leader_if(fault);
      post([done, fault, outcome] {
        done(reports_failure(fault) ? injected() : outcome);
      });
    });
  }

  instant now() const override { return time.now; }
  void post(std::function<void()> work) override { after({}, std::move(work)); }
  void propose(const model::command& command, handler done) override {
    reach_quorum(command, done);
  }
  void confirm_leadership(handler done) override { reach_quorum({}, done); }
  result<int> listen() override { return 8503; }
  // Input that was already read also reaches a real manager during a pause.
  void set_reading(connection_id /*id*/, bool /*on*/) override {}

  // Prefers a deposed leader, which is the worst server to reach.
  void dial(connection_id id, const std::string& /*address*/,
            const model::peering& /*record*/, std::string greeting) override {
    std::ranges::find_if(home.other->servers, [](const server& candidate) {
      return !candidate.has_crashed && candidate.shared.raft.is_leader();
    })->accept(open(id));
    send(id, greeting);
  }

  std::optional<std::size_t> send(connection_id id,
                                  std::string_view bytes) override {
    auto fault = next_fault("sends frame type " + std::to_string(bytes.at(4)));
    span delay = fault == step_fault::arrives_late ? 300ms : 1ms;
    if (!prevents_effect(fault))
      sockets.at(id)->send(time, std::string(bytes),
                           fault == step_fault::stalls ? stall_time : delay);
    if (reports_failure(fault))
      reset(id);
    change_leader_if(fault);
    return 0;
  }

  void close(connection_id id) override {
    sockets.at(id)->send(time, fail(errc::io, "closed"));
    sockets.erase(id);
  }
};

inline server& cluster::leader() {
  return servers.back();
}

inline void cluster::elect() {
  commit_late_proposal();
  auto& elected = servers.emplace_back(*this);
  elected.shared.raft.set_leadership(
      {.is_leader = true, .in_term = servers.size()});
  elected.publish();
  elected.post([&elected] { elected.tick(); });
}

inline void cluster::commit_late_proposal() {
  if (auto command = std::exchange(late_proposal, {}))
    std::ignore = commit(*command);
}

inline status cluster::commit(const model::command& command) {
  model::change_set changes;
  auto outcome = storage::apply(state, state.applied + 1, command, changes);
  leader().publish();
  if (outcome.failure.code != errc::ok)
    return outcome.failure;
  return outcome.accepted ? status() : fail(errc::conflict, "not accepted");
}

} // namespace handshake_simulation
