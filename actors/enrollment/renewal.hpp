#pragma once

// The cryptography that `model::identity_refresh` leaves to its caller. No I/O.

#include "protocol/model/enrollment/identity.hpp"

namespace praetor::actors {

/// In seconds since 1970; 0 if the PEM text has no certificate.
std::int64_t certificate_expiry(const std::string& certificate);

/// Gives a server a new key and certificate from its own copy of the CA.
status renew_server_certificate(model::host_identity& identity,
                                model::host_request names,
                                std::string_view domain, wall_ns now);

} // namespace praetor::actors
