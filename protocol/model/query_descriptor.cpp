#include "protocol/model/query_descriptor.hpp"

#include "protocol/model/acl/permitted.hpp"
#include "protocol/model/change.hpp"
#include "protocol/model/filter/filter.hpp"
#include "protocol/model/mesh/mesh_rights.hpp"
#include <cstdlib>

namespace praetor::model {
namespace query_rows {
namespace {

using namespace topic;

// -- the changes that wake a blocking query -----------------------------------

std::string topic_for(const char* fixed, const read_query&) {
  return fixed;
}

std::string topic_for(std::string (&named)(const std::string&),
                      const read_query& query) {
  return named(fold(query.name));
}

template <auto&... Topics>
interest on(const read_query& query) {
  return {.topics = {topic_for(Topics, query)...}};
}

interest on_key(const read_query& query) {
  return {interest::shape::key, query.name};
}

interest on_prefix(const read_query& query) {
  return {interest::shape::key_prefix, query.name};
}

interest on_changes(const read_query& query) {
  const auto& by = *query.changes;
  if (by.prefixes.size() == 1 && by.services.empty() && by.nodes.empty())
    return {interest::shape::key_prefix, by.prefixes[0]};
  return on<topic::changes>(query);
}

// A result that is filtered by node metadata also changes with the nodes.
template <auto& Topic>
interest on_checks(const read_query& query) {
  return query.node_meta.empty() ? on<Topic>(query)
                                 : on<Topic, all_nodes>(query);
}

interest on_state(const read_query& query) {
  return query.name == "any" || query.name.empty()
             ? on_checks<all_checks>(query)
             : on_checks<checks_in_state>(query);
}

interest on_matches(const read_query& query) {
  const auto& selector = *query.intentions;
  if (selector.by_source || selector.names.size() != 1)
    return on<intentions>(query);
  interest watched{.topics = {intentions_to(any_service)}};
  if (auto name = fold(parse_end(selector.names[0]).name); name != any_service)
    watched.topics.push_back(intentions_to(name));
  return watched;
}

interest on_service_list(const read_query& query) {
  return query.node_meta.empty() && query.filter.empty()
             ? on<all_services>(query)
             : on<all_services, all_nodes>(query);
}

interest on_session(const read_query& query) {
  return {.topics = {topic::session(query.name)}};
}

interest on_catalog(const read_query& query) {
  return query.is_topology()
             ? on<all_services, intentions, all_config, all_queries>(query)
             : on<all_nodes, all_services, all_checks>(query);
}

interest on_entries(const read_query& query) {
  // Status conditions depend on entries of other kinds.
  auto kind = entry_kind_named(query.name.substr(0, query.name.find('/')));
  if (kind && has_conditions(*kind))
    return on<all_config>(query);
  return {.topics = {config(fold(query.name))}};
}

interest on_chain(const read_query& query) {
  return {
      .topics = {all_config, authority, all_virtual_ips + fold(query.name)}};
}

interest on_exports(const read_query&) {
  return {
      .topics = {config(name_of(entry_kind::exported_services)), all_services}};
}

interest on_mesh_peers(const read_query& query) {
  return query.for_gateway ? on<peerings, all_config, all_virtual_ips>(query)
                           : on<peerings, all_config>(query);
}

// -- the permissions that a query needs ---------------------------------------

status anyone(const query_access&) {
  return {};
}

template <resource Resource, access Level = access::read>
status needs(const query_access& read) {
  return require(read.who, Resource, Level);
}

template <resource Resource, access Level = access::read>
status needs_named(const query_access& read) {
  return require(read.who, Resource, read.query.name, Level);
}

status needs_any_service_write(const query_access& read) {
  if (read.who.allows_any_service_write())
    return {};
  return lacks_permission(read.who, resource::service, access::write,
                          "any service");
}

status authorize_listing(const query_access& read) {
  return read.rules.lists_need_rights
             ? needs_named<resource::key, access::list>(read)
             : status();
}

status authorize_past_keys(const query_access& read) {
  return read.query.recurse ? authorize_listing(read)
                            : needs_named<resource::key>(read);
}

status authorize_changes(const query_access& read) {
  if (read.rules.lists_need_rights)
    for (const auto& prefix : read.query.changes->prefixes)
      if (auto ok = require(read.who, resource::key, prefix, access::list); !ok)
        return ok;
  return {};
}

status authorize_dump(const query_access& read) {
  return read.query.for_operators || read.query.is_topology()
             ? needs<resource::operators>(read)
             : status();
}

status authorize_acl(const query_access& read) {
  const bool is_legacy = read.query.acl == acl_kind::legacy_token;
  if (read.query.kind == query_kind::acl_record &&
      (is_legacy || read.query.acl == acl_kind::token_of_secret))
    return {}; // the secret itself is the permission
  return require(read.who, resource::acl,
                 is_legacy ? access::write : access::read);
}

status authorize_entry(const query_access& read) {
  return may_read_entry(read.who, read.query.name);
}

status authorize_gateway_dump(const query_access& read) {
  return read.query.name.empty() ? status()
                                 : needs_named<resource::service>(read);
}

status authorize_intentions(const query_access& read) {
  const auto& selector = *read.query.intentions;
  if (!selector.as_entries || selector.destination.empty())
    return {};
  return require(read.who, resource::intention,
                 parse_end(selector.destination).name, access::read);
}

// Checking a connection reveals no intention, so service:read is enough.
status authorize_match(const query_access& read) {
  const auto& selector = *read.query.intentions;
  auto needed = selector.source ? resource::service : resource::intention;
  for (const auto& name : selector.names)
    if (auto ok = require(read.who, needed, parse_end(name).name, access::read);
        !ok)
      return ok;
  return {};
}

// The CA's configuration may contain a private key.
status authorize_ca(const query_access& read) {
  return read.query.name == authority_settings
             ? needs<resource::operators, access::write>(read)
             : status();
}

status authorize_mesh_peers(const query_access& read) {
  return read.query.name.empty()
             ? needs_any_service_write(read)
             : needs_named<resource::service, access::write>(read);
}

} // namespace
} // namespace query_rows

query_descriptor descriptor_of(query_kind kind) {
  using namespace query_rows;
  using namespace query_trait;
  using enum hidden_by;
  constexpr auto no_filter = std::nullopt;
  switch (kind) {
  case query_kind::kv_get:
    return {homed | coarse_index, on_key, no_filter, nothing,
            needs_named<resource::key>};
  case query_kind::kv_list:
  case query_kind::kv_keys:
    return {homed, on_prefix, no_filter, key_rules, authorize_listing};
  case query_kind::key_history:
    return {homed, on_key, no_filter, token, needs_named<resource::key>};
  case query_kind::keys_at:
    return {homed, on<topic::changes>, no_filter, token, authorize_past_keys};
  case query_kind::changes:
    return {none, on_changes, no_filter, token, authorize_changes};
  case query_kind::catalog_nodes:
    return {none, on<all_nodes>, record_kind::node, catalog_rules, anyone};
  case query_kind::catalog_services:
    return {cacheable | coarse_index, on_service_list,
            record_kind::catalog_service, catalog_rules, anyone};
  case query_kind::catalog_service:
    return {cacheable | of_service | coarse_index, on<topic::service>,
            record_kind::catalog_service, named_service_rules, anyone};
  case query_kind::catalog_connect:
    return {cacheable | of_service | of_proxies | coarse_index,
            on<topic::connect, gateways>, record_kind::catalog_service,
            catalog_rules, anyone};
  case query_kind::catalog_node:
    return {coarse_index, on<topic::node>, record_kind::node_service,
            catalog_rules, anyone};
  case query_kind::health_node:
    return {coarse_index, on<node_checks>, record_kind::check, catalog_rules,
            anyone};
  case query_kind::health_checks:
    return {of_service | coarse_index, on_checks<service_checks>,
            record_kind::check, catalog_rules, anyone};
  case query_kind::health_service:
    return {cacheable | of_service | coarse_index,
            on<topic::service, service_health>, record_kind::service_entry,
            named_service_rules, anyone};
  case query_kind::health_connect:
    return {cacheable | of_service | of_proxies | coarse_index,
            on<topic::connect, gateways, connect_health>,
            record_kind::service_entry, catalog_rules, anyone};
  case query_kind::ingress_service:
    return {cacheable | of_proxies | coarse_index, on<topic::connect, gateways>,
            record_kind::service_entry, catalog_rules, anyone};
  case query_kind::health_state:
    return {coarse_index, on_state, record_kind::check, catalog_rules, anyone};
  case query_kind::health_floor:
    return {coarse_index | compared,
            on<topic::service, topic::connect, service_health, connect_health,
               all_config>,
            no_filter, token, needs_named<resource::service>};
  case query_kind::session_info:
    return {homed | coarse_index, on_session, no_filter, session_rules, anyone};
  case query_kind::session_list:
    return {homed, on<all_sessions>, no_filter, session_rules, anyone};
  case query_kind::session_node:
    return {homed | coarse_index, on<node_sessions>, no_filter, session_rules,
            anyone};
  case query_kind::prepared_get:
    return {compared, on<all_queries>, no_filter, token, anyone};
  case query_kind::prepared_list:
    return {none, on<all_queries>, no_filter, token, anyone};
  case query_kind::node_dump:
    return {none, on_catalog, record_kind::node, catalog_rules, anyone};
  case query_kind::node_info:
    return {coarse_index, on<topic::node, node_checks>, no_filter,
            catalog_rules, anyone};
  case query_kind::service_dump:
    return {none, on_catalog, record_kind::service_entry, catalog_rules,
            authorize_dump};
  case query_kind::failures:
    return {none, on_catalog, no_filter, token, anyone};
  case query_kind::usage:
    return {none, on_catalog, no_filter, token, needs<resource::operators>};
  case query_kind::autopilot:
    return {none, on<topic::autopilot>, no_filter, token,
            needs<resource::operators>};
  case query_kind::coordinate_list:
    return {none, on<coordinates>, no_filter, catalog_rules, anyone};
  case query_kind::coordinate_node:
    return {coarse_index, on<node_coordinates>, no_filter, token,
            needs_named<resource::node>};
  case query_kind::acl_record:
    return {compared, on<acl>, no_filter, token, authorize_acl};
  case query_kind::acl_list:
    return {none, on<acl>, no_filter, token, authorize_acl};
  case query_kind::config_entry:
    return {coarse_index | compared, on_entries, no_filter, token,
            authorize_entry};
  case query_kind::config_entries:
    return {coarse_index | compared, on_entries, no_filter, token, anyone};
  case query_kind::gateway_services:
    return {compared, on<gateways, wildcard_links>, no_filter, token,
            needs_named<resource::service>};
  case query_kind::gateway_dump:
    return {none, on<gateways, all_nodes, all_services, all_checks>, no_filter,
            token, authorize_gateway_dump};
  case query_kind::intention:
    return {compared, on<intentions>, no_filter, token, anyone};
  case query_kind::intentions:
    return {none, on<intentions>, record_kind::intention, token,
            authorize_intentions};
  case query_kind::intention_match:
    return {cacheable | coarse_index | compared, on_matches, no_filter, token,
            authorize_match};
  case query_kind::intention_upstreams:
    return {compared, on<all_config, intentions, all_virtual_ips>, no_filter,
            token, needs_named<resource::service>};
  case query_kind::discovery_chain:
    return {cacheable | compared, on_chain, no_filter, token,
            needs_named<resource::service>};
  case query_kind::mesh_authority:
    return {cacheable, on<authority>, no_filter, token, authorize_ca};
  case query_kind::exported_services:
    return {coarse_index | compared, on_exports, no_filter, token,
            needs<resource::mesh>};
  case query_kind::federation_states:
    return {none, on<federation>, no_filter, token, authorize_dump};
  case query_kind::peerings:
    return {none, on<peerings>, no_filter, token, anyone};
  case query_kind::mesh_peers:
    return {compared, on_mesh_peers, no_filter, token, authorize_mesh_peers};
  case query_kind::imported_upstreams:
    return {compared, on<all_virtual_ips>, no_filter, token,
            needs_any_service_write};
  }
  std::abort();
}

bool has_trait(const read_query& query, unsigned trait) {
  return (descriptor_of(query.kind).traits & trait) != 0;
}

} // namespace praetor::model
