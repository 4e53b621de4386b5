// troubleshoot ports: reports which TCP ports of a host accept connections.

#include "http/cli/commands.hpp"
#include "http/cli/connect/envoy_bootstrap.hpp"
#include "http/cli/text.hpp"
#include "protocol/health/wording.hpp"

#include <cstdlib>
#include <netdb.h>
#include <ostream>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::http::cli {
namespace {

bool accepts_connections(const std::string& ip, const std::string& port) {
  constexpr timeval connect_timeout = {.tv_sec = 5, .tv_usec = 0};
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  addrinfo* address = nullptr;
  if (::getaddrinfo(ip.c_str(), port.c_str(), &hints, &address) != 0)
    return false;
  bool is_open = false;
  int socket = ::socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (socket >= 0) {
    // On Linux, the send timeout also limits connect().
    ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &connect_timeout,
                 sizeof connect_timeout);
    is_open = ::connect(socket, address->ai_addr, address->ai_addrlen) == 0;
    ::close(socket);
  }
  ::freeaddrinfo(address);
  return is_open;
}

} // namespace

int troubleshoot_ports(call& c) {
  std::string port_list = "8300,8301,8302,8500,8501,8502,8503,8600";
  c.flags.text("host", c.how.address,
               "Host to check. Defaults to the host in PRAETOR_HTTP_ADDR or "
               "CONSUL_HTTP_ADDR, or to 127.0.0.1.");
  c.flags.text("ports", port_list,
               "Comma-separated TCP ports. Defaults to " + port_list + ".");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto host = api->how().host;
  if (auto parts = health::split_host_port(host))
    host = std::string(parts->host);
  auto ports = split_list(port_list, ',');
  if (ports.empty())
    return c.misuse("-ports must contain at least one port");
  for (const auto& port : ports)
    if (!split_place(":" + port))
      return c.misuse("-ports: " + health::quote(port) +
                      " is not an integer from 1 to 65535");
  auto ip = resolve_host(host);
  if (!ip)
    return c.refuse("Failed to resolve the host: " + printable(host));
  boost::json::array records;
  for (const auto& port : ports) {
    const bool is_open = accepts_connections(*ip, port);
    records.push_back({{"Host", host},
                       {"Port", std::strtol(port.c_str(), nullptr, 10)},
                       {"Open", is_open}});
    if (!c.wants_json())
      c.to.out << "TCP: Port " << port << " on " << host << " is "
               << (is_open
                       ? "open.\n"
                       : "closed, unreachable, or the connection timed out.\n")
               << std::flush;
  }
  c.report(records);
  return 0;
}

} // namespace praetor::http::cli
