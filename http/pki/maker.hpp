#pragma once

// Builds one certificate step by step; `sign` reports if a step has failed.
// issue.cpp and mesh_certificates.cpp decide what is in it.

#include "http/pki/issue.hpp"

#include <openssl/x509.h>

namespace praetor::http {

/// An extension in the syntax of OpenSSL's configuration, by its NID.
struct certificate_extension {
  int kind;
  std::string text;
};

/// The subject's alternative names.
struct subject_names {
  std::string uri; // may have any characters
  std::vector<std::string> dns;
  std::vector<std::string> addresses; // IP, as text
};

class certificate_maker {
public:
  /// Makes a new key on the curve P-256.
  certificate_maker();
  explicit certificate_maker(private_key_ptr key);

  X509* one() const { return made_.get(); }
  EVP_PKEY* key() const { return key_.get(); }

  /// Draws a random serial number and returns it in decimal digits.
  std::string number();
  void number(std::uint64_t serial);
  void name(const std::string& text);
  /// Takes the name and the key identifier of another certificate.
  void copy_subject(X509& other);
  /// The time of validity, in seconds since 1970.
  void valid(std::int64_t from, std::int64_t until);
  void extend(const std::vector<certificate_extension>& by, X509* issuer);
  /// Adds the subject's alternative names; fails if an address is none.
  status names(const subject_names& all);
  void uri(const std::string& text) {
    static_cast<void>(names({text, {}, {}}));
  }

  result<issued_pair> sign(X509* issuer, EVP_PKEY* by);

private:
  certificate_ptr made_;
  private_key_ptr key_;
  bool good_ = false;
};

/// Encodes the certificate, the request for one, or the key in its traditional
/// form, as PEM.
std::string to_pem(X509* certificate);
std::string to_pem(X509_REQ* request);
std::string to_pem(EVP_PKEY* key);

struct signing_request_deleter {
  void operator()(X509_REQ* request) const { X509_REQ_free(request); }
};
using signing_request_ptr = std::unique_ptr<X509_REQ, signing_request_deleter>;

/// Null if the text has no PEM certificate request.
signing_request_ptr parse_signing_request(const std::string& pem);

} // namespace praetor::http
