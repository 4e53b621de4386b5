#pragma once

#include "http/routes/router.hpp"

namespace praetor::http {

/// Forwards an ACL request if the request alone shows that it belongs to
/// another datacenter. A server with a replica of the ACLs decides about the
/// rest from its state, in actors/serving/secondary/.
action route_acl_request(const route& row, const call& c);

} // namespace praetor::http
