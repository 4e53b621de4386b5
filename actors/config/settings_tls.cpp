// The settings of TLS, auto_encrypt and auto_config.

#include "actors/config/setting_rows.hpp"

namespace praetor::actors {
namespace {

constexpr setting certificate_table[] = {
    RELOADED("ca_file", tls.defaults.ca_file,
             "Deprecated alias of tls.defaults.ca_file."),
    RELOADED("ca_path", tls.defaults.ca_path,
             "Deprecated alias of tls.defaults.ca_path."),
    RELOADED("cert_file", tls.defaults.cert_file,
             "Deprecated alias of tls.defaults.cert_file."),
    RELOADED("key_file", tls.defaults.key_file,
             "Deprecated alias of tls.defaults.key_file."),
    RELOADED("tls_min_version", tls.defaults.min_version,
             "Deprecated alias of tls.defaults.tls_min_version."),
    RELOADED("tls_cipher_suites", tls.defaults.cipher_suites,
             "Deprecated alias of tls.defaults.tls_cipher_suites."),
    RELOADED("tls_prefer_server_cipher_suites",
             tls.defaults.prefer_server_cipher_suites,
             "Selects the cipher suite by the server's order of preference "
             "instead of the client's."),
    RELOADED("verify_incoming", config.tls.verify_incoming,
             "Deprecated alias of tls.defaults.verify_incoming. It does not "
             "apply to gRPC."),
    RELOADED("verify_incoming_rpc", tls.verify_incoming_rpc,
             "Deprecated alias of tls.internal_rpc.verify_incoming."),
    RELOADED("verify_incoming_https", tls.verify_incoming_https,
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
             "Uses the agent's RPC TLS configuration, including its client "
             "certificate, for health checks."),
    RELOADED("tls.defaults.ca_file", tls.defaults.ca_file,
             "PEM file with the trusted CA certificates."),
    RELOADED("tls.defaults.ca_path", tls.defaults.ca_path,
             "Directory of PEM files with the trusted CA certificates."),
    RELOADED("tls.defaults.cert_file", tls.defaults.cert_file,
             "PEM file with the agent's certificate."),
    RELOADED("tls.defaults.key_file", tls.defaults.key_file,
             "PEM file with the private key of the agent's certificate."),
    RELOADED("tls.defaults.tls_min_version", tls.defaults.min_version,
             "Minimum TLS version: \"TLSv1_0\" to \"TLSv1_3\", or \"tls10\" to "
             "\"tls13\"."),
    RELOADED("tls.defaults.tls_cipher_suites", tls.defaults.cipher_suites,
             "Comma-separated list of the allowed cipher suites."),
    RELOADED("tls.defaults.verify_incoming", tls.defaults.verify_incoming,
             "Requires a client certificate signed by a trusted CA on incoming "
             "RPC, HTTPS and gRPC TLS connections."),
    RELOADED(
        "tls.defaults.verify_outgoing", config.tls.verify_outgoing,
        "Uses TLS for connections to servers and verifies their certificates."),
    RELOADED("tls.defaults.verify_server_hostname",
             config.tls.verify_server_hostname,
             "Default for tls.internal_rpc.verify_server_hostname."),

    RELOADED("tls.internal_rpc.ca_file", tls.rpc.values.ca_file,
             "Overrides tls.defaults.ca_file for RPC between agents."),
    RELOADED("tls.internal_rpc.ca_path", tls.rpc.values.ca_path,
             "Overrides tls.defaults.ca_path for RPC between agents."),
    RELOADED("tls.internal_rpc.cert_file", tls.rpc.values.cert_file,
             "Overrides tls.defaults.cert_file for RPC between agents."),
    RELOADED("tls.internal_rpc.key_file", tls.rpc.values.key_file,
             "Overrides tls.defaults.key_file for RPC between agents."),
    RELOADED("tls.internal_rpc.tls_min_version", tls.rpc.values.min_version,
             "Overrides tls.defaults.tls_min_version for RPC between agents."),
    RELOADED(
        "tls.internal_rpc.tls_cipher_suites", tls.rpc.values.cipher_suites,
        "Overrides tls.defaults.tls_cipher_suites for RPC between agents."),
    RELOADED("tls.internal_rpc.verify_incoming", tls.rpc.verify_incoming,
             "Overrides tls.defaults.verify_incoming for RPC between agents."),
    RELOADED("tls.internal_rpc.verify_outgoing", tls.rpc_verify_outgoing,
             "Overrides tls.defaults.verify_outgoing."),
    RELOADED("tls.internal_rpc.verify_server_hostname",
             tls.rpc_verify_server_hostname,
             "Requires servers to have a certificate for "
             "server.DATACENTER.DOMAIN, so that a client agent cannot pose as "
             "a server. Any datacenter name is accepted."),

    RELOADED("tls.https.ca_file", tls.https.values.ca_file,
             "Overrides tls.defaults.ca_file for the HTTPS API."),
    RELOADED("tls.https.ca_path", tls.https.values.ca_path,
             "Overrides tls.defaults.ca_path for the HTTPS API."),
    RELOADED("tls.https.cert_file", tls.https.values.cert_file,
             "Overrides tls.defaults.cert_file for the HTTPS API."),
    RELOADED("tls.https.key_file", tls.https.values.key_file,
             "Overrides tls.defaults.key_file for the HTTPS API."),
    RELOADED("tls.https.tls_min_version", tls.https.values.min_version,
             "Overrides tls.defaults.tls_min_version for the HTTPS API."),
    RELOADED("tls.https.tls_cipher_suites", tls.https.values.cipher_suites,
             "Overrides tls.defaults.tls_cipher_suites for the HTTPS API."),
    RELOADED("tls.https.verify_incoming", tls.https.verify_incoming,
             "Overrides tls.defaults.verify_incoming for the HTTPS API."),

    RELOADED("tls.grpc.ca_file", tls.grpc.values.ca_file,
             "Overrides tls.defaults.ca_file for ports.grpc_tls."),
    RELOADED("tls.grpc.ca_path", tls.grpc.values.ca_path,
             "Overrides tls.defaults.ca_path for ports.grpc_tls."),
    RELOADED("tls.grpc.cert_file", tls.grpc.values.cert_file,
             "Overrides tls.defaults.cert_file for ports.grpc_tls."),
    RELOADED("tls.grpc.key_file", tls.grpc.values.key_file,
             "Overrides tls.defaults.key_file for ports.grpc_tls."),
    RELOADED("tls.grpc.tls_min_version", tls.grpc.values.min_version,
             "Overrides tls.defaults.tls_min_version for ports.grpc_tls."),
    RELOADED("tls.grpc.tls_cipher_suites", tls.grpc.values.cipher_suites,
             "Overrides tls.defaults.tls_cipher_suites for ports.grpc_tls."),
    RELOADED("tls.grpc.verify_incoming", tls.grpc.verify_incoming,
             "Overrides tls.defaults.verify_incoming for ports.grpc_tls."),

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

    FIXED("enrollment.enabled", config.tls.enrollment.enabled,
          "Refuses to start unless `praetor cluster init` or `join` has "
          "enrolled the data directory."),
    FIXED("enrollment.https", config.tls.enrollment.https,
          "Serves HTTPS on port 8501 of client_addr and bind_addr, unless "
          "other settings name a port or addresses. Joining hosts inherit it."),
    FIXED("enrollment.grpc", config.tls.enrollment.grpc,
          "Serves gRPC for Envoy on port 8502 of client_addr, unless "
          "ports.grpc is set. Joining hosts inherit it."),
    FIXED("enrollment.metrics", config.tls.enrollment.metrics,
          "Enables Prometheus metrics, and implies enrollment.https. Joining "
          "hosts inherit it."),
    FIXED("enrollment.dns_sans", config.tls.enrollment.dns_sans,
          "Additional DNS names for an enrolled host's certificate."),
    FIXED("enrollment.ip_sans", config.tls.enrollment.ip_sans,
          "Additional IP addresses for an enrolled host's certificate."),
    FIXED("auto_config.enabled", config.tls.auto_config.enabled,
          "Makes this client agent request its certificate, gossip key, agent "
          "token and security settings from the servers."),
    SECRET("auto_config.intro_token", config.tls.auto_config.intro_token,
           "JWT that authorizes the request. CONSUL_INTRO_TOKEN overrides it."),
    FIXED("auto_config.intro_token_file",
          config.tls.auto_config.intro_token_file,
          "File that contains the intro token."),
    SECRET("auto_config.server_addresses",
           config.tls.auto_config.server_addresses,
           "RPC addresses of the servers, or cloud auto-join entries. The port "
           "defaults to ports.server."),
    FIXED("auto_config.dns_sans", config.tls.auto_config.dns_sans,
          "Additional DNS names for the client agent's certificate."),
    FIXED("auto_config.ip_sans", config.tls.auto_config.ip_sans,
          "Additional IP addresses for the client agent's certificate."),
    FIXED("auto_config.authorization.enabled",
          config.tls.auto_config.authorization.enabled,
          "Lets this server configure client agents that present a valid intro "
          "token."),
    FIXED("auto_config.authorization.static.claim_assertions",
          config.tls.auto_config.authorization.claim_assertions,
          "Filter expressions that the mapped claims must all satisfy. ${node} "
          "is the name of the client agent."),
    FIXED("auto_config.authorization.static.claim_mappings",
          config.tls.auto_config.authorization.claim_mappings,
          "Maps claims to the names that assertions use as value.NAME."),
    FIXED("auto_config.authorization.static.list_claim_mappings",
          config.tls.auto_config.authorization.list_claim_mappings,
          "Maps list claims to the names that assertions use as list.NAME."),
    FIXED("auto_config.authorization.static.jwt_validation_pub_keys",
          config.tls.auto_config.authorization.jwt_validation_pub_keys,
          "PEM public keys that may sign intro tokens."),
    FIXED("auto_config.authorization.static.jwt_supported_algs",
          config.tls.auto_config.authorization.jwt_supported_algs,
          "Allowed signature algorithms."),
    FIXED("auto_config.authorization.static.jwks_url",
          config.tls.auto_config.authorization.jwks_url,
          "URL of the JSON Web Key Set that signs intro tokens."),
    FIXED("auto_config.authorization.static.jwks_ca_cert",
          config.tls.auto_config.authorization.jwks_ca_cert,
          "PEM CA certificate for jwks_url."),
    FIXED("auto_config.authorization.static.oidc_discovery_url",
          config.tls.auto_config.authorization.oidc_discovery_url,
          "URL of the OIDC provider that issues intro tokens."),
    FIXED("auto_config.authorization.static.oidc_discovery_ca_cert",
          config.tls.auto_config.authorization.oidc_discovery_ca_cert,
          "PEM CA certificate for oidc_discovery_url."),
    FIXED("auto_config.authorization.static.bound_issuer",
          config.tls.auto_config.authorization.bound_issuer,
          "Required value of the iss claim."),
    FIXED("auto_config.authorization.static.bound_audiences",
          config.tls.auto_config.authorization.bound_audiences,
          "Accepted values of the aud claim."),
    FIXED("auto_config.authorization.static.expiration_leeway",
          config.tls.auto_config.authorization.expiration_leeway,
          "Lifetime of a token without an exp claim. 0s means 150s."),
    FIXED("auto_config.authorization.static.not_before_leeway",
          config.tls.auto_config.authorization.not_before_leeway,
          "Time before its expiration from which a token without nbf and iat "
          "claims is valid. 0s means 150s."),
    FIXED("auto_config.authorization.static.clock_skew_leeway",
          config.tls.auto_config.authorization.clock_skew_leeway,
          "Tolerance for all time claims. 0s means 60s."),
    IDLE("auto_config.authorization.static.allow_reuse", true,
         "as in Consul, an intro token can be reused until it expires"),
};

} // namespace

std::span<const setting> certificate_settings() {
  return certificate_table;
}

} // namespace praetor::actors
