#pragma once

// HTTP checks by libcurl, on a libuv loop: 2xx is passing, 429 is warning, all
// else critical. And gRPC checks, which ask a server for its own word, and
// Docker checks, which have the engine run something in a container. Each
// check has a connection of its own.

#include "actors/net/probe_rules.hpp"
#include "actors/probes/probe.hpp"
#include "protocol/health/expectations.hpp"
#include "protocol/health/wording.hpp"

#include <vector>

namespace praetor::io {

struct http_probe_options {
  std::string url;
  std::string method; // empty: GET
  health::header_map headers;
  std::string body;
  tls_options tls;
  bool follows_redirects = true;
  span timeout = health::network_timeout_default;
  int output_max_size = health::output_max_size_default;
  /// PEM of the only authority that is trusted; empty: those of the rules.
  std::string authority = {};
  /// For those who read the answer themselves: the result has its code as
  /// status, and its body. Without a whole answer it is critical.
  bool is_call = false;
  /// Gets the delay of a Retry-After header, before the result. May be empty.
  std::function<void(span)> on_retry_after = {};
  /// Whether HTTPS_PROXY, HTTP_PROXY and NO_PROXY apply.
  bool uses_proxy = false;
  health::http_expectations expected = {};
  /// Whether requests with the same `authority` share their connections.
  bool reuses_connections = false;
};

struct grpc_probe_options {
  std::string target; // "host:port" or "host:port/service"
  bool use_tls = false;
  tls_options tls;
  span timeout = health::network_timeout_default;
};

struct docker_probe_options {
  std::string container; // its name or id
  std::vector<std::string> args;
  span timeout = health::script_timeout_default;
  int output_max_size = health::output_max_size_default;
};

struct docker_get_options {
  std::string path;
  /// If set, a response with status 200 has no time limit. This gets an empty
  /// string when it begins, then each line that is not empty. It must neither
  /// start nor cancel a probe.
  std::function<void(const std::string&)> on_line = {};
};

/// What the HTTP probes of one loop share. Destroying it ends its probes
/// without results.
class http_prober {
public:
  explicit http_prober(uv_loop_t* loop,
                       probe_rules_ptr rules = std::make_shared<probe_rules>());
  http_prober(const http_prober&) = delete;
  http_prober& operator=(const http_prober&) = delete;
  ~http_prober();

  /// Sends one request. Redirects are followed on the same host and port, or
  /// from its http to its https; elsewhere only where the rules allow it: a
  /// check must not be a way to reach other machines. A call is never
  /// redirected from https to http.
  probe start(http_probe_options options, probe_callback done);

  /// Asks by the protocol grpc.health.v1.
  probe start_grpc(grpc_probe_options options, probe_callback done);

  /// Runs a program in a container, by the engine that the environment's
  /// DOCKER_HOST names. What it prints and its exit code count as those of a
  /// script do. The engine has no way to end it: it may outlive its probe.
  probe start_docker(docker_probe_options options, probe_callback done);

  /// Sends a GET request to that engine. The result is as for `is_call`.
  probe get_from_docker(docker_get_options options, probe_callback done);

  /// Applies to the probes that start from now on.
  void set_rules(probe_rules_ptr rules);

  class driver;

private:
  std::shared_ptr<driver> driver_;
};

} // namespace praetor::io
