#pragma once

// RateLimits.InstanceLevel of `service-defaults`: token buckets for the HTTP
// requests that one proxy passes to its service.

#include "protocol/base/protobuf.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/mesh/entries/proxy.hpp"

namespace praetor::http::xds {

/// Both are empty without limits.
struct instance_limits {
  protobuf::message manager; // fields of the HttpConnectionManager
  protobuf::message host;    // of the VirtualHost, before its catch-all route
};

/// `action` is the RouteAction that leads to the service.
result<instance_limits>
read_instance_limits(const std::optional<model::service_rate_limits>& service,
                     const protobuf::message& action);
bool has_instance_limits(
    const std::optional<model::service_rate_limits>& service);

} // namespace praetor::http::xds
