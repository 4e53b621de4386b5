#pragma once

// The API accepts some requests that have no effect, or a harmful one. These
// checks let a command refuse or warn. They are best effort, because the
// caller's token may not permit them.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// Whether the record that a request would delete is known not to exist.
bool is_absent(const client::client& api, client::request deletion);

/// Empty unless a token is known to have this secret.
std::string accessor_of_secret(const client::client& api,
                               const std::string& secret);
/// Fails for the name of a file and for an accessor ID. A token that does not
/// exist yet causes a warning. `type` is the API's name for the agent token.
status check_agent_token(call& c, const client::client& api,
                         std::string_view type, const std::string& secret);

/// Whether it is known that no member has the gossip key.
bool is_unknown_gossip_key(const client::client& api, const std::string& key);
/// Names the members that a change of the keyring has not reached.
void warn_of_missed_members(call& c, const client::client& api,
                            const char* consequence);
void check_forced_leave(call& c, const client::client& api,
                        const std::string& node, bool wan);
void check_join(call& c, const client::client& api, bool wan);

/// The leader's ID. Empty if it is unknown.
std::string read_leader_id(const client::client& api);
/// Waits for the election. `wanted` is empty if any other server may lead.
status check_leader_transfer(const client::client& api,
                             const std::string& previous,
                             const std::string& wanted);

} // namespace praetor::http::cli
