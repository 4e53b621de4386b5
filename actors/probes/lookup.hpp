#pragma once

// The half of a probe that comes before the socket: from "host:port" to the
// addresses of the host.

#include "actors/net/dns_resolver.hpp"
#include "actors/probes/probe.hpp"
#include "protocol/health/wording.hpp"

namespace praetor::io {

class lookup_run : public probe_run {
protected:
  lookup_run(uv_loop_t* loop, std::string address, span timeout,
             probe_callback done)
      : probe_run(loop, timeout, std::move(done)),
        address_(std::move(address)) {}

  /// Fills `target()`; false when the address is malformed, and the run has
  /// failed.
  bool split_address();
  /// Looks `target()` up. `on_addresses` is called unless the run has failed by
  /// then. The port may be the name of a service of `protocol`, "tcp" or "udp".
  void look_up(const char* protocol);
  /// At least one address.
  virtual void on_addresses(socket_addresses found) = 0;

  bool is_looking_up() const { return is_looking_up_; }
  void stop_lookup() { lookup_.cancel(); }
  void fail_lookup(const std::string& why) {
    fail(health::lookup_error(target_.host, why));
  }

  /// As it was given.
  const std::string& address() const { return address_; }
  health::host_port& target() { return target_; }
  const health::host_port& target() const { return target_; }

private:
  std::string address_;
  health::host_port target_;
  name_lookup lookup_;
  bool is_looking_up_ = false;
};

} // namespace praetor::io
