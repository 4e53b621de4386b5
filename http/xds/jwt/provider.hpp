#pragma once

// Translates a `jwt-provider` config entry for Envoy's JWT filter.

#include "protocol/base/protobuf.hpp"
#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::xds::jwt {

struct provider {
  protobuf::message config; // JwtProvider
  std::string cluster_name; // empty unless the key set is remote
  protobuf::message cluster;
  /// The inline key set has no keys. Consul accepts that, but Envoy does not.
  bool lacks_keys = false;
};

/// `entry` is as the API shows it. The error begins with the field's path.
result<provider> read_provider(const std::string& name,
                               const boost::json::value& entry);

} // namespace praetor::http::xds::jwt
