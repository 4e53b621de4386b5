#pragma once

// Reads certificates and keys from PEM files, for the agent and for the command
// line. Error texts are those of Go's TLS library.

#include "protocol/base/result.hpp"

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::http {

struct crypto_deleter {
  void operator()(X509* x) const { X509_free(x); }
  void operator()(EVP_PKEY* x) const { EVP_PKEY_free(x); }
};

using certificate_ptr = std::unique_ptr<X509, crypto_deleter>;
using private_key_ptr = std::unique_ptr<EVP_PKEY, crypto_deleter>;

/// A certificate with its chain, and its private key.
struct key_pair {
  std::vector<certificate_ptr> chain; // its own first
  private_key_ptr key;
};

/// Parses PEM texts. The key has to belong to the first certificate.
result<key_pair> parse_key_pair(const std::string& certificates,
                                const std::string& key);

/// The same from files.
result<key_pair> read_key_pair(const std::string& certificate_file,
                               const std::string& key_file);

/// All certificates in a PEM text; other blocks are skipped.
std::vector<certificate_ptr> parse_certificates(const std::string& text);

/// The time in which a certificate is valid, in seconds since 1970.
struct validity {
  std::int64_t after = 0;
  std::int64_t before = 0;
};
validity validity_of(const X509& certificate);

/// Whether one of the subject's alternative names of this kind, GEN_DNS or
/// GEN_URI, passes the test.
bool has_subject_name(X509& certificate, int kind,
                      const std::function<bool(std::string_view)>& wanted);

/// The files of a folder and of its subfolders, sorted by name.
result<std::vector<std::string>> list_files(const std::string& folder);

} // namespace praetor::http
