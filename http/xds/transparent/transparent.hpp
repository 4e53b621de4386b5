#pragma once

// Transparent proxy mode: iptables redirects a service's connections to its
// sidecar, which selects the upstream by the address that was dialed.

#include "http/xds/plan.hpp"

namespace praetor::http::xds {

// -- mode.cpp -----------------------------------------------------------------

inline constexpr int default_outbound_port = 15001;

/// `TransparentProxy.OutboundListenerPort`, or the default.
int outbound_listener_port(const proxy_settings& proxy);
/// Whether the sidecar is in transparent mode. Reports an unknown mode.
bool is_transparent(plan& to);

/// A listener's field with the filter that restores the dialed address.
protobuf::message original_destination_filter();
/// A listener filter that reads the TLS server name only on this port.
protobuf::message tls_inspector_for_port(int port);
/// The fields that make the public listener accept plain connections to the
/// service's port. They are empty unless mutual TLS is permissive.
protobuf::message permissive_listener_fields(plan& to,
                                             const std::string& local_cluster,
                                             int public_port);

// -- outbound.cpp -------------------------------------------------------------

/// Adds the listener for redirected connections, and the upstreams that
/// intentions allow.
void add_outbound_listener(plan& to);

// -- external.cpp -------------------------------------------------------------

/// One address of a `Destination` in `service-defaults`.
struct external_address {
  std::string cluster; // also the SNI between sidecar and terminating gateway
  std::string address; // a canonical IP address, or a host name in lower case
  int port = 0;
};

/// Empty if the service has no `Destination`. Skips invalid addresses, which a
/// stored entry may have.
std::vector<external_address> external_addresses(
    mesh& view, const std::string& service,
    const std::optional<model::external_destination>& destination);

} // namespace praetor::http::xds
