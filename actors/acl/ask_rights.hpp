#pragma once

// How an actor learns what a token allows where the state here does not say
// it: a server of the datacenter that keeps access control is asked, over the
// same way that clients' requests take.

#include "actors/acl/access.hpp"
#include "actors/runtime/api_client.hpp"

namespace praetor::actors {

/// Whom to ask. Without access control, all of it is empty.
struct rights_source {
  access_control* access = nullptr;
  cluster_client_actor cluster;  // our servers, who may keep it
  datacenters_actor datacenters; // the way to the primary datacenter
};

/// Sends a request to a server that stores the ACLs.
void ask_keeper(caf::scheduled_actor* self, const rights_source& with,
                api_request call, const api_callback& done);

/// Calls `then` once `access_control::rights_of` the token is known here: at
/// once, if it is.
void ask_rights(caf::scheduled_actor* self, const rights_source& with,
                const std::string& token, std::function<void()> then);

} // namespace praetor::actors
