#pragma once

// Reads the tags that members publish: role, datacenter, ports.

#include "actors/messages/server_list.hpp"
#include "protocol/gossip/features.hpp"
#include "protocol/gossip/member.hpp"

namespace praetor::actors {

/// See `server_record::generation_key`.
using gossip::generation_tag;

/// An enrolled client agent publishes its `http::membership_proof`.
inline constexpr const char* host_proof_tag = "host_proof";
/// Added locally to a member whose role `server_roles` has replaced.
inline constexpr const char* unconfirmed_server_tag = "unconfirmed_server";

std::string tag(const gossip::member& one, std::string_view key);
bool is_server(const gossip::member& one);
bool is_unconfirmed_server(const gossip::member& member);
bool is_server_of(const gossip::member& one, const std::string& datacenter);
int server_port(const gossip::member& one);
/// A server's id and name, and its addresses for servers and for members.
server_record record_of(const gossip::member& one);

} // namespace praetor::actors
