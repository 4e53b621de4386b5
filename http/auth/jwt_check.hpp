#pragma once

// Logins by JSON Web Tokens whose keys are at a URL, or in the configuration.

#include "http/auth/credentials.hpp"
#include "http/auth/jwt.hpp"

namespace praetor::http {

struct named_key {
  std::string id;
  std::string pem;
  friend bool operator==(const named_key&, const named_key&) = default;
};

/// Reads a JSON Web Key Set (RFC 7517). Keys of kinds that sign no tokens here
/// are left out.
result<std::vector<named_key>> read_key_set(std::string_view json);

api_call discovery_request(const jwt_settings& by, cache_mode cache);
/// Returns the discovery document, if it is that of the configured issuer.
result<boost::json::value> read_discovery(const jwt_settings& by,
                                          const api_answer& response);

credential_check_ptr make_jwt_check(jwt_settings by, std::string token,
                                    wall_ns now);

/// Checks whether there are keys at the URL; null: the configuration has them.
credential_check_ptr make_source_check(jwt_settings by);

} // namespace praetor::http
