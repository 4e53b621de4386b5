#pragma once

// Keeps other web sites from using an operator's browser against this agent. A
// browser says for which site it sends a request; other clients say nothing of
// the kind and are never refused here.

#include "http/node_context.hpp"
#include "http/rendered.hpp"

namespace praetor::http {

/// The answer to a change that a browser sends for another site, unless the
/// configured CORS headers allow that site; else null.
rendered_ptr refuse_other_site(const request& from, const node_context& node);

/// The answer to a request for a host name that is none of ours: its owner may
/// have pointed it at this agent (DNS rebinding). Null if the name is allowed
/// or of the cluster's domain, if the host is an address, or if `allowed_hosts`
/// is not set.
rendered_ptr refuse_host(const request& from, const node_context& node);

/// Refuses a web page whose own name has been pointed at the loopback address:
/// a request from there with a foreign `Host` and the agent's port. A reverse
/// proxy sends no port, or its own.
rendered_ptr refuse_rebinding(const request& from, const node_context& node,
                              std::string_view peer);

} // namespace praetor::http
