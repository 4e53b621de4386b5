#pragma once

// How a host updates its identity, and when its certificate is due. No I/O.

#include "protocol/model/enrollment/identity.hpp"

namespace praetor::actors {

/// Takes what a server has sent, except for the certificate. Fails if that is
/// older than what the host has, so that a rotation is never undone.
status update_identity(model::host_identity& identity,
                       const model::host_identity& received);

/// Whether the change of trust requires a new certificate.
bool outdates_certificate(const model::cluster_trust& before,
                          const model::cluster_trust& after,
                          model::host_role role);

/// Half of the lifetime is left for outages of the servers. Negative if the
/// renewal is overdue.
span time_until_renewal(const model::host_identity& identity, wall_ns now);

/// Gives a server a new key and certificate from its own copy of the CA.
status renew_server_certificate(model::host_identity& identity,
                                model::host_request names,
                                std::string_view domain, wall_ns now);

} // namespace praetor::actors
