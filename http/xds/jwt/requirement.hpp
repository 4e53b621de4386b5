#pragma once

// JWT requirements of intentions. Envoy's JWT filter rejects no request: it
// only stores the payloads of valid tokens as metadata, which the RBAC rules
// then demand. A missing filter or provider therefore denies.

#include "http/xds/proxy.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {
struct plan;
}

namespace praetor::http::xds::jwt {

/// Reads the field JWT of an intention or a permission.
accepted_jwts read_requirement(const model::jwt_requirement& field);
status check_requirement(const model::jwt_requirement& field);

/// The metadata key of the payload that the provider has verified.
std::string payload_key(const std::string& provider);
/// RBAC permissions that all match if the request has such a token.
std::vector<protobuf::message>
conditions_of(const model::jwt_provider_reference& token);

/// The fields of an HttpConnectionManager that verify tokens for the
/// intentions, if any. Adds the clusters of remote key sets.
protobuf::message add_verification(plan& to,
                                   const std::vector<permission>& intentions);

} // namespace praetor::http::xds::jwt
