#pragma once

// The faults of a run. The profile has the possible kinds; the seed decides
// which of them this run has, how often and how bad.

#include "actors/sim/world.hpp"

#include <string_view>

namespace praetor::actors::sim {

enum class fault_kind : std::uint8_t {
  cut,           // one direction between two servers is cut
  split,         // the network falls into two sides
  isolate,       // one server is cut off, most often the leader
  bridge,        // two sides, and one server that reaches both
  one_way,       // a server hears no other, or no other hears it
  flap,          // one direction is cut and mended repeatedly
  clog,          // one direction is slow for a while
  crash,         // a server loses its power for a while
  crash_leader,  // the leader does
  crash_in_save, // a server does, in the middle of a write to its disk
  crash_all,     // all servers do at once
  pause,         // a server's process is suspended for a while
  pause_leader,  // the leader's is
  leap,          // a clock jumps forward
  drift,         // a clock runs at another rate from now on
  transfer,      // the leader is asked to hand over
  sync_error,    // fsync fails until the next start
  call_error,    // one call to the disk fails
  read_error,    // reads fail until the next start
  full_disk,     // a disk has no room for a while
  slow_disk,     // each save takes long for a while
  bit_rot,       // one bit on a disk flips
  stray_write,   // a write ends in the wrong place, or is lost
  crash_agent,   // a client node loses its power for a while
  pause_agent,   // a client node's process is suspended for a while
  wall_step,     // a server's wall clock is set to another time
  slow_apply,    // a server applies nothing for up to some seconds
};

/// As it is written above.
std::string_view name_of(fault_kind kind);

struct profile {
  const char* name;
  const char* about;
  bool has_bad_weather;
  std::vector<fault_kind> kinds;
  /// All nodes gossip and have agents that register services.
  bool has_members = false;
  /// The client agents' nodes hold sessions instead of services.
  bool has_sessions = false;
  /// Their hosts run the programs of applications/ instead.
  bool has_applications = false;
};

/// All profiles, the default first.
const std::vector<profile>& profiles();
const profile* find_profile(std::string_view name);

struct fault_sequence;

/// Something that a storm draws besides its own faults. It takes its random
/// choices from the given generator, so that a scenario can repeat it.
struct storm_event {
  const char* name;
  std::function<void(prng&)> happen;
  bool is_rare = false;
};

/// Draws faults from the seed and injects them.
class storm {
public:
  /// `repeated` is run now and then; null for none.
  storm(world& where, const profile& from, const fault_sequence* repeated,
        std::uint64_t seed, std::vector<storm_event> events = {});

  /// Injects faults for this time, or until a check fails. `tell` gets the
  /// steps of a story that does the same, each before it happens.
  void rage(span time, const trace::line_sink& tell = {});
  /// Injects one of these faults as it was drawn. Returns why not, or "".
  std::string repeat(const std::string& fault, std::uint64_t draws);
  /// Faults that last stay until the cluster is healed.
  void end() { ++scene_; }

private:
  struct weight {
    fault_kind kind;
    std::uint64_t odds = 0;
    const storm_event* event = nullptr; // replaces `kind`
  };

  span some(span least, span most);
  std::size_t anyone() { return chance_.below(world_.size()); }
  std::size_t leader_or_anyone();
  const weight& draw();
  void draw_week(const profile& from);
  void draw_weather();
  void strike(fault_kind kind);
  void strike(const storm_event& event);
  bool strike_network(fault_kind kind);
  bool strike_server(fault_kind kind);
  bool strike_agent(fault_kind kind);
  template <class Node>
  void pause_for_a_while(Node& who);
  void strike_disk(fault_kind kind);
  void damage(std::size_t which, fault_kind kind);
  void part(const std::vector<bool>& side, std::optional<std::size_t> bridge);
  void keep_flapping(std::size_t from, std::size_t to, int times);
  void mend_later(span delay);
  void strike_down(std::size_t which, bool in_save);
  storage::simulated_disk::crash_options crash_options();
  void make_leap();
  void perform_sequence();
  /// Does the work unless a fault sequence has healed the cluster meanwhile.
  void later(span delay, timeline::work what);

  world& world_;
  prng first_chance_;
  prng chance_;
  std::vector<weight> odds_;
  span interval_; // the mean time between two faults
  span lasting_;  // the longest time until a fault ends
  const fault_sequence* sequence_ = nullptr;
  std::uint64_t sequence_odds_ = 5; // one in so many faults is the sequence
  std::vector<storm_event> events_;
  std::uint64_t scene_ = 0; // the number of sequences so far
};

} // namespace praetor::actors::sim
