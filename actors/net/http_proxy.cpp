#include "actors/net/http_proxy.hpp"

#include "actors/base/environment.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/ip_network.hpp"
#include "protocol/health/wording.hpp"

#include <sstream>

namespace praetor::io {
namespace {

std::string proxy_variable(const char* name, const char* lower_case_name) {
  auto value = actors::environment_variable(name);
  return value.empty() ? actors::environment_variable(lower_case_name) : value;
}

// An entry is "*", a network, an address, a domain with its subdomains, or
// ".domain" for the subdomains alone. Addresses and domains may have a port.
bool matches_no_proxy(std::string entry, const std::string& host,
                      const std::string& port) {
  if (entry == "*" || network_list({entry}).contains(host))
    return true;
  if (auto parts = health::split_host_port(entry)) {
    if (parts->port != port)
      return false;
    entry = parts->host;
  }
  if (entry.starts_with("*."))
    entry.erase(0, 1);
  if (entry.empty() || equals_ignoring_case(entry, host))
    return !entry.empty();
  if (!entry.starts_with('.'))
    entry.insert(0, ".");
  return host.size() > entry.size() &&
         equals_ignoring_case(host.substr(host.size() - entry.size()), entry);
}

} // namespace

std::string proxy_from_environment(bool is_https, const std::string& host,
                                   const std::string& port) {
  if (equals_ignoring_case(host, "localhost") ||
      network_list({"127.0.0.0/8", "::1/128"}).contains(host))
    return {};
  std::istringstream exempt(proxy_variable("NO_PROXY", "no_proxy"));
  for (std::string entry; std::getline(exempt, entry, ',');)
    if (matches_no_proxy(std::string(trimmed(entry, " \t")), host, port))
      return {};
  return is_https ? proxy_variable("HTTPS_PROXY", "https_proxy")
                  : proxy_variable("HTTP_PROXY", "http_proxy");
}

} // namespace praetor::io
