#pragma once

// The handle of the actor that copies access control from the primary
// datacenter. The same rules hold here as in interfaces.hpp.

#include "actors/messages/interfaces.hpp"
#include "http/records/acl/acl_replication.hpp"

namespace praetor::http {

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, acl_replication& x) {
  auto& [enabled, running, source, policies, roles, tokens, last_success,
         last_error, last_error_message] = x;
  // The wire format has no field for the message: see `report_for_follower`.
  return f(enabled, running, source, policies, roles, tokens, last_success,
           last_error);
}

} // namespace praetor::http

namespace praetor::actors {

using acl_copier_actor = caf::typed_actor<
    /// This node became (true) or ceased to be (false) the leader.
    caf::reacts_to<at::lead, bool>,
    /// A numbered pause is over.
    caf::reacts_to<at::tick, std::uint64_t>,
    /// How far the copy is: the leader's (true), or what this node does of it.
    caf::replies_to<at::report, bool>::with<http::acl_replication>>;

} // namespace praetor::actors
