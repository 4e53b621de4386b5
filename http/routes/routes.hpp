#pragma once

// The handlers of the route table, one file per area.

#include "http/options.hpp"
#include "http/replies.hpp"
#include "http/routes/router.hpp"

namespace praetor::http::routes {

// kv.cpp, kv_restore.cpp, txn.cpp
action kv(const call& c);
action kv_restore(const call& c);
action txn(const call& c);

// changes.cpp
action changes(const call& c);

// catalog.cpp
action catalog_register(const call& c);
action catalog_deregister(const call& c);
action catalog_datacenters(const call& c);
action catalog_nodes(const call& c);
action catalog_services(const call& c);
action catalog_service(const call& c);
action catalog_connect(const call& c);
action catalog_node(const call& c);
action catalog_node_services(const call& c);
action catalog_gateway_services(const call& c);

// health.cpp
action health_node(const call& c);
action health_checks(const call& c);
action health_service(const call& c);
action health_connect(const call& c);
action health_ingress(const call& c);
action health_state(const call& c);

// session.cpp
action session_create(const call& c);
action session_destroy(const call& c);
action session_renew(const call& c);
action session_info(const call& c);
action session_list(const call& c);
action session_node(const call& c);

// query.cpp
action queries(const call& c);
action query(const call& c);

// snapshot.cpp
action snapshot(const call& c);
action snapshot_backups(const call& c);
action snapshot_part(const call& c);

// agent.cpp
action agent_self(const call& c);
action agent_version(const call& c);
action agent_members(const call& c);
action agent_metrics(const call& c);
action agent_metrics_stream(const call& c);
action agent_dns(const call& c);
action agent_doctor(const call& c);
action agent_host(const call& c);
action agent_monitor(const call& c);
action agent_reload(const call& c);
action agent_leave(const call& c);
action agent_force_leave(const call& c);
action agent_join(const call& c);
action agent_maintenance(const call& c);
action agent_services(const call& c);
action agent_service(const call& c);
action agent_checks(const call& c);
action agent_service_register(const call& c);
action agent_service_deregister(const call& c);
action agent_service_maintenance(const call& c);
action agent_check_register(const call& c);
action agent_check_deregister(const call& c);
action agent_check_pass(const call& c);
action agent_check_warn(const call& c);
action agent_check_fail(const call& c);
action agent_check_update(const call& c);
action agent_health_by_id(const call& c);
action agent_health_by_name(const call& c);

action agent_token(const call& c);

// acl.cpp
action acl_bootstrap(const call& c);
action acl_tokens(const call& c);
action acl_token(const call& c);
action acl_own_token(const call& c);
action acl_policies(const call& c);
action acl_policy(const call& c);
action acl_policy_named(const call& c);
action acl_roles(const call& c);
action acl_role(const call& c);
action acl_role_named(const call& c);
action acl_binding_rules(const call& c);
action acl_binding_rule(const call& c);
action acl_auth_methods(const call& c);
action acl_auth_method(const call& c);
action acl_login(const call& c);
action acl_logout(const call& c);
action acl_replication(const call& c);
action acl_translate(const call& c);
action acl_translate_token(const call& c);
action acl_authorize(const call& c);
action acl_own_rules(const call& c);
action acl_templates(const call& c);
action acl_template_named(const call& c);
action acl_template_preview(const call& c);
action acl_legacy_put(const call& c);
action acl_legacy_clone(const call& c);
action acl_legacy_destroy(const call& c);
action acl_legacy_info(const call& c);
action acl_legacy_list(const call& c);

// event.cpp
action event_fire(const call& c);
action event_list(const call& c);

// coordinate.cpp
action coordinate_datacenters(const call& c);
action coordinate_nodes(const call& c);
action coordinate_node(const call& c);
action coordinate_update(const call& c);

// mesh.cpp
action connect_roots(const call& c);
action connect_agent_roots(const call& c);
action connect_leaf(const call& c);
action connect_configuration(const call& c);
action connect_sign_intermediate(const call& c);
action connect_authorize(const call& c);
action connect_agent_proxies(const call& c);
action connect_proxies(const call& c);
action connect_topology(const call& c);
action discovery_chain(const call& c);

// peering.cpp
std::span<const route> peering_routes();

// intentions.cpp
action intentions(const call& c);
action intention(const call& c);
action intention_exact(const call& c);
action intention_match(const call& c);
action intention_check(const call& c);

// config.cpp
action config_apply(const call& c);
action config_entry(const call& c);
action exported_services(const call& c);

// internal_table.cpp
std::span<const route> internal_routes();

// virtual_ips.cpp
action internal_intention_upstreams(const call& c);
action internal_imported_upstreams(const call& c);
action internal_mesh_peers(const call& c);
action internal_service_virtual_ip(const call& c);

// operator.cpp
action operator_raft_configuration(const call& c);
action operator_raft_peer(const call& c);
action operator_raft_transfer(const call& c);
action operator_autopilot_configuration(const call& c);
action operator_autopilot_health(const call& c);
action operator_autopilot_state(const call& c);
action operator_servers(const call& c);
action operator_usage(const call& c);
action operator_watchers(const call& c);
action operator_keyring(const call& c);

// orders.cpp
action order_deregister(const call& c);
action order_maintenance(const call& c);
action order_weights(const call& c);
action internal_order(const call& c);

// internal.cpp
action internal_ui_nodes(const call& c);
action internal_ui_node(const call& c);
action internal_ui_services(const call& c);
action internal_ui_overview(const call& c);
action internal_ui_gateway_services(const call& c);
action internal_federation_state(const call& c);
action internal_federation_states(const call& c);
action internal_mesh_gateways(const call& c);

// status.cpp
action status_leader(const call& c);
action status_peers(const call& c);
action web_view(const call& c);
action robots(const call& c);

// debug.cpp
action debug_profile(const call& c);
action debug_command_line(const call& c);
action debug_symbols(const call& c);

// openapi.cpp
action openapi(const call& c);

inline action bad_request(std::string text) {
  return refuse(400, "Bad request: " + std::move(text));
}

inline action decode_failed(const error& why) {
  return refuse(400, "Request decode failed: " + why.text);
}

/// The id of a session as it is kept. Clients may write its letters large
/// (RFC 9562, 4).
inline std::string canonical_id(std::string_view id) {
  return model::fold(id);
}

/// Whether JSON is to be indented.
inline bool pretty(const call& c) {
  return c.node.always_pretty || c.from.has_query("pretty");
}

} // namespace praetor::http::routes
