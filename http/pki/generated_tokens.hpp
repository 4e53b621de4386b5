#pragma once

// Join tokens that exist before their cluster.
//
// The server token's secret yields a root CA, whose pin is in both tokens, and
// the client token's secret. The root only signs the cluster's first CA.
// Enrolled hosts do not trust it, so a revoked token gives no access.

#include "protocol/model/enrollment/identity.hpp"
#include "protocol/model/enrollment/join_token.hpp"

#include <memory>

namespace praetor::http {

result<model::join_token>
generate_server_token(const model::founding_plan& plan,
                      std::vector<std::string> addresses);
model::join_token client_token_of(const model::join_token& server_token);

/// Makes the new cluster of `founder` that of both tokens.
status bind_to_tokens(model::host_identity& founder,
                      const model::join_token& server_token);

/// Keeps generated tokens usable when the lineage has dropped its oldest CAs.
status retain_token_root(
    model::cluster_trust& trust,
    const std::vector<std::shared_ptr<const model::join_token_record>>& tokens);

} // namespace praetor::http
