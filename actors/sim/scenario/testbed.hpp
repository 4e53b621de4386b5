#pragma once

// The cluster on which a story is played: simulated nodes, or real agents whose
// messages pass the simulated network. Nodes have numbers; servers come first.

#include "actors/sim/node.hpp"
#include "actors/sim/scenario/script.hpp"

namespace praetor::actors::sim {

struct node_view {
  bool is_up = false;
  bool is_paused = false;
  // -- of a server
  bool leads = false;
  bool is_settled = false; // as the leader, it has committed an entry
  std::uint64_t in_term = 0;
  modify_index applied = 0;
};

class testbed {
public:
  virtual ~testbed() = default;

  virtual network& net() = 0;
  virtual timeline& time() = 0;
  virtual std::size_t servers() const = 0;
  virtual node_view look_at(std::size_t node) = 0;
  /// A checksum of a server's state.
  virtual std::uint64_t digest_of(std::size_t server) = 0;
  /// The last index that was applied anywhere, if somebody keeps count.
  virtual modify_index reached() { return 0; }
  /// The first promise that the cluster has broken, or "".
  virtual std::string violation() { return {}; }

  /// False as soon as a promise is broken.
  virtual bool run_for(span passing) = 0;
  virtual told ask(std::size_t server, const client_step& what,
                   span at_most) = 0;

  // -- faults -----------------------------------------------------------------

  /// Lets the nodes do what a fault has given them to do, before time goes on.
  virtual void react() {}
  /// Lets time pass without waiting for it.
  virtual void skip(span passing) = 0;
  virtual void crash(std::size_t node) = 0;
  /// Returns why the node cannot be started, or "".
  virtual std::string start(std::size_t node) = 0;
  virtual void set_paused(std::size_t node, bool on) = 0;
  virtual void transfer(std::size_t from, std::optional<std::size_t> to) = 0;
  virtual node_clock& clock_of(std::size_t node) = 0;
  /// Only a server's disk rots or is slow.
  virtual void change_disk(std::size_t node, const disk_step& how) = 0;
};

} // namespace praetor::actors::sim
