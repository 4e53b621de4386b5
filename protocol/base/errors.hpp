#pragma once

// The errors that code acts on after they have passed between nodes or through
// the HTTP API, which carries only a status and a text. Clients of
// Consul match these texts too, so none may change.
//
// A predicate takes the text as it was received. It matches at the start, since
// the rest of an error may quote a name that a client has chosen. Within one
// process, compare `error::code` or `error::cause` instead.

#include "protocol/base/result.hpp"

#include <string_view>

namespace praetor {

/// Each node that relays the error of another node puts this in front.
inline constexpr std::string_view remote_error_prefix =
    "rpc error making call: ";
std::string_view without_remote_prefix(std::string_view text);

error no_leader();
bool is_no_leader(std::string_view text);

error no_known_server();
/// `detail` may be empty.
error no_reachable_server(std::string_view detail);
/// True for both errors of a client agent that has no server.
bool is_no_server(std::string_view text);

/// The token does not exist or has expired.
error token_not_found(std::string_view detail = {});
error acls_not_bootstrapped();
/// True for both of these.
bool is_token_not_found(std::string_view text);

error permission_denied(std::string_view reason = {});
bool is_permission_denied(std::string_view text);
/// A denial that names the token. `missing` is like "any write permission".
error accessor_lacks(std::string_view accessor, std::string_view missing);
/// Removes the accessor ID from such a denial; other texts stay as they are.
std::string without_accessor(std::string_view text);

/// The accessor ID of a token while no server can resolve it.
inline constexpr const char* unresolved_accessor = "primary-dc-down";
/// True for a denial that says nothing about the token's real permissions.
bool is_token_unresolved(std::string_view text);

/// The limits of `limits.request_limits`, on a server.
error server_rate_limited();
error leader_rate_limited();
/// The limit of `limits.rpc_rate`, on a client agent.
error agent_rate_limited();
/// True for all three.
bool is_rate_limited(std::string_view text);

error write_overload();
bool is_write_overload(std::string_view text);

/// The leader rejects an agent's command; see model/sync_fence.hpp.
error outdated_fence(std::int64_t valid_fence);
/// 0 for the text of any other error.
std::int64_t valid_fence_in(std::string_view text);

/// The transport has too many bytes pending for a peer.
error queue_full(std::string_view detail);
bool is_queue_full(std::string_view text);

error query_not_found();
bool is_query_not_found(std::string_view text);

/// This one ends with the text of a library, so it is matched at the end.
bool is_connection_refused(std::string_view text);

} // namespace praetor
