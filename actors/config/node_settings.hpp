#pragma once

// What the parts of a node are told, out of its configuration.

#include "actors/config/config.hpp"
#include "actors/messages/server_list.hpp"
#include "dns/answer.hpp"
#include "http/connection.hpp"
#include "http/node_context.hpp"

namespace praetor::actors {

/// Where a node is joined that is named by its host alone.
inline constexpr int default_lan_port = 8301;
inline constexpr int default_wan_port = 8302;

/// Whether this agent denies a connection that no intention matches.
bool intentions_deny_by_default(const agent_config& config);

dns::settings make_dns_settings(const agent_config& config,
                                const std::string& node_name);
/// What one request may hold, and from which length on a body needs a right.
http::limits make_bounds(const agent_config& config);
http::node_context make_node_context(const agent_config& config);
model::node make_node_record(const agent_config& config, const std::string& id);
/// What other servers are told of this one, before it has a past.
server_record make_server_record(const agent_config& config,
                                 const std::string& id);

/// Whether a server keeps a copy of the primary datacenter's access control.
bool copies_acl(const agent_config& config);

/// The id of the mesh that `connect.ca_config` names; empty: none.
std::string wanted_cluster_id(const connect_settings& connect);

/// "host:port", with brackets around IPv6.
std::string host_and_port(const std::string& host, int port);

/// Whom the operator wants joined, each as "host:port".
std::vector<std::string> join_addresses(const std::vector<std::string>& wanted,
                                        int default_port);

} // namespace praetor::actors
