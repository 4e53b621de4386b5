#pragma once

// The operations of the mesh CA, for the built-in provider and for Vault.
//
// With Vault, the stored root has no private key, and the first of its
// intermediates is the certificate with which Vault signs leaves. The
// roots of Consul 1.8 have none, and Vault's default issuer signs for them.

#include "http/client/external.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

namespace praetor::http::ca {

class vault_pki;

inline constexpr std::string_view vault_provider = "vault";

inline bool uses_vault(const model::mesh_authority& ca) {
  return ca.provider == vault_provider;
}

/// False while there is no root, or while a secondary has no intermediate.
bool has_signing_certificate(const model::mesh_authority& ca);

/// Whether signing is worth trying. Vault may have an issuer that Raft lacks.
inline bool can_sign(const model::mesh_authority& ca) {
  return ca.active() && (uses_vault(ca) || has_signing_certificate(ca));
}

/// Validates a provider's name and configuration. Contacts nothing.
status check_provider(const std::string& provider,
                      const std::string& config_json, bool is_primary,
                      const client::variable_lookup& variable = {});

/// The command that stores `root` and leaves the configuration as it is.
model::authority_set root_update(const model::mesh_authority& ca,
                                 model::mesh_root root);

struct config_update {
  model::mesh_authority_ptr old_ca; // null in a new cluster
  model::authority_set command;     // without a root
  bool is_primary = true;
  bool is_imported = false; // see `vault_pki::prepare_engine`
  std::uint64_t serial = 0; // for a new built-in root
  std::int64_t now = 0;
};

/// Operations that involve Vault block, and must all run on one thread. The
/// others use no member and may run on any thread. Times are Unix seconds.
class providers {
public:
  /// `local_config_json` is the server's own `connect.ca_config`.
  providers(client::external_io io, std::string local_config_json)
      : io_(std::move(io)), local_config_json_(std::move(local_config_json)) {}

  /// Adds a root to the command if the root or its intermediate changes. The
  /// old root cross-signs a new one.
  result<model::authority_set> plan_update(const config_update& update);

  /// Renews the Vault token when that is due. Returns a command if the
  /// intermediate had to be renewed or no longer matches the one in Vault.
  result<std::optional<model::authority_set>>
  maintain_vault(const model::mesh_authority& ca, bool is_primary,
                 bool is_imported);

  result<issued_leaf> sign_leaf(const leaf_request& leaf);
  result<agent_certificate> sign_agent(const agent_certificate_request& agent);

  /// In a secondary datacenter: creates a key and a signing request.
  result<signing_request> request_intermediate(const model::mesh_authority& ca);
  /// In the primary datacenter: answers that request with a chain.
  result<std::string> sign_intermediate(const model::mesh_authority& ca,
                                        const std::string& csr,
                                        std::int64_t now);
  /// In the secondary datacenter: returns the command that stores the chain.
  result<model::authority_set>
  accept_intermediate(const model::mesh_authority& ca, const std::string& chain,
                      const std::string& key, bool is_imported);

private:
  using vault_ptr = std::shared_ptr<vault_pki>;

  result<vault_ptr> connect(const std::string& config_json,
                            const std::string& cluster_id);
  result<vault_ptr> connect(const model::mesh_authority& ca) {
    return connect(ca.config_json, ca.cluster_id);
  }
  result<model::mesh_root> plan_builtin_root(const config_update& update);
  result<model::mesh_root> plan_vault_root(const config_update& update);
  result<model::authority_set> plan_secondary(const config_update& update);
  result<model::mesh_root> cross_signed(const config_update& update,
                                        model::mesh_root root);
  result<issued_leaf> sign_in_vault(const model::mesh_authority& ca,
                                    const std::string& csr,
                                    const subject_names& names);

  client::external_io io_;
  std::string local_config_json_;
  /// The clients of the most recently used configurations, the latest last.
  std::vector<std::pair<std::string, vault_ptr>> vaults_;
  /// When `maintain_vault` last compared which version of the CA with Vault.
  std::int64_t compared_at_ = 0;
  modify_index compared_index_ = 0;
};

} // namespace praetor::http::ca
