#pragma once

// The agent CA of `praetor cluster`, and the certificates of enrolled hosts.
// Times are in seconds since 1970.

#include "http/pki/issue.hpp"
#include "protocol/model/enrollment/identity.hpp"

namespace praetor::http {

/// A host can miss one rotation fewer than this, and still verify a server.
inline constexpr std::size_t ca_lineage_max = 16;

result<model::agent_ca> make_agent_ca(std::int64_t now);
/// A CA whose key, and thus its pin, follows from a `join_secret_hash`.
result<model::agent_ca> derive_agent_ca(std::string_view secret_hash,
                                        std::int64_t now);
/// Validates an operator's own CA.
result<model::agent_ca> import_agent_ca(const issued_pair& pem,
                                        std::int64_t now);
/// Makes a trusted CA the signing one, and extends the lineage. It does not
/// change the generation.
status activate_agent_ca(model::cluster_trust& trust, std::string_view pin);
/// Lets `root` sign the end of the lineage, unless it is a part of that.
status extend_lineage(model::cluster_trust& trust, const model::agent_ca& root);
bool is_in_lineage(const model::cluster_trust& trust, std::string_view pin);
/// For a restore into new servers: makes their CA the successor of the backup's
/// CAs, which lose their keys. Changes nothing if hosts could not verify that.
status succeed_agent_cas(model::cluster_trust& backup,
                         const model::cluster_trust& running);

/// Signs the request's key, for the role and name in `host`. Returns PEM, for a
/// server with the lineage.
result<std::string> issue_host_certificate(const model::cluster_trust& trust,
                                           const model::host_record& host,
                                           const model::host_request& request,
                                           std::string_view domain,
                                           std::int64_t now);

/// The certificates of all trusted CAs, in PEM.
std::string ca_bundle_of(const model::cluster_trust& trust);
std::string pin_of(X509& certificate);
/// Empty unless the certificate is that of an enrolled host.
std::string host_id_of(X509& certificate);

std::string join_secret_hash(std::string_view secret);
std::string join_token_id(std::string_view secret);
std::string host_id_for(std::string_view credential);
/// Shows the servers that a gossip member is this host. A copy is useless for
/// another node ID or address.
std::string membership_proof(const model::host_record& host,
                             const std::string& id, const std::string& address);

} // namespace praetor::http
