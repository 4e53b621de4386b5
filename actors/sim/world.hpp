#pragma once

// A simulated cluster of whole servers under one seed: their actors on CAF's
// test scheduler, their disks and clocks, the network, the clients, and the
// checks of safety after every step.

#include "actors/sim/agent_node.hpp"
#include "actors/sim/clients/client.hpp"
#include "actors/sim/machine.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/scheduler/test_coordinator.hpp>

namespace praetor::actors::sim {

struct world_options {
  std::uint64_t seed = 1;
  std::size_t nodes = 5;
  client_options work;
  /// The largest error of a clock's rate: a tenth of the lease's margin.
  std::int64_t drift_ppm_max = 5'000;
  /// Servers compact their logs as often as they can.
  bool eager_snapshots = false;
  /// Blocks of the change history are so small that short runs store them. The
  /// checks do not allow for the history that a damaged file loses.
  bool has_history_files = false;
  /// All nodes gossip and have agents, and there are so many client nodes.
  bool has_members = false;
  std::size_t agents = 3;
  injected_faults injected;
  /// A server whose process ends by itself is started again after a while.
  bool restarts_itself = true;
  /// Gets the trace as text.
  trace::line_sink lines;
  /// The checks of safety keep the whole log, which a lab has no room for. A
  /// lab also has the machine's own wall clock and random numbers.
  bool is_audited = true;
  /// Keeps a world reproducible that is not audited because it has several
  /// logs.
  bool has_several_logs = false;
  std::string subnet = "10.0.0.";
  /// Has the last word on each node. Of a client node, only the id and the
  /// configuration count.
  std::function<void(node_options&)> adjust = [](auto&) {};
};

/// CAF with its test scheduler, which runs actors when it is told to.
struct system_config : caf::actor_system_config {
  system_config();
};

class world final {
public:
  explicit world(world_options chosen);
  ~world();
  world(const world&) = delete;
  world& operator=(const world&) = delete;

  const world_options& chosen() const { return chosen_; }
  trace kept;
  timeline time;

  network& net() { return *net_; }
  node& at(std::size_t which) { return *nodes_[which]; }
  std::size_t size() const { return nodes_.size(); }
  /// The number of servers and client nodes; servers come first.
  std::size_t stations() const { return net_->size(); }
  agent_node& agent_at(std::size_t which) { return *agents_[which - size()]; }
  const node_id& name_of(std::size_t which);
  /// The gossip member of a node; null while the node is down.
  member* member_at(std::size_t which);
  member_settings& member_rules() { return member_rules_; }
  auditor& checks() { return *checks_; }
  clients& users() { return *users_; }

  /// For recordings: called before time passes and after every event, and for
  /// each fault.
  std::function<void()> on_event;
  std::function<void(const char*)> on_fault;

  /// Asked before time moves on. False: not yet, and earlier events may have
  /// come. None: time moves at once.
  std::function<bool(instant)> reach;

  // -- time ------------------------------------------------------------------

  /// False as soon as a check fails.
  bool run_for(span passing);
  /// Lets all those glances pass at once in which nothing would happen, but
  /// stays before `end`.
  void skip_quiet(span glance, instant end);
  bool run_until(const std::function<bool()>& is_true, span limit);
  /// Runs the actors that have work, and checks the nodes that have changed.
  void after_event();
  bool is_sound() const { return checks_->violation().empty(); }

  /// Starts all servers and forms the cluster.
  bool begin();

  // -- faults; each is counted and traced -------------------------------------

  void note_fault(const char* name, const std::string& detail = {});
  void crash(std::size_t which, storage::simulated_disk::crash_options how);
  /// Crashes in the middle of a save, if one waits, after so many calls to the
  /// disk.
  void crash_in_save(std::size_t which, std::size_t calls,
                     storage::simulated_disk::crash_options how);
  /// False when its disk cannot be read.
  bool start(std::size_t which);
  void start_later(std::size_t which, span delay);
  void crash_agent(std::size_t which,
                   storage::simulated_disk::crash_options how);
  void start_agent(std::size_t which);
  /// Destroys all servers with their disks, and starts new ones in their place.
  void replace_servers();
  /// Ends all faults and starts all nodes that are down.
  void heal();

  /// Whether this server's disk may be damaged; then it counts as damaged. The
  /// disks of a majority must stay whole.
  bool may_damage(std::size_t which);
  /// A story damages as many disks as it likes.
  void note_damaged(std::size_t which) { damaged_[which] = true; }
  /// Whether the server is down for good, as it found its log damaged.
  bool is_lost(std::size_t which) const { return lost_[which]; }

  /// The leader of the latest term; none when no server leads.
  std::optional<std::size_t> leader() const;

private:
  void make_nodes();
  void make_agents();
  struct next_event {
    instant when;
    std::optional<std::size_t> clock; // none: of the timeline
  };
  next_event find_next_timer();
  next_event find_next();
  void settle();
  void note_situations(const char* fault);
  void check_vote(std::size_t voter, const raft::request_vote_reply& vote);
  void bury(std::size_t which);
  void on_corrupt(std::size_t which, const error& why);
  server_list everybody() const;

  world_options chosen_;
  prng chance_;
  std::optional<simulated_machine> machine_;
  system_config config_;
  std::unique_ptr<caf::actor_system> system_;
  caf::scheduler::test_coordinator* scheduler_ = nullptr;
  std::unique_ptr<auditor> checks_;
  witness nobody_;
  std::unique_ptr<network> net_;
  member_settings member_rules_;
  std::vector<std::unique_ptr<node>> nodes_;
  std::vector<std::unique_ptr<agent_node>> agents_;
  std::vector<node_clock*> clocks_; // of all of them
  next_event next_timer_;           // of those that may fire
  std::unique_ptr<clients> users_;
  bool shuffles_ = false;
  std::vector<bool> damaged_; // whether a disk was ever damaged
  std::vector<bool> lost_;
};

} // namespace praetor::actors::sim
