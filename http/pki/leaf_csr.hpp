#pragma once

// The certificate signing requests of workloads that create their own keys.

#include "protocol/base/result.hpp"

#include <string>

namespace praetor::http {

struct leaf_csr {
  std::string pem;     // encoded again, so that Vault sees the same request
  std::string uri;     // the SPIFFE ID, without percent-encoding
  std::string service; // or `model::mesh_gateway_leaf`
};

/// Accepts only one subject alternative name, the SPIFFE ID of a service or a
/// mesh gateway: other names would let a service pass for a server. This checks
/// neither the signature nor the trust domain and the datacenter.
result<leaf_csr> read_leaf_csr(const std::string& pem);

} // namespace praetor::http
