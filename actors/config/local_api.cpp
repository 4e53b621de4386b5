#include "actors/config/local_api.hpp"

#include "actors/config/node_settings.hpp"

#include <algorithm>

namespace praetor::actors {

local_api find_local_api(const agent_config& config) {
  const bool is_plain = config.ports.http > 0 && !config.addresses.http.empty();
  const auto& listeners =
      is_plain ? config.addresses.http : config.addresses.https;
  auto tcp = std::ranges::find(listeners, false, &endpoint::is_unix_socket);
  const bool has_tcp = tcp != listeners.end();
  std::string host = has_tcp ? tcp->host : "0.0.0.0";
  if (host == "0.0.0.0" || host == "::")
    host = host == "::" ? "::1" : "127.0.0.1";
  return {
      is_plain ? "http" : "https",
      host_and_port(host, is_plain ? config.ports.http : config.ports.https),
      has_tcp || listeners.empty() ? "" : listeners.front().host};
}

} // namespace praetor::actors
