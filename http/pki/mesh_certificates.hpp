#pragma once

// Creates the certificates of the service mesh: roots, and leaf certificates of
// services. Times are in seconds since 1970 and come from the caller.

#include "protocol/base/result.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"

#include <string>
#include <string_view>

namespace praetor::http {

/// A peer's clock may be behind ours by so many seconds: certificates begin
/// earlier.
inline constexpr std::int64_t clock_difference_max = 60;

/// The configuration of the built-in CA provider. The Vault provider shares its
/// lifetimes and key parameters.
struct authority_settings {
  span leaf_ttl = std::chrono::hours(72);
  span intermediate_ttl = std::chrono::hours(8760);
  span rotation_period{};  // unused, but shown to clients
  std::string private_key; // PEM; empty: a new one is made
  std::string root_certificate;
  std::string key_type = "ec";
  int key_bits = 256;
  span root_ttl = std::chrono::hours(87600);
};

/// Reads the configuration that clients have set. Error texts are Consul's.
result<authority_settings>
read_authority_settings(const std::string& config_json);
/// The API's spelling of a key of the CA configuration; empty if it is unknown.
std::string_view authority_config_key(std::string_view key);
/// Completes an agent's `connect.ca_config` by the defaults, with the names as
/// clients see them.
std::string complete_authority_config(const std::string& config_json);

struct root_request {
  authority_settings settings;
  std::string cluster_id;
  std::uint64_t serial = 0;
  std::int64_t now = 0;
  /// The previous root, which vouches for the new one; null: none.
  const model::mesh_root* before = nullptr;
};
result<model::mesh_root> issue_root(const root_request& wanted);

/// Describes a root whose key is held elsewhere. `chain` is the root's
/// certificate, followed by those of its issuers if it is not self-signed.
result<model::mesh_root> describe_external_root(const std::string& chain);

/// Signs the root `certificate` with the key of `request.before`.
result<std::string> cross_sign_root(const root_request& request,
                                    const std::string& certificate);

struct leaf_request {
  const model::mesh_authority& authority; // with an active root
  std::string datacenter;
  std::string service;
  span ttl{};
  std::int64_t now = 0;
  std::vector<std::string> hosts = {}; // names of DNS
  std::string uri = {};                // replaces the service's SPIFFE ID
  std::string csr = {}; // PEM; contributes only its key. Empty: a new key
};

struct issued_leaf {
  std::string serial;      // hexadecimal pairs
  std::string certificate; // PEM, followed by the root's intermediates
  std::string key;
  std::string uri;
  std::int64_t valid_after = 0;
  std::int64_t valid_before = 0;
};
result<issued_leaf> issue_leaf(const leaf_request& wanted);

class certificate_maker;
struct subject_names;

subject_names leaf_names(const leaf_request& request);

/// Reads the serial number and the validity of a chain's first certificate.
result<issued_leaf> describe_leaf(const std::string& chain);

/// Completes the certificate of a member of the mesh, which has its common name
/// already, and signs it by the active root. The id of its key is in the syntax
/// of OpenSSL's configuration: hexadecimal pairs, or "hash".
result<issued_leaf> sign_for_mesh(certificate_maker& made,
                                  const std::string& subject_key_id,
                                  const subject_names& names,
                                  const model::mesh_authority& authority,
                                  span ttl, std::int64_t now);
/// The common name "web.svc.default.0a6cee96.consul" of "web", whose kind is
/// "svc.default". A longer name is cut.
std::string mesh_name(std::string name, std::string_view kind,
                      const std::string& cluster_id);

} // namespace praetor::http
