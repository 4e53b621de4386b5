#pragma once

// Makes the requests of a `docker::tracker` to the engine.

#include "actors/agent/context.hpp"
#include "protocol/docker/container.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::docker::snapshot)

namespace praetor::actors {

using docker_watcher_actor = caf::typed_actor<
    /// Responds when the containers differ from the last response, or at the
    /// next tick. One request at a time. Local.
    caf::replies_to<at::watch>::with<docker::snapshot>,
    /// A line of the event stream, with the number of its request.
    caf::reacts_to<at::received, std::uint64_t, std::string>,
    /// The end of a request: its number, status and body.
    caf::reacts_to<at::report, std::uint64_t, std::string, std::string>,
    /// Timer: retries may be due.
    caf::reacts_to<at::tick>,
    /// Closes all connections and exits.
    caf::reacts_to<at::stop>>;

docker_watcher_actor spawn_docker_watcher(caf::actor_system& system,
                                          const agent_context_ptr& context,
                                          const model::string_map& stopping);

} // namespace praetor::actors
