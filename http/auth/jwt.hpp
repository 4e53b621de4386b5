#pragma once

// Verifies JSON Web Tokens (RFC 7519) for auth methods of type "jwt": one of
// the method's keys must have signed them. Error texts are Consul's.

#include "protocol/base/result.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/acl/acl_binding.hpp"

#include <boost/json/value.hpp>

namespace praetor::http {

/// Longer tokens are refused; those that clusters issue have some kilobytes.
inline constexpr std::size_t jwt_bytes_max = std::size_t{64} << 10;

/// Where the keys come from that may sign.
enum class key_source : std::uint8_t {
  given,    // the configuration has them
  key_set,  // a URL with a JSON Web Key Set (RFC 7517)
  provider, // the provider of OpenID Connect at a URL names that of its set
};

/// The configuration of such an auth method.
struct jwt_settings {
  key_source source = key_source::given;
  std::string url;               // of the source, if it is elsewhere
  std::string authority;         // PEM of who vouches for that; may be empty
  std::vector<std::string> keys; // PEM
  std::vector<std::string> algorithms;
  std::string issuer;
  std::vector<std::string> audiences;
  std::map<std::string, std::string> claims;      // claim -> name of a value
  std::map<std::string, std::string> list_claims; // claim -> name of a list
  span expiration_leeway{};
  span not_before_leeway{};
  span skew_leeway{};
  bool is_for_sign_on = false; // of an auth method of type "oidc"
};

/// Reads a method's configuration. Settings that praetor lacks are errors, too.
result<jwt_settings> read_jwt_settings(std::string_view config_json);

/// The claims of a token, without verifying it; null if it is malformed.
boost::json::value unverified_claims(std::string_view token);
/// Applies the claim mappings to a JSON object.
result<model::acl_identity> map_claims(const jwt_settings& by,
                                       const boost::json::value& claims);

/// Whether the text has the three parts of a token; no signature is checked.
status check_jwt_form(std::string_view token);
/// The id of the key that has signed a token of this form, or nothing.
std::string signing_key_of(std::string_view token);

/// Whether one of the settings' keys has signed the token.
bool has_valid_signature(const jwt_settings& by, std::string_view token);

/// The identity that the token stands for, if it is valid at `now`.
result<model::acl_identity> check_jwt(const jwt_settings& by,
                                      std::string_view token, wall_ns now);

} // namespace praetor::http
