#pragma once

// The OpenSSL context that all TLS connections of one kind share, made from the
// node's settings: versions, ciphers, our certificate, trusted authorities.

#include "actors/config/tls_files.hpp"
#include "actors/net/tls_stream.hpp"

#include <memory>

namespace praetor::actors::io {

using tls_context_ptr = std::unique_ptr<SSL_CTX, praetor::io::tls_deleter>;

/// `side` is TLS_server_method() or TLS_client_method().
result<tls_context_ptr> make_tls_context(const SSL_METHOD* side,
                                         const tls_identity& own,
                                         const tls_protocol_settings& how);

/// Makes peers present a certificate that one of our authorities has signed;
/// that may be an intermediate one.
status demand_certificates(SSL_CTX& on, const tls_identity& own);

} // namespace praetor::actors::io
