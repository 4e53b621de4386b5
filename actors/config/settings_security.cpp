// Who may do what: access control, encryption, the mesh; and
// the autopilot, which watches over the servers.

#include "actors/config/setting_rows.hpp"
#include "http/json/hcl.hpp"
#include "http/pki/mesh_certificates.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// As in Consul, a later source replaces single keys, each as a whole.
void read_ca_config(const setting& self, section_reader& in,
                    config_draft& into) {
  auto* given = in.any_object(self.name());
  if (given == nullptr)
    return;
  // leaf_cert_ttl and LeafCertTTL are the same key.
  auto canonical = [](std::string_view key) {
    auto name = http::authority_config_key(key);
    return name.empty() ? key : name;
  };
  auto& text = into.config.connect.ca_config_json;
  auto merged = http::without_single_lists(*given);
  if (auto earlier = http::parse_json_object(text))
    for (auto& member : *earlier)
      if (std::ranges::none_of(*given, [&](auto& later) {
            return canonical(later.key()) == canonical(member.key());
          }))
        merged[member.key()] = member.value();
  text = boost::json::serialize(merged);
}

constexpr setting security_table[] = {
    FIXED("acl.enabled", config.acl.enabled, "Enables ACLs."),
    FIXED("acl.default_policy", config.acl.default_policy,
          "Policy applied when no ACL rule matches: \"allow\" or \"deny\"."),
    FIXED(
        "acl.down_policy", config.acl.down_policy,
        "Policy applied when a token cannot be resolved because no server is "
        "reachable: \"allow\", \"deny\", \"extend-cache\" or \"async-cache\"."),
    FIXED("acl.enable_key_list_policy", config.acl.enable_key_list_policy,
          "Requires the \"list\" permission for listing keys recursively."),
    FIXED("acl.open_discovery", config.acl.open_discovery,
          "Links builtin/dns to the anonymous token, and lets agents register "
          "the services of their files with acl.tokens.agent. The servers "
          "need it too. Joining hosts inherit it."),
    FIXED("acl.enable_token_persistence", config.acl.enable_token_persistence,
          "Saves agent tokens that are set through the API in the data "
          "directory, so that they survive a restart. A changed setting "
          "replaces a saved token."),
    FIXED("acl.enable_token_replication", config.acl.enable_token_replication,
          "Replicates ACL tokens, policies and roles from the primary "
          "datacenter."),
    FIXED("enable_acl_replication", config.acl.enable_token_replication,
          "Deprecated alias of acl.enable_token_replication."),
    FIXED("acl.token_ttl", config.acl.token_ttl,
          "Time for which an agent caches the permissions of a token."),
    FIXED("acl.policy_ttl", config.acl.policy_ttl,
          "Used instead of acl.token_ttl if it is shorter and not 0s."),
    FIXED("acl.role_ttl", config.acl.role_ttl,
          "Used instead of acl.token_ttl if it is shorter and not 0s."),
    SECRET("acl.tokens.initial_management", config.acl.master_token,
           "Secret of a management token that the first leader creates, as an "
           "alternative to bootstrapping ACLs through the API."),
    SECRET("acl.tokens.master", config.acl.master_token,
           "Deprecated alias of acl.tokens.initial_management."),
    RELOADED_SECRET(
        "acl.tokens.agent_recovery", config.acl.agent_master_token,
        "Token that grants access to this agent's own endpoints, even when "
        "no server is reachable."),
    RELOADED_SECRET("acl.tokens.agent_master", config.acl.agent_master_token,
                    "Deprecated alias of acl.tokens.agent_recovery."),
    RELOADED_SECRET("acl.tokens.agent", config.acl.agent_token,
                    "Token that the agent uses for its own operations, such as "
                    "registering its node in the catalog."),
    RELOADED_SECRET("acl.tokens.default", config.acl.default_token,
                    "Token used for requests that do not include one."),
    RELOADED_SECRET(
        "acl.tokens.replication", config.acl.replication_token,
        "Token that servers in a secondary datacenter use to replicate from "
        "the primary datacenter."),
    RELOADED_SECRET(
        "acl.tokens.config_file_service_registration",
        config.acl.registration_token,
        "Token used to register the services and checks in configuration "
        "files that do not specify their own."),
    RELOADED_SECRET(
        "acl.tokens.dns", config.acl.dns_token,
        "Token used for DNS queries. Defaults to acl.tokens.default."),
    FIXED("acl_default_policy", config.acl.default_policy,
          "Deprecated alias of acl.default_policy."),
    FIXED("acl_down_policy", config.acl.down_policy,
          "Deprecated alias of acl.down_policy."),
    SECRET("acl_master_token", config.acl.master_token,
           "Deprecated alias of acl.tokens.initial_management."),
    RELOADED_SECRET("acl_agent_master_token", config.acl.agent_master_token,
                    "Deprecated alias of acl.tokens.agent_recovery."),
    RELOADED_SECRET("acl_agent_token", config.acl.agent_token,
                    "Deprecated alias of acl.tokens.agent."),
    RELOADED_SECRET("acl_token", config.acl.default_token,
                    "Deprecated alias of acl.tokens.default."),
    RELOADED_SECRET("acl_replication_token", config.acl.replication_token,
                    "Deprecated alias of acl.tokens.replication."),
    FIXED("acl_ttl", config.acl.token_ttl,
          "Deprecated alias of acl.token_ttl."),
    FIXED("acl_enable_key_list_policy", config.acl.enable_key_list_policy,
          "Deprecated alias of acl.enable_key_list_policy."),

    SECRET("encrypt", config.encryption.key,
           "Gossip encryption key: 16, 24 or 32 bytes, base64-encoded. "
           "Generate one with `praetor keygen`."),
    FIXED("encrypt_verify_incoming", config.encryption.verify_incoming,
          "Rejects unencrypted gossip if a gossip key is set."),
    FIXED("encrypt_verify_outgoing", config.encryption.verify_outgoing,
          "Encrypts outgoing gossip if a gossip key is set."),
    FIXED("disable_keyring_file", config.encryption.disable_keyring_file,
          "Does not save the gossip keyring in the data directory, so keyring "
          "changes are lost at a restart."),

    FIXED("default_intention_policy", config.default_intention_policy,
          "Policy for connections that match no intention: \"allow\" or "
          "\"deny\". Defaults to acl.default_policy."),
    FIXED("connect.enabled", config.connect.enabled,
          "Enables the service mesh and its CA."),
    FIXED("connect.enable_mesh_gateway_wan_federation",
          config.connect.enable_mesh_gateway_wan_federation,
          "Sends this server's WAN gossip and requests to other datacenters "
          "through mesh gateways. Requires TLS."),
    FIXED("connect.ca_provider", config.connect.ca_provider,
          "Initial CA provider of the service mesh: \"consul\" (built-in) or "
          "\"vault\"."),
    rows::secret_except(
        "Address AuthMethod.MountPath AuthMethod.Type CAFile CAPath CertFile "
        "ClusterID CSRMaxConcurrent CSRMaxPerSecond IntermediateCertTTL "
        "IntermediatePKINamespace IntermediatePKIPath KeyFile LeafCertTTL "
        "Namespace PrivateKeyBits PrivateKeyType RootCert RootCertTTL "
        "RootPKINamespace RootPKIPath RotationPeriod TLSServerName",
        rows::special(
            "connect.ca_config", "object",
            "Initial configuration of the service mesh CA, with the keys "
            "of its provider, such as leaf_cert_ttl.",
            read_ca_config)),

    FIXED("autopilot.cleanup_dead_servers",
          config.autopilot.cleanup_dead_servers,
          "Removes a failed server from the Raft configuration after about "
          "ten seconds, if the remaining servers are a majority and at least "
          "three voters."),
    FIXED("autopilot.last_contact_threshold",
          config.autopilot.last_contact_threshold,
          "Maximum time without contact with the leader before a server is "
          "considered unhealthy."),
    FIXED("autopilot.max_trailing_logs", config.autopilot.max_trailing_logs,
          "Maximum number of Raft log entries by which a server may lag before "
          "it is considered unhealthy."),
    FIXED("autopilot.min_quorum", config.autopilot.min_quorum,
          "Minimum number of voters. Autopilot does not remove a failed server "
          "if fewer would remain, or fewer than three."),
    FIXED("autopilot.server_stabilization_time",
          config.autopilot.server_stabilization_time,
          "Time for which a new server must be healthy before it becomes a "
          "voter."),
    FIXED("autopilot.redundancy_zone_tag", config.autopilot.redundancy_zone_tag,
          "Stored and returned by the Autopilot API, but not otherwise used."),
    FIXED("autopilot.upgrade_version_tag", config.autopilot.upgrade_version_tag,
          "Stored and returned by the Autopilot API, but not otherwise used."),
    FIXED("autopilot.disable_upgrade_migration",
          config.autopilot.disable_upgrade_migration,
          "Enables features that earlier releases cannot read as soon as all "
          "servers are upgraded, instead of 24 hours later. This gives up the "
          "time for a rollback."),
};

} // namespace

std::span<const setting> security_settings() {
  return security_table;
}

} // namespace praetor::actors
