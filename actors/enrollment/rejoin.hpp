#pragma once

// Decides what `cluster join` does on a host that is enrolled already. No I/O.

#include "protocol/model/enrollment/identity.hpp"
#include "protocol/model/enrollment/join_token.hpp"

#include <functional>

namespace praetor::actors {

/// Requests to the servers that have the join token's CA.
struct rejoin_calls {
  /// Sends the request, and fails soon if no server responds.
  std::function<result<model::host_identity>(const model::host_request&)> query;
  /// Joins with the token and the host's existing credential.
  std::function<result<model::host_identity>()> enroll;
};

/// Returns the identity with which to start. It has the token's addresses. A
/// client agent also takes the token's CA if that belongs to the same cluster,
/// which brings it back after the restore of an earlier backup.
result<model::host_identity> rejoin_cluster(model::host_identity identity,
                                            const std::string& credential,
                                            const model::join_token& token,
                                            const rejoin_calls& calls);

/// For the token with which a client agent has joined, after the servers were
/// restored from an earlier backup. `calls` must verify a CA that the host
/// trusts, because a revoked server may have the root of a generated token.
result<model::host_identity> rejoin_as_unknown(model::host_identity identity,
                                               const std::string& credential,
                                               const rejoin_calls& calls);

} // namespace praetor::actors
