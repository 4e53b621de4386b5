#pragma once

// Responses of /v1/operator/servers and /v1/operator/watchers, which one server
// collects from all servers.

#include "http/rendered.hpp"
#include "protocol/base/time.hpp"

namespace praetor::http {

/// One server's response to a request that was sent to all servers.
struct server_report {
  std::string address;
  std::uint64_t requested_unix_ms = 0;
  std::uint64_t responded_unix_ms = 0;
  int status = 0;   // HTTP status; 0 if the server did not respond
  std::string body; // JSON if the status is 200, otherwise an error message
};

/// How a server's response appears in the `Report` field.
enum class report_shape : std::uint8_t {
  whole_body,
  single_element, // the body is an array of one element, which is unwrapped
};

rendered_ptr render_server_reports(const std::vector<server_report>& reports,
                                   report_shape shape, bool pretty);

/// GET /v1/operator/servers?local-only: a server's clock and metrics.
rendered_ptr render_server_metrics(const std::string& node_name,
                                   std::uint64_t unix_ms, span uptime,
                                   const std::string& metrics_json,
                                   bool pretty);

/// The blocking queries of one client on one path.
struct watcher_status {
  std::string node; // the agent that received the queries
  std::string address;
  std::string client_name;
  std::string path;
  std::uint64_t blocked_queries = 0;
  span idle_for{};        // since the last query ended; 0 while one blocks
  modify_index index = 0; // the index that the client has seen
  bool is_up_to_date = false;
};

/// GET /v1/operator/watchers?local-only.
rendered_ptr render_watchers(const std::vector<watcher_status>& watchers,
                             bool pretty);

} // namespace praetor::http
