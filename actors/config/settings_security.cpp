// Who may do what: access control, encryption, certificates, the mesh; and
// the autopilot, which watches over the servers.

#include "actors/config/setting_rows.hpp"

namespace praetor::actors {
namespace {

void read_ca_config(const setting& self, section_reader& in,
                    config_draft& into) {
  if (auto* given = in.any_object(self.name()))
    into.config.connect.ca_config_json =
        boost::json::serialize(http::without_single_lists(*given));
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
    FIXED("acl.enable_token_persistence", config.acl.enable_token_persistence,
          "Saves agent tokens that are set through the API in the data "
          "directory, so that they survive a restart."),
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
    SECRET("acl.tokens.agent_recovery", config.acl.agent_master_token,
           "Token that grants access to this agent's own endpoints, even when "
           "no server is reachable."),
    SECRET("acl.tokens.agent_master", config.acl.agent_master_token,
           "Deprecated alias of acl.tokens.agent_recovery."),
    SECRET("acl.tokens.agent", config.acl.agent_token,
           "Token that the agent uses for its own operations, such as "
           "registering its node in the catalog."),
    SECRET("acl.tokens.default", config.acl.default_token,
           "Token used for requests that do not include one."),
    SECRET("acl.tokens.replication", config.acl.replication_token,
           "Token that servers in a secondary datacenter use to replicate from "
           "the primary datacenter."),
    SECRET("acl.tokens.config_file_service_registration",
           config.acl.registration_token,
           "Token used to register the services and checks in configuration "
           "files that do not specify their own."),
    SECRET("acl.tokens.dns", config.acl.dns_token,
           "Token used for DNS queries. Defaults to acl.tokens.default."),
    FIXED("acl_default_policy", config.acl.default_policy,
          "Deprecated alias of acl.default_policy."),
    FIXED("acl_down_policy", config.acl.down_policy,
          "Deprecated alias of acl.down_policy."),
    SECRET("acl_master_token", config.acl.master_token,
           "Deprecated alias of acl.tokens.initial_management."),
    SECRET("acl_agent_master_token", config.acl.agent_master_token,
           "Deprecated alias of acl.tokens.agent_recovery."),
    SECRET("acl_agent_token", config.acl.agent_token,
           "Deprecated alias of acl.tokens.agent."),
    SECRET("acl_token", config.acl.default_token,
           "Deprecated alias of acl.tokens.default."),
    SECRET("acl_replication_token", config.acl.replication_token,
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

    RELOADED("ca_file", config.tls.ca_file,
             "Deprecated alias of tls.defaults.ca_file."),
    RELOADED("ca_path", config.tls.ca_path,
             "Deprecated alias of tls.defaults.ca_path."),
    RELOADED("cert_file", config.tls.cert_file,
             "Deprecated alias of tls.defaults.cert_file."),
    RELOADED("key_file", config.tls.key_file,
             "Deprecated alias of tls.defaults.key_file."),
    RELOADED("tls_min_version", config.tls.min_version,
             "Deprecated alias of tls.defaults.tls_min_version."),
    RELOADED("tls_cipher_suites", config.tls.cipher_suites,
             "Deprecated alias of tls.defaults.tls_cipher_suites."),
    RELOADED("tls_prefer_server_cipher_suites",
             config.tls.prefer_server_cipher_suites,
             "Selects the cipher suite by the server's order of preference "
             "instead of the client's."),
    RELOADED("verify_incoming", config.tls.verify_incoming,
             "Deprecated alias of tls.defaults.verify_incoming. It does not "
             "apply to gRPC."),
    RELOADED("verify_incoming_rpc", config.tls.verify_incoming_rpc,
             "Deprecated alias of tls.internal_rpc.verify_incoming."),
    RELOADED("verify_incoming_https", config.tls.verify_incoming_https,
             "Deprecated alias of tls.https.verify_incoming."),
    RELOADED("verify_outgoing", config.tls.verify_outgoing,
             "Deprecated alias of tls.defaults.verify_outgoing."),
    RELOADED("verify_server_hostname", config.tls.verify_server_hostname,
             "Deprecated alias of tls.internal_rpc.verify_server_hostname."),
    RELOADED(
        "server_name", config.tls.server_name,
        "Server name that TLS health checks verify if "
        "enable_agent_tls_for_checks is set and the check specifies none."),
    RELOADED("enable_agent_tls_for_checks", config.tls.use_for_checks,
             "Uses the agent's TLS configuration, including its client "
             "certificate, for health checks."),
    RELOADED("tls.defaults.ca_file", config.tls.ca_file,
             "PEM file with the trusted CA certificates."),
    RELOADED("tls.defaults.ca_path", config.tls.ca_path,
             "Directory of PEM files with the trusted CA certificates."),
    RELOADED("tls.defaults.cert_file", config.tls.cert_file,
             "PEM file with the agent's certificate. The agent uses one "
             "certificate for all listeners."),
    RELOADED("tls.defaults.key_file", config.tls.key_file,
             "PEM file with the private key of the agent's certificate."),
    RELOADED("tls.defaults.tls_min_version", config.tls.min_version,
             "Minimum TLS version: \"TLSv1_0\" to \"TLSv1_3\", or \"tls10\" to "
             "\"tls13\"."),
    RELOADED("tls.defaults.tls_cipher_suites", config.tls.cipher_suites,
             "Comma-separated list of the allowed cipher suites."),
    RELOADED("tls.defaults.verify_incoming", listeners.verify_incoming,
             "Requires a client certificate signed by a trusted CA on incoming "
             "RPC, HTTPS and gRPC TLS connections."),
    RELOADED(
        "tls.defaults.verify_outgoing", config.tls.verify_outgoing,
        "Uses TLS for connections to servers and verifies their certificates."),
    RELOADED("tls.defaults.verify_server_hostname",
             config.tls.verify_server_hostname,
             "Same as tls.internal_rpc.verify_server_hostname."),
    RELOADED(
        "tls.internal_rpc.ca_file", listeners.rpc_files["ca_file"],
        "Same as tls.defaults.ca_file. If both are set, they must be equal."),
    RELOADED(
        "tls.internal_rpc.ca_path", listeners.rpc_files["ca_path"],
        "Same as tls.defaults.ca_path. If both are set, they must be equal."),
    RELOADED(
        "tls.internal_rpc.cert_file", listeners.rpc_files["cert_file"],
        "Same as tls.defaults.cert_file. If both are set, they must be equal."),
    RELOADED(
        "tls.internal_rpc.key_file", listeners.rpc_files["key_file"],
        "Same as tls.defaults.key_file. If both are set, they must be equal."),
    RELOADED("tls.internal_rpc.verify_incoming", listeners.verify_incoming_rpc,
             "Requires a client certificate on RPC connections from other "
             "agents. Overrides tls.defaults.verify_incoming."),
    RELOADED("tls.internal_rpc.verify_outgoing", config.tls.verify_outgoing,
             "Same as tls.defaults.verify_outgoing."),
    RELOADED("tls.internal_rpc.verify_server_hostname",
             config.tls.verify_server_hostname,
             "Requires servers to have a certificate for "
             "server.DATACENTER.DOMAIN, so that a client agent cannot pose as "
             "a server. Any datacenter name is accepted."),
    RELOADED(
        "tls.https.ca_file", listeners.https_files["ca_file"],
        "Same as tls.defaults.ca_file. If both are set, they must be equal."),
    RELOADED(
        "tls.https.ca_path", listeners.https_files["ca_path"],
        "Same as tls.defaults.ca_path. If both are set, they must be equal."),
    RELOADED(
        "tls.https.cert_file", listeners.https_files["cert_file"],
        "Same as tls.defaults.cert_file. If both are set, they must be equal."),
    RELOADED(
        "tls.https.key_file", listeners.https_files["key_file"],
        "Same as tls.defaults.key_file. If both are set, they must be equal."),
    RELOADED("tls.https.verify_incoming", listeners.verify_incoming_https,
             "Requires a client certificate on HTTPS connections. Overrides "
             "tls.defaults.verify_incoming."),
    RELOADED(
        "tls.grpc.ca_file", listeners.grpc_files["ca_file"],
        "Same as tls.defaults.ca_file. If both are set, they must be equal."),
    RELOADED(
        "tls.grpc.ca_path", listeners.grpc_files["ca_path"],
        "Same as tls.defaults.ca_path. If both are set, they must be equal."),
    RELOADED(
        "tls.grpc.cert_file", listeners.grpc_files["cert_file"],
        "Same as tls.defaults.cert_file. If both are set, they must be equal."),
    RELOADED(
        "tls.grpc.key_file", listeners.grpc_files["key_file"],
        "Same as tls.defaults.key_file. If both are set, they must be equal."),
    RELOADED("tls.grpc.tls_min_version", config.tls.grpc_min_version,
             "Overrides tls.defaults.tls_min_version on ports.grpc_tls."),
    RELOADED("tls.grpc.tls_cipher_suites", config.tls.grpc_cipher_suites,
             "Overrides tls.defaults.tls_cipher_suites on ports.grpc_tls."),
    RELOADED("tls.grpc.verify_incoming", listeners.verify_incoming_grpc,
             "Requires a client certificate on ports.grpc_tls. Overrides "
             "tls.defaults.verify_incoming."),

    FIXED("auto_encrypt.tls", config.tls.auto_encrypt_tls,
          "Makes this client agent request its TLS certificate from the "
          "servers."),
    FIXED("auto_encrypt.allow_tls", config.tls.auto_encrypt_allow_tls,
          "Lets this server issue certificates to client agents, signed by the "
          "service mesh CA."),
    FIXED("auto_encrypt.dns_san", config.tls.auto_encrypt_dns_san,
          "Additional DNS names for the client agent's certificate."),
    FIXED("auto_encrypt.ip_san", config.tls.auto_encrypt_ip_san,
          "Additional IP addresses for the client agent's certificate."),

    FIXED("default_intention_policy", config.default_intention_policy,
          "Policy for connections that match no intention: \"allow\" or "
          "\"deny\". Defaults to acl.default_policy."),
    FIXED("connect.enabled", config.connect.enabled,
          "Enables the service mesh and its CA."),
    FIXED("connect.ca_provider", config.connect.ca_provider,
          "CA provider of the service mesh. Only the built-in provider, "
          "\"consul\", is supported."),
    rows::special("connect.ca_config", "object",
                  "Initial configuration of the service mesh CA, with the keys "
                  "of Consul's built-in provider, such as leaf_cert_ttl.",
                  read_ca_config),

    FIXED("autopilot.cleanup_dead_servers",
          config.autopilot.cleanup_dead_servers,
          "Removes a failed server from the Raft configuration when a new "
          "server replaces it."),
    FIXED("autopilot.last_contact_threshold",
          config.autopilot.last_contact_threshold,
          "Maximum time without contact with the leader before a server is "
          "considered unhealthy."),
    FIXED("autopilot.max_trailing_logs", config.autopilot.max_trailing_logs,
          "Maximum number of Raft log entries by which a server may lag before "
          "it is considered unhealthy."),
    FIXED("autopilot.min_quorum", config.autopilot.min_quorum,
          "Minimum number of voters. Autopilot does not remove a failed server "
          "if fewer would remain."),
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
