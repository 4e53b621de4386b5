#pragma once

// The certificates that the configuration names, read and judged with
// Consul's words for what is wrong with them.

#include "actors/config/config.hpp"
#include "http/pki/certificates.hpp"

#include <string_view>
#include <vector>

namespace praetor::actors {

/// Who this node is by TLS, and whom it believes.
struct tls_identity {
  http::key_pair own;                             // empty: nobody
  std::vector<http::certificate_ptr> authorities; // empty: none are named
};

/// What the mesh's authority adds to what the files say. PEM.
struct signed_identity {
  std::string certificate; // with its chain; empty: none
  std::string key;
  std::string authorities;    // trusted as well
  bool names_servers = false; // as verify_server_hostname
};

/// Reads each file once. The functions below then use these bytes, or report
/// the failure to read them, so a file cannot change between check and use.
void pin_tls_files(tls_settings& tls);

/// Reads the files. Fails as well where the settings want certificates that
/// they do not name.
result<tls_identity> read_tls_files(const tls_protocol_settings& from,
                                    bool requests_certificate);
/// Reads the files of RPC, where verify_outgoing also requires a CA.
result<tls_identity> read_rpc_tls_files(const tls_settings& tls);

/// A certificate of the files counts more than a signed one.
status add_signed(const signed_identity& more, tls_identity& into);

/// Go's names of cipher suites before TLS 1.3, parted by commas, as OpenSSL's
/// list; the error names the first that is not supported. Nothing gives an
/// empty text.
result<std::string> to_cipher_list(std::string_view suites);

} // namespace praetor::actors
