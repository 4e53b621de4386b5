#pragma once

// Certificates of client agents, signed by the authority of the service mesh.
// The private key stays with the agent: it sends a signing request (RFC 2986).

#include "http/pki/certificates.hpp"
#include "protocol/base/time.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace praetor::http {

/// Names and addresses that an agent may add, each; Consul has no limit.
inline constexpr std::size_t agent_names_max = 64;

struct signing_request {
  std::string request; // PEM
  std::string key;     // PEM; for nobody else
};

/// Makes a key on the curve P-256, and a request that proves who has it.
result<signing_request> make_signing_request();

/// The key of who made the signing request (PEM), if that key has signed it.
result<private_key_ptr> requested_key(const std::string& pem);

/// Whether the signing request (PEM) has neither a subject nor extensions,
/// which an external CA might copy into the certificate.
bool requests_no_names(const std::string& pem);

struct agent_certificate_request {
  const model::mesh_authority& authority; // with an active root
  std::string datacenter;
  std::string node;
  /// Besides "localhost" and its addresses.
  std::vector<std::string> dns_names;
  std::vector<std::string> addresses;
  std::string request; // PEM
  span ttl{};
  std::int64_t now = 0; // seconds since 1970
};

struct agent_certificate {
  std::string certificate; // PEM, followed by the root's intermediates
  std::int64_t valid_after = 0;
  std::int64_t valid_before = 0;
};

struct subject_names;

/// Validates the requested names and adds those that every agent gets.
result<subject_names> agent_names(const agent_certificate_request& wanted);

result<agent_certificate>
issue_agent_certificate(const agent_certificate_request& wanted);

/// Whether a certificate with this name could pass for that of a server,
/// "server.DATACENTER.DOMAIN"; `domain` may end in a dot.
bool may_name_server(std::string_view name, std::string_view domain);

/// Whether the certificate has the name "server.DATACENTER", for any
/// datacenter, followed by a `suffix` such as ".consul".
bool is_of_server(X509& certificate, std::string_view suffix);

/// Whether the certificate is that of a service of the mesh.
bool is_of_service(X509& certificate);

/// Whether the certificate is that of a client agent, as
/// `issue_agent_certificate` makes them.
bool is_of_client_agent(X509& certificate);

} // namespace praetor::http
