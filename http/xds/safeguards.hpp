#pragma once

// The settings that protect a proxy's connections besides intentions. The same
// readers validate them when they are written and when a proxy is planned,
// where a stored value that cannot be enforced closes the listeners that it
// concerns.

#include "http/xds/proxy_settings.hpp"
#include "protocol/base/result.hpp"

namespace praetor::http::xds {

/// Envoy rejects a listener that allows larger request headers.
inline constexpr std::uint64_t request_headers_kb_max = 8192;

/// In Envoy's numbering.
enum class tls_version : std::uint8_t { automatic, v1_0, v1_1, v1_2, v1_3 };

struct tls_rules {
  tls_version min = tls_version::automatic;
  tls_version max = tls_version::automatic;
  std::vector<std::string> ciphers; // in OpenSSL's names; empty: the default
  std::vector<std::string> curves;
  friend bool operator==(const tls_rules&, const tls_rules&) = default;
};

/// What happens to an inbound HTTP request before intentions decide about it.
struct request_rules {
  bool normalizes_path = true;
  std::optional<bool> merges_slashes; // unset without RequestNormalization
  unsigned escaped_slashes = 0;       // Envoy's PathWithEscapedSlashesAction
  unsigned underscores = 0;           // Envoy's HeadersWithUnderscoresAction
  bool removes_client_certificate = false; // x-forwarded-client-cert
};

struct safeguards {
  tls_rules incoming;
  tls_rules outgoing;
  request_rules requests;
  /// Why all clients must be denied, and why no upstream may be served; empty
  /// if every setting can be enforced.
  std::string inbound_fault;
  std::string outbound_fault;
};

/// Here and below, the error begins with the name of the field.
result<tls_rules> read_tls_rules(const model::mesh_directional_tls& tls);
result<tls_rules> read_tls_rules(const model::gateway_tls& tls);
result<request_rules> read_request_rules(const model::mesh_config& entry);

/// Fails if an extension is invalid or unsupported, and traffic must not bypass
/// it: it is required, or an external authorizer. With `outbound_only`, only
/// extensions of outbound listeners count.
status check_extensions(const std::vector<model::envoy_extension>& listed,
                        bool outbound_only = false);
/// For a proxy that runs no extensions: sets the faults for valid ones too.
void forbid_extensions(safeguards& all,
                       const std::vector<model::envoy_extension>& listed);
/// Fails if the user's public listener, which may have filters that restrict
/// access, cannot be sent to Envoy.
status check_public_listener(const settings& config);
/// Fails if an element of a terminating gateway's Services asks for TLS and
/// would get none.
status check_linked_service(const model::linked_service& link);

/// An upstream's LocalBindSocketMode; 0 if it has none.
result<unsigned> read_socket_mode(const std::string& text);

safeguards read_safeguards(const model::mesh_config& entry,
                           const proxy_settings& proxy);

} // namespace praetor::http::xds
