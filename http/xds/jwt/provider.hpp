#pragma once

// Translates a `jwt-provider` config entry for Envoy's JWT filter.

#include "protocol/base/protobuf.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/mesh/entries/jwt_provider.hpp"

namespace praetor::http::xds::jwt {

struct provider {
  protobuf::message config; // JwtProvider
  std::string cluster_name; // empty unless the key set is remote
  protobuf::message cluster;
  /// The inline key set has no keys. Consul accepts that, but Envoy does not.
  bool lacks_keys = false;
};

/// Consul accepts a STATIC cluster with a host name, but Envoy does not.
bool has_static_host_name(const model::remote_jwks& remote);

/// The error begins with the field's path.
result<provider> read_provider(const std::string& name,
                               const model::jwt_provider& entry);

} // namespace praetor::http::xds::jwt
