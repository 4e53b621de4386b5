#pragma once

#include "http/cli/acl/acl.hpp"

namespace praetor::http::cli {

/// Creates a policy, role or token, or returns the one that an earlier call has
/// created. It never changes a record, and fails if the existing one differs.
result<boost::json::value> create_once(const client::client& api,
                                       const acl_kind& kind,
                                       boost::json::value wanted);

} // namespace praetor::http::cli
