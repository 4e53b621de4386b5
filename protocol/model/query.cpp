#include "protocol/model/query.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/model/change.hpp"
#include "protocol/model/mesh/gateway_status.hpp"
#include "protocol/model/peering/mesh_peers.hpp"
#include "protocol/model/peering/peering.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

/// A result that is filtered by node metadata also changes with the nodes.
std::vector<std::string> narrowed(const read_query& query, std::string by) {
  bool filters_instances =
      query.kind == query_kind::catalog_services && !query.filter.empty();
  if (query.node_meta.empty() && !filters_instances)
    return {std::move(by)};
  return {std::move(by), topic::all_nodes};
}

std::vector<std::string> topics_of_others(const read_query& query) {
  switch (query.kind) {
  case query_kind::config_entry:
  case query_kind::config_entries:
    // Status conditions depend on entries of other kinds.
    if (auto kind =
            entry_kind_named(query.name.substr(0, query.name.find('/')));
        kind && has_conditions(*kind))
      return {topic::all_config};
    return {topic::config(fold(query.name))};
  case query_kind::discovery_chain:
    return {topic::all_config, topic::authority,
            topic::all_virtual_ips + fold(query.name)};
  case query_kind::federation_states:
    return {topic::federation};
  case query_kind::intention_upstreams:
    return {topic::all_config, topic::intentions, topic::all_virtual_ips};
  case query_kind::autopilot:
    return {topic::autopilot};
  case query_kind::mesh_authority:
    return {topic::authority};
  case query_kind::exported_services:
    return {topic::config(name_of(entry_kind::exported_services)),
            topic::all_services};
  case query_kind::coordinate_list:
  case query_kind::coordinate_node:
    return {topic::coordinates};
  case query_kind::acl_record:
  case query_kind::acl_list:
    return {topic::acl};
  case query_kind::changes:
  case query_kind::key_history:
  case query_kind::keys_at:
    return {topic::changes};
  case query_kind::peerings:
    return {topic::peerings};
  case query_kind::mesh_peers:
    if (!query.for_gateway)
      return {topic::peerings, topic::all_config};
    return {topic::peerings, topic::all_config, topic::all_virtual_ips};
  case query_kind::imported_upstreams:
    return {topic::all_virtual_ips};
  case query_kind::intention:
  case query_kind::intentions:
  case query_kind::intention_match:
    return {topic::intentions};
  default:
    PRAETOR_ASSERT(!"every kind of query has its topics");
    return {};
  }
}

std::vector<std::string> topics_of(const read_query& query) {
  auto name = fold(query.name);
  switch (query.kind) {
  case query_kind::kv_get:
  case query_kind::kv_list:
  case query_kind::kv_keys:
    return {};
  case query_kind::catalog_nodes:
    return {topic::all_nodes};
  case query_kind::catalog_services:
    return narrowed(query, topic::all_services);
  case query_kind::catalog_service:
  case query_kind::health_service:
    return {topic::service(name)};
  case query_kind::catalog_connect:
  case query_kind::health_connect:
  case query_kind::ingress_service:
    return {topic::connect(name), topic::gateways};
  case query_kind::catalog_node:
    return {topic::node(name)};
  case query_kind::health_node:
    return {topic::node_checks(name)};
  case query_kind::health_checks:
    return narrowed(query, topic::service_checks(name));
  case query_kind::health_state:
    return narrowed(query, topic::all_checks);
  case query_kind::session_info:
    return {topic::session(query.name)};
  case query_kind::session_list:
    return {topic::all_sessions};
  case query_kind::session_node:
    return {topic::node_sessions(name)};
  case query_kind::prepared_get:
  case query_kind::prepared_list:
    return {topic::all_queries};
  case query_kind::node_info:
    return {topic::node(name), topic::node_checks(name)};
  case query_kind::node_dump:
  case query_kind::usage:
  case query_kind::service_dump:
    if (query.is_topology())
      return {topic::all_services, topic::intentions, topic::all_config};
    return {topic::all_nodes, topic::all_services, topic::all_checks};
  case query_kind::gateway_services:
    return {topic::gateways, topic::wildcard_links};
  case query_kind::gateway_dump:
    return {topic::gateways, topic::all_nodes, topic::all_services,
            topic::all_checks};
  default:
    return topics_of_others(query);
  }
}

} // namespace

const char* name_of(intention_default policy) {
  return policy == intention_default::allow ? "allow" : "deny";
}

PRAETOR_COPIES(answer_records);

interest watched_by(const read_query& query) {
  switch (query.kind) {
  case query_kind::kv_get:
  case query_kind::key_history:
    return {interest::shape::key, query.name, {}};
  case query_kind::changes:
    // Whoever follows keys alone is not woken by all others.
    if (auto by = filter_of(query);
        by.prefixes.size() == 1 && by.services.empty() && by.nodes.empty())
      return {interest::shape::key_prefix, by.prefixes[0], {}};
    return {interest::shape::topics, {}, topics_of(query)};
  case query_kind::kv_list:
  case query_kind::kv_keys:
    return {interest::shape::key_prefix, query.name, {}};
  default:
    break;
  }
  auto topics = topics_of(query);
  if (auto peer = fold(query.peer); !peer.empty()) {
    for (auto& name : topics)
      name = topic::imported(peer, name);
    topics.emplace_back(topic::peerings);
  }
  if (merges_central_config(query))
    topics.emplace_back(topic::all_config);
  return {interest::shape::topics, {}, std::move(topics)};
}

bool merges_central_config(const read_query& query) {
  // Local config entries do not apply to imported proxies.
  return query.merge_central_config && query.peer.empty();
}

bool reads_key(const read_query& query, std::string_view key) {
  if (query.kind == query_kind::changes)
    return std::ranges::any_of(query.changes->prefixes, [&](auto& prefix) {
      return key.starts_with(prefix);
    });
  if (query.kind == query_kind::kv_list || query.kind == query_kind::kv_keys)
    return key.starts_with(query.name);
  return query.kind == query_kind::kv_get && key == query.name;
}

bool reads_service(const read_query& query, std::string_view service) {
  if (!query.peer.empty())
    return false;
  switch (query.kind) {
  case query_kind::changes:
    return std::ranges::count(query.changes->services, fold(service)) > 0;
  case query_kind::catalog_service:
  case query_kind::catalog_connect:
  case query_kind::health_checks:
  case query_kind::health_service:
  case query_kind::health_connect:
    return equal_folded(query.name, service);
  default:
    return false;
  }
}

std::string fold(std::string_view name) {
  std::string folded(name);
  for (auto& c : folded)
    c = to_lower(c);
  return folded;
}

bool equal_folded(std::string_view a, std::string_view b) {
  return equals_ignoring_case(a, b);
}

} // namespace praetor::model
