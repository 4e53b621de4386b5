// Any bytes as the request of each public gRPC method, and as a CSR in DER.

#include "http/grpc/calls.hpp"
#include "http/json/base64.hpp"
#include "http/json/read.hpp"
#include "http/pki/leaf_csr.hpp"
#include "protocol/base/assert.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  namespace http = praetor::http;
  const std::string bytes(data, data + size);
  for (const std::string method :
       {"acl.ACLService/Login", "acl.ACLService/Logout",
        "connectca.ConnectCAService/Sign",
        "connectca.ConnectCAService/WatchRoots",
        "dataplane.DataplaneService/GetEnvoyBootstrapParams",
        "dataplane.DataplaneService/GetSupportedDataplaneFeatures",
        "dns.DNSService/Query",
        "serverdiscovery.ServerDiscoveryService/WatchServers"}) {
    auto translated = http::grpc::translate_call("/hashicorp.consul." + method,
                                                 {}, bytes, true);
    const auto* call = std::get_if<http::grpc::translated_call>(&translated);
    if (!call)
      continue;
    // No field can escape from its place in the HTTP request.
    PRAETOR_ASSERT(call->target.find_first_of(" #\r\n") == std::string::npos);
    PRAETOR_ASSERT(call->token.find_first_of("\r\n") == std::string::npos);
    if (call->what == http::grpc::rpc::login)
      PRAETOR_ASSERT(http::parse_json(call->body));
    if (call->what == http::grpc::rpc::sign)
      static_cast<void>(http::read_leaf_csr(call->body));
  }
  static_cast<void>(http::read_leaf_csr(
      "-----BEGIN CERTIFICATE REQUEST-----\n" + http::encode_base64(bytes) +
      "\n-----END CERTIFICATE REQUEST-----\n"));
  return 0;
}
