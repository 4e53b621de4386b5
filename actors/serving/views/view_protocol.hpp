#pragma once

// How an agent fetches its views. A fetch is a forwarded HTTP request with the
// headers below, and a subscription is a series of blocking fetches.

#include "http/read_options.hpp"

#include <string_view>

namespace praetor::actors::view_protocol {

/// In a request: "INDEX/DIGEST" of the records that the agent has, or "0/0".
/// If the result is a list of records, the response then has `patch_type`.
inline constexpr const char* records_header = "X-Praetor-View-Records";
inline constexpr const char* patch_type = "application/x-praetor-records-1";

/// In a request that does not block: the hashes of the agent's records in
/// Base64, because the last patch was for another version of them.
inline constexpr const char* inventory_header = "X-Praetor-View-Inventory";

/// In a request for a service: a huge one may be represented by the sample with
/// this number, from 1 to `samples_max`. The response then has the next header.
inline constexpr const char* sample_header = "X-Praetor-View-Sample";
inline constexpr std::string_view sampled_header = "X-Praetor-Sample";
inline constexpr unsigned samples_max = 32;

/// In a request: the version of the body that the agent has, or "0". In a
/// response: the version of its body, if the server has retained it.
inline constexpr const char* version_header = http::view_version_header;

/// In a response: the body is a delta against the version in the request.
inline constexpr const char* delta_header = "X-Praetor-View-Delta";

/// "RIGHTS/SERVER": what a response depends on besides the queried data. Each
/// response has it. A subscription sends it back, and the server ends the
/// subscription with `reset_status` as soon as the stamp is outdated.
inline constexpr const char* stamp_header = "X-Praetor-View-Stamp";
inline constexpr int reset_status = 205;

/// In a response: the time until the ACL token expires, if it does.
inline constexpr const char* expiry_header = "X-Praetor-View-Expiry";

/// With a patch: a hash of the part of the token's rules that affects the
/// result. Tokens with the same one can share a subscription; see
/// other_tokens.hpp.
inline constexpr const char* scope_header = "X-Praetor-View-Scope";

/// In a view's response to the agent's proxies: a hash of the stamp's rights.
inline constexpr const char* rights_header = "X-Praetor-View-Rights";

/// The rights in a stamp if ACLs are disabled.
inline constexpr std::string_view no_acls = "open";

/// The end of the stamp of a server that has been without a leader for a while.
inline constexpr std::string_view leaderless = "leaderless";

inline std::string_view rights_in(std::string_view stamp) {
  return stamp.substr(0, stamp.find('/'));
}

} // namespace praetor::actors::view_protocol
