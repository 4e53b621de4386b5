#pragma once

// The membership endpoints. The gossip probers hold all state, so these are
// plain functions that send their requests from the actor `self`.

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "http/agent_action.hpp"
#include "protocol/model/filter/filter.hpp"

namespace praetor::actors {

/// This node as a member of the LAN or WAN pool, with its tags at startup.
model::member local_member(const agent_info& info, bool in_wan);

/// GET /v1/agent/members.
void list_members(caf::scheduled_actor* self, const agent_context& context,
                  const authorized<http::agent::members>& call,
                  const reply_callback& respond);

/// PUT /v1/agent/join/:address.
void join_gossip_pool(caf::scheduled_actor* self, const agent_context& context,
                      const authorized<http::agent::join>& call,
                      const reply_callback& respond);

/// PUT /v1/agent/force-leave/:node.
void force_leave(caf::scheduled_actor* self, const agent_context& context,
                 const authorized<http::agent::force_leave>& call,
                 const reply_callback& respond);

/// GET /v1/coordinate/datacenters.
void list_server_coordinates(
    caf::scheduled_actor* self, const agent_context& context,
    const authorized<http::agent::datacenter_coordinates>& call,
    const reply_callback& respond);

} // namespace praetor::actors
