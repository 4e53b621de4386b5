#pragma once

// Keeps the catalogue in line with the cluster's members: says which commands
// the leader must propose, so that the catalogue shows a member as it is.
// Proposing them again changes nothing.

#include "storage/state/catalog/catalog_table.hpp"

namespace praetor::storage {

/// Consul's names for the check and the service that the leader maintains.
/// Clients look for them.
inline constexpr const char* alive_check = "serfHealth";
inline constexpr const char* server_service = "consul";
/// In the metadata of that service: the ID of a server that an operator removed
/// from Raft.
inline constexpr const char* removed_tag = "removed_from_raft";

/// A service's token chooses the IDs of its checks, so only a check of the node
/// itself shows membership.
inline bool is_member_check(const model::check& check) {
  return check.id == alive_check && check.service_id.empty();
}
/// Null if the node has no agent.
catalog_table::check_ptr member_check(const catalog_table& in,
                                      std::string_view node);
/// Null unless the node is a member and has the servers' service.
catalog_table::service_ptr server_instance(const catalog_table& in,
                                           std::string_view node);
std::vector<catalog_table::service_ptr>
server_instances(const catalog_table& in);

/// Whether the ID describes a whole node, and so requires node:write. It
/// ignores case, as Consul does with the copies of a live migration.
bool is_reserved_check_id(std::string_view id);

enum class presence : std::uint8_t {
  alive,
  failed,
  gone, // has left, or was forgotten
};

/// A member as the catalogue should show it.
struct member_view {
  std::string name;
  node_id id;
  std::string address;
  std::string datacenter;
  presence state = presence::alive;
  bool is_server = false;
  int server_port = 0;
  model::string_map server_meta;
  /// It has failed, but ordinary suspicion would not have ended yet.
  bool is_unconfirmed = false;
};

/// The commands to propose, in this order; none if the catalogue is already
/// right.
std::vector<model::command> to_show(const catalog_table& in,
                                    const member_view& member);

/// The names of the nodes that have had an agent and are not among `members`,
/// whose names are in lower case.
std::vector<std::string>
unlisted_nodes(const catalog_table& in,
               const std::vector<std::string>& members);

/// The command that records an operator's removal of the node's server from
/// Raft; with an empty `id`, it drops that record. Nothing if the catalog has
/// no live server on that node.
std::optional<model::command> to_record_removal(const catalog_table& in,
                                                const std::string& node,
                                                const node_id& id);

/// Whether that record exists. It ends when the server fails or leaves.
bool is_removed(const catalog_table& in, const std::string& node,
                const node_id& id);

} // namespace praetor::storage
