#pragma once

// Traffic between cluster peers. A peer's traffic has its own TLS server names,
// and so its own filter chains, which trust only that peer's CA and apply only
// the intentions for that peer. One chain for all clients would not be safe:
// Envoy's RBAC filter matches any name in a certificate, so a peer's CA could
// add a local identity to its own.

#include "http/xds/plan.hpp"

namespace praetor::http::xds {

/// Adds the peer's CA as a secret, and returns the name of the secret.
std::string add_peer_roots(plan& to, const model::mesh_peer& peer);

/// The rules of the filter chain for local clients. It refuses mesh gateways,
/// so that a peer's request never passes as a local one.
client_rules local_clients(plan& to, const std::string& service);

/// The filter chains, as fields of a listener, by which peers reach `service`.
/// `local` describes the chain for local clients. A terminating gateway has one
/// for each subset.
protobuf::message guard_peers(plan& to, const std::string& service,
                              const guarded_service& local,
                              const std::optional<std::string>& subset = {});

/// A mesh gateway's filter chains for exported services, imported services and
/// peering streams, as fields of a listener.
protobuf::message peering_gateway_chains(plan& to);

} // namespace praetor::http::xds
