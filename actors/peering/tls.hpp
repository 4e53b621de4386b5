#pragma once

// TLS 1.3 between peers. The accepting server presents a certificate from its
// mesh CA. The dialer has none, and authenticates with a secret instead.

#include "actors/net/tls_server.hpp"
#include "http/pki/mesh_certificates.hpp"

namespace praetor::actors::io {

result<std::shared_ptr<const tls_server>>
make_peering_server(const http::issued_leaf& leaf);

/// The handshake succeeds only with a server of the cluster `server_name`.
result<praetor::io::tls_ptr>
make_peering_client(const std::vector<std::string>& roots,
                    const std::string& server_name);

} // namespace praetor::actors::io
