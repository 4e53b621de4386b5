#pragma once

// Handles of the actors that serve requests during a live migration from
// Consul. All messages are local.

#include "actors/messages/atoms.hpp"
#include "http/migration_action.hpp"
#include "http/rendered.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

namespace praetor::http {
struct consul_call;
}

namespace praetor::actors {

using consul_call_ptr = std::shared_ptr<const http::consul_call>;

/// Responds with Consul's response, or with null if the sender must execute the
/// request itself because Consul is no longer the home.
using consul_forwarder_actor = caf::typed_actor<
    caf::replies_to<at::call, consul_call_ptr>::with<http::rendered_ptr>>;

/// Executes an operator's request, which the sender has authorized.
using migration_operator_actor = caf::typed_actor<caf::replies_to<
    at::call, http::migration_action>::with<http::rendered_ptr>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::consul_call_ptr)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::http::migration_action)
