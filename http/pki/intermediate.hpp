#pragma once

// The intermediate certificates of secondary datacenters. The primary issues
// them by the mesh's root; the private key never leaves the secondary, which
// signs by it for its own services and agents.

#include "http/pki/certificates.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"

#include <string>

namespace praetor::http {

/// The error of a secondary datacenter that has none yet.
inline constexpr const char* no_intermediate_text =
    "the primary datacenter has not signed this datacenter's intermediate "
    "certificate yet; see the log of this datacenter's leader for the cause";

/// Answers a signing request (PEM). Returns the intermediate certificate and
/// behind it those that vouch for the root, all in PEM. Times are in seconds
/// since 1970.
result<std::string>
issue_intermediate(const model::mesh_authority& authority, // with a root's key
                   const std::string& request, span ttl, std::int64_t now);

/// The root as a secondary datacenter keeps it: with the certificates that the
/// primary returned, and the key that the first of them is for. Fails if they
/// do not belong together. `key` is empty if Vault holds it.
result<model::mesh_root> with_intermediate(model::mesh_root root,
                                           const std::string& certificates,
                                           const std::string& key);

/// The certificate and the key by which the root's certificates are signed: its
/// own, or those of an intermediate. They are valid until the next call on this
/// thread.
const result<key_pair>& signer_of(const model::mesh_root& root);

/// Whether the intermediate certificate is past half of its time, or absent.
/// Never of a root with its own key.
bool needs_intermediate(const model::mesh_root& root, std::int64_t now);

/// Whether the first certificate of `issuer` signed the first of `subject`.
bool is_signed_by(const std::string& subject, const std::string& issuer);

/// Whether the certificate is malformed or has used up half of its lifetime.
bool is_past_half_life(const std::string& certificate, std::int64_t now);

/// The unexpired copies of the root that a previous root has signed, as PEM.
std::string cross_signed_copies(const model::mesh_root& root, std::int64_t now);

} // namespace praetor::http
