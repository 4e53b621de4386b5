#pragma once

// The bodies that the catalog mirror exchanges with Consul's HTTP API.

#include "protocol/gossip/member.hpp"
#include "protocol/model/migration/mirror_plan.hpp"

namespace praetor::http {

/// Decodes `/v1/catalog/nodes`.
result<std::vector<model::node>> read_consul_nodes(std::string_view body);

/// By node name in lower case, a value that changes with the node's records.
using node_versions = std::map<std::string, std::uint64_t>;

/// Decodes a list of nodes, instances, checks or sessions.
result<node_versions> read_node_versions(std::string_view body);

/// Decodes `/v1/internal/ui/nodes`. The versions cover only the services.
result<node_versions> read_service_versions(std::string_view body);
/// The same version, from the response of `/v1/catalog/node/NAME`.
std::uint64_t read_service_version(std::string_view node_body);

/// Decodes `/v1/catalog/node/NAME` and `/v1/health/node/NAME`. A record with
/// fields that praetor rejects is reduced to those that discovery needs. If
/// that fails too, a service is omitted. `skipped` names both.
result<std::optional<model::node_records>>
read_consul_node(std::string_view name, std::string_view node_body,
                 std::string_view checks_body,
                 std::vector<std::string>* skipped = nullptr);

struct consul_member {
  std::string name;
  gossip::endpoint address;
  gossip::member_status status = gossip::member_status::alive;
  bool is_server = false;
};
using consul_member_map = std::map<std::string, consul_member>;

/// Decodes `/v1/agent/members`. The keys are the names in lower case.
result<consul_member_map> read_consul_members(std::string_view body);

/// The field that Consul's error message rejects as unknown; empty if none.
std::string read_rejected_field(std::string_view body);

std::string consul_request_body(const model::catalog_register& registration);
std::string consul_request_body(const model::catalog_deregister& removal);
/// A transaction that removes the node unless it has changed since `index`.
std::string node_removal_txn(const std::string& name, modify_index index);

} // namespace praetor::http
