#pragma once

// The actor around a server's `notices::notifier`. A poll travels as the body
// of a request for /v1/status/peers.

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/runtime/loop_ref.hpp"
#include "protocol/lookups/notices.hpp"

namespace praetor::actors {

remote_request make_poll_request(const notices::poll& poll, std::string node);
bool is_poll(const remote_request& request);
std::optional<notices::report> report_in(const remote_reply& reply);

using change_notifier_actor = caf::typed_actor<
    /// A poll, and the log index that its report must cover.
    caf::replies_to<at::call, remote_request, modify_index>::with<remote_reply>,
    caf::reacts_to<at::publish, state_update>, caf::reacts_to<at::tick>>;

change_notifier_actor spawn_change_notifier(caf::actor_system& system,
                                            io::loop_ref where,
                                            const state_applier_actor& source,
                                            std::size_t bytes_max);

} // namespace praetor::actors
