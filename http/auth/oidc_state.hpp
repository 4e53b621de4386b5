#pragma once

// A pending OIDC login is stored nowhere but in its `state` parameter, which is
// signed with a key of the auth method. Any server can therefore complete it,
// and unauthenticated clients cannot fill a table with logins.

#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"

namespace praetor::http {

inline constexpr span oidc_state_lifetime = std::chrono::minutes(10);
/// `Meta` as JSON is part of the state, whose length providers limit.
inline constexpr std::size_t oidc_meta_bytes_max = 512;

struct oidc_state {
  wall_ns expires = 0;
  std::string random;
  std::uint64_t redirect_index = 0; // in AllowedRedirectURIs
  std::string meta_json;
};

/// A state with the values that only servers can derive from it.
struct oidc_login : oidc_state {
  std::string encoded; // the `state` parameter
  std::string id;      // unique, and ordered by expiration time
  std::string nonce;
  std::string code_verifier; // RFC 7636
  std::string code_challenge;
};

result<oidc_login> sign_oidc_state(const model::acl_auth_method& method,
                                   const oidc_state& state,
                                   std::string_view client_nonce);

/// Fails if the state has expired, or was signed for another client nonce or
/// another version of the method.
result<oidc_login> verify_oidc_state(const model::acl_auth_method& method,
                                     std::string_view encoded,
                                     std::string_view client_nonce,
                                     wall_ns now);

} // namespace praetor::http
