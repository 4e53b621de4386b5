#pragma once

// Servers outside the mesh that Envoy's filters call: authorizers, log
// collectors and sources of JSON Web Key Sets.

#include "http/xds/strict_json.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {

struct callout_address {
  std::string host;
  int port = 0;
};

/// Parses "HOST:PORT" or "[IPV6]:PORT". The port is optional if there is a
/// `default_port`.
std::optional<callout_address> parse_callout_address(std::string_view text,
                                                     int default_port = 0);

/// A Cluster with that one endpoint.
protobuf::message callout_cluster(const std::string& name,
                                  const callout_address& address,
                                  unsigned discovery_type,
                                  std::uint64_t connect_ms);

/// A config.core.v3.RetryPolicy.
protobuf::message callout_retries(const strict_json& count,
                                  const strict_json& base_interval,
                                  const strict_json& max_interval);

} // namespace praetor::http::xds
