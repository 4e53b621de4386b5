#pragma once

// The connections of a `link` on one event loop: their output at the end of
// each turn, their time limits, and the workers for their large replies. Part
// of link.cpp; use carrier.hpp.

#include "actors/base/client_memory.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/step_pool.hpp"
#include "protocol/base/prng.hpp"

#include <map>
#include <memory>
#include <set>

namespace praetor::actors::io {

class connection;
class link_core;
struct parted_body;

/// It is owned by its `link_core`, and used only on the thread of its loop.
class link_loop {
public:
  link_loop(link_core& owner, loop& lives_on, std::size_t workers,
            std::uint64_t seed);
  virtual ~link_loop() = default;
  link_loop(const link_loop&) = delete;
  link_loop& operator=(const link_loop&) = delete;

  /// Starts the timers, unless they run already.
  void begin_turns(bool serves_agents);
  /// Closes all connections.
  void end_turns();
  /// Has the connection's output written at the end of the turn.
  void mark_dirty(std::shared_ptr<connection> socket);
  /// Lets go of a connection that moves to another loop.
  void release(const std::shared_ptr<connection>& socket);
  /// Runs and destroys `work` on a worker, and then runs `done` on the loop.
  void offload(std::function<void()> work, std::function<void()> done);
  /// A charge whose eviction is handled on the loop.
  memory_charge make_charge(std::function<void()> evict);

  loop& on;
  prng chance;
  std::set<std::shared_ptr<connection>> connections;
  std::map<const std::string*, std::shared_ptr<parted_body>> parted_bodies;

protected:
  step_pool::poster poster();

private:
  virtual void before_writes() {}
  virtual void after_tick() {}

  void on_tick();
  void sweep();
  void flush();

  link_core& owner_;
  step_pool body_workers_;
  uv_prepare_t* end_of_turn_ = nullptr;
  uv_timer_t* ticker_ = nullptr;
  std::vector<std::shared_ptr<connection>> dirty_;
  std::vector<std::weak_ptr<connection>> unswept_; // since the last tick
  span last_tick_{};
};

} // namespace praetor::actors::io
