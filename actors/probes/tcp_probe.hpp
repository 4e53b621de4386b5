#pragma once

// TCP checks: connect, and where the check asks for it complete a TLS handshake
// or an HTTP/2 ping.

#include "actors/net/tls_client.hpp"
#include "actors/probes/probe.hpp"

#include <optional>

namespace praetor::io {

struct tcp_probe_options {
  std::string address; // "host:port"; the host a number or a name
  span timeout = health::network_timeout_default;
  std::optional<tls_options> tls;
  bool pings = false; // by HTTP/2
};

/// What the TCP probes of one loop share, and outlives them.
struct tcp_probe_means {
  probe_rules_ptr rules;            // none: all is allowed
  std::shared_ptr<tls_context> tls; // made when it is first needed
};

/// Connects once and closes the connection. The addresses of a name are tried
/// in turn until one accepts it.
probe start_tcp_probe(uv_loop_t* loop, tcp_probe_options options,
                      probe_callback done,
                      const std::shared_ptr<tcp_probe_means>& means = nullptr);

} // namespace praetor::io
