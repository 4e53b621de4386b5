#pragma once

// Bounds the configuration of one proxy while it is built. Planners omit what
// does not fit, so that intentions and certificates still reach the proxy.

#include <map>
#include <string>

namespace praetor::http::xds {

class proxy_budget {
public:
  /// Counts bytes that no service causes. False above `proxy_bytes`.
  bool spend(std::size_t bytes);
  /// False also once the service is above `proxy_service_bytes`.
  bool spend(const std::string& service, std::size_t bytes);

  bool has_room() { return spend(0); }
  bool has_room(const std::string& service) { return spend(service, 0); }

  /// The first limit that was exceeded; empty if there is none.
  const std::string& fault() const { return fault_; }

private:
  std::size_t total_ = 0;
  std::map<std::string, std::size_t> by_service_;
  std::string fault_;
};

} // namespace praetor::http::xds
