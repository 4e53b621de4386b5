#pragma once

// The watches of the configuration: which of them run, and how their handlers
// are started.

#include "actors/agent/probes.hpp"
#include "actors/agent/watch_runner.hpp"
#include "actors/serving/http/http_session.hpp"

#include <vector>

namespace praetor::actors {

class watch_service {
public:
  /// All of it lives on this loop, whose sessions share these services.
  void start(caf::actor_system& system, io::loop& on,
             const http_services& services);

  /// Those of the configuration run from now on, and no others. One that is
  /// there already goes on, so that a reload runs no handler for nothing.
  void configure(const agent_config& config);

  /// Ends the watches, and waits until their handlers are killed: the last turn
  /// of a busy loop might not reach them. Not for the loop's own thread.
  void stop(span at_most);

private:
  struct running {
    watch_definition watch;
    watch_runner_actor actor;
  };

  watch_runner_actor spawn(const watch_definition& watch);
  praetor::io::probe start_handler(const watch_definition& watch,
                                   const watch_result& news,
                                   praetor::io::probe_callback done);

  caf::actor_system* system_ = nullptr;
  io::loop* on_ = nullptr;
  const http_services* services_ = nullptr;
  std::unique_ptr<loop_probes> callers_;
  std::vector<running> running_;
};

} // namespace praetor::actors
