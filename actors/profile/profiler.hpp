#pragma once

// Makes one profile of this process, for `go tool pprof`: an actor with a
// thread of its own, so that no loop waits while stacks are gathered and
// symbols are read.

#include "actors/messages/interfaces.hpp"
#include "actors/profile/stack_sampler.hpp"
#include "http/agent_action.hpp"

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace praetor::actors {

struct profiler_state {
  profiler_state() = default;
  static inline const char* name = "profiler";

  http::agent::profile asked;
  caf::typed_response_promise<http::rendered_ptr> promise;
  std::unique_ptr<stack_sampler> stacks; // null: nothing is under way
  instant began{};
  std::int64_t began_ns = 0; // since 1970
};

using profiler_ptr = profiler_actor::stateful_pointer<profiler_state>;

profiler_actor::behavior_type profiler(profiler_ptr self);

profiler_actor spawn_profiler(caf::actor_system& system);

} // namespace praetor::actors
