#pragma once

#include "http/ca/vault_session.hpp"

namespace praetor::http::ca {

/// The operations on a datacenter's two PKI secrets engines. Certificates and
/// signing requests (CSRs) are PEM. No private key leaves Vault.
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
  /// Mounts the engine if it is missing.
  result<std::string> intermediate();
  /// Generates a key. Returns the same CSR until it is answered, so that failed
  /// attempts do not pile up keys in Vault.
  result<std::string> request_intermediate();
  /// Makes the answer to that CSR the default issuer. Deletes the previous
  /// issuer and its key if its certificate is `replaced`.
  status install_intermediate(const std::string& certificate,
                              const std::string& replaced);

  /// Writes the role for leaf certificates, unless this object has done so.
  status prepare_role();
  result<std::string> sign_leaf(const std::string& csr,
                                const subject_names& names, span ttl);

private:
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
};

} // namespace praetor::http::ca
