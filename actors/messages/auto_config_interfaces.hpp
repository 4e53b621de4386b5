#pragma once

// The messages of auto_config. The rules of interfaces.hpp apply.

#include "actors/messages/certificate_interfaces.hpp"
#include "actors/messages/remote_interfaces.hpp"

namespace praetor::actors {

inline constexpr auto auto_config_server_name = caf::atom("autoconfig");

/// Serves peers that have no certificate. The token in each request is an
/// intro token, not an ACL token.
using auto_config_server_actor = caf::typed_actor<
    /// Signs the agent's certificate.
    caf::replies_to<certificate_request>::with<certificate_reply>,
    /// Creates the agent token. The body is that of `encode_auto_settings`.
    caf::replies_to<at::join, certificate_request>::with<remote_reply>>;

inline constexpr auto enrollment_server_name = caf::atom("enrollment");

/// The same for `praetor cluster`. The bodies are a `model::host_request` and a
/// `model::host_identity`.
using enrollment_actor = caf::typed_actor<
    caf::replies_to<at::call, remote_request>::with<remote_reply>>;

/// The status of a response from a server that may have missed changes.
inline constexpr int outdated_identity_status = 203;

} // namespace praetor::actors
