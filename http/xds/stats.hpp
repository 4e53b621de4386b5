#pragma once

// The parts of listeners that give Envoy's metrics the names that they have
// with Consul. The bootstrap turns segments of these names into labels.

#include "http/xds/settings.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {

/// The stat_prefix of a filter that leads to the service.
std::string upstream_stat_prefix(const std::string& service,
                                 const std::string& datacenter);

/// The fields of an HttpConnectionManager that count gRPC calls by method and
/// accept them over HTTP/1.1. Empty for other protocols.
protobuf::message grpc_filters(std::string_view protocol);

/// The socket at which a sidecar takes its own metrics for the service
/// consul-telemetry-collector; empty if its configuration asks for none.
std::string telemetry_socket(const settings& proxy, const std::string& id);

} // namespace praetor::http::xds
