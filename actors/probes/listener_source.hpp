#pragma once

// The listening TCP sockets of this host. Simulations have their own source.

#include "protocol/base/result.hpp"
#include "protocol/health/listeners.hpp"

#include <memory>

namespace praetor::io {

struct listener_list {
  health::tcp_addresses listeners;
  span cost{}; // CPU time
};

class listener_source {
public:
  listener_source() = default;
  listener_source(const listener_source&) = delete;
  listener_source& operator=(const listener_source&) = delete;
  virtual ~listener_source() = default;

  /// The address of this host that a connection to the target reaches, if any.
  virtual std::optional<ip_address>
  local_address(const health::tcp_address& target) = 0;
  virtual result<listener_list> list() = 0;
};

/// Uses sock_diag(7), which needs no privileges and shows the sockets of all
/// users in the network namespace. It opens nothing before the first call.
std::shared_ptr<listener_source> make_kernel_listeners();

} // namespace praetor::io
