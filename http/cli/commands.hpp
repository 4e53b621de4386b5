#pragma once

// The table of all commands, and the function behind each.

#include "http/cli/call.hpp"

#include <span>

namespace praetor::http::cli {

/// Sorted by path, groups before their members.
std::span<const command> all_commands();
/// The rows of that table for cluster peerings and exports.
std::span<const command> peering_commands();
/// The group `cluster`.
std::span<const command> cluster_commands();
std::span<const command> kubernetes_commands();
/// The subcommands of `migrate`.
std::span<const command> migrate_commands();
/// The rows of the `cluster` commands that rotate keys and revoke hosts.
std::span<const command> rotation_commands();
/// The words that may follow the path of a group, or "" for the top level.
std::vector<std::string> members_of(const std::string& group);

/// Only describes a command that `main` runs itself.
int run_by_main(call&);
int kv_get(call&);
int kv_put(call&);
int kv_delete(call&);
int kv_export(call&);
int kv_import(call&);
int kv_history(call&);
int kv_diff(call&);
int kv_erase_history(call&);
int kv_restore(call&);
int acl_policy_restore(call&);
int acl_role_restore(call&);
int config_restore(call&);
int changes(call&);
int catalog_datacenters(call&);
int catalog_instances(call&);
int catalog_nodes(call&);
int catalog_services(call&);
int members(call&);
int info(call&);
int migrate(call&);
/// The exit code is 0 if the cluster can be migrated, 2 if it cannot or was
/// read only in part, and 1 after an error.
int migrate_check(call&);
int recover(call&);
int version(call&);
int join(call&);
int leave(call&);
int force_leave(call&);
int reload(call&);
int keygen(call&);
int keyring(call&);
int event(call&);
int maint(call&);
int services_register(call&);
int services_deregister(call&);
int services_export(call&);
int services_exported(call&);
int services_imported(call&);
int monitor(call&);
int raft_list_peers(call&);
int raft_remove_peer(call&);
int raft_transfer_leader(call&);
int autopilot_get_config(call&);
int autopilot_set_config(call&);
int autopilot_state(call&);
int operator_clients(call&);
int operator_external_checks(call&);
int rate_limit_set(call&);
int rate_limit_delete(call&);
int operator_features(call&);
int operator_usage_instances(call&);
int rtt(call&);
int snapshot_save(call&);
int snapshot_restore(call&);
int snapshot_inspect(call&);
int snapshot_list(call&);
int snapshot_decode(call&);
int snapshot_delete(call&);
int snapshot_agent(call&);
int tls_ca_create(call&);
int tls_cert_create(call&);
int troubleshoot_ports(call&);
int troubleshoot_proxy(call&);
int troubleshoot_upstreams(call&);
int validate_files(call&);
int help(call&);
int lock(call&);
int watch(call&);
int exec(call&);
int debug(call&);
int doctor(call&);
int agent(call&);
int acl_bootstrap(call&);
int acl_method_create(call&);
int acl_method_delete(call&);
int acl_method_list(call&);
int acl_method_read(call&);
int acl_method_update(call&);
int acl_policy_create(call&);
int acl_policy_delete(call&);
int acl_policy_list(call&);
int acl_policy_read(call&);
int acl_policy_update(call&);
int acl_role_create(call&);
int acl_role_delete(call&);
int acl_role_list(call&);
int acl_role_read(call&);
int acl_role_update(call&);
int acl_rule_create(call&);
int acl_rule_delete(call&);
int acl_rule_list(call&);
int acl_rule_read(call&);
int acl_rule_update(call&);
int acl_set_agent_token(call&);
int acl_explain(call&);
int acl_template_create(call&);
int acl_template_delete(call&);
int acl_template_list(call&);
int acl_template_preview(call&);
int acl_template_read(call&);
int acl_template_update(call&);
int acl_token_clone(call&);
int acl_token_create(call&);
int acl_token_delete(call&);
int acl_token_list(call&);
int acl_token_read(call&);
int acl_token_update(call&);
int acl_translate_rules(call&);
int login(call&);
int logout(call&);
int config_delete(call&);
int config_list(call&);
int config_read(call&);
int config_write(call&);
int connect_ca_get(call&);
int connect_ca_set(call&);
int connect_envoy(call&);
int connect_explain(call&);
int connect_expose(call&);
int connect_proxy(call&);
int connect_redirect_traffic(call&);
int intention_check(call&);
int intention_create(call&);
int intention_delete(call&);
int intention_get(call&);
int intention_list(call&);
int intention_match(call&);

/// The flags of event and exec that select nodes.
struct event_filter {
  std::string node;
  std::string service;
  std::string tag;

  void declare(flag_set& to);
  void add_to(client::request& ask) const;
  /// The reason why the agent would refuse the filters, or "".
  std::string problem() const;
};

} // namespace praetor::http::cli
