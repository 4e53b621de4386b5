#include "actors/host/own_address.hpp"

#include "actors/config/template.hpp"
#include "actors/gossip/auto_join.hpp"
#include "http/cloud/throttle.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"

#include <algorithm>
#include <array>
#include <iostream>
#include <netdb.h>
#include <thread>
#include <unistd.h>

namespace praetor::actors {
namespace {

constexpr const char* first_private_template = "{{ GetPrivateIP }}";

// Connecting a UDP socket selects a route, and sends nothing.
std::string source_address_for(const addrinfo& target) {
  std::array<char, NI_MAXHOST> text{};
  sockaddr_storage source{};
  auto* address = reinterpret_cast<sockaddr*>(&source);
  socklen_t size = sizeof source;
  const int socket = ::socket(target.ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0)
    return {};
  if (::connect(socket, target.ai_addr, target.ai_addrlen) == 0 &&
      ::getsockname(socket, address, &size) == 0)
    ::getnameinfo(address, size, text.data(), text.size(), nullptr, 0,
                  NI_NUMERICHOST);
  ::close(socket);
  return text.data();
}

bool is_loopback_text(const std::string& address) {
  return address.starts_with("127.") || address == "::1";
}

struct route_source {
  std::string address;
  /// The server's name leads to loopback, as a host's own name often does.
  bool is_own_name = false;
};

std::optional<route_source>
find_route_source(const std::vector<std::string>& servers) {
  std::optional<route_source> found;
  for (const auto& server : servers) {
    const auto parts = health::split_host_port(server);
    const auto host = parts ? parts->host : server;
    addrinfo hints{};
    hints.ai_socktype = SOCK_DGRAM;
    addrinfo* list = nullptr;
    if (::getaddrinfo(host.c_str(), "8300", &hints, &list) != 0)
      continue;
    const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(list,
                                                               ::freeaddrinfo);
    for (const auto* target = list; target != nullptr; target = target->ai_next)
      if (auto source = source_address_for(*target); !source.empty()) {
        found = {source, is_loopback_text(source) && !parse_ip(host)};
        if (!found->is_own_name)
          return found;
      }
  }
  return found;
}

result<route_source> await_route_source(const http::cli::host_setup& setup) {
  const auto start = std::chrono::steady_clock::now();
  http::cloud::lookup_throttle throttle;
  const auto& entries = setup.token->addresses;
  const auto problem = "found no route to the token's servers: " +
                       without_secrets(join_with(entries, ", "));
  for (bool is_first = true;; is_first = false) {
    if (auto source = find_route_source(
            discover_join_addresses(entries, "LAN", throttle)))
      return *source;
    if (setup.timeout > span{} &&
        std::chrono::steady_clock::now() - start >= setup.timeout)
      return fail(errc::timed_out, "timed out: " + problem);
    if (is_first)
      std::cerr << "Waiting, because this host has " << problem << '\n';
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
}

// A template follows a change of the address.
std::string as_template(const std::string& address,
                        const std::vector<interface_address>& interfaces) {
  std::vector<std::string> texts{first_private_template};
  for (const auto& own : interfaces)
    if (own.address == address && (own.flags & IFF_LOOPBACK) == 0)
      texts.push_back("{{ GetInterfaceIP \"^" + own.interface + "$\" }}");
  for (const auto& text : texts)
    if (auto expanded = expand_template(text, interfaces);
        expanded && *expanded == address)
      return text;
  return address;
}

} // namespace

result<std::string> choose_bind_address(const http::cli::host_setup& setup) {
  if (setup.token && !setup.token->addresses.empty()) {
    auto source = await_route_source(setup);
    if (!source)
      return source.failure();
    if (!source->is_own_name)
      return as_template(source->address, read_interfaces());
  }
  if (auto first = expand_template(first_private_template, read_interfaces());
      !first || first->empty())
    return bad_input("this host has no private address; pass -bind=ADDRESS");
  return std::string(first_private_template);
}

} // namespace praetor::actors
