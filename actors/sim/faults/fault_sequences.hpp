#pragma once

// Sequences of faults that random ones would seldom produce, each aimed at one
// promise of Raft. Most storms repeat one between their other faults: the
// cluster is healed, the sequence runs, and the storm goes on.

#include "actors/sim/faults/faults.hpp"

namespace praetor::actors::sim {

struct fault_sequence {
  const char* name;
  const char* about;
  /// The kinds of faults in it. A profile without one of them never runs it.
  std::vector<fault_kind> needs;
  void (*perform)(class stage& on);
  /// Servers must compact their logs often for it.
  bool eager_snapshots = false;
  /// Only for the profile that checks sessions and voters.
  bool needs_sessions = false;
};

const std::vector<fault_sequence>& fault_sequences();

/// Those whose faults the profile has.
std::vector<const fault_sequence*> sequences_of(const profile& from);

/// The sequence that the run with this seed repeats; null for none.
const fault_sequence* draw_sequence(const profile& from, std::uint64_t seed);

/// The cluster as a sequence sees it. At the start all servers are up and one
/// leads.
class stage {
public:
  stage(world& where, prng& chance) : world_(where), chance_(chance) {}

  /// Ends all faults and waits for a leader; false if there is none in time.
  bool clear();

  world& where() { return world_; }
  prng& chance() { return chance_; }
  std::size_t leader() const { return leader_; }
  /// All other servers, shuffled.
  const std::vector<std::size_t>& rest() const { return rest_; }
  const raft::core* core(std::size_t of) const { return world_.at(of).core(); }
  std::size_t majority() const { return world_.size() / 2 + 1; }

  span some_ms(std::uint64_t least, std::uint64_t most);
  void pass(span time) { (void)world_.run_for(time); }
  /// Like `world::run_until`, but checks often enough to see short conditions.
  bool await(const std::function<bool()>& is_true, span limit);

  void cut(std::size_t from, std::size_t to) { world_.net().cut(from, to); }
  /// Cuts the network between `some` and all others.
  void part(const std::vector<std::size_t>& some);
  void isolate(std::size_t one) { part({one}); }
  void mend() { world_.net().mend_all(); }
  void crash(std::size_t one) { world_.crash(one, {}); }
  void start(std::size_t one) { (void)world_.start(one); }

  /// For a while, writes at any leader but `at`, and reads at `at`.
  void use(std::size_t at, span time);
  /// Sends so many writes at once to the current leader.
  void write(std::size_t count);
  /// Waits until one of `some` leads in a later term than the first leader.
  std::optional<std::size_t>
  await_leader_of(const std::vector<std::size_t>& some, span limit);

private:
  world& world_;
  prng& chance_;
  std::size_t leader_ = 0;
  std::vector<std::size_t> rest_;
};

} // namespace praetor::actors::sim
