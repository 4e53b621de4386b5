// A lab's cluster in one process: the simulator's world, with sockets and at
// the pace of real time.

#include "actors/agent/probes.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/lab/cluster.hpp"
#include "actors/lab/front.hpp"
#include "actors/sim/scenario/simulated_testbed.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors::lab {
namespace {

using namespace std::chrono_literals;

// The cluster is formed in this much virtual time, which passes at once. Its
// calendar begins as much earlier, so that it then agrees with the machine's.
constexpr span formation_time = 3s;
constexpr span formation_time_max = 60s;

// Nodes work as agents do, but that servers keep their places when they fail:
// a story means the same however long its steps take.
void make_real(sim::node_options& one, wall_ns day_one) {
  agent_config usual;
  auto& config = one.config;
  config.node_name = layout::name_of(one.number);
  config.node_id = one.id = layout::id_of(one.number);
  config.raft_snapshot_threshold = usual.raft_snapshot_threshold;
  config.raft_snapshot_interval = usual.raft_snapshot_interval;
  config.raft_trailing_logs = usual.raft_trailing_logs;
  config.autopilot.cleanup_dead_servers = false;
  config.ports.http = http_port;
  config.ports.dns = dns_port;
  config.addresses.bind = config.addresses.advertise;
  config.ui = true;
  // All nodes share the lab's log, and have no files.
  config.http.block_endpoints = {"/v1/agent/monitor", "/v1/agent/reload"};
  one.small_batches = false;
  one.clock_reads = sim::time_begins.time_since_epoch();
  one.drift_ppm = 0;
  one.day_one = day_one;
}

class simulated final : public cluster, private sim::simulated_testbed {
public:
  explicit simulated(const layout& plan)
      : simulated_testbed(world_), world_(options_of(plan)),
        loop_(world_.net().system()), pace_(loop_, world_.time, plan.speed),
        probes_(loop_, make_probe_rules(configs_.front())) {
    for (std::size_t i = 0; i < plan.size(); ++i)
      fronts_.push_back(std::make_unique<front>(pace_, world_, i, configs_[i]));
    auto& rules = world_.member_rules();
    rules.gossip = gossip::lan_settings();
    rules.equip = [this](std::size_t i, agent_context& to) { equip(i, to); };
    rules.on_start = [this](std::size_t i, auto&) { fronts_[i]->open(); };
    rules.on_stop = [this](std::size_t i) { fronts_[i]->close(); };
  }

  sim::testbed& bed() override { return *this; }
  pacer& pace() override { return pace_; }

  status begin() override {
    loop_.turn({});
    for (auto& one : fronts_)
      if (auto ok = one->bind(); !ok)
        return ok;
    auto ready = sim::time_begins + formation_time;
    if (!world_.begin() ||
        !world_.run_until(
            [&] { return world_.time.now() >= ready && is_formed(); },
            formation_time_max))
      return fail(errc::unavailable, "failed to start the lab: timed out "
                                     "waiting for the nodes to form a cluster");
    for (auto& one : fronts_)
      if (!one->failure().empty())
        return fail(errc::io, one->failure());
    pace_.hurry(world_.time.now());
    pace_.reach(world_.time.now());
    world_.reach = [this](instant next) { return pace_.reach(next); };
    return {};
  }

private:
  sim::world_options options_of(const layout& plan) {
    sim::world_options chosen;
    chosen.seed = plan.seed;
    chosen.nodes = plan.servers;
    chosen.agents = plan.clients;
    chosen.has_members = true;
    chosen.restarts_itself = false;
    chosen.is_audited = false;
    chosen.subnet = plan.subnet();
    chosen.adjust = [this](sim::node_options& one) {
      make_real(one, day_one_);
      configs_.push_back(one.config);
    };
    return chosen;
  }

  bool is_formed() {
    for (std::size_t i = 0; i < world_.size(); ++i) {
      auto state = world_.at(i).newest();
      if (world_.at(i).core()->members().voters.size() < world_.size())
        return false;
      for (auto& one : configs_)
        if (!state->catalog.check(one.node_name, storage::alive_check))
          return false;
    }
    return true;
  }

  // Checks call the user's real programs.
  void equip(std::size_t node, agent_context& to) {
    auto& own = *fronts_[node];
    to.start_probe = [this, &own](auto& wanted, auto& rules, auto done) {
      return probes_.start(wanted, rules, [&own, done](auto found) {
        own.post([done, found] { done(found); });
      });
    };
    to.on_leave = [this, node, &own] {
      world_.member_at(node)->leave(
          [this, node, &own] { own.post([this, node] { crash(node); }); });
    };
  }

  void skip(span passing) override {
    pace_.hurry(world_.time.now() + passing);
    run_for(passing);
  }

  std::string start(std::size_t node) override {
    auto why = simulated_testbed::start(node);
    return why.empty() ? fronts_[node]->failure() : why;
  }

  wall_ns day_one_ = wall_now() - formation_time.count() -
                     sim::time_begins.time_since_epoch().count();
  std::vector<agent_config> configs_; // by node
  sim::world world_;
  io::loop loop_;
  pacer pace_;
  loop_probes probes_;
  std::vector<std::unique_ptr<front>> fronts_;
};

} // namespace

std::unique_ptr<cluster> make_simulated(const layout& plan) {
  return std::make_unique<simulated>(plan);
}

} // namespace praetor::actors::lab
