#pragma once

// The access log settings that listeners and Envoy's bootstrap share.

#include "protocol/model/mesh/entries/proxy.hpp"

namespace praetor::http::xds {

/// The members have the names that readers of Consul's access logs look for.
inline constexpr const char* usual_log_line = R"json({
  "start_time": "%START_TIME%", "duration": "%DURATION%",
  "protocol": "%PROTOCOL%", "method": "%REQ(:METHOD)%",
  "authority": "%REQ(:AUTHORITY)%",
  "path": "%REQ(X-ENVOY-ORIGINAL-PATH?:PATH)%",
  "request_id": "%REQ(X-REQUEST-ID)%", "user_agent": "%REQ(USER-AGENT)%",
  "response_code": "%RESPONSE_CODE%", "response_flags": "%RESPONSE_FLAGS%",
  "response_code_details": "%RESPONSE_CODE_DETAILS%",
  "connection_termination_details": "%CONNECTION_TERMINATION_DETAILS%",
  "bytes_received": "%BYTES_RECEIVED%", "bytes_sent": "%BYTES_SENT%",
  "downstream_remote_address": "%DOWNSTREAM_REMOTE_ADDRESS%",
  "downstream_local_address": "%DOWNSTREAM_LOCAL_ADDRESS%",
  "requested_server_name": "%REQUESTED_SERVER_NAME%",
  "route_name": "%ROUTE_NAME%", "x_forwarded_for": "%REQ(X-FORWARDED-FOR)%",
  "upstream_local_address": "%UPSTREAM_LOCAL_ADDRESS%",
  "upstream_service_time": "%RESP(X-ENVOY-UPSTREAM-SERVICE-TIME)%",
  "upstream_transport_failure_reason": "%UPSTREAM_TRANSPORT_FAILURE_REASON%",
  "downstream_peer": "%DOWNSTREAM_PEER_URI_SAN%",
  "upstream_cluster": "%UPSTREAM_CLUSTER%", "upstream_host": "%UPSTREAM_HOST%"
})json";

/// A registration needs only service:write, so with ACLs it decides neither
/// which file Envoy writes nor what it writes there.
bool overrides_log_file(const model::access_logs_config& merged,
                        const model::access_logs_config& central);

/// config.accesslog.v3.AccessLog as JSON; empty if it is disabled or invalid.
std::string access_log_json(const model::access_logs_config& logs);

} // namespace praetor::http::xds
