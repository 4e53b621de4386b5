#pragma once

#include "http/ca/vault_session.hpp"

namespace praetor::http::ca {

/// The operations on a datacenter's two PKI secrets engines. Certificates and
/// signing requests (CSRs) are PEM. No private key leaves Vault.
///
/// An intermediate engine is *shared* if another cluster may depend on it. This
/// class only adds to a shared engine: it leaves the default issuer, the other
/// issuers, Consul's role and the mount's settings as they are.
class vault_pki {
public:
  vault_pki(vault_session session, std::string cluster_id)
      : session_(std::move(session)), cluster_id_(std::move(cluster_id)) {}

  vault_session& session() { return session_; }
  const vault_settings& settings() const { return session_.settings(); }

  /// Returns the root's chain. With `may_create`, mounts the engine and
  /// generates the root if they are missing.
  result<std::string> root_chain(bool may_create);
  result<std::string> sign_intermediate(const std::string& csr);
  result<std::string> cross_sign(const std::string& new_root);

  /// Returns the certificate that signs leaves; empty if there is none yet.
  /// That is `stored` if it was added to a shared engine, and otherwise the
  /// default issuer. Mounts the engine if it is missing.
  result<std::string> intermediate(const std::string& stored);
  /// Determines whether the engine is shared, and prepares it for signing.
  /// `is_imported` means that the cluster's state may stem from another one.
  status prepare_engine(bool is_imported);
  /// Depends on what `prepare_engine` has last determined.
  bool is_renewal_due(const std::string& certificate, std::int64_t now) const;
  /// Generates a key. Returns the same CSR until it is answered, so that failed
  /// attempts do not pile up keys in Vault.
  result<std::string> request_intermediate();
  /// Imports the answer to that CSR, after `prepare_engine`. Unless the engine
  /// is shared, makes it the default issuer, and deletes the previous issuer
  /// and its key if its certificate is `replaced`.
  status install_intermediate(const std::string& certificate,
                              const std::string& replaced);

  /// Returns the leaf and its issuer, which must be signed by `root`.
  result<std::string> sign_leaf(const std::string& csr,
                                const subject_names& names,
                                const model::mesh_root& root, std::int64_t now);

private:
  struct leaf_issuer {
    std::string stored; // the intermediate in Raft, for which it was looked up
    std::string certificate;
    std::string path; // below the mount; empty for the default issuer
  };

  /// Writes the role for leaf certificates, unless this object has done so.
  status prepare_role();
  result<bool> has_added_issuer(const std::string& certificate);
  result<leaf_issuer> find_leaf_issuer(const model::mesh_root& root);
  status add_issuer(const std::string& id, const std::string& certificate,
                    const std::string& default_id);
  result<boost::json::value> call(const char* method, const vault_mount& mount,
                                  const std::string& path,
                                  const boost::json::object& body = {});
  result<std::string> issue(const vault_mount& mount, const std::string& path,
                            const boost::json::object& body);
  result<std::string> read_or_mount(const vault_mount& mount, span ttl);
  boost::json::object ca_subject() const;
  boost::json::object ca_key_request() const;

  vault_session session_;
  std::string cluster_id_;
  std::string pending_csr_;
  std::string pending_key_id_;
  bool has_role_ = false;
  bool is_shared_ = false;
  std::optional<leaf_issuer> issuer_; // of the last leaf, unless that failed
};

} // namespace praetor::http::ca
