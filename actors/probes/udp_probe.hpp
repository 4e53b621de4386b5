#pragma once

// UDP checks: fail if the target refuses a datagram.

#include "actors/net/probe_rules.hpp"
#include "actors/probes/probe.hpp"

namespace praetor::io {

struct udp_probe_options {
  std::string address; // "host:port"; the host a number or a name
  span timeout = health::network_timeout_default;
  probe_rules_ptr rules; // none: all is allowed
};

/// Sends one empty datagram. The check passes on any answer and on silence; it
/// fails if the host reports that nothing listens on the port.
probe start_udp_probe(uv_loop_t* loop, udp_probe_options options,
                      probe_callback done);

} // namespace praetor::io
