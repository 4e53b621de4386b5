#pragma once

// The `mesh` entry's rules for TLS in the built-in proxy.

#include "http/xds/safeguards.hpp"

#include <openssl/ssl.h>

namespace praetor::actors::io {

/// Limits the versions, cipher suites and curves of a context. If OpenSSL has
/// none of those that are allowed, that is logged and every handshake fails.
void restrict_mesh_tls(SSL_CTX& tls, const http::xds::tls_rules& rules);

} // namespace praetor::actors::io
