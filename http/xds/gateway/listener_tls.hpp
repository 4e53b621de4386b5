#pragma once

// The TLS settings with which ingress and API gateways serve external clients.
// The same readers validate entries and plan listeners. Errors begin with the
// name of the field.

#include "http/xds/safeguards.hpp"

namespace praetor::http::xds {

/// A certificate that Envoy fetches by SDS.
struct secret_source {
  std::string name;
  std::string cluster = {}; // of an external SDS server; empty: the agent
  bool operator==(const secret_source&) const = default;
};

struct listener_tls {
  bool is_enabled = false;
  tls_rules rules;
  secret_source sds; // without a name if the listener has no SDS certificate
  bool operator==(const listener_tls&) const = default;
};

/// Also checks the SDS settings of the listener's services.
result<listener_tls>
read_ingress_listener(const model::ingress_gateway& gateway,
                      const model::ingress_listener& listener);
/// Also fails if the listener requires a JWT, or if it shares its port with a
/// listener that has other settings.
result<listener_tls> read_api_listener(const model::api_gateway& gateway,
                                       const model::api_listener& listener);

/// The certificate in a service's TLS.SDS; without a name if it has none. The
/// cluster defaults to the listener's.
result<secret_source>
read_service_sds(const std::optional<model::gateway_service_tls>& tls,
                 const listener_tls& listener);

/// Whether Envoy accepts the characters in a domain or a server name.
bool is_printable_host(std::string_view host);

/// Fails if the field JWT of a listener policy or a filter names a provider.
status check_no_gateway_jwt(const std::optional<model::jwt_requirement>& jwt);

} // namespace praetor::http::xds
