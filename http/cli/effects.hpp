#pragma once

// The API accepts some requests that have no effect, or a harmful one. These
// checks let a command warn of that. They are best effort: the caller's token
// may not permit them, and they never change the output or the exit code.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// Whether the record that a request would delete is known not to exist.
bool is_absent(const client::client& api, client::request deletion);

/// For an accessor ID that does not exist, and may be a secret.
void warn_of_unknown_accessor(call& c, const client::client& api,
                              const std::string& id);
/// `type` is the API's name for the agent token.
void check_agent_token(call& c, const client::client& api,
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
