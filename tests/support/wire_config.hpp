#pragma once

#include "actors/messages/type_table.hpp"

#include <caf/actor_system_config.hpp>

namespace praetor::tests {

/// Of a CAF system that serializes messages and starts no threads for actors.
struct wire_config : caf::actor_system_config {
  wire_config() {
    actors::register_messages(*this);
    set("scheduler.policy", caf::atom("testing"));
  }
};

} // namespace praetor::tests
