#pragma once

// The CAs that outgoing TLS trusts: checks, logins, watch handlers and traces.
// Parsing a system's bundle costs many times more than a handshake, so each set
// of files is parsed once for the whole process. Any thread.

#include "protocol/base/result.hpp"

#include <openssl/x509_vfy.h>

#include <memory>
#include <string>

namespace praetor::io {

/// The first of these that is set applies: `pem`; `ca_file` and `ca_path`; the
/// system's CAs, which SSL_CERT_FILE and SSL_CERT_DIR may name.
struct trust_source {
  std::string pem;
  std::string ca_file;
  std::string ca_path; // its files may have any name
};

/// Shared between connections, so never modified.
using trust_store = std::shared_ptr<X509_STORE>;

/// Each certificate is a trust anchor, also that of an intermediate CA. Files
/// are parsed again when the CA file or the list of a directory has changed.
result<trust_store> load_trust(const trust_source& source);

/// Makes the next connections parse their files again.
void forget_trust();

} // namespace praetor::io
