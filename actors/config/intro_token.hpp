#pragma once

// The intro token of auto_config: a JWT that entitles a new client agent to
// its settings and its certificate.

#include "actors/config/tls_settings.hpp"
#include "http/auth/jwt.hpp"

namespace praetor::actors {

/// The client's token. Its file is read each time, as it may be replaced.
result<std::string> read_intro_token(const auto_config_settings& settings);

/// The equivalent auth method configuration. Also validates the assertions.
result<http::jwt_settings>
make_intro_verifier(const intro_token_settings& settings);

/// Whether the claims of a verified token satisfy all assertions for the node.
status check_claim_assertions(const std::vector<std::string>& assertions,
                              const model::acl_identity& claims,
                              const std::string& node);

} // namespace praetor::actors
