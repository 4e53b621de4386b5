#pragma once

// With each response, a server states the permissions of the request's token,
// so that the agent can discard what it has saved under earlier ones. The
// request asks for this with the same header, which earlier releases ignore.

#include "actors/acl/access.hpp"
#include "actors/messages/remote.hpp"

namespace praetor::actors {

inline constexpr std::string_view grant_header = "X-Praetor-Grant";

/// Replaces the grant of another server, if the reply has one.
void set_grant(remote_reply& reply, const std::optional<token_grant>& grant);
std::optional<token_grant> take_grant(remote_reply& reply);

} // namespace praetor::actors
