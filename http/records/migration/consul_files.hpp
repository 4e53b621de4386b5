#pragma once

// The JSON files in which a Consul agent persists the services and checks that
// were registered through its API.

#include "protocol/model/local_codec.hpp"

#include <boost/json/value.hpp>

namespace praetor::http {

struct persisted_service {
  model::service_definition definition;
  /// Whether it was registered as the `SidecarService` of another service.
  bool is_sidecar = false;
};

/// The last update of a TTL check.
struct persisted_check_state {
  std::string check_id;
  std::string status;
  std::string output;
  std::uint64_t expires_seconds = 0; // since 1970
};

/// Removes the upstreams that Consul derives from config entries and adds to a
/// transparent proxy in its catalog.
boost::json::value without_central_upstreams(boost::json::value service);

/// Consul rejects a service that has both `Port` and `Ports`.
model::service without_redundant_port(model::service service);

/// Decodes a service in the form of Consul's catalog, which the files also use.
result<model::service_definition>
decode_node_service(const boost::json::value& service);

result<persisted_service> decode_service_file(std::string_view text);
result<model::kept_check> decode_check_file(std::string_view text);
result<persisted_check_state> decode_check_state_file(std::string_view text);

std::string encode_service_file(const persisted_service& service);
std::string encode_check_file(const model::kept_check& check,
                              const std::string& node);
std::string encode_check_state_file(const persisted_check_state& state);

} // namespace praetor::http
