#include "actors/raft/link_tester.hpp"

#include "actors/base/log_line.hpp"
#include "actors/raft/peer.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/raft/link_meter.hpp"

#include <set>

namespace praetor::actors {

struct link_tester_state : link_tester_parts {
  link_tester_state() = default;
  static inline const char* name = "link_tester";
  std::map<node_id, std::string> addresses; // of the voters that follow
  std::uint64_t in_term = 0;
  std::size_t needed = 0; // for a quorum
  bool leads = false;
  /// Null while nothing is measured. Echoes for an earlier one are ignored.
  std::shared_ptr<raft::link_meter> meter;
  std::optional<instant> tick_due;
  instant asked_until{}; // by the leader
  std::set<node_id> polled;
  std::optional<instant> handed_over_at;
  std::uint64_t pings = 0;
};

namespace {

using link_tester_ptr = io::pinned_ptr<link_tester_actor, link_tester_state>;

// More than Ethernet's MTU. Every fourth ping exceeds a jumbo frame.
constexpr std::size_t link_ping_bytes = 1500;
constexpr std::size_t jumbo_ping_bytes = 9000;
// A follower measures for this long after the leader's last request.
constexpr span link_test_time = std::chrono::seconds(2);
// The cause may be the load that comes with leadership, so a server that has
// handed over is no successor for this long.
constexpr span handover_memory = std::chrono::minutes(5);

constexpr job_kind leader_links_job{
    .name = "leader-links",
    .problem = "A leader handed over because of its network",
    .advice = "Check this server's network for packet loss, congestion and a "
              "wrong MTU.",
    .grace = {},
    .expiry = handover_memory};

link_tester_actor tester_of(link_tester_state& state, const node_id& peer,
                            io::priority lane) {
  return caf::actor_cast<link_tester_actor>(
      state.carrier->reach(state.addresses.at(peer), link_tester_name, lane));
}

void send_link_pings(link_tester_ptr self) {
  auto& state = self->state;
  const auto due = state.meter->take_due(state.time->now());
  const bool is_jumbo = !due.empty() && ++state.pings % 4 == 0;
  for (const auto& peer : due) {
    state.meter->set_round_trip(
        peer, state.carrier->round_trip(state.addresses.at(peer)));
    auto finish = [self, peer, meter = state.meter](bool has_returned) {
      if (meter != self->state.meter)
        return;
      if (has_returned)
        meter->on_echo(peer, self->state.time->now());
      else
        meter->on_failure(peer);
      if (!self->state.leads)
        send_link_pings(self);
    };
    request(self, tester_of(state, peer, io::priority::bulk), at::probe::value,
            std::string(is_jumbo ? jumbo_ping_bytes : link_ping_bytes, ' '))
        .then([finish](const std::string&) { finish(true); },
              [finish](caf::error&) { finish(false); });
  }
}

void hand_over_for_links(link_tester_ptr self, const node_id& successor) {
  auto report = [self, address = self->state.addresses.at(successor)](
                    const error& outcome) {
    if (outcome.code != errc::ok)
      return; // the next comparison tries again
    const auto* cause = "large messages to its followers were delayed or lost, "
                        "but not those between them";
    log::warn("agent.raft: transferred leadership, because {}: to={}", cause,
              address);
    self->state.handed_over_at = self->state.time->now();
    self->state.readers->jobs.fail(leader_links_job, cause);
  };
  request(self, self->state.raft, at::transfer::value, successor)
      .then(report, [](caf::error&) {}); // the node is stopping
}

void compare_links(link_tester_ptr self, const node_id& follower) {
  auto& state = self->state;
  auto compare = [=, meter = state.meter,
                  asked_at = state.time->now()](std::uint32_t flawless_ms) {
    self->state.polled.erase(follower);
    // The follower's period ended at some time during this request.
    const auto from =
        self->state.time->now() - std::chrono::milliseconds(flawless_ms);
    if (meter == self->state.meter && meter->was_worse(from, asked_at))
      hand_over_for_links(self, follower);
  };
  request(self, tester_of(state, follower, io::priority::control),
          at::report::value)
      .then(compare, [compare](caf::error&) { compare(0); });
}

void plan_link_tick(link_tester_ptr self) {
  auto& state = self->state;
  if (state.tick_due)
    return;
  state.tick_due = state.time->now() + raft::link_meter::short_interval;
  state.time->remind(self, raft::link_meter::short_interval, at::tick::value);
}

// With fewer than three voters, no quorum avoids the leader's links.
void start_link_meter(link_tester_ptr self) {
  auto& state = self->state;
  if (state.meter || state.needed == 0 ||
      state.addresses.size() < state.needed + (state.leads ? 1 : 0))
    return;
  std::vector<node_id> peers;
  peers.reserve(state.addresses.size());
  for (const auto& [peer, address] : state.addresses)
    peers.push_back(peer);
  state.meter = std::make_shared<raft::link_meter>(
      peers, state.needed, state.leads, state.election_timeout);
  send_link_pings(self);
  plan_link_tick(self);
}

void on_link_tick(link_tester_ptr self) {
  auto& state = self->state;
  const auto now = state.time->now();
  const auto due = std::exchange(state.tick_due, std::nullopt).value_or(now);
  if (!state.leads && now >= state.asked_until)
    state.meter.reset();
  if (!state.meter)
    return;
  if (now > due + raft_tick_late)
    state.meter->excuse(now);
  send_link_pings(self);
  if (state.leads && state.meter->has_delays(now))
    for (const auto& [follower, address] : state.addresses)
      if (state.polled.insert(follower).second)
        compare_links(self, follower);
  plan_link_tick(self);
}

std::uint32_t report_links(link_tester_ptr self) {
  auto& state = self->state;
  const auto now = state.time->now();
  if (state.handed_over_at && now - *state.handed_over_at < handover_memory)
    return 0;
  state.asked_until = now + link_test_time;
  start_link_meter(self);
  if (!state.meter || !state.readers->is_current(now))
    return 0;
  return state.meter->flawless_time(now) / std::chrono::milliseconds(1);
}

void follow_voters(link_tester_ptr self) {
  auto& state = self->state;
  const auto cluster = state.readers->raft.current_leadership();
  // A follower on a bad link often doubts its leader for a moment.
  if (cluster->leader.empty() && !state.leads)
    return;
  std::map<node_id, std::string> addresses;
  std::size_t voters = 0;
  for (const auto& [id, member] : cluster->servers) {
    voters += member.is_voter ? 1 : 0;
    if (member.is_voter && !member.address.empty() && id != state.self &&
        id != cluster->leader)
      addresses[id] = member.address;
  }
  const std::tuple latest(addresses, cluster->in_term, voters / 2,
                          cluster->leader == state.self);
  auto known =
      std::tie(state.addresses, state.in_term, state.needed, state.leads);
  if (known != latest)
    state.meter.reset();
  known = latest;
  if (state.leads)
    start_link_meter(self);
}

} // namespace

link_tester_actor spawn_link_tester(caf::actor_system& system, io::loop* where,
                                    link_tester_parts parts) {
  auto start = [parts = std::move(parts)](
                   link_tester_ptr self) -> link_tester_actor::behavior_type {
    static_cast<link_tester_parts&>(self->state) = parts;
    self->set_default_handler(caf::drop);
    self->send(parts.raft, at::subscribe::value,
               caf::actor_cast<leadership_listener_actor>(self));
    return {
        [](at::probe, const std::string& padding) {
          return padding.substr(0, jumbo_ping_bytes);
        },
        [=](at::report) { return report_links(self); },
        [=](at::lead, bool) { follow_voters(self); },
        [=](at::tick) { on_link_tick(self); },
    };
  };
  return io::spawn_main(system, where, start);
}

} // namespace praetor::actors
