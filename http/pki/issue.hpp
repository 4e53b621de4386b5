#pragma once

// Creates certificates: authorities, which sign themselves, and certificates
// that they sign. Each has a key of its own on the curve P-256.

#include "http/pki/certificates.hpp"

#include <string>
#include <vector>

namespace praetor::http {

/// PEM texts.
struct issued_pair {
  std::string certificate;
  std::string key;
};

struct authority_request {
  std::string name; // the serial number is added
  int days = 0;
  /// Domains for which it may sign certificates; empty: all.
  std::vector<std::string> names;
  std::string common_name = {}; // replaces `name` and the serial number
  std::string uri = {};         // a subject alternative name
};

struct certificate_request {
  std::string name;
  int days = 0;
  std::vector<std::string> dns_names;
  std::vector<std::string> addresses; // IP, as text
  /// Lists use as a client first, or use as a server; both are allowed.
  bool is_client = false;
};

result<issued_pair> issue_authority(const authority_request& wanted);

result<issued_pair> issue_certificate(const certificate_request& wanted,
                                      const key_pair& authority);

} // namespace praetor::http
