// The ACL and TLS settings in `DebugConfig`.

#include "actors/agent/diagnostics/debug_config.hpp"
#include "http/cloud/discover.hpp"

namespace praetor::actors {
namespace {

std::vector<std::string> shown_cipher_suites(const tls_protocol_settings& tls) {
  if (tls.cipher_suites.empty())
    return {};
  return {tls.cipher_suites};
}

// Current Consul has moved most of these into objects. Clients read both forms.
void add_flat_access_fields(http::debug::settings& fields,
                            const agent_config& config) {
  for (const auto* name :
       {"ACLAgentMasterToken", "ACLAgentToken", "ACLMasterToken",
        "ACLReplicationToken", "ACLToken", "EncryptKey", "KeyFile"})
    fields.hide(name);
  const auto& acl = config.acl;
  const auto& tls = config.tls;
  fields.set("ACLDatacenter", config.primary_datacenter)
      .set("ACLDefaultPolicy", acl.default_policy)
      .set("ACLDisabledTTL", span{}) // unsupported
      .set("ACLDownPolicy", acl.down_policy)
      .set("ACLEnableKeyListPolicy", acl.enable_key_list_policy)
      .set("ACLEnableTokenPersistence", acl.enable_token_persistence)
      .set("ACLPolicyTTL", acl.policy_ttl)
      .set("ACLRoleTTL", acl.role_ttl)
      .set("ACLTokenReplication", acl.enable_token_replication)
      .set("ACLTokenTTL", acl.token_ttl)
      .set("ACLsEnabled", acl.enabled)
      .set("AutoEncryptAllowTLS", tls.auto_encrypt_allow_tls)
      .set("AutoEncryptDNSSAN", tls.auto_encrypt_dns_san)
      .set("AutoEncryptIPSAN", tls.auto_encrypt_ip_san)
      .set("AutoEncryptTLS", tls.auto_encrypt_tls)
      .set("CAFile", tls.rpc.ca_file)
      .set("CAPath", tls.rpc.ca_path)
      .set("CertFile", tls.rpc.cert_file)
      .set("DisableKeyringFile", config.encryption.disable_keyring_file)
      .set("EnableAgentTLSForChecks", tls.use_for_checks)
      .set("EncryptVerifyIncoming", config.encryption.verify_incoming)
      .set("EncryptVerifyOutgoing", config.encryption.verify_outgoing)
      .set("ServerName", tls.server_name)
      .set("TLSCipherSuites", shown_cipher_suites(tls.rpc))
      .set("TLSMinVersion", tls.rpc.min_version)
      .set("TLSPreferServerCipherSuites", tls.rpc.prefer_server_cipher_suites)
      .set("VerifyIncoming", tls.verify_incoming)
      .set("VerifyIncomingHTTPS", tls.https.verify_incoming)
      .set("VerifyIncomingRPC", tls.rpc.verify_incoming)
      .set("VerifyOutgoing", tls.verify_outgoing)
      .set("VerifyServerHostname", tls.verify_server_hostname);
}

void add_acl_objects(http::debug::settings& fields,
                     const agent_config& config) {
  const auto& acl = config.acl;
  http::debug::settings resolver;
  resolver.set("ACLDefaultPolicy", acl.default_policy)
      .set("ACLDownPolicy", acl.down_policy)
      .set("ACLPolicyTTL", acl.policy_ttl)
      .set("ACLRoleTTL", acl.role_ttl)
      .set("ACLTokenTTL", acl.token_ttl)
      .set("ACLsEnabled", acl.enabled)
      .set("Datacenter", config.datacenter)
      .set("NodeName", config.node_name);
  http::debug::settings tokens;
  for (const auto* name : {"ACLAgentRecoveryToken", "ACLAgentToken",
                           "ACLConfigFileRegistrationToken", "ACLDNSToken",
                           "ACLDefaultToken", "ACLReplicationToken"})
    tokens.hide(name);
  tokens.set("DataDir", config.data_dir)
      .set("EnablePersistence", acl.enable_token_persistence);
  fields.hide("ACLInitialManagementToken")
      .set("ACLResolverSettings", resolver)
      .set("ACLTokens", tokens);
}

http::debug::settings describe_tls_settings(const agent_config& config) {
  const auto& tls = config.tls;
  auto protocol = [&](const tls_protocol_settings& values) {
    const bool is_rpc = &values == &tls.rpc;
    http::debug::settings block;
    block.set("CAFile", values.ca_file)
        .set("CAPath", values.ca_path)
        .set("CertFile", values.cert_file)
        .set("CipherSuites", shown_cipher_suites(values))
        .hide("KeyFile")
        .set("TLSMinVersion", "TLSv1_" + values.min_version.substr(4))
        .set("UseAutoCert",
             values.cert_file.empty() && tls.requests_certificate())
        .set("VerifyIncoming", values.verify_incoming)
        .set("VerifyOutgoing", is_rpc && tls.verify_outgoing)
        .set("VerifyServerHostname", is_rpc && tls.verify_server_hostname);
    return block;
  };
  return http::debug::settings()
      .set("AutoTLS", tls.requests_certificate())
      .set("Domain", config.domain)
      .set("EnableAgentTLSForChecks", tls.use_for_checks)
      .set("GRPC", protocol(tls.grpc))
      .set("HTTPS", protocol(tls.https))
      .set("InternalRPC", protocol(tls.rpc))
      .set("NodeName", config.node_name)
      .set("ServerMode", config.server)
      .set("ServerName", tls.server_name);
}

http::debug::settings describe_auto_config(const auto_config_settings& config) {
  return http::debug::settings()
      .set("Authorizer",
           http::debug::settings().set("Enabled", config.authorization.enabled))
      .set("DNSSANs", config.dns_sans)
      .set("Enabled", config.enabled)
      .set("IPSANs", config.ip_sans)
      .hide("IntroToken")
      .set("IntroTokenFile", config.intro_token_file)
      .set("ServerAddresses",
           http::cloud::without_credentials(config.server_addresses));
}

} // namespace

void add_access_settings(http::debug::settings& fields,
                         const agent_config& config) {
  add_flat_access_fields(fields, config);
  add_acl_objects(fields, config);
  http::debug::settings encryption;
  encryption.set("EncryptVerifyIncoming", config.encryption.verify_incoming)
      .set("EncryptVerifyOutgoing", config.encryption.verify_outgoing);
  fields.set("AutoConfig", describe_auto_config(config.tls.auto_config))
      .set("StaticRuntimeConfig", encryption)
      .set("TLS", describe_tls_settings(config));
}

} // namespace praetor::actors
